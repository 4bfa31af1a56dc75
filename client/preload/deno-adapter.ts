import { Kv as StrictKv } from '../deno-kv/kv.ts';
import type { DenoKvApi } from '../internal/deno-runtime.ts';
import type { Kv } from '../kv.ts';
import { standInsFor } from './stand-ins.ts';

/** Returns a function that presents a database as an object of Deno's own class. */
export function denoAdapter(runtime: DenoKvApi): (kv: Kv) => StrictKv {
  const toDenoKv = standInsFor(runtime.Kv);
  const standIns = {
    atomic: standInsFor(runtime.AtomicOperation),
    list: standInsFor(runtime.KvListIterator),
  };
  return (kv) => toDenoKv(new StrictKv(kv, standIns));
}
