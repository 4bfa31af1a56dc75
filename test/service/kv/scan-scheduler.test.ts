import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { scansAtOnceMax } from '../../../api/limits.ts';
import { ScanScheduler } from '../../../service/kv/scan-scheduler.ts';
import type { ListedEntry, RangeScan, ReadView } from '../../../storage/index.ts';
import { immediateClock } from '../../support/immediate-clock.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const range = { database: 0, start: new Uint8Array(), end: Uint8Array.of(255), reverse: false };
const limit = { countMax: 1, bytesMax: 1 };

/** A read in progress, which the test ends. */
type Reading = { readonly scan: number; readonly end: (error?: Error) => void };

function viewOf(reading: Reading[], entries: readonly ListedEntry[] = []): ReadView {
  let scans = 0;
  const open = (): RangeScan => {
    const scan = scans++;
    return {
      next: async () => {
        await new Promise<void>((resolve, reject) => {
          const end = (error?: Error): void => (error === undefined ? resolve() : reject(error));
          reading.push({ scan, end });
        });
        return entries;
      },
      close: async () => await Promise.resolve(),
    };
  };
  return {
    appliedIndex: asLogIndex(7),
    scan: open,
    scanStored: open,
    close: () => undefined,
  };
}

test('a limited number of scans read at a time, in FIFO order, even after a failed read', async () => {
  const reading: Reading[] = [];
  const view = new ScanScheduler(immediateClock).wrap(viewOf(reading));
  const count = scansAtOnceMax + 3;
  const reads = Array.from({ length: count }, async () => await view.scan(range).next(limit));
  const outcomes = Promise.allSettled(reads);
  expect(reading.map(({ scan }) => scan)).toEqual([...Array(scansAtOnceMax).keys()]);
  reading[1]?.end(new Error('the view has ended'));
  await expect(reads[1]).rejects.toThrow('the view has ended');
  expect(reading.at(-1)?.scan).toBe(scansAtOnceMax);
  expect(reading).toHaveLength(scansAtOnceMax + 1);
  for (let ended = 0; ended < count; ended += 1) {
    reading[ended]?.end();
    if (ended !== 1) await reads[ended];
  }
  expect(reading.map(({ scan }) => scan)).toEqual([...Array(count).keys()]);
  expect((await outcomes).filter(({ status }) => status === 'rejected')).toHaveLength(1);
});

test.each([
  ['large', 0, [{ key: 'k', record: 'x'.repeat(65_536) }]],
  ['long', 0, Array.from({ length: 126 }, () => ({ key: 'k', record: '' }))],
  ['slow', 100, []],
])('small reads get more slots, and %s ones take them away', async (_, ms, found) => {
  const clock = new ManualClock();
  const reading: Reading[] = [];
  const entries: ListedEntry[] = [];
  const view = new ScanScheduler(clock).wrap(viewOf(reading, entries));
  for (let scan = 0; scan < 100; scan += 1) void view.scan(range).next(limit);
  const endAll = async () => {
    for (const { end } of reading.splice(0)) end();
    await clock.run();
    return reading.length;
  };
  expect([await endAll(), await endAll(), await endAll()]).toEqual([8, 16, 16]);
  entries.push(...found);
  await clock.advance(ms);
  expect(await endAll()).toBe(scansAtOnceMax);
});

test('databases take turns', async () => {
  const clock = new ManualClock();
  const reading: Reading[] = [];
  const scheduler = new ScanScheduler(clock);
  const view = scheduler.wrap(viewOf(reading, [{ key: 'k', record: 'x'.repeat(65_536) }]));
  for (let scan = 0; scan < 8; scan += 1) void view.scan(range).next(limit);
  void view.scan({ ...range, database: 1 }).next(limit);
  for (const { end } of reading.slice(0, 2)) end();
  await clock.run();
  expect(reading.map(({ scan }) => scan)).toEqual([0, 1, 2, 3, 4, 8]);
});

test('short lists do not each wait for a full read of another database', async () => {
  const clock = new ManualClock();
  const reading: Reading[] = [];
  const scheduler = new ScanScheduler(clock);
  const large = scheduler.wrap(viewOf(reading, [{ key: 'k', record: 'x'.repeat(65_536) }]));
  const small = scheduler.wrap(viewOf(reading));
  const done = [0, 0];
  for (const [database, view] of [large, small].entries()) {
    for (let scan = 0; scan < 100; scan += 1)
      void view
        .scan({ ...range, database })
        .next(limit)
        .then(() => (done[database] += 1));
  }
  while (done[1] < 100) {
    reading.shift().end();
    await clock.run();
  }
  expect(done[0]).toBeLessThan(40);
});
