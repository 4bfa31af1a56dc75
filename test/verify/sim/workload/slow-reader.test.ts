import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DamagedRecordError } from '../../../../storage/errors.ts';
import { SlowReader } from '../../../../verify/sim/workload/slow-reader.ts';

/** Returns the unhandled rejections of two scans that fail with `failure`. Any such rejection fails a seed. */
async function rejectionsOf(failure) {
  const rejections = [];
  const collect = (reason) => rejections.push(reason);
  process.on('unhandledRejection', collect);
  onTestFinished(() => process.off('unhandledRejection', collect));
  const view = {
    scan: () => ({ next: () => Promise.reject(failure) }),
    close: vi.fn<() => void>(),
  };
  const stateMachine = { checkpoint: () => Promise.resolve(), openView: () => view };
  const cluster = { processOn: () => ({ stateMachine }) };
  const reader = new SlowReader(1, { cluster, catalog: { numbers: [0] } });

  reader.readAcrossCheckpoint({ isAlive: true, enter: (_, run) => run() });
  await nextTurn();

  expect(view.close).toHaveBeenCalledTimes(2);
  return rejections;
}

test('a scan may fail at a record whose repair waits for a peer', async () => {
  expect(await rejectionsOf(new DamagedRecordError('d', new Promise(() => {})))).toEqual([]);
});

test('a damaged record without a repair fails the run', async () => {
  const error = new DamagedRecordError('d');
  expect(await rejectionsOf(error)).toEqual([error, error]);
});
