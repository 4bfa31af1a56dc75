/** Compares this build with releases. Each has three nodes and its own client, and they take turns. */
import { join } from 'node:path';

import { Command, InvalidArgumentError, Option } from 'commander';

import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { loadReleasedBuild } from '../../../test/support/cluster/released-build.ts';
import { median, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { byDataSet, chooseCases, type ListedCase } from '../cases.ts';
import { BenchCluster } from '../cluster.ts';
import { commitAll, elapsed, keepCalling } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { MeasuredCluster } from '../measured-cluster.ts';
import { Processes } from '../processes.ts';

const releases = ['0.4.0', '0.5.0', '0.6.0'] as const;
type Release = (typeof releases)[number];
type Options = {
  readonly release: readonly Release[];
  readonly cases?: readonly ListedCase[];
  readonly keys?: number;
  readonly callers: number;
  readonly rounds: number;
  readonly duration: number;
  readonly warmup: number;
  readonly basePort: number;
};
type Build = {
  readonly program: string | undefined;
  readonly basePort: number;
  readonly open: typeof openKv;
};
type Workload = (kv: Kv, caller: number) => Promise<unknown>;
/** Runs a workload on one build, and returns its operations per second. */
type Side = (durationMs: number) => Promise<number>;
/** A workload's rate in each round: first for this build, then for each release. */
type Rates = { readonly name: string; readonly bySide: readonly (readonly number[])[] };

const clientKeys = 10_000;
/** Between the ports of two builds. */
const portOffset = 100;
/** Precedes each run over plain gRPC, which opens new connections. */
const leadInMs = 500;
const value = new Uint8Array(valueBytes);
const anyKey = (): [string, number] => ['bench', Math.floor(Math.random() * clientKeys)];

const workloads: Readonly<Record<string, Workload>> = {
  gets: (kv) => kv.get(anyKey()),
  sets: (kv) => kv.set(anyKey(), value),
  transactions: (kv, caller) =>
    kv.transaction(async (tx) => {
      const entry = await tx.get<number>(['counts', caller]);
      tx.set(entry.key, (entry.value ?? 0) + 1);
    }),
};

async function inTurns(name: string, sides: readonly Side[], options: Options): Promise<Rates> {
  progress(name);
  for (const side of sides) await side(options.warmup);
  const turns = sides.map((side) => ({ side, rates: new Array<number>() }));
  for (let round = 0; round < options.rounds; round += 1) {
    for (const { side, rates } of round % 2 === 0 ? turns : turns.toReversed())
      rates.push(await side(options.duration));
  }
  return { name, bySide: turns.map(({ rates }) => rates) };
}

async function* throughClients(builds: readonly Build[], options: Options): AsyncIterable<Rates> {
  await using processes = new Processes();
  const clients = [];
  for (const { open, ...launch } of builds) {
    const cluster = new BenchCluster('kvorum', { processes, ...launch });
    await cluster.findLeader();
    const kv = processes.own(await open({ endpoints: cluster.endpoints }));
    await commitAll(kv, { to: clientKeys }, (commit, n) => commit.set(['bench', n], value));
    clients.push({ cluster, kv });
  }
  for (const [name, workload] of Object.entries(workloads)) {
    const sides = clients.map(({ cluster, kv }) => async (ms: number) => {
      const rate = await keepCalling(options.callers, elapsed(ms), (_, at) => workload(kv, at));
      // Its compactions would slow down the next side.
      await cluster.settle();
      return rate;
    });
    yield await inTurns(name, sides, options);
  }
}

async function* overGrpc(builds: readonly Build[], options: Options): AsyncIterable<Rates> {
  for (const { data, cases } of byDataSet(options.cases ?? [], options.keys)) {
    await using processes = new Processes();
    const clusters = [];
    for (const { program, basePort } of builds) {
      const launch = { ...data, processes, program, basePort, isSpread: true };
      clusters.push(await MeasuredCluster.start('kvorum', launch));
    }
    for (const one of cases) {
      const name = `${one.workload}:${one.concurrency}`;
      const sides = clusters.map((cluster) => async (durationMs: number) => {
        const run = await cluster.measure('kvorum', one, { warmupMs: leadInMs, durationMs });
        if (Object.keys(run.errors).length > 0) progress(`${name}: ${JSON.stringify(run.errors)}`);
        await (data.isGrowing === true ? cluster.quiesce() : cluster.settle());
        return run.perSecond;
      });
      yield await inTurns(name, sides, options);
    }
  }
}

async function main(options: Options): Promise<void> {
  const builds: Build[] = [{ program: undefined, basePort: options.basePort, open: openKv }];
  for (const release of options.release) {
    const { program, client } = await loadReleasedBuild(release);
    const basePort = options.basePort + portOffset * builds.length;
    // As for this build: only the bundle's own entry point sizes the thread pool in time.
    const bundle = join(program, '..', '..', 'bundle', 'kvorum.js');
    builds.push({ program: bundle, basePort, open: client.openKv });
  }
  const rows = [];
  const targets = [];
  const measure = options.cases === undefined ? throughClients : overGrpc;
  for await (const { name, bySide } of measure(builds, options)) {
    const [ours = [], ...others] = bySide;
    for (const [at, theirs] of others.entries()) {
      const release = options.release[at];
      const ratios = ours.map((rate, round) => rate / (theirs[round] ?? Number.NaN));
      const ratio = median(ratios) ?? 0;
      progress(`${name}: ${ratio.toFixed(2)} of ${release}`);
      rows.push([
        name,
        release,
        ...[theirs, ours].map((rates) => median(rates)?.toFixed(0)),
        ...[ratio, Math.min(...ratios), Math.max(...ratios)].map((each) => each.toFixed(2)),
      ]);
      targets.push({ text: `${name} reach the rate of ${release}`, isMet: ratio >= 1 });
    }
  }
  const head = ['per second', 'release', 'its rate', 'this build', 'median ratio'];
  print(table([...head, 'lowest', 'highest'], rows));
  reportTargets(targets);
}

function chooseReleases(list: string): Release[] {
  return list.split(',').map((name) => {
    const found = releases.find((release) => release === name);
    if (found !== undefined) return found;
    throw new InvalidArgumentError(`The releases are ${releases.join(', ')}.`);
  });
}

export const command = new Command()
  .addOption(
    new Option('--release <list>', `to compare with, of ${releases.join(', ')}`)
      .argParser(chooseReleases)
      .default(['0.6.0'], '0.6.0'),
  )
  .option('--cases <list>', 'instead of the clients, plain gRPC: put:64,watch:1000', chooseCases)
  .option('--keys <n>', 'size of the data sets of --cases, instead of their own', integer(1000))
  .option('--callers <n>', 'calls in flight through a client', integer(), 64)
  .option('--rounds <n>', 'runs of each workload on each side', integer(), 15)
  .option('--duration <time>', 'of a run', duration, 1000)
  .option('--warmup <time>', 'of each workload on each side', duration, 10_000)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000), 25_790)
  .action(main);
