/**
 * Profiles the main thread of the busiest node for each kind of request, and measures its event loop delay. Set
 * KVORUM_GRPC_SERVER=library to profile the grpc-js server.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

import { Command, Option } from 'commander';

import { buildRoot, waitFor } from '../../../tools/launcher/index.ts';
import { print, progress, sum, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { byDataSet, chooseCases, type DataSet, type ListedCase } from '../cases.ts';
import { MeasuredCluster } from '../measured-cluster.ts';
import type { NodeProfile } from '../node-profiler.ts';
import { Processes } from '../processes.ts';
import { areas, timeByArea } from '../profile-areas.ts';

/** Longer than in the etcd scenario, because code that V8 has not compiled yet distorts a profile. */
const warmupMs = 3000;
const casesDefault =
  'put:1,put:64,put:1000,get:64,get-eventual:64,list:64,atomic:64,watch:1000,enqueue:64,dequeue:64';

type Options = {
  readonly cases: readonly ListedCase[];
  readonly duration: number;
  readonly keys?: number;
  readonly basePort: number;
};

type Row = readonly (string | number)[];

async function main(options: Options): Promise<void> {
  const rows: Row[] = [];
  for (const { data, cases } of byDataSet(options.cases, options.keys))
    rows.push(...(await profileOn(data, cases, options)));
  const head = ['workload', 'callers', '/s', 'thread busy', 'µs/op', ...areas, 'delay p99 ms'];
  print(table(head, rows));
}

async function profileOn(
  data: DataSet,
  chosen: readonly ListedCase[],
  { duration: durationMs, basePort }: Options,
): Promise<readonly Row[]> {
  await using processes = new Processes();
  const folder = processes.folder('profiles');
  mkdirSync(folder);
  const profiler = pathToFileURL(join(import.meta.dirname, '..', 'node-profiler.js'));
  profiler.searchParams.set('folder', folder);
  const nodeArgs = ['--import', profiler.href];
  // Not the bundle, because the areas are told apart by the paths of their modules.
  const program = join(buildRoot, 'cmd', 'main.js');
  const launch = { ...data, processes, basePort, nodeArgs, program };
  const cluster = await MeasuredCluster.start('kvorum', launch);
  const signal = (): void => {
    for (const pid of cluster.pids) process.kill(pid, 'SIGUSR2');
  };
  const rows: Row[] = [];
  for (const one of chosen) {
    progress(`${one.workload} ${one.concurrency}`);
    const time = { warmupMs, durationMs, onMeasure: signal };
    await cluster.measure('kvorum', one, time);
    signal();
    const run = await cluster.measure('kvorum', one, time);
    signal();
    const recorded = await Promise.all(cluster.pids.map(async (pid) => await read(folder, pid)));
    const [times] = recorded
      .map(({ profile }) => timeByArea(profile))
      .toSorted((a, b) => sum(b.values()) - sum(a.values()));
    if (times === undefined) continue;
    const delayP99Ms = Math.max(...recorded.map((each) => each.delayP99Ms));
    const perOperation = (us: number): string => (us / Math.max(1, run.operations)).toFixed(1);
    rows.push([
      one.workload,
      one.concurrency,
      run.perSecond,
      `${Math.round(sum(times.values()) / 10 / run.elapsedMs)} %`,
      perOperation(sum(times.values())),
      ...areas.map((area) => perOperation(times.get(area) ?? 0)),
      delayP99Ms.toFixed(1),
    ]);
  }
  return rows;
}

/** Waits for a node's profile, then reads and removes the file. */
async function read(folder: string, pid: number): Promise<NodeProfile> {
  const path = join(folder, `${pid}.json`);
  await waitFor(path, () => existsSync(path) || undefined);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by node-profiler.ts.
  const recorded = JSON.parse(readFileSync(path, 'utf8')) as NodeProfile;
  rmSync(path);
  return recorded;
}

export const command = new Command()
  .addOption(
    new Option('--cases <list>', 'the cases to profile')
      .argParser(chooseCases)
      .default(chooseCases(casesDefault), casesDefault),
  )
  .option('--duration <time>', 'measured time of each', duration, 3000)
  .option('--keys <n>', 'size of every data set, instead of its own', integer(1000))
  .option('--base-port <port>', 'start of the range of about 750 ports to use', integer(), 23_790)
  .action(main);
