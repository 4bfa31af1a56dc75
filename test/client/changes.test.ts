import { expect, test } from 'vitest';
import { Calls } from '../../client/internal/calls.ts';
import { changesOf } from '../../client/changes.ts';
import { UnreadableChangeError } from '../../client/errors.ts';
import { encodeKey } from '../../api/model/index.ts';
import { ManualClock } from '../support/manual-clock.ts';
import { nativeRuntime } from '../../client/native/runtime.ts';
import type { CoreClient } from '../../client/core/client.ts';

test('a change feed starts immediately, and invalid arguments throw synchronously', () => {
  const ranges: unknown[] = [];
  const client = {
    changes: async function* (range: unknown) {
      ranges.push(range);
      yield await new Promise(() => undefined);
    },
  } as unknown as CoreClient;
  const calls = new Calls(
    { timeoutMs: 1000 },
    { ...nativeRuntime, client, clock: new ManualClock() },
  );
  changesOf(calls, { start: ['a'], end: ['b'] }, {});
  expect(ranges).toEqual([{ start: encodeKey(['a']), end: encodeKey(['b']) }]);
  expect(() => changesOf(calls, { start: ['b'], end: ['a'] }, {})).toThrow(TypeError);
  expect(() => changesOf(calls, { prefix: [] }, { since: 'yesterday' })).toThrow(
    'Invalid versionstamp',
  );
  expect(() => changesOf(calls, { prefix: [] }, { since: new Date('never') })).toThrow(
    'since is an invalid Date',
  );
  expect(ranges).toHaveLength(1);
});

test('an unreadable value fails with the versionstamp to resume from', async () => {
  const key = encodeKey(['a']);
  // A host object, which only the runtime that wrote it can read.
  const value = { bytes: Buffer.from('ff0f5c00', 'hex'), encoding: 'v8' } as const;
  const versionstamp = Buffer.from('00000000000000070000', 'hex');
  const client = {
    changes: async function* () {
      yield await Promise.resolve({
        kind: 'commits',
        commits: [{ versionstamp, changes: [{ kind: 'set', key, value }] }],
      });
    },
  } as unknown as CoreClient;
  const calls = new Calls(
    { timeoutMs: 1000 },
    { ...nativeRuntime, client, clock: new ManualClock() },
  );
  const error: unknown = await changesOf(calls, { prefix: [] }, {})
    .next()
    .catch((reason: unknown) => reason);
  expect(error).toBeInstanceOf(UnreadableChangeError);
  expect(error).toMatchObject({
    versionstamp: '00000000000000070000',
    message: expect.stringContaining('00000000000000070000') as string,
    cause: { message: expect.stringContaining('cannot be read here') as string },
  });
});

test('a deleted range that no selector can express is a resync', async () => {
  const versionstamp = Buffer.from('00000000000000070000', 'hex');
  const deletedRanges = [{ start: Buffer.of(0x02, 0x61), end: Buffer.of(0x02, 0x62) }];
  const client = {
    changes: async function* () {
      yield await Promise.resolve({
        kind: 'commits',
        commits: [{ versionstamp, changes: [], deletedRanges }],
      });
    },
  } as unknown as CoreClient;
  const calls = new Calls(
    { timeoutMs: 1000 },
    { ...nativeRuntime, client, clock: new ManualClock() },
  );
  const { value } = await changesOf(calls, { prefix: [] }, { rangeDeletes: true }).next();
  expect(value).toEqual({
    kind: 'resync',
    reason: 'rangeDeleted',
    versionstamp: '00000000000000070000',
  });
});
