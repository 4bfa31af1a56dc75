/** Protocol parameters. Members may differ in them: a lease follows the shortest promise behind it. */

export type CoreConfig = {
  /**
   * E: the minimum election timeout and the length of a vote promise; deadlines are drawn from [E, 2E). The default
   * replaces a failed leader in about a second, and tolerates event loop stalls of a few hundred ms.
   */
  readonly electionTimeoutMs: number;
  /** The heartbeat interval, E/10 by default. */
  readonly heartbeatMs: number;
  /**
   * How long a new commit index waits for entries to carry it before it is sent alone. The default lets a sequential
   * client's next write carry it, which halves the messages. Follower reads do not wait for it. Entries for spare
   * followers do, so a commit is delayed this much when a follower in the last quorum stops responding.
   */
  readonly commitNoticeMs: number;
  /**
   * The longest that continuous writes postpone appends to spare followers; about ten sequential writes by default.
   * Eventual reads and watches there lag by this much more, plus two commit notices at worst.
   */
  readonly spareWaitMs: number;
  /** The leader lease, measured from when the round was sent. 0.9 E tolerates 5.2% clock drift. */
  readonly leaseMs: number;
  /** The largest rate error of any member's monotonic clock (T-5). Real clocks stay below 0.001. */
  readonly clockDriftMax: number;
  /** If false, every strong read uses ReadIndex. For hosts that suspend or live-migrate (T-4). */
  readonly leaseEnabled: boolean;
  /**
   * A node whose wall clock is further than this from the voters' median should not lead (N-2). From 1 s, which exceeds
   * the measurement error, to a day.
   */
  readonly clockSkewMsMax: number;
  /** A longer gap between two inputs means that the process was paused (T-6). */
  readonly pauseSuspectMs: number;
  /** The largest command. A user's largest commit fits easily. */
  readonly entryBytesMax: number;
  /** Entry bytes per append; a single entry may exceed it (L-5). The default keeps messages below 2 MiB. */
  readonly appendBytesMax: number;
  /** Unacknowledged appends per peer. The default allows 10,000 a second over a round trip of 200 ms. */
  readonly inflightMessagesMax: number;
  /** Unacknowledged entry bytes per peer. The default allows 80 MiB a second over a round trip of 200 ms. */
  readonly inflightBytesMax: number;
  /** Uncommitted entry bytes above which proposals are refused. */
  readonly uncommittedBytesMax: number;
  /** Entry bytes handed out but not yet applied. With more to apply, a follower withholds acknowledgements (K-12). */
  readonly applyAheadBytesMax: number;
  /** Entry bytes to apply per `Ready`. */
  readonly applyBatchBytesMax: number;
  /** Committed but unapplied entries above which proposals are refused (K-5), and acknowledgements withheld. */
  readonly applyLagEntriesMax: number;
  /** Entry bytes kept in memory for lagging peers, so that a brief outage needs no disk reads. */
  readonly windowBytesMax: number;
  /** A write that takes this long has stalled. E by default, as for a failed leader. */
  readonly stallStepDownMs: number;
  /** If true, the leader promotes caught-up learners, one at a time. */
  readonly autoPromote: boolean;
  /** How far a learner may lag when it is promoted. The default is under one heartbeat interval of a busy log. */
  readonly promoteLagEntriesMax: number;
  /** Pending ReadIndex requests. The driver adds at most one per turn. */
  readonly pendingReadsMax: number;
};

export const defaultCoreConfig: CoreConfig = {
  electionTimeoutMs: 500,
  heartbeatMs: 50,
  commitNoticeMs: 5,
  spareWaitMs: 10,
  leaseMs: 450,
  clockDriftMax: 0.05,
  leaseEnabled: true,
  clockSkewMsMax: 10_000,
  pauseSuspectMs: 250,
  entryBytesMax: 1024 * 1024,
  appendBytesMax: 512 * 1024,
  inflightMessagesMax: 2048,
  inflightBytesMax: 16 * 1024 * 1024,
  uncommittedBytesMax: 64 * 1024 * 1024,
  applyAheadBytesMax: 64 * 1024 * 1024,
  applyBatchBytesMax: 4 * 1024 * 1024,
  applyLagEntriesMax: 50_000,
  windowBytesMax: 16 * 1024 * 1024,
  stallStepDownMs: 500,
  autoPromote: true,
  promoteLagEntriesMax: 1000,
  pendingReadsMax: 4096,
};

/** Returns the longest lease that expires before any promise of its round, at the worst drift (see reads/lease.ts). */
function leaseMsMax(config: {
  readonly electionTimeoutMs: number;
  readonly clockDriftMax: number;
}): number {
  const { electionTimeoutMs, clockDriftMax } = config;
  return (electionTimeoutMs * (1 - clockDriftMax)) / (1 + clockDriftMax);
}

/** Returns one sentence per problem; empty if `config` is valid. */
export function validateCoreConfig(config: CoreConfig): readonly string[] {
  const problems: string[] = [];
  const check = (holds: boolean, problem: string): void => {
    if (!holds) problems.push(problem);
  };
  const { clockDriftMax: drift, electionTimeoutMs, heartbeatMs, leaseMs } = config;
  for (const [name, value] of Object.entries(config)) {
    if (typeof value === 'boolean') continue;
    check(Number.isFinite(value) && value > 0, `${name} must be a positive number, not ${value}`);
    const isCounted =
      name.endsWith('BytesMax') ||
      name.endsWith('EntriesMax') ||
      name.endsWith('MessagesMax') ||
      name.endsWith('ReadsMax');
    check(
      !isCounted || Number.isSafeInteger(value),
      `${name} must be a whole number, not ${value}`,
    );
  }
  check(drift < 0.2, `clockDriftMax must be below 0.2, not ${drift}`);
  check(
    electionTimeoutMs >= 5 * heartbeatMs,
    `electionTimeoutMs (${electionTimeoutMs}) must be at least five times heartbeatMs (${heartbeatMs})`,
  );
  check(
    config.commitNoticeMs <= heartbeatMs,
    `commitNoticeMs (${config.commitNoticeMs}) must be at most heartbeatMs (${heartbeatMs})`,
  );
  check(
    leaseMs <= leaseMsMax(config),
    `leaseMs (${leaseMs}) must be at most ${leaseMsMax(config)} for a clock drift of ${drift}`,
  );
  check(
    config.clockSkewMsMax >= 1000 && config.clockSkewMsMax <= 24 * 60 * 60 * 1000,
    `clockSkewMsMax (${config.clockSkewMsMax}) must be from 1000 to 86400000`,
  );
  check(
    config.pauseSuspectMs >= 2 * heartbeatMs,
    `pauseSuspectMs (${config.pauseSuspectMs}) must be at least twice heartbeatMs (${heartbeatMs})`,
  );
  check(
    config.stallStepDownMs >= 2 * heartbeatMs,
    `stallStepDownMs (${config.stallStepDownMs}) must be at least twice heartbeatMs (${heartbeatMs})`,
  );
  check(config.appendBytesMax <= 2 * 1024 * 1024, 'appendBytesMax must be at most 2 MiB');
  check(config.entryBytesMax <= 2 * 1024 * 1024, 'entryBytesMax must be at most 2 MiB');
  check(
    config.inflightBytesMax >= config.appendBytesMax,
    'inflightBytesMax must be at least appendBytesMax',
  );
  check(
    config.uncommittedBytesMax >= 2 * config.entryBytesMax,
    'uncommittedBytesMax must be at least twice entryBytesMax',
  );
  return problems;
}
