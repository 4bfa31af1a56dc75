/**
 * Follows the snapshot that this node receives: reports its progress, and finishes it if the leader offers another (S-5).
 * A snapshot is committed state under any leader. So the node defers the new offer, and fetches the rest from the member
 * that began the snapshot.
 */
import type { SnapshotProgress } from '../api/index.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import { ProgressMeter } from '../base/progress-meter.ts';
import type { RaftNode, SnapshotOfferResult } from '../raft/index.ts';
import type { FetchOutcome, FetchRequest, OfferSnapshot } from '../rpc/index.ts';
import type { StagedSnapshot } from '../storage/index.ts';

const sampleMs = 1000;
const logMs = 10_000;
/** Without a chunk for this long, the transfer is reported as waiting. */
const silenceMs = 5000;
/** Fewer chunks arrive again sooner than their sender can be asked. */
const resumedChunksMin = 4;
/** An absent sender is awaited for as long as it would take to receive the staged part again, and at most for this long. */
const absenceMsMax = 10 * 60_000;
/** Stands in for the rate before this node's restart. */
const assumedBytesPerMs = 24 * 1024;

type Offer = Parameters<OfferSnapshot>[0];

type Deps = {
  readonly node: Pick<RaftNode<unknown>, 'offerSnapshot'>;
  readonly staged: () => StagedSnapshot | undefined;
  readonly fetch: (request: FetchRequest) => Promise<FetchOutcome>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onFatal: (error: unknown) => void;
};

type Transfer = {
  readonly meter: ProgressMeter;
  staged: StagedSnapshot;
  progressAt: number;
  loggedAt: number;
  /** The time in which chunks arrived. */
  activeMs: number;
  /** When a fetch first failed since the last progress. */
  failedAt: number | undefined;
  isGivenUp: boolean;
};

export class SnapshotIntake {
  readonly #deps: Deps;
  #transfer: Transfer | undefined;
  #fetching: AbortController | undefined;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  get progress(): SnapshotProgress | undefined {
    const transfer = this.#sample();
    if (transfer?.staged.index === undefined) return undefined;
    const { id, receivedBytes, totalBytes, isComplete } = transfer.staged;
    const isSilent = this.#deps.clock.monotonic() - transfer.progressAt > silenceMs;
    const phase = isComplete ? 'installing' : isSilent ? 'waiting' : 'receiving';
    const isTimed = phase === 'receiving' && totalBytes !== undefined;
    const remainingMs = isTimed ? transfer.meter.remainingMs(totalBytes) : undefined;
    return { from: senderOf(id), phase, receivedBytes, totalBytes, remainingMs };
  }

  /** True if the next offer should find the staged chunks in place. */
  get mayResume(): boolean {
    const transfer = this.#sample();
    return (
      transfer?.isGivenUp === false && (transfer.staged.chunkCount ?? Infinity) >= resumedChunksMin
    );
  }

  /** Handles the leader's offer. `defers` is asked unless a staged snapshot is resumed. */
  async offerSnapshot(offer: Offer, defers?: () => boolean): Promise<SnapshotOfferResult> {
    this.#watch();
    return await this.#deps.node.offerSnapshot(offer, () => {
      if (this.#deps.staged()?.id === offer.meta.id) return this.#fetching !== undefined;
      return this.#resumes(offer) || defers?.() === true;
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#fetching?.abort();
  }

  #resumes({ meta, minIndex }: Offer): boolean {
    const transfer = this.mayResume && !this.#isStopped ? this.#transfer : undefined;
    if (transfer === undefined) return false;
    const { id, index = Infinity } = transfer.staged;
    const sender = [...meta.membership.membership.members].find(([it]) => it === senderOf(id));
    // A released leader does not say how far back its log reaches.
    if (minIndex === undefined || index < minIndex)
      this.#giveUp(transfer, "the leader's log may not reach back to the snapshot");
    else if (transfer.staged.isVerifying === true) return true;
    else if (sender === undefined) this.#giveUp(transfer, 'the sender is no longer a member');
    else if (this.#fetching === undefined) {
      this.#fetching = new AbortController();
      const [from, { peerAddress: address }] = sender;
      this.#deps
        .fetch({ from, address, minIndex, id, signal: this.#fetching.signal })
        .then((outcome) => this.#onFetched(transfer, outcome), this.#deps.onFatal);
    }
    return !transfer.isGivenUp;
  }

  /** After a failure, the leader's next offer starts another fetch. */
  #onFetched(transfer: Transfer, outcome: FetchOutcome): void {
    this.#fetching = undefined;
    if (this.#isStopped || this.#sample() !== transfer || transfer.isGivenUp) return;
    const now = this.#deps.clock.monotonic();
    transfer.failedAt ??= now;
    const costMs = Math.max(transfer.activeMs, transfer.staged.receivedBytes / assumedBytesPerMs);
    // The log may fill this node's link (S-32), which would delay another sender as well.
    const isStalled = outcome.kind === 'failed' && outcome.isStalled === true;
    const waitMs = isStalled ? absenceMsMax : Math.min(costMs, absenceMsMax);
    // An installed snapshot would no longer be staged.
    if (outcome.kind === 'installed') this.#giveUp(transfer, 'this node is past the snapshot');
    else if (outcome.kind === 'unable') this.#giveUp(transfer, 'the sender cannot continue');
    else if (now - transfer.failedAt >= waitMs)
      this.#giveUp(transfer, outcome.kind === 'busy' ? 'the sender is busy' : outcome.reason);
  }

  #giveUp(transfer: Transfer, reason: string): void {
    const { id: snapshot, receivedBytes } = transfer.staged;
    transfer.isGivenUp = true;
    this.#fetching?.abort();
    this.#deps.logger.warn({ snapshot, receivedBytes, reason }, 'a snapshot starts over');
  }

  /** Samples and logs for as long as a snapshot is staged. */
  #watch(): void {
    const { clock, logger } = this.#deps;
    if (this.#isStopped) return;
    this.#timer ??= clock.after(sampleMs, () => {
      this.#timer = undefined;
      const transfer = this.#sample();
      if (transfer?.staged.index === undefined || clock.monotonic() - transfer.loggedAt < logMs)
        return;
      transfer.loggedAt = clock.monotonic();
      logger.info({ snapshot: transfer.staged.id, ...this.progress }, 'receiving a snapshot');
    });
  }

  #sample(): Transfer | undefined {
    const { clock } = this.#deps;
    const staged = this.#deps.staged();
    if (staged?.id !== this.#transfer?.staged.id) this.#transfer = undefined;
    if (staged === undefined) return undefined;
    this.#watch();
    const now = clock.monotonic();
    const transfer = (this.#transfer ??= {
      meter: new ProgressMeter(clock),
      staged,
      progressAt: now,
      loggedAt: now,
      activeMs: 0,
      failedAt: undefined,
      isGivenUp: false,
    });
    if (staged.receivedBytes !== transfer.staged.receivedBytes) {
      if (transfer.failedAt === undefined) transfer.activeMs += now - transfer.progressAt;
      transfer.progressAt = now;
      transfer.failedAt = undefined;
      transfer.meter.record(staged.receivedBytes);
    }
    transfer.staged = staged;
    return transfer;
  }
}

/** A snapshot's id begins with that of its sender. */
function senderOf(id: string): string {
  return id.slice(0, id.indexOf('-'));
}
