import { expect, test } from 'vitest';
import { Scheduler } from '../../../base/scheduler.ts';
import { heldFilesTask } from '../../../node/disk/held-files.ts';
import { diskBudget } from '../../../storage/space/disk-budget.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const mib = 1024 * 1024;

test.each([true, false])(
  'writes stay clear of the reserve only during a hold: %s',
  async (isHeld) => {
    const clock = new ManualClock();
    const budget = diskBudget(1024 * mib);
    let freeBytes = 500 * mib;
    const scheduler = new Scheduler({
      clock,
      // Clients offer 20 MiB a second.
      onStep: (_, allowed) => (freeBytes -= Math.min(allowed, 5 * mib)),
      onFatal: (error) => expect.unreachable(String(error)),
    });
    scheduler.start(
      heldFilesTask({ isHeld: () => isHeld, freeBytes: () => freeBytes, budget: () => budget }),
    );
    await clock.advance(90_000);
    expect(freeBytes > budget.reserveBytes).toBe(isHeld);
  },
);
