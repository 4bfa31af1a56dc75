/** The failover workload in Deno: `deno run -A --unstable-kv deno-main.ts URL`. */
import process from 'node:process';
import { operationKinds } from './operation.ts';
import { runWorkload } from './workload.ts';

await runWorkload({
  client: 'deno',
  open: async () => await Deno.openKv(process.argv[2]),
  // Deno rejects enqueue over KV Connect on the client side.
  kinds: operationKinds.filter((kind) => kind !== 'enqueue'),
});
process.exit(0);
