import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  EncodedWrites,
  keyTextAt,
  recordTextAt,
  writeEndAt,
} from '../../../../storage/kv/memtable/encoded-writes.ts';
import { textOfBytes } from '../../../../storage/kv/model/keyspace.ts';
import { encodeRecord } from '../../../../storage/kv/model/record.ts';
import { formatVersionstamp } from '../../../../api/model/index.ts';
import { encoded } from '../../../support/storage/encoded-writes.ts';

function read({ bytes, length }: EncodedWrites): readonly unknown[] {
  const found: unknown[] = [];
  for (let start = 0; start < length; start = writeEndAt(bytes, start)) {
    found.push([keyTextAt(bytes, start), recordTextAt(bytes, start)]);
  }
  return found;
}

test('writes of any length round-trip in order, and an empty record is not a deletion', () => {
  const writes = [
    ['a\0\u00ff', ''],
    ['b', undefined],
    ['k'.repeat(20_000), '\u0080'.repeat(2 ** 21 + 16_513)],
    ['', 'last'],
  ] as const;
  const all = encoded(writes);
  expect(read(all)).toEqual(writes);
  expect(all.keys).toEqual(writes.map(([key]) => key));
});

test('clear drops all writes but leaves previously returned keys intact', () => {
  const all = encoded([['a', 'long record']]);
  const { keys } = all;
  all.clear();
  all.add('b', undefined);
  expect(read(all)).toEqual([['b', undefined]]);
  expect([keys, all.keys]).toEqual([['a'], ['b']]);
});

test('addValue writes the same bytes as add with the encoded record', async () => {
  const set = fc.record({
    key: fc.uint8Array({ maxLength: 40 }),
    value: fc.record({
      bytes: fc.uint8Array({ maxLength: 900, size: 'max' }),
      encoding: fc.constantFrom('v8', 'le64', 'bytes'),
    }),
    versionstamp: fc.uint8Array({ minLength: 10, maxLength: 10 }),
  });
  const property = fc.property(fc.array(set), (sets) => {
    const all = new EncodedWrites();
    for (const { key, value, versionstamp } of sets)
      all.addValue('d\u0080', key, value, versionstamp);
    const expected = sets.map(({ key, value, versionstamp }) => [
      `d\u0080${textOfBytes(key)}`,
      encodeRecord(value, formatVersionstamp(versionstamp)),
    ]);
    expect(read(all)).toEqual(expected);
    expect(all.keys).toEqual(expected.map(([key]) => key));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
