import { expect, test } from 'vitest';
import { asLogIndex } from '../../../base/brand.ts';
import { scansAtOnceMax } from '../../../api/limits.ts';
import { ScanScheduler } from '../../../service/kv/scan-scheduler.ts';
import type { RangeScan, ReadView } from '../../../storage/index.ts';

const range = { database: 0, start: new Uint8Array(), end: Uint8Array.of(255), reverse: false };
const limit = { countMax: 1, bytesMax: 1 };

/** A read in progress, which the test ends. */
type Reading = { readonly scan: number; readonly end: (error?: Error) => void };

function viewOf(reading: Reading[]): ReadView {
  let scans = 0;
  const open = (): RangeScan => {
    const scan = scans++;
    return {
      next: async () => {
        await new Promise<void>((resolve, reject) => {
          const end = (error?: Error): void => (error === undefined ? resolve() : reject(error));
          reading.push({ scan, end });
        });
        return [];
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
  const view = new ScanScheduler().wrap(viewOf(reading));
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
