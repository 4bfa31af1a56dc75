/**
 * The leader's scan of the expiry index. It takes the oldest due keys. While more are due than a step removes, it also
 * looks ahead for the keys of other databases, so that one database's backlog does not delay them.
 */
import type { WallMs } from '../../../base/brand.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RangeScan } from '../scan/range-scan.ts';
import { slotOfExpiryKey, deadlineOfExpiryKey, groupOfExpiryKey } from './expiry-key.ts';

/** A command ends at the next commit boundary once it has this many keys or key bytes. */
const batchKeys = 250;
const batchBytes = 64 * 1024;
/** Hard limit per command. A commit has at most 1000 mutations (api/limits.ts), so its keys are never split. */
export const expiredMax = 1000;
/** The look-ahead passes over a database that has this many keys in the step, and reads this many, times the pace. */
const shareKeys = 100;
const aheadKeysMax = 4000;

export type ScanFrom = (start: KeyText) => RangeScan;

export type DueKeys = {
  /** The index keys of each command. */
  readonly batches: readonly (readonly KeyText[])[];
  /** The lowest key of the index, due or not. */
  readonly lowest: KeyText | undefined;
  /** Where the next look-ahead begins. Undefined if the batches hold all that is due. */
  readonly ahead: KeyText | undefined;
};

export type DueSearch = {
  readonly start: KeyText;
  readonly ahead: KeyText | undefined;
  readonly now: WallMs;
  /** The most commands of the oldest keys, and of the look-ahead. */
  readonly pace: number;
  /** Keys whose removal is in flight. */
  readonly proposed: ReadonlySet<KeyText>;
};

/** Keys with the same commit and deadline, and so of one database. */
type Group = [KeyText, ...KeyText[]];

export async function findDueKeys(search: DueSearch, scanFrom: ScanFrom): Promise<DueKeys> {
  const { now, pace, proposed } = search;
  const counts = new Map<string, number>();
  const [oldest, others] = [new Batches(pace, counts), new Batches(pace, counts)];
  let lowest: KeyText | undefined;
  const next = await visitGroups(scanFrom(search.start), now, (group) => {
    lowest ??= group[0];
    return proposed.has(group[0]) || oldest.add(group);
  });
  lowest ??= next;
  if (next === undefined || deadlineOfExpiryKey(next) > now)
    return { batches: oldest.all, lowest, ahead: undefined };
  let ahead = search.ahead !== undefined && search.ahead > next ? search.ahead : next;
  let readCount = 0;
  await visitGroups(scanFrom(ahead), now, (group) => {
    const hasHadTurn = (counts.get(slotOfExpiryKey(group[0])) ?? 0) >= shareKeys * pace;
    if (!hasHadTurn && !others.add(group)) return false;
    ahead = `${group.at(-1) ?? ahead}\0`;
    readCount += group.length;
    return readCount < aheadKeysMax * pace;
  });
  return { batches: [...oldest.all, ...others.all], lowest, ahead };
}

/** Visits the due groups while `visit` returns true. Returns the first key that is left, and closes the scan. */
async function visitGroups(
  scan: RangeScan,
  now: WallMs,
  visit: (group: Group) => boolean,
): Promise<KeyText | undefined> {
  let group: Group | undefined;
  let prefix = '';
  try {
    // Each read may take a turn of a busy event loop.
    for (let countMax = batchKeys; ; countMax = expiredMax) {
      const entries = await scan.next({ countMax, bytesMax: 4 * batchBytes });
      if (entries.length === 0) return group === undefined || visit(group) ? undefined : group[0];
      for (const { key } of entries) {
        if (group !== undefined && group.length < expiredMax && key.startsWith(prefix)) {
          group.push(key);
          continue;
        }
        if (group !== undefined && !visit(group)) return group[0];
        if (deadlineOfExpiryKey(key) > now) return key;
        group = [key];
        prefix = groupOfExpiryKey(key);
      }
    }
  } finally {
    await scan.close();
  }
}

class Batches {
  readonly all: KeyText[][] = [];
  readonly #countMax: number;
  /** The keys of each database in the step. */
  readonly #counts: Map<string, number>;
  #lastBytes = 0;

  constructor(countMax: number, counts: Map<string, number>) {
    this.#countMax = countMax;
    this.#counts = counts;
  }

  /** Returns false if there is no room. */
  add(group: Group): boolean {
    let batch = this.all.at(-1);
    if (
      batch === undefined ||
      batch.length >= batchKeys ||
      this.#lastBytes >= batchBytes ||
      batch.length + group.length > expiredMax
    ) {
      if (this.all.length === this.#countMax) return false;
      batch = [];
      this.all.push(batch);
      this.#lastBytes = 0;
    }
    for (const key of group) {
      batch.push(key);
      this.#lastBytes += key.length;
    }
    const slot = slotOfExpiryKey(group[0]);
    this.#counts.set(slot, (this.#counts.get(slot) ?? 0) + group.length);
    return true;
  }
}
