/**
 * Paces live lists by their cost, so that writers keep most of the node. After an update, a group of equal lists pauses
 * for several times what the update has cost. The pause grows with the number of groups that pause, so that all busy
 * groups together take about as much time as one. A change of a quiet list is not delayed.
 *
 * That is the pause of a busy node. It shrinks while the main thread has time to spare, down to `leastPauseOf`.
 *
 * A database's backend has such a budget, and its users divide another one evenly (U-4).
 */
import { limits } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { laneKeyOf } from '../../base/fair-queue.ts';

/** The pause for each part of an update, in milliseconds. A read counts as `messagesPerRead` messages. */
const pauseMs = { message: 0.5, entry: 0.1, byte: 1 / 16_384 };
const messagesPerRead = 2;

/** The main thread counts as busy above this share of a sample's time. The rest is headroom, which keeps writes prompt. */
const busyShareMin = 0.6;
const sampleMs = 250;
/** The part of a pause that is taken. Each busy sample multiplies it, and it fades in idle samples. */
const pressure = { first: 1 / 8, growth: 4, halfLifeMs: 1000 };

const manyReaders = { readersMin: 16, pauseMsPerReader: 1 };

/** The groups of several users together count as this user. */
export const severalUsers = '';

type Update = { readonly cost: number; readonly readers: number };

export type PageSize = { readonly entries: number; readonly bytes: number };

/** Returns the pause for one message with such a page. */
export function costOfMessage({ entries, bytes }: PageSize): number {
  return pauseMs.message + entries * pauseMs.entry + bytes * pauseMs.byte;
}

export function costOfUpdate(size: PageSize, messages: number): number {
  return (messagesPerRead + messages) * costOfMessage(size);
}

/** Many readers may all be in one process, which then has no time for its writes. The node cannot see that load. */
function leastPauseOf(readers: number): number {
  return Math.max(0, readers - manyReaders.readersMin) * manyReaders.pauseMsPerReader;
}

export class ListPace {
  readonly #clock: Clock;
  /** By `laneKeyOf`, then by user. Nothing in it is empty. */
  readonly #lanes = new Map<number, Map<string | undefined, Set<Timer>>>();

  readonly #activeMs: (() => number) | undefined;
  #sample: { readonly at: number; readonly activeMs: number; readonly pressure: number };

  /** `activeMs` returns the total time that the main thread has worked. Without it, the node always counts as busy. */
  constructor(clock: Clock, activeMs?: () => number) {
    this.#clock = clock;
    this.#activeMs = activeMs;
    this.#sample = { at: clock.monotonic(), activeMs: activeMs?.() ?? 0, pressure: 0 };
  }

  /** Calls `onEnd` after the pause that the update has earned. */
  pause(
    database: number,
    user: string | undefined,
    { cost, readers }: Update,
    onEnd: () => void,
  ): Timer {
    const key = laneKeyOf(database, user);
    const users = this.#lanes.get(key) ?? new Map<string | undefined, Set<Timer>>();
    const pauses = users.get(user) ?? new Set();
    this.#lanes.set(key, users.set(user, pauses));
    const ownMs = cost * (pauses.size + 1);
    // A user always waits for the user's own lists, however many there are.
    const leastMs = user === undefined || user === severalUsers ? 0 : ownMs;
    const delayMs = Math.max(leastMs, Math.min(ownMs * users.size, limits.liveListPauseMsMax));
    const takenMs = Math.max(
      delayMs * this.#measurePressure(),
      Math.min(delayMs, leastPauseOf(readers)),
    );
    const cancel = (): void => {
      timer.cancel();
      if (!pauses.delete(timer) || pauses.size > 0) return;
      users.delete(user);
      if (users.size === 0) this.#lanes.delete(key);
    };
    const timer = this.#clock.after(Math.ceil(takenMs), () => {
      cancel();
      onEnd();
    });
    pauses.add(timer);
    return { cancel };
  }

  #measurePressure(): number {
    if (this.#activeMs === undefined) return 1;
    const last = this.#sample;
    const at = this.#clock.monotonic();
    if (at < last.at + sampleMs) return last.pressure;
    const activeMs = this.#activeMs();
    const next =
      activeMs - last.activeMs > busyShareMin * (at - last.at)
        ? Math.min(1, Math.max(pressure.first, last.pressure * pressure.growth))
        : last.pressure / 2 ** ((at - last.at) / pressure.halfLifeMs);
    this.#sample = { at, activeMs, pressure: next };
    return next;
  }
}
