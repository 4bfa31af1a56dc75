/** Messages between nodes for bootstrapping, joining and forwarding writes. */
import type { EntryId, IndexedMembership, Location } from '../../raft/index.ts';
import type { ClusterId, NodeId } from '../../base/brand.ts';

/** Matches a printable host:port. */
export const addressPattern = /^[^\s\p{Cc}\p{Cf}]{1,255}:\d{1,5}$/u;

/** A node's response to Hello, which it sends before any handshake. */
export type PeerInfo = {
  readonly name: string;
  readonly nodeId: NodeId;
  readonly grpcAddress: string;
  /** Undefined while the node belongs to no cluster. */
  readonly clusterId: ClusterId | undefined;
  readonly electionTimeoutMs: number;
  /** The highest cluster version that the node allows. */
  readonly maxClusterVersion: number;
};

/** The request of a node with an empty data directory to become a member. */
export type JoinRequest = {
  /** Unique in the cluster. */
  readonly name: string;
  readonly nodeId: NodeId;
  readonly peerAddress: string;
  readonly grpcAddress: string;
  /** The node is not to be promoted automatically. */
  readonly staysLearner: boolean;
  /** The name or id of the member that it replaces. */
  readonly replaces: string | undefined;
  readonly electionTimeoutMs: number;
  /** The highest cluster version that the node supports. */
  readonly maxClusterVersion: number;
  /** Present for a read replica: where it runs. */
  readonly replica?: Location;
  /** The node replaces a dead member that has its name and peer address. */
  readonly autoHeal?: true;
  /** The node joins only because it heals itself, so it must not undo the removal of a member of its name. */
  readonly isUnasked?: true;
};

/** A read replica asks whether it is still a member, or to be removed. */
export type ReplicaReport = {
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  readonly isLeaving: boolean;
  /** Set by a caller that would replace the member with this name and address. */
  readonly name?: string;
  readonly peerAddress?: string;
};

export type ReplicaStanding =
  /**
   * `rolledBack`: a member that has lost entries which it had acknowledged. `replaced`: a former member whose name and
   * address a silent member has.
   */
  | { readonly kind: 'member' | 'removed' | 'rolledBack' | 'replaced' }
  | { readonly kind: 'redirect'; readonly leader: string };

export type JoinedCluster = {
  readonly clusterId: ClusterId;
  /** Includes the new node. */
  readonly membership: IndexedMembership;
  readonly electionTimeoutMs: number;
};

export type JoinResult =
  | ({ readonly kind: 'joined' } & JoinedCluster)
  /** `leader` is the peer address to retry at. */
  | { readonly kind: 'redirect'; readonly leader: string };

/** Returns why a node that supports cluster versions up to `supported` cannot take part, if it cannot. */
export function findVersionMismatch(supported: number, required: number): string | undefined {
  if (supported >= required) return undefined;
  return `the cluster version is ${required}, and the node supports at most ${supported}; upgrade it`;
}

/** The outcome of a command that was forwarded to the leader. */
export type ForwardOutcome =
  /** The command was applied; `bytes` is its encoded result. */
  | { readonly kind: 'result'; readonly bytes: Uint8Array }
  /** The command will never be applied. */
  | { readonly kind: 'refused'; readonly code: string; readonly message: string }
  /** The command may have been applied, or may still be. */
  | {
      readonly kind: 'unknown';
      /**
       * Resolves on reconnection to the end of the leader's log, taken once the command can no longer arrive: the
       * command is either in that log or lost. Undefined if the peer no longer leads or does not report it.
       */
      readonly logEnd?: Promise<EntryId | undefined>;
    };
