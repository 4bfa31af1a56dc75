/**
 * The leader's outgoing snapshots, which share one view of the state machine (S-4). At most two go to replicas and two
 * to other members at a time, so that a voter never waits behind replicas.
 *
 * A replica may defer the offer while it fetches from a nearer member (S-13). The offer is then repeated, which keeps
 * the view open, and with it the log that the replica will need.
 *
 * An unused view lingers, so that a receiver whose stream broke can resume (S-5). A view has a maximum age, because it
 * keeps LevelDB from dropping old versions. The age doubles after each expiry, or a very large state would never
 * arrive. If the state machine drops a view, the next attempt opens a new one.
 */
import { Backoff } from '../../base/backoff.ts';
import type { LogIndex, NodeId, Term } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { logLines } from '../../base/pinned-messages.ts';
import type { Member } from '../core/types.ts';
import type { SnapshotOutcome, SnapshotSender, SnapshotSource } from '../ports.ts';

const sendingMax = 2;
const lingerMs = 30_000;
const offerAgainMs = 1000;
/** The pause after a repeated failure doubles between these. */
const retryMs = { first: 100, max: 3000 };
/** Unless a transfer failed, only long enough for the next offer: the view pins the log and old values. */
const shortLingerMs = 3 * offerAgainMs;
/** The initial maximum age of a view, and the cap on its doubling. */
const viewAgeMs = { first: 15 * 60_000, max: 4 * 60 * 60_000 };

export type SnapshotSendingDeps = {
  readonly sender: SnapshotSender;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The log begins after this index. */
  readonly logBase: () => LogIndex;
  /** Opens a view at or shortly before the applied index. */
  readonly open: () => SnapshotSource;
  /** Called once per request, with the installed index, or undefined if it failed or was deferred. */
  readonly onSent: (peer: NodeId, index: LogIndex | undefined) => void;
};

type View = {
  readonly source: SnapshotSource;
  readonly closesAt: number;
  /** The peers that have installed it, or are past it. */
  readonly served: Set<NodeId>;
  users: number;
  /** When it closes if it stays unused. */
  lingersUntil: number;
  timer: Timer | undefined;
};

type Request = { readonly peer: NodeId; readonly term: Term; readonly isReplica: boolean };

export class SnapshotSending {
  readonly #deps: SnapshotSendingDeps;
  #waiting: Request[] = [];
  readonly #running = new Map<NodeId, Request & { readonly controller: AbortController }>();
  readonly #deferred = new Set<Timer>();
  /** The pause after each peer's next failure. */
  readonly #backoffs = new Map<NodeId, Backoff>();
  #view: View | undefined;
  readonly #viewAge = new Backoff(viewAgeMs);

  constructor(deps: SnapshotSendingDeps) {
    this.#deps = deps;
  }

  /** The last index of the open view, if any. */
  get index(): LogIndex | undefined {
    return this.#view?.source.meta.last.index;
  }

  request(peer: NodeId, term: Term, member?: Pick<Member, 'isReplica'>): void {
    if (this.#running.has(peer) || this.#waiting.some((waiting) => waiting.peer === peer)) return;
    this.#waiting.push({ peer, term, isReplica: member?.isReplica === true });
    this.#next();
  }

  /** Cancels running and queued transfers to non-members. */
  keepOnly(members: { has(peer: NodeId): boolean }): void {
    this.#waiting = this.#waiting.filter(({ peer }) => members.has(peer));
    for (const peer of this.#backoffs.keys()) if (!members.has(peer)) this.#backoffs.delete(peer);
    for (const [peer, { controller }] of this.#running) if (!members.has(peer)) controller.abort();
  }

  /** Cancels everything, when the node steps down or stops. */
  stop(): void {
    this.#waiting = [];
    for (const { controller } of this.#running.values()) controller.abort();
    for (const timer of this.#deferred) timer.cancel();
    this.#deferred.clear();
    this.#closeView();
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
    const { sender, logger, clock, onSent } = this.#deps;
    const controller = new AbortController();
    this.#running.set(peer, { ...request, controller });
    const view = this.#join(peer);
    const { id, last, isFiles } = view.source.meta;
    const startedAt = clock.monotonic();
    const fields = { peer, snapshot: id, index: last.index, ...(isFiles === true && { isFiles }) };
    if (isReplica) logger.debug(fields, 'offering a snapshot to a replica');
    else logger.info(fields, logLines.sendingSnapshot);
    const outcome = await sender.send({ peer, term }, view.source, controller.signal);
    this.#report(request, outcome, { id, ms: Math.round(clock.monotonic() - startedAt) });
    this.#running.delete(peer);
    this.#leave(view, outcome.kind === 'failed' ? lingerMs : shortLingerMs);
    if (outcome.kind === 'installed') {
      view.served.add(peer);
      this.#viewAge.reset();
    }
    const hasFailed = outcome.kind === 'failed' && !controller.signal.aborted;
    const backoff = this.#backoffs.get(peer);
    if (hasFailed) this.#backoffs.set(peer, backoff ?? new Backoff(retryMs));
    else this.#backoffs.delete(peer);
    if (outcome.kind === 'deferred') this.#offerLater(peer, offerAgainMs);
    else if (hasFailed && backoff !== undefined) this.#offerLater(peer, backoff.next());
    else onSent(peer, outcome.kind === 'installed' ? last.index : undefined);
    this.#next();
  }

  /** After a failure, the core requests another snapshot if the peer still needs one. */
  #offerLater(peer: NodeId, ms: number): void {
    const timer = this.#deps.clock.after(ms, () => {
      this.#deferred.delete(timer);
      this.#deps.onSent(peer, undefined);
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

  #join(peer: NodeId): View {
    const { clock, open, logBase } = this.#deps;
    const now = clock.monotonic();
    const last = this.#view;
    if (last !== undefined && (now >= last.closesAt || last.source.hasEnded)) this.#closeView();
    // Neither the leader's log nor the peer's may begin after the snapshot. A peer that asks again needs a newer one.
    if (last?.users === 0 && (last.source.meta.last.index < logBase() || last.served.has(peer)))
      this.#closeView();
    const closesAt = now + this.#viewAge.ms;
    this.#view ??= {
      source: open(),
      closesAt,
      served: new Set(),
      users: 0,
      lingersUntil: now,
      timer: undefined,
    };
    const view = this.#view;
    view.users += 1;
    view.timer?.cancel();
    view.timer = clock.after(view.closesAt - now, () => {
      this.#viewAge.next();
      for (const { controller } of this.#running.values()) controller.abort();
      this.#closeView();
    });
    return view;
  }

  #leave(view: View, keepMs: number): void {
    const { clock } = this.#deps;
    const now = clock.monotonic();
    view.users -= 1;
    view.lingersUntil = Math.max(view.lingersUntil, now + keepMs);
    if (view !== this.#view || view.users > 0) return;
    view.timer?.cancel();
    if (view.source.hasEnded) {
      this.#closeView();
      return;
    }
    view.timer = clock.after(view.lingersUntil - now, () => {
      this.#closeView();
    });
  }

  #closeView(): void {
    this.#view?.timer?.cancel();
    this.#view?.source.close();
    this.#view = undefined;
  }
}
