/**
 * The package's main export, `import { openKv } from 'kvorum'`: the API, types and errors of `Deno.Kv`, with
 * extensions. `internal/` validates, serializes and batches calls; `core/` handles retries and sessions.
 * Both run anywhere: `openKv` passes them the sockets of `transport/` and the V8 codec of `native/`.
 *
 * Input that Deno rejects is rejected here at the same point, with the same error class and message, which advice may
 * follow. The client caches nothing, and does not retry a commit whose checks failed: both depend on what the program intends.
 */
/// <reference types="node" preserve="true" />
export * from './exports.ts';
export { openKv } from './open-kv.ts';
export type { KvTarget, OpenKvOptions, OpenPathOptions } from './target.ts';
