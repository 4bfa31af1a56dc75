/** With real-time.ts, the only code that uses the real clock and real randomness (T-1). */
import { performance } from 'node:perf_hooks';
import * as timers from 'node:timers';
import { asMonotonicMs, asWallMs } from './brand.ts';
import type { MonotonicMs, WallMs } from './brand.ts';
import type { Clock, Timer } from './clock.ts';
import type { Random } from './random.ts';
import {
  afterMessage,
  isFakeTimer,
  microtask,
  realMonotonic,
  realTimers,
  realWall,
} from './real-time.ts';

/** The longest delay that setTimeout accepts; a longer one fires at once. */
const delayMsMax = 2 ** 31 - 1;
const { clearTimeout, setTimeout } = realTimers(timers);
const setImmediate: (callback: () => void) => unknown = isFakeTimer(timers.setImmediate)
  ? substituteImmediate()
  : timers.setImmediate;
const monotonic = realMonotonic(performance);
const wall = realWall();

/** Replaces `process.nextTick`, which Jest fakes. */
export const nextTick: (task: () => void) => void =
  // oxlint-disable-next-line typescript/unbound-method -- only inspected
  process.nextTick.name === 'nextTick' && !isFakeTimer(process.nextTick)
    ? process.nextTick.bind(process)
    : microtask;

/** The callbacks of a turn share one message, which keeps their order. */
function substituteImmediate(): (callback: () => void) => void {
  const waiting: (() => void)[] = [];
  return (callback) => {
    if (waiting.push(callback) === 1)
      afterMessage(() => waiting.splice(0).forEach((due) => microtask(due)));
  };
}

export class SystemClock implements Clock {
  readonly #isBackground: boolean;

  /** With `isBackground`, this clock's timers do not keep the process alive. */
  constructor({ isBackground = false }: { readonly isBackground?: boolean } = {}) {
    this.#isBackground = isBackground;
  }

  monotonic(): MonotonicMs {
    return asMonotonicMs(performance.now());
  }

  wall(): WallMs {
    return asWallMs(Date.now());
  }

  after(delayMs: number, callback: () => void): Timer {
    // setTimeout truncates fractions and would fire early.
    const timer = setTimeout(callback, Math.min(Math.ceil(delayMs), delayMsMax));
    if (this.#isBackground) timer.unref();
    return {
      cancel: () => {
        clearTimeout(timer);
      },
    };
  }

  soon(callback: () => void, isUrgent = false): void {
    if (isUrgent) microtask(callback);
    else setImmediate(callback);
  }
}

/** The background clock of `openKv`. It ignores a fake `Date` or `performance`, whose jumps would fail calls in flight. */
export class ClientClock extends SystemClock {
  constructor() {
    super({ isBackground: true });
  }

  override monotonic(): MonotonicMs {
    return asMonotonicMs(monotonic());
  }

  override wall(): WallMs {
    return asWallMs(wall());
  }

  /** The wall time that the program sees, which may be fake. A fake can return anything. */
  readonly date = (): WallMs => asWallMs(Math.max(0, Math.floor(Date.now()) || 0));
}

/** Keeps the process alive while it awaits work whose timers and sockets are all unref'd. */
export class ProcessHold {
  #awaitedCount = 0;
  /** Between calls it is only unref'd, because a new timer would slow each embedded get. */
  #timer: ReturnType<typeof setTimeout> | undefined;
  #clearsTimer = false;
  readonly #renew = (): void => {
    this.#timer = setTimeout(this.#renew, delayMsMax);
    if (this.#awaitedCount === 0) this.#timer.unref();
  };

  /** Leaves no timer behind, which Deno's tests would report as a leak after a close. */
  async until<T>(work: Promise<T>): Promise<T> {
    this.take();
    try {
      return await work;
    } finally {
      this.#clearsTimer = true;
      this.release();
    }
  }

  /** Each `take` must be paired with one `release`. */
  take(): void {
    this.#awaitedCount += 1;
    if (this.#timer === undefined) this.#renew();
    else if (this.#awaitedCount === 1) this.#timer.ref();
  }

  release(): void {
    this.#awaitedCount -= 1;
    if (this.#awaitedCount > 0) return;
    this.#timer?.unref();
    if (!this.#clearsTimer) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#clearsTimer = false;
  }
}

export class SystemRandom implements Random {
  next(): number {
    return Math.random();
  }
}

/** Returns the total time that this thread has worked. */
export function activeMs(): number {
  return performance.eventLoopUtilization().active;
}
