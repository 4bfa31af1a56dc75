/**
 * The leader's view of one peer's log, and what it may send next.
 *
 *            accepted
 *   probe ------------> replicate      probe: one append at a time, until one is accepted
 *    |  ^                   |          replicate: pipelined appends, `nextIndex` runs ahead
 *    |  +-------------------+          snapshot: no appends, the entries it needs are compacted or too many
 *    |  |rejected, unreachable: nextIndex = matchIndex + 1
 *    v  | sent or failed
 *   snapshot                           lost: the peer lost acknowledged entries and gets no more appends
 *
 * In any state, a peer that replays its spool gets no appends and no snapshot (S-31).
 *
 * `matchIndex < nextIndex` always holds, and `matchIndex` never decreases within a term.
 *
 * A follower is *spare* if the last commit did not need it. Its entries are batched until the pending commit notice or
 * `spareWaitMs`, which saves it messages and fsyncs. If the other followers slow down, it gets the entries with the
 * notice, completes the quorum, and another becomes spare. That commit waits for the notice.
 */
import { asLogIndex } from '../../../base/brand.ts';
import type { LogIndex, MonotonicMs } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import type { SpoolReport } from '../message.ts';
import { InflightWindow } from './inflight.ts';
import { SpoolFeed } from './spool-feed.ts';

export type ProgressState = 'probe' | 'replicate' | 'snapshot' | 'lost';

export type LogPosition = {
  readonly lastIndex: LogIndex;
  readonly commitIndex: LogIndex;
  /** No entries came in time to carry the commit index (see `Pacing`). */
  readonly isCommitNoticeDue: boolean;
  /** A commit notice is pending, and entries for spare followers may wait for it. */
  readonly maySpareWait: boolean;
};

/** Further probes are empty: the entries may be waiting for a slow link or disk, and copies would add to that. */
const fullProbesMax = 2;
/** Attempts at a snapshot that the peer could do without. */
const skipsMax = 3;

export class Progress {
  readonly inflight: InflightWindow;
  readonly spool: SpoolFeed;
  /** The last index of a spool that has ended, until the peer is probed there. */
  #replayEnd: LogIndex | undefined;
  #state: ProgressState = 'probe';
  #matchIndex: LogIndex = asLogIndex(0);
  #nextIndex: LogIndex;
  /** The commit index that the peer will have after processing everything sent. */
  #sentCommit: LogIndex = asLogIndex(0);
  /** In `probe`: an append is outstanding. */
  #isAwaitingProbe = false;
  /** Probes sent at this position. */
  #probeCount = 0;
  /** An append is due even if it is empty. */
  #isNudgeDue = false;
  #isSpare = false;
  #isSkippingLog = false;
  #skipsLeft = skipsMax;
  /** When the peer last responded in this term. */
  lastContact: MonotonicMs | undefined;
  /** The stamp of its latest heartbeat response, to echo back (see `Freshness`). */
  stamp: number | undefined;
  /** From that response. */
  appliedIndex: LogIndex | undefined;
  /** The leader's current round when `matchIndex` last advanced. */
  #matchedInRound = 0;

  constructor(options: {
    readonly nextIndex: LogIndex;
    readonly messagesMax: number;
    readonly bytesMax: number;
  }) {
    this.#nextIndex = options.nextIndex;
    this.inflight = new InflightWindow(options);
    this.spool = new SpoolFeed(options.bytesMax);
  }

  get state(): ProgressState {
    return this.#state;
  }

  get matchIndex(): LogIndex {
    return this.#matchIndex;
  }

  get nextIndex(): LogIndex {
    return this.#nextIndex;
  }

  /** Handles an acknowledgement during the leader's `round`. Returns true if `matchIndex` advanced. */
  onAccepted(index: LogIndex, round: number): boolean {
    const isNew = index > this.#matchIndex;
    if (isNew) {
      this.#matchIndex = index;
      this.#matchedInRound = round;
    }
    this.inflight.freeUpTo(index);
    if (this.#state === 'probe') {
      this.#state = 'replicate';
      this.#isAwaitingProbe = false;
      this.#nextIndex = asLogIndex(this.#matchIndex + 1);
    } else if (this.#nextIndex <= index) {
      this.#nextIndex = asLogIndex(index + 1);
    }
    return isNew;
  }

  /** False for a stale rejection. */
  isRejectionCurrent(rejectedIndex: LogIndex): boolean {
    switch (this.#state) {
      case 'replicate':
        return rejectedIndex > this.#matchIndex;
      case 'probe':
        // A peer that rejects what it acknowledged has lost it, and probing again at once would loop forever.
        return rejectedIndex === this.#nextIndex - 1 && rejectedIndex > this.#matchIndex;
      case 'snapshot':
      case 'lost':
        return false;
    }
  }

  /**
   * True if the peer's log is shorter than what it durably acknowledged (P-3), in response to a round opened after that
   * acknowledgement: its disk was rolled back. A response to an earlier round may merely be late.
   */
  provesLoss(lastIndex: LogIndex, round: number): boolean {
    return this.#state !== 'lost' && lastIndex < this.#matchIndex && round > this.#matchedInRound;
  }

  /** The state is final until another node leads. */
  onLost(): void {
    this.#state = 'lost';
    this.#isNudgeDue = false;
    this.inflight.clear();
  }

  /** Only a peer that returns may skip entries, and only once until it has caught up, or it might never (S-17). */
  get maySkipLog(): boolean {
    return this.#state === 'probe' && this.#skipsLeft > 0;
  }

  /** It awaits a snapshot although the log has what it lacks. */
  get isSkippingLog(): boolean {
    return this.#isSkippingLog;
  }

  skipLog(): void {
    this.awaitSnapshot();
    this.#isSkippingLog = true;
    this.#skipsLeft -= 1;
  }

  onCaughtUp(): void {
    this.#skipsLeft = skipsMax;
    this.spool.trend.onCaughtUp();
  }

  /** `lastIndex` is the end of the leader's log. */
  onSpoolReport(report: SpoolReport | undefined, round: number, lastIndex: LogIndex): void {
    const before = this.spool.report;
    this.spool.onReport(report, round);
    const current = this.spool.report;
    if (current !== undefined) this.#replayEnd = undefined;
    // A whole replay may fall between two reports. If the spool was discarded instead, the peer rejects the probe.
    const isGone = current === undefined && this.#state !== 'replicate';
    if (current?.isReplaying === true) this.#skipsLeft = 0;
    else if (before !== undefined && (before.isReplaying || isGone)) this.#replayEnd = before.last;
    if (this.#replayEnd === undefined || this.#state === 'snapshot' || this.#state === 'lost')
      return;
    // The replay's last acknowledgements may be late or lost.
    this.probeFrom(asLogIndex(Math.min(this.#replayEnd, lastIndex) + 1));
    this.#replayEnd = undefined;
  }

  awaitSnapshot(): void {
    this.#state = 'snapshot';
    this.#isAwaitingProbe = false;
    this.#isNudgeDue = false;
    this.inflight.clear();
  }

  /** The peer installed a snapshot up to `index`; the next append confirms it. */
  onSnapshotInstalled(index: LogIndex): void {
    if (this.#state !== 'snapshot') return;
    this.#skipsLeft = 0;
    this.#replayEnd = undefined;
    this.probeFrom(asLogIndex(index + 1));
  }

  /** Sends nothing until the peer next responds, then tries again. An attempt that advanced does not count (S-17). */
  onSnapshotFailed(hasAdvanced = false): void {
    if (this.#state !== 'snapshot') return;
    if (hasAdvanced && this.#isSkippingLog) this.#skipsLeft += 1;
    this.probeFrom(this.#nextIndex);
    this.#isAwaitingProbe = true;
  }

  /** Returns to probing at `nextIndex`, but above `matchIndex`. */
  probeFrom(nextIndex: LogIndex): void {
    this.#state = 'probe';
    this.#probeCount = 0;
    this.#isSkippingLog = false;
    this.#isAwaitingProbe = false;
    this.inflight.clear();
    this.#nextIndex = asLogIndex(Math.max(nextIndex, this.#matchIndex + 1));
    this.#sentCommit = asLogIndex(Math.min(this.#sentCommit, this.#matchIndex));
    invariant(this.#matchIndex < this.#nextIndex, 'matchIndex < nextIndex (R-1)');
  }

  onUnreachable(): void {
    this.spool.onUnreachable();
    if (this.#state === 'replicate') this.probeFrom(asLogIndex(this.#matchIndex + 1));
  }

  /** The peer is alive, so unacknowledged appends may have been lost. */
  onHeartbeatResponse(lastIndex: LogIndex): void {
    if (this.#state === 'probe') this.#isAwaitingProbe = false;
    else if (this.#matchIndex < lastIndex) this.#isNudgeDue = true;
  }

  /** Returns which kind of append may be sent now. */
  due(log: LogPosition): 'entries' | 'empty' | undefined {
    if (this.#state === 'snapshot' || this.#state === 'lost') return undefined;
    if (this.spool.report?.isReplaying === true) return undefined;
    const hasEntries = this.#nextIndex <= log.lastIndex;
    if (this.#state === 'probe') {
      if (this.#isAwaitingProbe) return undefined;
      return hasEntries && this.#probeCount < fullProbesMax ? 'entries' : 'empty';
    }
    const mayWait = this.#isSpare && log.maySpareWait && !this.#isNudgeDue;
    if (hasEntries && !this.inflight.isFull && !mayWait) return 'entries';
    if (this.#isNudgeDue) return 'empty';
    return log.isCommitNoticeDue && this.#canRaiseCommit(log.commitIndex) ? 'empty' : undefined;
  }

  onCommitted(index: LogIndex): void {
    this.#isSpare = this.#state === 'replicate' && this.#matchIndex < index;
  }

  /** Commits wait for this peer from now on, so it is not spare (G-4). */
  onNeeded(): void {
    this.#isSpare = false;
  }

  /** Makes an append due now, because the peer is waiting to learn that `index` is committed. */
  expediteCommit(index: LogIndex): void {
    if (this.#state === 'replicate' && this.#sentCommit < index) this.#isNudgeDue = true;
  }

  /** For an empty append, `lastIndex` is `nextIndex - 1`. */
  onSent(sent: { lastIndex: LogIndex; bytes: number; commitIndex: LogIndex }): void {
    invariant(sent.lastIndex >= this.#nextIndex - 1, 'appends go forward');
    const hasEntries = sent.lastIndex >= this.#nextIndex;
    this.#sentCommit = asLogIndex(
      Math.max(this.#sentCommit, Math.min(sent.commitIndex, sent.lastIndex)),
    );
    this.#isNudgeDue = false;
    if (this.#state === 'probe') {
      this.#isAwaitingProbe = true;
      this.#probeCount += 1;
      return;
    }
    if (!hasEntries) return;
    this.inflight.add(sent.lastIndex, sent.bytes);
    this.#nextIndex = asLogIndex(sent.lastIndex + 1);
  }

  /** An empty append is worth sending only if it can raise the peer's commit index. */
  #canRaiseCommit(commitIndex: LogIndex): boolean {
    return this.#sentCommit < commitIndex && this.#sentCommit < this.#nextIndex - 1;
  }
}
