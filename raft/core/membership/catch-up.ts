/**
 * Tracks whether a learner has caught up enough to vote (thesis 4.2.1). Each catch-up round replicates what the leader
 * had when it began. A round shorter than an election timeout shows that promoting the learner would not stall commits
 * for longer than that. One instance per learner and term.
 */
import type { LogIndex, MonotonicMs } from '../../../base/brand.ts';
import { asLogIndex } from '../../../base/brand.ts';

export type LearnerView = {
  readonly lastIndex: LogIndex;
  readonly matchIndex: LogIndex;
  /** Undefined if it has not responded in this term. */
  readonly silentMs: number | undefined;
};

export type CatchUpLimits = {
  readonly roundMsMax: number;
  readonly lagEntriesMax: number;
  readonly silentMsMax: number;
};

export class CatchUp {
  #roundEnd: LogIndex;
  #roundStartedAt: MonotonicMs;
  #lastRoundMs: number | undefined;
  #appliedIndex: LogIndex = asLogIndex(0);

  constructor(lastIndex: LogIndex, now: MonotonicMs) {
    this.#roundEnd = lastIndex;
    this.#roundStartedAt = now;
  }

  /** As reported by the learner. */
  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  onContact(
    log: { readonly matchIndex: LogIndex; readonly lastIndex: LogIndex },
    now: MonotonicMs,
  ): void {
    if (log.matchIndex < this.#roundEnd) return;
    // An empty round counts too: a learner that is up to date at two consecutive contacts was never behind.
    this.#lastRoundMs = now - this.#roundStartedAt;
    this.#roundEnd = log.lastIndex;
    this.#roundStartedAt = now;
  }

  onApplied(index: LogIndex): void {
    if (index > this.#appliedIndex) this.#appliedIndex = index;
  }

  /** Returns why the learner cannot be promoted yet, as a phrase that follows its name. */
  findObstacle(view: LearnerView, limits: CatchUpLimits): string | undefined {
    const { lastIndex, matchIndex, silentMs } = view;
    if (silentMs === undefined || silentMs > limits.silentMsMax) return 'is unreachable';
    const lag = lastIndex - matchIndex;
    // Indexes jump at a restore, so their distance from 0 is no count of entries.
    const behind = matchIndex === 0 ? 'has no entries yet' : `is ${lag} entries behind`;
    if (lag > limits.lagEntriesMax) return behind;
    if (this.#lastRoundMs === undefined) return 'has not caught up yet';
    if (this.#lastRoundMs >= limits.roundMsMax) {
      return `took ${Math.round(this.#lastRoundMs)} ms to catch up`;
    }
    // A voter may become leader, and must then have applied everything.
    const unapplied = lastIndex - this.#appliedIndex;
    if (unapplied > limits.lagEntriesMax) return `has ${unapplied} entries left to apply`;
    return undefined;
  }
}
