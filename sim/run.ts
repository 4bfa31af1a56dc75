/**
 * One run: a cluster is bootstrapped, runs under load and faults, is healed, and must recover. The same options give
 * the same run, event by event.
 */
import { asTerm } from '../base/brand.ts';
import { decodeMembership } from '../raft/index.ts';
import type { Entry, EntryId, Envelope, LogWrite } from '../raft/index.ts';
import type { Applied, Delivery } from '../storage/index.ts';
import { Cluster } from './cluster.ts';
import type { NodeProbe } from './node/probe.ts';
import { FaultSchedule } from './faults/schedule.ts';
import type { Injection } from './faults/schedule.ts';
import { ClientOracle } from './oracle/client-oracle.ts';
import type { RunChoice } from './options.ts';
import { HistoryRecorder } from './oracle/history-recorder.ts';
import { LogTimeChecker } from './oracle/log-time-checker.ts';
import { MembershipInvariants } from './oracle/membership-invariants.ts';
import { ProtocolInvariants } from './oracle/protocol-invariants.ts';
import { ProgressChecker } from './oracle/progress-checker.ts';
import { QuorumChecker } from './oracle/quorum-checker.ts';
import { StallChecker } from './oracle/stall-checker.ts';
import { drawPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { Recovery } from './recovery.ts';
import { chance, streamOf, isWorkloadEnabled } from './seeded-random.ts';
import { BackupOperator } from './workload/backup-operator.ts';
import { drawChangeReaders } from './workload/change-reader.ts';
import { Client } from './workload/client.ts';
import type { User } from './workload/client.ts';
import { DatabaseOwner } from './workload/database-owner.ts';
import { TokenAdmin } from './workload/token-admin.ts';
import { ExpiryScript, expiryClients } from './workload/expiry-script.ts';
import { SlowReader } from './workload/slow-reader.ts';
import { MixedScript } from './workload/mixed-script.ts';
import { QueueUsers } from './workload/queue-users.ts';
import { drawRangeUsers } from './workload/range-users.ts';
import { SessionWriter } from './workload/session-writer.ts';
import { drawWatchers } from './workload/watcher.ts';
import { withoutEntropy } from './world/entropy-guard.ts';
import { Findings } from './world/findings.ts';
import type { Finding } from './world/findings.ts';
import type { Host } from './world/host.ts';
import { formatEnvelope } from './world/message-text.ts';
import { Scheduler } from './world/scheduler.ts';
import { Trace } from './world/trace.ts';

const noVote = { term: asTerm(0), votedFor: undefined };
const requestTimeoutMs = 1500;
/** A node keeps trying a KV Connect write for this long. After recovery it must know the outcome much sooner. */
const longDeadlineMs = 240_000;
/** Fraction of the runs in which a majority must first make progress alone. */
const majorityAloneShare = 0.3;

export type RunOptions = RunChoice & {
  /** Overrides the value that the seed draws; see `Plan`. */
  readonly upgradeAtMs?: number;
  /** Receives each trace line as it happens. */
  readonly onTraceLine?: (line: string) => void;
};

export type RunStats = {
  readonly simulatedMs: number;
  readonly events: number;
  /** Faults injected. */
  readonly injections: number;
  readonly elections: number;
  readonly crashes: number;
  readonly snapshots: number;
  /** A joint change counts once, when it completes. */
  readonly membershipChanges: number;
  /** Elections won through a leadership transfer. */
  readonly transfers: number;
  readonly committed: number;
  /** Client operations checked. */
  readonly checked: number;
  /** Retries of session writes. */
  readonly sessionRetries: number;
  readonly entriesExpired: number;
  /** Duplicate session requests that got their stored result. */
  readonly sessionRepeats: number;
  /** Requests that were applied after their session had expired. */
  readonly sessionsExpired: number;
  /** States that watchers received. */
  readonly statesWatched: number;
  /** Views that the slow reader read to the end. */
  readonly viewsRead: number;
  /** Databases created besides the default one. */
  readonly databases: number;
  /** Queue messages delivered to consumers. */
  readonly messagesDelivered: number;
  /** Commits that change readers received. */
  readonly commitsStreamed: number;
  readonly rangesDeleted: number;
  /** Blobs that a client read to the end. */
  readonly blobsRead: number;
  /** Log segments that reached the backup store. */
  readonly segmentsShipped: number;
};

export type RunResult = {
  readonly options: RunChoice;
  readonly finding: Finding | undefined;
  readonly injections: readonly Injection[];
  readonly stats: RunStats;
  /** The last events, for a report. */
  readonly lastLines: readonly string[];
};

export async function simulate(options: RunOptions): Promise<RunResult> {
  return await withoutEntropy(async () => await new Run(options).run());
}

class Run implements NodeProbe {
  readonly #options: RunOptions;
  readonly #plan: Plan;
  readonly #scheduler = new Scheduler();
  readonly #findings = new Findings(() => this.#scheduler.now);
  readonly #trace: Trace;
  readonly #cluster: Cluster;
  readonly #oracle = new ClientOracle(this.#findings, () => this.#scheduler.now);
  readonly #history = new HistoryRecorder();
  readonly #memberships: MembershipInvariants;
  readonly #stalls: StallChecker;
  readonly #quorums: QuorumChecker;
  readonly #progress: ProgressChecker;
  readonly #backups: BackupOperator;
  readonly #logTimes = new LogTimeChecker(this.#findings);
  #protocol: ProtocolInvariants | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
    const { seed, onTraceLine } = options;
    this.#plan = drawPlan(seed);
    this.#trace = new Trace(onTraceLine);
    const { clockRates, initialCount, node } = this.#plan;
    this.#cluster = new Cluster(
      {
        seed,
        clockRates,
        initialCount,
        node,
        upgradeAtMs: options.upgradeAtMs ?? this.#plan.upgradeAtMs,
      },
      {
        scheduler: this.#scheduler,
        trace: this.#trace,
        findings: this.#findings,
        probe: this,
      },
    );
    this.#backups = new BackupOperator(seed, this.#cluster, this.#findings);
    this.#stalls = new StallChecker(node.core.stallStepDownMs, this.#findings);
    this.#quorums = new QuorumChecker(node.core.electionTimeoutMs, this.#findings);
    this.#progress = new ProgressChecker(node.core.inflightMessagesMax, this.#findings);
    this.#memberships = new MembershipInvariants(
      {
        numberOf: (id) => this.#cluster.view.numberOf(id),
        committedIndex: () => this.#protocol?.committedIndex ?? 0,
        durableVoteOf: (host) => this.#protocol?.durableVoteOf(host) ?? noVote,
      },
      this.#findings,
    );
  }

  async run(): Promise<RunResult> {
    const { seed, seconds } = this.#options;
    const { clientCount, keyCount, valueBytes } = this.#plan;
    const cluster = this.#cluster;
    const first = await cluster.bootstrap();
    this.#memberships.onCommitted(first.index, cluster.view.membership);
    this.#protocol = new ProtocolInvariants(
      {
        electionTimeoutMs: this.#plan.node.core.electionTimeoutMs,
        first,
        bootstrapCount: this.#plan.initialCount,
        numberOf: (id) => cluster.view.numberOf(id),
      },
      cluster.allHosts,
      this.#findings,
    );
    for (const host of cluster.hosts) cluster.start(host);
    const script = new MixedScript(streamOf(seed, 'workload'), { keyCount, valueBytes });
    const writers = this.#writers();
    const clients: User[] = Array.from({ length: clientCount }, (_, position) =>
      this.#client(position + 1, script, writers.get(this.#plan.sessionOfClient[position])),
    );
    const expiryScript = new ExpiryScript(streamOf(seed, 'expiry'));
    const expiryCount = isWorkloadEnabled(seed, 'expiring entries') ? expiryClients : 0;
    for (let number = 1; number <= expiryCount; number += 1) {
      clients.push(this.#expiryClient(clientCount + number, expiryScript));
    }
    const oracle = this.#oracle;
    const { model, catalog } = oracle;
    const deps = { cluster, oracle, model, catalog, findings: this.#findings };
    const ranges = drawRangeUsers({ ...this.#plan, seed }, deps);
    clients.push(...ranges.clients);
    const watchers = [...drawWatchers(seed, script.watchable, deps), ...ranges.watchers];
    const changeReaders = [...drawChangeReaders(seed, deps), ...ranges.changeReaders];
    for (const each of [...clients, ...watchers, ...changeReaders]) each.start();
    const owner = new DatabaseOwner(seed, { cluster, catalog, now: () => model.now });
    owner.start();
    const tokenAdmin = new TokenAdmin(seed, cluster);
    tokenAdmin.start();
    const queueUsers = new QueueUsers(seed, { cluster, checker: this.#oracle.queues });
    queueUsers.start();
    const reader = new SlowReader(seed, deps);
    reader.start();
    this.#backups.start();
    const faults = new FaultSchedule(seed, this.#options.faults, cluster);
    faults.start();
    await this.#runFor(seconds * 1000);
    faults.end();
    this.#backups.stop();
    await this.#recover(script, {
      clients,
      watchers,
      changeReaders,
      owner,
      tokenAdmin,
      queueUsers,
      backups: this.#backups,
    });
    if (this.#findings.first === undefined) {
      this.#history.check(this.#findings, (write) => this.#oracle.indexOf(write));
    }
    return {
      options: this.#options,
      finding: this.#findings.first,
      injections: faults.injections,
      stats: {
        simulatedMs: this.#scheduler.now,
        events: this.#scheduler.eventCount,
        injections: faults.injections.length,
        elections: this.#protocol.electionCount,
        crashes: cluster.crashCount,
        snapshots: this.#protocol.snapshotCount,
        membershipChanges: cluster.view.changeCount,
        transfers: this.#protocol.transferCount,
        committed: this.#protocol.committedIndex,
        checked: this.#oracle.checkedCount,
        entriesExpired: this.#oracle.model.expiries.expiredCount,
        sessionRetries: [...writers.values()].reduce((sum, { retryCount }) => sum + retryCount, 0),
        sessionRepeats: this.#oracle.sessions.repeatCount,
        sessionsExpired: this.#oracle.sessions.expiredCount,
        statesWatched: watchers.reduce((sum, { count }) => sum + count, 0),
        viewsRead: reader.count,
        databases: owner.count,
        messagesDelivered: this.#oracle.queues.deliveredCount,
        commitsStreamed: changeReaders.reduce((sum, { count }) => sum + count, 0),
        rangesDeleted: model.deletedRangeCount,
        blobsRead: ranges.blobReader?.count ?? 0,
        segmentsShipped: this.#backups.checker?.segmentCount ?? 0,
      },
      lastLines: this.#trace.last(),
    };
  }

  onStarted(host: Host, started: Parameters<NodeProbe['onStarted']>[1]): void {
    this.#protocol?.onStarted(host, started);
    this.#memberships.onStarted(host, started.log);
  }

  onDied(host: Host): void {
    this.#protocol?.onDied(host);
    this.#stalls.onDied(host);
    this.#quorums.onDied(host);
  }

  onWriteIssued(host: Host, write: LogWrite): void {
    this.#protocol?.onWriteIssued(host, write);
    this.#memberships.onWriteIssued(host, write);
    this.#stalls.onWriteIssued(host, write);
  }

  onWriteDone(host: Host, write: LogWrite): void {
    this.#protocol?.onWriteDone(host, write);
    this.#memberships.onWriteDone(host, write);
    this.#stalls.onWriteDone(host, write);
  }

  onCompacting(host: Host, index: number): void {
    // A node whose disk is nearly full keeps no entries for the backup.
    const isLow = this.#cluster.processOn(host.number)?.isDiskLow ?? host.disk.isFull;
    if (isLow) this.#backups.checker?.excuseUpTo(index);
  }

  onRebased(host: Host, last: EntryId): void {
    this.#protocol?.onRebased(host, last);
    this.#memberships.onRebased(host);
  }

  onSnapshotInstalled(host: Host, lastApplied: number): void {
    this.#protocol?.onSnapshotInstalled(host, lastApplied);
    this.#backups.checker?.excuseUpTo(lastApplied);
  }

  onSent(host: Host, envelope: Envelope): void {
    const to = `n${this.#cluster.view.numberOf(envelope.to)}`;
    this.#cluster.trace(host, () => formatEnvelope(envelope, to));
    this.#protocol?.onSent(host, envelope);
    this.#quorums.onSent(host, envelope);
    this.#progress.onSent(envelope);
  }

  onReceived(host: Host, envelope: Envelope): void {
    this.#quorums.onReceived(host, envelope);
  }

  onApplied(host: Host, entries: readonly Entry[], results: readonly Applied[]): void {
    this.#protocol?.onApplied(host, entries, results);
    this.#backups.checker?.onApplied(host, entries, this.#cluster.processOn(host.number));
    entries.forEach((entry, position) => {
      this.#logTimes.onApplied(entry);
      const applied = results[position];
      if (applied !== undefined) this.#oracle.onApplied(host.name, entry, applied);
      if (entry.kind === 'config') {
        const membership = decodeMembership(entry.command);
        const isNew = this.#cluster.view.follow(entry.index, membership);
        if (isNew) this.#memberships.onCommitted(entry.index, membership);
      }
    });
  }

  onDelivered(host: Host, delivery: Delivery, lastApplied: number): void {
    const { hosts } = this.#cluster;
    const clocks = hosts.map(({ latestWallMs }) => latestWallMs);
    const latestMs = Math.max(this.#oracle.model.now, ...clocks);
    this.#oracle.queues.onDelivered(host.name, delivery, { lastApplied, latestMs });
  }

  /** Returns a writer for each session that clients use. */
  #writers(): ReadonlyMap<number | undefined, SessionWriter> {
    const numbers = new Set(this.#plan.sessionOfClient.filter((number) => number !== undefined));
    const findings = this.#findings;
    return new Map(
      [...numbers].map((number) => {
        const random = streamOf(this.#options.seed, `session ${number}`);
        const deps = { cluster: this.#cluster, random, findings };
        return [number, new SessionWriter(this.#plan.session, deps)];
      }),
    );
  }

  #client(number: number, script: MixedScript, writer?: SessionWriter): Client {
    const { seed } = this.#options;
    const deadlineMs = number % 3 === 2 ? longDeadlineMs : requestTimeoutMs;
    return new Client(
      { number, thinkMs: this.#plan.thinkMs, timeoutMs: requestTimeoutMs, deadlineMs },
      {
        cluster: this.#cluster,
        oracle: this.#oracle,
        script,
        writer,
        random: streamOf(seed, `client ${number}`),
        onCompleted: (call, response) => this.#history.add(call, response, this.#scheduler.now),
      },
    );
  }

  /** Its operations stay out of the history, because the linearizability checker does not model expiry. */
  #expiryClient(number: number, script: ExpiryScript): Client {
    return new Client(
      {
        number,
        thinkMs: this.#plan.thinkMs,
        timeoutMs: requestTimeoutMs,
        deadlineMs: requestTimeoutMs,
      },
      {
        cluster: this.#cluster,
        oracle: this.#oracle,
        script,
        random: streamOf(this.#options.seed, `client ${number}`),
        onCompleted: () => undefined,
      },
    );
  }

  async #recover(
    script: MixedScript,
    workloads: Parameters<Recovery['wholeCluster']>[1],
  ): Promise<void> {
    const { seed } = this.#options;
    const recovery = new Recovery({
      seed,
      cluster: this.#cluster,
      findings: this.#findings,
      oracle: this.#oracle,
      script,
      runFor: async (durationMs) => await this.#runFor(durationMs),
    });
    const prober = this.#client(0, script);
    if (chance(streamOf(seed, 'recovery'), majorityAloneShare)) {
      await recovery.majorityAlone(prober);
    }
    await recovery.wholeCluster(prober, workloads);
  }

  async #runFor(durationMs: number): Promise<void> {
    await this.#scheduler.run(
      this.#scheduler.now + durationMs,
      () => this.#checkTouched(),
      () => this.#findings.first !== undefined,
    );
  }

  #checkTouched(): void {
    const host = this.#cluster.takeTouched();
    if (host === undefined) return;
    const status = this.#protocol?.check(host);
    this.#cluster.notifyLeading(host);
    if (status === undefined || this.#protocol === undefined) return;
    const isWritten = this.#protocol.issuedLengthOf(host) === status.lastIndex;
    this.#memberships.check(host, status, isWritten);
    this.#progress.check(host.name, status);
    const process = this.#cluster.processOn(host.number);
    if (process !== undefined) this.#logTimes.check(host.name, process.stateMachine);
    // A node that is shutting down only waits for its disk; it no longer acts as leader.
    if (process?.isClosing === true) return;
    this.#stalls.check(host, status);
    this.#quorums.check(host, status);
  }
}
