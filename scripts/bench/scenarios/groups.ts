/** Compares the writes of three groups with those of one, and measures the cost of a relayed write and of an idle group. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { kvorumDialect, runLoad, startWorkload } from '../../../cmd/bench/index.ts';
import { LoadClient } from '../../../net/index.ts';
import { createDatabase } from '../../lib/databases.ts';
import { print, progress, reportTargets, sum, table } from '../../lib/report.ts';
import { duration, integer, positiveNumber } from '../../lib/runner.ts';
import { BenchGroups } from '../groups/cluster.ts';
import type { BenchGroup } from '../groups/cluster.ts';
import { CpuCaps } from '../groups/cpu-caps.ts';
import { clock, connectionsPerNode, random } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { cpuUs, Processes } from '../processes.ts';

type Options = Readonly<Record<'duration' | 'concurrency' | 'cores', number>> & {
  readonly cgroup?: string;
};
/** Writes to the database of `token`, through the leader of `group`. */
type Load = { readonly group: BenchGroup; readonly token: string };
type Measured = {
  readonly label: string;
  readonly perSecond: number;
  readonly failed: number;
  /** Used by each group. */
  readonly cores: readonly number[];
};

const speedupMin = 2.5;
const costRatioMax = 1.15;
/** An idle group may use this much more while another is busy. */
const idleCoresMax = 0.02;
const keys = 100_000;

class Meter {
  readonly results: Measured[] = [];
  readonly #groups: BenchGroup[] = [];
  readonly #cluster: BenchGroups;
  readonly #options: Options;
  readonly #caps: CpuCaps;

  constructor(cluster: BenchGroups, caps: CpuCaps, options: Options) {
    this.#cluster = cluster;
    this.#caps = caps;
    this.#options = options;
  }

  /** Adds a group with one database, and warms it up. */
  async addGroup(): Promise<Load> {
    const { admin } = this.#cluster;
    const group = await this.#cluster.add();
    const isFirst = this.#groups.push(group) === 1;
    if (!isFirst) await admin.groups.setBalancer(false);
    const { token } = await createDatabase(admin, group.name, isFirst ? undefined : group.name);
    await this.write({ group, token });
    return { group, token };
  }

  async write({ group, token }: Load): Promise<{ readonly done: number; readonly failed: number }> {
    const { concurrency, duration: durationMs } = this.#options;
    const endpoints = [await this.#cluster.leaderOf(group)];
    const fields = [['authorization', `Bearer ${token}`] as const];
    using client = await LoadClient.open(
      { endpoints, connectionsPerEndpoint: connectionsPerNode, fields },
      { clock },
    );
    const next = startWorkload(
      'put',
      { keys, valueBytes },
      { dialect: kvorumDialect(valueBytes), random },
    );
    const { operations, errors } = await runLoad(
      next,
      { concurrency, warmupMs: 0, durationMs },
      { client, clock },
    );
    return { done: operations, failed: sum(Object.values(errors)) };
  }

  async measure(label: string, loads: readonly Load[]): Promise<Measured> {
    progress(label);
    const ms = this.#options.duration;
    // Lets the compactions of the last load end.
    await sleep(ms / 5);
    const before = this.#groups.map(({ pids }) => cpuUs(pids));
    const [counts] = await Promise.all([
      Promise.all(loads.map((load) => this.write(load))),
      sleep(ms),
    ]);
    const result = {
      label,
      perSecond: (1000 * sum(counts.map(({ done }) => done))) / ms,
      failed: sum(counts.map(({ failed }) => failed)),
      cores: this.#groups.map(({ pids }, at) => (cpuUs(pids) - (before[at] ?? 0)) / ms / 1000),
    };
    this.results.push(result);
    return result;
  }

  /** Returns undefined without a cgroup. */
  async measureCapped(label: string, loads: readonly Load[]): Promise<Measured | undefined> {
    const { cgroup, cores } = this.#options;
    if (cgroup === undefined) return undefined;
    const lifts = this.#groups.map(({ pids }) => this.#caps.cap(pids, cores, cgroup));
    const result = await this.measure(`${label}, ${cores} cores each`, loads);
    for (const lift of lifts) lift();
    return result;
  }
}

function usPerWrite({ cores, perSecond }: Measured): number {
  return (1e6 * sum(cores)) / perSecond;
}

function toRow(result: Measured): readonly (string | number | undefined)[] {
  const { label, perSecond, failed, cores } = result;
  const cost = perSecond > 0 ? usPerWrite(result).toFixed(1) : undefined;
  return [
    label,
    Math.round(perSecond),
    failed,
    cost,
    cores.map((each) => each.toFixed(3)).join(', '),
  ];
}

async function main(options: Options): Promise<void> {
  using caps = new CpuCaps();
  await using processes = new Processes();
  const meter = new Meter(new BenchGroups(processes), caps, options);
  const g1 = await meter.addGroup();
  const oneCapped = await meter.measureCapped('one group', [g1]);
  const one = await meter.measure('one group', [g1]);
  const [g2, g3] = [await meter.addGroup(), await meter.addGroup()];
  const threeCapped = await meter.measureCapped('three groups', [g1, g2, g3]);
  const three = await meter.measure('three groups', [g1, g2, g3]);
  const idle = await meter.measure('three groups, idle', []);
  const direct = await meter.measure('only g3', [g3]);
  const relayed = { group: g2.group, token: g3.token };
  await meter.write(relayed);
  await meter.measure('only g3, through g2', [relayed]);
  print(
    table(
      ['load', 'writes/s', 'failed', 'CPU µs a write', 'cores of each group'],
      meter.results.map(toRow),
    ),
  );
  const cost = usPerWrite(three) / usPerWrite(one);
  const extra = Math.max(
    ...direct.cores.slice(0, 2).map((cores, at) => cores - (idle.cores[at] ?? 0)),
  );
  const speedup = oneCapped && threeCapped && threeCapped.perSecond / oneCapped.perSecond;
  reportTargets([
    { text: 'no write fails', isMet: meter.results.every(({ failed }) => failed === 0) },
    speedup === undefined
      ? {
          text: `a write costs ${cost.toFixed(2)} times the CPU with three groups (at most ${costRatioMax})`,
          isMet: cost <= costRatioMax,
        }
      : {
          text: `three capped groups take ${speedup.toFixed(2)} times the writes of one (at least ${speedupMin})`,
          isMet: speedup >= speedupMin,
        },
    {
      text: `the other groups use ${extra.toFixed(3)} cores more than when idle (at most ${idleCoresMax})`,
      isMet: extra <= idleCoresMax,
    },
  ]);
}

export const command = new Command()
  .option('--duration <time>', 'of each measurement and warm-up', duration, 10_000)
  .option('--concurrency <n>', 'writes in flight to each group', integer(), 256)
  .option('--cgroup <dir>', 'cap the CPU in new cgroups below this one, such as /sys/fs/cgroup/cpu')
  .option('--cores <n>', 'the cap of each group; the load needs CPU too', positiveNumber, 0.4)
  .action(main);
