/**
 * Limits how much input one event-loop turn processes for a server. Otherwise a burst of requests would delay timers,
 * peers and the log; thirty clients that flood frames or chunks can make a leader lose leadership.
 *
 * Once a turn's budget is spent, connections with new input wait in a `FairQueue`. So does an HTTP/2 connection that has
 * started `requestsPerTurn` requests in one read, and a stream with a further message.
 *
 * libuv accepts only one connection of a port in a turn. So while connections arrive, the queue skips some turns, which
 * makes those turns short.
 */
import type { Clock } from '../../base/clock.ts';
import type { Party } from '../../base/fair-share.ts';
import { FairQueue } from '../../base/fair-queue.ts';

/**
 * About 2 ms of work. A read is interrupted only after this many of its own, so a turn starts fewer than twice as many.
 * A lower value lengthens the queue for all clients during a flood (test/system/cluster/bad-input/http-floods.alone.test.ts).
 */
export const requestsPerTurn = 128;
/** In a row. More would let a flood of TLS handshakes take the thread from connected clients. */
export const skippedTurnsMax = 16;
/** May be exceeded by one socket read. */
const bytesPerTurn = 1024 * 1024;
/** The fixed cost of a frame, in bytes of that budget. */
const bytesPerFrame = 256;
/** Readers without an owner queue together. Owners are integers. */
const noOwner = Infinity;

export interface WaitingReader {
  resumeReading(): void;
}

/** Counts the connections of all ports that share the event loop. */
type Arrivals = { readonly acceptedCount: number };

export class ReadScheduler {
  readonly #clock: Pick<Clock, 'soon'>;
  /** Counted since the queue was last served, not per turn: detecting turns would cost each one a callback. */
  #requestCount = 0;
  #bytes = 0;
  #mayRead = true;
  #isServing = false;
  readonly #queue = new FairQueue<WaitingReader>();
  readonly #arrivals: Arrivals | undefined;
  /** As of the previous turn, while the budget is spent. */
  #acceptedCount = 0;
  #skippedTurns = 0;

  constructor(clock: Pick<Clock, 'soon'>, arrivals?: Arrivals) {
    this.#arrivals = arrivals;
    this.#clock = clock;
  }

  /** True while budget is left. */
  get mayRead(): boolean {
    return this.#mayRead;
  }

  /** Queues `reader`. Call only while `mayRead` is false, or the queue would never be served. */
  wait(reader: WaitingReader, owner?: Party): void {
    this.#queue.add(owner?.database ?? noOwner, reader, owner?.user);
  }

  onRequest(count = 1): void {
    this.#requestCount += count;
    if (this.#requestCount >= requestsPerTurn) this.#onBudgetSpent();
  }

  /** Also called per HTTP/1.1 body chunk. */
  onFrame(): void {
    this.onBytes(bytesPerFrame);
  }

  onBytes(count: number): void {
    this.#bytes += count;
    if (this.#bytes >= bytesPerTurn) this.#onBudgetSpent();
  }

  #onBudgetSpent(): void {
    if (!this.#mayRead) return;
    this.#mayRead = false;
    this.#noteArrivals();
    // A callback scheduled during socket reads would run in the same turn, before timers, so defer it twice.
    this.#clock.soon(this.#isServing ? this.#serve : this.#serveInNextTurn);
  }

  readonly #serveInNextTurn = (): void => {
    this.#clock.soon(this.#serve);
  };

  /** Returns whether a connection was accepted since the last call. */
  #noteArrivals(): boolean {
    const before = this.#acceptedCount;
    this.#acceptedCount = this.#arrivals?.acceptedCount ?? 0;
    return this.#acceptedCount > before;
  }

  readonly #serve = (): void => {
    if (this.#noteArrivals() && this.#skippedTurns < skippedTurnsMax) {
      this.#skippedTurns += 1;
      this.#serveInNextTurn();
      return;
    }
    this.#skippedTurns = 0;
    this.#requestCount = 0;
    this.#bytes = 0;
    this.#mayRead = true;
    this.#isServing = true;
    this.#queue.run(1, (reader) => {
      const before = this.#spent;
      reader.resumeReading();
      return this.#spent - before;
    });
    this.#isServing = false;
  };

  /** The part of the budget that is spent. Exact, because both limits are powers of two. */
  get #spent(): number {
    return Math.max(this.#requestCount / requestsPerTurn, this.#bytes / bytesPerTurn);
  }
}
