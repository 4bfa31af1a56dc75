/** What the caller of `startNode` supplies: settings, and the ports through which the node reaches the outside world. */
import type {
  AuditLog,
  BackupLimits,
  JoinRequest,
  RequestGateway,
  GroupLimits,
} from '../service/index.ts';
import type {
  KeptBackups,
  KeptBackupsDeps,
  OpenBackupRepository,
} from '../storage/backup/continuous/index.ts';
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import type { Scheduler } from '../base/scheduler.ts';
import type { CompactionConfig, CoreConfig, Entry, Envelope, LogStore } from '../raft/index.ts';
import type { LogSkipLimits, Membership, RaftNode } from '../raft/index.ts';
import type { GrpcBootstrapPeers, PeerIdentity, RoundTrips } from '../rpc/index.ts';
import type { LocalCluster, PeerDialer, PeerService, PeerTransport } from '../rpc/index.ts';
import type {
  Applied,
  Delivery,
  OpenStores,
  PeerStarts,
  stateMachineDefaults,
} from '../storage/index.ts';
import type { DiskStatus } from '../base/node-state.ts';
import type { DataDirectory } from './data-directory.ts';
import type { ProcessStats } from './disk/disk-usage.ts';
import type { Runs } from './kinds.ts';
import type { HeldNode } from './rise.ts';
import type { OpenResources } from './open-resources.ts';

/** How a node whose data directory belongs to no cluster becomes a member. Addresses are peer addresses. */
export type Admission =
  /** `initialCluster` maps the name of each initial member, this node included, to its address. */
  | { readonly kind: 'bootstrap'; readonly initialCluster: ReadonlyMap<string, string> }
  | ({ readonly kind: 'join'; readonly members: readonly string[] } & Pick<
      JoinRequest,
      'staysLearner' | 'replaces'
    >)
  /** A read replica. Its data directory must be new, and its name unique. */
  | { readonly kind: 'replica'; readonly members: readonly string[] };

export type NodeSettings = {
  readonly name: string;
  /** The node runs in the process of its only clients. */
  readonly isEmbedded?: boolean;
  /** The disk budget follows the size of the live data; see data-budget.ts. */
  readonly followsData?: boolean;
  /** The program version that `status` reports. */
  readonly version: string;
  /** The advertised host:port for peers. */
  readonly peerAddress: string;
  /** The advertised host:port for gRPC clients. */
  readonly grpcAddress: string;
  /** Where the node runs. The leader records them in the membership. */
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
  readonly admission: Admission;
  /** If set, the node takes part in no bootstrap. The text tells the operator how to lift the ban. */
  readonly bootstrapBan?: string | undefined;
  /** A node that starts after its removal ends with a `BootstrapError`, once the leader has confirmed the removal. */
  readonly exitsIfRemoved: boolean;
  /** Its cluster asks the first group, at these peer addresses, to become a group of this name. */
  readonly joinsAsGroup?:
    | { readonly name: string; readonly peerAddresses: readonly string[] }
    | undefined;
  /** Election deadlines are drawn from [this, twice this). */
  readonly electionTimeoutMs: number;
  readonly heartbeatMs: number;
  /** The node does not lead while its wall clock is further than this from the median of the voters' clocks. */
  readonly clockSkewMsMax: number;
  /** As the leader, the node removes a read replica that is silent for this long. */
  readonly replicaTimeoutMs: number;
  /**
   * See docs/operations/self-healing.md. A diverged node then ends with a `CorruptionError`, for `repairState`, and a
   * rolled-back one with an `UnrepairableError`, for `giveUpDirectory`.
   */
  readonly autoHeal: boolean;
  /** With `autoHeal`, as the leader: a spare replaces a voter that is dead for this long. */
  readonly replaceDeadAfterMs: number;
  /** The log is compacted after this many entries, and keeps a fifth of them. */
  readonly compactAfterEntries: number;
  /** See base/memory-budget.ts. */
  readonly memoryBudgetBytes?: number | undefined;
  /** Size and age limits of the change log; 0 disables it. */
  readonly changeLogBytesMax: number;
  readonly changeLogAgeMsMax: number;
  /** The operator chose the size, so the change log does not shrink with the data. */
  readonly isChangeLogSizeFixed?: true | undefined;
  /** The highest cluster version that this node accepts; with 0 it raises none. Read at every use, so it may be a getter. */
  readonly maxClusterVersion: number;
  /** Overrides of the limits that otherwise come from the defaults and the settings above. */
  readonly limits?: {
    readonly core?: Partial<CoreConfig>;
    readonly compaction?: Partial<CompactionConfig>;
    readonly logSkip?: LogSkipLimits | undefined;
    readonly stateMachine?: Partial<typeof stateMachineDefaults>;
    readonly backup?: Partial<BackupLimits>;
    readonly groups?: Partial<GroupLimits>;
    readonly readReportMs?: number | undefined;
    readonly wal?: {
      readonly segmentBytes: number;
      readonly bulkWriteBytes?: number | undefined;
    };
  };
};

/** Carries Raft messages to peers. */
export type RaftTransport = Pick<
  PeerTransport,
  'send' | 'setPeers' | 'recordHandshake' | 'recordActivity' | 'addressOf' | 'close'
>;

/** Sees what passes between the parts of a node. It is called synchronously, and must not throw or change anything. */
export type NodeObserver = {
  /** Returns the log that the Raft node is to use. */
  readonly wrapLog: (log: OpenStores['log']) => LogStore;
  /** Called before the Raft node's first turn. */
  readonly onStarted: (stores: OpenStores, raft: RaftNode<Applied>) => void;
  readonly onReceived: (envelopes: readonly Envelope[]) => void;
  readonly onApplied: (entries: readonly Entry[], results: readonly Applied[]) => void;
  readonly onSnapshotInstalled: (lastApplied: number) => void;
  /** The node has found damage, and tries to repair it. */
  readonly onRepair: (part: 'log' | 'state') => void;
  /** A queue message is about to be delivered to a consumer. */
  readonly onDelivery: (delivery: Delivery, lastApplied: number) => void;
  /** Gets the peers' incarnations as they are on disk: at start-up and after each write. */
  readonly onPeerStarts: (starts: PeerStarts) => void;
};

export type NodePorts = {
  readonly dataDir: DataDirectory;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly stats: ProcessStats;
  readonly dialer: PeerDialer;
  /**
   * Makes the peer service reachable; called first, because bootstrapping needs it. Without it the node refuses a data
   * directory whose cluster has other members.
   */
  readonly listen?: (service: PeerService) => Promise<void> | void;
  /** Replaces `new PeerTransport`. */
  readonly openTransport?: (...args: ConstructorParameters<typeof PeerTransport>) => RaftTransport;
  /** Without it, the node reports that it cannot use the target of continuous backup. */
  readonly openBackupRepository?: OpenBackupRepository;
  readonly openKeptBackups?: (deps: KeptBackupsDeps) => KeptBackups | undefined;
  readonly observer?: NodeObserver;
  /** Counts repaired records, across the runs of one process, and keeps their copies for the repair of a table. */
  readonly repairs?: { count: number; readonly keep?: (key: string, copy: string) => void };
  /** Collects what must be closed, including what was opened before a failed start. */
  readonly opened: OpenResources;
  /** Aborts bootstrapping or joining. */
  readonly signal?: AbortSignal;
  /** The node cannot continue. The outcome of every write that it has not acknowledged is unknown. */
  readonly onFatal: (error: unknown) => void;
  /** Returns true once `onFatal` was called. For a process that outlives its node. */
  readonly hasFailed?: () => boolean;
  /** The node's readiness to serve may have changed. */
  readonly onHealthChange?: () => void;
  /** This read replica was removed or has diverged, and is no longer ready. The caller should close it. */
  readonly onReplicaEnded?: (reason: string) => void;
  readonly onOtherCluster?: LocalCluster['onOtherCluster'];
};

/** What `startNode` builds first, and gives to the parts that it starts after Raft. */
export type CoreParts = {
  readonly self: PeerIdentity;
  readonly node: RaftNode<Applied>;
  /** For every part that proposes entries. */
  readonly heldNode: HeldNode;
  readonly stores: OpenStores;
  readonly gateway: RequestGateway;
  readonly scheduler: Scheduler;
  readonly runs: Runs;
  readonly roundTrips: RoundTrips;
  readonly audit: AuditLog;
  /** Asks the node at a peer address for its identity. */
  readonly hello: GrpcBootstrapPeers['hello'];
  /** The latest membership. */
  readonly membership: () => Membership;
  readonly clusterVersion: () => number;
  readonly diskRoom: () => DiskStatus;
};
