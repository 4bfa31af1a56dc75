/** Long runs of the chaos presets. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { elapsedSince, fail, percentile, print, table } from '../../scripts/lib/report.ts';
import { integer, randomSeed } from '../../scripts/lib/runner.ts';
import type { CheckResult } from '../../verify/chaos/record.ts';
import { Loops } from '../../verify/chaos/workload/pacing.ts';
import { rotations } from '../../verify/chaos/workload/workload.ts';
import { runChanges, runCrashLoop, runQueueLoop } from '../support/cluster/chaos-presets.ts';
import { TestCluster, waitFor } from '../support/cluster/cluster-process.ts';
import { pipelinedStore } from '../support/cluster/stores.ts';

/** systemd's default. Spawning blocks this process briefly, which must not happen while its clients move to another node. */
const restartPauseMs = 100;
const warmUpMs = 2000;
const calmMs = 1000;

export const presets = {
  crashLoop: commandOf(runCrashLoop)
    .option('--rounds <n>', 'faults to inject', integer(), 500)
    .option('--seed <n>', 'random seed', integer(0), randomSeed()),
  changes: commandOf(runChanges)
    .option('--resumes <n>', 'feeds resumed from a random versionstamp', integer(), 1000)
    .option('--kills <n>', 'kills of the leader', integer(0), 5)
    .option('--seed <n>', 'random seed', integer(0), 1),
  queueLoop: commandOf(runQueueLoop)
    .option('--messages <n>', 'messages to enqueue', integer(), 100_000)
    .option('--kills <n>', 'kills of the leader, and as many of consumers', integer(0), 20)
    .setOptionValue('batch', 50),
  rollingRestart: commandOf(runRollingRestart)
    .option('--rounds <n>', 'restarts of each node', integer(), 5)
    .option('--clients <n>', 'clients, each with one call at a time', integer(), 16)
    .option('--pause-ms <ms>', 'pause between the calls of a client', integer(0), 10),
};

function commandOf(run: (cluster: TestCluster, options: never) => Promise<CheckResult>): Command {
  return new Command().action(async (options: object) => {
    print(
      Object.entries(options)
        .map((option) => option.join(' '))
        .join(', '),
    );
    await using cluster = await TestCluster.start();
    const startedAt = performance.now();
    const { passed, text } = await run(cluster, options as never);
    if (passed) print(`${text}; took ${elapsedSince(startedAt)}`);
    else fail(`${text}\n${cluster.logs()}`);
  });
}

/** Restarts each node gracefully in turn, and prints the latency meanwhile. Unlike in a chaos run, no call may fail. */
async function runRollingRestart(
  cluster: TestCluster,
  { rounds, clients, pauseMs }: Record<'rounds' | 'clients' | 'pauseMs', number>,
): Promise<CheckResult> {
  const orders = rotations(cluster.nodes.map(({ endpoint }) => endpoint));
  const times = { calm: [], 'restart of a leader': [], 'restart of a follower': [] };
  let tookMs: number[] = [];
  const errors: string[] = [];
  const load = new Loops();
  const stores = Array.from({ length: clients }, (_, number) => {
    const store = pipelinedStore(orders[number % orders.length] ?? [], 10_000);
    const key = `rolling/${number}`;
    const write = {
      checks: [],
      mutations: [{ kind: 'set', key, value: 'x'.repeat(100) }],
    } as const;
    let count = 0;
    load.repeat(async () => {
      const startedAt = performance.now();
      const result = await (count++ % 2 === 0 ? store.atomic(write) : store.get([key]));
      if ('reason' in result) errors.push(result.reason);
      tookMs.push(performance.now() - startedAt);
    }, pauseMs);
    return store;
  });
  await sleep(warmUpMs);
  for (const node of Array.from({ length: rounds }, () => cluster.nodes).flat()) {
    tookMs = times.calm;
    await sleep(calmMs);
    const role = (await cluster.waitForLeader()) === node ? 'leader' : 'follower';
    tookMs = times[`restart of a ${role}`];
    node.process.signal('SIGTERM');
    await node.process.exited;
    await sleep(restartPauseMs);
    node.start();
    await waitFor('a strong read', async () => await node.client.getText('rolling/0'), 30_000);
  }
  await load.stop();
  for (const store of stores) store.close();
  const rows = Object.entries(times).map(([name, all]) => [
    name,
    all.length,
    ...[0.5, 0.99, 1].map((share) => percentile(all, share).toFixed(1)),
  ]);
  print(table(['', 'calls', 'median ms', 'p99 ms', 'longest ms'], rows));
  const text = [`errors: ${errors.length}`, ...errors.slice(0, 5)].join('\n');
  return { name: 'rolling restart', passed: errors.length === 0, text };
}
