/**
 * Exactly Deno's API for KV and cron, in Node.js, Bun and Deno: `import { openKv } from 'kvorum/deno-kv'`.
 * It has none of Kvorum's extensions, and ignores the options that Deno ignores.
 */
/// <reference types="node" preserve="true" />
export { AtomicOperation } from './deno-kv/atomic-operation.ts';
export { cron, KvU64, openKv } from './deno-kv/members.ts';
export { Kv } from './deno-kv/kv.ts';
export { KvListIterator } from './deno-kv/list-iterator.ts';
export type { CronSchedule } from './deno-kv/cron.ts';
export type {
  AtomicCheck,
  CronScheduleExpression,
  KvCommitError,
  KvCommitResult,
  KvConsistencyLevel,
  KvEntry,
  KvEntryMaybe,
  KvKey,
  KvKeyPart,
  KvListOptions,
  KvListSelector,
  KvMutation,
} from './deno-kv/types.ts';
