/** The failover workload in Node with `@deno/kv`: `node npm-main.js URL`. */
import process from 'node:process';
import { openKv } from '@deno/kv';
import { operationKinds } from './operation.ts';
import { runWorkload, reportUnhandled } from './workload.ts';

// A broken watch connection causes an unhandled rejection, which would otherwise end the process.
process.on('unhandledRejection', reportUnhandled);

await runWorkload({
  client: 'npm',
  open: async () => await openKv(process.argv[2]),
  kinds: operationKinds,
});
process.exit(0);
