/** Runs the cases in Node with `@deno/kv`: `node npm-main.js --target :memory:`. */
import { KvU64, openKv } from '@deno/kv';
import type { ClientKv } from './case.ts';
import { runProgram } from './case-runner.ts';

process.on('unhandledRejection', (error) => {
  // Closing a SQLite database with an open watch causes an unhandled rejection. Any other one is fatal.
  if (!(error instanceof Error && error.message.startsWith('watch not found'))) throw error;
});

await runProgram({
  client: 'npm',
  open: async (path, token) =>
    (await openKv(path, token === undefined ? {} : { accessToken: token })) as ClientKv,
  u64: (value) => new KvU64(value),
  isU64: (value) => value instanceof KvU64,
});
// The SQLite of @deno/kv keeps the process alive once a watch has been opened.
process.exit(0);
