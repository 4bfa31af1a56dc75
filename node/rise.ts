/** Holds a node's own work until the node has applied the oldest supported cluster version (N-6). The gateway holds writes. */
import { oldestClusterVersion } from '../api/model/index.ts';
import type { RaftNode } from '../raft/index.ts';
import type { Applied, KvStateMachine } from '../storage/index.ts';

export type HeldNode = Pick<
  RaftNode<Applied>,
  | 'leaderTerm'
  | 'leadership'
  | 'changeMembership'
  | 'proposeInternal'
  | 'transferLeadership'
  | 'requestRead'
  | 'status'
  | 'fullDisks'
>;

export function hasRisen({ clusterVersion }: Pick<KvStateMachine, 'clusterVersion'>): boolean {
  return clusterVersion >= oldestClusterVersion;
}

/** Returns the Raft node for the jobs. Until the rise it knows no leader, so no job plans an entry by an old version's rules. */
export function holdUntilRise(node: RaftNode<Applied>, state: KvStateMachine): HeldNode {
  return {
    get leaderTerm() {
      return hasRisen(state) ? node.leaderTerm : undefined;
    },
    // Otherwise a group's leader would take itself for a follower, and skip its check-in.
    leadership: () =>
      hasRisen(state) ? node.leadership() : { ...node.leadership(), leader: undefined },
    changeMembership: async (request) =>
      hasRisen(state)
        ? await node.changeMembership(request)
        : { kind: 'refused', reason: 'notReady' },
    proposeInternal: node.proposeInternal.bind(node),
    transferLeadership: node.transferLeadership.bind(node),
    requestRead: node.requestRead.bind(node),
    status: node.status.bind(node),
    get fullDisks() {
      return node.fullDisks;
    },
  };
}
