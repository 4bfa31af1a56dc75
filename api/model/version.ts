/** The cluster versions that this build supports. Version N came with release 0.N.0. */

/** The version of a new cluster, and of one whose state has no version record. */
export const firstClusterVersion = 1;

/** The lowest version at which this build proposes entries. Below it, a node only replays its log and rises (N-6). */
export const oldestClusterVersion = 6;

/** The highest version that this build supports. */
export const latestClusterVersion = 7;

export const olderUpgradeAdvice =
  'To upgrade a cluster below version 6, either stop all nodes of all groups and start them with the new release, ' +
  'or first finish a rolling upgrade to release 0.6.0';

/** Returns why this build refuses a peer whose highest cluster version is `supported`, if it does. */
export function findOldRelease(peer: string, supported: number): string | undefined {
  if (supported >= oldestClusterVersion) return undefined;
  return `${peer} runs a release before 0.6.0, or has a max-cluster-version below 6, and must be upgraded. ${olderUpgradeAdvice}`;
}

/** The first cluster version of each feature that the oldest version lacks (N-6). A released number never changes. */
export const featureVersions = {
  /** A range deletion with only one bound in an index is refused (Y-7). */
  refusedIndexBounds: 7,
  /** Bytes, not a count, bound a queue's dead letters, and the queue's summary counts those that are dropped. */
  sizedDeadLetters: 7,
  /** Turning continuous backup off keeps its setting for the next start. */
  stoppedBackup: 7,
  /** A restored copy holds the original's jobs back (N-11). */
  heldCopies: 7,
  /** A small blob has no grace period, and a closing database ends that of the other blobs. */
  smallBlobs: 7,
  /** The change log stores the time of each commit. */
  changeTimes: 7,
  /** A commit can require that no other has written its keys since a versionstamp. */
  untouchedChecks: 7,
  /** A schedule keeps its last runs, and can be run at once. */
  scheduleRuns: 7,
} as const;
