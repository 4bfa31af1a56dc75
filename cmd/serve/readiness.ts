/** Decides whether a node can serve clients, for `/readyz`. */
import type { NodeId } from '../../base/brand.ts';

export type ServingState = {
  /** Why this node, a read replica, is not ready. */
  readonly replicaUnready?: string | undefined;
  readonly isFenced: boolean;
  readonly lacksState: boolean;
  /** This node's own id if it is the leader. */
  readonly leader: NodeId | undefined;
};

/** Returns why the node is not ready, or undefined if it is. */
export function describeUnready(state: ServingState): string | undefined {
  if (state.isFenced) return "this node's state has diverged from the cluster";
  if (state.replicaUnready !== undefined) return state.replicaUnready;
  if (state.lacksState) return 'this node is waiting for a snapshot';
  return state.leader === undefined ? 'this node has no known leader' : undefined;
}
