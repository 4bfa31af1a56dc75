/** Timeouts that tell a slow peer from a dead one. */
import type { Clock, Timer } from './clock.ts';

/** A timeout is this many timers in a row, so a stall of this process, however long, uses up only one of them. */
const parts = 4;

/** Calls `onTimeout` once this process has run for `timeoutMs`. To measure lack of progress, start it anew at each step. */
export function startTimeout(clock: Clock, timeoutMs: number, onTimeout: () => void): Timer {
  let partsLeft = parts;
  let isCancelled = false;
  const expire = (): void => {
    if (!isCancelled) onTimeout();
  };
  const onPart = (): void => {
    partsLeft -= 1;
    if (partsLeft > 0) timer = clock.after(timeoutMs / parts, onPart);
    // After a stall, timers fire before I/O, so let a waiting response be read first.
    else clock.soon(expire);
  };
  let timer = clock.after(timeoutMs / parts, onPart);
  return {
    cancel: () => {
      isCancelled = true;
      timer.cancel();
    },
  };
}

/** A client may be reading only the other streams of its connection. */
const stallPeriodsMax = 20;

/** Calls `onStall` after the first period of `stallMs` at whose end the client is not reading, or after the last. */
export function afterStall(
  clock: Clock,
  stallMs: number,
  client: { readonly isReading?: boolean | undefined },
  onStall: () => void,
): Timer {
  let periods = 0;
  const check = (): void => {
    periods += 1;
    if (client.isReading === true && periods < stallPeriodsMax) timer = clock.after(stallMs, check);
    else onStall();
  };
  let timer = clock.after(stallMs, check);
  return { cancel: () => timer.cancel() };
}

/** A timeout grows to adapt to a slow link, and shrinks again by `halvingMs`. */
const grownMsMax = 30_000;
const halvingMs = 60_000;
const keysMax = 1024;

/** A timeout for each key, such as an address. It doubles when it expires, and halves with each minute in which it does not. */
export class GrowingTimeouts {
  readonly #clock: Clock;
  /** In the order of their last expiry. */
  readonly #grown = new Map<string, { readonly ms: number; readonly at: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get(key: string, leastMs: number): number {
    const grown = this.#grown.get(key);
    if (grown === undefined) return leastMs;
    const halvings = Math.floor((this.#clock.monotonic() - grown.at) / halvingMs);
    return Math.max(leastMs, grown.ms / 2 ** halvings);
  }

  /** Takes the timeout that expired, so that concurrent attempts double it only once. */
  grow(key: string, expiredMs: number): void {
    const ms = this.get(key, Math.min(2 * expiredMs, grownMsMax));
    this.#grown.delete(key);
    const [oldest] = this.#grown.keys();
    if (oldest !== undefined && this.#grown.size >= keysMax) this.#grown.delete(oldest);
    this.#grown.set(key, { ms, at: this.#clock.monotonic() });
  }

  reset(key: string): void {
    this.#grown.delete(key);
  }
}
