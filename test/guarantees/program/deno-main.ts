/** The workload in unmodified Deno, which opens one URL. */
import process from 'node:process';
import type { Kv } from '../../../client/index.ts';
import { denoDriver } from './kv-driver.ts';
import { runWorkload } from './workload.ts';

await runWorkload(JSON.parse(Deno.args[0] ?? ''), async ([url], token) => {
  // `Deno.openKv` reads its token only there.
  process.env['DENO_KV_ACCESS_TOKEN'] = String(token);
  return denoDriver((await Deno.openKv(url)) as unknown as Kv);
});
