/** What a listing of one cluster's objects can restore, and from which objects. Pure. */
import { asWallMs } from '../../base/brand.ts';
import type { LogPoint } from './format/header.ts';
import { isContinuousFull } from './repository.ts';
import type { FullObject, LogObject, RepositoryObject } from './repository.ts';

/** Every state from `first` to `last` can be restored. */
export type Interval = {
  readonly first: LogPoint;
  /** Its time is the latest at which the state is known to have been current. */
  readonly last: LogPoint;
  /** Oldest first. The first is at `first`. */
  readonly fulls: readonly [FullObject, ...FullObject[]];
  /** In order. Segments may overlap each other and a full backup, as leaders change. */
  readonly segments: readonly LogObject[];
};

/** A time means the state after every entry with a log time up to it. */
export type RestorePoint =
  | { readonly kind: 'end' }
  | { readonly kind: 'index'; readonly index: number }
  | { readonly kind: 'time'; readonly time: number };

/** Load `full`, then apply those entries of `segments` that follow the state, up to the point. */
export type RestorePlan = { readonly full: FullObject; readonly segments: readonly LogObject[] };

/**
 * Returns the intervals of the whole cluster, oldest first. With `database`, each backup of only that database adds an
 * interval of one state.
 */
export function findIntervals(
  objects: readonly RepositoryObject[],
  database?: string,
): readonly Interval[] {
  const fulls = objects
    .filter((object) => object.kind === 'full')
    .toSorted((a, b) => a.last.index - b.last.index || a.savedAt - b.savedAt);
  const segments = objects
    .filter((object) => object.kind === 'log')
    .toSorted((a, b) => a.first.index - b.first.index || b.last.index - a.last.index);
  const intervals: {
    first: LogPoint;
    last: LogPoint;
    fulls: [FullObject];
    segments: LogObject[];
  }[] = [];
  let position = 0;
  for (const full of fulls.filter((each) => each.database === undefined)) {
    let interval = intervals.at(-1);
    if (interval !== undefined && full.last.index <= interval.last.index) {
      interval.fulls.push(full);
      if (full.last.index === interval.last.index && endOf(full).time > interval.last.time)
        interval.last = endOf(full);
      continue;
    }
    interval = { first: full.last, last: endOf(full), fulls: [full], segments: [] };
    intervals.push(interval);
    for (let next = segments[position]; next !== undefined; next = segments[++position]) {
      if (next.first.index > interval.last.index + 1) break;
      if (next.last.index <= interval.last.index) continue;
      interval.segments.push(next);
      interval.last = endOf(next);
    }
  }
  const single = fulls
    .filter((full) => database !== undefined && full.database === database)
    .map((full): Interval => ({
      first: full.last,
      last: endOf(full),
      fulls: [full],
      segments: [],
    }));
  return [...intervals, ...single].toSorted((a, b) => a.last.index - b.last.index);
}

/** Returns the objects that restore `point`; undefined if no interval contains it. */
export function planRestore(
  intervals: readonly Interval[],
  point: RestorePoint,
): RestorePlan | undefined {
  const goal = point.kind === 'end' ? Infinity : point.kind === 'index' ? point.index : point.time;
  const at = ({ index, time }: LogPoint): number => (point.kind === 'time' ? time : index);
  const interval = intervals.findLast(
    ({ first, last }) => point.kind === 'end' || (at(first) <= goal && goal <= at(last)),
  );
  const fulls = interval?.fulls.filter(({ last }) => at(last) <= goal) ?? [];
  // A saved backup may be encrypted to another key than the log.
  const full = fulls.findLast(isContinuousFull) ?? fulls.at(-1);
  if (interval === undefined || full === undefined) return undefined;
  const segments: LogObject[] = [];
  let reached = full.last;
  for (const segment of interval.segments) {
    if (segment.last.index <= reached.index) continue;
    // Later entries may have the same time, but never the same index.
    const isReached = point.kind === 'index' ? reached.index >= goal : at(reached) > goal;
    if (isReached || at(segment.first) > goal) break;
    segments.push(segment);
    reached = segment.last;
  }
  return { full, segments };
}

/** A cluster without writes keeps its log time, so the state was still current when a full backup began. */
function endOf(object: FullObject | LogObject): LogPoint {
  const { last, currentUntil = 0 } = object;
  const savedAt = object.kind === 'full' ? object.savedAt : 0;
  return { ...last, time: asWallMs(Math.max(last.time, savedAt, currentUntil)) };
}

/**
 * Returns the runs of entries that were shipped, and that neither a segment nor the record of a gap accounts for.
 * `shipped` tells, by name, how far the log was shipped when a full backup was taken. What lies before the oldest full
 * backup is left over from retention, which spares saved backups. So those count only if continuous backup took none.
 */
export function findMissingEntries(
  objects: readonly RepositoryObject[],
  shipped: ReadonlyMap<string, number> = new Map(),
): readonly { readonly first: number; readonly last: number }[] {
  const hasContinuous = objects.some(isContinuousFull);
  const chain = objects
    .filter(
      (object) =>
        object.kind !== 'full' ||
        (hasContinuous ? object.isContinuous : object.database === undefined),
    )
    .toSorted((a, b) => startOf(a) - startOf(b));
  const missing: { first: number; last: number }[] = [];
  let reached = 0;
  let fullIndex = -1;
  for (const object of chain) {
    const { kind, name, last } = object;
    const hasBegun = fullIndex >= 0;
    // A gap may begin at a full backup that the log had not reached yet.
    if (kind === 'gap' && object.first.index === fullIndex + 1)
      reached = Math.max(reached, fullIndex);
    const needed = kind === 'full' ? (shipped.get(name) ?? 0) : object.first.index - 1;
    if (hasBegun && needed > reached) missing.push({ first: reached + 1, last: needed });
    // A full backup in the middle of a log does not replace the entries before it.
    const isWithinLog = hasBegun && shipped.has(name);
    reached = Math.max(reached, isWithinLog ? needed : last.index);
    if (kind === 'full') fullIndex = last.index;
  }
  return missing;
}

function startOf(object: RepositoryObject): number {
  return object.kind === 'full' ? object.last.index : object.first.index;
}
