/** Measures the ranks of a large leaderboard that keeps changing, and what they cost its writers, on three nodes. */
import { setTimeout } from 'node:timers/promises';

import { Command } from 'commander';

import type { Kv } from '../../../client/index.ts';
import { median, print, reportTargets } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { random } from '../load/grpc-load.ts';
import { commitAll, elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = Readonly<Record<'players' | 'rounds' | 'duration', number>> & {
  readonly basePort?: number;
};
type Call = () => Promise<unknown>;

const changesPerSecond = 500;
const ranksPerSecond = 20;
const writers = 64;
const settleMsMax = 300_000;

/** Starts `call` at a fixed rate while `work` runs. */
async function beside<T>(perSecond: number, call: Call, work: Promise<T>): Promise<T> {
  const startedAt = performance.now();
  await keepCalling(Math.ceil(perSecond / 10), work, async (count) => {
    await setTimeout(Math.max(0, startedAt + (1000 * count) / perSecond - performance.now()));
    await call();
  });
  return await work;
}

/** The leaderboard recipe, under the given name. */
async function openBoard(
  kv: Kv,
  name: string,
  players: number,
): Promise<Readonly<Record<'change' | 'rank' | 'list' | 'countAll', Call>>> {
  const draw = (): number => Math.floor(random.next() * players);
  const index = `${name}_ranking`;
  await kv.createIndex(index, { on: [name], depth: 1, fields: ['.'] });
  await commitAll(kv, { to: players }, (commit, player) => commit.set([name, player], draw()));
  const prefix = [index];
  return {
    change: () => kv.increment([name, draw()], 1 + (draw() % 1000)),
    rank: () => kv.count({ prefix, start: [index, draw(), true] }),
    list: async () => {
      const best = [];
      for await (const entry of kv.list({ prefix }, { reverse: true, limit: 100 }))
        best.push(entry);
    },
    countAll: async () => {
      if ((await kv.count({ prefix })) !== players) throw new Error('the count is wrong');
    },
  };
}

async function main({ players, rounds, duration: ms, basePort }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, basePort });
  await using kv = await cluster.openKv({ timeoutMs: 60_000 });
  const counted = await openBoard(kv, 'counted', players);
  // Writes pay for a count for some time after it, so the comparison needs a board that is never counted.
  const other = await openBoard(kv, 'other', players);
  await cluster.settle(settleMsMax);
  const term = await cluster.term();
  const rateOf = (callers: number, call: Call): Promise<number> =>
    keepCalling(callers, elapsed(ms), call);
  const changing = (work: Promise<number>): Promise<number> =>
    beside(changesPerSecond, counted.change, work);
  print(`The first count took ${(await changing(timeOf(counted.countAll))).toFixed(0)} ms.`);
  const [costs, shares] = [[], []] as [number[], number[]];
  for (let round = 0; round < rounds; round += 1) {
    const rankMs = 1000 / (await changing(rateOf(1, counted.rank)));
    const listMs = 1000 / (await changing(rateOf(1, counted.list)));
    costs.push(rankMs / listMs);
    print(`        a rank ${rankMs.toFixed(2)} ms, a list of 100 ${listMs.toFixed(2)} ms`);
  }
  for (let round = 0; round < rounds; round += 1) {
    const alone = await rateOf(writers, other.change);
    const rate = await beside(ranksPerSecond, counted.rank, rateOf(writers, counted.change));
    shares.push(rate / alone);
    print(`        ${rate.toFixed(0)} of ${alone.toFixed(0)} changes/s`);
  }
  await counted.countAll();
  if ((await cluster.term()) !== term) print('The leader changed, so some ranks were not warm.');
  const [cost = 0, share = 0] = [median(costs), median(shares)];
  reportTargets([
    { text: `a rank costs ${cost.toFixed(2)} lists, at most 10`, isMet: cost <= 10 },
    { text: `writers keep ${share.toFixed(2)} of their rate, at least 0.85`, isMet: share >= 0.85 },
  ]);
}

export const command = new Command()
  .option('--players <n>', 'on the leaderboard', integer(), 1_000_000)
  .option('--rounds <n>', 'runs of each measurement', integer(), 5)
  .option('--duration <time>', 'of a run', duration, 3000)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000))
  .action(main);
