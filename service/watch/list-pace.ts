/**
 * Paces live lists by their cost, so that writers keep most of the node. After an update, a group of equal lists pauses
 * for several times what the update has cost. The pause grows with the number of groups that pause, so that all busy
 * groups together take about as much time as one. A change of a quiet list is not delayed.
 */
import { limits } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';

/** The pause for each part of an update, in milliseconds. A read counts as `messagesPerRead` messages. */
const pauseMs = { message: 0.5, entry: 0.1, byte: 1 / 16_384 };
const messagesPerRead = 2;

export type PageSize = { readonly entries: number; readonly bytes: number };

/** Returns the pause for one message with such a page. */
export function costOfMessage({ entries, bytes }: PageSize): number {
  return pauseMs.message + entries * pauseMs.entry + bytes * pauseMs.byte;
}

export function costOfUpdate(size: PageSize, messages: number): number {
  return (messagesPerRead + messages) * costOfMessage(size);
}

export class ListPace {
  readonly #clock: Clock;
  /** By database, so that the lists of one database do not slow those of another. No set is empty. */
  readonly #pauses = new Map<number, Set<Timer>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Calls `onEnd` after the pause that `cost` has earned. */
  pause(database: number, cost: number, onEnd: () => void): Timer {
    const pauses = this.#pauses.get(database) ?? new Set();
    const delayMs = Math.min(Math.ceil(cost * (pauses.size + 1)), limits.liveListPauseMsMax);
    const cancel = (): void => {
      timer.cancel();
      if (pauses.delete(timer) && pauses.size === 0) this.#pauses.delete(database);
    };
    const timer = this.#clock.after(delayMs, () => {
      cancel();
      onEnd();
    });
    this.#pauses.set(database, pauses.add(timer));
    return { cancel };
  }
}
