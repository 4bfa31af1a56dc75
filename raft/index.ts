/**
 * Raft consensus, with no knowledge of sockets, files or keys. `RaftNode` (node.ts) is the API, node-loop.ts drives the
 * core, and ports.ts declares what they need from storage and transport. Nodes may crash but are assumed not to lie.
 *
 * - core/: the protocol as a pure state machine (election, replication, reads, membership, health).
 * - requests/: proposals, reads and operator requests that wait for their outcome.
 * - snapshot/: log compaction, and sending and installing snapshots.
 *
 * Ids such as (E-10) cite docs/internals/rules.md. The transcripts in test/raft/scripts show the rules at work.
 */
export {
  decodeMembership,
  encodeMembership,
  bootstrapEntry,
} from './core/membership/membership.ts';
export { isSameLocation, locationOf } from './core/membership/placement.ts';
export { hashInterval } from './core/health/divergence.ts';
export type { HashMismatch } from '../base/node-state.ts';
export { defaultCoreConfig } from './core/config.ts';
export type { CoreConfig } from './core/config.ts';
export type { DiskSpeed } from './core/health/own-disk.ts';
export type { Echo } from './core/reads/freshness.ts';
export type { ReadLeaseOrder } from './core/reads/read-lease.ts';
export type { CoreStatus } from './core/status.ts';
export type { Envelope, RaftMessage, SpoolNotice, SpoolReport } from './core/message.ts';
export type { CoreEvent, LogWrite, ReadTicket } from './core/ready.ts';
export { votersMax } from './core/membership/membership-change.ts';
export type { MembershipChange } from './core/membership/membership-change.ts';
export type { MembershipRequest } from './core/membership/reconfiguration.ts';
export { transferBeforeShutdown } from './shutdown-transfer.ts';
export type {
  Entry,
  EntryId,
  EntryKind,
  HardState,
  Location,
  Member,
  Membership,
} from './core/types.ts';
export type { Placement } from '../base/region.ts';
export type { HashReport } from '../base/node-state.ts';
export type { RaftMeters } from './meters.ts';
export { RaftNode } from './node.ts';
export type { ProposalOutcome } from './requests/pending-proposals.ts';
export type {
  LogStore,
  SnapshotChunk,
  SnapshotMeta,
  SnapshotOutcome,
  SnapshotSender,
  SnapshotSink,
  SnapshotSource,
  SnapshotTarget,
  StateFiles,
  StateMachine,
  StoredState,
  Transport,
} from './ports.ts';
export { defaultCompactionConfig } from './snapshot/compaction.ts';
export type { CompactionConfig } from './snapshot/compaction.ts';
export type { LogSkipLimits } from './snapshot/log-or-snapshot.ts';
export { snapshotPauseMsMax } from './snapshot/outgoing-snapshots.ts';
export type { Resumer, SharedState } from './snapshot/shared-state.ts';
export type { SnapshotOfferResult } from './snapshot/snapshot-installer.ts';
export type { IncomingSnapshot } from './snapshot/snapshot-receiver.ts';
export type { SpoolBatch, SpoolStore } from './snapshot/spool-store.ts';
export type { IndexedMembership } from './core/membership/membership.ts';
export type { MembershipOutcome } from './requests/pending-membership.ts';
export type { TransferOutcome } from './requests/pending-transfer.ts';
export { isUpToDate } from './core/election/vote.ts';
