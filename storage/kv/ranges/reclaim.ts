/** The leader's scan for records that tombstones hide. Apply cannot iterate LevelDB, so the command lists them. */
import type { ReclaimStep } from '../model/command.ts';
import type { KeyText } from '../model/keyspace.ts';
import { partitionPoint } from '../search.ts';
import type { StateView } from '../read/reader.ts';
import type { Tombstone, Tombstones } from './tombstone.ts';
import { isHidden } from './tombstone.ts';
import { firstPageOf } from '../scan/range-scan.ts';

/** The records of one command at the lowest pace, which keep it to about a millisecond of apply. */
export const reclaimKeysMaxDefault = 256;
/** Opening a range's scan costs about as much as this many records. */
export const keysPerRange = 4;
/** Counts keys and records, and keeps a command below the size limit of an entry. */
const scannedBytesMax = 512 * 1024;

type Budget = { countMax: number; bytesMax: number };

export type Reclaiming = {
  readonly steps: readonly ReclaimStep[];
  /** The records scanned, and `keysPerRange` for each step. */
  readonly count: number;
  /** The steps finish every range. */
  readonly isLast: boolean;
  /** The start of the range that had the last turn. */
  readonly after: KeyText;
};

/** Ranges take turns, from the first one that starts above `after`. `tombstones` are those of `view`. */
export async function findReclaimSteps(
  tombstones: Tombstones,
  view: StateView,
  turn: { readonly after: KeyText; readonly keysMax: number },
): Promise<Reclaiming> {
  const budget = { countMax: turn.keysMax, bytesMax: scannedBytesMax };
  const first = partitionPoint(tombstones, ({ start }) => start > turn.after);
  const steps: ReclaimStep[] = [];
  let { after } = turn;
  let leftCount = tombstones.length;
  for (const tombstone of [...tombstones.slice(first), ...tombstones.slice(0, first)]) {
    if (isSpent(budget)) break;
    const step = await scanStep(tombstone, view, budget);
    steps.push(step);
    budget.countMax -= keysPerRange;
    budget.bytesMax -= step.from.length + step.next.length;
    after = tombstone.start;
    if (step.next >= tombstone.end) leftCount -= 1;
  }
  return { steps, count: turn.keysMax - budget.countMax, isLast: leftCount === 0, after };
}

async function scanStep(
  tombstone: Tombstone,
  view: StateView,
  budget: Budget,
): Promise<ReclaimStep> {
  const { versionstamp, next: from, end } = tombstone;
  const scan = view.scanStored({ start: from, end, headsOnly: true });
  const entries = await firstPageOf(scan, { ...budget });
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
}

function isSpent({ countMax, bytesMax }: Budget): boolean {
  return countMax <= 0 || bytesMax <= 0;
}
