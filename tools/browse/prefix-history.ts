/** Counts the changes under a prefix, for each minute and each child. */
import { lengthOfKeyParts } from '../../api/model/index.ts';
import { hasBytesAt } from '../../base/byte-arrays.ts';
import { isBlobPart } from '../transfer/index.ts';
import { findBursts } from './bursts.ts';
import type { Burst, DeletingMinute } from './bursts.ts';
import { childOf } from './children.ts';
import { addCounts, countKinds, minuteMs, noCounts } from './counts.ts';
import type { CountKind, Counts } from './counts.ts';
import { readPast } from './past.ts';
import type { Coverage, PastCommit, PastOptions, PastSource } from './past.ts';

/** A week, if every minute has changes. */
const minutesMax = 10_080;
/** The children that a minute names. */
const namedMax = 8;
/** The children that the open minute counts. At this number, the less active half is no longer named. */
const countedMax = 512;
/** Among many children, only one with this many changes of a kind, and this share of them, is named. */
const notable = { count: 10, share: 0.02 };

const kindOf = { set: 'sets', deleted: 'deletes', expired: 'expiries' } as const;

/** `key` is null for all children that are not named. `isFolder`: a key under `key` has changed. */
export type ChildCounts = Counts & { readonly key: Uint8Array | null; readonly isFolder: boolean };

export type Minute = { readonly atMs: number; readonly children: readonly ChildCounts[] };

export type PrefixHistory = {
  /** Those with changes, oldest first. */
  readonly minutes: readonly Minute[];
  readonly bursts: readonly Burst[];
  /** The changes that an older release has logged without a time. They are in no minute. */
  readonly untimed: number;
  /** There were too many minutes, so `coverage.fromMs` is later than it could be. */
  readonly isCut: boolean;
  readonly coverage: Coverage;
};

type Child = Counts & { isFolder: boolean };

/** By the child's key, in Latin-1. */
type Children = Map<string, Child>;

type Tally = DeletingMinute & { children: Children; hasUnnamed: boolean };

export async function readPrefixHistory(
  kv: PastSource,
  prefix: Uint8Array,
  options: PastOptions,
): Promise<PrefixHistory> {
  const counter = new MinuteCounter(prefix);
  const read = await readPast(kv, { prefix }, options, (commit) => counter.add(commit));
  const { tallies, untimed, keptFromMs } = counter;
  const coverage = keptFromMs === undefined ? read : { ...read, fromMs: keptFromMs };
  counter.closeMinute();
  const named = chooseNamed(tallies);
  return {
    minutes: tallies.map((tally) => describeMinute(tally, named)),
    bursts: findBursts(tallies, coverage),
    untimed,
    isCut: keptFromMs !== undefined,
    coverage,
  };
}

class MinuteCounter {
  readonly tallies: Tally[] = [];
  untimed = 0;
  keptFromMs: number | undefined;
  readonly #prefix: Uint8Array;

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix;
  }

  add({ timeMs, changes: all, deletedRanges = [] }: PastCommit): void {
    // Writing a blob deletes the keys that its chunks may have had, which would look like a burst.
    const changes = all.filter(({ key }) => !isBlobPart(key));
    const count = changes.length + deletedRanges.length;
    if (timeMs === undefined) this.untimed += count;
    if (timeMs === undefined || count === 0) return;
    const tally = this.#tallyAt(timeMs);
    const second = Math.max(0, Math.floor((timeMs - tally.atMs) / 1000));
    for (const range of deletedRanges) {
      countChange(tally, 'rangeDeletes', childAround(this.#prefix, range), true);
      tally.lastRangeSecond = second;
    }
    for (const { key, kind } of changes) {
      const child = childOf(this.#prefix, key);
      countChange(tally, kindOf[kind], child, key.length > child.length);
      if (kind !== 'deleted') continue;
      tally.deletesBySecond ??= new Uint32Array(60);
      tally.deletesBySecond[second] = (tally.deletesBySecond[second] ?? 0) + 1;
    }
  }

  closeMinute(): void {
    const open = this.tallies.at(-1);
    if (open !== undefined) keepMostActive(open, namedMax);
  }

  #tallyAt(timeMs: number): Tally {
    const atMs = timeMs - (timeMs % minuteMs);
    const open = this.tallies.at(-1);
    if (open !== undefined && open.atMs >= atMs) return open;
    this.closeMinute();
    const tally: Tally = { atMs, total: noCounts(), children: new Map(), hasUnnamed: false };
    if (this.tallies.push(tally) > minutesMax) {
      this.tallies.shift();
      this.keptFromMs = this.tallies[0]?.atMs;
    }
    return tally;
  }
}

function countChange(
  tally: Tally,
  kind: CountKind,
  key: Uint8Array | undefined,
  isFolder: boolean,
): void {
  tally.total[kind] += 1;
  if (key === undefined) return;
  if (tally.children.size === countedMax) keepMostActive(tally, countedMax / 2);
  const name = Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
  const child = tally.children.getOrInsertComputed(name, newChild);
  child[kind] += 1;
  child.isFolder ||= isFolder;
}

function newChild(): Child {
  return { sets: 0, deletes: 0, expiries: 0, rangeDeletes: 0, isFolder: false };
}

/** Returns the child that has the whole range under it, if any. The bounds need not be whole keys. */
function childAround(
  prefix: Uint8Array,
  { start, end }: { readonly start: Uint8Array; readonly end: Uint8Array },
): Uint8Array | undefined {
  const length = lengthOfKeyParts(start.subarray(prefix.length), 1);
  if (length === undefined) return undefined;
  const child = start.subarray(0, prefix.length + length);
  // The keys under a child end at that child + ff.
  const endsInside = end[child.length] !== 0xff || end.length === child.length + 1;
  return hasBytesAt(end, child, 0) && endsInside ? child : undefined;
}

/** Ranks by the largest share of any kind, so that many sets do not hide a few deletes. */
function keepMostActive(tally: Tally, count: number): void {
  const { children, total } = tally;
  if (children.size <= count) return;
  const ranked = [...children].map((entry) => ({
    entry,
    share: Math.max(...countKinds.map((kind) => entry[1][kind] / Math.max(1, total[kind]))),
  }));
  const kept = ranked.toSorted((a, b) => b.share - a.share).slice(0, count);
  tally.children = new Map(kept.map(({ entry }) => entry));
  tally.hasUnnamed = true;
}

/** Names every child if there are few. Many children are mostly ids, which would fill the page with a row each. */
function chooseNamed(tallies: readonly Tally[]): ReadonlySet<string> {
  const total = noCounts();
  const sums = new Map<string, Counts>();
  for (const tally of tallies) {
    addCounts(total, tally.total);
    for (const [name, child] of tally.children)
      addCounts(sums.getOrInsertComputed(name, noCounts), child);
  }
  const areFew = sums.size <= namedMax && tallies.every(({ hasUnnamed }) => !hasUnnamed);
  const isNotable = (sum: Counts): boolean =>
    sum.rangeDeletes > 0 ||
    countKinds.some((kind) => sum[kind] >= Math.max(notable.count, notable.share * total[kind]));
  return new Set([...sums].filter(([, sum]) => areFew || isNotable(sum)).map(([name]) => name));
}

function describeMinute({ atMs, total, children }: Tally, named: ReadonlySet<string>): Minute {
  const rows = [...children]
    .filter(([name]) => named.has(name))
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, child]): ChildCounts => ({ key: Buffer.from(name, 'latin1'), ...child }));
  const rest = { key: null, isFolder: false, ...total };
  for (const row of rows) for (const kind of countKinds) rest[kind] -= row[kind];
  return { atMs, children: countKinds.some((kind) => rest[kind] > 0) ? [...rows, rest] : rows };
}
