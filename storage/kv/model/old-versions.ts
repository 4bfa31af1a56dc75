/**
 * The first cluster version of each rule or format that all supported versions have (N-6). Old logs and backups are still
 * replayed by the rules of their time, so these numbers never change. No code outside storage/ may depend on them.
 */
export const oldVersions = {
  /** Revoked tokens are remembered. */
  retiredTokens: 2,
  stateFormat5: 2,

  /** The database with the most sessions loses a session first. */
  fairSessionEviction: 3,
  fileSnapshots: 3,
  /** Counts and quotas for each database. */
  usage: 3,
  /** The change log and the state hash take a stub in place of a large value. */
  valueStubs: 3,

  /** Groups notice that one of them was put back or replaced, and delete nothing on an inference (Z-13 to Z-16). */
  groupHistories: 4,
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
  /** A database has public keys, which verify signed tokens (U-2). */
  signingKeys: 4,
  /** Each database has a share of the stored tokens, and a revoked token takes none of it. */
  tokenShares: 4,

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

  /** An issuer may require and refuse claims (U-9). */
  claimRules: 6,
  /** The issuers of a database share a bound on their keys, so one key set may take more than a quarter. */
  largeKeySets: 6,
  /** The commit of an inline blob stores an uploaded blob, whose chunks go with its key. A load step may have many blobs. */
  wholeBlobs: 6,
} as const;
