import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { asLogIndex, asWallMs } from '../../../../base/brand.ts';
import { CorruptionError } from '../../../../storage/errors.ts';
import { versionstampAt, type AtomicResult } from '../../../../api/model/index.ts';
import {
  responseSeq,
  decodeResponse,
  decodeSession,
  encodeResponse,
  encodeSession,
} from '../../../../storage/kv/model/session-record.ts';

const count = fc.maxSafeNat();
const half = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });
const result: fc.Arbitrary<AtomicResult> = fc.oneof(
  fc.integer({ min: 1, max: 2 ** 52 }).map((index) => ({
    kind: 'committed' as const,
    versionstamp: versionstampAt(asLogIndex(index)),
  })),
  fc
    .array(fc.option(fc.uint8Array({ maxLength: 9 }), { nil: undefined }), { minLength: 1 })
    .map((values) => ({
      kind: 'committed' as const,
      versionstamp: versionstampAt(asLogIndex(7)),
      values: values.map((bytes) =>
        bytes === undefined ? undefined : { bytes: Buffer.from(bytes), encoding: 'le64' as const },
      ),
    })),
  fc.record({
    kind: fc.constant('conflict' as const),
    failedChecks: fc.array(fc.nat(99), { minLength: 1, maxLength: 5 }),
  }),
  fc.record({ kind: fc.constant('rejected' as const), message: fc.string({ unit: 'grapheme' }) }),
);

test('a session and its responses round-trip as ASCII', async () => {
  const property = fc.property(
    fc.tuple(count, count, count, count),
    fc.array(fc.tuple(count, fc.record({ digest: fc.record({ high: half, low: half }), result })), {
      maxLength: 5,
    }),
    ([ttlMs, lastUse, lastUseIndex, ackedUpTo], responses) => {
      const session = {
        ttlMs,
        database: ttlMs % 3,
        lastUse: asWallMs(lastUse),
        lastUseIndex: asLogIndex(lastUseIndex),
        ackedUpTo,
        responses: responses.map(([seq, made]) => encodeResponse(seq, made)),
      };
      const text = encodeSession(session);
      expect(text).toMatch(/^[\x20-\x7e]*$/);
      const read = decodeSession(text);
      expect(read).toEqual(session);
      for (const [at, [seq, made]] of responses.entries()) {
        const response = read.responses[at] ?? '';
        expect(responseSeq(response)).toBe(seq);
        const decoded = decodeResponse(response);
        expect(decoded.digest).toEqual(made.digest);
        expect(plain(decoded.result)).toEqual(plain(made.result));
      }
    },
  );
  await fc.assert(property, { seed: 3, numRuns: 200 });
});

test('a session of the default database is stored without a database number', () => {
  expect(decodeSession('600 2 3 4').database).toBe(0);
  expect(decodeSession('600@7 2 3 4')).toMatchObject({ ttlMs: 600, database: 7 });
});

test.each([
  '',
  '1',
  '1@ 2 3 4',
  '1@2@3 2 3 4',
  '1 2 3',
  '1 2 3 ',
  '1 2 ! 4',
  '-1 2 3 4',
  `1 2 3 ${'9'.repeat(20)}`,
])('"%s" is rejected as a session', (text) => {
  expect(() => decodeSession(text)).toThrow(CorruptionError);
});

test.each([
  '',
  '1',
  '1:',
  '1:2:3',
  '1:2:3:',
  '1:2:3:c00',
  '1:2:3:x',
  '1:2:3:x1,',
  '1:2:3:q',
  '1:2:3:x1:4',
  ':2:3:x1',
  '1::3:x1',
  '1:2:4294967296:x1',
])('"%s" is rejected as a response', (text) => {
  expect(() => decodeResponse(text)).toThrow(CorruptionError);
});

/** Converts bytes to arrays, so that Buffer and Uint8Array compare equal. */
function plain(value: AtomicResult): unknown {
  return value.kind === 'committed' ? [...value.versionstamp] : value;
}
