/**
 * DNS lookups for connection attempts that can time out. getaddrinfo cannot be cancelled, and occupies one of the few
 * threads that disk I/O also needs. So concurrent lookups of a name are shared, and a result that arrives after all
 * callers gave up goes to the next one: a slow resolver then only delays the connection.
 */
import { lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { nextTick } from '../../base/system.ts';
import { startTimeout } from '../../base/timeouts.ts';

type Callback = Parameters<LookupFunction>[2];
type LookupResult = Parameters<Callback>;
type Waiter = { readonly callback: Callback; readonly signal: AbortSignal };

/** How long a caller waits for the resolver if it can use the last address instead. */
const resolverWaitMs = 200;
const namesMax = 1024;

export class NameLookups {
  readonly #lookup: LookupFunction;
  readonly #waiters = new Map<string, Set<Waiter>>();
  /** The last success of each lookup, oldest first. `isLate`: all its callers had aborted, and none has used it since. */
  readonly #last = new Map<string, { readonly result: LookupResult; isLate: boolean }>();

  constructor(resolve: LookupFunction = lookup) {
    this.#lookup = resolve;
  }

  /** Returns the `lookup` option for a connection attempt that `signal` aborts. */
  for(signal: AbortSignal): LookupFunction {
    return (name, options, callback) => {
      const key = keyOf(name, options);
      const last = this.#last.get(key);
      if (last?.isLate === true) {
        last.isLate = false;
        const { result } = last;
        nextTick(() => callback(...result));
        return;
      }
      const others = this.#waiters.get(key);
      if (others !== undefined) {
        // The resolver may hang for any number of attempts.
        for (const other of others) if (other.signal.aborted) others.delete(other);
        others.add({ callback, signal });
        return;
      }
      const all = new Set([{ callback, signal }]);
      this.#waiters.set(key, all);
      this.#lookup(name, options, (...result) => {
        this.#waiters.delete(key);
        const isLate = [...all].every((waiter) => waiter.signal.aborted);
        if (result[0] === null) this.#remember(key, result, isLate);
        for (const waiter of all) waiter.callback(...result);
      });
    };
  }

  /** Like `for`, but gives the name's last address if the resolver fails or is slow. The caller must check who responds there. */
  orLastAddress(signal: AbortSignal, clock: Clock): LookupFunction {
    return (name, options, callback) => {
      const last = this.#last.get(keyOf(name, options))?.result;
      if (last === undefined) {
        this.for(signal)(name, options, callback);
        return;
      }
      const waiting = new AbortController();
      const finish = (result: LookupResult): void => {
        if (waiting.signal.aborted) return;
        waiting.abort();
        timeout.cancel();
        callback(...result);
      };
      const timeout = startTimeout(clock, resolverWaitMs, () => finish(last));
      this.for(waiting.signal)(name, options, (...result) => {
        finish(result[0] === null ? result : last);
      });
    };
  }

  #remember(key: string, result: LookupResult, isLate: boolean): void {
    this.#last.delete(key);
    const [oldest] = this.#last.keys();
    if (oldest !== undefined && this.#last.size >= namesMax) this.#last.delete(oldest);
    this.#last.set(key, { result, isLate });
  }
}

function keyOf(name: string, { family, hints, all }: Parameters<LookupFunction>[1]): string {
  return `${name} ${family} ${hints} ${all}`;
}
