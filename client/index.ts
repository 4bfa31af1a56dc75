/**
 * The package's main export, `import { openKv } from 'kvorum'`: the API, types and errors of `Deno.Kv`, with
 * extensions. `internal/` validates, serializes and batches calls; `core/` handles retries and sessions.
 * Both run anywhere: `openKv` passes them the sockets of `transport/` and the V8 codec of `native/`.
 *
 * Input that Deno rejects is rejected here at the same point, with the same error class and message. The client caches
 * nothing, and does not retry a commit whose checks failed: both depend on what the program intends.
 */
/// <reference types="node" preserve="true" />
export { AtomicOperation } from './atomic-operation.ts';
export { BadResource, OutcomeUnknownError, UnreadableChangeError } from './errors.ts';
export { Kv } from './kv.ts';
export { KvListIterator } from './list-iterator.ts';
export { KvU64 } from './kv-u64.ts';
export { KvQueue } from './queue.ts';
export type {
  KvDeadLetter,
  KvLeasedMessage,
  KvQueuedMessage,
  KvReceiveOptions,
} from './queue-requests.ts';
export type { KvReceivedMessage } from './queue.ts';
export type { KvMessage, KvQueueHandler } from './queue-listener.ts';
export type { KvSchedule, KvScheduleOptions } from './schedules.ts';
export { openKv } from './open-kv.ts';
export type { KvTarget, OpenKvOptions, OpenPathOptions } from './target.ts';
export { KvorumCallError } from './core/errors.ts';
export type {
  AtomicCheck,
  KvBlobSource,
  KvBlobStreamEntry,
  KvCallOptions,
  KvChange,
  KvChangesEvent,
  KvChangesOptions,
  KvCommitError,
  KvCommitOptions,
  KvCommitResult,
  KvConsistencyLevel,
  KvCounter,
  KvCounterValue,
  KvCountOptions,
  KvDeletedRange,
  KvEntry,
  KvEntryMaybe,
  KvEnqueueOptions,
  KvEnqueueResult,
  KvExpiry,
  KvKey,
  KvKeyEntry,
  KvKeyPart,
  KvListOptions,
  KvListSelector,
  KvListenOptions,
  KvMutation,
  KvReadOptions,
  KvSetOptions,
  KvWatchOptions,
} from './types.ts';
