import { expect, test } from 'vitest';
import { MemoryEngine } from '../../../../storage/index.ts';
import { readWhole } from '../../../../verify/sim/oracle/read-whole.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { openMachine } from '../../../support/storage/kv-fixture.ts';

test('a scan whose view is ended starts again on a new view', async () => {
  const machine = await openMachine(new MemoryEngine(), new ManualClock());
  const views = new Set();
  const records = await readWhole(machine, async (view) => {
    if (views.add(view).size === 1) machine.state.endAllViews('a checkpoint needs its memory');
    return await view.scanStored({ start: 'd', end: 'e' }).next({ countMax: 1, bytesMax: 1 });
  });
  expect([records, views.size]).toEqual([[], 2]);
});

test('any other error reaches the checker', async () => {
  const machine = await openMachine(new MemoryEngine(), new ManualClock());
  const failure = new Error('the disk is damaged');
  await expect(readWhole(machine, async () => await Promise.reject(failure))).rejects.toBe(failure);
});
