/** What the peer service needs of its node and of its server. */
import type { ClusterId, LogIndex, NodeId, WallMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { KvorumError } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import type { Rejection } from './handshake.ts';
import type { EntryId, Envelope, Location, Membership } from '../../raft/index.ts';
import type { LogPart, PeerStarts, RecordCopy } from '../../storage/index.ts';
import type {
  DispatchHandlers,
  DispatchLink,
  JoinRequest,
  JoinResult,
  ReplicaReport,
  ReplicaStanding,
} from '../../service/index.ts';
import type { Propose } from './forward-service.ts';
import type { Handshake, HandshakeContext } from './handshake.ts';
import type { OfferSnapshot } from './snapshot-service.ts';
import type { GroupRequest, IGroupResponse } from '../../protos/gen/groups.ts';

/** The bootstrap node's decision, from which every node derives the same log entry 1. */
export type ClusterDecision = {
  readonly clusterId: ClusterId;
  readonly membership: Membership;
  readonly stampedAt: WallMs;
};

/** Encodes a membership as in a config log entry. `decode` throws on malformed bytes. */
export type MembershipCodec = {
  readonly encode: (membership: Membership) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Membership;
};

/** What the service needs from a running cluster member. */
export type LocalCluster = Omit<HandshakeContext, 'nodeId'> & {
  readonly electionTimeoutMs: number;
  /** Delivers a peer's Raft messages in order. A returned promise pauses the stream until it settles. */
  readonly receive: (from: NodeId, envelopes: readonly Envelope[]) => Promise<void> | undefined;
  /** Reports an accepted handshake and the address that the peer advertises. */
  readonly onContact: (from: NodeId, peerAddress: string) => void;
  /** Reports every handshake, before it is accepted or rejected. */
  readonly onHandshake?: (from: NodeId, rejection: Rejection | undefined) => void;
  /** Default: true. */
  readonly hasVote?: () => boolean;
  /** Reports where a peer says that it is. */
  readonly onLocation?: (from: NodeId, location: Location) => void;
  /** Reports a handshake from another cluster, which is then rejected. */
  readonly onOtherCluster?: (handshake: Handshake) => void;
  /** See `RaftNode.watchWrite`. */
  readonly watchWrite: (write: Promise<void>) => void;
  /** Adds a node as a learner. Throws `PeerUnreachableError` if a retry may help, `PeerRefusedError` if not. */
  readonly join: (request: JoinRequest) => Promise<JoinResult>;
  readonly propose: Propose;
  /** See `RaftNode.logEnd`. */
  readonly logEnd: () => Promise<EntryId | undefined>;
  readonly serveGroupCall?: ServeGroupCall;
  readonly acceptRelay?: (sink: StreamSink) => RelaySession;
  readonly offerSnapshot: OfferSnapshot;
  /** See `SnapshotSharing.share`. If absent, every fetch is rejected. */
  readonly shareSnapshot?: (
    to: NodeId,
    minIndex: LogIndex,
    sink: StreamSink,
    id?: string,
  ) => SharedSnapshot;
  /** Reads a stored record for a damaged peer. Undefined rejects the call. */
  readonly readRecord?: (from: NodeId, key: string) => RecordCopy | undefined;
  /** Reads the log from `index` on, for a peer that repairs its own. Undefined rejects the call. */
  readonly readLog?: (index: number) => LogPart | undefined;
  /** See `ReplicaKeeper.report`. If absent, every report is rejected. */
  readonly reportReplica?: (report: ReplicaReport) => Promise<ReplicaStanding>;
  /** Connects a peer's queue consumers if this node leads; see `Dispatcher.open`. If absent, all are rejected. */
  readonly openDispatch?: (handlers: DispatchHandlers) => DispatchLink | undefined;
};

/** The sender's end of a FetchSnapshot stream. */
export type SharedSnapshot = {
  /** Throws `PeerProtocolError`. */
  readonly receive: (bytes: Uint8Array) => void;
  readonly close: () => void;
};

/** The owner's end of a Relay stream. */
export type RelaySession = {
  /** Throws a `KvorumError` that ends the stream. */
  readonly receive: (bytes: Uint8Array) => void;
  readonly close: () => void;
};

export type PeerServiceOptions = {
  readonly nodeId: NodeId;
  readonly name: string;
  readonly grpcAddress: string;
  readonly electionTimeoutMs: number;
  /** The highest cluster version that this node allows. */
  readonly maxClusterVersion: number;
};

export type PeerServiceDeps = {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly membershipCodec: MembershipCodec;
  /** Undefined until the node runs as a member. Until then streams fail with a retryable error. */
  readonly cluster: () => LocalCluster | undefined;
  /** The cluster id in the data directory; undefined if it has none yet. */
  readonly clusterId: () => ClusterId | undefined;
  /** Stands in for `LocalCluster.readLog` while the node repairs its own log. */
  readonly readDamagedLog?: LocalCluster['readLog'] | undefined;
  /** The peer starts that the previous run stored. */
  readonly starts: PeerStarts;
  /** Stores the peer starts durably. Never called concurrently. */
  readonly storeStarts: (starts: PeerStarts) => Promise<void>;
  /** Stores the decision durably. Called at most once. */
  readonly adopt: (decision: ClusterDecision) => Promise<void>;
};

/** The response side of a stream, provided by the server. */
export type StreamSink = {
  readonly write: (bytes: Uint8Array) => void;
  /** Ends the stream with a status; later calls do nothing. */
  readonly end: (error: KvorumError) => void;
};

/** The request side of a stream, provided by the service. */
export type StreamSession = {
  /** Size limit for the next message. A longer one ends the stream. */
  readonly messageBytesMax: number;
  /** True once the handshake is accepted. */
  readonly isAdmitted: boolean;
  /** A returned promise pauses the stream until it settles. */
  readonly onMessage: (bytes: Uint8Array) => Promise<void> | undefined;
  readonly onClose: () => void;
};

/** Never rejects. */
export type ServeGroupCall = (request: GroupRequest) => Promise<IGroupResponse>;
