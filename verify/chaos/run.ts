/**
 * One chaos run: starts a cluster, runs the workload while injecting faults, heals the cluster, waits for recovery,
 * then checks the history. The seed determines the fault order and the clients' operations, but not process scheduling.
 */
import { pause } from '../../base/clock.ts';
import type { Clock } from '../../base/clock.ts';
import { formatSeconds } from '../../base/format.ts';
import { defaultDatabaseName } from '../../storage/index.ts';
import { ChaosBackup } from './backup.ts';
import { joinCalls } from './call-log.ts';
import { checkAvailability } from './checks/availability.ts';
import { checkClient } from './checks/client.ts';
import { checkFaults } from './checks/faults.ts';
import { checkHashes } from './checks/hashes.ts';
import { checkHealth } from './checks/health.ts';
import { checkReadLeases } from './checks/read-leases.ts';
import { checkRecovery, recoveryMsMax } from './checks/recovery.ts';
import { checkRunner } from './checks/runner.ts';
import { WaitTimeoutError } from './cluster/cluster.ts';
import { findRepairedNodes } from './cluster/find-repairs.ts';
import { Testbed } from './cluster/testbed.ts';
import { DatabaseLoad } from './database-load.ts';
import { FaultDeadline } from './fault-deadline.ts';
import type { FaultKind } from './faults/catalog.ts';
import { HealthProbes } from './health-probes.ts';
import { LiveReport } from './live-report.ts';
import { Monitor } from './monitor.ts';
import { Moves } from './moves.ts';
import type { ChaosRecord, CheckResult, FaultSpan, HealthSample, PackedHistory } from './record.ts';
import { runSchedule } from './schedule.ts';
import { watchStalls } from './stalls.ts';
import type { Stall } from './stalls.ts';
import { runCheck } from './workload/workload.ts';
import { Loops } from './workload/pacing.ts';

const flushMs = 250;
const notableStallMs = 1000;
/** The shorter wait for the other nodes when one is corrupted and cannot recover. */
const damagedRecoveryMsMax = 10_000;
/** Fault-free time before the first fault and after recovery. */
const quietMs = 3000;
const token = 'token-of-a-chaos-run';

export type ChaosOptions = {
  /** In each group. */
  readonly nodes: number;
  /** With several groups, `databases` databases have a workload each, and move between the groups. */
  readonly groups?: number;
  readonly databases?: number;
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
  /** Stopped at the end of the run, also after an error. */
  readonly #running: Pick<Loops, 'stop'>[] = [];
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
    const { clock, report } = this.#deps;
    const testbed = new Testbed(
      { ...this.#options, token },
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
    try {
      return await this.#runOn(testbed);
    } finally {
      await Promise.all([stopAll(this.#running), testbed.close()]);
    }
  }

  async #runOn(testbed: Testbed): Promise<ChaosResult> {
    const { nodes, seed, directory, durationMs, kinds, hasRegions = false } = this.#options;
    const { clock, report } = this.#deps;
    const { groups } = testbed;
    const beganAt = new Date(clock.wall()).toISOString();
    await testbed.start();
    report(`${groups.length * nodes} nodes are up`);
    const moves = groups.length > 1 ? await this.#prepareMoves(testbed) : undefined;
    const movers = moves?.movers ?? [];
    const backup =
      this.#options.hasBackup === true
        ? await ChaosBackup.start(testbed, { directory, clock })
        : undefined;
    const loads = this.#loadsOf(testbed, moves);
    this.#running.push(...loads);
    for (const each of loads) await each.start();
    // Their setup takes seconds across regions, and records no calls.
    const loadBegan = this.#now();
    const monitors = groups.map((group) => new Monitor(group, () => this.#now(), groups.length));
    const probes = groups.map((group) => new HealthProbes(group, () => this.#now()));
    const observers = [...monitors, ...probes, this.#startReporting(probes)];
    this.#running.push(...observers);
    for (const mover of movers) mover.start();
    await pause(clock, quietMs);
    await this.#injectFaults(testbed, moves, durationMs - 2 * quietMs);
    testbed.heal();
    report('all faults are healed; waiting for the nodes to recover');
    const healedAt = this.#now();
    const failure = await this.#recover(testbed);
    const tookMs = this.#now() - healedAt;
    await Promise.all([
      pause(clock, quietMs),
      ...(failure === undefined ? probes.map(async (each) => await each.expectHealthy()) : []),
    ]);
    const load = { from: loadBegan, to: this.#now() };
    const movesEnd = moves && runCheck('moves end', moves.finish());
    await stopAll(loads);
    await stopAll(observers);
    const stalls = this.#stalls.filter(({ from, to }) => to > load.from && from < load.to);
    report('checking the history');
    const checks = movesEnd === undefined ? [] : [await movesEnd];
    for (const [at, each] of loads.entries()) {
      checks.push(...(await each.check()));
      const owners = movers[at]?.owners.result();
      if (owners !== undefined) checks.push(each.label(owners));
    }
    if (backup !== undefined) checks.push(await runCheck('restores', backup.check(loads, seed)));
    for (const [at, group] of groups.entries())
      checks.push(ofGroup(await checkHashes(group, clock), at));
    const faults = this.#faults.toSorted((a, b) => a.from - b.from);
    checks.push(
      // After the hash check, during which a node may still hit a bug.
      checkRecovery({
        damaged: [...this.#damaged, ...findRepairedNodes(directory)],
        bugs: this.#bugs,
        failure,
        tookMs,
      }),
      checkHealth(this.#health, faults),
      checkRunner(stalls),
      ...loads.map((each) =>
        each.label(checkAvailability(each.calls, { load, noQuorum: each.noQuorum, stalls })),
      ),
      ...probes.map(({ checker }, at) => ofGroup(checker.result(), at)),
      ...loads.map((each) =>
        each.label(checkClient(each.calls, { faults, noQuorum: each.noQuorum, hasRegions })),
      ),
      checkFaults(kinds, faults, testbed.countInstalls()),
      ...(hasRegions ? monitors.map(({ leases }) => checkReadLeases(leases)) : []),
    );
    return {
      record: {
        seed,
        version: this.#options.version,
        command: this.#options.command,
        beganAt,
        durationMs: this.#now(),
        nodes: testbed.machines.map(({ name }) => name),
        calls: joinCalls(loads.map(({ calls }) => calls)),
        faults,
        leaders: monitors.flatMap(({ leaders }) => leaders),
        health: this.#health,
        checks,
      },
      histories: loads.flatMap(({ histories }) => histories),
    };
  }

  async #prepareMoves(testbed: Testbed): Promise<Moves> {
    const { seed, databases = 1 } = this.#options;
    const moves = new Moves(testbed, this.#deps.clock);
    this.#running.push(moves);
    await moves.createDatabases({ databases, seed, token });
    return moves;
  }

  #loadsOf(testbed: Testbed, moves: Moves | undefined): readonly DatabaseLoad[] {
    const { seed, clients, bulkMiB } = this.#options;
    const first = testbed.group('g1');
    const common = {
      seed,
      clients,
      bulkMiB,
      now: () => this.#now(),
      report: this.#deps.report,
      stalls: this.#stalls,
    };
    const target = {
      endpoints: testbed.entryNodes.map(({ grpcAddress }) => grpcAddress),
      httpUrls: testbed.entryNodes.map(({ httpUrl }) => httpUrl),
      replicaEndpoint: first.replicaEndpoint,
      token,
    };
    if (moves === undefined)
      return [
        new DatabaseLoad({
          ...common,
          name: defaultDatabaseName,
          target,
          hasQuorum: () => first.hasMajority,
        }),
      ];
    const groups = testbed.groups.length;
    return moves.movers.map(
      (mover, at) =>
        new DatabaseLoad({
          ...common,
          name: mover.database.name,
          seed: seed + at,
          target: { ...target, token: mover.database.token },
          hasQuorum: () => mover.hasQuorum,
          moving: { groups, countMoves: () => mover.requestCount },
        }),
    );
  }

  /** Prints false health reports, and the runner's own stalls. */
  #startReporting(probes: readonly HealthProbes[]): Loops {
    const { clock, report } = this.#deps;
    const live = new LiveReport(report, this.#stalls);
    const reporting = new Loops();
    reporting.repeat(
      () =>
        live.flush(
          this.#now(),
          probes.flatMap(({ checker }) => checker.violations),
        ),
      flushMs,
    );
    reporting.signal.addEventListener(
      'abort',
      watchStalls(clock, (ms) => this.#onStall('workload', ms, this.#now())),
    );
    return reporting;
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
  async #recover({ groups }: Testbed): Promise<string | undefined> {
    const isDamaged = this.#damaged.length > 0;
    try {
      for (const group of groups) {
        if (!isDamaged) await group.restoreVoters();
        await group.recovered(isDamaged ? damagedRecoveryMsMax : recoveryMsMax);
      }
      return undefined;
    } catch (error) {
      if (!(error instanceof WaitTimeoutError)) throw error;
      return error.message;
    }
  }

  async #injectFaults(
    testbed: Testbed,
    moves: Moves | undefined,
    durationMs: number,
  ): Promise<void> {
    const { kinds, seed, awaitsEveryKind } = this.#options;
    const signal = AbortSignal.any([this.#options.signal, this.#damage.signal]);
    const awaited = awaitsEveryKind ? kinds : [];
    const deadline = new FaultDeadline({ durationMs, awaited, signal }, this.#deps);
    await runSchedule({
      testbed,
      moves,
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

async function stopAll(parts: readonly Pick<Loops, 'stop'>[]): Promise<void> {
  await Promise.all(parts.map(async (part) => await part.stop()));
}

/** Adds the name of any group but the first to the name of a check. */
function ofGroup(result: CheckResult, at: number): CheckResult {
  return at === 0 ? result : { ...result, name: `${result.name} (g${at + 1})` };
}
