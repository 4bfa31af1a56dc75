/** Measures what a quiet database, and a second one that another process floods, cost each other. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { Command } from 'commander';

import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../client/core/index.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { LocalProcess } from '../../../tools/launcher/index.ts';
import { percentile, print, progress, reportTargets, table } from '../../lib/report.ts';
import type { Target } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { floodedKeys, floodNamed, floods, floodValue } from '../load/floods.ts';
import { clock } from '../load/grpc-load.ts';
import { commitAll, elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly floods: string;
  readonly duration: number;
  readonly rate: number;
  readonly basePort?: number;
  readonly program?: string;
  readonly baseline?: string;
};

type QuietRun = { readonly latencies: readonly (readonly number[])[]; readonly failures: number };

type Result = QuietRun & {
  readonly name: string;
  readonly aloneRate: number;
  readonly kept: number;
};

/** The part of its rate that a flood must keep. */
const keptMin = { besideQuiet: 0.7, besideIdle: 0.85 };
const idleCallsPerSecond = 10;
const floodWarmUpMs = 3000;
const warmUpMs = 6000;
const quietKeys = 1000;
const flooded = 'flooded';
/** Longer than release 0.3.0 remembers a database's work. */
const pauseMs = 2100;

const quietCalls: readonly ((kv: Kv, key: number) => Promise<unknown>)[] = [
  async (kv, key) => await kv.get(['quiet', key]),
  async (kv, key) => await kv.set(['quiet', key], floodValue),
  async (kv, key) => {
    const range = { start: ['quiet', key], end: ['quiet', key + 10] };
    for await (const _ of kv.list(range));
  },
];

async function callQuiet(kv: Kv, turn: number): Promise<void> {
  await quietCalls[turn % quietCalls.length]?.(kv, (7 * turn) % quietKeys);
}

/** Open loop: a call starts on time, whether or not the earlier ones have ended. */
async function runQuiet(kv: Kv, rate: number, ms: number): Promise<QuietRun> {
  const latencies = quietCalls.map((): number[] => []);
  const calls: Promise<unknown>[] = [];
  const startedAt = performance.now();
  for (let turn = 0; turn < (rate * ms) / 1000; turn += 1) {
    const waitMs = startedAt + (1000 * turn) / rate - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    const kind = turn % quietCalls.length;
    const call = timeOf(async () => await callQuiet(kv, turn));
    calls.push(call.then((tookMs) => latencies[kind]?.push(tookMs)).catch(progress));
  }
  await Promise.all(calls);
  return { latencies, failures: calls.length - latencies.flat().length };
}

/** Resolves when the flood has started, to a function that returns its units so far. */
async function startFlood(args: readonly string[], processes: Processes): Promise<() => number> {
  let output = '';
  const program = join(import.meta.dirname, '../load/flood-main.js');
  const child = new LocalProcess([process.execPath, program, ...args], {
    kind: 'captured',
    cwd: '.',
    onOutput: (text) => void (output += text),
  });
  processes.own({ close: () => child.signal('SIGKILL') });
  while (!output.includes('progress') && child.exit === undefined) await sleep(5);
  return () => {
    if (child.exit !== undefined) throw new Error(`the flood failed: ${output}`);
    return Number([...output.matchAll(/progress (\d+)\n/g)].at(-1)?.[1]);
  };
}

/** The flood runs alone between two halves beside the quiet database, so that a drift of its rate cancels out. */
async function measureFlood(
  name: string,
  kv: Kv,
  endpoints: readonly string[],
  options: Options,
): Promise<Result> {
  await using processes = new Processes();
  const readUnits = await startFlood([name, flooded, ...endpoints], processes);
  const rateDuring = async (work: Promise<unknown>): Promise<number> => {
    const before = readUnits();
    const ms = await timeOf(async () => await work);
    return (1000 * (readUnits() - before)) / ms;
  };
  const rate = floodNamed(name).hasIdleNeighbor ? idleCallsPerSecond : options.rate;
  const warmUp = await runQuiet(kv, rate, floodWarmUpMs);
  const halves: QuietRun[] = [];
  const runHalf = async (): Promise<unknown> =>
    halves.push(await runQuiet(kv, rate, options.duration / 2));
  const firstRate = await rateDuring(runHalf());
  await sleep(pauseMs);
  const aloneRate = await rateDuring(sleep(options.duration));
  const secondRate = await rateDuring(runHalf());
  return {
    name,
    aloneRate,
    kept: (firstRate + secondRate) / 2 / aloneRate,
    latencies: quietCalls.map((_, kind) => halves.flatMap((half) => half.latencies[kind] ?? [])),
    failures: halves.reduce((sum, { failures }) => sum + failures, warmUp.failures),
  };
}

function medianOf({ latencies }: QuietRun): number {
  return percentile(latencies.flat(), 0.5);
}

function rowOf(result: Result): string[] {
  const { name, latencies, failures, aloneRate, kept } = result;
  const medians = latencies.map((each) => percentile(each, 0.5));
  const times = [medianOf(result), ...medians, percentile(latencies.flat(), 0.99)];
  const alone = `${Math.round(aloneRate)} ${floodNamed(name).unit}`;
  return [name, ...times.map((ms) => ms.toFixed(1)), String(failures), alone, kept.toFixed(2)];
}

async function measureBuild(
  program: string | undefined,
  options: Options,
): Promise<readonly Result[]> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, program, basePort: options.basePort });
  const { endpoints } = cluster;
  await using kv = await cluster.openKv();
  const admin = processes.own(new AdminClient({ endpoints, timeoutMs: 10_000 }, { clock }));
  await new CatalogClient(admin).createDatabase({ name: flooded, id: randomUUID() });
  await using other = await openKv({ endpoints, database: flooded });
  await commitAll(kv, { to: quietKeys }, (commit, key) => commit.set(['quiet', key], floodValue));
  await commitAll(other, { to: floodedKeys }, (commit, key) =>
    commit.set(['flood', key], floodValue),
  );
  progress('warming up');
  await keepCalling(8, elapsed(warmUpMs), async (turn) => await callQuiet(kv, turn));
  const results: Result[] = [];
  for (const name of options.floods.split(',')) {
    progress(name);
    results.push(await measureFlood(name, kv, endpoints, options));
  }
  const times = ['median ms', 'of gets', 'of sets', 'of lists', 'p99 ms'];
  print(program ?? 'this build');
  print(table(['flood', ...times, 'failed', 'flood alone/s', 'kept'], results.map(rowOf)));
  return results;
}

function targetsOf(result: Result, baseline: Result | undefined): readonly Target[] {
  const { name, failures, kept } = result;
  const { hasIdleNeighbor } = floodNamed(name);
  const least = hasIdleNeighbor ? keptMin.besideIdle : keptMin.besideQuiet;
  const targets = [
    { text: `${name}: no quiet call fails`, isMet: failures === 0 },
    { text: `${name}: the flood keeps ${least} of its rate`, isMet: kept >= least },
  ];
  if (baseline === undefined || hasIdleNeighbor) return targets;
  const isMet = medianOf(result) < medianOf(baseline);
  return [...targets, { text: `${name}: the quiet median is below the baseline's`, isMet }];
}

async function main(options: Options): Promise<void> {
  for (const name of options.floods.split(',')) floodNamed(name);
  const results = await measureBuild(options.program, options);
  const baseline =
    options.baseline === undefined ? [] : await measureBuild(options.baseline, options);
  reportTargets(results.flatMap((result, at) => targetsOf(result, baseline[at])));
}

export const command = new Command()
  .option('--floods <names>', 'separated by commas', Object.keys(floods).join(','))
  .option('--duration <time>', 'of each measurement', duration, 5000)
  .option('--rate <n>', "the quiet database's calls per second", integer(), 300)
  .option('--base-port <port>', 'the start of the range of ports', integer())
  .option('--program <file>', 'measure another build: its bin/kvorum.js')
  .option('--baseline <file>', 'also measure another build, and compare the medians')
  .action(main);
