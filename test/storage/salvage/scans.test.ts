import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MemoryDisk } from '../../../storage/index.ts';
import { BlockCursor } from '../../../storage/engine/leveldb/block-cursor.ts';
import { TableReader } from '../../../storage/engine/leveldb/table-reader.ts';
import { BatchScan } from '../../../storage/salvage/batch-scan.ts';
import { Losses } from '../../../storage/salvage/losses.ts';
import { scanTable } from '../../../storage/salvage/table-scan.ts';

const golden = (path: string) => readFileSync(new URL(`../golden/${path}`, import.meta.url));
const textOf = ({ key, value }) => `${key} ${value?.toString('hex')}`;
const writesOf = (parts) => parts.flatMap(({ records }) => Array.from(records, textOf));
const runs = { seed: 1, numRuns: 60 };

/** Overwrites a part of the file, and may truncate the file. */
const damagedCopies = (bytes: Buffer) =>
  fc
    .tuple(fc.nat(bytes.length - 1), fc.uint8Array({ minLength: 1, maxLength: 200 }), fc.boolean())
    .map(([at, garbage, isCut]) => {
      const copy = Buffer.from(bytes);
      Buffer.from(garbage).copy(copy, at);
      return isCut ? copy.subarray(0, at) : copy;
    });

test('a damaged table yields each record, or a lost range with its key', async () => {
  const table = golden('state-5-migrating/0000000000000001/000005.ldb');
  const file = { path: '', readSync: (at, length) => table.subarray(at, at + length) };
  const records = [];
  const reader = new TableReader(file, table.length, Infinity);
  for (const block of reader.listRecordBlocks())
    for (const cursor = new BlockCursor().open(reader.read(block)); cursor.next();)
      records.push(cursor.decode());
  const texts = new Set(records.map(textOf));
  const isProven = (record) => texts.has(textOf(record));
  await fc.assert(
    fc.property(damagedCopies(table), (bytes) => {
      const losses = new Losses();
      const bounds = [records[0].key, records.at(-1).key];
      const found = [
        ...scanTable(bytes, bounds, { isProven, onLoss: (range) => losses.add(range) }),
      ];
      const outside = (all) => all.filter(({ key }) => !losses.overlaps([key, key])).map(textOf);
      expect(outside(found)).toEqual(outside(records));
    }),
    runs,
  );
});

test('the damaged newest version of a key stays ahead of its intact older version', () => {
  const entries = [
    [2, 'bad'],
    [1, 'old'],
  ].map(
    ([sequence, value]) => `\0\x09\x03k\x01${String.fromCharCode(sequence)}\0\0\0\0\0\0${value}`,
  );
  const found = scanTable(Buffer.from(entries.join('')), ['a', 'z'], {
    isProven: ({ value }) => String(value) === 'old',
    onLoss: () => {},
  });
  expect([...found]).toMatchObject([{ sequence: 2, isUnproven: true }, { sequence: 1 }]);
});

test('a damaged log of LevelDB yields a prefix of its writes up to the first hole, and invents none', async () => {
  const log = golden('state-5-values/0000000000000001/000003.log');
  const writes = writesOf([...new BatchScan(0, () => true).read(log)]);
  const known = new Set(writes);
  expect(known.size).toBeGreaterThan(10);
  await fc.assert(
    fc.property(damagedCopies(log), (bytes) => {
      const parts = [...new BatchScan(0, (record) => known.has(textOf(record))).read(bytes)];
      const hole = parts.findIndex(({ kind }) => kind === 'hole');
      const prefix = writesOf(parts.splice(0, hole < 0 ? Infinity : hole));
      expect(prefix).toEqual(writes.slice(0, prefix.length));
      expect(writesOf(parts).filter((write) => !known.has(write))).toEqual([]);
    }),
    { ...runs, numRuns: 20 },
  );
});

test('many losses are joined where they are closest, and stay covered', () => {
  const losses = new Losses();
  const keys = Array.from({ length: 3000 }, (_, at) => `${'dq'[at % 2]}${(at * 7919) % 10_007}`);
  for (const key of keys) losses.add([key, key]);
  expect(losses.ranges.length).toBeLessThanOrEqual(400);
  expect(keys.filter((key) => !losses.overlaps([key, key]))).toEqual([]);
  expect(losses.overlapsPrefix('m')).toBe(false);
});

test('the stored losses keep their format', async () => {
  const [losses, disk] = [new Losses(), new MemoryDisk()];
  losses.add(['', 'b\xff']);
  losses.add(['d\0\t', 'mt']);
  losses.notes.add('a note').add('another note');
  losses.lacksAdminToken = true;
  await disk.makeDirectory('/state');
  await losses.store('/state', disk);
  await expect(Buffer.from(await disk.read('/state/SALVAGE')).toString()).toMatchFileSnapshot(
    '../golden/salvage.txt',
  );
  const read = await Losses.read('/state', disk);
  expect([read, read?.ranges]).toEqual([losses, losses.ranges]);
});
