/** What every run with groups has: the cluster, its faults, Raft's checkers on each group, and the passing of time. */
import { decodeMembership, type Entry } from '../../../raft/index.ts';
import { Cluster } from '../cluster.ts';
import { FaultSchedule } from '../faults/schedule.ts';
import { noProbe, type NodeProbe } from '../node/probe.ts';
import type { RunChoice } from '../options.ts';
import { RaftCheckers } from '../oracle/raft-checkers.ts';
import type { RunResult } from '../result.ts';
import { zeroStats } from '../stats.ts';
import { Findings } from '../world/findings.ts';
import type { Host } from '../world/host.ts';
import { Scheduler } from '../world/scheduler.ts';
import { Trace } from '../world/trace.ts';
import type { Counter } from './counts.ts';
import type { GroupPlan } from './plan.ts';
import { ReplayChecker } from './replay-checker.ts';
import type { World } from './world.ts';

/** Covers the longest pause between two attempts of a move. */
const settleMsMax = 90_000;
const pollMs = 100;

export type GroupRunOptions = RunChoice & { readonly onTraceLine?: (line: string) => void };

type Observer = Pick<NodeProbe, 'onApplied'> &
  Partial<Pick<NodeProbe, 'onWriteIssued' | 'onCompacting' | 'onSnapshotInstalled'>>;

export class GroupSimulation implements World {
  readonly seed: number;
  readonly cluster: Cluster;
  readonly findings: Findings;
  readonly faults: FaultSchedule;
  /** By group. */
  readonly checkers = new Map<number, RaftCheckers>();
  readonly #replays = new ReplayChecker(this);
  readonly #options: GroupRunOptions;
  readonly #plan: GroupPlan;
  readonly #trace: Trace;
  readonly #counts: Partial<Record<Counter, number>> = {};

  constructor(options: GroupRunOptions, plan: GroupPlan, observer: Observer) {
    const scheduler = new Scheduler();
    const findings = new Findings(() => scheduler.now);
    const probe = this.#probeFor(observer);
    this.seed = options.seed;
    this.findings = findings;
    this.#options = options;
    this.#plan = plan;
    this.#trace = new Trace(options.onTraceLine);
    this.cluster = new Cluster(plan, { scheduler, findings, probe, trace: this.#trace });
    this.faults = new FaultSchedule(options.seed, options.faults, this.cluster);
  }

  readonly count = (name: Counter): void => {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  };

  readonly spawn = (task: Promise<unknown>): void => {
    task.catch((error: unknown) => this.findings.report('unexpected error', String(error)));
  };

  get result(): RunResult {
    const { scheduler, tallies, crashCount } = this.cluster;
    const { injections } = this.faults;
    const holderReads = tallies.reduce((sum, { reads }) => sum + reads.readLease, 0);
    return {
      options: this.#options,
      finding: this.findings.first,
      injections,
      stats: {
        ...zeroStats,
        simulatedMs: scheduler.now,
        events: scheduler.eventCount,
        injections: injections.length,
        crashes: crashCount,
      },
      counts: { ...this.#counts, 'holder reads': holderReads },
      lastLines: this.#trace.last(),
    };
  }

  /** Starts each group as a cluster of its own. */
  async start(): Promise<void> {
    const { cluster, findings } = this;
    const { hasReadLeases, node } = this.#plan;
    const { core } = node;
    const spares = cluster.allHosts.slice(cluster.hosts.length);
    for (const [number, hosts] of cluster.groups.entries()) {
      const first = await cluster.bootstrap(number);
      const group = { hosts: [...hosts, ...spares], first, hasReadLeases, core };
      this.checkers.set(number, new RaftCheckers(group, cluster, findings));
    }
    this.setClocks();
    for (const host of cluster.hosts) cluster.start(host);
  }

  setClocks(): void {
    const { cluster } = this;
    cluster.skipWallTime(0);
    for (const host of cluster.hosts)
      host.wallOffsetMs += this.#plan.offsetsMs[cluster.groupOf(host)] ?? 0;
  }

  async checkReplay({ name, number }: Host): Promise<void> {
    await this.until(() => (this.cluster.processOn(number) ? undefined : `${name} does not start`));
    const process = this.cluster.processOn(number);
    if (process !== undefined && this.findings.first === undefined)
      await this.finish(`the backup does not catch up with ${name}`, this.#replays.check(process));
  }

  /** Runs until the task ends, and reports `problem` if that takes too long. */
  async finish(problem: string, task: Promise<unknown>): Promise<void> {
    let isDone = false;
    this.spawn(task.then(() => (isDone = true)));
    await this.until(() => (isDone ? undefined : problem));
  }

  async until(findProblem: () => string | undefined, rule = 'liveness'): Promise<void> {
    const { findings } = this;
    for (let waitedMs = 0; findings.first === undefined; waitedMs += pollMs) {
      const problem = findProblem();
      if (problem === undefined) return;
      if (waitedMs >= settleMsMax) findings.report(rule, problem);
      else await this.runFor(pollMs);
    }
  }

  async runFor(durationMs: number): Promise<void> {
    const { cluster, findings } = this;
    const { scheduler } = cluster;
    const checkTouched = (): void => {
      const host = cluster.takeTouched();
      if (host !== undefined) this.#checkersOf(host)?.check(host);
    };
    const hasFailed = (): boolean => findings.first !== undefined;
    if (!hasFailed()) await scheduler.run(scheduler.now + durationMs, checkTouched, hasFailed);
  }

  /** A restored group is a new Raft cluster, on a host that has joined no group. */
  #checkersOf(host: Host): RaftCheckers | undefined {
    return this.checkers.get(this.cluster.groups.findIndex((hosts) => hosts.includes(host)));
  }

  #onApplied(host: Host, entries: readonly Entry[]): void {
    const { cluster } = this;
    const process = cluster.processOn(host.number);
    if (process !== undefined) this.#replays.onApplied(process, entries);
    if (this.#checkersOf(host) === undefined) return;
    for (const { kind, index, command } of entries) {
      if (
        kind === 'config' &&
        cluster.viewOf(cluster.groupOf(host)).follow(index, decodeMembership(command))
      )
        this.count('member changes');
    }
  }

  #probeFor(observer: Observer): NodeProbe {
    return {
      ...noProbe,
      ...observer,
      onStarted: (host, started) => {
        this.#checkersOf(host)?.onStarted(host, started);
        if (host.hadLogDamage && this.cluster.isDamaged(host)) this.count('logs repaired');
      },
      onDied: (host) => this.#checkersOf(host)?.onDied(host),
      onWriteDone: (host, write) => this.#checkersOf(host)?.onWriteDone(host, write),
      onRebased: (host, last) => this.#checkersOf(host)?.onRebased(host, last),
      onSent: (host, envelope) => this.#checkersOf(host)?.onSent(host, envelope),
      onReceived: (host, envelope) => this.#checkersOf(host)?.onReceived(host, envelope),
      onWriteIssued: (host, write) => {
        this.#checkersOf(host)?.onWriteIssued(host, write);
        observer.onWriteIssued?.(host, write);
      },
      onApplied: (host, entries, results) => {
        this.#checkersOf(host)?.onApplied(host, entries, results);
        this.#onApplied(host, entries);
        observer.onApplied(host, entries, results);
      },
      onSnapshotInstalled: (host, lastApplied) => {
        this.#checkersOf(host)?.onSnapshotInstalled(host, lastApplied);
        observer.onSnapshotInstalled?.(host, lastApplied);
        this.count('snapshots installed');
      },
    };
  }
}
