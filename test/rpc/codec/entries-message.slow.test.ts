/** Checks the specialized encoder against the generated code. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { GetResponse, ListResponse } from '../../../protos/gen/kv.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import {
  encodeGetMessage,
  encodeListMessage,
  listEncodingOf,
} from '../../../rpc/codec/entries-message.ts';
import { bytesValue, keyOf, listedEntry, stamp } from '../grpc/fake-gateway.ts';

const numbers = { v8: 1, le64: 2, bytes: 3 } as const;

/** Lengths near those at which a length prefix grows. */
const length = fc.constantFrom(0, 1, 99, 112, 113, 114, 127, 128, 16_370, 16_383, 16_384, 65_536);
const bytes = length.chain((size) =>
  fc.nat(255).map((first) => Uint8Array.from({ length: size }, (_, at) => (first + at * 7) & 0xff)),
);
const entry = fc.record({
  key: bytes,
  value: fc.record({ bytes, encoding: fc.constantFrom('v8', 'le64', 'bytes') }),
  versionstamp: fc.uint8Array({ minLength: 10, maxLength: 10 }),
});
/** Staleness values near those at which a varint grows. */
const age = fc.constantFrom(
  undefined,
  ...[7, 14, 21, 28, 32].flatMap((bits) => [2 ** bits - 1, ...(bits < 32 ? [2 ** bits] : [])]),
);
const readAt = fc.record({
  readVersionstamp: fc.option(fc.constant(stamp(9)), { nil: undefined }),
  stalenessMs: age,
});
const cursor = fc.constantFrom('', 'AmIA', 'A'.repeat(3000));

test.each([false, true])(
  'every message is read back by the generated decoder, keys only %s',
  async (keysOnly) => {
    await fc.assert(
      fc.property(fc.array(entry, { maxLength: 8 }), cursor, readAt, (entries, next, at) => {
        const message = encodeListMessage(
          entries.map(({ key, value, versionstamp }) => listedEntry(key, value, versionstamp)),
          {
            encoding: listEncodingOf({ keysOnly, withExpiry: false }),
            cursor: next,
            ...(at.readVersionstamp !== undefined && { readVersionstamp: at.readVersionstamp }),
            ...(at.stalenessMs !== undefined && { stalenessMs: at.stalenessMs }),
          },
        );
        const read = ListResponse.decode(message);
        expect(read.cursor).toBe(next);
        expect(read.stalenessMs ?? undefined).toBe(at.stalenessMs);
        expect(textOf(read.readVersionstamp)).toBe(textOf(at.readVersionstamp));
        const seen = read.entries.map(({ key, value, versionstamp }) => [
          textOf(key),
          textOf(versionstamp),
          value ? [textOf(value.data), value.encoding] : undefined,
        ]);
        const wanted = entries.map(({ key, value, versionstamp }) => [
          textOf(key),
          textOf(versionstamp),
          keysOnly ? undefined : [textOf(value.bytes), numbers[value.encoding]],
        ]);
        expect(seen).toEqual(wanted);
      }),
      { numRuns: 60, seed: 3 },
    );
  },
);

test("a get response has the same bytes as the generated encoder's", async () => {
  const found = fc.array(fc.tuple(entry, fc.boolean()), { maxLength: 8 });
  await fc.assert(
    fc.property(found, readAt, (entries, { readVersionstamp, stalenessMs }) => {
      const at = {
        ...(readVersionstamp !== undefined && { readVersionstamp }),
        ...(stalenessMs !== undefined && { stalenessMs }),
      };
      const message = encodeGetMessage(
        entries.map(([{ key }]) => key),
        entries.map(([stored, isThere]) => (isThere ? stored : undefined)),
        at,
      );
      const wanted = entries.map(([{ key, value, versionstamp }, isThere]) =>
        isThere
          ? { key, value: { data: value.bytes, encoding: numbers[value.encoding] }, versionstamp }
          : { key },
      );
      expect(textOf(message)).toBe(textOf(GetResponse.encode({ entries: wanted, ...at }).finish()));
    }),
    { numRuns: 60, seed: 3 },
  );
});

/** Comparing long arrays element by element takes the test library seconds. */
function textOf(some: Uint8Array | null | undefined): string {
  return Buffer.from(some ?? []).toString('base64');
}

test('a page of thousands is one buffer without a gap', () => {
  const entries = Array.from({ length: 5000 }, (_, at) =>
    listedEntry(keyOf(`k${at}`), bytesValue(`v${at}`), stamp(at + 1)),
  );
  const message = encodeListMessage(entries, { encoding: listEncodingOf({}), cursor: '' });
  expect(ListResponse.decode(message).entries).toHaveLength(5000);
});

test('a corrupt record is not sent', () => {
  const options = { encoding: listEncodingOf({}), cursor: '' };
  expect(() => encodeListMessage([{ key: 'k', record: '\u0009' }], options)).toThrow(
    CorruptionError,
  );
});
