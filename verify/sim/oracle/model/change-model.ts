/** Reference model of the change feed: what each commit did to user keys. */
import { isInRange } from './model-key.ts';
import type { ModelRange, ModelValue } from './model-key.ts';

export type ModelChange = {
  readonly kind: 'set' | 'deleted' | 'expired';
  readonly value?: ModelValue | undefined;
  readonly expiresAt?: number | undefined;
};

export type ModelCommit = {
  /** Of its entry, which separate commits share. */
  readonly index: number;
  /** The time that a feed reports. */
  readonly timeMs?: number | undefined;
  /** The deleted ranges. They apply before `changes`. */
  readonly ranges: readonly ModelRange[];
  /** By model key. */
  readonly changes: ReadonlyMap<string, ModelChange>;
};

export class ChangeModel {
  /** In log order. */
  readonly #commits: ModelCommit[] = [];
  /** The log time of each entry, by index. */
  readonly #times: number[] = [];
  #hasTimes = false;

  /** Call it before adding the entry's commits. */
  onEntry(index: number, now: number, clusterVersion: number): void {
    this.#times[index] = Math.floor(now);
    this.#hasTimes = clusterVersion >= 7;
  }

  add(commit: ModelCommit): void {
    this.#commits.push(this.#hasTimes ? { ...commit, timeMs: this.timeOf(commit.index) } : commit);
  }

  /** Also knows the times that a feed does not report. */
  timeOf(index: number): number {
    return this.#times[index] ?? 0;
  }

  /** Returns the commits in (`after`, `upTo`] that touch `range`, clipped to it and with sorted keys. */
  between(
    { after, upTo }: { readonly after: number; readonly upTo: number },
    range: ModelRange,
  ): readonly ModelCommit[] {
    const first = this.#commits.findLastIndex(({ index }) => index <= after) + 1;
    return this.#commits
      .slice(first)
      .filter(({ index }) => index <= upTo)
      .map((commit) => clip(commit, range))
      .filter(({ ranges, changes }) => ranges.length + changes.size > 0);
  }
}

function clip({ index, timeMs, ranges, changes }: ModelCommit, to: ModelRange): ModelCommit {
  const own = [...changes].filter(([key]) => isInRange(key, to));
  return {
    index,
    timeMs,
    ranges: ranges
      .map(({ start, end }) => ({
        start: start > to.start ? start : to.start,
        end: end < to.end ? end : to.end,
      }))
      .filter(({ start, end }) => start < end),
    changes: new Map(own.toSorted(([a], [b]) => (a < b ? -1 : 1))),
  };
}
