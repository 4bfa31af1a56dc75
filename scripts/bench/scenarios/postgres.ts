/** Compares three nodes with three PostgreSQL servers, each through its usual Node.js client in this process. */
import { Command } from 'commander';

import { median, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { elapsed, keepCalling } from '../load/kv-load.ts';
import { postgresVersion, startPostgres } from '../postgres/servers.ts';
import { kvorumStore, postgresStore } from '../postgres/stores.ts';
import { workloadsOf, type Workload } from '../postgres/workloads.ts';
import { Processes } from '../processes.ts';

type Options = Readonly<
  Record<'documents' | 'connections' | 'rounds' | 'duration' | 'warmup' | 'basePort', number>
> & { readonly cases?: string };

/** Runs the workloads in turn, and returns the median rate of each. */
async function measure(workloads: readonly Workload[], options: Options): Promise<number[]> {
  for (const { callers, call } of workloads)
    await keepCalling(callers, elapsed(options.warmup), call);
  const rounds: number[][] = [];
  while (rounds.length < options.rounds) {
    const rates = [];
    for (const { callers, call } of workloads)
      rates.push(Math.round(await keepCalling(callers, elapsed(options.duration), call)));
    progress(`${workloads[0]?.name}: ${rates.join(' and ')} per second`);
    rounds.push(rates);
  }
  return workloads.map((_, at) => median(rounds.flatMap((rates) => rates[at] ?? [])) ?? 0);
}

async function main(options: Options): Promise<void> {
  const { documents, connections, basePort } = options;
  const version = postgresVersion();
  await using processes = new Processes();
  const pool = await startPostgres(processes, { port: basePort, connections });
  await using kv = await new BenchCluster('kvorum', { processes, basePort }).openKv();
  const stores = [postgresStore(pool), kvorumStore(kv)];
  const workloads = stores.flatMap((store) => workloadsOf(store, documents));
  const known = [...new Set(workloads.map(({ name }) => name))];
  for (const store of stores) await store.fill(documents);
  const rows = [];
  const targets = [];
  for (const name of options.cases?.split(',') ?? known) {
    const pair = workloads.filter((workload) => workload.name === name);
    if (pair[0] === undefined) throw new Error(`"${name}" is not one of ${known.join(', ')}`);
    const { title, callers, ratioMin } = pair[0];
    const [theirs = 0, ours = 0] = await measure(pair, options);
    rows.push([title, callers, theirs, ours, (ours / theirs).toFixed(2)]);
    if (ratioMin !== undefined)
      targets.push({ text: `${name}: at least ${ratioMin}`, isMet: ours >= ratioMin * theirs });
  }
  print(table(['Per second', 'Callers', `PostgreSQL ${version}`, 'Kvorum', 'Ratio'], rows));
  reportTargets(targets);
}

export const command = new Command()
  .option('--cases <names>', 'such as list,count,one-put,A (default: all)')
  .option('--documents <n>', 'stored before the first run', integer(100), 100_000)
  .option('--connections <n>', "in PostgreSQL's pool", integer(1, 90), 32)
  .option('--rounds <n>', 'runs of each workload on each database', integer(), 3)
  .option('--duration <time>', 'of a run', duration, 2000)
  .option('--warmup <time>', 'load before the first run of each workload', duration, 5000)
  .option('--base-port <port>', 'start of the range of about 750 ports to use', integer(), 25_790)
  .action(main);
