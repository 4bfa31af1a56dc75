/**
 * Measures the write outage after the leader is killed, in Kvorum and etcd alternately. One caller writes through the two survivors.
 * A trial kills the leader, waits for the next acknowledged write, restarts the node, and waits until it has caught up.
 */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import { Command } from 'commander';

import type { LoadClient } from '../../../net/grpc/load-client.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { print, progress } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { formatTrials, plotTrials, type Trial } from '../failover-stats.ts';
import { Writer } from '../load/failover-writer.ts';
import { connectTo, random, tryAt } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';

const markKey = 1;
/** The pause before a kill is one to two times this, so that kills hit every phase of the heartbeat. */
const calmMs = 1000;
const caughtUpMsMax = 60_000;
const outageMsMax = 60_000;

type Options = { trials: number; plot?: string; output?: string };

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const results: Trial[] = [];
  const clusters = (['etcd', 'kvorum'] as const).map(
    (name) => new BenchCluster(name, { processes }),
  );
  for (let trial = 1; trial <= options.trials; trial += 1) {
    for (const cluster of clusters) {
      const outageMs = await runTrial(cluster);
      results.push({ cluster: cluster.name, outageMs });
      progress(`trial ${trial}  ${cluster.name}: ${Math.round(outageMs)} ms`);
    }
  }
  print(formatTrials(results).trimEnd());
  if (options.plot !== undefined) writeFileSync(options.plot, plotTrials(results));
  if (options.output !== undefined) writeFileSync(options.output, JSON.stringify(results, null, 1));
}

async function runTrial(cluster: BenchCluster): Promise<number> {
  const leader = await cluster.findLeader();
  const survivors = cluster.endpoints.filter((endpoint) => endpoint !== leader);
  const writer = new Writer(await Promise.all(survivors.map(waitForNode)), cluster.dialect);
  try {
    await withLimit(
      writer.acknowledgedSince(performance.now()),
      `${cluster.name} accepted no write`,
    );
    await sleep(calmMs * (1 + random.next()));
    const killedAt = performance.now();
    const recovered = writer.acknowledgedSince(killedAt);
    const exited = cluster.stop(leader, 'SIGKILL');
    const acknowledgedAt = await withLimit(
      recovered,
      `${cluster.name} accepted no write after a kill`,
    );
    await exited;
    cluster.start(leader);
    await waitUntilCaughtUp(cluster, leader, writer);
    return acknowledgedAt - killedAt;
  } finally {
    await writer.stop();
  }
}

/**
 * Waits until an eventual read on the node returns a value written now. That value has its own key, because the writer's last puts
 * overlap and any of them may win.
 */
async function waitUntilCaughtUp(
  cluster: BenchCluster,
  endpoint: string,
  writer: Writer,
): Promise<void> {
  using client = await waitForNode(endpoint);
  await writer.stop();
  const mark = Buffer.alloc(valueBytes, `${performance.now()} `);
  let isWritten = false;
  const hasMark = async (): Promise<true | undefined> => {
    const put = cluster.dialect.put(markKey, mark);
    isWritten ||= (await client.unary(put.path, put.message)).kind === 'ok';
    const { path, message } = cluster.dialect.get(markKey, 'eventual');
    const result = await client.unary(path, message);
    return (result.kind === 'ok' && Buffer.from(result.message).includes(mark)) || undefined;
  };
  await waitFor(`${endpoint} to catch up`, hasMark, { timeoutMs: caughtUpMsMax });
}

/** Connects as soon as the node accepts connections. */
async function waitForNode(endpoint: string): Promise<LoadClient> {
  await waitFor(endpoint, () => tryAt(endpoint, () => true), { timeoutMs: caughtUpMsMax });
  return await connectTo(endpoint, 1);
}

async function withLimit<T>(promise: Promise<T>, failure: string): Promise<T> {
  const late = sleep(outageMsMax, undefined, { ref: false }).then(() => {
    throw new Error(`${failure} for ${outageMsMax} ms`);
  });
  return await Promise.race([promise, late]);
}

export const command = new Command()
  .option('--trials <n>', 'kills of each database', integer(), 30)
  .option('--plot <file>', 'draw all trials as SVG')
  .option('--output <file>', 'write all trials as JSON')
  .action(main);
