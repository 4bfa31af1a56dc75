/**
 * Restarts each node gracefully in turn while clients write and read through all nodes. Prints call latency during the restarts and
 * between them, and fails if a client sees an error.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { Command } from 'commander';

import { KvorumClient } from '../../client/core/client.ts';
import { encodeKey } from '../../storage/index.ts';
import { BenchCluster, clock, valueBytes } from '../../scripts/bench/cluster.ts';
import { Processes } from '../../scripts/bench/processes.ts';
import { fail, percentile, print, progress, table } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

const timeoutMs = 10_000;
const restartMsMax = 30_000;
/** systemd's default. Spawning blocks this process briefly, which must not happen while its clients move to another node. */
const restartPauseMs = 100;
const warmUpMs = 2000;
const calmMs = 1000;

type Options = { readonly rounds: number; readonly clients: number; readonly pauseMs: number };

/** Independent clients that alternate writes and reads until stopped. */
class Load {
  readonly #clients: readonly KvorumClient[];
  readonly #loops: readonly Promise<void>[];
  readonly #pauseMs: number;
  #isStopping = false;
  readonly #tookMs: number[] = [];
  readonly errors: unknown[] = [];

  constructor(endpoints: readonly string[], options: Options) {
    this.#pauseMs = options.pauseMs;
    // Each client starts at a different node.
    this.#clients = Array.from({ length: options.clients }, (_, number) => {
      const at = number % endpoints.length;
      const own = [...endpoints.slice(at), ...endpoints.slice(0, at)];
      return new KvorumClient({ endpoints: own, timeoutMs }, { clock });
    });
    this.#loops = this.#clients.map(async (client, number) => await this.#run(client, number));
  }

  /** Returns the latencies of the calls that have finished since the last `take`, in ms. */
  take(): readonly number[] {
    return this.#tookMs.splice(0);
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#loops);
    for (const client of this.#clients) client.close();
  }

  async #run(client: KvorumClient, number: number): Promise<void> {
    const key = encodeKey(['rolling', number]);
    const value = { bytes: new Uint8Array(valueBytes), encoding: 'bytes' } as const;
    for (let count = 0; !this.#isStopping; count += 1) {
      const startedAt = performance.now();
      try {
        if (count % 2 === 1) await client.get([key]);
        else await client.atomic({ checks: [], mutations: [{ kind: 'set', key, value }] });
      } catch (error) {
        this.errors.push(error);
      }
      this.#tookMs.push(performance.now() - startedAt);
      await sleep(this.#pauseMs);
    }
  }
}

/** Restarts the node gracefully, and waits until it serves strong reads. */
async function restart(cluster: BenchCluster, endpoint: string): Promise<void> {
  await cluster.stop(endpoint, 'SIGTERM');
  await sleep(restartPauseMs);
  cluster.start(endpoint);
  const client = new KvorumClient({ endpoints: [endpoint], timeoutMs: restartMsMax }, { clock });
  await client.get([encodeKey(['rolling', 0])]);
  client.close();
}

function rowOf(name: string, tookMs: readonly number[]): readonly (string | number)[] {
  return [
    name,
    tookMs.length,
    ...[0.5, 0.99, 1].map((share) => percentile(tookMs, share).toFixed(1)),
  ];
}

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await cluster.findLeader();
  const load = new Load(cluster.endpoints, options);
  await sleep(warmUpMs);
  load.take();
  const times = new Map<string, number[]>([['calm', []]]);
  for (let round = 1; round <= options.rounds; round += 1) {
    for (const endpoint of cluster.endpoints) {
      await sleep(calmMs);
      times.get('calm')?.push(...load.take());
      const role = (await cluster.findLeader()) === endpoint ? 'leader' : 'follower';
      await restart(cluster, endpoint);
      const tookMs = load.take();
      const name = `restart of a ${role}`;
      times.set(name, [...(times.get(name) ?? []), ...tookMs]);
      progress(rowOf(`${round}: ${name}`, tookMs).join(' | '));
    }
  }
  await load.stop();
  const rows = [...times].map(([name, tookMs]) => rowOf(name, tookMs));
  print(table(['', 'calls', 'median ms', 'p99 ms', 'longest ms'], rows));
  print(`\nerrors: ${load.errors.length}`);
  for (const error of load.errors.slice(0, 5)) fail(String(error));
}

export const command = new Command()
  .option('--rounds <n>', 'restarts of each node', integer(), 5)
  .option('--clients <n>', 'clients, each with one call at a time', integer(), 16)
  .option('--pause-ms <ms>', 'pause between the calls of a client', integer(0), 10)
  .action(main);
