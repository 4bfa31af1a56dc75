/**
 * The loop that drives the core. Inputs collect in bounded queues; each turn (one iteration) feeds them to the core,
 * takes one `Ready`, and passes its parts to the transport, the log and the state machine, in that order.
 *
 * Input that arrives during a write joins the next turn, which gives group commit (W-1). Messages go first so that the
 * leader's write overlaps replication (P-5); the core withholds those that must wait for durability.
 *
 * Any unexpected error (a failed write or apply, a broken invariant) ends the node through `onFatal` (C-4, W-12, D-6).
 */
import { asMonotonicMs } from '../base/brand.ts';
import type { MonotonicMs, NodeId } from '../base/brand.ts';
import type { ApplyQueue } from './apply-queue.ts';
import type { RaftCore } from './core/core.ts';
import type { Envelope } from './core/message.ts';
import type { CoreEvent, Ready } from './core/ready.ts';
import { LogContradictedError } from './errors.ts';
import { logEvent } from './event-log.ts';
import { LogWrites } from './log-writes.ts';
import type { RaftMeters } from './meters.ts';
import type { NodeClock } from './node-clock.ts';
import type { NodeDeps } from './node-options.ts';
import type { Requests } from './requests/requests.ts';
import type { LogCompactor } from './snapshot/log-compactor.ts';
import type { SnapshotSending } from './snapshot/snapshot-sender.ts';
import type { Spooler } from './snapshot/spooler.ts';
import { WakeTimer } from './wake-timer.ts';

/** Messages that may wait for a turn. Further ones are dropped, which Raft tolerates. */
const messagesMax = 10_000;

type Parts<Result> = {
  readonly nodeId: NodeId;
  readonly core: RaftCore;
  readonly nodeClock: NodeClock;
  readonly requests: Requests<Result>;
  readonly applyQueue: ApplyQueue;
  readonly sending: SnapshotSending;
  readonly spooler: Spooler | undefined;
  readonly meters: RaftMeters;
};

export class NodeLoop<Result> {
  /** While set, no turn runs and input keeps queueing. */
  isPaused = false;
  readonly #deps: NodeDeps<Result>;
  readonly #parts: Parts<Result>;
  readonly #core: RaftCore;
  readonly #writes: LogWrites;
  /** Unfinished writes outside the log, oldest first. */
  readonly #otherWrites: { readonly issuedAt: MonotonicMs }[] = [];
  readonly #timer: WakeTimer;
  #messages: Envelope[] = [];
  #unreachable: NodeId[] = [];
  #state: 'running' | 'stopping' | 'failed' = 'running';
  #isTurnScheduled = false;
  /** When the proposals that are held back need a turn. */
  #heldUntil = Infinity;

  constructor(deps: NodeDeps<Result>, parts: Parts<Result>) {
    const { log, clock } = deps;
    this.#deps = deps;
    this.#parts = parts;
    this.#core = parts.core;
    this.#timer = new WakeTimer({
      clock,
      nextDeadline: () => asMonotonicMs(Math.min(this.#core.nextDeadline(), this.#heldUntil)),
      onDue: () => this.schedule(),
    });
    this.#writes = new LogWrites({
      log,
      now: () => clock.monotonic(),
      onDurable: (syncMs) => {
        if (syncMs !== undefined) this.#core.onStorageProgress(syncMs);
        this.#scheduleUrgently();
      },
      onFailed: (error) => this.fail(error),
    });
  }

  get isRunning(): boolean {
    return this.#state === 'running';
  }

  receive(envelopes: readonly Envelope[]): void {
    for (const envelope of envelopes) {
      if (this.#messages.length >= messagesMax) break;
      this.#messages.push(envelope);
    }
    this.#scheduleUrgently();
  }

  onUnreachable(peer: NodeId): void {
    this.#unreachable.push(peer);
    this.schedule();
  }

  watchWrite(write: Promise<void>): void {
    const watched = { issuedAt: this.#deps.clock.monotonic() };
    this.#otherWrites.push(watched);
    const end = (): void => {
      this.#otherWrites.splice(this.#otherWrites.indexOf(watched), 1);
      this.#core.onStorageProgress(this.#deps.clock.monotonic() - watched.issuedAt);
      this.schedule();
    };
    write.then(end, end);
  }

  schedule(): void {
    if (this.#isTurnScheduled || this.#state !== 'running') return;
    this.#isTurnScheduled = true;
    this.#deps.clock.soon(this.#onTurn);
  }

  /**
   * Returns the monotonic time, and voids the lease if the wall clock jumped against it (T-4). Runs in every turn and
   * for every read, because after a suspend a read may come before the next turn.
   */
  checkClocks(): MonotonicMs {
    const { clock, logger } = this.#deps;
    const wall = clock.wall();
    const now = clock.monotonic();
    const jumpMs = this.#parts.nodeClock.takeJumpMs(wall, now);
    this.#core.onWallClock(wall, now);
    if (jumpMs === undefined) return now;
    logger.warn(
      { jumpMs: Math.round(jumpMs) },
      'the wall clock jumped relative to the monotonic clock',
    );
    this.#core.suspectPause(clock.monotonic());
    this.schedule();
    return clock.monotonic();
  }

  /** Performs every `Ready` until the core has seen all writes complete, then waits for a running compaction. */
  async drain(compactor: Pick<LogCompactor, 'whenIdle'>): Promise<void> {
    while (this.#core.hasReady() || !this.#writes.isIdle || this.#writes.hasDurable) {
      if (this.#core.hasReady()) this.#perform(this.#core.takeReady());
      await this.#writes.whenIdle();
      if (this.#state === 'failed') throw new Error('a write failed');
      this.#reportDurable();
    }
    await compactor.whenIdle();
  }

  /** Runs no further turn. */
  stop(): void {
    if (this.#state === 'running') this.#state = 'stopping';
    this.#timer.cancel();
  }

  whenWritesIdle(): Promise<void> {
    return this.#writes.whenIdle();
  }

  fail(error: unknown): void {
    if (this.#state === 'failed') return;
    this.#state = 'failed';
    this.#timer.cancel();
    this.#deps.onFatal(error);
    this.#parts.requests.abandon();
  }

  /**
   * As `schedule`, for input that a commit waits for: the turn may run ahead of other pending I/O. Not after a deadline
   * has passed, because a heartbeat may be waiting in another socket.
   */
  #scheduleUrgently(): void {
    if (this.#isTurnScheduled || this.#state !== 'running') return;
    const { clock } = this.#deps;
    this.#isTurnScheduled = true;
    const now = clock.monotonic();
    clock.soon(this.#onTurn, now < this.#timer.dueAt || now < this.#core.nextDeadline());
  }

  readonly #onTurn = (): void => {
    this.#isTurnScheduled = false;
    if (this.#state !== 'running' || this.isPaused) return;
    try {
      this.#turn();
    } catch (error) {
      this.fail(error);
    }
  };

  #turn(): void {
    const { clock } = this.#deps;
    const { core, nodeClock, requests, applyQueue } = this.#parts;
    this.checkClocks();
    // Messages before timers: after a pause, a queued heartbeat must reset the election timer before it fires (T-6).
    this.#stepMessages();
    const now = clock.monotonic();
    this.#reportStall(now);
    if (now >= core.nextDeadline()) core.tick(now);
    requests.reads.failUnleased(core, now);
    this.#propose(now);
    requests.operator.run(core, nodeClock);
    if (requests.reads.isWaiting) requests.reads.request(core, clock.monotonic());
    const wasIdle = this.#writes.isIdle && applyQueue.isEmpty && !requests.reads.mayNeedApply;
    if (core.hasReady()) this.#perform(core.takeReady());
    // The leader waits for a follower's write, and applying now would delay its completion callback. The turn that
    // acknowledges the write applies instead.
    const isWriting = !this.#writes.isIdle;
    if (wasIdle && isWriting && core.role === 'follower') applyQueue.skip();
    else applyQueue.run();
    requests.reads.expire(now);
    requests.operator.observe(core, nodeClock);
    this.#parts.spooler?.onTurn();
    if (this.#hasInput() || core.hasReady()) this.schedule();
    this.#timer.arm();
  }

  /** Writers wait here while storage is behind, so that no committed entry has to, and no read behind it (K-11). */
  #propose(now: MonotonicMs): void {
    const { core, nodeClock, requests } = this.#parts;
    const mayHold = requests.incoming.mayHold && core.role === 'leader';
    const delayMs = mayHold ? (this.#deps.stateMachine.proposalDelayMs?.() ?? 0) : 0;
    this.#heldUntil = delayMs > 0 ? now + delayMs : Infinity;
    if (delayMs > 0) requests.incoming.hold();
    else requests.incoming.run(core, nodeClock);
  }

  #hasInput(): boolean {
    const { requests, applyQueue } = this.#parts;
    return (
      this.#messages.length > 0 ||
      requests.isWaiting ||
      this.#writes.hasDurable ||
      applyQueue.isReady
    );
  }

  #stepMessages(): void {
    const { clock } = this.#deps;
    for (const peer of this.#unreachable) this.#core.onUnreachable(peer, clock.monotonic());
    this.#unreachable = [];
    this.#reportDurable();
    // A completed write clears the stall although another may still hang, and a TimeoutNow may be next (E-16).
    if (this.#core.role === 'follower') this.#reportStall(clock.monotonic());
    const messages = this.#messages;
    this.#messages = [];
    for (const envelope of messages) {
      const { message, term } = envelope;
      if (message.kind === 'spool') this.#parts.spooler?.receive(message, term);
      else this.#core.step(envelope, clock.monotonic());
    }
  }

  #reportDurable(): void {
    for (const seq of this.#writes.takeDurable()) {
      this.#core.onDurable(seq, this.#deps.clock.monotonic());
    }
  }

  /** Reports the age of the oldest write in progress; the core decides whether that is a stall. */
  #reportStall(now: MonotonicMs): void {
    const otherSince = this.#otherWrites[0]?.issuedAt ?? now;
    const issuedAt = Math.min(this.#writes.busySince ?? now, otherSince);
    if (issuedAt < now) this.#core.onStorageStall(now - issuedAt, now);
  }

  #perform(ready: Ready): void {
    this.#parts.meters.onReady(ready, this.#core.role === 'leader', this.#deps.clock.monotonic());
    if (ready.messages.length > 0) this.#deps.transport.send(ready.messages);
    if (ready.write !== undefined) this.#writes.issue(ready.write);
    for (const event of ready.events) this.#onEvent(event);
    for (const peer of ready.snapshots) this.#sendSnapshot(peer);
    for (const result of ready.reads) this.#parts.requests.reads.onResult(result);
    this.#parts.applyQueue.add(ready.apply);
  }

  #onEvent(event: CoreEvent): void {
    if (event.kind === 'contradicted') throw new LogContradictedError(event, this.#core.leader);
    const { nodeId, sending } = this.#parts;
    // Persist the mismatch: a restart does not repair the state, and the next comparison may be far off (H-2).
    if (event.kind === 'diverged' && event.node === nodeId) {
      const { index, hash, quorumHash } = event;
      this.#deps.stateMachine.storeMismatch?.({ index, hash, quorumHash });
    }
    logEvent(this.#deps.logger, event, nodeId);
    // A leader that campaigns after a failed transfer keeps sending.
    if (event.kind === 'roleChanged' && event.role === 'follower') sending.stop();
    if (event.kind === 'membershipChanged') sending.keepOnly(event.membership.members);
    this.#deps.onEvent(event);
  }

  /** A node that is being removed still gets messages, to learn of its removal, but needs no snapshot. */
  #sendSnapshot(peer: NodeId): void {
    const { members } = this.#core.status(this.#deps.clock.monotonic()).membership;
    const member = members.get(peer);
    if (member !== undefined) this.#parts.sending.request(peer, this.#core.term, member);
  }
}
