/**
 * Measures a node's CPU time for reading ten records while others come and go, against the time before. The writers
 * stop for each few reads, so that their CPU time does not count. The checkpoints and garbage collections that they
 * cause still fall into some reads, and count. The median burst shows the cost without them.
 */
import { Command, Option } from 'commander';

import { openKv, type Kv } from '../../../client/index.ts';
import { nodeCommand, planNodes } from '../../../tools/launcher/index.ts';
import { median, print, reportTargets, sum } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { commitAll, elapsed, timeOf } from '../load/kv-load.ts';
import { cpuUs, Processes } from '../processes.ts';

type Options = {
  readonly changes: number;
  readonly only?: string;
  readonly basePort: number;
  readonly program?: string;
};

type Workload = {
  /** Makes the changes with the numbers [from, to). */
  readonly change: (from: number, to: number) => Promise<unknown>;
  /** Returns how many records it has read. */
  readonly read: () => Promise<number>;
};

const liveCount = 10;
const perCommit = 100;
const changesPerBurst = 1000;
const readsPerBurst = 10;
const warmUpReads = 3000;
const settledMs = 1500;
/** Enough keys that each outlives a checkpoint. */
const backlogCount = 100_000;
const ratioMax = 3;

const workloads: Record<string, (kv: Kv) => Promise<Workload>> = {
  index: async (kv) => {
    await kv.createIndex('ranking', { on: ['scores'], fields: ['.'] });
    const change: Workload['change'] = (from, to) =>
      commitAll(kv, { from, to, perCommit: liveCount, callers: 50 }, (commit, number) =>
        commit.increment(['scores', number % liveCount], 1 + (number % liveCount)),
      );
    await change(0, liveCount);
    return {
      change,
      read: () => countOf(kv.list({ prefix: ['ranking'] }, { limit: liveCount, reverse: true })),
    };
  },
  keys: (kv) => slidingWindow(kv, liveCount),
  'same-commit': async (kv) => ({
    ...(await slidingWindow(kv, liveCount)),
    change: (from, to) =>
      commitAll(kv, { from, to, perCommit, callers: 1 }, (commit, number) =>
        commit.set(['jobs', number + liveCount], number).delete(['jobs', number]),
      ),
  }),
  backlog: (kv) => slidingWindow(kv, backlogCount),
  queue: async (kv) => {
    const queue = kv.queue();
    await commitAll(kv, { to: liveCount }, (commit) => commit.enqueue(0, { delay: 86_400_000 }));
    void kv.listenQueue(() => undefined, { concurrency: 500 });
    return {
      change: async (from, to) => {
        await commitAll(kv, { from, to, perCommit }, (commit, number) => commit.enqueue(number));
        while ((await queue.length()) > liveCount);
      },
      read: async () => (await queue.peek({ limit: liveCount })).length,
    };
  },
};

/** Each change adds a key at the end, and deletes the first in a later commit. */
async function slidingWindow(kv: Kv, size: number): Promise<Workload> {
  await commitAll(kv, { to: size }, (commit, number) => commit.set(['jobs', number], number));
  return {
    change: async (from, to) => {
      const burst = { from, to, perCommit };
      await commitAll(kv, burst, (commit, number) => commit.set(['jobs', number + size], number));
      await commitAll(kv, burst, (commit, number) => commit.delete(['jobs', number]));
    },
    // The list cache would answer a list with values.
    read: () => countOf(kv.listKeys({ prefix: ['jobs'] }, { limit: liveCount })),
  };
}

async function countOf(listed: AsyncIterable<unknown>): Promise<number> {
  let count = 0;
  for await (const _ of listed) count += 1;
  return count;
}

async function measure(
  name: string,
  start: (kv: Kv) => Promise<Workload>,
  options: Options,
): Promise<void> {
  const { changes, basePort } = options;
  await using processes = new Processes();
  const plans = planNodes({ nodes: 1, basePort }, processes.folder(name), ['--log-level=error']);
  const pids = plans.flatMap(({ args }) => processes.start(nodeCommand(args, options)).pid ?? []);
  await using kv = await openKv({
    endpoints: plans.map((plan) => plan.grpcAddress),
    timeoutMs: 60_000,
  });
  const { change, read } = await start(kv);
  const costOf = async (isOver: (count: number) => boolean): Promise<number> => {
    const before = cpuUs(pids);
    let count = 0;
    for (; !isOver(count); count += 1)
      if ((await read()) !== liveCount) throw new Error(`a read of ${name} missed records`);
    return (cpuUs(pids) - before) / count;
  };
  await costOf((count) => count === warmUpReads);
  const first = await costOf(elapsed(settledMs));
  const bursts: number[] = [];
  let changeMs = 0;
  for (let from = 0; from < changes; from += changesPerBurst) {
    changeMs += await timeOf(() => change(from, from + changesPerBurst));
    bursts.push(await costOf((count) => count === readsPerBurst));
  }
  const costs = { during: sum(bursts) / bursts.length, after: await costOf(elapsed(settledMs)) };
  print(
    `${name}: ${first.toFixed(0)} µs for a read at first, then ${((1000 * changes) / changeMs).toFixed(0)} changes/s`,
  );
  print(`        the median burst: ${((median(bursts) ?? Number.NaN) / first).toFixed(2)} times`);
  reportTargets(
    Object.entries(costs).map(([when, cost]) => ({
      text: `${name}, ${when} ${changes} changes: ${(cost / first).toFixed(2)} times the CPU, at most ${ratioMax}`,
      isMet: cost <= ratioMax * first,
    })),
  );
}

export const command = new Command()
  .option('--changes <n>', 'increments, replaced keys or messages', integer(), 100_000)
  .addOption(new Option('--only <workload>', 'run one workload').choices(Object.keys(workloads)))
  .option('--base-port <port>', "the first of the node's ports", integer(), 26_512)
  .option('--program <path>', 'the program of another build')
  .action(async (options: Options) => {
    for (const [name, start] of Object.entries(workloads))
      if ((options.only ?? name) === name) await measure(name, start, options);
  });
