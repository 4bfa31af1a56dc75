/**
 * The leader's offers and transfers of snapshots (S-4). At most two go to replicas and two to other members at a time, so
 * that a voter never waits behind replicas. After a failure, a peer is offered the same snapshot again (S-5).
 *
 * A peer may defer the offer while it fetches from another member (S-5, S-13). The offer is then repeated, which keeps
 * the log that the peer will need.
 */
import { Backoff } from '../../base/backoff.ts';
import type { LogIndex, NodeId, Term } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { defineError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { logLines } from '../../base/pinned-messages.ts';
import type { SnapshotMeta, SnapshotOutcome, SnapshotSender, SnapshotSource } from '../ports.ts';
import type { OutgoingSnapshots } from './outgoing-snapshots.ts';

const sendingMax = 2;
const offerAgainMs = 1000;
/** The pause after a repeated failure doubles between these. */
const retryMs = { first: 100, max: 3000 };
/** From then on the offer is a `Placeholder`. */
const deferralsMax = 30;

export type SnapshotSendingDeps = {
  readonly sender: SnapshotSender;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly outgoing: OutgoingSnapshots;
  /** The lowest index of a snapshot from which this leader can bring the peer up to date. */
  readonly minIndex: (peer: NodeId) => LogIndex;
  /** Opens a view at or shortly before the applied index. */
  readonly open: () => SnapshotSource;
  /** True if the peer would get the log if its snapshot failed (S-17). */
  readonly isSkippingLog?: (peer: NodeId) => boolean;
  /** Called once per request, with the installed index, or undefined if it failed or was deferred. */
  readonly onSent: (peer: NodeId, index: LogIndex | undefined, hasAdvanced: boolean) => void;
};

class OfferLapsedError extends defineError('OfferLapsedError', 'SNAPSHOT_SUPERSEDED') {}

/** An offer that holds no disk space, for a peer that may defer for hours. If the peer accepts, the next offer is real. */
class Placeholder implements SnapshotSource {
  readonly meta: SnapshotMeta;
  hasEnded = false;

  constructor(meta: SnapshotMeta) {
    this.meta = meta;
  }

  async read(): Promise<never> {
    this.close();
    return await Promise.reject(
      new OfferLapsedError('the offer lapsed while the peer deferred it'),
    );
  }

  close(): void {
    this.hasEnded = true;
  }
}

/** `deferrals` counts the peer's latest responses that deferred an offer. */
type Offer = { readonly source: SnapshotSource; deferrals: number };

type Request = { readonly peer: NodeId; readonly term: Term; readonly isReplica: boolean };

export class SnapshotSending {
  readonly #deps: SnapshotSendingDeps;
  #waiting: Request[] = [];
  readonly #running = new Map<NodeId, Request & { readonly controller: AbortController }>();
  readonly #deferred = new Set<Timer>();
  /** The pause after each peer's next failure. */
  readonly #backoffs = new Map<NodeId, Backoff>();
  /** The latest offer to each peer. */
  readonly #offers = new Map<NodeId, Offer>();

  constructor(deps: SnapshotSendingDeps) {
    this.#deps = deps;
  }

  /** The last index of the snapshot of each peer that is receiving, is deferring or may resume. */
  get indexes(): ReadonlyMap<NodeId, LogIndex> {
    return new Map(
      [...this.#offers]
        .filter(([peer, { source }]) => this.#deps.outgoing.isHeld(source, peer))
        .map(([peer, { source }]) => [peer, source.meta.last.index]),
    );
  }

  /** Cancels the peer's running attempt, which is reported as failed. */
  restart(peer: NodeId): void {
    this.#running.get(peer)?.controller.abort();
  }

  request(peer: NodeId, term: Term, member?: { readonly isReplica?: boolean | undefined }): void {
    if (this.#running.has(peer) || this.#waiting.some((waiting) => waiting.peer === peer)) return;
    this.#waiting.push({ peer, term, isReplica: member?.isReplica === true });
    this.#next();
  }

  /** Cancels running and queued transfers to non-members. */
  keepOnly(members: { has(peer: NodeId): boolean }): void {
    this.#waiting = this.#waiting.filter(({ peer }) => members.has(peer));
    for (const peer of this.#backoffs.keys()) if (!members.has(peer)) this.#backoffs.delete(peer);
    for (const [peer, { controller }] of this.#running) if (!members.has(peer)) controller.abort();
    for (const peer of this.#offers.keys()) if (!members.has(peer)) this.#offers.delete(peer);
    this.#deps.outgoing.keepOnly(members);
  }

  /** Cancels everything, when the node steps down or stops. A peer may still fetch the rest of its snapshot. */
  stop(): void {
    this.#waiting = [];
    for (const { controller } of this.#running.values()) controller.abort();
    for (const timer of this.#deferred) timer.cancel();
    this.#deferred.clear();
    for (const [peer, { source }] of this.#offers) this.#deps.outgoing.withdraw(source, peer);
    this.#offers.clear();
  }

  #next(): void {
    for (const request of this.#waiting) {
      const alike = [...this.#running.values()].filter((it) => it.isReplica === request.isReplica);
      if (alike.length >= sendingMax) continue;
      this.#waiting = this.#waiting.filter((other) => other !== request);
      void this.#send(request);
    }
  }

  async #send(request: Request): Promise<void> {
    const { peer, term, isReplica } = request;
    const { sender, logger, clock, outgoing, onSent } = this.#deps;
    const controller = new AbortController();
    this.#running.set(peer, { ...request, controller });
    const minIndex = this.#deps.minIndex(peer);
    const offer = this.#prepareOffer(peer, minIndex);
    const { source, end } = outgoing.use(offer.source, peer);
    const { id, last, isFiles } = source.meta;
    const startedAt = clock.monotonic();
    const fields = { peer, snapshot: id, index: last.index, ...(isFiles === true && { isFiles }) };
    if (isReplica) logger.debug(fields, 'offering a snapshot to a replica');
    else if (offer.deferrals === 0) logger.info(fields, logLines.sendingSnapshot);
    const outcome = await sender.send({ peer, term, minIndex }, source, controller.signal);
    this.#report(request, outcome, { id, ms: Math.round(clock.monotonic() - startedAt) });
    this.#running.delete(peer);
    const hasAdvanced = end(outcome.kind);
    offer.deferrals = outcome.kind === 'deferred' ? offer.deferrals + 1 : 0;
    const hasFailed = outcome.kind === 'failed' && !controller.signal.aborted;
    const backoff = this.#backoffs.get(peer);
    if (hasFailed) this.#backoffs.set(peer, backoff ?? new Backoff(retryMs));
    else this.#backoffs.delete(peer);
    // After a failure, the core requests another snapshot if the peer still needs one.
    const report = (): void =>
      onSent(peer, outcome.kind === 'installed' ? last.index : undefined, hasAdvanced);
    if (outcome.kind === 'deferred') {
      this.#later(offerAgainMs, () => {
        // The whole log would cross the link beside the snapshot that the peer fetches.
        if (this.#deps.isSkippingLog?.(peer) === true) this.request(peer, term, { isReplica });
        else report();
      });
    } else if (hasFailed && backoff !== undefined) this.#later(backoff.next(), report);
    else report();
    this.#next();
  }

  #later(ms: number, action: () => void): void {
    const timer = this.#deps.clock.after(ms, () => {
      this.#deferred.delete(timer);
      action();
    });
    this.#deferred.add(timer);
  }

  #report(
    { peer, isReplica }: Request,
    outcome: SnapshotOutcome,
    about: { id: string; ms: number },
  ): void {
    const { logger } = this.#deps;
    const { id: snapshot, ms } = about;
    if (outcome.kind === 'installed') {
      // A replica may have got it elsewhere, and logs where.
      logger[isReplica ? 'debug' : 'info'](
        { peer, snapshot, ms },
        'the peer has installed the snapshot',
      );
    } else if (outcome.kind === 'failed') {
      logger.warn({ peer, snapshot, ms, reason: outcome.reason }, 'sending the snapshot failed');
    }
  }

  #prepareOffer(peer: NodeId, minIndex: LogIndex): Offer {
    const { outgoing, open } = this.#deps;
    const usable = outgoing.usableBy(peer, minIndex);
    const last = this.#offers.get(peer);
    const deferrals = last !== undefined && usable.includes(last.source) ? last.deferrals : 0;
    if (last !== undefined && deferrals > deferralsMax) return last;
    const source =
      last !== undefined && deferrals === deferralsMax
        ? new Placeholder(last.source.meta)
        : (usable.find((it) => !(it instanceof Placeholder)) ?? open());
    const offer = { source, deferrals };
    this.#offers.set(peer, offer);
    return offer;
  }
}
