/** Like ../kvorum-main.ts, with the shipped file of `kvorum/web`. */
import type * as Web from '../../../../client/web.ts';
import { runProgram } from '../case-runner.ts';
import type { ClientKv } from '../case.ts';

const { KvU64, openKv } = (await import(import.meta.resolve('kvorum/web'))) as typeof Web;
const { DENO_KV_ACCESS_TOKEN: own = '' } = process.env; // oxlint-disable-line node/no-process-env -- the test passes the token this way

await runProgram({
  client: 'kvorum',
  open: async (endpoints, token = own) =>
    (await openKv({ endpoints, token })) as unknown as ClientKv,
  u64: (value) => new KvU64(value),
  isU64: (value) => value instanceof KvU64,
});
