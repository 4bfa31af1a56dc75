/**
 * Hands out committed, locally durable entries to apply (P-7): in order, once each, and in bounded amounts (K-4, K-5).
 */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { entryBytes } from './log.ts';
import type { RaftLog } from './log.ts';
import type { Entry } from './types.ts';

type Bounds = {
  readonly aheadBytesMax: number;
  readonly aheadEntriesMax: number;
  readonly batchBytesMax: number;
};

export class ApplyFeed {
  readonly #bounds: Bounds;
  #applied: LogIndex;
  #handedOut: LogIndex;
  #isBlocked: boolean;
  #aheadBytes = 0;
  /** Sizes of the entries handed out but not yet applied, oldest first, from `#sizesStart`. */
  #sizes: number[] = [];
  #sizesStart = 0;

  constructor(
    lastApplied: LogIndex,
    bounds: Bounds & {
      /** The log begins after this index. */
      readonly logBase: LogIndex;
    },
  ) {
    this.#applied = lastApplied;
    this.#isBlocked = lastApplied < bounds.logBase;
    this.#handedOut = lastApplied;
    this.#bounds = bounds;
  }

  /** True while the state machine is behind the start of the log, so nothing can be applied (S-12). */
  get isBlocked(): boolean {
    return this.#isBlocked;
  }

  /** A snapshot moved the state machine to `index`; entries handed out earlier are void. */
  restart(index: LogIndex): void {
    this.#isBlocked = false;
    this.#applied = index;
    this.#handedOut = index;
    this.#aheadBytes = 0;
    this.#sizes = [];
    this.#sizesStart = 0;
  }

  get lastApplied(): LogIndex {
    return this.#applied;
  }

  get handedOut(): LogIndex {
    return this.#handedOut;
  }

  /**
   * Returns the committed entries that wait for apply, as a share of the bounds (K-12). Entries that are only on disk
   * exceed the bounds. A blocked node has no backlog, because the leader may need a commit before it has a snapshot.
   */
  backlog(log: RaftLog, commitIndex: LogIndex): number {
    if (this.#isBlocked) return 0;
    if (this.#handedOut + 1 < log.windowStart) return Infinity;
    const { aheadBytesMax, aheadEntriesMax } = this.#bounds;
    const bytes = this.#aheadBytes + log.bytesAbove(this.#handedOut) - log.bytesAbove(commitIndex);
    return Math.max(bytes / aheadBytesMax, (commitIndex - this.#applied) / aheadEntriesMax);
  }

  /** `limit` is the lower of the commit index and the durable index. */
  hasNext(limit: number): boolean {
    return (
      !this.#isBlocked &&
      this.#handedOut < this.#lastAhead(limit) &&
      this.#aheadBytes < this.#bounds.aheadBytesMax
    );
  }

  take(log: RaftLog, limit: number): readonly Entry[] {
    if (!this.hasNext(limit)) return [];
    const entries = log.slice({
      start: asLogIndex(this.#handedOut + 1),
      end: asLogIndex(this.#lastAhead(limit) + 1),
      bytesMax: this.#bounds.batchBytesMax,
    });
    for (const entry of entries) {
      invariant(entry.index === this.#handedOut + 1, 'entries are applied in index order (K-4)');
      this.#handedOut = entry.index;
      const bytes = entryBytes(entry);
      this.#sizes.push(bytes);
      this.#aheadBytes += bytes;
    }
    return entries;
  }

  onApplied(index: LogIndex): void {
    invariant(index <= this.#handedOut, 'only entries that were handed out are applied');
    for (let next = this.#applied; next < index; next = asLogIndex(next + 1)) {
      this.#aheadBytes -= this.#sizes[this.#sizesStart] ?? 0;
      this.#sizesStart += 1;
    }
    if (index > this.#applied) this.#applied = index;
    if (this.#sizesStart > 1024 || this.#applied === this.#handedOut) {
      this.#sizes = this.#sizes.slice(this.#sizesStart);
      this.#sizesStart = 0;
    }
  }

  /** A tiny entry takes several times its counted size in memory, so the number of entries has a bound too. */
  #lastAhead(limit: number): number {
    return Math.min(limit, this.#applied + this.#bounds.aheadEntriesMax);
  }
}
