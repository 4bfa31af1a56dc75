/**
 * Routes client requests, whichever node leads. Writes pass through set-batcher.ts to pending-writes.ts, and from there to
 * the leader's intake.ts. Strong reads get a ticket from the leader lease, a read lease or ReadIndex.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import { microtask } from '../../base/real-time.ts';
import type { DatabaseNumber, LogIndex, MonotonicMs, NodeId, Term } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { CoreEvent, Entry, RaftNode, ReadTicket } from '../../raft/index.ts';
import type { Applied, ClientCommand, CommandResult } from '../../storage/index.ts';
import { callerOf, clusterVersionOf, UnappliedEntries } from '../../storage/index.ts';
import type { AdmissionDeps } from './admission.ts';
import { AppliedWaiters } from './applied-waiters.ts';
import {
  DivergedError,
  electionHoldMs,
  NoLeaderError,
  OverloadedError,
  StoppingError,
  UpgradeRequiredError,
  writesInFlightMax,
} from '../../api/index.ts';
import type { NodeStatus } from '../../api/index.ts';
import { latestClusterVersion } from '../../api/model/index.ts';
import type {
  AppliedWait,
  Gateway,
  HolderPermit,
  KvReads,
  ReadPermit,
  RequestContext,
  Rivalry,
  TimeLimits,
} from '../ports/gateway.ts';
import type { ForwardOutcome } from '../ports/peer.ts';
import { ReadMeter } from '../usage/read-meter.ts';
import type { WriteGate } from '../usage/write-gate.ts';
import { Intake } from './intake.ts';
import { SetBatchers } from './set-batcher.ts';
import { LeaderWaiters } from './leader-waiters.ts';
import { PendingWrites } from './pending-writes.ts';
import type { PendingWritesDeps, WriteOwner } from './pending-writes.ts';
import { decodeForwarded, toForwardOutcome, toRefusedOutcome } from './proposal-outcomes.ts';
import { awaitClusterVersion } from './version-gate.ts';
import { databaseOf } from './write-costs.ts';

/** The part of the Raft node that the gateway uses. */
export type GatewayNode = Pick<
  RaftNode<Applied>,
  | 'proposeIn'
  | 'isTransferring'
  | 'logEnd'
  | 'commandsAhead'
  | 'tryReadTicket'
  | 'tryHolderTicket'
  | 'unappliedEntries'
  | 'whenAppliedUnder'
  | 'requestRead'
  | 'holds'
  | 'ageMs'
  | 'isDiverged'
  | 'lacksState'
  | 'fullDisks'
  | 'leadership'
>;

export type GatewayDeps = Pick<PendingWritesDeps, 'clock' | 'logger' | 'forward' | 'isRemoved'> &
  Pick<AdmissionDeps, 'nameOf' | 'crowdsDisk' | 'holdsWrites'> & {
    readonly state: KvReads;
    readonly status: () => NodeStatus;
    /** Returns the host:port of a member's gRPC listener. */
    readonly grpcAddressOf: (id: NodeId) => string | undefined;
    /** Returns why this node is not ready, unless it only lacks a leader. */
    readonly readObstacle?: () => string | undefined;
  };

export class RequestGateway implements Gateway {
  readonly state: KvReads;
  /** Slows the writes that add to a backlog. */
  readonly throttle: Pick<WriteGate, 'allow'>;
  readonly reads: ReadMeter;
  readonly #intake: Intake;
  /** Pending writes, and batched sets. */
  readonly #inFlight = new FairShare(writesInFlightMax);
  readonly #deps: GatewayDeps;
  #node: GatewayNode | undefined;
  readonly #appliedWaiters: AppliedWaiters;
  readonly #leaderWaiters: LeaderWaiters;
  readonly #writes: PendingWrites;
  readonly #sets: SetBatchers;
  readonly #unapplied: UnappliedEntries;
  /** Reads that wait for a ticket from the Raft node, which may be stalled on its disk. */
  readonly #ticketWaiters = new Set<(ticket?: ReadTicket) => void>();
  #stopping = false;
  #isDamaged = false;

  constructor(owner: WriteOwner, deps: GatewayDeps) {
    this.#deps = deps;
    this.state = deps.state;
    const { clock } = deps;
    this.reads = new ReadMeter(deps);
    this.#intake = new Intake({ ...deps, node: this.#requireNode, leads: this.#leads });
    this.throttle = this.#intake.gate;
    this.#appliedWaiters = new AppliedWaiters(deps);
    this.#leaderWaiters = new LeaderWaiters(deps);
    this.#writes = new PendingWrites(owner, {
      ...deps,
      node: this.#requireNode,
      isDiverged: () => this.isDiverged,
      intake: this.#intake,
      inFlight: this.#inFlight,
      leaderWaiters: this.#leaderWaiters,
      appliedWaiters: this.#appliedWaiters,
    });
    this.#sets = new SetBatchers({
      clock,
      inFlight: this.#inFlight,
      write: (command, context) => this.#writes.add(command, context),
    });
    this.#unapplied = new UnappliedEntries({
      entries: (after, upTo) => this.#requireNode().unappliedEntries(after, upTo),
      touchesOf: (entry) => this.state.touchesOf(entry),
    });
  }

  status(): NodeStatus {
    return this.#deps.status();
  }

  get isDiverged(): boolean {
    return this.#node?.isDiverged === true;
  }

  /** Also true on a removed node, whose state will never be current again. */
  get lacksState(): boolean {
    return this.#isDamaged || this.#deps.isRemoved() || this.#node?.lacksState === true;
  }

  get leaderAddress(): string | undefined {
    const leader = this.#node?.leadership().leader;
    return leader === undefined ? undefined : this.#deps.grpcAddressOf(leader);
  }

  /** Call once, before the first request. Separate from the constructor because the node needs the gateway too. */
  attach(node: GatewayNode): void {
    this.#node = node;
    this.#writes.begin(this.state.appliedIndex);
  }

  write(command: ClientCommand, context: RequestContext): Promise<CommandResult> {
    const database = databaseOf(command);
    if (!this.#inFlight.hasRoom(database, 1, context.user)) {
      return Promise.reject(new OverloadedError('too many writes are in flight on this node'));
    }
    // Finding the version that a batch needs takes a look at each of its keys.
    if (this.state.clusterVersion === latestClusterVersion)
      return this.#submit(command, database, context);
    const needed = clusterVersionOf(command);
    if (needed <= this.state.clusterVersion) return this.#submit(command, database, context);
    const { clock } = this.#deps;
    return awaitClusterVersion(needed, context, { gateway: this, clock }).then(() =>
      this.write(command, context),
    );
  }

  /** The requests that this node has refused for a limit on rate. */
  refusedCount(database: DatabaseNumber): number {
    return this.reads.rate.refusedCount(database) + this.#intake.gate.rate.refusedCount(database);
  }

  get refusedDatabases(): readonly number[] {
    return [...this.reads.rate.refusedDatabases, ...this.#intake.gate.rate.refusedDatabases];
  }

  tryLeaseRead(): ReadPermit | undefined {
    const ticket = this.#node?.tryReadTicket();
    return ticket === undefined ? undefined : this.#permitFor(ticket);
  }

  tryHolderRead(): HolderPermit | undefined {
    const ticket = this.#node?.tryHolderTicket();
    return ticket === undefined || this.#stopping ? undefined : this.#holderPermitFor(ticket);
  }

  #holderPermitFor(ticket: ReadTicket): HolderPermit {
    const { term, readIndex: logEnd } = ticket;
    return {
      kind: ticket.kind,
      logEnd,
      confirm: () => this.#holds(ticket),
      findUnapplied: () =>
        this.#unapplied.findWindow({ term, after: this.state.appliedIndex, upTo: logEnd }),
      whenApplied: async (readIndex, deadline) => {
        const lowered = { ...ticket, readIndex };
        const applied = await this.#awaitTicket(deadline, (node, settle) =>
          node.whenAppliedUnder(lowered, settle),
        );
        return applied !== undefined;
      },
    };
  }

  async readBarrier(
    { deadline, holdMs = electionHoldMs }: TimeLimits,
    mayReadBeforeApply = false,
  ): Promise<ReadPermit | HolderPermit> {
    const heldUntil = Math.min(deadline, this.#deps.clock.monotonic() + holdMs);
    for (;;) {
      this.#requireRunning();
      if (this.isDiverged) throw new DivergedError();
      // An unready node gives up early, so that the client learns why and has time to try another.
      const until = this.#deps.readObstacle?.() === undefined ? deadline : asMonotonicMs(heldUntil);
      const ticket = await this.#awaitTicket(until, (node, settle) =>
        node.requestRead(Object.assign(settle, { mayReadBeforeApply })),
      );
      if (ticket !== undefined) {
        const isApplied = !mayReadBeforeApply || ticket.readIndex <= this.state.appliedIndex;
        return isApplied ? this.#permitFor(ticket) : this.#holderPermitFor(ticket);
      }
      this.#requireRunning();
      if (this.#deps.isRemoved()) throw StoppingError.removed();
      if (this.#deps.clock.monotonic() >= heldUntil)
        throw new NoLeaderError(this.#deps.readObstacle?.());
      await new Promise<void>((resolve) => {
        this.#leaderWaiters.add(resolve);
      });
    }
  }

  ageMs(): number | undefined {
    return this.#node?.ageMs();
  }

  async whenApplied(index: LogIndex, { deadline, isObsolete }: AppliedWait): Promise<boolean> {
    this.#requireRunning();
    if (this.state.appliedIndex >= index) return true;
    return await this.#appliedWaiters.wait(index, deadline, isObsolete);
  }

  /** The leader's side of `forward`: proposes a peer's command if this node leads in exactly that term. */
  async proposeForwarded(
    term: Term,
    bytes: Uint8Array,
    user: string | undefined,
    rivalry?: Rivalry,
  ): Promise<ForwardOutcome> {
    const command = decodeForwarded(bytes);
    if (command instanceof KvorumError) return toRefusedOutcome(command);
    const needed = clusterVersionOf(command);
    const { clusterVersion } = this.state;
    // The peer may have applied a rise before this node, so it repeats a command that is refused for its version.
    if (needed > clusterVersion)
      return toRefusedOutcome(new UpgradeRequiredError(needed, clusterVersion));
    return await new Promise((resolve) => {
      this.#intake.submit({
        command,
        bytes,
        term,
        user,
        deadline: undefined,
        rivalry,
        settle: (outcome) => {
          // A diverged node's result may differ from the quorum's.
          const isUnknown = outcome.kind === 'committed' && this.isDiverged;
          resolve(isUnknown ? { kind: 'unknown' } : toForwardOutcome(outcome));
        },
      });
    });
  }

  /** See `RaftNode.logEnd`. A peer takes its forwarded write for lost unless the log has it by then, so none may wait. */
  async logEnd(): ReturnType<GatewayNode['logEnd']> {
    this.#intake.flush();
    return await this.#requireNode().logEnd();
  }

  onApplied(entries: readonly Entry[], applied: readonly Applied[]): void {
    this.#writes.onApplied(entries, applied);
    this.#intake.onApplied();
    const last = entries.at(-1);
    if (last !== undefined) this.#appliedWaiters.onApplied(last.index);
  }

  /** Call after a snapshot ending in `term` has skipped entries that `onApplied` never saw. */
  onSnapshotInstalled(term: Term): void {
    const index = this.state.appliedIndex;
    this.#writes.onSnapshotInstalled({ index, term });
    this.#appliedWaiters.onApplied(index);
  }

  onEvent(event: CoreEvent): void {
    const { kind } = event;
    if (kind === 'leaderChanged' || kind === 'roleChanged' || kind === 'diverged') {
      this.#leaderWaiters.wake();
    }
    // The next leader decides on the waiting writes, and later writes must not overtake them on the way there.
    if (kind === 'roleChanged' && !this.#leads()) {
      microtask(() => {
        this.#intake.flush();
        this.#leaderWaiters.wake();
      });
    }
  }

  /** Fails every pending request: as not applied where that is proven, otherwise as unknown. Idempotent. */
  stop(): void {
    this.#stopping = true;
    // First, so that the writes which wait there fail as not applied.
    this.#intake.flush();
    this.#writes.stop();
    this.#sets.flush();
    this.reads.flush();
    this.#appliedWaiters.stop();
    for (const settle of this.#ticketWaiters) settle();
    this.#leaderWaiters.wake();
  }

  /** Like `stop`, but also rejects reads that need no barrier. */
  stopForDamage(): void {
    this.#isDamaged = true;
    this.stop();
  }

  get writesInFlight(): number {
    return this.#writes.size;
  }

  readonly #leads = (): boolean => !this.#stopping && this.#node?.leadership().role === 'leader';

  #submit(
    command: ClientCommand,
    database: DatabaseNumber,
    context: RequestContext,
  ): Promise<CommandResult> {
    if (command.kind !== 'atomic' || command.idempotency === undefined)
      return this.#sets.of(database, context.user).write(command, context);
    const { key, deadlineMs } = command.idempotency;
    const named = { ...command, idempotency: { key, deadlineMs, caller: callerOf(context.user) } };
    return this.#sets.of(database, context.user).write(named, context);
  }

  /** Returns undefined if the node has no ticket by `deadline`: it may know the read index and never apply it. */
  async #awaitTicket(
    deadline: MonotonicMs,
    request: (node: GatewayNode, settle: (ticket?: ReadTicket) => void) => void,
  ): Promise<ReadTicket | undefined> {
    const { clock } = this.#deps;
    const node = this.#requireNode();
    return await new Promise((resolve) => {
      const settle = (ticket?: ReadTicket): void => {
        timer.cancel();
        this.#ticketWaiters.delete(settle);
        resolve(ticket);
      };
      const timer = clock.after(Math.max(0, deadline - clock.monotonic()), settle);
      this.#ticketWaiters.add(settle);
      request(node, settle);
    });
  }

  #permitFor(ticket: ReadTicket): ReadPermit {
    return { kind: ticket.kind, confirm: () => this.#holds(ticket) };
  }

  #holds(ticket: ReadTicket): boolean {
    return !this.isDiverged && !this.#isDamaged && this.#requireNode().holds(ticket);
  }

  #requireRunning(): void {
    if (this.#stopping) throw new StoppingError();
  }

  readonly #requireNode = (): GatewayNode => {
    if (this.#node === undefined) throw new StoppingError();
    return this.#node;
  };
}
