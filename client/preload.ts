/**
 * `deno run --preload ./node_modules/kvorum/dist/client/preload.js app.ts` opens the URLs of a Kvorum cluster through
 * this client, behind exactly Deno's API. That gives an unmodified program queues, failover and exactly-once writes.
 */
import type { Kv } from './kv.ts';
import { install, requireDenoKv } from './preload/install.ts';
import { standInsFor } from './preload/stand-ins.ts';
import { StrictKv } from './preload/strict-kv.ts';

const deno = requireDenoKv('kvorum/preload');
const toDenoKv = standInsFor(deno.Kv);
const standIns = {
  atomic: standInsFor(deno.AtomicOperation),
  list: standInsFor(deno.KvListIterator),
};

/** `Deno.Kv`, in a program that has Deno's types. */
type DenoKv = typeof globalThis extends { Deno: { openKv: () => Promise<infer T> } } ? T : object;

/** Returns a `Deno.Kv` that is backed by `kv` and closes it, for example to give a library an embedded database. */
export function asDenoKv(kv: Kv): DenoKv {
  return toDenoKv(new StrictKv(kv, standIns)) as DenoKv;
}

// Deno's own client waits out an outage, and its API has no way to set a time limit.
install(deno, { entry: import.meta.url, adapt: asDenoKv, timeoutMs: Infinity });
