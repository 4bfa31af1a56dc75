/** What a node reports about itself and its cluster. */
import type { ClusterId, LogIndex, NodeId, Term } from '../base/brand.ts';
import type { BacklogStatus } from '../base/scheduler.ts';
import type { ClockStatus, DiskStatus, DivergenceStatus, Role } from '../base/node-state.ts';
import type { Placement } from '../base/region.ts';
import type { BackupStatus } from './continuous-backup.ts';
import type { NodeHealth } from './health.ts';
import type { NodeDetails } from './node-details.ts';

/**
 * A member's role in the membership. During joint consensus, an `incoming` member votes only in the new configuration
 * and an `outgoing` member only in the old one.
 */
export type MemberRole = 'voter' | 'learner' | 'incoming' | 'outgoing';

/** A learner's progress toward promotion, as the leader sees it. */
type LearnerStatus = {
  readonly lagEntries: number;
  readonly unappliedEntries: number;
  /** What blocks its promotion, such as "is 60 entries behind". Undefined if nothing does. */
  readonly obstacle: string | undefined;
};

/** One member, as the reporting node sees it. Older versions omit the optional fields. */
export type MemberStatus = {
  readonly id: NodeId;
  readonly name: string;
  readonly peerAddress: string;
  readonly grpcAddress: string;
  readonly voter: boolean;
  /** Leader only: the highest log index known to be durable on the member. */
  readonly matchIndex: LogIndex | undefined;
  /** Leader only: the time since the member last responded. */
  readonly silentMs: number | undefined;
  readonly standing?: MemberRole;
  /** Leader only, for learners. */
  readonly learner?: LearnerStatus;
  /** The learner is not promoted automatically. */
  readonly staysLearner?: boolean;
  /** The voter that this learner replaces once it has caught up. */
  readonly replaces?: NodeId;
  /** Leader only: the entries that the member needs are compacted, so it is sent a snapshot. */
  readonly isReceivingSnapshot?: boolean;
  /** As recorded in the membership; see `regionOf`. */
  readonly region?: string;
  readonly zone?: string;
  /** A read replica: a learner that cannot be promoted. */
  readonly isReplica?: boolean;
  /** Leader only: the member holds a read lease, so commits wait for it. */
  readonly holdsReadLease?: boolean;
  /** From the reporting node, if it has measured it recently. Nodes measure only while regions are in use. */
  readonly roundTripMs?: number;
};

/** A node's latest membership. */
export type MembershipStatus = {
  /** The index to base the next change on (M-7). */
  readonly index: LogIndex;
  readonly isCommitted: boolean;
  /** Joint consensus: decisions need a majority of both the old and the new voters (M-5). */
  readonly isJoint: boolean;
  /** Leader only: the target of the leadership transfer in progress. */
  readonly transferTarget: NodeId | undefined;
  /** Absent if both lists are empty. */
  readonly placement?: Placement;
};

/** A condition that the operator should act on. `code` is stable; `message` names the risk and the remedy. */
export type NodeWarning = { readonly code: string; readonly message: string };

/** This node's own view of itself and of the cluster. */
export type NodeStatus = {
  readonly clusterId: ClusterId | undefined;
  readonly nodeId: NodeId;
  readonly name: string;
  readonly version: string;
  readonly role: Role;
  readonly term: Term;
  readonly leaderId: NodeId | undefined;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly members: readonly MemberStatus[];
  readonly fsyncP99Us: number;
  readonly diskBytes: number;
  readonly memoryBytes: number;
  /** The time since the node opened its log and state. */
  readonly uptimeMs: number;
  readonly cpuUs: number;
  readonly leaseHeld: boolean;
  /** Older versions omit this, `logBaseIndex` and `diskRoom`. */
  readonly membership?: MembershipStatus;
  /** The log begins after this index. */
  readonly logBaseIndex?: LogIndex;
  readonly divergence: DivergenceStatus;
  readonly clock: ClockStatus;
  readonly diskRoom?: DiskStatus;
  /** Of each background task. Releases before 0.3.0 omit it. */
  readonly backlogs?: readonly BacklogStatus[];
  /** Releases before 0.3.0 omit it. */
  readonly health?: NodeHealth;
  /** Absent while continuous backup is off. */
  readonly backup?: BackupStatus;
  /** Absent if there are none. */
  readonly warnings?: readonly NodeWarning[];
  /** The applied cluster version, and the highest one allowed. Release 0.1.0 omits both, which means 1. */
  readonly clusterVersion?: number;
  readonly maxClusterVersion?: number;
  /** The node's own settings. The membership has them only from cluster version 2 on. */
  readonly region?: string;
  readonly zone?: string;
  /** Absent unless the node holds a read lease now. */
  readonly holdsReadLease?: boolean;
  /** Release 0.1.0 omits it. */
  readonly electionTimeoutMs?: number;
  /** Only if the caller asked for them. Release 0.1.0 has none. */
  readonly details?: NodeDetails;
};

/** The leader's view of its cluster. */
export type ClusterMembers = {
  readonly clusterId: ClusterId;
  readonly leaderId: NodeId;
  readonly term: Term;
  readonly lastIndex: LogIndex;
  readonly membership: MembershipStatus;
  readonly members: readonly MemberStatus[];
  /** Removed members, oldest first. Their ids are never reused. */
  readonly removed: readonly { readonly id: NodeId; readonly name: string }[];
};
