/** What a `Kv` takes from a runtime that has only the web's APIs. */
import { deserializeOrThrow, serializeOwnBytes } from '../../api/values/index.ts';
import { afterMessage, builtIn, realMonotonic, realTimers } from '../../base/real-time.ts';
import { asMonotonicMs, asWallMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { toObject } from '../../base/realms.ts';
import type { ValueCodec } from '../internal/values.ts';

/** A longer timer would fire at once. */
const delayMsMax = 2 ** 31 - 1;

/** In workerd, a promise belongs to the request that created it. */
export const isolatesRequests = 'WebSocketPair' in globalThis;

/** Where a test runner may fake the global timers, the runtime has real ones. */
const nodeTimers = isolatesRequests ? undefined : builtIn('timers');
const timers: {
  setTimeout(callback: () => void, delayMs: number): unknown;
  clearTimeout(timer: unknown): void;
} = nodeTimers ? realTimers(nodeTimers) : globalThis;
const hooks = nodeTimers && builtIn('perf_hooks');
const monotonic = hooks ? realMonotonic(hooks.performance) : (): number => performance.now();

export const clock: Clock = {
  monotonic: () => asMonotonicMs(monotonic()),
  wall: () => asWallMs(Date.now()),
  after(delayMs, callback) {
    const timer = timers.setTimeout(callback, Math.min(Math.ceil(delayMs), delayMsMax));
    return { cancel: () => timers.clearTimeout(timer) };
  },
  soon(callback) {
    const { document }: { readonly document?: { readonly hidden?: boolean } } =
      toObject(globalThis);
    // A hidden tab delays timers by up to a minute, but not messages.
    if (document?.hidden === true && 'MessageChannel' in globalThis) afterMessage(callback);
    else timers.setTimeout(callback, 0);
  },
};

export const random: Random = { next: () => Math.random() };

/** Refuses to write what this or another runtime could not read. */
export const codec: ValueCodec = {
  serialize(value) {
    const bytes = serializeOwnBytes(value);
    deserializeOrThrow(bytes);
    return bytes;
  },
  deserialize: deserializeOrThrow,
};

/** A browser's pages and its workers of every kind have a `location`. */
export function isBrowser(): boolean {
  const { location }: { readonly location?: object } = toObject(globalThis);
  // Libraries define a `location` in workerd too.
  return Boolean(location) && !isolatesRequests;
}
