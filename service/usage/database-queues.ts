/**
 * One FIFO queue of requests for each database's backend, and one for each user. A request has one deadline, whatever
 * it waits for.
 *
 * The queues are served by deficit round robin (Shreedhar and Varghese, 1995), one round in each turn of the event loop.
 * So a busy node does other work between rounds, and a node that only waits for a disk or a peer runs them back to back.
 *
 * A round does not wait for earlier writes to commit. A window of writes in flight would shield a quiet database better,
 * but a fixed window limits throughput on a slow disk or across regions. A window that follows the commit latency mistakes
 * the batching of a busy database for congestion.
 */
import type { DatabaseNumber } from '../../base/brand.ts';
import { writesInFlightMax } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { FairShare, partyKeyOf, type Party } from '../../base/fair-share.ts';
import type { RateLimit } from './rate-limit.ts';

/** What a database's backend may start in one round, and its users together. */
export const unitsPerRound = 512;
/** Shorter than a client's attempt, whose deadline a forwarded write does not carry. */
const waitMsMax = 1500;
/** The waiters of one database: a leader's own writes, and as many forwarded ones. */
const waitersMax = 2 * writesInFlightMax;
/** Users ask the rate limit again less often the more queues there are, which bounds the timers per second. */
const recheckMsPerQueue = 0.1;

export type Waiter = {
  /** What it takes of the rate limit. Undefined if it is exempt, and waits only for a backlog. */
  readonly tokens: number | undefined;
  /** What it takes of a round. */
  readonly units: number;
  /** `capacity` holds up the queue until `onCapacity`. `backlog` holds up only this request, until `onBacklogStep`. */
  readonly admit?: () => 'capacity' | 'backlog' | undefined;
  /** Exactly one of these two is called, perhaps before `add` returns. */
  readonly start: () => void;
  readonly refuse: (isOverRate: boolean) => void;
};

type Queue = Party & {
  readonly key: number | string;
  /** All waiters with their timeouts, in order of arrival. Never empty. */
  readonly waiters: Map<Waiter, Timer>;
  /** The waiters that no backlog is known to hold up. */
  readonly eligible: Set<Waiter>;
  /** Of all waiters. */
  tokens: number;
  /** The units saved up for the first eligible waiter. */
  deficit: number;
  rateTimer: Timer | undefined;
};

export class DatabaseQueues {
  readonly #clock: Clock;
  readonly #rate: RateLimit;
  /** The queue that was served longest ago comes first. */
  readonly #queues = new Map<Queue['key'], Queue>();
  readonly #share = new FairShare(waitersMax);
  #isRoundDue = false;
  #lacksCapacity = false;

  constructor(clock: Clock, rate: RateLimit) {
    this.#clock = clock;
    this.#rate = rate;
  }

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** True if a new request must wait behind others, or for the rate limit. */
  mustWait(party: Party): boolean {
    const queue = this.#queues.get(partyKeyOf(party.database, party.user));
    return (queue?.eligible.size ?? 0) > 0 || this.#rate.delayMs(party) > 0;
  }

  add({ database, user }: Party, deadline: number, waiter: Waiter): void {
    // The other half of the time is for the request itself.
    const waitMs = Math.max(0, Math.min(waitMsMax, (deadline - this.#clock.monotonic()) / 2));
    const queue = this.#queues.get(partyKeyOf(database, user)) ?? emptyQueue(database, user);
    const rateMs = this.#rateDelayMs(queue, waiter, queue.tokens);
    // A hopeless wait could outlast the deadline of a forwarded write, whose outcome would then be unknown.
    if (waitMs <= rateMs || !this.#share.hasRoom(database, 1, user)) {
      waiter.refuse(rateMs > 0);
      return;
    }
    const timeout = this.#clock.after(waitMs, () => {
      // After a pause of the process, a request may lack nothing but its round.
      if (queue.eligible.has(waiter)) this.#serve(queue, waiter.units);
      if (!queue.waiters.has(waiter)) return;
      this.#remove(queue, waiter);
      waiter.refuse(this.#rateDelayMs(queue, waiter, queue.tokens) > 0);
      this.#serve(queue, 0);
    });
    this.#queues.set(queue.key, queue);
    this.#share.add(database, 1, user);
    queue.waiters.set(waiter, timeout);
    if (waiter.tokens === undefined) return;
    queue.tokens += waiter.tokens;
    queue.eligible.add(waiter);
    if (queue.eligible.size === 1) this.#serve(queue, 0);
  }

  /** Starts nothing before it returns. */
  onCapacity(): void {
    if (this.#lacksCapacity) this.#scheduleRound();
  }

  onBacklogStep(): void {
    for (const { waiters, eligible } of this.#queues.values()) {
      eligible.clear();
      // An exempt request must not wait behind a request that is over the rate.
      for (const waiter of waiters.keys()) if (waiter.tokens === undefined) eligible.add(waiter);
      for (const waiter of waiters.keys()) eligible.add(waiter);
    }
    // A step may allow less than one database's round, so the databases start one request each in turn.
    let queues = Array.from(this.#queues.values());
    while (queues.length > 0) queues = queues.filter((queue) => this.#serve(queue, Infinity, true));
  }

  /** Starts every waiter, before it returns. */
  flush(): void {
    for (const queue of this.#queues.values()) {
      for (const waiter of queue.waiters.keys()) {
        this.#remove(queue, waiter);
        waiter.start();
      }
    }
  }

  #scheduleRound(): void {
    if (this.#isRoundDue) return;
    this.#isRoundDue = true;
    this.#clock.soon(() => {
      this.#isRoundDue = false;
      this.#runRound();
    });
  }

  #runRound(): void {
    this.#lacksCapacity = false;
    // A copy, because serving a queue moves it to the end.
    const queues = Array.from(this.#queues.values());
    const userCounts = new Map<number, number>();
    for (const { database, user } of queues)
      if (user !== undefined) userCounts.set(database, (userCounts.get(database) ?? 0) + 1);
    for (const queue of queues) {
      const sharers = queue.user === undefined ? 1 : (userCounts.get(queue.database) ?? 1);
      this.#serve(queue, Math.ceil(unitsPerRound / sharers));
    }
  }

  /** Returns true if it has stopped only because of `isSingle`, which allows one start. */
  #serve(queue: Queue, units: number, isSingle = false): boolean {
    let deficit = queue.deficit + units;
    queue.deficit = 0;
    for (const waiter of queue.eligible) {
      const rateMs = this.#rateDelayMs(queue, waiter, 0);
      if (rateMs > 0) {
        queue.rateTimer?.cancel();
        const gapMs = queue.user === undefined ? 0 : recheckMsPerQueue * this.#queues.size;
        queue.rateTimer = this.#clock.after(Math.max(rateMs, gapMs), () =>
          this.#serve(queue, unitsPerRound),
        );
        break;
      }
      const obstacle = waiter.admit?.();
      if (obstacle === 'capacity') {
        this.#lacksCapacity = true;
        break;
      }
      if (obstacle === 'backlog') {
        queue.eligible.delete(waiter);
        continue;
      }
      if (waiter.units > deficit) {
        queue.deficit = deficit;
        this.#scheduleRound();
        break;
      }
      deficit -= waiter.units;
      this.#remove(queue, waiter);
      if (this.#queues.delete(queue.key)) this.#queues.set(queue.key, queue);
      waiter.start();
      if (isSingle) return true;
    }
    return false;
  }

  #rateDelayMs(queue: Queue, { tokens }: Waiter, tokensAhead: number): number {
    return tokens === undefined ? 0 : this.#rate.delayMs(queue, tokensAhead);
  }

  #remove(queue: Queue, waiter: Waiter): void {
    queue.waiters.get(waiter)?.cancel();
    queue.waiters.delete(waiter);
    queue.eligible.delete(waiter);
    queue.tokens -= waiter.tokens ?? 0;
    this.#share.add(queue.database, -1, queue.user);
    if (queue.waiters.size > 0) return;
    queue.rateTimer?.cancel();
    this.#queues.delete(queue.key);
  }
}

function emptyQueue(database: DatabaseNumber, user: string | undefined): Queue {
  return {
    key: partyKeyOf(database, user),
    database,
    user,
    waiters: new Map(),
    eligible: new Set(),
    tokens: 0,
    deficit: 0,
    rateTimer: undefined,
  };
}
