/** The members of `Deno` that the module and the global share, beside the class `Kv`. */
import { deno } from '../internal/deno-runtime.ts';
import { KvU64 as OwnKvU64 } from '../kv-u64.ts';
import { cronWith } from './cron.ts';
import type { Cron } from './cron.ts';
import { Kv } from './kv.ts';
import { openClient } from './open.ts';
import type { OpenOptions, U64 } from './types.ts';
import { hasDefaultDatabase, requireVariable } from './variables.ts';

/**
 * Opens a node's URL, `:memory:`, or the directory of an embedded database. Without a path, it opens
 * `DENO_KV_DEFAULT_PATH`, and fails if that variable is not set. The options are those of `@deno/kv`.
 */
export function openKv(path: string | undefined, options: OpenOptions | undefined): Promise<Kv>;
export function openKv(path?: string): Promise<Kv>;
export async function openKv(path?: string, options?: OpenOptions): Promise<Kv> {
  return new Kv(await openClient(path, options));
}

/** An unsigned 64-bit integer, the value type of `sum`, `min` and `max`. */
export type KvU64 = U64;
/** In Deno, this is Deno's class, because reads return that class there. */
export const KvU64: new (value: bigint) => KvU64 = deno?.KvU64 ?? OwnKvU64;

/** Runs a job on a schedule, once across all instances that use the database of `openKv()`. */
export const cron: Cron = cronWith({ open: openForCron, env: requireVariable });

async function openForCron(): ReturnType<typeof openClient> {
  if (hasDefaultDatabase()) return await openClient();
  throw new TypeError(
    "cron needs a database: set DENO_KV_DEFAULT_PATH to a node's URL, or for tests to :memory:",
  );
}
