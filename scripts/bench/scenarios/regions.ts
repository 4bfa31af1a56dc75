/**
 * Measures a cluster in three regions: strong reads and writes with read leases off and on, the same load on etcd, and
 * the pause of writes when a region is lost. Fails if a target is missed.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { Command } from 'commander';

import { kvorumDialect } from '../../../cmd/bench/index.ts';
import { print, progress, reportTargets } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { fillThrough } from '../cluster.ts';
import { etcdVersion } from '../etcd-nodes.ts';
import { valueBytes } from '../load/workloads.ts';
import { machineCpuUs, Processes } from '../processes.ts';
import { EtcdWorld } from '../regions/etcd-world.ts';
import { KvorumWorld } from '../regions/kvorum-world.ts';
import type { MixedLoad } from '../regions/mixed-load.ts';
import { keysPerTrial, measureOutage } from '../regions/outage.ts';
import { formatResults, judge } from '../regions/report.ts';
import type { Outage, Results, Run } from '../regions/report.ts';
import { farRegion, leaderRegion, regions } from '../regions/topology.ts';

const basePorts = { etcd: 26_790, kvorum: 26_890 };
const warmupMs = 5000;
/** Enough to fill a long link. */
const fillConcurrency = 32;
/** After the fill, for its checkpoints and compactions. */
const restMs = 5000;

type Options = {
  readonly keys: number;
  readonly rate: number;
  readonly duration: number;
  readonly trials: number;
  readonly etcd: boolean;
};

async function main(options: Options): Promise<void> {
  if (options.etcd) progress(`etcd ${etcdVersion()}`);
  const { keys, rate: perSecond, duration: durationMs } = options;
  const load = { keys, perSecond, warmupMs, durationMs };
  await using processes = new Processes();
  const ours = await measureKvorum(processes, load, options.trials);
  const theirs = options.etcd ? await measureEtcd(processes, load) : [];
  const results = { ...ours, runs: [...ours.runs, ...theirs] };
  print(`${formatResults(results)}\n`);
  reportTargets(judge(results));
}

async function measureKvorum(
  processes: Processes,
  load: MixedLoad,
  trials: number,
): Promise<Results> {
  await using world = await KvorumWorld.start(processes, basePorts.kvorum);
  await world.place({ hasLeases: false });
  progress(`kvorum: writing ${load.keys} keys`);
  const endpoint = world.nodeIn(leaderRegion).grpcAddress;
  const dialect = kvorumDialect(valueBytes);
  await fillThrough(endpoint, { keys: load.keys, dialect, concurrency: fillConcurrency });
  await sleep(restMs);
  const runAll = async (hasLeases: boolean): Promise<readonly Run[]> => {
    const run = async (program: Run['program'], region: string): Promise<Run> => {
      const samples = await world[program === 'Deno' ? 'runDeno' : 'runClient'](region, load);
      return { ...samples, program, region, hasLeases };
    };
    const clients = regions.map(async (region) => await run('our client', region));
    const name = `kvorum, read leases ${hasLeases ? 'on' : 'off'}`;
    return await awaitRuns(name, [...clients, run('Deno', farRegion)]);
  };
  const withoutLeases = await runAll(false);
  await world.place({ hasLeases: true });
  const before = await world.countReads(farRegion);
  const runs = [...withoutLeases, ...(await runAll(true))];
  const after = await world.countReads(farRegion);
  const servedAtOnce = (after.atOnce - before.atOnce) / (after.all - before.all);
  let firstKey = load.keys;
  const lose = async (region: string): Promise<readonly Outage[]> => {
    const outages: Outage[] = [];
    for (let trial = 1; trial <= trials; trial += 1, firstKey += keysPerTrial) {
      const outage = await measureOutage(world, { region, firstKey });
      progress(`kvorum: without ${region}, writes paused for ${Math.round(outage.pauseMs)} ms`);
      outages.push(outage);
    }
    return outages;
  };
  const holderLosses = await lose(farRegion);
  return { runs, servedAtOnce, holderLosses, regionLosses: await lose(leaderRegion) };
}

async function measureEtcd(processes: Processes, load: MixedLoad): Promise<readonly Run[]> {
  await using world = await EtcdWorld.start(processes, basePorts.etcd);
  const leader = await world.findLeader();
  progress(`etcd: writing ${load.keys} keys`);
  await fillThrough(leader, { ...load, dialect: world.dialect, concurrency: fillConcurrency });
  await sleep(restMs);
  const runs = await awaitRuns(
    'etcd',
    regions.map(async (region): Promise<Run> => {
      const samples = await world.run(region, load);
      return { ...samples, program: 'etcd', region, hasLeases: false };
    }),
  );
  // The figures hold only if the leader has not moved.
  await world.findLeader();
  return runs;
}

/** Also reports how busy the machine was, because waiting for a core adds to every latency. */
async function awaitRuns(name: string, running: readonly Promise<Run>[]): Promise<readonly Run[]> {
  const before = machineCpuUs();
  const runs = await Promise.all(running);
  const after = machineCpuUs();
  const busy = (after.busyUs - before.busyUs) / (after.allUs - before.allUs);
  progress(`${name}: measured with the machine ${Math.round(100 * busy)} % busy`);
  return runs;
}

export const command = new Command()
  .option('--keys <n>', 'keys that are read and written', integer(), 100_000)
  .option('--rate <n>', 'operations per second of each application', integer(10, 1000), 40)
  .option('--duration <time>', 'length of each measurement', duration, 25_000)
  .option('--trials <n>', 'kills of each kind', integer(), 3)
  .option('--no-etcd', 'leave out the comparison with etcd')
  .action(main);
