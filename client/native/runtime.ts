/** What a `Kv` takes from Node.js, Deno or Bun. */
import { deserializeOrThrow, serializeOwnBytes } from '../../api/values/index.ts';
import { nextTick, SystemRandom } from '../../base/system.ts';
import { awaitingConsumers } from '../consumer-thread/client.ts';
import type { CallsDeps } from '../internal/calls.ts';
import { deno } from '../internal/deno-runtime.ts';
import { sessionSender } from '../internal/session-sender.ts';
import { callerContext } from '../transaction/caller-context.ts';
import { deserializeV8, toBuffer } from './v8-reader.ts';
import { serializeV8 } from './v8-writer.ts';

declare const navigator: { readonly userAgent?: string } | undefined;

const userAgent = typeof navigator === 'undefined' ? '' : (navigator.userAgent ?? '');

/** workerd has the modules of Node.js, but many of their functions only throw. */
export function requireSupportedRuntime(): void {
  if (userAgent !== 'Cloudflare-Workers') return;
  throw new TypeError(
    "'kvorum' needs Node.js, Deno or Bun; in workerd, import openKv from 'kvorum/web', and give it a node's URL",
  );
}

/** An older Deno lacks parts of `node:net` that the transport uses. */
export function requireSockets(denoVersion = deno?.version.deno): void {
  if (!/^(?:1|2\.[0-7])\./.test(denoVersion ?? '')) return;
  throw new TypeError(
    `kvorum needs Deno 2.8 or later to reach a cluster, and this is ${denoVersion}: run \`deno upgrade\``,
  );
}

export const nativeRuntime: Pick<CallsDeps, 'callerContext' | 'codec' | 'random' | 'sender'> = {
  callerContext,
  // Bun's engine is not V8.
  codec:
    'Bun' in globalThis
      ? {
          serialize: serializeOwnBytes,
          deserialize: (bytes) => deserializeOrThrow(bytes, toBuffer),
        }
      : { serialize: serializeV8, deserialize: deserializeV8 },
  random: new SystemRandom(),
  sender: (calls) => awaitingConsumers(sessionSender(calls, nextTick)),
};
