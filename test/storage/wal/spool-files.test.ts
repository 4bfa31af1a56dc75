import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { CorruptionError } from '../../../storage/errors.ts';
import { SimulatedCrash } from '../../../verify/sim/disk/sim-disk.ts';
import { entriesOf, openSpool } from '../../support/wal/spool.ts';

async function fill(spool, last) {
  while (spool.range.last < last)
    await spool.append({ term: 4, entries: entriesOf(spool.range.last, spool.range.last + 2) });
}

/** Has the entries 11 to 22, in three files. */
async function openFilled() {
  const opened = await openSpool();
  await opened.spool.startAfter(10);
  await fill(opened.spool, 22);
  return opened;
}

async function readAll(spool) {
  const { after, last } = spool.range;
  const entries = [];
  while (after + entries.length < last)
    entries.push(...(await spool.read(after + entries.length + 1)).entries);
  return entries;
}

test('a file has the stored format', async () => {
  const { disk, spool } = await openFilled();
  const [path] = disk.paths();
  const hex = Buffer.from(disk.contents(path)).toString('hex');
  await expect(`${path}\n${hex}\n`).toMatchFileSnapshot('../golden/spool.txt');
  expect(await spool.read(12)).toEqual({ term: 4, entries: entriesOf(10, 14) });
});

test('a crash in any operation keeps the reported entries, and the spool continues', async () => {
  const crashes = fc.constantFrom('process crash', 'power loss');
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 12 }), crashes, fc.nat(), async (nth, crash, seed) => {
      const { disk, spool } = await openFilled();
      disk.crashAtNth(nth);
      await expect(fill(spool, 60)).rejects.toThrow(SimulatedCrash);
      disk.crash(crash, seed);
      const { spool: reopened } = await openSpool(disk);
      expect(reopened.range.last).toBeGreaterThanOrEqual(spool.range.last);
      await fill(reopened, 60);
      expect(await readAll(reopened)).toEqual(entriesOf(10, 60));
    }),
    { numRuns: 15 },
  );
});

test('any flipped bit is found', async () => {
  await fc.assert(
    fc.property(fc.nat(), async (bit) => {
      const { disk, spool } = await openFilled();
      const [path] = disk.paths();
      disk.flipBit(path, bit % (8 * disk.contents(path).length));
      await expect(readAll(spool)).rejects.toThrow(CorruptionError);
    }),
    { numRuns: 50 },
  );
});

test.each([
  [10, { after: 10, last: 22 }, 3],
  [15, { after: 14, last: 22 }, 2],
  [9, { after: 9, last: 9 }, 0],
  [23, { after: 23, last: 23 }, 0],
])('a snapshot at %i leaves %o', async (index, range, fileCount) => {
  const { disk, spool } = await openFilled();
  await spool.startAfter(index);
  expect(spool.range).toEqual(range);
  expect(disk.paths()).toHaveLength(fileCount);
});

test('the spool leaves the space that the rest of the snapshot needs', async () => {
  const { spool, room } = await openFilled();
  const batch = { term: 4, entries: entriesOf(22, 24) };
  Object.assign(room, { freeBytes: 10e9, awaitedBytes: 9.5e9 });
  expect(await spool.append(batch)).toBe(false);
  room.freeBytes = 11e9;
  expect(await spool.append(batch)).toBe(true);
});

test("another cluster's entries are removed", async () => {
  const { disk } = await openFilled();
  expect((await openSpool(disk, 'd'.repeat(32))).spool.range).toBeUndefined();
  expect(disk.paths()).toEqual([]);
});
