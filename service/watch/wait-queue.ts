/**
 * Schedules watches and change streams. A waiter is queued when it has a callback and is either due (it has unread
 * changes) or must recheck its access (tokens or databases have changed).
 *
 * The queue runs in its own event loop turns, with bounded work per turn, so that many waiters never block other work.
 * Databases are served round-robin. A busy waiter runs at most once per `gapMs`; an idle one runs immediately.
 *
 * A user's waiters are held while the user is over the rate of reads (U-4). They stay due, so no change is lost.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import { partyKeyOf, type Party } from '../../base/fair-share.ts';
import { FairQueue } from '../../base/fair-queue.ts';
import { SetMap } from '../../base/set-map.ts';
import { ChangeCursor, type ChangeSource } from '../../storage/index.ts';
import type { ClientReads } from '../ports/gateway.ts';

/** The work units after which a turn yields. */
const workPerTurn = 1024;
/** Held waiters are queued again less often the more waiters there are, which bounds that work. */
const holdMsPerWaiter = 0.05;

export interface Callee {
  /** `isActive` is false if the wait has ended. Returns the work done, in units of about a microsecond. */
  onCalled(isActive: boolean): number;
}

export type Waiter = {
  readonly database: number;
  readonly user: string | undefined;
  /** It may have to end, so its next call does not wait for the rate. */
  isUrgent: boolean;
  /** It has unread changes. */
  isDue: boolean;
  /** Tokens or databases have changed since its access was last checked. */
  needsAccessCheck: boolean;
  /** The minimum interval between its reads. */
  readonly gapMs: number;
  /** When it last read, on the monotonic clock. */
  lastReadAt: number;
  /** Set while it waits out `gapMs`. */
  timer: Timer | undefined;
  /** Set while it waits. */
  callee: Callee | undefined;
};

type Hold = { readonly waiters: Set<Waiter>; readonly timer: Timer };

export type WaitQueueDeps = {
  readonly reads: Pick<ClientReads, 'streamDelayMs'>;
  readonly clock: Clock;
  readonly catalog: () => ChangeSource;
  /** Called at the start of each turn, to mark waiters as due. */
  readonly onTurn: () => void;
};

export class WaitQueue {
  readonly #deps: WaitQueueDeps;
  readonly #waiters = new Set<Waiter>();
  readonly #queue = new FairQueue<Waiter>();
  /** By `partyKeyOf`. */
  readonly #holds = new Map<number | string, Hold>();
  readonly #byDatabase = new SetMap<number, Waiter>();
  readonly #catalogCursor = new ChangeCursor();
  #isTurnDue = false;
  #isStopped = false;

  constructor(deps: WaitQueueDeps) {
    this.#deps = deps;
    this.#catalogCursor.take(deps.catalog());
  }

  get size(): number {
    return this.#waiters.size;
  }

  /** Adds a waiter that starts out due and with its access unchecked. */
  join({ database, user }: Party, gapMs: number): Waiter {
    const waiter: Waiter = {
      database,
      user,
      isUrgent: false,
      gapMs,
      isDue: true,
      needsAccessCheck: true,
      lastReadAt: -Infinity,
      timer: undefined,
      callee: undefined,
    };
    this.#waiters.add(waiter);
    this.#byDatabase.add(database, waiter);
    return waiter;
  }

  /** Removes the waiter and ends its wait. Returns false if it was already removed. */
  leave(waiter: Waiter): boolean {
    if (!this.#waiters.delete(waiter)) return false;
    this.#byDatabase.delete(waiter.database, waiter);
    waiter.timer?.cancel();
    this.#queue.delete(waiter.database, waiter, waiter.user);
    this.#holdOf(waiter)?.waiters.delete(waiter);
    this.#call(waiter, false);
    return true;
  }

  /**
   * Calls `callee` once: with true when the waiter is served, or with false, possibly synchronously, when it must
   * end.
   */
  wait(waiter: Waiter, callee: Callee): void {
    if (this.#isStopped) {
      callee.onCalled(false);
      return;
    }
    waiter.callee = callee;
    if (waiter.isDue || waiter.needsAccessCheck) this.#enqueue(waiter);
  }

  /** Like `wait`, as a promise. `work` is charged to the turn. */
  async whenCalled(waiter: Waiter, work: number): Promise<boolean> {
    return await new Promise((resolve) => {
      const onCalled = (isActive: boolean): number => {
        resolve(isActive);
        return work;
      };
      this.wait(waiter, { onCalled });
    });
  }

  makeDue(waiter: Waiter): void {
    if (waiter.isDue) return;
    waiter.isDue = true;
    if (waiter.callee !== undefined) this.#enqueue(waiter);
  }

  makeAllDue(): void {
    for (const waiter of this.#waiters) {
      waiter.isUrgent = true;
      this.makeDue(waiter);
    }
  }

  /** Call after each apply. Cheap unless tokens or databases have changed. */
  onApplied(): void {
    const changed = this.#catalogCursor.take(this.#deps.catalog());
    if (changed === undefined) this.#recheck(this.#waiters);
    else for (const database of changed) this.#recheck(this.#byDatabase.of(database));
  }

  #recheck(waiters: Iterable<Waiter>): void {
    for (const waiter of waiters) {
      waiter.isUrgent = true;
      waiter.needsAccessCheck = true;
      if (waiter.callee !== undefined) this.#enqueue(waiter);
    }
  }

  /** Schedules a turn, unless one is scheduled. */
  scheduleTurn(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    this.#deps.clock.soon(() => this.#turn());
  }

  /** Ends all current and future waits. Idempotent. */
  stop(): void {
    this.#isStopped = true;
    this.#queue.clear();
    for (const { timer } of this.#holds.values()) timer.cancel();
    for (const waiter of this.#waiters) this.#call(waiter, false);
  }

  /** Queues the waiter, now or when its `gapMs` has passed. */
  #enqueue(waiter: Waiter): void {
    const { clock } = this.#deps;
    const delayMs = waiter.gapMs === 0 ? 0 : waiter.lastReadAt + waiter.gapMs - clock.monotonic();
    if (delayMs <= 0) {
      this.#queue.add(waiter.database, waiter, waiter.user);
      this.scheduleTurn();
      return;
    }
    // At least 1 ms: a fraction may be too small to advance the clock, and the wait would never end.
    waiter.timer ??= clock.after(Math.max(1, delayMs), () => {
      waiter.timer = undefined;
      if (waiter.callee !== undefined) this.#enqueue(waiter);
    });
  }

  #call(waiter: Waiter, isActive: boolean): number {
    const { callee } = waiter;
    waiter.callee = undefined;
    return callee?.onCalled(isActive) ?? 0;
  }

  #turn(): void {
    this.#isTurnDue = false;
    this.#deps.onTurn();
    this.#queue.run(workPerTurn, this.#serve);
    if (!this.#queue.isEmpty) this.scheduleTurn();
  }

  #holdOf({ database, user }: Waiter): Hold | undefined {
    return this.#holds.size === 0 ? undefined : this.#holds.get(partyKeyOf(database, user));
  }

  /** Held waiters keep their order, so that a user's busy stream cannot starve the user's other streams. */
  #tryHolding(waiter: Waiter, user: string): boolean {
    if (waiter.isUrgent) {
      waiter.isUrgent = false;
      this.#holdOf(waiter)?.waiters.delete(waiter);
      return false;
    }
    const hold = this.#holdOf(waiter) ?? this.#beginHold(waiter.database, user);
    hold?.waiters.add(waiter);
    return hold !== undefined;
  }

  /** Returns undefined if the user may read. */
  #beginHold(database: number, user: string): Hold | undefined {
    const { clock, reads } = this.#deps;
    const delayMs = reads.streamDelayMs(database, user);
    if (delayMs === 0) return undefined;
    const key = partyKeyOf(database, user);
    const waiters = new Set<Waiter>();
    const timer = clock.after(Math.max(delayMs, holdMsPerWaiter * this.size), () => {
      this.#holds.delete(key);
      for (const waiter of waiters) this.#enqueue(waiter);
    });
    const hold = { waiters, timer };
    this.#holds.set(key, hold);
    return hold;
  }

  readonly #serve = (waiter: Waiter): number =>
    waiter.user !== undefined && this.#tryHolding(waiter, waiter.user)
      ? 1
      : this.#call(waiter, true);
}
