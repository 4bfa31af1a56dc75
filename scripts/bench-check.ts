/**
 * Notices that operations got slower: what they cost three nodes on this machine in CPU time, against the stored baseline. Load and calibration take turns
 * in short rounds. A workload that looks slower is then measured beside the build of the baseline, which decides: on a virtual machine the
 * same build costs half as much again at some hours, and the calibration does not follow.
 *
 *     node dist/scripts/bench-check.js [--write]
 *
 * Exit codes: 0 nothing got slower, or nothing can be said, which it tells; 10 something did; 1 anything else.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { join } from 'node:path';

import { Command } from 'commander';

import { SystemClock, SystemRandom } from '../base/system.ts';
import {
  costOf,
  dearestOf,
  findLosses,
  formatCosts,
  judgeBaseline,
  judgeSideBySide,
  parseBaseline,
  type Baseline,
  type Machine,
} from './bench/baseline.ts';
import { calibrate } from './bench/calibration.ts';
import { buildLastChangeOf } from './bench/earlier-build.ts';
import { MeasuredCluster, type MeasuredClusterDeps } from './bench/measured-cluster.ts';
import { machineCpuUs, Processes } from './bench/nodes.ts';
import { runCommand } from './bench/run-command.ts';

const baselinePath = join(import.meta.dirname, '..', '..', 'scripts', 'bench', 'baseline.json');
const keys = 10_000;
const rounds = 5;
const time = { warmupMs: 100, durationMs: 500 };
const lossExitCode = 10;
/** Clusters that are started anew differ by a third: a loss is one if each of so many pairs has it. */
const pairsMax = 3;
const pairedRounds = 7;
const earlierBasePort = 25_890;
const deps = { clock: new SystemClock(), random: new SystemRandom() };

/** V8 compiles what is called often: the nodes are to be past that when it counts. */
const workloads = [
  { name: 'put', subject: 'kvorum', workload: 'put', heatMs: 4000 },
  { name: 'strong get', subject: 'kvorum', workload: 'get', heatMs: 1000 },
  { name: 'list of 100', subject: 'kvorum', workload: 'list', heatMs: 1500 },
  { name: 'strong get over KV Connect', subject: 'connect', workload: 'get', heatMs: 1000 },
] as const;
type Workload = (typeof workloads)[number];
const callers = 64;
const heatCallers = 1000;

async function main({ write: isToStore = false }: { write?: boolean }): Promise<void> {
  if (isToStore) {
    const stored = dearestOf([await measureAnew(), await measureAnew(), await measureAnew()]);
    process.stdout.write(formatCosts(undefined, stored));
    writeFileSync(baselinePath, `${JSON.stringify(stored, undefined, 2)}\n`);
    return;
  }
  const baseline = parseBaseline(readFileSync(baselinePath, 'utf8'));
  const now = await measureAnew();
  const { passed, why } = judgeBaseline(baseline, now);
  process.stdout.write(`${formatCosts(baseline, now)}${why}\n`);
  if (passed) return;
  const suspected = findLosses(baseline, now);
  const losses = await confirmLosses(workloads.filter(({ name }) => suspected.has(name)));
  const names = losses.map(({ name }) => name).join(', ');
  process.stdout.write(`slower than the build of the baseline: ${names || 'nothing'}\n`);
  if (losses.length > 0) process.exitCode = lossExitCode;
}

/** Starts a cluster for it. */
async function measureAnew(): Promise<Baseline> {
  const processes = new Processes();
  try {
    return await measureCosts(await startHeated({ processes }));
  } finally {
    await processes.stop();
  }
}

async function measureCosts(cluster: MeasuredCluster): Promise<Baseline> {
  const others = watchOthers(cluster);
  const seen = new Map<string, number[]>(workloads.map(({ name }) => [name, []]));
  let before = calibrate();
  for (let round = 0; round < rounds; round += 1) {
    for (const workload of workloads) {
      const cpuUs = await measureCpuUs(cluster, workload);
      const after = calibrate();
      // Per 10 000 operations, so that the figures are handy.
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

/** Those of `suspected` that also cost too much beside the commit that stored the baseline. */
async function confirmLosses(suspected: readonly Workload[]): Promise<readonly Workload[]> {
  const { commit, program } = buildLastChangeOf(baselinePath, new Processes().folder('earlier'));
  let losses = suspected;
  for (let pair = 1; pair <= pairsMax && losses.length > 0; pair += 1) {
    process.stdout.write(`beside ${commit}, which stored the baseline:\n`);
    losses = await findLossesBeside(program, losses);
  }
  return losses;
}

async function findLossesBeside(
  program: string,
  chosen: readonly Workload[],
): Promise<readonly Workload[]> {
  const [ours, theirs] = [new Processes(), new Processes()];
  try {
    const present = await startHeated({ processes: ours });
    const earlier = await startHeated({ processes: theirs, program, basePort: earlierBasePort });
    const losses: Workload[] = [];
    for (const workload of chosen) {
      const ratios: number[] = [];
      for (let round = 0; round < pairedRounds; round += 1) {
        const before = await measureCpuUs(earlier, workload);
        const now = await measureCpuUs(present, workload);
        if (before !== undefined && now !== undefined) ratios.push(now / before);
      }
      const { passed, why } = judgeSideBySide(workload.name, ratios);
      process.stdout.write(`  ${why}\n`);
      if (!passed) losses.push(workload);
    }
    return losses;
  } finally {
    await Promise.all([ours.stop(), theirs.stop()]);
  }
}

async function startHeated(
  place: Pick<MeasuredClusterDeps, 'processes' | 'program' | 'basePort'>,
): Promise<MeasuredCluster> {
  const cluster = await MeasuredCluster.start('kvorum', { ...deps, ...place, keys });
  for (const { subject, workload, heatMs } of workloads) {
    const one = { workload, concurrency: heatCallers };
    await cluster.measure(subject, one, { warmupMs: 0, durationMs: heatMs });
    calibrate();
  }
  return cluster;
}

/** What an operation costs the nodes in one round; undefined if none ended in it. */
async function measureCpuUs(
  cluster: MeasuredCluster,
  { name, subject, workload }: Workload,
): Promise<number | undefined> {
  const run = await cluster.measure(subject, { workload, concurrency: callers }, time);
  const errors = Object.keys(run.errors);
  if (errors.length > 0) throw new Error(`${name} failed: ${errors.join(', ')}`);
  await cluster.makeWay();
  return run.operations > 0 ? run.serverCpuUs : undefined;
}

/** Gives, when it is called, the part of the machine's CPU time since now that neither the cluster nor this process took. */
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

const command = new Command('bench-check')
  .description('compare what operations cost with the stored baseline')
  .option('--write', 'store a new baseline')
  .action(async (options: { write?: boolean }) => await main(options));

await runCommand(command);
