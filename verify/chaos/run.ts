/**
 * One chaos run: starts a cluster, runs the workload while injecting faults, heals the cluster, waits for recovery,
 * then checks the history. The seed determines the fault order and the clients' operations, but not process scheduling.
 */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { formatSeconds } from '../../base/format.ts';
import { ChaosBackup } from './backup.ts';
import { CallLog } from './call-log.ts';
import { checkAvailability } from './checks/availability.ts';
import { checkClient } from './checks/client.ts';
import { checkFaults } from './checks/faults.ts';
import { checkHashes } from './checks/hashes.ts';
import { checkHealth } from './checks/health.ts';
import { checkReadLeases } from './checks/read-leases.ts';
import { checkRecovery, recoveryMsMax } from './checks/recovery.ts';
import { checkRunner } from './checks/runner.ts';
import { ChaosCluster, WaitTimeoutError } from './cluster/cluster.ts';
import { findRepairedNodes } from './cluster/find-repairs.ts';
import { FaultDeadline } from './fault-deadline.ts';
import type { FaultKind } from './faults/catalog.ts';
import { HealthProbes } from './health-probes.ts';
import { LiveReport } from './live-report.ts';
import { Monitor } from './monitor.ts';
import type { ChaosRecord, FaultSpan, HealthSample, PackedHistory } from './record.ts';
import { runSchedule } from './schedule.ts';
import { watchStalls } from './stalls.ts';
import type { Stall } from './stalls.ts';
import { startWorkload } from './workload/workload.ts';
import { Loops } from './workload/pacing.ts';

const flushMs = 250;
const notableStallMs = 1000;
/** The shorter wait for the other nodes when one is corrupted and cannot recover. */
const damagedRecoveryMsMax = 10_000;
/** Fault-free time before the first fault and after recovery. */
const quietMs = 3000;
const token = 'token-of-a-chaos-run';

export type ChaosOptions = {
  readonly nodes: number;
  readonly durationMs: number;
  /** Extends the run, by a bounded time, until each of `kinds` has completed once. */
  readonly awaitsEveryKind: boolean;
  readonly seed: number;
  readonly kinds: readonly FaultKind[];
  readonly clients: number;
  readonly bulkMiB: number;
  /** Runs continuous backup, and checks restores from it. */
  readonly hasBackup?: boolean;
  /** Spreads the nodes over three distant regions with read leases, and adds a read replica. */
  readonly hasRegions?: boolean;
  /** The first node's port. Nodes are ten ports apart. */
  readonly basePort: number;
  /** Holds the nodes' data and logs. */
  readonly directory: string;
  readonly version: string;
  /** The command that repeats the run. */
  readonly command: string;
  /** Ends the run early. The history so far is still checked. */
  readonly signal: AbortSignal;
};

export type ChaosDeps = {
  readonly clock: Clock;
  /** Prints a progress line. */
  readonly report: (line: string) => void;
};

export type ChaosResult = {
  readonly record: ChaosRecord;
  readonly histories: readonly PackedHistory[];
};

/** Rejects if the cluster fails to start. */
export async function runChaos(options: ChaosOptions, deps: ChaosDeps): Promise<ChaosResult> {
  return await new ChaosRun(options, deps).run();
}

class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #deps: ChaosDeps;
  readonly #beganAt: number;
  readonly #calls = new CallLog();
  readonly #faults: FaultSpan[] = [];
  readonly #health: HealthSample[] = [];
  readonly #stalls: Stall[] = [];
  readonly #bugs: string[] = [];
  /** Nodes that detected corruption. The first one stops the faults. */
  readonly #damaged: string[] = [];
  readonly #damage = new AbortController();

  constructor(options: ChaosOptions, deps: ChaosDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#beganAt = deps.clock.monotonic();
  }

  async run(): Promise<ChaosResult> {
    const { nodes, basePort, seed, directory, clients, bulkMiB, durationMs, kinds } = this.#options;
    const { hasRegions = false } = this.#options;
    const { clock, report } = this.#deps;
    const beganAt = new Date(clock.wall()).toISOString();
    const cluster = await ChaosCluster.start(
      { nodes, basePort, seed, directory, token, hasRegions },
      {
        clock,
        onHealth: (sample) => this.#health.push({ at: this.#now(), ...sample }),
        onProxyStall: ({ stallMs, endedAt }) =>
          this.#onStall('proxies', stallMs, this.#now() - (clock.wall() - endedAt)),
        onUnexpectedExit: (node, { how, isDamaged, bug }) => {
          report(bug === undefined && !isDamaged ? how : `VIOLATION: ${how}`);
          if (bug !== undefined) this.#bugs.push(how);
          if (!isDamaged) return;
          this.#damaged.push(node);
          this.#damage.abort();
        },
      },
    );
    const observers: Loops[] = [];
    const stopObserving = async (): Promise<unknown> =>
      await Promise.all(observers.splice(0).map(async (each) => await each.stop()));
    try {
      report(`${nodes} nodes are up`);
      const backup =
        this.#options.hasBackup === true
          ? await ChaosBackup.start(cluster, { directory, clock })
          : undefined;
      const now = (): number => this.#now();
      const live = new LiveReport(report, this.#stalls);
      const workload = await startWorkload({
        target: cluster,
        hasQuorum: () => cluster.hasMajority,
        seed,
        clients,
        bulkMiB,
        now,
        onCall: (call) => {
          this.#calls.add(call);
          live.onCall(call);
        },
      });
      // Its setup takes seconds across regions, and records no calls.
      const loadBegan = this.#now();
      const monitor = new Monitor(cluster, { now, onNoQuorum: (at) => live.onNoQuorum(at) });
      const probes = new HealthProbes(cluster, now);
      const reporting = new Loops();
      observers.push(monitor, probes, reporting);
      reporting.repeat(
        () => live.flush(now(), [...workload.violations(), ...probes.checker.violations]),
        flushMs,
      );
      reporting.signal.addEventListener(
        'abort',
        watchStalls(clock, (ms) => this.#onStall('workload', ms, now())),
      );
      await pause(clock, quietMs);
      await this.#injectFaults(cluster, durationMs - 2 * quietMs);
      cluster.heal();
      report('all faults are healed; waiting for the nodes to recover');
      const healedAt = this.#now();
      const failure = await this.#recover(cluster);
      const tookMs = this.#now() - healedAt;
      await Promise.all([
        pause(clock, quietMs),
        failure === undefined ? probes.expectHealthy() : undefined,
      ]);
      const load = { from: loadBegan, to: this.#now() };
      await workload.stop();
      await stopObserving();
      const { noQuorum, leaders, leases } = monitor;
      const stalls = this.#stalls.filter(({ from, to }) => to > load.from && from < load.to);
      report('checking the history');
      const checks = [
        ...(await workload.check()),
        ...(backup === undefined ? [] : [await backup.check(workload.histories, seed)]),
        await checkHashes(cluster, clock),
        // After the hash check, during which a node may still hit a bug.
        checkRecovery({
          damaged: [...this.#damaged, ...findRepairedNodes(directory)],
          bugs: this.#bugs,
          failure,
          tookMs,
        }),
        checkHealth(this.#health, this.#faults),
        checkRunner(stalls),
        checkAvailability(this.#calls, { load, noQuorum, stalls }),
        probes.checker.result(),
        checkClient(this.#calls, { faults: this.#faults, noQuorum, hasRegions }),
        checkFaults(kinds, this.#faults, cluster.countInstalls()),
        ...(hasRegions ? [checkReadLeases(leases)] : []),
      ];
      return {
        record: {
          seed,
          version: this.#options.version,
          command: this.#options.command,
          beganAt,
          durationMs: this.#now(),
          nodes: cluster.machines.map(({ name }) => name),
          calls: this.#calls,
          faults: this.#faults.toSorted((a, b) => a.from - b.from),
          leaders,
          health: this.#health,
          checks,
        },
        histories: workload.histories,
      };
    } finally {
      await Promise.all([stopObserving(), cluster.close()]);
    }
  }

  #now(): number {
    return this.#deps.clock.monotonic() - this.#beganAt;
  }

  #onStall(part: Stall['part'], stallMs: number, to: number): void {
    this.#stalls.push({ part, from: to - stallMs, to });
    if (stallMs > notableStallMs)
      this.#deps.report(`warning: the runner's ${part} stalled for ${formatSeconds(stallMs)}`);
  }

  /** Returns the timeout message if the cluster does not recover. */
  async #recover(cluster: ChaosCluster): Promise<string | undefined> {
    const isDamaged = this.#damaged.length > 0;
    try {
      if (!isDamaged) await cluster.restoreVoters();
      await cluster.recovered(isDamaged ? damagedRecoveryMsMax : recoveryMsMax);
      return undefined;
    } catch (error) {
      if (!(error instanceof WaitTimeoutError)) throw error;
      return error.message;
    }
  }

  async #injectFaults(cluster: ChaosCluster, durationMs: number): Promise<void> {
    const { kinds, seed, awaitsEveryKind } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#damage.signal]);
    const awaited = awaitsEveryKind ? kinds : [];
    const deadline = new FaultDeadline({ durationMs, awaited, signal }, this.#deps);
    await runSchedule({
      cluster,
      kinds,
      seed,
      signal: deadline.signal,
      now: () => this.#now(),
      onFault: (fault) => {
        this.#faults.push(fault);
        this.#deps.report(`${fault.text}; lasted ${formatSeconds(fault.to - fault.from)}`);
        deadline.onFault(fault);
      },
    }).finally(() => deadline.close());
  }
}
