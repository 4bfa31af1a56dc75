/**
 * The contract between the services (service/), the front ends (rpc/) and the clients. It has no I/O.
 *
 *   gateway, watch, changes, admin, access   the interfaces that front ends call
 *   health, node-details, continuous-backup  parts of a node's status
 *   placement                                regions, and the operator's choices for them
 *   peer, dispatch                           messages between nodes
 *   errors, peer-errors                      operational errors
 *   limits, queue-limits                     the limits that a client can reach
 */
export type { Access, AccessControl, DatabaseChoice } from './access.ts';
export type {
  AdminChange,
  AdminPort,
  ChangeResult,
  ChangeRequest,
  CompactionPort,
  CompactionStatus,
  ScrubPort,
  ScrubStatus,
  TokenRequest,
} from './admin.ts';
export type {
  ChangesPort,
  ChangesReader,
  ChangesParams,
  ResyncReason,
  ChangeStreamEvent,
} from './changes.ts';
export { backupLimits } from './continuous-backup.ts';
export type {
  BackupProbe,
  BackupStatus,
  ContinuousBackupPort,
  ProbeResult,
  TargetReport,
} from './continuous-backup.ts';
export type {
  ConsumerEnd,
  DispatchEvent,
  DispatchHandlers,
  DispatchLink,
  DispatchRequest,
} from './dispatch.ts';
export {
  AlreadyExistsError,
  AnswerTooLargeError,
  BackupTargetError,
  BlobGoneError,
  CatalogFullError,
  ChangesOffError,
  DatabaseNotFoundError,
  DeadlineExceededError,
  DiskFullError,
  DivergedError,
  InvalidRequestError,
  LearnerBehindError,
  LimitExceededError,
  MemberNotFoundError,
  MembershipBusyError,
  MembershipChangedError,
  MutationRejectedError,
  NoLeaderError,
  NodeEndedError,
  NodeUnreachableError,
  NotABlobError,
  NotLeaderError,
  OutcomeUnknownError,
  OverloadedError,
  PermissionDeniedError,
  SessionExpiredError,
  SessionMisuseError,
  SessionStaleError,
  SlowReaderError,
  StoppingError,
  TokenNotFoundError,
  TooStaleError,
  TransferFailedError,
  UnauthenticatedError,
  UpgradeRequiredError,
  WouldLoseQuorumError,
  WrongClusterError,
  unreadResponsesMessage,
} from './errors.ts';
export type {
  Gateway,
  HolderPermit,
  KeyReads,
  KvReads,
  ReadConsistency,
  PlannedList,
  ReadPermit,
  RequestTimes,
} from './gateway.ts';
export { diskStates, impairments, ownImpairment, silentMsMax, unreadyCauses } from './health.ts';
export type { DiskHealth, Impairment, NodeHealth, QuorumHealth, UnreadyCause } from './health.ts';
export {
  adminRequestBytesMax,
  atomicBytesMax,
  boundaryBytesMax,
  catalogAgeMsMax,
  catalogPageMax,
  changeReadersMax,
  changesMessageBytes,
  checksMax,
  connectionsMax,
  countedRequestBytesMin,
  deadlineMarginMs,
  electionHoldMs,
  fieldsMax,
  getResponseBytesMax,
  instantListBytesMax,
  keyBytesMax,
  le64Bytes,
  listChunkBytesMax,
  listChunkEntriesMax,
  listStallMs,
  memberNameCharactersMax,
  mutationsMax,
  pipelineMessageBytesMax,
  pipelineSliceResponseBytes,
  pipelineSliceBytesMin,
  pipelineSliceMs,
  pipelineUnsentBytesMax,
  pipelinedOnNodeMax,
  pipelinedRequestBytesMax,
  pipelinedRequestsMax,
  requestBytesMax,
  scansAtOnceMax,
  sessionTtlMsMax,
  sessionTtlMsMin,
  streamedReadMsMax,
  tokenLabelCharactersMax,
  tokenWaitMsMax,
  upgradeWaitMs,
  valueBytesMax,
  versionstampBytes,
  watchCatchUpMs,
  watchGapMs,
  watchKeepAliveMs,
  writesInFlightMax,
} from './limits.ts';
export type {
  CertificateExpiry,
  NodeDetails,
  NodeEvent,
  NodeMeasurements,
  RequestTotals,
} from './node-details.ts';
export {
  BootstrapError,
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
} from './peer-errors.ts';
export {
  defaultRegion,
  parseRegionName,
  regionNameRule,
  regionOf,
  regionsMax,
} from '../base/region.ts';
export type { Placement } from '../raft/index.ts';
export type { PlacementChange, PlacementRequest, PlacementResult } from './placement.ts';
export {
  backoffIntervalBytes,
  backoffIntervalMsMax,
  backoffIntervalsMax,
  claimsMax,
  deadlineSlackMs,
  defaultBackoffMs,
  delayMsMax,
  settledMax,
  settlingMax,
  undeliveredKeysMax,
} from './queue-limits.ts';
export type {
  ClusterMembers,
  MemberRole,
  MembershipStatus,
  MemberStatus,
  NodeStatus,
  NodeWarning,
} from './status.ts';
export {
  decodeMembersResponse,
  decodeNodeId,
  decodeStatusResponse,
  encodeMembersResponse,
  encodeStatus,
  encodeStatusRequest,
  requireCount,
} from './status-codec.ts';
export type { Receiver, Source, WatchPort, WatchParams, WatchedState } from './watch.ts';
export type {
  ForwardOutcome,
  PeerInfo,
  JoinResult,
  JoinedCluster,
  JoinRequest,
  ReplicaReport,
  ReplicaStanding,
} from './peer.ts';
export { addressPattern, findVersionMismatch } from './peer.ts';
export * as limits from './limits.ts';
export * as queueLimits from './queue-limits.ts';
export { adminMethods, backupMethods, kvMethods, queueMethods } from './methods.ts';
export type { Method } from './methods.ts';
export { numberByTokenKind, tokenKindByNumber } from './token-kinds.ts';
