/** What administration needs of the node, and reads from its status. */
import type { ClusterId, LogIndex, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { RaftNode } from '../../raft/index.ts';
import type { PeerInfo } from '../ports/peer.ts';
import type { AuditLog } from './audit-log.ts';

export type AdminNode = Pick<
  RaftNode<unknown>,
  'changeMembership' | 'transferLeadership' | 'status'
>;

export type ClusterAdminOptions = {
  readonly nodeId: NodeId;
  readonly clusterId: ClusterId;
  readonly electionTimeoutMs: number;
};

export type ClusterAdminDeps = {
  readonly node: AdminNode;
  readonly clock: Clock;
  /** Identifies the node at a peer address. Throws as `BootstrapPeers.hello` does. */
  readonly hello: (address: string) => Promise<PeerInfo>;
  /** The cluster version that a new member must support. */
  readonly requiredVersion: () => number;
  readonly audit?: Pick<AuditLog, 'record'>;
  /** See `ReplicaChurn.rebase`. */
  readonly rebase?: (basedOn: LogIndex) => LogIndex;
};

export type CoreStatus = ReturnType<AdminNode['status']>;

export function isSettled({ membership, isMembershipCommitted }: CoreStatus): boolean {
  return isMembershipCommitted && membership.votersOld === undefined;
}

/** Returns what blocks the learner's promotion. */
export function obstacleOf({ peers }: CoreStatus, learner: NodeId): string | undefined {
  return peers.find(({ peer }) => peer === learner)?.learner?.obstacle;
}

/** Returns undefined if a call to a peer fails. */
export async function unlessFailed<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof KvorumError) return undefined;
    throw error;
  }
}
