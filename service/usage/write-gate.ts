/**
 * Decides on the leader when a write may be proposed. The write waits in its database's queue (database-queues.ts)
 *
 *   - while the database is over `Quota.writesPerSecond`,
 *   - while the database has its share of the uncommitted bytes,
 *   - while the write would add to the backlog of a background task that is behind, and
 *   - for a round, if the database already has a round's worth in flight beside another database's writes.
 *
 * A user has a queue, a share and a part of the rate of their own (U-4).
 */
import type { DatabaseNumber } from '../../base/brand.ts';
import { OverloadedError } from '../../api/index.ts';
import type { RateLimitedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import type { TaskName } from '../../base/scheduler.ts';
import { costOf, type ClientCommand } from '../../storage/index.ts';
import type { Next, Proposal, Stage } from '../kv/proposal.ts';
import { databaseOf, writeCosts } from '../kv/write-costs.ts';
import type { KvReads } from '../ports/gateway.ts';
import { DatabaseQueues, unitsPerRound } from './database-queues.ts';
import { RateLimit } from './rate-limit.ts';

/** The unit of a write's size is a check, a mutation, a message, or this many bytes. */
const bytesPerUnit = 1024;
/** What a log entry costs besides its contents. */
const unitsPerEntry = 4;
/** With the quarter that is kept for others, this is below the Raft core's 64 MiB. */
const unitsInFlightMax = (48 * 1024 * 1024) / bytesPerUnit;
const oneWrite = { writes: 1, checks: 0, bytes: 0 };

/** A write that the gate has weighed. */
export type GatedWrite = {
  readonly command: ClientCommand;
  readonly database: DatabaseNumber;
  readonly user: string | undefined;
  /** See `Waiter`. */
  readonly tokens: number | undefined;
  readonly units: number;
  /** The tasks that have allowed it. */
  allowedBy: Set<TaskName> | undefined;
  slowedBy: TaskName | undefined;
};

type WriteGateDeps = {
  readonly clock: Clock;
  readonly state: Pick<KvReads, 'clusterVersion' | 'quotaOf' | 'hasIdempotencyKey'>;
};

export class WriteGate implements Stage {
  readonly rate: RateLimit;
  /** Repeats have the same rate again. Beyond it they count as writes. */
  readonly #repeats: RateLimit;
  readonly #state: WriteGateDeps['state'];
  readonly #next: Next;
  readonly #queues: DatabaseQueues;
  readonly #inFlight = new FairShare(unitsInFlightMax);
  /** What writes may still add, for each task that is behind. Negative after a write that cost more than was left. */
  readonly #credits = new Map<TaskName, number>();

  constructor({ clock, state }: WriteGateDeps, next: Next) {
    const perSecondOf = (database: DatabaseNumber): number =>
      state.quotaOf(database).writesPerSecond;
    this.#state = state;
    this.#next = next;
    this.rate = new RateLimit(clock, 'writes per second', perSecondOf);
    this.#repeats = new RateLimit(clock, 'repeats per second', perSecondOf);
    this.#queues = new DatabaseQueues(clock, this.rate);
  }

  get isEmpty(): boolean {
    return this.#queues.isEmpty;
  }

  enter(proposal: Proposal): void {
    const { command, user, deadline, settle } = proposal;
    const write = this.weigh(command, user);
    proposal.settle = (outcome) => {
      this.leave(write);
      settle(outcome);
    };
    if (this.tryEnter(write)) return this.#next.enter(proposal);
    // A refused write has not entered, so it gets the `settle` that does not leave.
    this.wait(write, deadline ?? Infinity, (error) =>
      error === undefined ? this.#next.enter(proposal) : settle({ kind: 'declined', error }),
    );
  }

  weigh(command: ClientCommand, user: string | undefined): GatedWrite {
    const listed = costOf(command);
    // Otherwise a user could fill the log by opening sessions.
    const cost = listed === 'exempt' && user !== undefined ? oneWrite : listed;
    const isExempt = cost === 'exempt' || this.#takeFreeRepeat(command, user);
    return {
      command,
      database: databaseOf(command),
      user,
      tokens: isExempt ? undefined : cost.writes,
      units: isExempt
        ? 0
        : unitsPerEntry + cost.writes + cost.checks + Math.floor(cost.bytes / bytesPerUnit),
      allowedBy: undefined,
      slowedBy: undefined,
    };
  }

  /** After true, the caller proposes the write, and calls `leave` when it has any outcome. After false, it calls `wait`. */
  tryEnter(write: GatedWrite): boolean {
    const { database, user, tokens } = write;
    const mustQueue =
      tokens !== undefined &&
      (this.#queues.mustWait(write) ||
        this.#crowdsOthers(database, undefined) ||
        (user !== undefined && this.#crowdsOthers(database, user)));
    if (mustQueue || this.#admit(write) !== undefined) return false;
    this.#charge(write);
    return true;
  }

  /** Calls `settle` once. Without a refusal, the write has entered, and `settle` must propose it at once. */
  wait(
    write: GatedWrite,
    deadline: number,
    settle: (refusal?: RateLimitedError | OverloadedError) => void,
  ): void {
    const { tokens, units } = write;
    this.#queues.add(write, deadline, {
      tokens,
      units,
      admit: () => this.#admit(write),
      start: () => {
        this.#charge(write);
        settle();
      },
      refuse: (isOverRate) =>
        settle(
          isOverRate && write.slowedBy === undefined
            ? this.rate.refuse(write)
            : overloadedBy(write.slowedBy),
        ),
    });
  }

  /** Lets no write in before it returns, so it may be called while the Raft node reports outcomes. */
  leave({ database, user, units }: GatedWrite): void {
    this.#inFlight.add(database, -units, user);
    this.#queues.onCapacity();
  }

  /** Allows writes that add `amount` to the task's backlog until its next step. Infinity ends the slowing. */
  allow(task: TaskName, amount: number): void {
    const credit = Math.min(this.#credits.get(task) ?? 0, amount) + amount;
    if (amount < Infinity) this.#credits.set(task, credit);
    else if (!this.#credits.delete(task)) return;
    if (credit > 0) this.#queues.onBacklogStep();
  }

  /** Lets every waiting write in, before it returns. */
  flush(): void {
    this.#queues.flush();
  }

  /** A lone database skips the fair queue, which would split its batches, which costs throughput on a slow disk. */
  #crowdsOthers(database: DatabaseNumber, user: string | undefined): boolean {
    const held = this.#inFlight.heldBy(database, user);
    return held >= unitsPerRound && held < this.#inFlight.total;
  }

  /** The rate limit must not keep a client from learning that its write was applied. But a repeat is a log entry too. */
  #takeFreeRepeat(command: ClientCommand, user: string | undefined): boolean {
    if (command.kind !== 'atomic' || command.idempotency === undefined) return false;
    const { database, idempotency } = command;
    const party = { database, user };
    const isFree =
      this.rate.isLimited(database) &&
      this.#repeats.delayMs(party) === 0 &&
      this.#state.hasIdempotencyKey(database, idempotency.key, command);
    if (isFree) this.#repeats.take(party, 1);
    return isFree;
  }

  /** Takes the write's credits, or returns what holds it back. */
  #admit(write: GatedWrite): 'capacity' | 'backlog' | undefined {
    if (write.units > 0 && !this.#inFlight.hasRoom(write.database, write.units, write.user))
      return 'capacity';
    write.slowedBy = this.#takeCredits(write);
    return write.slowedBy === undefined ? undefined : 'backlog';
  }

  /** Returns a task that lacks credit. The write keeps what it took, since two tasks may never have credit together. */
  #takeCredits(write: GatedWrite): TaskName | undefined {
    for (const [task, credit] of this.#credits) {
      if (write.allowedBy?.has(task) === true) continue;
      if (credit <= 0 && write.slowedBy === task) return task;
      const cost = writeCosts[task](write.command, this.#state.clusterVersion);
      if (credit <= 0 && cost > 0) return task;
      this.#credits.set(task, credit - cost);
      (write.allowedBy ??= new Set()).add(task);
    }
    return undefined;
  }

  #charge(write: GatedWrite): void {
    const { database, user, tokens, units } = write;
    if (tokens !== undefined) this.rate.take(write, tokens);
    this.#inFlight.add(database, units, user);
  }
}

function overloadedBy(task: TaskName | undefined): OverloadedError {
  return new OverloadedError(
    task === undefined
      ? 'this database has too many writes in flight; try again later'
      : `writes are slowed until the background task "${task}" has caught up; try again later`,
  );
}
