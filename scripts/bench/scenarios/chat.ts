/** A chat, far from the cluster, whose commits each set a message and `last_message`. A queue shows as latency that grows. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command, Option } from 'commander';

import { Link } from '../../../tools/launcher/index.ts';
import { percentile, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { runDeno, runProgram } from '../deno.ts';
import type { ChatOptions, ChatResult } from '../load/chat-main.ts';
import { createToken } from '../load/kv-connect.ts';
import { Processes } from '../processes.ts';

const clients = ['main', 'web', 'preload'] as const;
type Client = (typeof clients)[number];

type Options = {
  readonly client?: Client;
  readonly rate?: number;
  readonly duration: number;
  readonly roundTrip: number;
  readonly basePort?: number;
};

const parts = 6;
/** In round trips. */
const medianMax = 3;
const growthMax = 0.5;

async function runChat(
  client: Client,
  { endpoints, httpUrls }: BenchCluster,
  load: Omit<ChatOptions, 'module' | 'endpoints'>,
): Promise<ChatResult> {
  const program = join(import.meta.dirname, '../load/chat-main.js');
  const options: ChatOptions = { ...load, endpoints: client === 'main' ? endpoints : httpUrls };
  if (client === 'preload') {
    const preload = fileURLToPath(import.meta.resolve('kvorum/preload'));
    const args = ['--node-modules-dir=manual', '--preload', preload, program];
    const environment = { DENO_KV_ACCESS_TOKEN: load.token, KVORUM_ENDPOINT: endpoints.join(',') };
    return await runDeno([...args, JSON.stringify(options)], environment);
  }
  const module = import.meta.resolve(client === 'main' ? 'kvorum' : 'kvorum/web');
  return await runProgram([process.execPath, program, JSON.stringify({ ...options, module })], {});
}

/** Returns a percentile of each part of the run, in round trips. */
function byPart(result: ChatResult, share: number, roundTripMs: number): number[] {
  const size = result.length / parts;
  const times = result.map(({ ms }) => ms / roundTripMs);
  return Array.from({ length: parts }, (_, at) =>
    percentile(times.slice(at * size, (at + 1) * size), share),
  );
}

async function main(options: Options): Promise<void> {
  const { roundTrip, duration: durationMs } = options;
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, basePort: options.basePort });
  const token = await createToken(await cluster.findLeader());
  const routes: Record<number, number> = {};
  for (const address of [...cluster.endpoints, ...cluster.httpUrls]) {
    const port = Number(address.split(':').at(-1));
    routes[port] = processes.own(await Link.delayed(port, roundTrip)).port;
  }
  const rows = [];
  const targets = [];
  for (const client of options.client ? [options.client] : clients) {
    for (const perSecond of options.rate ? [options.rate] : [100, 1000]) {
      const name = `${client}, ${perSecond}/s`;
      progress(name);
      const result = await runChat(client, cluster, { token, routes, perSecond, durationMs });
      const errors = result.flatMap(({ error }) => error ?? []);
      if (errors[0] !== undefined) progress(errors[0]);
      const [medians, tails] = [byPart(result, 0.5, roundTrip), byPart(result, 0.99, roundTrip)];
      const cells = medians.map((median, at) => `${median.toFixed(1)} / ${tails[at]?.toFixed(1)}`);
      rows.push([name, ...cells, errors.length]);
      const growth = (medians.at(-1) ?? 0) - (medians[0] ?? 0);
      targets.push({
        text: `${name}: no commit fails, and the median is at most ${medianMax} round trips and grows by at most ${growthMax}`,
        isMet: errors.length === 0 && Math.max(...medians) <= medianMax && growth <= growthMax,
      });
    }
  }
  const ends = Array.from({ length: parts }, (_, at) => ((at + 1) * durationMs) / parts / 1000);
  const head = ends.map((seconds) => `to ${seconds.toFixed(1)} s`);
  print(table([`median / p99, in round trips of ${roundTrip} ms`, ...head, 'failed'], rows));
  reportTargets(targets);
}

export const command = new Command()
  .addOption(new Option('--client <name>', 'only this client').choices(clients))
  .option('--rate <n>', 'commits a second (default: 100, then 1000)', integer())
  .option('--duration <time>', 'of a run', duration, 60_000)
  .option('--round-trip <ms>', 'between the program and each node', integer(), 20)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000))
  .action(main);
