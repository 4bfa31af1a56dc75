/** Checks that each of three nodes stays within its memory budget, without mapped files, through loads and catch-ups. */
import { Command } from 'commander';

import { print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { loadAt, random } from '../load/grpc-load.ts';
import { startCalls, type CallWorkload } from '../load/workloads.ts';
import { Processes, residentMiB } from '../processes.ts';

const sampleMs = 20;
const callers = 64;

type Options = {
  readonly budget: number;
  readonly keys: number;
  readonly duration: number;
  readonly basePort?: number;
  readonly control?: true;
};

async function measureMemory(options: Options): Promise<void> {
  const { budget, keys, basePort } = options;
  await using processes = new Processes();
  // The short log makes a new node get a snapshot. The long timeout keeps the leader on a busy machine.
  const flags = ['--compact-after=5000', '--election-timeout=3s'];
  if (options.control !== true) flags.push(`--memory-budget=${budget}MiB`);
  const cluster = new BenchCluster('kvorum', { processes, basePort, flags });
  const { endpoints, dialectFor } = cluster;
  const joined: number[] = [];
  const rows: [phase: string, peakMiB: number, perSecond: number | undefined][] = [];

  const phase = async (name: string, run: () => Promise<number | void>): Promise<void> => {
    const peaks = new Map<number, number>();
    const sample = (): void => {
      for (const pid of [...cluster.pids, ...joined])
        peaks.set(pid, Math.max(peaks.get(pid) ?? 0, Math.ceil(residentMiB(pid, 'RssAnon'))));
    };
    const timer = setInterval(sample, sampleMs);
    const perSecond = await run().finally(() => clearInterval(timer));
    sample();
    progress(`${name}: ${[...peaks.values()].join(', ')} MiB`);
    rows.push([name, Math.max(...peaks.values()), perSecond ?? undefined]);
  };
  const load = async (workload: CallWorkload, at = endpoints): Promise<number> => {
    const next = startCalls(workload, keys, { dialectFor, random });
    const time = { concurrency: callers, warmupMs: 0, durationMs: options.duration };
    const { perSecond, errors } = await loadAt(at, next, time);
    progress(`${workload}: ${perSecond}/s, errors: ${JSON.stringify(errors)}`);
    return perSecond;
  };
  const catchUp = async (endpoint: string, at: readonly string[]): Promise<number> => {
    const serving = cluster.waitUntilServing(endpoint, { key: keys - 1, intervalMs: 200 });
    return (await Promise.all([load('mixed', at), serving]))[0];
  };

  await phase(`fill with ${keys} keys`, () => cluster.fill(keys));
  for (const workload of ['get', 'list', 'put', 'ycsb-e'] as const)
    await phase(`${workload} at all nodes`, () => load(workload));
  const leader = await cluster.findLeader();
  const follower = endpoints.find((each) => each !== leader) ?? leader;
  await cluster.stop(follower, 'SIGKILL');
  await phase('put while a follower is down', () => load('put', [leader]));
  cluster.start(follower);
  await phase('the follower catches up', () => catchUp(follower, [leader]));
  const { endpoint, child } = cluster.join(flags);
  if (child.pid !== undefined) joined.push(child.pid);
  await phase('a new node joins', () => catchUp(endpoint, endpoints));
  for (const workload of ['put-4k', 'put-60k'] as const)
    await phase(`${workload} at all nodes`, () => load(workload));

  print(table([`Node.js ${process.version}`, 'peak MiB of any node', 'calls per second'], rows));
  reportTargets([
    { text: `every node within ${budget} MiB`, isMet: rows.every(([, peak]) => peak <= budget) },
    { text: 'every load was served', isMet: rows.every((row) => row[2] !== 0) },
    { text: 'no node exited', isMet: cluster.pids.length === endpoints.length },
  ]);
}

export const command = new Command()
  .option('--budget <MiB>', 'the memory budget of each node', integer(), 256)
  .option('--keys <n>', 'keys with values of 100 bytes', integer(1000), 1_000_000)
  .option('--duration <time>', 'time of each load', duration, 20_000)
  .option('--base-port <port>', 'start of a range of 750 ports', integer(1024, 64_000))
  .option('--control', 'start the nodes without a budget, which should miss the target')
  .action(measureMemory);
