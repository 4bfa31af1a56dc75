/** Compares Kvorum with etcd on data of which the page cache holds a tenth. `TMPDIR` chooses the disk. */
import { Command, Option } from 'commander';

import { startWorkload, type LoadResult, type NextOperation } from '../../../cmd/bench/index.ts';
import { median, print, progress, reportTargets, sum, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { CacheLimit } from '../cache-limit.ts';
import { BenchCluster, fillThrough, type ClusterName } from '../cluster.ts';
import { etcdVersion } from '../etcd-nodes.ts';
import { kvorumSetIfUnchanged, startCompareAndSet } from '../load/compare-and-set.ts';
import { etcdSetIfUnchanged } from '../load/etcd-dialect.ts';
import { loadAt, random } from '../load/grpc-load.ts';
import { Processes, residentMiB } from '../processes.ts';

type Options = Readonly<Record<'keys' | 'callers' | 'rounds' | 'duration' | 'budget', number>> & {
  readonly cgroup: string;
  readonly only?: ClusterName;
  readonly program?: string;
};

const valueBytes = 1200;
const cachedShare = 0.1;
/** Lets V8 compile the workload's code, and the caches reach their steady state. */
const warmupMs = 15_000;

const labels = {
  gets: 'strong gets per second',
  swaps: 'compare-and-sets per second',
  failures: 'failed calls',
  elections: 'elections',
  memoryMiB: 'peak MiB of a node, without mapped files',
} as const;
type Figures = Readonly<Record<keyof typeof labels, number>>;

async function runRounds(
  cluster: BenchCluster,
  next: NextOperation,
  { rounds, callers: concurrency, duration: durationMs }: Options,
): Promise<readonly LoadResult[]> {
  const results: LoadResult[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const load = { concurrency, durationMs, warmupMs: round === 0 ? warmupMs : 0 };
    const result = await loadAt(cluster.endpoints, next, load);
    progress(`${cluster.name}: ${result.perSecond}/s, errors ${JSON.stringify(result.errors)}`);
    results.push(result);
  }
  return results;
}

function rateOf(results: readonly LoadResult[]): number {
  return median(results.map(({ perSecond }) => perSecond)) ?? 0;
}

async function measure(name: ClusterName, options: Options): Promise<Figures> {
  const { keys, program, budget } = options;
  using limit = new CacheLimit(options.cgroup);
  await using processes = new Processes();
  const flags = [`--memory-budget=${budget}MiB`];
  const cluster = new BenchCluster(name, { processes, program, flags });
  limit.add(cluster.pids);
  const dialect = cluster.dialectFor(valueBytes);
  progress(`filling ${name} with ${keys} keys`);
  await fillThrough(await cluster.findLeader(), { keys, valueBytes, dialect, concurrency: 4 });
  for (const endpoint of cluster.endpoints)
    await cluster.waitUntilServing(endpoint, { key: keys - 1 });
  let memoryMiB = 0;
  const sampler = setInterval(() => {
    memoryMiB = Math.max(memoryMiB, ...cluster.pids.map((pid) => residentMiB(pid, 'RssAnon')));
  }, 100);
  processes.own({ close: () => clearInterval(sampler) });
  const cacheBytes = Math.round(cachedShare * keys * valueBytes * cluster.endpoints.length);
  const figures = await limit.during(cacheBytes, async () => {
    const term = await cluster.term();
    const shape = { keys, valueBytes };
    const setIfUnchanged = name === 'etcd' ? etcdSetIfUnchanged : kvorumSetIfUnchanged;
    const deps = { dialect, random, setIfUnchanged };
    const gets = await runRounds(cluster, startWorkload('get', shape, deps), options);
    const swaps = await runRounds(cluster, startCompareAndSet(shape, deps), options);
    return {
      gets: rateOf(gets),
      swaps: rateOf(swaps),
      failures: sum([...gets, ...swaps].flatMap(({ errors }) => Object.values(errors))),
      elections: (await cluster.term()) - term,
      memoryMiB: Math.round(memoryMiB),
    };
  });
  clearInterval(sampler);
  await cluster.kill();
  return figures;
}

async function main(options: Options): Promise<void> {
  const etcd = options.only === 'kvorum' ? undefined : await measure('etcd', options);
  const kvorum = options.only === 'etcd' ? undefined : await measure('kvorum', options);
  const names = ['gets', 'swaps', 'failures', 'elections', 'memoryMiB'] as const;
  const rows = names.map((name) => [labels[name], etcd?.[name], kvorum?.[name]]);
  print(table(['', etcd === undefined ? 'etcd' : `etcd ${etcdVersion()}`, 'Kvorum'], rows));
  if (etcd === undefined || kvorum === undefined) return;
  reportTargets([
    { text: "at least etcd's gets", isMet: kvorum.gets >= etcd.gets },
    { text: "at least etcd's compare-and-sets", isMet: kvorum.swaps >= etcd.swaps },
    { text: 'no call fails', isMet: kvorum.failures === 0 },
    { text: 'no election', isMet: kvorum.elections === 0 },
    { text: 'the memory budget holds', isMet: kvorum.memoryMiB <= options.budget },
  ]);
}

export const command = new Command()
  .requiredOption('--cgroup <dir>', 'limit the page cache in a new memory cgroup below this one')
  .option('--keys <n>', `documents of ${valueBytes} bytes`, integer(100_000), 800_000)
  .option('--callers <n>', 'calls in flight', integer(), 64)
  .option('--rounds <n>', 'runs of each workload', integer(), 3)
  .option('--duration <time>', 'of a run', duration, 8000)
  .option('--budget <MiB>', 'memory budget of each Kvorum node', integer(256), 512)
  .addOption(new Option('--only <cluster>', 'measure only one').choices(['etcd', 'kvorum']))
  .option('--program <file>', 'measure another build: its bin/kvorum.js')
  .action(main);
