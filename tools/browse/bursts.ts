/** Finds the deletions that look like a mistake. Spans are exact to the second, so that an undo takes few other deletes. */
import { minuteMs } from './counts.ts';
import type { Counts } from './counts.ts';
import type { Coverage } from './past.ts';

const secondMs = 1000;
/** A burst's largest minute has at least this many deletes, and this many times the usual number. */
const least = { deletes: 10, factor: 5 };
/** A minute or second with this share of the largest one belongs to the burst. */
const coreShare = 0.1;
/** The usual number is the median of this many minutes on each side. */
const aroundMinutes = 30;
/** With no minutes to compare, longer deleting is taken for the program's normal work. */
const uncomparedMinutesMax = 3;
/** A burst goes on across a pause of this length. */
const pauseMsMax = 3000;

export type DeletingMinute = {
  readonly atMs: number;
  readonly total: Counts;
  deletesBySecond?: Uint32Array;
  /** The second of the minute's last range deletion. */
  lastRangeSecond?: number;
};

/** `fromMs` is inclusive, and `toMs` exclusive. Nothing says how many entries a range deletion has removed. */
export type Burst = { readonly fromMs: number; readonly toMs: number } & (
  | { readonly kind: 'deletes'; readonly deletes: number }
  | { readonly kind: 'rangeDelete' }
);

type Second = { readonly atMs: number; readonly count: number };

/** Returns the largest burst of deletes and the latest range deletion, where they exist. */
export function findBursts(
  minutes: readonly DeletingMinute[],
  coverage: Coverage,
): readonly Burst[] {
  return [findDeletes(minutes, coverage), findRangeDelete(minutes)].filter(
    (burst) => burst !== undefined,
  );
}

function findRangeDelete(minutes: readonly DeletingMinute[]): Burst | undefined {
  const minute = minutes.findLast(({ lastRangeSecond }) => lastRangeSecond !== undefined);
  if (minute?.lastRangeSecond === undefined) return undefined;
  const fromMs = minute.atMs + minute.lastRangeSecond * secondMs;
  return { kind: 'rangeDelete', fromMs, toMs: fromMs + secondMs };
}

function findDeletes(minutes: readonly DeletingMinute[], coverage: Coverage): Burst | undefined {
  const deletes = new Map(minutes.map(({ atMs, total }) => [atMs, total.deletes]));
  const deletesAt = (atMs: number): number => deletes.get(atMs) ?? 0;
  const peak = Math.max(0, ...deletes.values());
  if (peak < least.deletes) return undefined;
  let firstMs = minutes.findLast(({ total }) => total.deletes === peak)?.atMs ?? 0;
  let lastMs = firstMs;
  const isCore = (atMs: number, usual: number): boolean =>
    deletesAt(atMs) >= Math.max(peak * coreShare, 2 * usual);
  // Before its first change, a new prefix says nothing of what is usual.
  const knownFromMs = coverage.fromMs ?? (minutes[0]?.atMs ?? 0) + minuteMs;
  const around = (): readonly number[] =>
    Array.from({ length: aroundMinutes }, (_, at) => (at + 1) * minuteMs)
      .flatMap((distance) => [firstMs - distance, lastMs + distance])
      .filter((atMs) => atMs >= knownFromMs && atMs + minuteMs <= coverage.toMs)
      .map(deletesAt);
  // A burst that lasts is its own surroundings, and then only its share of the peak finds its ends.
  const near = medianOf(around());
  const floor = peak >= least.factor * near ? near : 0;
  while (isCore(firstMs - minuteMs, floor)) firstMs -= minuteMs;
  while (isCore(lastMs + minuteMs, floor)) lastMs += minuteMs;
  const others = around();
  if (others.length === 0 && lastMs - firstMs >= uncomparedMinutesMax * minuteMs) return undefined;
  const usual = medianOf(others);
  if (peak < least.factor * usual) return undefined;
  const seconds = minutes
    .filter(({ atMs }) => atMs >= firstMs - minuteMs && atMs <= lastMs + minuteMs)
    .flatMap(({ atMs, deletesBySecond = [] }) =>
      Array.from(deletesBySecond, (count, at) => ({ atMs: atMs + at * secondMs, count })),
    )
    .filter(({ count }) => count > 0);
  return narrow(seconds, usual / 60);
}

/** `usual` is the usual number of deletes in a second. */
function narrow(seconds: readonly Second[], usual: number): Burst {
  const peak = seconds.reduce((most, { count }) => Math.max(most, count), 0);
  const busy = Math.min(peak, Math.max(peak * coreShare, 3 * usual));
  let firstMs = seconds.find(({ count }) => count >= busy)?.atMs ?? 0;
  let lastMs = seconds.findLast(({ count }) => count >= busy)?.atMs ?? 0;
  const unusual = seconds.filter(({ count }) => count > least.factor * usual);
  for (const { atMs } of unusual) if (atMs > lastMs && atMs - lastMs <= pauseMsMax) lastMs = atMs;
  for (const { atMs } of unusual.toReversed())
    if (atMs < firstMs && firstMs - atMs <= pauseMsMax) firstMs = atMs;
  // The burst may begin or end with a few deletes in the second beside it.
  const inside = seconds.filter(
    ({ atMs }) => atMs >= firstMs - secondMs && atMs <= lastMs + secondMs,
  );
  return {
    kind: 'deletes',
    fromMs: inside[0]?.atMs ?? firstMs,
    toMs: (inside.at(-1)?.atMs ?? lastMs) + secondMs,
    deletes: inside.reduce((sum, { count }) => sum + count, 0),
  };
}

function medianOf(counts: readonly number[]): number {
  return counts.toSorted((a, b) => a - b)[Math.floor((counts.length - 1) / 2)] ?? 0;
}
