/**
 * Runs the cases in Node with Kvorum's client: `node kvorum-main.js --target http://127.0.0.1:4513`, or `--target
 * ./data` for an embedded node.
 */
import { KvU64, openKv } from '../../../client/index.ts';
import type { ClientKv } from './case.ts';
import { runProgram } from './case-runner.ts';

await runProgram({
  client: 'kvorum',
  open: async (path, token) => {
    if (!/^https?:/.test(path)) return (await openKv({ path })) as unknown as ClientKv;
    const { DENO_KV_ACCESS_TOKEN: own = '' } = process.env; // oxlint-disable-line node/no-process-env -- the test passes the token this way
    return (await openKv({
      endpoints: path.split(','),
      token: token ?? own,
    })) as unknown as ClientKv;
  },
  u64: (value) => new KvU64(value),
  isU64: (value) => value instanceof KvU64,
});
