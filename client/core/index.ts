/**
 * The low-level clients for Node.js, which work on encoded keys and values: the portable core, joined to the sockets of
 * `../transport`. Portable code imports the core's files instead of this one.
 *
 * A write fails as "not-applied" only if it was never sent, or the node or gRPC rejected it. A request that was sent
 * and got no response has an unknown outcome, and is resent only if it is idempotent: a read, or a write in a session.
 */
export { AdminClient } from './admin/admin-client.ts';
export type { BackupRequest } from './streams/backup-stream.ts';
export { BlobClient } from './blob-client.ts';
export type { BlobPart } from './blob-client.ts';
export { deadlineError, httpError, isBareRefusal, statusError } from './call-failures.ts';
export { SigningKeyClient } from './admin/signing-key-client.ts';
export { CatalogClient } from './admin/catalog-client.ts';
export type { DatabaseEntry, TokenEntry } from './admin/catalog-client.ts';
export { followChanges } from './streams/changes.ts';
export type { ChangesEvent, KeyRange } from './streams/changes.ts';
export { Channel } from '../transport/channel.ts';
export type { ClientChannel } from './transport.ts';
export { KvorumClient } from '../transport/client.ts';
export type { KvorumClientOptions } from '../transport/client.ts';
export { ClusterClient } from './admin/cluster-client.ts';
export { ClusterPin } from '../transport/cluster-pin.ts';
export {
  decodeAtomicResponse,
  decodeGetResponse,
  decodeListResponse,
  encodeAtomicRequest,
  encodeGetRequest,
  encodeListRequest,
} from './codec/kv-codec.ts';
export type {
  AtomicOutcome,
  AtomicWrite,
  ClientEntry,
  EnqueueRequest,
  ListPage,
  ListSelector,
  ReadAt,
  WatchState,
} from './codec/kv-codec.ts';
export { KvorumCallError } from './errors.ts';
export { GroupClient } from './admin/group-client.ts';
export type { GroupWait } from './admin/group-client.ts';
export { IndexCalls } from './index-calls.ts';
export type { IndexInfo } from './index-calls.ts';
export { messageIdPattern } from '../../api/queue-limits.ts';
export { QueueCalls } from './queue/queue-calls.ts';
export { QueueClient } from './admin/queue-client.ts';
export type { MessageOutcome } from './queue/outcome.ts';
export type { QueueMessage } from './queue/listen-call.ts';
export type { ReadOptions } from './reads.ts';
export { mayResume } from './streams/resumable-stream.ts';
export { askIsReadOnly } from './admin/rights.ts';
export { formatFragment } from '../transport/url-fragment.ts';
export { findRoute } from '../transport/url-route.ts';
export { watchKeys } from './streams/watch.ts';
export { ContinuousBackupClient } from './admin/continuous-backup-client.ts';
export { Connection } from './connection.ts';
