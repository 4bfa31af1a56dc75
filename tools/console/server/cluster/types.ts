/**
 *   GET  /api/cluster            -> ClusterSnapshot
 *   GET  /api/cluster/history    -> Sample[], oldest first
 *   GET  /api/cluster/live       events: `history` (Sample[]) once, then `snapshot` (ClusterSnapshot) and `sample` (Sample)
 *   POST /api/cluster/controls   ControlAction -> ControlsState; only under `kvorum up`
 *
 * With several Raft groups, these show the first; `live` takes another as `?group=`.
 * Times named `atMs` are Unix times.
 */

export type ClusterSnapshot = {
  readonly atMs: number;
  readonly health: ClusterHealth;
  /** What is wrong, if `health` is `unavailable`, `unreachable` or `refused`. */
  readonly problem: string | null;
  readonly clusterId: string | null;
  /** The leader's name. */
  readonly leader: string | null;
  readonly term: number | null;
  /** How many more voters may fail. Negative without a quorum. */
  readonly toleratedFailures: number;
  /** By name. While no node responds, these are the last known members. */
  readonly nodes: readonly NodeView[];
  /** Null for a cluster without regions or zones. */
  readonly geography: GeographyView | null;
  /** Newest first. */
  readonly events: readonly ClusterEvent[];
  /** Most urgent first. Null if no node could be examined. */
  readonly findings: readonly ClusterFinding[] | null;
  readonly controls: ControlsState | null;
  /** Absent in a cluster of one group. The findings cover all groups, and the other fields the one that is shown. */
  readonly groups?: readonly {
    readonly name: string;
    readonly health: ClusterHealth;
    readonly isShown: boolean;
  }[];
};

/**
 *   connecting    no node has responded or failed yet
 *   degraded      there is a leader with a quorum, but some node is not healthy
 *   unavailable   nodes respond, but there is no leader with a quorum
 *   unreachable   no node responds
 *   refused       the nodes do not show their status to the console's token
 */
export type ClusterHealth =
  | 'connecting'
  | 'healthy'
  | 'degraded'
  | 'unavailable'
  | 'unreachable'
  | 'refused';

export type GeographyView = {
  /** Those with a member. The preferred leader regions come first, in their order. */
  readonly regions: readonly RegionView[];
  /** Each pair of regions once, if it was measured. */
  readonly roundTrips: readonly {
    readonly from: string;
    readonly to: string;
    readonly ms: number;
  }[];
  /** Phrases that say which region's and zone's loss the cluster survives. Empty without a leader. */
  readonly survival: readonly string[];
};

export type RegionView = {
  readonly name: string;
  /** 1 for the most preferred leader region; null if it is none. */
  readonly leaderPreference: number | null;
};

export type NodeView = {
  readonly name: string;
  /** Its gRPC address. */
  readonly address: string;
  readonly isVoter: boolean;
  /** Null for a node that is not a member. */
  readonly region: string | null;
  readonly zone: string | null;
  readonly holdsReadLease: boolean;
  /** Null if it does not respond. A deposed leader that does not know it yet is a follower here. */
  readonly role: 'leader' | 'follower' | 'candidate' | 'learner' | 'replica' | null;
  /** `cut-off`: it responds, but is not in contact with a leader. `impaired` and `waiting`: see `problem`. */
  readonly health: 'healthy' | 'catching-up' | 'impaired' | 'cut-off' | 'waiting' | 'unreachable';
  readonly problem: string | null;
  /** The committed entries that it lacks. Null without a leader. */
  readonly lagEntries: number | null;
  /** Null if it does not respond. */
  readonly stats: NodeStats | null;
};

export type NodeStats = {
  readonly version: string;
  readonly term: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly uptimeMs: number;
  readonly diskBytes: number;
  readonly memoryBytes: number;
  readonly fsyncP99Ms: number;
};

/** The requests of about one second, over all nodes. Null is a gap in the chart: nothing was measured. */
export type Sample = {
  readonly atMs: number;
  readonly readsPerSecond: number | null;
  readonly writesPerSecond: number | null;
  readonly errorsPerSecond: number | null;
  readonly readP50Ms: number | null;
  readonly readP99Ms: number | null;
  readonly writeP50Ms: number | null;
  readonly writeP99Ms: number | null;
};

export type ClusterEvent = {
  /** Unique, and the same in every snapshot. */
  readonly id: string;
  readonly atMs: number;
  readonly level: 'info' | 'warning';
  /** The node that reported it; null for an election, and for what the console saw or did. */
  readonly node: string | null;
  readonly message: string;
};

export type ClusterFinding = {
  readonly code: string;
  readonly severity: 'critical' | 'warning' | 'info';
  readonly message: string;
  /** What to do, in words. */
  readonly advice: string;
  /** A command that does it. */
  readonly command: string | null;
};

/** `restart` starts a killed node, or kills and starts a running one. `heal` undoes every fault. */
export type ControlAction =
  | { readonly action: 'load-on' | 'load-off' | 'heal' }
  | {
      readonly action: 'kill' | 'restart' | 'pause' | 'resume' | 'partition' | 'reconnect';
      readonly node: string;
    }
  | { readonly action: 'isolate-region' | 'reconnect-region'; readonly region: string };

export type ControlsState = {
  readonly isLoadOn: boolean;
  /** False for a cluster of one node. */
  readonly canPartition: boolean;
  readonly nodes: readonly NodeControlState[];
  /** The regions that are cut off from the others. Absent unless `kvorum up` runs several. */
  readonly isolatedRegions?: readonly string[];
};

export type NodeControlState = {
  readonly name: string;
  /** `failed`: it exited with an error that a restart does not cure. */
  readonly process: 'running' | 'paused' | 'killed' | 'restarting' | 'failed';
  readonly isPartitioned: boolean;
};
