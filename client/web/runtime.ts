/** What a `Kv` takes from a runtime that has only the web's APIs. */
import { deserializeOrThrow, serialize, viewTypes } from '../../api/values/index.ts';
import { asMonotonicMs, asWallMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { toObject } from '../../base/realms.ts';
import type { ValueCodec } from '../internal/values.ts';

/** A longer timer would fire at once. */
const delayMsMax = 2 ** 31 - 1;

export const clock: Clock = {
  monotonic: () => asMonotonicMs(performance.now()),
  wall: () => asWallMs(Date.now()),
  after(delayMs, callback) {
    const timer = setTimeout(callback, Math.min(Math.ceil(delayMs), delayMsMax));
    return { cancel: () => clearTimeout(timer) };
  },
  soon(callback) {
    const { document }: { readonly document?: { readonly hidden?: boolean } } =
      toObject(globalThis);
    // A hidden tab delays timers by up to a minute, but not messages.
    if (document?.hidden === true && 'MessageChannel' in globalThis) {
      const { port1, port2 } = new MessageChannel();
      port1.addEventListener('message', () => {
        port1.close();
        callback();
      });
      port1.start();
      port2.postMessage(0, []);
    } else setTimeout(callback);
  },
};

export const random: Random = { next: () => Math.random() };

/** Refuses to write what this or another runtime could not read. */
export const codec: ValueCodec = {
  serialize(value) {
    const bytes = serialize(value, viewTypes);
    deserializeOrThrow(bytes);
    return bytes;
  },
  deserialize: deserializeOrThrow,
};

/** In workerd, a promise belongs to the request that created it. */
export const isolatesRequests = 'WebSocketPair' in globalThis;

type Events = { setMaxListeners(count: number, signal: AbortSignal): void };
const runtime: { process?: { getBuiltinModule?(name: 'events'): Events | undefined } } = globalThis;

/** Node.js 20 warns of a leak from the eleventh listener on. */
export function shareSignal(signal: AbortSignal): void {
  try {
    runtime.process?.getBuiltinModule?.('events')?.setMaxListeners(0, signal);
  } catch {
    // An imitation of Node.js that has no such limit.
  }
}
