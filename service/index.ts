/**
 * The request logic of a node: implements the interfaces of ports/ over Raft and the state machine, independently of any
 * transport.
 *
 *   ports/   the interfaces that front ends call, and the messages between nodes
 *   kv/      writes (batching, forwarding, safe retries) and reads (leases, ReadIndex, bounded staleness)
 *   watch/   watches and change streams
 *   queue/   consumers on each node, and the dispatcher on the leader
 *   access/  tokens and what they allow
 *   admin/   membership changes, the cluster version, and the audit log
 *   backup/  continuous backup
 */
export { CatalogAccess, defaultAccess, openGuard } from './access/access.ts';
export { bearerOf, deniedDatabase, requireBearer } from './access/port-rules.ts';
export { unlessFailed } from './admin/admin-node.ts';
export { AuditLog, endOfError, endOfFailure } from './admin/audit-log.ts';
export type { ActionEnd, Actor } from './admin/audit-log.ts';
export { auditJoin } from './admin/audited-join.ts';
export { ClusterAdmin } from './admin/cluster-admin.ts';
export { LocationKeeper } from './admin/location-keeper.ts';
export { MemberHealer } from './admin/member-healer.ts';
export { describeMembers, describeMembership } from './admin/member-status.ts';
export { RecentEvents } from './admin/recent-events.ts';
export { ReplicaChurn } from './admin/replica-churn.ts';
export { ReplicaKeeper } from './admin/replica-keeper.ts';
export { Roster } from './admin/roster.ts';
export { embeddedGuard } from './access/embedded-guard.ts';
export { IssuerKeys, keysTooLarge } from './access/issuer-keys.ts';
export { VersionKeeper } from './admin/version-keeper.ts';
export { ContinuousBackup } from './backup/continuous-backup.ts';
export type { BackupLimits } from './backup/continuous-backup.ts';
export { RequestGateway } from './kv/gateway.ts';
export { requireServed, stampedIndexOf } from './kv/served-state.ts';
export type { LentView } from './kv/kept-views.ts';
export { LocalReads, ReadCounts } from './kv/local-reads.ts';
export type { WithStaleness } from './kv/local-reads.ts';
export { openBlob } from './kv/read-blob.ts';
export type { BlobPart, BlobPosition, OpenedBlob } from './kv/read-blob.ts';
export { readKeysOrBlob } from './kv/read-blob.ts';
export { readKeysIn } from './kv/read-keys.ts';
export type { FoundKeys } from './kv/read-keys.ts';
export { ScanScheduler } from './kv/scan-scheduler.ts';
export { SharedBarrier } from './kv/shared-barrier.ts';
export { readsOf } from './kv/state-reads.ts';
export type * from './ports/access.ts';
export type * from './ports/admin.ts';
export type * from './ports/changes.ts';
export type * from './ports/dispatch.ts';
export type * from './ports/gateway.ts';
export type * from './ports/lists.ts';
export * from './ports/peer.ts';
export type * from './ports/watch.ts';
export type { QueueConsumer } from './queue/consumer.ts';
export { Dispatcher } from './queue/dispatcher.ts';
export { QueueHub } from './queue/hub.ts';
export type { QueueHubDeps } from './queue/hub.ts';
export { removeMessages } from './queue/removal.ts';
export type { Removal, Removed } from './queue/removal.ts';
export { endOfBatch } from './queue/rejection-batch.ts';
export type { SizeOfRejection } from './queue/rejection-batch.ts';
export { ChangesHub } from './watch/changes-hub.ts';
export { sourceOf } from './watch/generator-source.ts';
export { ListHub } from './watch/list-hub.ts';
export { LongLivedStream } from './watch/long-lived-stream.ts';
export type { LongLivedStreamDeps, Sink } from './watch/long-lived-stream.ts';
export { pullMessages } from './watch/pulled-messages.ts';
export { WatchHub } from './watch/watch-hub.ts';
export { ClientData, ConflictCounts } from './kv/client-data.ts';
export type { DataCommand, HandlerGateway, WriteOptions } from './kv/client-data.ts';
export { digestOfEntries } from './watch/read-page.ts';
export { grantedChanges, grantedLists, grantedWatches } from './watch/granted-streams.ts';
export type { GrantedChanges, GrantedLists, GrantedWatches } from './watch/granted-streams.ts';
export type { KeyPrefixes } from './access/key-prefixes.ts';
export { ReadReporter, readReportMs } from './usage/read-reporter.ts';
export type { ClusterCatalog } from './groups/cluster-catalog.ts';
export { compareGroups, groupDefaults } from './groups/context.ts';
export type { GroupLimits } from './groups/context.ts';
export { Groups } from './groups/groups.ts';
export { isRequestCode } from './groups/links.ts';
export type { CallGroupNode } from './groups/links.ts';
export { readsOfRanges, Validation } from './kv/validation.ts';
export { planRestore } from './groups/recovery/restore-plan.ts';
