/**
 * What a node reports about itself and its cluster. admin.proto declares and explains the fields. Listed here are only
 * those that programs see under another name or type; status-codec.ts converts them. An optional field is absent where
 * the message has its default, and from releases that lack it.
 */
import type { ClusterId, LogIndex, NodeId, Term } from '../base/brand.ts';
import type { ClockStatus, DiskStatus, DivergenceStatus, Role } from '../base/node-state.ts';
import type { BacklogStatus } from '../base/scheduler.ts';
import type * as wire from '../protos/gen/admin.ts';
import type { DiskHealth, QuorumHealth, Unready } from './health.ts';
import type { BackupGap, BackupPoint, BackupProblem } from './model/index.ts';

/** `Message` with `Fields` in place of those of the same names, and of `Renamed`. */
type With<Message, Fields, Renamed extends keyof Message = never> = Omit<
  Message,
  keyof Fields | Renamed
> &
  Readonly<Fields>;

export type MemberRole = 'voter' | 'learner' | 'incoming' | 'outgoing';

/** One member, as the reporting node sees it. */
export type MemberStatus = With<
  wire.Member,
  {
    id: NodeId;
    matchIndex: LogIndex | undefined;
    standing?: MemberRole;
    learner?: With<wire.LearnerStatus, { obstacle: string | undefined }>;
    staysLearner?: boolean;
    replaces?: NodeId;
    isReceivingSnapshot?: boolean;
    outrun?: boolean;
    region?: string;
    zone?: string;
    isReplica?: boolean;
    holdsReadLease?: boolean;
    roundTripMs?: number;
  },
  'receivingSnapshot' | 'replica' | 'roundTripUs'
>;

export type MembershipStatus = With<
  wire.MembershipStatus,
  {
    index: LogIndex;
    isCommitted: boolean;
    isJoint: boolean;
    transferTarget: NodeId | undefined;
    placement?: wire.Placement;
  },
  'committed' | 'joint' | 'transferTargetId'
>;

/** The leader's view of its cluster. */
export type ClusterMembers = With<
  wire.MembersResponse,
  {
    clusterId: ClusterId;
    leaderId: NodeId;
    term: Term;
    lastIndex: LogIndex;
    membership: MembershipStatus;
    members: readonly MemberStatus[];
    removed: readonly With<wire.RemovedMember, { id: NodeId }>[];
  }
>;

/** This node's own view of itself and of the cluster. */
export type NodeStatus = With<
  wire.StatusResponse,
  {
    clusterId: ClusterId | undefined;
    nodeId: NodeId;
    role: Role;
    term: Term;
    leaderId: NodeId | undefined;
    commitIndex: LogIndex;
    appliedIndex: LogIndex;
    lastIndex: LogIndex;
    members: readonly MemberStatus[];
    membership?: MembershipStatus;
    logBaseIndex?: LogIndex;
    divergence: DivergenceStatus;
    clock: ClockStatus;
    diskRoom?: DiskStatus;
    backlogs?: readonly BacklogStatus[];
    health?: NodeHealth;
    backup?: BackupStatus;
    targetReach?: TargetReach;
    warnings?: readonly NodeWarning[];
    /** `kvorum status` also reads a node that is too old to report these two. */
    clusterVersion?: number;
    maxClusterVersion?: number;
    region?: string;
    zone?: string;
    holdsReadLease?: boolean;
    electionTimeoutMs?: number;
    expectsPeers?: boolean;
    details?: NodeDetails;
    group?: string;
    directory?: GroupDirectory;
  },
  'wallClock'
>;

export type GroupDirectory = wire.GroupDirectory;
export type TargetReach = wire.TargetReach;
export type NodeWarning = wire.Warning;
export type SnapshotProgress = wire.SnapshotProgress;

export type NodeHealth = With<
  wire.NodeHealth,
  {
    /** Undefined if the node serves strong reads and has caught up. Also explains a false `servesEventual` or `isLive`. */
    unready: Unready | undefined;
    isLive: boolean;
    disk: DiskHealth;
    quorum: QuorumHealth | undefined;
    snapshot?: SnapshotProgress | undefined;
  },
  `unready${'Cause' | 'Reason'}` | 'live' | `disk${'State' | 'SyncUs' | 'StalledMs' | 'SyncAgeMs'}`
>;

export type BackupStatus = With<
  wire.ContinuousBackup,
  {
    isEncrypted: boolean;
    restorable: BackupPoint | undefined;
    lastFull: BackupPoint | undefined;
    problem: BackupProblem | undefined;
    gaps: readonly BackupGap[];
    recipients?: readonly string[];
    history?: number;
    running?: wire.FullBackupProgress | undefined;
  },
  'encrypted' | 'problemSinceMs'
>;

/** What a node adds to its status on request, for `kvorum doctor` and the console. */
export type NodeDetails = With<
  wire.Details,
  {
    totals: { readonly reads: RequestTotals; readonly writes: RequestTotals } | undefined;
    events: readonly NodeEvent[];
    backupSavedAtMs: number | undefined;
    runtimeVersion?: string;
    overload?: wire.Overload | undefined;
    fullThread?: wire.FullThread | undefined;
    rateRefusals?: readonly wire.RateRefusals[];
  },
  'reads' | 'writes'
>;

export type RequestTotals = With<
  wire.RequestTotals,
  {
    latencySumMs: number;
    /** Slower requests are in `requests` only. */
    latencyBuckets: readonly { readonly upToMs: number; readonly count: number }[];
  },
  'latencySumUs'
>;

export type NodeEvent = With<wire.Event, { actor?: string; audit?: wire.Audit | undefined }>;
export type CertificateExpiry = wire.CertificateExpiry;

/** The details that the owner of a node's ports measures. */
export type NodeMeasurements = Pick<NodeDetails, 'totals' | 'certificates'>;
