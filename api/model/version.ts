/** The cluster versions that this build supports. Versions 1 to 7 came with releases 0.1.0 to 0.7.0. */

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

/** The first cluster version of each feature (N-6). A released number never changes. */
export const featureVersions = {
  firstRelease: firstClusterVersion,

  continuousBackup: 2,
  deleteRange: 2,
  /** Every member states its cluster to clients. */
  identify: 2,
  loadDatabase: 2,
  /** Older nodes reject a membership with locations, replicas or a placement. */
  regions: 2,
  /** Revoked tokens are remembered. */
  retiredTokens: 2,
  setExpiry: 2,
  stateFormat5: 2,
  uploadedBlobs: 2,

  /** A backup repository may hold more than one history. */
  backupHistories: 3,
  /** The database with the most sessions loses a session first. */
  fairSessionEviction: 3,
  fileSnapshots: 3,
  groups: 3,
  idempotencyKeys: 3,
  increment: 3,
  indexes: 3,
  /** Members may have different election timeouts. */
  mixedTimeouts: 3,
  narrowedTokens: 3,
  /** Below this version, a rejection is proposed without its `errors`: it must work during an upgrade. */
  queueErrors: 3,
  replaceDatabase: 3,
  schedules: 3,
  /** Counts and quotas for each database. */
  usage: 3,
  /** The change log and the state hash take a stub in place of a large value. */
  valueStubs: 3,
  /** A restored database may have versionstamps ahead of the log. */
  versionstampOffsets: 3,

  /** Groups notice that one of them was put back or replaced, and delete nothing on an inference (Z-13 to Z-16). */
  groupHistories: 4,
  rangeChecks: 4,
  /** A new id passes over those in use, and a blob that arrives with a taken id is stored under an alias (Z-8). */
  checkedIds: 4,
  /** A limit on size also bounds stored results, `keysIfUndelivered` and schedules, and allows changes of expiry. */
  fullQuotas: 4,
  /** The result of a commit, which is stored for a repeat, names the messages that were dropped as duplicates. */
  reportedDuplicates: 4,
  /** A range deletion under an index's name is refused (Y-7). */
  refusedIndexRanges: 4,
  /** A new index takes an `ArrayBuffer` as bytes (Y-3). */
  indexedBuffers: 4,
  /** An index may have `depth` and `where`. */
  selectiveIndexes: 4,
  /** A retry of dead letters respects `skipIfQueued`. */
  exclusiveTickRetries: 4,
  /** Messages with the same ordering key are delivered one at a time. */
  orderingKeys: 4,
  /** An older leader cannot evaluate ranges that wrap, or `L-3`. */
  denoCronForms: 4,
  /** A database has public keys, which verify signed tokens (U-2). */
  signingKeys: 4,
  /** Each database has a share of the stored tokens, and a revoked token takes none of it. */
  tokenShares: 4,
  liveLists: 4,
  /** Checks can be evaluated without a commit. */
  validation: 4,

  boundedIncrement: 5,
  /** The lease of an ordered message is in the log. */
  orderedLeases: 5,
  /** A released message keeps its own due time, and a retry is never due before the failed attempt. */
  keptDueTimes: 5,
  /** Stored results stay with their data, and are counted by caller. */
  resultSpaces: 5,
  /** Any group loads a database, and a swap claims a database that has no owner (Z-19, Z-20). */
  placedLoads: 5,
  /** A replacement pauses the schedules of the old data. */
  pausedSchedules: 5,
  /** Versionstamps and ids jump in each term, and at an import (N-10). */
  versionstampJumps: 5,
  /** With groups, a database's account has the time of the last commit (Z-16). */
  lastCommitTimes: 5,
  /** A large full backup has format 2, may lie in pieces, and outlives its leader's term. */
  resumableBackups: 5,
  /** Each node stores the sizes that it knows with its checkpoints. */
  storedSizes: 5,
  /** The target of a move stores how far the copy has come, and another sender continues there (Z-21). */
  resumedMoves: 5,
  /** A snapshot's list of files may span several chunks (S-16). */
  dividedFileLists: 5,
  /** Separate commits may repeat a key, and have an expiry. */
  repeatedCommits: 5,
  /** A range check may be of the number of entries alone. */
  countChecks: 5,
  /** An index key may begin with parts of the primary key. */
  leadingParts: 5,
  /** A database may trust the tokens of an identity provider (U-6). */
  issuers: 5,
  /** Several reads may share a view. */
  views: 5,

  /** A commit may name the commits that must be executed first. */
  predecessors: 6,
  /** A database has records of the imports that filled it. */
  importRecords: 6,
  /** A schedule may give its messages an ordering key (N-8). */
  orderedSchedules: 6,
  /** An issuer may require and refuse claims (U-9). */
  claimRules: 6,
  /** The issuers of a database share a bound on their keys, so one key set may take more than a quarter. */
  largeKeySets: 6,
  /** Cancelling or purging a message frees its deduplication key. */
  freedKeys: 6,
  /** The commit of an inline blob stores an uploaded blob, whose chunks go with its key. A load step may have many blobs. */
  wholeBlobs: 6,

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
} as const;

export type FeatureName = keyof typeof featureVersions;

/** The features that a request uses, in any order. `false` stands for none, as in `[isLarge && 'largeKeySets']`. */
export type Features<Name extends FeatureName = FeatureName> = readonly (Name | false)[];

/** Returns the lowest cluster version at which this build may propose an entry with all of `features`. */
export function versionFor(features: Features): number {
  let version = oldestClusterVersion;
  for (const name of features)
    if (name !== false) version = Math.max(version, featureVersions[name]);
  return version;
}
