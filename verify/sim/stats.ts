/** What a run counts, to show that it reached each feature. */

export const zeroStats = {
  simulatedMs: 0,
  events: 0,
  /** Faults injected. */
  injections: 0,
  elections: 0,
  crashes: 0,
  snapshots: 0,
  /** Attempts to send a snapshot although the log had the entries (S-17). */
  logSkips: 0,
  /** Peers that got the log after all: the attempt failed, or offered a view that they were past. */
  logFallbacks: 0,
  /** A joint change counts once, when it completes. */
  membershipChanges: 0,
  /** Elections won through a leadership transfer. */
  transfers: 0,
  committed: 0,
  /** Client operations checked. */
  checked: 0,
  /** Retries of session writes. */
  sessionRetries: 0,
  entriesExpired: 0,
  /** Duplicate session requests that got their stored result. */
  sessionRepeats: 0,
  /** Requests that were applied after their session had expired. */
  sessionsExpired: 0,
  /** States that watchers received. */
  statesWatched: 0,
  /** Views that the slow reader read to the end. */
  viewsRead: 0,
  /** Databases created besides the default one. */
  databases: 0,
  /** Queue messages delivered to consumers. */
  messagesDelivered: 0,
  /** Held messages whose turn came. */
  messagesReleased: 0,
  /** Commits that change readers received. */
  commitsStreamed: 0,
  rangesDeleted: 0,
  /** Blobs that a client read to the end. */
  blobsRead: 0,
  /** Log segments that reached the backup store. */
  segmentsShipped: 0,
  indexesBuilt: 0,
  buildsFailed: 0,
  /** Builds that a new leader continued. */
  buildsResumed: 0,
  /** Gets and lists under the name of an index that had a result. */
  indexReads: 0,
  /** Acknowledged transactions of the booking workload. */
  transactionsCommitted: 0,
  /** Those that returned or threw without a write. */
  transactionsValidated: 0,

  // The rest are 0 in a run without regions.
  /** Strong reads that a holder of a read lease served at once. */
  holderReads: 0,
  /** Strong reads that a holder served after it had applied the entries that touch them. */
  holderWaits: 0,
  /** Reads in the middle of which the process was paused. */
  pausedReads: 0,
  /** Replicas that joined and were removed again. */
  replicasRemoved: 0,
  /** Snapshots that replicas requested from a node other than the leader. */
  neighborSnapshots: 0,
};

export type RunStats = Readonly<typeof zeroStats>;

/** Builds stats from the value of each counter. */
export function statsFrom(valueOf: (name: keyof RunStats) => number): RunStats {
  const stats = { ...zeroStats };
  let name: keyof RunStats;
  for (name in stats) stats[name] = valueOf(name);
  return stats;
}

export function addStats(left: RunStats, right: RunStats): RunStats {
  return statsFrom((name) => left[name] + right[name]);
}
