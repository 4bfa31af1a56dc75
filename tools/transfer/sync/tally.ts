/**
 * Counts the entries of a database, and sums their versionstamps. A write by another client changes one of the two.
 *
 * Natural expiry must not look like a deletion. So the entries that expire are tallied in groups of similar expiry, and a
 * group may shrink once its first entry is due. A group spans at most a sixteenth of the time that its entries had left.
 */

/** `firstMs` is at or before the expiry of each entry. `sum` is modulo `sumModulus`. */
type Group = readonly [id: number, firstMs: number, count: number, sum: number];

export type Tally = {
  /** Of the entries without an expiry. */
  readonly count: number;
  readonly sum: bigint;
  /** Absent in a record of release 0.6.0. The groups divide the time after `sinceMs`. */
  readonly expiring?: { readonly sinceMs: number; readonly groups: readonly Group[] } | undefined;
};

const sumModulus = 2 ** 32;
const groupsPerDoubling = 16;
/** From 4 s to 2 years. This bounds a tally to 385 groups, which fit beside the largest commit. */
const leftMs = { min: 2 ** 12, max: 2 ** 36 };
/** How far the cluster's clock may be ahead of the command's. */
const clockSkewMsMax = 5000;

export function mayHaveExpired(expireAtMs: number | undefined, nowMs: number): boolean {
  return expireAtMs !== undefined && expireAtMs <= nowMs + clockSkewMsMax;
}

export function emptyTally(sinceMs: number): Tally {
  return { count: 0, sum: 0n, expiring: { sinceMs, groups: [] } };
}

export class Counter {
  #count: number;
  #sum: bigint;
  readonly #sinceMs: number;
  readonly #groups: Map<number, Group>;

  constructor({ count, sum, expiring }: Tally) {
    this.#count = count;
    this.#sum = sum;
    this.#sinceMs = expiring?.sinceMs ?? 0;
    this.#groups = new Map(expiring?.groups.map((group) => [group[0], group]));
  }

  get tally(): Tally {
    const groups = [...this.#groups.values()].filter(([, , count]) => count !== 0);
    return { count: this.#count, sum: this.#sum, expiring: { sinceMs: this.#sinceMs, groups } };
  }

  /** Adds `count` entries that the log entry `index` wrote. A negative count removes them. */
  add(index: number, expireAtMs: number | undefined, count = 1): void {
    if (expireAtMs === undefined) {
      this.#count += count;
      this.#sum += BigInt(index) * BigInt(count);
      return;
    }
    const left = Math.min(Math.max(Math.floor(expireAtMs - this.#sinceMs), leftMs.min), leftMs.max);
    // Integers only: another machine must find the same group.
    const doublings = left.toString(2).length - 1;
    const id =
      doublings * groupsPerDoubling + Math.floor((left * groupsPerDoubling) / 2 ** doublings);
    const [, firstMs, before, sum] = this.#groups.get(id) ?? [id, expireAtMs, 0, 0];
    const next = (((sum + count * (index % sumModulus)) % sumModulus) + sumModulus) % sumModulus;
    this.#groups.set(id, [id, Math.min(firstMs, expireAtMs), before + count, next]);
  }

  /** Adds the entries of `other`, which has the same groups, as written by the log entry `index`. */
  addAll(index: number, other: Tally): void {
    this.add(index, undefined, other.count);
    for (const [, firstMs, count] of other.expiring?.groups ?? []) this.add(index, firstMs, count);
  }
}

/** Compares two tallies with the same groups. `nowMs` is a time after `found` was counted. */
export function compareTallies(
  expected: Tally,
  found: Tally,
  nowMs: number,
): { readonly deleted: number; readonly isDifferent: boolean } {
  let deleted = Math.max(0, expected.count - found.count);
  let isDifferent = found.count !== expected.count || found.sum !== expected.sum;
  if (expected.expiring === undefined) return { deleted, isDifferent };
  const rest = new Map(found.expiring?.groups.map((group) => [group[0], group]));
  for (const [id, firstMs, count, sum] of expected.expiring.groups) {
    const [, , foundCount = 0, foundSum = 0] = rest.get(id) ?? [];
    rest.delete(id);
    if (foundCount < count && mayHaveExpired(firstMs, nowMs)) continue;
    deleted += Math.max(0, count - foundCount);
    isDifferent ||= foundCount !== count || foundSum !== sum;
  }
  return { deleted, isDifferent: isDifferent || rest.size > 0 };
}
