/** The workload in unmodified Deno, which opens one URL. */
import type { Kv } from '../../../client/index.ts';
import { denoDriver } from './kv-driver.ts';
import { runWorkload } from './workload.ts';

await runWorkload(JSON.parse(Deno.args[0] ?? ''), async ([url]) =>
  denoDriver((await Deno.openKv(url)) as unknown as Kv),
);
