/**
 * One run: a cluster is bootstrapped, runs under load and faults, is healed, and must recover. The same options give
 * the same run, event by event.
 */
import { decodeMembership } from '../../raft/index.ts';
import type { Entry, EntryId, Envelope, LogWrite } from '../../raft/index.ts';
import { commitIndexOf, decodeQueueKey } from '../../storage/index.ts';
import type { Applied, Delivery } from '../../storage/index.ts';
import { hasBookings } from './bookings/booking-users.ts';
import { hasSavers } from './saves/savers.ts';
import { restoredStamp } from './copies/copy-user.ts';
import { Cluster } from './cluster.ts';
import type { Tally } from './node/node-process.ts';
import type { NodeProbe } from './node/probe.ts';
import { grayFailures, slowSync } from './faults/gray-faults.ts';
import { FaultSchedule } from './faults/schedule.ts';
import { GroupRun } from './groups/run.ts';
import { hasIndexes, hasSelectiveIndexes } from './indexes/index-users.ts';
import { ClientOracle } from './oracle/client-oracle.ts';
import type { RunChoice } from './options.ts';
import { HealthChecker, healthPollMs } from './oracle/health-checker.ts';
import { HistoryRecorder } from './oracle/history-recorder.ts';
import { RaftCheckers } from './oracle/raft-checkers.ts';
import { drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { RecoveryRun } from './recoveries/run.ts';
import { Recovery } from './recovery.ts';
import { drawRegionPlan } from './region-plan.ts';
import { chance, pick, streamOf } from './seeded-random.ts';
import type { RunResult } from './result.ts';
import type { Stage } from './stage.ts';
import { TransferRun } from './transfers/run.ts';
import { hasLiveLists } from './workload/list-watcher.ts';
import { hasSigningKeys } from './workload/key-admin.ts';
import { hasOrdering } from './workload/queue-users.ts';
import { Users } from './workload/users.ts';
import { withoutEntropy } from './world/entropy-guard.ts';
import { Findings } from './world/findings.ts';
import type { Host } from './world/host.ts';
import { formatEnvelope } from './world/message-text.ts';
import { Scheduler } from './world/scheduler.ts';
import { Trace } from './world/trace.ts';

/** The faults begin after this long even if read leases are not on yet. */
const warmUpMsMax = 15_000;
const warmUpStepMs = 100;
/** Fraction of the runs in which a majority must first make progress alone. */
const majorityAloneShare = 0.3;
/** Fraction of the runs that end with a `GrayPhase`. */
const grayShare = 0.3;

export type RunOptions = RunChoice & {
  /** Overrides the value that the seed draws; see `Plan`. */
  readonly upgradeAtMs?: number;
  /** Overrides whether the run has the index workload. */
  readonly indexes?: boolean;
  /** Overrides whether that workload uses `depth` and `where`, or leading parts. */
  readonly selectiveIndexes?: boolean | 'leading';
  /** Overrides whether queue messages have ordering keys. */
  readonly ordering?: boolean;
  /** Overrides whether the run has the booking workload. */
  readonly bookings?: boolean;
  /** Overrides whether programs save keys without waiting. */
  readonly savers?: boolean;
  /** Adds calls for import records to a run of one group. No seed draws them. */
  readonly importRecords?: boolean;
  /** Adds a cron job, with an ordered schedule, to a run of one group. No seed draws it. */
  readonly cronJob?: boolean;
  /** Adds restored copies that hold their jobs back to a run of one group. No seed draws them. */
  readonly copies?: boolean;
  /** Overrides whether the run has live lists. */
  readonly liveLists?: boolean;
  /** Overrides whether signing keys are added and removed. */
  readonly signingKeys?: boolean;
  /** Overrides whether a run with groups has an operator's recoveries, as even seeds do, or constant moves. */
  readonly recoveries?: boolean;
  /** A run with groups takes only its script. */
  readonly stage?: Stage | undefined;
  /** Receives each trace line as it happens. */
  readonly onTraceLine?: (line: string) => void;
};

export async function simulate(options: RunOptions): Promise<RunResult> {
  const { groups, seed, stage, recoveries = seed % 2 === 0 && stage === undefined } = options;
  const OneGroup = options.transfers === true ? TransferRun : Run;
  const Kind = groups === true ? (recoveries ? RecoveryRun : GroupRun) : OneGroup;
  return await withoutEntropy(async () => await new Kind(options).run());
}

class Run implements NodeProbe {
  readonly #options: RunOptions;
  readonly #plan: Plan;
  readonly #scheduler = new Scheduler();
  readonly #findings = new Findings(() => this.#scheduler.now);
  readonly #trace: Trace;
  readonly #cluster: Cluster;
  readonly #oracle = new ClientOracle(
    this.#findings,
    () => this.#scheduler.now,
    () => this.#raft?.protocol.committedIndex ?? 0,
  );
  readonly #history = new HistoryRecorder();
  readonly #health: HealthChecker;
  readonly #users: Users;
  #raft: RaftCheckers | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
    const { seed, onTraceLine } = options;
    const drawn = options.regions === true ? drawRegionPlan(seed) : drawPlan(seed);
    this.#plan = options.stage?.plan?.(drawn) ?? drawn;
    this.#trace = new Trace(onTraceLine);
    const { regions } = this.#plan;
    const { upgradeAtMs = this.#plan.upgradeAtMs, bookings = hasBookings(seed) } = options;
    this.#cluster = new Cluster(
      { ...this.#plan, seed, upgradeAtMs, geography: regions?.geography },
      { scheduler: this.#scheduler, trace: this.#trace, findings: this.#findings, probe: this },
    );
    this.#users = new Users(
      seed,
      {
        ...this.#plan,
        indexes: options.indexes ?? hasIndexes(seed),
        bookings,
        savers: options.savers ?? hasSavers(seed, bookings),
        importRecords: options.importRecords === true,
        cronJob: options.cronJob === true,
        copies: options.copies === true,
        ordering: options.ordering ?? hasOrdering(seed),
        liveLists: options.liveLists ?? hasLiveLists(seed),
        signingKeys: options.signingKeys ?? hasSigningKeys(seed),
        selectiveIndexes: options.selectiveIndexes ?? hasSelectiveIndexes(seed),
      },
      {
        cluster: this.#cluster,
        oracle: this.#oracle,
        history: this.#history,
        findings: this.#findings,
      },
    );
    const { timeouts, view } = this.#cluster;
    this.#health = new HealthChecker(
      {
        appliedIndex: () => this.#oracle.model.lastIndex,
        limitMsOf: (host) => (this.#cluster.isReplica(host) ? 20 : 10) * timeouts.longestMs,
        numberOf: (id) => view.numberOf(id),
      },
      this.#findings,
    );
  }

  async run(): Promise<RunResult> {
    const { seed, seconds, stage } = this.#options;
    const cluster = this.#cluster;
    const first = await cluster.bootstrap();
    const group = {
      hosts: cluster.allHosts,
      first,
      core: this.#plan.node.core,
      hasReadLeases: this.#plan.regions !== undefined,
    };
    this.#raft = new RaftCheckers(group, cluster, this.#findings);
    const { protocol, progress } = this.#raft;
    for (const host of cluster.hosts) cluster.start(host);
    stage?.script?.(cluster);
    this.#pollHealth();
    await this.#warmUp();
    this.#users.start();
    const faults = new FaultSchedule(seed, this.#options.faults, cluster, stage?.faults);
    faults.start();
    await this.#runFor(seconds * 1000);
    faults.end();
    this.#users.backups?.stop();
    await this.#recover();
    if (this.#findings.first === undefined) {
      this.#history.check(this.#findings, (write) => this.#oracle.indexOf(write));
    }
    const { tallies, hosts, view } = cluster;
    const sumOf = (countOf: (tally: Tally) => number): number =>
      tallies.reduce((sum, tally) => sum + countOf(tally), 0);
    return {
      options: this.#options,
      finding: this.#findings.first,
      injections: faults.injections,
      stats: {
        simulatedMs: this.#scheduler.now,
        events: this.#scheduler.eventCount,
        injections: faults.injections.length,
        elections: protocol.electionCount,
        crashes: cluster.crashCount,
        snapshots: protocol.snapshotCount,
        logSkips: progress.skipCount,
        logFallbacks: progress.fallbackCount,
        membershipChanges: cluster.view.changeCount,
        transfers: protocol.transferCount,
        committed: protocol.committedIndex,
        checked: this.#oracle.checkedCount,
        entriesExpired: this.#oracle.model.expiries.expiredCount,
        sessionRepeats: this.#oracle.sessions.repeatCount,
        sessionsExpired: this.#oracle.sessions.expiredCount,
        messagesDelivered: this.#oracle.queues.deliveredCount,
        messagesReleased: this.#oracle.queues.model.releasedCount,
        rangesDeleted: this.#oracle.model.deletedRangeCount,
        indexesBuilt: this.#oracle.model.indexes.builtCount,
        buildsFailed: this.#oracle.model.indexes.failedCount,
        buildsResumed: this.#oracle.model.indexes.resumedCount,
        indexReads: this.#oracle.indexReadCount,
        ...this.#users.counts,
        holderReads: sumOf(({ reads }) => reads.readLease),
        holderWaits: sumOf(({ reads }) => reads.readLeaseWaited),
        pausedReads: sumOf(({ pausedReads }) => pausedReads),
        replicasRemoved: hosts.filter(
          (host) => cluster.isReplica(host) && view.isRemoved(host.number),
        ).length,
        neighborSnapshots: sumOf(({ neighborSnapshots }) => neighborSnapshots),
      },
      lastLines: this.#trace.last(),
    };
  }

  onStarted(host: Host, started: Parameters<NodeProbe['onStarted']>[1]): void {
    this.#raft?.onStarted(host, started);
  }

  onDied(host: Host): void {
    this.#raft?.onDied(host);
    this.#health.onDied(host);
  }

  onWriteIssued(host: Host, write: LogWrite): void {
    this.#raft?.onWriteIssued(host, write);
  }

  onWriteDone(host: Host, write: LogWrite): void {
    this.#raft?.onWriteDone(host, write);
  }

  onCompacting(host: Host, index: number): void {
    // A node whose disk is nearly full keeps no entries for the backup.
    const isLow = this.#cluster.processOn(host.number)?.isDiskLow ?? host.disk.isFull;
    if (isLow) this.#users.backups?.checker?.excuseUpTo(index);
  }

  onRebased(host: Host, last: EntryId): void {
    this.#raft?.onRebased(host, last);
  }

  onSnapshotInstalled(host: Host, lastApplied: number): void {
    this.#raft?.onSnapshotInstalled(host, lastApplied);
    this.#users.backups?.checker?.excuseUpTo(lastApplied);
  }

  onSent(host: Host, envelope: Envelope): void {
    const to = `n${this.#cluster.view.numberOf(envelope.to)}`;
    this.#cluster.trace(host, () => formatEnvelope(envelope, to));
    this.#raft?.onSent(host, envelope);
  }

  onReceived(host: Host, envelope: Envelope): void {
    this.#raft?.onReceived(host, envelope);
    this.#health.onReceived(host, envelope.from);
  }

  onApplied(host: Host, entries: readonly Entry[], results: readonly Applied[]): void {
    this.#raft?.onApplied(host, entries, results);
    this.#users.backups?.checker?.onApplied(host, entries, this.#cluster.processOn(host.number));
    entries.forEach((entry, position) => {
      const applied = results[position];
      const isFirst = entry.index > this.#oracle.model.lastIndex;
      if (applied !== undefined) this.#oracle.onApplied(host.name, entry, applied);
      if (isFirst) this.#users.onApplied();
      if (entry.kind === 'config')
        this.#cluster.view.follow(entry.index, decodeMembership(entry.command));
    });
    const machine = this.#cluster.processOn(host.number)?.stateMachine;
    if (machine !== undefined) this.#oracle.usage.check(host.name, machine);
  }

  onDelivered(host: Host, delivery: Delivery, lastApplied: number): void {
    const { slot } = decodeQueueKey(delivery.key);
    if (this.#oracle.holds.isCopy(slot)) {
      if (commitIndexOf(delivery.key) === restoredStamp)
        this.#oracle.holds.onRun('a restored message', slot, lastApplied);
      return;
    }
    const { hosts } = this.#cluster;
    const clocks = hosts.map(({ latestWallMs }) => latestWallMs);
    const latestMs = Math.max(this.#oracle.model.now, ...clocks);
    this.#oracle.queues.onDelivered(host.name, delivery, { lastApplied, latestMs });
  }

  /** In a run with regions: sets the placement, adds the first replicas, and waits for the placement to commit. */
  async #warmUp(): Promise<void> {
    const { regions } = this.#plan;
    if (regions === undefined) return;
    const cluster = this.#cluster;
    cluster.placement.set(regions.placement);
    for (let count = 0; count < regions.replicaCount; count += 1) cluster.addReplica();
    const end = this.#scheduler.now + (regions.hasWarmUp ? warmUpMsMax : 0);
    while (
      !cluster.placement.isCommitted &&
      this.#scheduler.now < end &&
      this.#findings.first === undefined
    ) {
      await this.#runFor(warmUpStepMs);
    }
  }

  async #recover(): Promise<void> {
    const { seed, stage } = this.#options;
    const deps = {
      seed,
      grayStage: stage?.gray,
      cluster: this.#cluster,
      findings: this.#findings,
      oracle: this.#oracle,
      users: this.#users,
      runFor: async (durationMs: number) => await this.#runFor(durationMs),
    };
    const recovery = new Recovery(deps);
    if (chance(streamOf(seed, 'recovery'), majorityAloneShare)) await recovery.majorityAlone();
    const random = streamOf(seed, 'gray failure');
    // Most of the rules for slowness are about syncs.
    const gray = pick(random, [...grayFailures, slowSync, slowSync]);
    const isGray = chance(random, grayShare) && !this.#options.faults.without.has(gray.name);
    const staged = grayFailures.find(({ name }) => name === stage?.gray?.failure);
    await recovery.wholeCluster(staged ?? (isGray ? gray : undefined));
    // A gray failure may still slow the disks.
    if (staged === undefined && !isGray) await recovery.stageContest();
    await recovery.stageRaces();
    await recovery.stopBackups();
  }

  async #runFor(durationMs: number): Promise<void> {
    await this.#scheduler.run(
      this.#scheduler.now + durationMs,
      () => this.#checkTouched(),
      () => this.#findings.first !== undefined,
    );
  }

  #pollHealth(): void {
    this.#scheduler.after(healthPollMs, () => this.#pollHealth());
    for (const host of this.#cluster.hosts) {
      const process = this.#cluster.processOn(host.number);
      if (process === undefined || process.isClosing || host.isPaused) continue;
      this.#health.check(host, process.health(), process.status());
    }
  }

  #checkTouched(): void {
    const host = this.#cluster.takeTouched();
    if (host !== undefined) this.#raft?.check(host);
  }
}
