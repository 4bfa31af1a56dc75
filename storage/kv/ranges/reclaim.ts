/** The leader's scan for records that tombstones hide. Apply cannot iterate LevelDB, so the command lists them. */
import type { ReclaimStep } from '../model/command.ts';
import type { StateView } from '../read/reader.ts';
import type { Tombstone, Tombstones } from './tombstone.ts';
import { isHidden } from './tombstone.ts';

/** Limits of one command, which keep it to about a millisecond of apply. */
export const reclaimKeysMaxDefault = 256;
const tombstonesMax = 64;
/** Counts keys and records. */
const scannedBytesMax = 512 * 1024;

type Budget = { countMax: number; bytesMax: number };

/** `tombstones` are those of `view`. */
export async function findReclaimSteps(
  tombstones: Tombstones,
  view: StateView,
  keysMax: number,
): Promise<readonly ReclaimStep[]> {
  const budget = { countMax: keysMax, bytesMax: scannedBytesMax };
  const steps: ReclaimStep[] = [];
  for (const tombstone of tombstones.slice(0, tombstonesMax)) {
    if (isSpent(budget)) break;
    steps.push(await scanStep(tombstone, view, budget));
  }
  return steps;
}

async function scanStep(
  tombstone: Tombstone,
  view: StateView,
  budget: Budget,
): Promise<ReclaimStep> {
  const { versionstamp, next: from, end } = tombstone;
  const scan = view.scanStored({ start: from, end });
  try {
    const entries = await scan.next({ ...budget });
    budget.countMax -= entries.length;
    for (const { key, record } of entries) budget.bytesMax -= key.length + record.length;
    const keys = entries
      .filter(({ key, record }) => isHidden([tombstone], key, record))
      .map(({ key }) => key);
    const last = entries.at(-1)?.key;
    // A scan returns less than its limits only at the end of its range.
    return {
      versionstamp,
      from,
      next: last !== undefined && isSpent(budget) ? `${last}\0` : end,
      keys,
    };
  } finally {
    await scan.close();
  }
}

function isSpent({ countMax, bytesMax }: Budget): boolean {
  return countMax <= 0 || bytesMax <= 0;
}
