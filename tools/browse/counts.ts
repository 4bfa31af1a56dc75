/** Numbers of changes, by kind. */

export const minuteMs = 60_000;

export const countKinds = ['sets', 'deletes', 'expiries', 'rangeDeletes'] as const;

export type CountKind = (typeof countKinds)[number];
export type Counts = Record<CountKind, number>;

export function noCounts(): Counts {
  return { sets: 0, deletes: 0, expiries: 0, rangeDeletes: 0 };
}

export function addCounts(sum: Counts, more: Counts): void {
  for (const kind of countKinds) sum[kind] += more[kind];
}
