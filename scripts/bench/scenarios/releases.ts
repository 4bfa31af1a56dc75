/** Compares this build with a release. Each has three nodes and its own client, and the two take turns. */
import { Command, Option } from 'commander';

import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { loadReleasedBuild } from '../../../test/support/cluster/released-build.ts';
import { median, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { commitAll, elapsed, keepCalling } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly release: Parameters<typeof loadReleasedBuild>[0];
  readonly callers: number;
  readonly rounds: number;
  readonly duration: number;
  readonly warmup: number;
  readonly basePort: number;
};
type Workload = (kv: Kv, caller: number) => Promise<unknown>;
type Side = { readonly cluster: BenchCluster; readonly kv: Kv };

const keys = 10_000;
/** From the ports of this build to those of the release. */
const releasePortOffset = 100;
const value = new Uint8Array(valueBytes);
const anyKey = (): [string, number] => ['bench', Math.floor(Math.random() * keys)];

const workloads: Readonly<Record<string, Workload>> = {
  gets: (kv) => kv.get(anyKey()),
  sets: (kv) => kv.set(anyKey(), value),
  transactions: (kv, caller) =>
    kv.transaction(async (tx) => {
      const entry = await tx.get<number>(['counts', caller]);
      tx.set(entry.key, (entry.value ?? 0) + 1);
    }),
};

/** Returns the calls per second of this build and of the release, for each round. */
async function compare(
  [ours, theirs]: readonly [Side, Side],
  workload: Workload,
  options: Options,
): Promise<{ readonly now: number; readonly before: number }[]> {
  const measure = async ({ cluster, kv }: Side, ms = options.duration): Promise<number> => {
    const rate = await keepCalling(options.callers, elapsed(ms), (_, at) => workload(kv, at));
    // Its compactions would slow down the other side.
    await cluster.settle();
    return rate;
  };
  for (const side of [ours, theirs]) await measure(side, options.warmup);
  const rounds = [];
  for (let round = 0; round < options.rounds; round += 1) {
    if (round % 2 === 0) rounds.push({ now: await measure(ours), before: await measure(theirs) });
    else rounds.push({ before: await measure(theirs), now: await measure(ours) });
  }
  return rounds;
}

async function main(options: Options): Promise<void> {
  const { release, basePort } = options;
  const { program, client } = await loadReleasedBuild(release);
  await using processes = new Processes();
  const ours = new BenchCluster('kvorum', { processes, basePort });
  const theirs = new BenchCluster('kvorum', {
    processes,
    program,
    basePort: basePort + releasePortOffset,
  });
  await Promise.all([ours.findLeader(), theirs.findLeader()]);
  await using ourKv = await openKv({ endpoints: ours.endpoints });
  await using theirKv = await client.openKv({ endpoints: theirs.endpoints });
  const sides = [
    { cluster: ours, kv: ourKv },
    { cluster: theirs, kv: theirKv },
  ] as const;
  for (const { kv } of sides)
    await commitAll(kv, { to: keys }, (commit, n) => commit.set(['bench', n], value));
  const rows = [];
  const targets = [];
  for (const [name, workload] of Object.entries(workloads)) {
    progress(name);
    const rounds = await compare(sides, workload, options);
    const ratios = rounds.map(({ now, before }) => now / before);
    const ratio = median(ratios) ?? 0;
    rows.push([
      name,
      median(rounds.map(({ before }) => before))?.toFixed(0),
      median(rounds.map(({ now }) => now))?.toFixed(0),
      ...[ratio, Math.min(...ratios), Math.max(...ratios)].map((each) => each.toFixed(2)),
    ]);
    targets.push({ text: `${name} reach the rate of ${release}`, isMet: ratio >= 1 });
  }
  print(table(['per second', release, 'this build', 'median ratio', 'lowest', 'highest'], rows));
  reportTargets(targets);
}

export const command = new Command()
  .addOption(
    new Option('--release <version>', 'to compare with')
      .choices(['0.4.0', '0.5.0'])
      .default('0.4.0'),
  )
  .option('--callers <n>', 'calls in flight', integer(), 64)
  .option('--rounds <n>', 'runs of each workload on each side', integer(), 15)
  .option('--duration <time>', 'of a run', duration, 1000)
  .option('--warmup <time>', 'of each workload on each side', duration, 10_000)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000), 25_790)
  .action(main);
