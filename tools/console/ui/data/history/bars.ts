/** Adds up the minutes of a prefix's history, for the chart and the table. */
import type {
  ChangeCounts,
  PartCounts,
  PrefixChanges,
  Span,
} from '../../../server/history/types.ts';

const minuteMs = 60_000;
const dayMinutes = 1440;
const barsMax = 120;
/** The minutes that a bar may stand for. Beyond these, it stands for whole days. */
const steps = [1, 2, 5, 10, 15, 30, 60, 120, 360, 720];

/** `isUncertain`: the history has a gap there. */
export type Bar = Span & ChangeCounts & { readonly isUncertain: boolean };

const none: ChangeCounts = { sets: 0, deletes: 0, expiries: 0, rangeDeletes: 0 };

function add(a: ChangeCounts, b: ChangeCounts): ChangeCounts {
  return {
    sets: a.sets + b.sets,
    deletes: a.deletes + b.deletes,
    expiries: a.expiries + b.expiries,
    rangeDeletes: a.rangeDeletes + b.rangeDeletes,
  };
}

export function overlaps(a: Span, b: Span): boolean {
  return a.fromMs < b.toMs && b.fromMs < a.toMs;
}

/** There are no bars before the history begins, because an empty bar says that nothing happened. */
export function barsOf({ minutes, coverage }: PrefixChanges): readonly Bar[] {
  const endMs = Math.max(coverage.toMs, minutes.at(-1)?.atMs ?? 0);
  const startMs = Math.min(coverage.fromMs ?? endMs, minutes[0]?.atMs ?? endMs);
  const needed = (endMs - startMs) / minuteMs / barsMax;
  const stepMs =
    minuteMs *
    (steps.find((step) => step >= needed) ?? dayMinutes * Math.ceil(needed / dayMinutes));
  const first = Math.floor(startMs / stepMs);
  const sums = Array.from({ length: Math.floor(endMs / stepMs) - first + 1 }, () => none);
  for (const { atMs, parts } of minutes) {
    const at = Math.floor(atMs / stepMs) - first;
    sums[at] = parts.reduce(add, sums[at] ?? none);
  }
  return sums.map((sum, at) => {
    const span = { fromMs: (first + at) * stepMs, toMs: (first + at + 1) * stepMs };
    const isUncertain = coverage.gaps.some(({ fromMs, toMs }) =>
      overlaps(span, { fromMs: fromMs ?? 0, toMs }),
    );
    return { ...span, ...sum, isUncertain };
  });
}

/** The counts of each key part in the minutes that `span` touches, those with the most deletes first. */
export function partsIn({ minutes }: PrefixChanges, span?: Span): readonly PartCounts[] {
  const sums = new Map<string | undefined, PartCounts>();
  for (const { atMs, parts } of minutes) {
    if (span && !overlaps(span, { fromMs: atMs, toMs: atMs + minuteMs })) continue;
    for (const row of parts) {
      const sum = sums.get(row.part?.segment);
      const isFolder = row.isFolder || sum?.isFolder === true;
      sums.set(row.part?.segment, { part: row.part, isFolder, ...add(row, sum ?? none) });
    }
  }
  return [...sums.values()].toSorted((a, b) => b.deletes - a.deletes || b.sets - a.sets);
}
