/** The API of a Raft node. Wires the core to its loop, the applier, compaction and snapshots. */
import type { LogIndex, NodeId, Term } from '../base/brand.ts';
import { invariant } from '../base/invariant.ts';
import { Applier } from './applier.ts';
import { RaftCore } from './core/core.ts';
import type { MembershipRequest } from './core/membership/reconfiguration.ts';
import type { Envelope } from './core/message.ts';
import type { ReadTicket } from './core/ready.ts';
import type { Role } from '../base/node-state.ts';
import type { CoreStatus } from './core/status.ts';
import type { Entry, EntryId } from './core/types.ts';
import { RaftMeters } from './meters.ts';
import { NodeClock } from './node-clock.ts';
import { NodeLoop } from './node-loop.ts';
import type { NodeDeps, NodeOptions } from './node-options.ts';
import type { SnapshotMeta, SnapshotSource } from './ports.ts';
import type { IncomingProposals } from './requests/incoming-proposals.ts';
import type { MembershipOutcome } from './requests/pending-membership.ts';
import type { Settle } from './requests/pending-proposals.ts';
import type { SettleRead } from './requests/pending-reads.ts';
import type { TransferOutcome } from './requests/pending-transfer.ts';
import { Requests } from './requests/requests.ts';
import type { CompactionConfig } from './snapshot/compaction.ts';
import { LogCompactor } from './snapshot/log-compactor.ts';
import { prefersSnapshot } from './snapshot/log-or-snapshot.ts';
import { OutgoingSnapshots } from './snapshot/outgoing-snapshots.ts';
import { findPinnedIndex, findStranded, minSnapshotIndex } from './snapshot/receiver-needs.ts';
import type { Receivers } from './snapshot/receiver-needs.ts';
import { untilDiverged } from './snapshot/shared-state.ts';
import type { Resumer, SharedState } from './snapshot/shared-state.ts';
import { SnapshotInstaller } from './snapshot/snapshot-installer.ts';
import type { SnapshotOfferResult, SnapshotOffer } from './snapshot/snapshot-installer.ts';
import { SnapshotSending } from './snapshot/snapshot-sender.ts';
import { Spooler } from './snapshot/spooler.ts';

/** The share of the pinned log by which a spool may lag. Writes are slowed only at several times as much. */
const spoolLagShare = 1 / 16;

export class RaftNode<Result> {
  readonly meters = new RaftMeters();
  readonly #options: NodeOptions;
  readonly #deps: NodeDeps<Result>;
  readonly #core: RaftCore;
  readonly #requests: Requests<Result>;
  readonly #loop: NodeLoop<Result>;
  readonly #outgoing: OutgoingSnapshots;
  #isDiskLow = false;
  readonly #sending: SnapshotSending;
  readonly #installer: SnapshotInstaller;
  readonly #compactor: LogCompactor;
  readonly #spooler: Spooler | undefined;
  #snapshotCount = 0;

  /** Takes ownership of an open log and state machine, and starts the loop. */
  static start<Result>(options: NodeOptions, deps: NodeDeps<Result>): RaftNode<Result> {
    return new RaftNode(options, deps);
  }

  private constructor(options: NodeOptions, deps: NodeDeps<Result>) {
    this.#options = options;
    this.#deps = deps;
    const { nodeId, config } = options;
    const { electionTimeoutMs } = config;
    const { log, stateMachine, clock, logger } = deps;
    const wake = (): void => this.#loop.schedule();
    const onFailed = (error: unknown): void => this.#loop.fail(error);
    const nodeClock = new NodeClock(clock);
    // The state machine may be behind the start of the log (S-12).
    const appliedTerm = log.termAt(stateMachine.lastApplied) ?? log.base.term;
    const core = new RaftCore(
      { nodeId, config },
      {
        hardState: log.stored.hardState,
        log,
        memberships: log.stored.memberships,
        lastApplied: stateMachine.lastApplied,
        mismatch: stateMachine.mismatch,
        promisedMs: options.promisedMs,
      },
      {
        random: deps.random,
        checksum: deps.checksum,
        termPayload: () => stateMachine.termPayload?.(),
        prefersSnapshot: (matchIndex) => prefersSnapshot(matchIndex, deps, options.logSkip),
        spoolReport: () => this.#spooler?.report,
        spoolLagBytesMax: () => spoolLagShare * options.compaction.pinBytesMax,
      },
      clock.monotonic(),
    );
    const requests = new Requests<Result>(
      appliedTerm,
      () => stateMachine.lastApplied,
      electionTimeoutMs,
    );
    this.#outgoing = new OutgoingSnapshots(
      {
        clock,
        logger,
        isDiskLow: () => this.#isDiskLow,
        isReplica: (peer) => this.status().membership.members.get(peer)?.isReplica === true,
        isShortOfSpace: () => stateMachine.isShortOfSpace === true,
        isReplicating: (peer) =>
          this.status().peers.some((it) => it.peer === peer && it.state === 'replicate'),
        isNobodyReceiving: () => {
          const { role, peers } = this.status();
          if (role !== 'leader') return core.knowsSpools && core.spools.length === 0;
          return peers.every(({ state }) => state === 'replicate');
        },
      },
      stateMachine.keptSnapshots,
    );
    const sending = new SnapshotSending({
      outgoing: this.#outgoing,
      minIndex: (peer) => minSnapshotIndex(peer, this.#receivers),
      sender: deps.snapshots,
      clock,
      logger,
      open: () => stateMachine.openSnapshot(this.#describeSnapshot()),
      isSkippingLog: (peer) =>
        this.status().peers.some((it) => it.peer === peer && it.isSkippingLog === true),
      onSent: (peer, index, hasAdvanced) => {
        core.onSnapshotSent(peer, index, clock.monotonic(), hasAdvanced);
        wake();
      },
    });
    const compactor = new LogCompactor({
      log,
      stateMachine,
      config: options.compaction,
      electionTimeoutMs,
      logger,
      peers: () => this.status().peers,
      sendingIndex: (except) =>
        core.knowsSpools ? findPinnedIndex(this.#receivers, except) : log.base.index,
      keptIndex: () => deps.keptIndex?.(),
      membershipAt: (index) => core.membershipAt(index),
      onCompacted: (index) => this.#onCompacted(index),
      onFailed,
    });
    const { meters } = this;
    const applier = new Applier(deps, { core, requests, compactor, meters, wake, onFailed });
    const applyQueue = applier.queue;
    const growthBytesMax = (): number => options.compaction.compactAfterBytes;
    const spooler =
      deps.spool && new Spooler(deps, { store: deps.spool, core, growthBytesMax, wake, onFailed });
    const parts = { nodeId, core, nodeClock, requests, applyQueue, sending, spooler, meters };
    this.#loop = new NodeLoop(deps, parts);
    this.#installer = new SnapshotInstaller(deps, {
      core,
      loop: this.#loop,
      applier,
      compactor,
      spooler,
    });
    this.#core = core;
    this.#requests = requests;
    this.#sending = sending;
    this.#compactor = compactor;
    this.#spooler = spooler;
    wake();
  }

  /**
   * Appends a command if this node is the leader. Calls `settle` exactly once, when the outcome is known: possibly at
   * once, possibly long after leadership was lost. The caller must not mutate `command` afterwards. Proposals are
   * neither forwarded nor retried here, because only the caller knows whether a second execution is safe (K-7).
   */
  propose(command: Uint8Array, settle: Settle<Result>): void {
    this.#enqueue({ command, settle, kind: 'normal', term: undefined });
  }

  /** Like `propose`, but refuses with `notLeader` unless the command is appended in exactly `term`. */
  proposeIn(term: Term, command: Uint8Array, settle: Settle<Result>): void {
    this.#enqueue({ command, settle, kind: 'normal', term });
  }

  /** Like `proposeIn`, for a command that the leader itself originates. */
  proposeInternal(term: Term, command: Uint8Array, settle: Settle<Result>): void {
    this.#enqueue({ command, settle, kind: 'internal', term });
  }

  /** Returns the last entry's id once every earlier proposal is appended or refused; undefined on a non-leader. */
  async logEnd(): Promise<EntryId | undefined> {
    if (!this.#loop.isRunning) return undefined;
    await new Promise<void>((resolve) => {
      this.#requests.incoming.observe(resolve);
      this.#loop.schedule();
    });
    const { role, term, lastIndex } = this.status();
    return role === 'leader' ? { term, index: lastIndex } : undefined;
  }

  /**
   * Settles when the final membership is committed (after two entries if the voters change) or the change has failed,
   * possibly long after leadership was lost.
   */
  async changeMembership(request: MembershipRequest): Promise<MembershipOutcome> {
    const outcome = this.#requests.operator.changeMembership(request);
    this.#loop.schedule();
    return await outcome;
  }

  /**
   * Transfers leadership to `target`, by default the most up-to-date voter. Settles when another node leads or the
   * transfer has failed. Meanwhile proposals are refused with `transferring`.
   */
  async transferLeadership(target?: NodeId): Promise<TransferOutcome> {
    const outcome = this.#requests.operator.transferLeadership(target);
    this.#loop.schedule();
    return await outcome;
  }

  /** Queues messages from a peer, dropping those that exceed the queue's limit. */
  receive(envelopes: readonly Envelope[]): void {
    this.#loop.receive(envelopes);
  }

  /** Handles a leader's snapshot offer. Rejects if the state machine cannot receive it. See `SnapshotInstaller`. */
  offerSnapshot(offer: SnapshotOffer, defers?: () => boolean): Promise<SnapshotOfferResult> {
    return this.#installer.offer(offer, defers);
  }

  /** Like `offerSnapshot`, for a member that this node has asked, whether it leads or not. */
  offerFetchedSnapshot(offer: SnapshotOffer): Promise<SnapshotOfferResult> {
    return this.#installer.offerFetched(offer);
  }

  /**
   * Opens a snapshot for a replica, unless the state is unfit or lacks entry `minIndex` (S-13); or returns the snapshot
   * that a peer has begun (S-5).
   */
  shareSnapshot(minIndex: LogIndex, resumer?: Resumer): SharedState | undefined {
    const { stateMachine } = this.#deps;
    const core = this.#core;
    const isUsable = this.#loop.isRunning && !this.#loop.isPaused && !core.lacksState;
    if (!isUsable || core.isDiverged) return undefined;
    const open = (): SnapshotSource | undefined =>
      stateMachine.lastApplied < Math.max(1, minIndex)
        ? undefined
        : stateMachine.openSnapshot(this.#describeSnapshot(minIndex));
    const source = resumer?.id
      ? this.#outgoing.usableBy(resumer.peer, minIndex).find(({ meta }) => meta.id === resumer.id)
      : open();
    if (source === undefined) return undefined;
    const use = resumer === undefined ? { source } : this.#outgoing.use(source, resumer.peer);
    return { ...use, term: core.term, source: untilDiverged(use.source, core) };
  }

  /**
   * Includes a write outside the log in stall detection. Peers wait for such writes, so a leader stuck on one would
   * otherwise keep leading while no command reaches its log.
   */
  watchWrite(write: Promise<void>): void {
    this.#loop.watchWrite(write);
  }

  /** The transport lost its connection to `peer`, and with it any messages in flight. */
  onUnreachable(peer: NodeId): void {
    this.#loop.onUnreachable(peer);
  }

  /** Records whether this node's free disk space is below the reserve. */
  onDiskSpace(isLow: boolean): void {
    this.#isDiskLow = isLow;
    this.#core.onDiskSpace(isLow);
  }

  /** Compacts the log if that is due. Applying entries checks it too, but by their count only. */
  async compactLog(overrides?: Partial<CompactionConfig>): Promise<void> {
    await this.#compactor.whenIdle();
    // A paused loop is installing a snapshot, which replaces the log.
    if (this.#loop.isRunning && !this.#loop.isPaused) this.#compactor.check(overrides);
    await this.#compactor.whenIdle();
  }

  /**
   * The fast path of a strong read: returns a ticket if this node holds the lease and has applied its commit index.
   * The value is valid only if `holds(ticket)` is true after it was read.
   */
  tryReadTicket(): ReadTicket | undefined {
    if (!this.#loop.isRunning) return undefined;
    const ticket = this.#core.leaseTicket(this.#deps.clock.monotonic());
    if (ticket === undefined || ticket.readIndex > this.#deps.stateMachine.lastApplied)
      return undefined;
    return ticket;
  }

  /**
   * Returns a ticket for the end of the log if this node holds a read lease, whatever it has applied (G-6). The value
   * is valid only if `holds(ticket)` is true after it was read (G-8).
   */
  tryHolderTicket(): ReadTicket | undefined {
    if (!this.#loop.isRunning) return undefined;
    return this.#core.holderTicket(this.#deps.clock.monotonic());
  }

  /** Returns the entries in (after, upTo], or undefined unless all of them are in memory. */
  unappliedEntries(after: LogIndex, upTo: LogIndex): readonly Entry[] | undefined {
    return this.#core.entriesInMemory(after, upTo);
  }

  /**
   * Returns every unapplied command that may precede a proposal made now in this term: those in the log, and those that
   * wait for the next turn. Undefined unless all of them are in memory.
   */
  commandsAhead(): readonly Uint8Array[] | undefined {
    return this.unappliedEntries(this.#deps.stateMachine.lastApplied, this.status().lastIndex)
      ?.filter(({ kind }) => kind === 'normal' || kind === 'internal')
      .map(({ command }) => command)
      .concat(this.#requests.incoming.commands);
  }

  /**
   * Calls `settle` exactly once: with `ticket` when its read index is applied, or with undefined if its lease ends
   * first. The caller may have lowered the index to the last entry that touches its read (G-6).
   */
  whenAppliedUnder(ticket: ReadTicket, settle: SettleRead): void {
    if (!this.#loop.isRunning || !this.holds(ticket)) {
      settle(undefined);
      return;
    }
    this.#requests.reads.serveWhenApplied(ticket, [settle]);
    // The last turn may have left committed entries to a later one.
    this.#loop.schedule();
  }

  /** Gives up this node's read lease for good, before it stops. It takes effect when `mayDelayCommits` is false. */
  releaseReadLease(): void {
    this.#core.releaseReadLease();
  }

  /** The leader may be counting a read lease for this node, so writes would wait if it stopped now (G-4). */
  get mayDelayCommits(): boolean {
    return this.#core.mayDelayCommits(this.#deps.clock.monotonic());
  }

  /**
   * Requests a ticket on any node. Calls `settle` exactly once: when the state machine has reached the read index, or
   * with undefined if leadership changed or the leader did not respond. The caller may then retry.
   */
  requestRead(settle: SettleRead): void {
    if (!this.#loop.isRunning) {
      settle(undefined);
      return;
    }
    this.#requests.reads.add(settle);
    this.#loop.schedule();
  }

  /** The final check before a value read under `ticket` is returned. Samples the clock. */
  holds(ticket: ReadTicket): boolean {
    if (ticket.kind === 'readIndex') return true;
    return this.#core.leaseHolds(ticket, this.#loop.checkClocks());
  }

  /** See `RaftCore.ageMs`. Samples the clock, so call it after reading the state. */
  ageMs(): number | undefined {
    return this.#core.ageMs(this.#loop.checkClocks());
  }

  /** This node's view of who leads. */
  leadership(): { readonly role: Role; readonly term: Term; readonly leader: NodeId | undefined } {
    return { role: this.#core.role, term: this.#core.term, leader: this.#core.leader };
  }

  /** The current term if this node is the leader. */
  get leaderTerm(): Term | undefined {
    return this.#core.role === 'leader' ? this.#core.term : undefined;
  }

  get isTransferring(): boolean {
    return this.#core.transferTarget !== undefined;
  }

  /** This node's state diverged from the quorum's; nothing may be served from it (H-2). */
  get isDiverged(): boolean {
    return this.#core.isDiverged;
  }

  /** The state machine is behind the start of the log, and unusable until a snapshot is installed (S-12); or `isCatchingUp`. */
  get lacksState(): boolean {
    return this.#core.lacksState || this.#deps.isCatchingUp?.() === true;
  }

  /** Voters whose low disk space makes this leader reject client writes; otherwise empty. */
  get fullDisks(): readonly NodeId[] {
    return this.#core.fullDisks;
  }

  /** The number of appended proposals whose outcome is not yet known. */
  get pendingCount(): number {
    return this.#requests.appended.size;
  }

  status(): CoreStatus {
    return this.#core.status(this.#deps.clock.monotonic());
  }

  /** Resolves after the last write has finished. Pending proposals end as `unknown`. */
  async stop(): Promise<void> {
    this.#loop.stop();
    this.#sending.stop();
    this.#outgoing.stop();
    await Promise.all([this.#installer.stop(), this.#spooler?.stop()]);
    await this.#compactor.whenIdle();
    await this.#loop.whenWritesIdle();
    this.#requests.abandon();
  }

  get #receivers(): Receivers {
    return {
      base: this.#deps.log.base.index,
      peers: this.status().peers,
      spools: this.#core.spools,
      offered: this.#sending.indexes,
    };
  }

  #onCompacted(index: LogIndex): void {
    this.#core.onCompacted(index);
    for (const peer of findStranded(this.#receivers)) {
      this.#deps.logger.warn(
        { peer },
        'the log has outgrown its limit, so the peer needs a newer snapshot',
      );
      this.#sending.restart(peer);
    }
  }

  #enqueue(proposal: Parameters<IncomingProposals<Result>['add']>[0]): void {
    if (this.#loop.isRunning) {
      this.#requests.incoming.add(proposal);
      this.#loop.schedule();
    } else {
      proposal.settle({ kind: 'refused', reason: 'stopped' });
    }
  }

  /** Describes a snapshot that includes `minIndex`, with the membership in force at its end and not a later one (M-10). */
  #describeSnapshot(minIndex = 1): SnapshotMeta {
    const { log, stateMachine } = this.#deps;
    const files = stateMachine.findFiles?.();
    const isFiles = files !== undefined && files.index >= minIndex;
    const index = isFiles ? files.index : stateMachine.lastApplied;
    const term = log.termAt(index);
    invariant(term !== undefined, 'the log reaches back to the applied index');
    this.#snapshotCount += 1;
    return {
      id: `${this.#options.nodeId}-${this.#options.incarnation}-${this.#snapshotCount}`,
      last: { index, term },
      membership: this.#core.membershipAt(index),
      ...(isFiles && { isFiles }),
    };
  }
}
