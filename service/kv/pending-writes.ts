/**
 * The client writes that await their outcome on this node. Each is proposed locally or forwarded to the leader.
 *
 * A write is retried only with proof that it will never be applied. A forwarded command carries its origin and is valid
 * in one term only, so this node learns its outcome from its own apply stream even if the leader dies: either the
 * command appears, or an entry of a later term appears first and proves it lost (Raft §5.4.3). If only the connection
 * was lost, the leader reports the end of its log on reconnection, and the write is either in that log or lost.
 *
 * The outcome stays unknown if the deadline passes first, or if a snapshot skips the entries in question.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { asLogIndex, asMonotonicMs } from '../../base/brand.ts';
import type { DatabaseNumber, LogIndex, MonotonicMs, NodeId, Term } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import type { FairShare } from '../../base/fair-share.ts';
import { InFlight } from '../../base/in-flight.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { Entry, EntryId, RaftNode } from '../../raft/index.ts';
import type { Applied, ClientCommand, CommandResult, Origin } from '../../storage/index.ts';
import { decodeCommandResult, encodeCommand } from '../../storage/index.ts';
import type { AppliedWaiters } from './applied-waiters.ts';
import {
  DiskFullError,
  DivergedError,
  InvalidRequestError,
  NoLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  RateLimitedError,
  StoppingError,
  electionHoldMs,
  turnMsMax,
  DatabaseMovingError,
} from '../../api/index.ts';
import type { AskedPriority, RequestContext, Rivalry } from '../ports/gateway.ts';
import type { ForwardOutcome } from '../ports/peer.ts';
import type { Intake } from './intake.ts';
import type { LeaderWaiters } from './leader-waiters.ts';
import { refusals, tryDecode } from './proposal-outcomes.ts';
import type { IntakeOutcome } from './proposal.ts';
import { databaseOf } from './write-costs.ts';

/** How often pending writes are checked for expired deadlines. */
const sweepIntervalMs = 50;
/** The time that a commit keeps for itself when it waits for another transaction's priority. */
const commitMs = 500;

/** The leader's refusals that go to the client. After any other, the write is sent again. */
const clientRefusals = new Map<string, new (message: string) => KvorumError>([
  ['OVERLOADED', OverloadedError],
  ['RATE_LIMITED', RateLimitedError],
  ['DATABASE_MOVING', DatabaseMovingError],
  ['DISK_FULL', DiskFullError],
  ['INVALID_REQUEST', InvalidRequestError],
]);

type PendingWrite = {
  readonly requestId: number;
  readonly command: ClientCommand;
  readonly deadline: MonotonicMs;
  readonly holdMs: number;
  readonly user: string | undefined;
  readonly priority: AskedPriority | undefined;
  /** When it stops waiting for a leader. */
  heldUntil: MonotonicMs;
  readonly resolve: (result: CommandResult) => void;
  readonly reject: (error: Error) => void;
  /** `queued`: no node has it. `proposed`: this node has it as leader. `forwarded`: the leader of `term` may have it. */
  state: { readonly kind: 'queued' } | { readonly kind: 'proposed' } | ForwardedState;
};

type ForwardedState = {
  readonly kind: 'forwarded';
  readonly term: Term;
  /**
   * False once its absence from the apply stream proves nothing: a snapshot skipped entries, or this node applied it
   * while diverged.
   */
  isProvable: boolean;
  /** True once the leader will send no response for it. */
  isResponseLost: boolean;
  /** True once this node has applied or skipped every entry that could contain it. */
  isPast: boolean;
};

/** Identifies this run of this node. */
export type WriteOwner = Pick<Origin, 'nodeId' | 'incarnation'>;

export type PendingWritesDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Sends a command to `leader`, which may propose it only in `term`. */
  readonly forward: (
    leader: NodeId,
    command: {
      readonly term: Term;
      readonly command: Uint8Array;
      readonly user: string | undefined;
      readonly rivalry?: Rivalry | undefined;
    },
    database: DatabaseNumber,
  ) => Promise<ForwardOutcome>;
  /** Returns true once this node has been removed (M-11), after which no leader responds to it. */
  readonly isRemoved: () => boolean;
  readonly node: () => Pick<RaftNode<Applied>, 'leadership'>;
  readonly intake: Pick<Intake, 'submit'>;
  readonly isDiverged: () => boolean;
  /** Counts the pending writes. */
  readonly inFlight: FairShare;
  readonly leaderWaiters: LeaderWaiters;
  /** Must be notified of an applied index after this class is. */
  readonly appliedWaiters: AppliedWaiters;
};

export class PendingWrites {
  readonly #owner: WriteOwner;
  readonly #deps: PendingWritesDeps;
  readonly #writes = new InFlight<PendingWrite>();
  #nextRequestId = 1;
  #sweepTimer: Timer | undefined;
  #appliedTerm: Term | undefined;
  /** The apply stream has been searched for this node's results up to this index. */
  #seenIndex: LogIndex = asLogIndex(0);
  #stopping = false;

  constructor(owner: WriteOwner, deps: PendingWritesDeps) {
    this.#owner = owner;
    this.#deps = deps;
  }

  get size(): number {
    return this.#writes.size;
  }

  /** Call once, before the first write. */
  begin(appliedIndex: LogIndex): void {
    invariant(this.#writes.size === 0, 'a write precedes the start of the apply stream');
    this.#seenIndex = appliedIndex;
  }

  /** Resolves to the write's result, or rejects with an error that says whether it may have been applied. */
  add(
    command: ClientCommand,
    { deadline, holdMs = electionHoldMs, user, priority }: RequestContext,
  ): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      if (this.#stopping) {
        reject(new StoppingError());
        return;
      }
      if (this.#deps.isDiverged()) {
        reject(new DivergedError());
        return;
      }
      const write: PendingWrite = {
        requestId: this.#nextRequestId++,
        command,
        deadline,
        holdMs,
        user,
        priority,
        heldUntil: this.#holdUntil({ deadline, holdMs }),
        resolve: (result) =>
          result.kind === 'notOwner' ? reject(new DatabaseMovingError()) : resolve(result),
        reject,
        state: { kind: 'queued' },
      };
      this.#writes.set(write.requestId, write);
      this.#deps.inFlight.add(databaseOf(command), 1, user);
      this.#armSweep();
      this.#attempt(write);
    });
  }

  /** Looks for this node's forwarded commands among newly applied entries. */
  onApplied(entries: readonly Entry[], applied: readonly Applied[]): void {
    // A missing result would make an applied write seem lost, and the write would be applied again.
    invariant(applied.length === entries.length, 'an applied entry has no result');
    for (let position = 0; position < entries.length; position++) {
      const entry = entries[position];
      const { origin, result } = applied[position] ?? {};
      if (origin !== undefined && result !== undefined && this.#isMine(origin)) {
        this.#onOwnResult(origin.requestId, result);
      }
      if (entry !== undefined && entry.term !== this.#appliedTerm) {
        this.#appliedTerm = entry.term;
        this.#retryLost(entry.term);
      }
    }
    const last = entries.at(-1);
    if (last !== undefined) this.#seenIndex = last.index;
  }

  /**
   * Handles a snapshot that skipped entries. Forwarded writes may be among them, so only the leader's response can now
   * settle their outcome.
   */
  onSnapshotInstalled({ index, term }: EntryId): void {
    for (const { state } of this.#writes.values()) {
      if (state.kind === 'forwarded') loseProof(state);
    }
    this.#appliedTerm = term;
    this.#retryLost(term);
    this.#seenIndex = index;
  }

  /** Fails every write: as not applied if it is still queued, otherwise as unknown. */
  stop(): void {
    this.#stopping = true;
    this.#sweepTimer?.cancel();
    for (const write of this.#writes.values()) {
      const isQueued = write.state.kind === 'queued';
      this.#reject(write, isQueued ? new StoppingError() : stoppedEarly());
    }
  }

  #attempt(write: PendingWrite): void {
    invariant(write.state.kind === 'queued', 'a write is sent while a leader may still have it');
    const node = this.#deps.node();
    const { role, term, leader } = node.leadership();
    if (role === 'leader') {
      write.state = { kind: 'proposed' };
      this.#deps.intake.submit({
        command: write.command,
        bytes: undefined,
        term,
        user: write.user,
        deadline: write.deadline,
        rivalry: this.#rivalryOf(write),
        settle: (outcome) => this.#onProposed(write, outcome),
      });
    } else if (leader !== undefined) {
      this.#forward(write, leader, term);
    } else {
      this.#attemptLater(write);
    }
  }

  #forward(write: PendingWrite, leader: NodeId, term: Term): void {
    const attempt: ForwardedState = {
      kind: 'forwarded',
      term,
      isProvable: true,
      isResponseLost: false,
      isPast: false,
    };
    write.state = attempt;
    const origin: Origin = {
      nodeId: this.#owner.nodeId,
      incarnation: this.#owner.incarnation,
      requestId: write.requestId,
    };
    // Not a spread: adding a key after one gives each object its own hidden class, which is slow.
    const command = encodeCommand(Object.assign({}, write.command, { origin }));
    const forwarded = { term, command, user: write.user, rivalry: this.#rivalryOf(write) };
    this.#deps.forward(leader, forwarded, databaseOf(write.command)).then(
      (outcome) => {
        // An attempt may be proven lost before its paused or partitioned leader responds. That late refusal must not
        // count for the current attempt. A result is valid from any attempt.
        if (outcome.kind === 'result' || write.state === attempt) this.#onForwarded(write, outcome);
        if (outcome.kind === 'unknown') {
          attempt.isResponseLost = true;
          if (write.state === attempt) this.#failIfUnknowable(write, attempt);
          void this.#retryIfLost(write.requestId, attempt, outcome.logEnd);
        }
      },
      (error: unknown) => {
        // The stream is gone. The apply stream will show the outcome, or the deadline will pass.
        this.#deps.logger.debug({ err: error }, 'forwarding failed');
      },
    );
  }

  /** The wait leaves time for the commit itself, whose timeout would make the outcome unknown. */
  #rivalryOf({ command, deadline, priority }: PendingWrite): Rivalry | undefined {
    if (command.kind !== 'atomic' || command.checks.length === 0) return undefined;
    const leftMs = deadline - this.#deps.clock.monotonic();
    const spareMs = Math.max(0, leftMs / 2, leftMs - commitMs);
    return { waitMs: Math.floor(Math.min(spareMs, turnMsMax)), priority };
  }

  #onProposed(write: PendingWrite, outcome: IntakeOutcome): void {
    invariant(write.state.kind === 'proposed', 'an outcome for a write that is not proposed');
    switch (outcome.kind) {
      case 'committed':
        this.#settleCommitted(write, outcome.result);
        return;
      case 'lost':
        this.#retryWithNewHold(write);
        return;
      case 'refused':
        if (outcome.reason === 'notLeader' || outcome.reason === 'transferring') {
          this.#attemptLater(write);
        } else this.#reject(write, refusals[outcome.reason]());
        return;
      case 'declined':
        this.#reject(write, outcome.error);
        return;
      case 'unknown':
        this.#reject(write, stoppedEarly());
    }
  }

  #settleCommitted(write: PendingWrite, { result }: Applied): void {
    if (this.#deps.isDiverged())
      this.#reject(
        write,
        new OutcomeUnknownError('the state of this node has diverged from the cluster'),
      );
    else if (result !== undefined) this.#remove(write)?.resolve(result);
    else this.#reject(write, new OutcomeUnknownError('the command was applied without a result'));
  }

  #reject(write: PendingWrite, error: Error): void {
    this.#remove(write)?.reject(error);
  }

  #onForwarded(write: PendingWrite, outcome: ForwardOutcome): void {
    if (!this.#writes.has(write.requestId)) return;
    switch (outcome.kind) {
      case 'result': {
        const result = tryDecode(decodeCommandResult, outcome.bytes);
        // A result that this version cannot decode leaves the write pending, like an unknown outcome.
        if (!(result instanceof KvorumError)) this.#remove(write)?.resolve(result);
        return;
      }
      case 'refused': {
        const Refusal = clientRefusals.get(outcome.code);
        if (Refusal === undefined) this.#attemptLater(write);
        else this.#reject(write, new Refusal(outcome.message));
        return;
      }
      case 'unknown':
        // The write stays pending until the apply stream shows its outcome.
        return;
    }
  }

  /** A diverged node must not return its result. The write was executed, though, so it must not count as lost. */
  #onOwnResult(requestId: number, result: CommandResult): void {
    const write = this.#writes.get(requestId);
    if (write === undefined) return;
    if (!this.#deps.isDiverged()) this.#remove(write)?.resolve(result);
    else if (write.state.kind === 'forwarded') {
      loseProof(write.state);
      this.#onPast(write, write.state);
    }
  }

  #onPast(write: PendingWrite, state: ForwardedState): void {
    invariant(write.state === state, 'the proof of a loss belongs to an earlier attempt');
    state.isPast = true;
    if (state.isProvable) this.#retryWithNewHold(write);
    else this.#failIfUnknowable(write, state);
  }

  /** Fails the write before its deadline once its outcome can no longer be learned. */
  #failIfUnknowable(write: PendingWrite, state: ForwardedState): void {
    if (state.isProvable || !state.isResponseLost || !state.isPast) return;
    this.#reject(
      write,
      new OutcomeUnknownError('the connection to the leader was lost, so the outcome is unknown'),
    );
  }

  /** Retries the write if it has not appeared by the end of the leader's log, which it can no longer enter. */
  async #retryIfLost(
    requestId: number,
    attempt: ForwardedState,
    pendingLogEnd: Promise<EntryId | undefined> | undefined,
  ): Promise<void> {
    const logEnd = await pendingLogEnd;
    // Looked up by id, so as not to retain the write: the leader may stay away long after its deadline.
    const write = this.#writes.get(requestId);
    if (write?.state !== attempt) return;
    if (logEnd === undefined && this.#deps.isRemoved()) {
      // A removed node applies nothing more.
      loseProof(attempt);
    } else if (logEnd?.term !== attempt.term) {
      return;
    } else if (this.#seenIndex < logEnd.index) {
      const isApplied = await this.#deps.appliedWaiters.wait(logEnd.index, write.deadline);
      if (!isApplied || write.state !== attempt) return;
    }
    if (this.#writes.has(requestId)) this.#onPast(write, attempt);
  }

  /** A write that was forwarded in an earlier term and has not been applied by now is lost. */
  #retryLost(term: Term): void {
    for (const write of this.#writes.values()) {
      const { state } = write;
      if (state.kind === 'forwarded' && state.term < term) this.#onPast(write, state);
    }
  }

  /** Restarts the wait for a leader, because the write was lost with the old one and there may be no new one yet. */
  #retryWithNewHold(write: PendingWrite): void {
    write.heldUntil = this.#holdUntil(write);
    this.#attemptLater(write);
  }

  #attemptLater(write: PendingWrite): void {
    if (!this.#writes.has(write.requestId)) return;
    write.state = { kind: 'queued' };
    if (this.#deps.isRemoved()) {
      this.#reject(write, StoppingError.removed());
      return;
    }
    this.#deps.leaderWaiters.add(() => {
      if (this.#writes.has(write.requestId) && write.state.kind === 'queued') this.#attempt(write);
    });
  }

  #armSweep(): void {
    this.#sweepTimer ??= this.#deps.clock.after(sweepIntervalMs, () => {
      this.#sweepTimer = undefined;
      this.#expire();
      if (this.#writes.size > 0) this.#armSweep();
    });
  }

  #expire(): void {
    const now = this.#deps.clock.monotonic();
    for (const write of this.#writes.values()) {
      const isQueued = write.state.kind === 'queued';
      if ((isQueued ? write.heldUntil : write.deadline) > now) continue;
      this.#reject(
        write,
        isQueued
          ? new NoLeaderError()
          : new OutcomeUnknownError('the deadline passed before the outcome was known'),
      );
    }
  }

  #holdUntil({ deadline, holdMs }: Pick<PendingWrite, 'deadline' | 'holdMs'>): MonotonicMs {
    return asMonotonicMs(Math.min(deadline, this.#deps.clock.monotonic() + holdMs));
  }

  /** Returns undefined if the write is already settled. */
  #remove(write: PendingWrite): PendingWrite | undefined {
    if (!this.#writes.has(write.requestId)) return undefined;
    this.#writes.delete(write.requestId);
    this.#deps.inFlight.add(databaseOf(write.command), -1, write.user);
    return write;
  }

  #isMine(origin: Origin): boolean {
    return origin.nodeId === this.#owner.nodeId && origin.incarnation === this.#owner.incarnation;
  }
}

function stoppedEarly(): OutcomeUnknownError {
  return new OutcomeUnknownError('the node stopped before the outcome was known');
}

function loseProof(state: ForwardedState): void {
  state.isProvable = false;
}
