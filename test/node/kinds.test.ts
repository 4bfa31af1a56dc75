import { expect, test } from 'vitest';
import { Scheduler } from '../../base/scheduler.ts';
import { runsOf } from '../../node/kinds.ts';
import { startSweepers } from '../../storage/index.ts';
import { ManualClock } from '../support/manual-clock.ts';

test('a salvaged node runs only what its own kind runs too', () => {
  expect(runsOf('member', true)('health_checks')).toBe(true);
  expect(runsOf('embedded', true)('health_checks')).toBe(false);
  expect(runsOf('embedded', false)('sweep_at_close')).toBe(true);
  expect(runsOf('embedded', true)('sweep_at_close')).toBe(false);
  expect(runsOf('member', true)('sweeps')).toBe(false);
});

test('a salvaged node reports unfinished indexes and size limits as backlogs', async () => {
  const clock = new ManualClock();
  const failures = [];
  const onFatal = (error) => failures.push(error);
  const scheduler = new Scheduler({ clock, runs: runsOf('member', true), onFatal });
  const machine = { sweeps: { unfinishedIndexCount: 0 }, usage: { hasSizeLimits: true } };
  const deps = { clock, scheduler, budget: () => ({}), leaderTerm: () => undefined };
  const sweepers = startSweepers(machine, deps);
  await clock.advance(1000);
  machine.sweeps.unfinishedIndexCount = 2;
  await clock.advance(1000);
  expect(scheduler.backlogs.slice(-2)).toMatchObject([
    { task: 'quotas', amount: 0 },
    { task: 'indexes', amount: 2 },
  ]);
  await sweepers.stop();
  expect(failures).toEqual([]);
});
