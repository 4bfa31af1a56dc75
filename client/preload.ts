/**
 * Gives an unmodified program Deno's API, with queues, failover and exactly-once writes.
 * In Deno, `--preload ./node_modules/kvorum/dist/client/preload.js` opens the URLs of a Kvorum cluster through this client.
 * `node --import kvorum/preload` and `bun --preload kvorum/preload` define `kvorum/deno-kv` on a global `Deno`.
 */
import { asDenoKv as asOwnKv, defineGlobal } from './deno-kv/global.ts';
import { deno } from './internal/deno-runtime.ts';
import type { Kv } from './kv.ts';
import { denoAdapter } from './preload/deno-adapter.ts';
import { install, requireDenoKv } from './preload/install.ts';

/** `Deno.Kv`, in a program that has Deno's types. */
type DenoKv = typeof globalThis extends { Deno: { openKv: () => Promise<infer T> } } ? T : object;

let adapt = asOwnKv;
if (deno === undefined) defineGlobal();
else {
  const runtime = requireDenoKv('kvorum/preload');
  adapt = denoAdapter(runtime);
  // Deno's own client waits out an outage, and its API has no way to set a time limit.
  install(runtime, { entry: import.meta.url, adapt, timeoutMs: Infinity });
}

/** Returns a `Deno.Kv` that is backed by `kv` and closes it, for example to give a library an embedded database. */
export function asDenoKv(kv: Kv): DenoKv {
  return adapt(kv);
}
