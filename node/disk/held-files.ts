/**
 * A full backup or a snapshot transfer keeps the state's old files on disk until it ends, so every write takes new space
 * meanwhile. This task only waits for that end, and slows writes so that it comes before the alarm.
 */
import type { Task } from '../../base/scheduler.ts';
import type { DiskBudget } from '../../storage/index.ts';

const intervalMs = 250;
/** Writes are slowed when the space above the reserve is less than this part of it, and the hold has cost a quarter of that space. */
const slowedFraction = 0.4;
/** They may then use up that space in this time, so their rate falls with it. */
const spareSeconds = 30;
/** The rate stays above that for this part of the reserve: writes that do not fit should end in the alarm. */
const spareFractionMin = 0.02;

type Deps = {
  readonly isHeld: () => boolean;
  readonly freeBytes: () => number | undefined;
  readonly budget: () => DiskBudget;
};

/** Its backlog is the free space that was lost since the hold began. */
export function heldFilesTask({ isHeld, freeBytes, budget }: Deps): Task {
  let freeBefore: number | undefined;
  const spareBytes = (): number => {
    const { reserveBytes } = budget();
    return Math.max((freeBytes() ?? Infinity) - reserveBytes, spareFractionMin * reserveBytes);
  };
  return {
    name: 'held_files',
    backlog: () => {
      const amount = Math.max(0, (freeBefore ?? 0) - (freeBytes() ?? 0));
      const { reserveBytes, pressure } = budget();
      // Under the alarm, writes are refused with its own error.
      if (amount === 0 || pressure === 'full') return { amount, ratio: 0 };
      const spareBefore = amount + spareBytes();
      const limit = Math.max(spareBefore - slowedFraction * reserveBytes, spareBefore / 4);
      return { amount, ratio: amount / limit };
    },
    allowedPerSecond: () => spareBytes() / spareSeconds,
    step: () => {
      freeBefore = isHeld() ? (freeBefore ?? freeBytes()) : undefined;
      return Promise.resolve({ done: 0, idleMs: intervalMs });
    },
  };
}
