import { expect, test } from 'vitest';
import { MassDeletion } from '../../../storage/compaction/mass-deletion.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const mib = 1024 * 1024;

test('only the loss of half the data, and of 128 MiB, counts, and only for ten minutes', async () => {
  const clock = new ManualClock();
  const deletion = new MassDeletion(clock);
  const seen = (...sizes: number[]) => sizes.map((size) => deletion.isRecent(size * mib, 0));
  expect(seen(100, 1, 1000, 600)).toEqual([false, false, false, false]);
  expect(seen(500, 450)).toEqual([true, true]);
  await clock.advance(600_000);
  expect(seen(450, 100)).toEqual([false, true]);
});

test('the overwritten values that a compaction drops from the newest tables are no deletion', () => {
  const deletion = new MassDeletion(new ManualClock());
  const seen = (size: number, young: number) => deletion.isRecent(size * mib, young * mib);
  expect([seen(100, 0), seen(260, 160), seen(100, 0)]).toEqual([false, false, false]);
  expect([seen(400, 160), seen(100, 0)]).toEqual([false, true]);
});
