/** What `kvorum` and `kvorum/web` both export. */
export { AtomicOperation } from './atomic-operation.ts';
export { BadResource, OutcomeUnknownError, UnreadableChangeError } from './errors.ts';
export type { KvIndex, KvIndexOptions } from './indexes.ts';
export { Kv } from './kv.ts';
export { KvListIterator } from './list-iterator.ts';
export { KvU64 } from './kv-u64.ts';
export { KvQueue } from './queue.ts';
export type { KvDeadLetter, KvLeasedMessage, KvQueuedMessage } from './queue-requests.ts';
export type { KvReceivedMessage } from './queue.ts';
export type { KvMessage, KvQueueHandler } from './queue-listener.ts';
export type { KvCronSchedule } from './internal/cron-object.ts';
export type { KvRunResult, KvSchedule, KvScheduleOptions, KvScheduleRun } from './schedules.ts';
export type { KvTransaction } from './transaction/transaction.ts';
export type { KvConnection, KvConnectionState } from './core/connection.ts';
export type { KvCurrentUser, KvUserStatus } from './core/current-user.ts';
export type { KvCachedTokenFunction, KvTokenFunction } from './core/token-function.ts';
export type { KvUserState } from './core/token-state.ts';
export { KvorumCallError } from './core/errors.ts';
export type {
  AtomicCheck,
  KvBlobSource,
  KvBlobStreamEntry,
  KvBounds,
  KvBytes,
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
  KvDetailedEntry,
  KvEntry,
  KvEntryMaybe,
  KvEnqueueOptions,
  KvEnqueueResult,
  KvExpiry,
  KvKey,
  KvKeyEntry,
  KvKeyPart,
  KvListOptions,
  KvListPage,
  KvListSelector,
  KvListenOptions,
  KvMutation,
  KvReadOptions,
  KvReceiveOptions,
  KvSetOptions,
  KvStream,
  KvTransactionListOptions,
  KvTransactionOptions,
  KvTransactionReadOptions,
  KvUser,
  KvWatchListOptions,
  KvWatchOptions,
} from './types.ts';
