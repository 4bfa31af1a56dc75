/**
 * Shares out the turns of the event loop among the connections of a port. A thousand requests that arrive together would else be begun
 * in one turn, and timers, peers and the log would wait for all of them.
 *
 * A connection on which something arrives when a turn has had its share waits in line, and so does one that has begun a whole share by
 * itself. Only requests count: streams pace their own messages.
 */
import type { Clock } from '../../base/clock.ts';

/**
 * About 2 ms of work. A connection is interrupted only after so many of its own, so a turn begins less than twice as many. With fewer, a
 * crowd of connections that each need several turns makes the line long for everybody (test/cluster/bad-http-crowds.test.ts).
 */
export const requestsPerTurn = 128;

export interface WaitingReader {
  /** Its turn has come. */
  readOn(): void;
}

export class ReadTurns {
  readonly #clock: Pick<Clock, 'soon'>;
  /** Since the line was last served. Not of one turn: to tell turns apart would cost each of them a callback. */
  #requestCount = 0;
  readonly #line = new Set<WaitingReader>();

  constructor(clock: Pick<Clock, 'soon'>) {
    this.#clock = clock;
  }

  /** This turn has not had its share. */
  get mayRead(): boolean {
    return this.#requestCount < requestsPerTurn;
  }

  /** Puts `reader` at the end of the line. Only while nothing may be read: else nobody would serve the line. */
  wait(reader: WaitingReader): void {
    this.#line.add(reader);
  }

  onRequest(): void {
    this.#requestCount += 1;
    if (this.#requestCount === requestsPerTurn) this.#clock.soon(this.#serve);
  }

  readonly #serve = (): void => {
    this.#requestCount = 0;
    for (const reader of this.#line) {
      if (!this.mayRead) return;
      this.#line.delete(reader);
      reader.readOn();
    }
  };
}
