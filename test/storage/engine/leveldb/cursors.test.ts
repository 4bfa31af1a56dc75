import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ClassicLevel } from 'classic-level';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { BatchCursor, sequencesOf } from '../../../../storage/engine/leveldb/batch-cursor.ts';
import { BlockCursor } from '../../../../storage/engine/leveldb/block-cursor.ts';
import { LENGTH_BYTES, Varints } from '../../../../storage/engine/leveldb/encoding.ts';
import { readLevelLog } from '../../../../storage/engine/leveldb/level-log.ts';
import { blocksIn, TableReader } from '../../../../storage/engine/leveldb/table-reader.ts';

/** Long texts need varints of several bytes, and few letters give shared prefixes and repeated keys. */
const text = (lengths) =>
  fc
    .tuple(
      fc.constantFrom(...lengths),
      fc.string({ unit: fc.constantFrom('\0', 'a', 'ÿ'), maxLength: 3 }),
    )
    .map(([length, end]) => 'k'.repeat(length) + end);
const write = fc.record({
  key: text([1, 1, 1, 100, 17_000]),
  value: fc.option(text([0, 0, 127, 40_000]), { nil: undefined }),
});
const batches = fc.array(fc.array(write, { minLength: 1, maxLength: 40 }), {
  minLength: 1,
  maxLength: 4,
});
/** Mostly bytes that pass for types and short lengths. */
const noise = fc
  .array(fc.oneof(fc.constantFrom(0, 0, 1, 8, 9, 0x80, 0xff), fc.nat(20), fc.nat(255)), {
    size: 'large',
  })
  .map((bytes) => Buffer.from(bytes));

const asText = ({ key, value, sequence }) => ({ key, value: value?.toString(), sequence });

/** Returns LevelDB's log of the batches, and the table into which a reopen flushes that log. */
async function writeFiles(written) {
  const path = mkdtempSync(join(tmpdir(), 'kvorum-cursors-'));
  const read = (ending) => {
    const [name] = readdirSync(path).filter((each) => each.endsWith(ending));
    const bytes = readFileSync(join(path, name));
    return { path, size: bytes.length, readSync: (at, length) => bytes.subarray(at, at + length) };
  };
  const level = new ClassicLevel(path, { compression: false, writeBufferSize: 2 ** 26 });
  try {
    for (const batch of written)
      await level.batch(
        batch.map((each) => ({ type: each.value === undefined ? 'del' : 'put', ...each })),
      );
    await level.close();
    const log = read('.log');
    await level.open();
    return { log, table: read('.ldb') };
  } finally {
    await level.close();
    rmSync(path, { recursive: true });
  }
}

test('the cursors read back every write from the log and the table that LevelDB wrote', async () => {
  await fc.assert(
    fc.property(batches, async (written) => {
      const { log, table } = await writeFiles(written);
      const writes = written.flat().map(({ key, value }, at) => ({ key, value, sequence: at + 1 }));

      const logged = [];
      for (const { bytes } of readLevelLog(log)) {
        const [batch, sequences] = [new BatchCursor(bytes), sequencesOf(bytes)];
        for (let at = sequences.first; batch.next(); at += 1) logged.push(asText(batch.decode(at)));
        expect([batch.isAtEnd, sequences.next]).toEqual([true, logged.length + 1]);
      }
      expect(logged).toEqual(writes);

      const [stored, cursor] = [[], new BlockCursor()];
      const reader = new TableReader(table, table.size, Infinity);
      for (const block of reader.listRecordBlocks()) {
        for (cursor.open(reader.read(block)); cursor.next() && !cursor.isDescending;)
          stored.push(asText(cursor.decode()));
        expect(cursor.isAtEnd).toBe(true);
      }
      expect(stored).toEqual(
        writes.toReversed().toSorted((a, b) => Buffer.from(a.key).compare(Buffer.from(b.key))),
      );
    }),
    { seed: 1, numRuns: 12 },
  );
});

test('from any place in any bytes, the block cursor moves forward within the bytes, and notices disorder', async () => {
  let descents = 0;
  await fc.assert(
    fc.property(noise, fc.boolean(), (bytes, isWhole) => {
      const cursor = new BlockCursor(12).open(bytes, isWhole ? undefined : bytes.length);
      let previous = Buffer.of();
      for (let start = 0; start <= bytes.length; start += 1) {
        let at = start;
        for (cursor.seek(start); cursor.next(); at = cursor.valueEnd) {
          const { keyEnd, valueStart, valueEnd } = cursor;
          expect(at < valueStart && valueStart <= valueEnd && valueEnd <= bytes.length).toBe(true);
          expect(keyEnd).toBeLessThanOrEqual(12);
          expect(cursor.decode().sequence).toBeGreaterThanOrEqual(0);
          expect(cursor.isDescending).toBe(cursor.compareKey(previous) < 0);
          previous = cursor.copyTaggedKey().subarray(0, keyEnd);
          descents += Number(cursor.isDescending);
        }
        if (cursor.valueEnd !== at) throw new Error('the cursor moved past a malformed record');
      }
    }),
    { seed: 1, numRuns: 200 },
  );
  expect(descents).toBeGreaterThan(20);
});

test('from any place in any bytes, the batch cursor moves forward within the bytes', async () => {
  let count = 0;
  await fc.assert(
    fc.property(noise, fc.constantFrom(8, Infinity), (bytes, keyBytesMax) => {
      const cursor = new BatchCursor(bytes, keyBytesMax);
      for (let at = 0; at <= bytes.length; at += 1) {
        if (!cursor.next(at)) continue;
        const { keyStart, keyEnd, valueStart, valueEnd } = cursor;
        const places = [at + 2, keyStart, keyEnd, valueStart, valueEnd, bytes.length];
        expect(places).toEqual(places.toSorted((a, b) => a - b));
        expect(keyEnd - keyStart).toBeLessThanOrEqual(keyBytesMax);
        expect(cursor.decode().value === undefined).toBe(bytes[at] === 0);
        count += 1;
      }
    }),
    { seed: 1, numRuns: 100 },
  );
  expect(count).toBeGreaterThan(200);
});

test('a varint in a long run of 0xff ends after a few bytes, so that a search stays linear', () => {
  const varints = new Varints(Buffer.alloc(10_000, 0xff));
  expect([varints.take(LENGTH_BYTES), varints.at]).toEqual([Infinity, 4]);
  expect([varints.take(), varints.at]).toEqual([Infinity, 14]);
});

test('a block must not begin with a shared key, and such an index is damage', () => {
  const ending = '\0\0\0\0\x01\0\0\0\0crc.';
  const block = (shared) => Buffer.from(`${shared}\x09\x02k\x01\0\0\0\0\0\0\0\0\x07${ending}`);
  expect(blocksIn(block('\0'), 't')).toEqual([{ position: 0, end: 12 }]);
  expect(() => blocksIn(block('\x01'), 't')).toThrow('t has a malformed index');
  const cursor = new BlockCursor();
  expect([cursor.open(block('\0')).next(), cursor.open(block('\x01')).next()]).toEqual([
    true,
    false,
  ]);
});
