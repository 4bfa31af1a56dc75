/**
 * Shares out the turns of the event loop among the connections of a port. A thousand requests that arrive together would else be begun
 * in one turn, and timers, peers and the log would wait for all of them.
 *
 * A connection on which something arrives when a turn has had its share waits in line, and then reads all that its socket has. Only
 * requests count: streams pace their own messages.
 */
import type { Clock } from '../../base/clock.ts';

/** About 2 ms of work. A connection is not interrupted, so a turn may exceed this by what one socket holds, 128 KiB at most. */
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

  /** False if nothing is to be read now: then `reader` is in line, and must not ask again before it is called. */
  tryRead(reader: WaitingReader): boolean {
    if (this.#requestCount < requestsPerTurn) return true;
    this.#line.add(reader);
    return false;
  }

  onRequest(): void {
    this.#requestCount += 1;
    if (this.#requestCount === requestsPerTurn) this.#clock.soon(this.#serve);
  }

  readonly #serve = (): void => {
    this.#requestCount = 0;
    for (const reader of this.#line) {
      if (this.#requestCount >= requestsPerTurn) return;
      this.#line.delete(reader);
      reader.readOn();
    }
  };
}
