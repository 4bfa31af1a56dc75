import { expect, test } from 'vitest';
import { decodeEntry } from '../../../client/core/codec/kv-codec.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import {
  explainingOrdering,
  explainUnknownMutation,
  requireExpiries,
} from '../../../client/core/older-nodes.ts';

const versionstamp = new Uint8Array(10);

test('an entry without an expiry field does not pass for one that never expires', () => {
  const silent = { entries: [decodeEntry({ versionstamp })] };
  expect(requireExpiries(silent, {})).toBe(silent);
  expect(() => requireExpiries(silent, { withExpiry: true })).toThrow('finish the upgrade');
  const entries = [decodeEntry({ versionstamp, expireAtMs: 0 }), decodeEntry({})];
  const read = requireExpiries({ entries }, { withExpiry: true });
  expect(read.entries.map(({ expireAtMs }) => expireAtMs)).toEqual([null, undefined]);
});

test.each([
  [
    'Invalid mutation kind or arguments: the kind 10 is unknown. (mutations[1])',
    'UPGRADE_REQUIRED',
  ],
  ['Invalid mutation kind or arguments: set needs a value.', 'INVALID_REQUEST'],
])('"%s" is reported as %s', (message, code) => {
  const fields = { retryable: false, outcome: 'not-applied', grpcCode: 3, endpoint: 'a' } as const;
  const error = new KvorumCallError(message, { ...fields, code: 'INVALID_REQUEST' });
  expect(explainUnknownMutation(error).code).toBe(code);
});

test.each([
  ['mail', 'must be at most 128', 'UPGRADE_REQUIRED'],
  ['', 'has up to 128', 'UPGRADE_REQUIRED'],
  ['a b', 'must be at most 128', 'INVALID_REQUEST'],
])('an ordered message to "%s", whose name "%s", gets %s', async (topic, rule, code) => {
  const fields = { retryable: false, outcome: 'not-applied', grpcCode: 3, endpoint: 'a' } as const;
  const error = new KvorumCallError(`The name of a queue ${rule}`, {
    ...fields,
    code: 'INVALID_REQUEST',
  });
  const commit = explainingOrdering([{ topic, orderingKey: 'k' }], Promise.reject(error));
  await expect(commit).rejects.toMatchObject({ code });
});
