/**
 * Detects regressions in CPU time per operation, against the stored baseline. Load and calibration alternate in short rounds. A workload
 * that looks slower is then measured side by side with the baseline's build, and that decides: on a virtual machine the same build costs
 * 50 % more at some hours, and the calibration does not track that.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';

import { Command } from 'commander';

import { buildRoot } from '../../../launcher/index.ts';
import { fail, print } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import {
  costOf,
  highestCosts,
  findMismatch,
  findRegressions,
  formatCosts,
  checkBaseline,
  checkSideBySide,
  parseBaseline,
  type Baseline,
  type Machine,
} from '../baseline.ts';
import { calibrate } from '../calibration.ts';
import { buildLastChangeOf } from '../earlier-build.ts';
import type { BenchClusterOptions } from '../cluster.ts';
import { MeasuredCluster } from '../measured-cluster.ts';
import { machineCpuUs, Processes } from '../processes.ts';

const baselinePath = join(buildRoot, '..', 'scripts', 'bench', 'baseline.json');
const keys = 10_000;
const time = { warmupMs: 100, durationMs: 500 };
/** Fresh clusters differ by a third, so a regression counts only if this many pairs of clusters all show it. */
const pairsMax = 3;
const pairedRounds = 7;
const earlierBasePort = 25_890;

/** In the warm-up V8 compiles the hot code. */
const workloads = [
  { name: 'put', subject: 'kvorum', workload: 'put', warmupMs: 4000 },
  { name: 'strong get', subject: 'kvorum', workload: 'get', warmupMs: 1000 },
  { name: 'list of 100', subject: 'kvorum', workload: 'list', warmupMs: 1500 },
  { name: 'strong get over KV Connect', subject: 'connect', workload: 'get', warmupMs: 1000 },
] as const;
type Workload = (typeof workloads)[number];
const callers = 64;
const warmupCallers = 1000;

type Options = { readonly write?: true; readonly rounds: number; readonly confirm: boolean };

async function main({ write, rounds, confirm }: Options): Promise<void> {
  const measure = async (): Promise<Baseline> => {
    await using processes = new Processes();
    return await measureCosts(await startWarmedUp({ processes }), rounds);
  };
  if (write) {
    const stored = highestCosts([await measure(), await measure(), await measure()]);
    print(formatCosts(undefined, stored));
    writeFileSync(baselinePath, `${JSON.stringify(stored, undefined, 2)}\n`);
    return;
  }
  const baseline = parseBaseline(readFileSync(baselinePath, 'utf8'));
  const mismatch = findMismatch(baseline, thisMachine());
  if (mismatch !== undefined) {
    print(mismatch);
    return;
  }
  const now = await measure();
  const { passed, why } = checkBaseline(baseline, now);
  print(`${formatCosts(baseline, now)}\n${why}`);
  if (passed) return;
  const changes = findRegressions(baseline, now);
  const suspected = workloads.filter(({ name }) => changes.has(name));
  const regressions = confirm ? await confirmRegressions(suspected) : suspected;
  if (regressions.length === 0) print("no workload is slower than the baseline's build");
  else fail(`slower than the baseline: ${regressions.map(({ name }) => name).join(', ')}`);
}

async function measureCosts(cluster: MeasuredCluster, rounds: number): Promise<Baseline> {
  const others = watchOthers(cluster);
  const seen = new Map<string, number[]>(workloads.map(({ name }) => [name, []]));
  let before = calibrate();
  for (let round = 0; round < rounds; round += 1) {
    for (const workload of workloads) {
      const cpuUs = await measureCpuUs(cluster, workload);
      const after = calibrate();
      // Per 10 000 operations, for readable numbers.
      if (cpuUs !== undefined)
        seen.get(workload.name)?.push((cpuUs * 10_000 * 2) / (before + after));
      before = after;
    }
  }
  const costs = Object.fromEntries(
    [...seen].map(([name, found]) => [name, Math.round(costOf(found) * 100) / 100] as const),
  );
  return { machine: thisMachine(), othersRatio: others(), costs };
}

/** Returns those of `suspected` that are also slower than the commit that stored the baseline. */
async function confirmRegressions(suspected: readonly Workload[]): Promise<readonly Workload[]> {
  await using processes = new Processes();
  const { commit, program } = buildLastChangeOf(baselinePath, processes.folder('earlier'));
  let regressions = suspected;
  for (let pair = 1; pair <= pairsMax && regressions.length > 0; pair += 1) {
    print(`side by side with ${commit}, which stored the baseline:`);
    regressions = await compareWithBuild(program, regressions);
  }
  return regressions;
}

async function compareWithBuild(
  program: string,
  chosen: readonly Workload[],
): Promise<readonly Workload[]> {
  await using processes = new Processes();
  const present = await startWarmedUp({ processes });
  const earlier = await startWarmedUp({ processes, program, basePort: earlierBasePort });
  const regressions: Workload[] = [];
  for (const workload of chosen) {
    const ratios: number[] = [];
    for (let round = 0; round < pairedRounds; round += 1) {
      const before = await measureCpuUs(earlier, workload);
      const now = await measureCpuUs(present, workload);
      if (before !== undefined && now !== undefined) ratios.push(now / before);
    }
    const { passed, why } = checkSideBySide(workload.name, ratios);
    print(`  ${why}`);
    if (!passed) regressions.push(workload);
  }
  return regressions;
}

async function startWarmedUp(options: BenchClusterOptions): Promise<MeasuredCluster> {
  const cluster = await MeasuredCluster.start('kvorum', { ...options, keys });
  for (const { subject, workload, warmupMs } of workloads) {
    const one = { workload, concurrency: warmupCallers };
    await cluster.measure(subject, one, { warmupMs: 0, durationMs: warmupMs });
    calibrate();
  }
  return cluster;
}

/** Returns the server CPU time per operation in one round; undefined if no operation completed. */
async function measureCpuUs(
  cluster: MeasuredCluster,
  { name, subject, workload }: Workload,
): Promise<number | undefined> {
  const run = await cluster.measure(subject, { workload, concurrency: callers }, time);
  const errors = Object.keys(run.errors);
  if (errors.length > 0) throw new Error(`${name} failed: ${errors.join(', ')}`);
  await cluster.quiesce();
  return run.operations > 0 ? run.serverCpuUs : undefined;
}

/** Returns a function that gives the share of the machine's CPU time that unrelated processes have used since this call. */
function watchOthers(cluster: MeasuredCluster): () => number {
  const [machine, nodesUs, own] = [machineCpuUs(), cluster.cpuUs, process.cpuUsage()];
  return () => {
    const { busyUs, allUs } = machineCpuUs();
    const { user, system } = process.cpuUsage(own);
    const oursUs = cluster.cpuUs - nodesUs + user + system;
    const ratio = (busyUs - machine.busyUs - oursUs) / (allUs - machine.allUs);
    return Math.round(Math.max(0, ratio) * 100) / 100;
  };
}

function thisMachine(): Machine {
  const all = cpus();
  return { cpu: all[0]?.model.trim() ?? 'unknown', cores: all.length, node: process.version };
}

export const command = new Command()
  .option('--write', 'store a new baseline')
  .option('--rounds <n>', 'measurements of each workload', integer(), 5)
  .option(
    '--no-confirm',
    "fail on a regression without building and measuring the baseline's commit",
  )
  .action(main);
