/** Measures the latency of a quiet database while another process floods a second database of the cluster. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { Command } from 'commander';

import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../client/core/index.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import { LocalProcess } from '../../../tools/launcher/index.ts';
import { percentile, print, progress, reportTargets, table } from '../../lib/report.ts';
import type { Target } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { floodedKeys, floodNamed, floods, floodValue } from '../load/floods.ts';
import { clock } from '../load/grpc-load.ts';
import { commitAll, elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly floods: string;
  readonly duration: number;
  readonly rate: number;
  readonly alone?: true;
};

type QuietRun = { readonly latencies: readonly (readonly number[])[]; readonly failures: number };

const ratioMax = 5;
const warmUpMs = 6000;
const quietKeys = 1000;
const flooded = 'flooded';
/** Longer than a node remembers a database's work. */
const pauseMs = 2100;

const quietCalls: readonly ((kv: Kv, key: number) => Promise<unknown>)[] = [
  async (kv, key) => await kv.get(['quiet', key]),
  async (kv, key) => await kv.set(['quiet', key], floodValue),
  async (kv, key) => {
    const range = { start: ['quiet', key], end: ['quiet', key + 10] };
    for await (const _ of kv.list(range));
  },
];

async function callQuiet(kv: Kv, turn: number): Promise<void> {
  await quietCalls[turn % quietCalls.length]?.(kv, (7 * turn) % quietKeys);
}

/** Open loop: a call starts on time, whether or not the earlier ones have ended. */
async function runQuiet(kv: Kv, { rate, duration: ms }: Options): Promise<QuietRun> {
  const latencies = quietCalls.map((): number[] => []);
  const calls: Promise<unknown>[] = [];
  const startedAt = performance.now();
  for (let turn = 0; turn < (rate * ms) / 1000; turn += 1) {
    const waitMs = startedAt + (1000 * turn) / rate - performance.now();
    if (waitMs > 0) await sleep(waitMs);
    const kind = turn % quietCalls.length;
    const call = timeOf(async () => await callQuiet(kv, turn));
    calls.push(call.then((tookMs) => latencies[kind]?.push(tookMs)).catch(progress));
  }
  await Promise.all(calls);
  return { latencies, failures: calls.length - latencies.flat().length };
}

/** Resolves when the flood has started, to a function that waits for its rate. */
async function startFlood(
  args: readonly string[],
  processes: Processes,
): Promise<() => Promise<string>> {
  let output = '';
  const program = join(import.meta.dirname, '../load/flood-main.js');
  const child = new LocalProcess([process.execPath, program, ...args], {
    kind: 'captured',
    cwd: '.',
    onOutput: (text) => void (output += text),
  });
  processes.own({ close: () => child.signal('SIGKILL') });
  while (!output.includes('started\n') && child.exit === undefined) await sleep(5);
  return async () => {
    if ((await child.exited).code !== 0) throw new Error(`the flood failed: ${output}`);
    return output.trim().split('\n').at(-1) ?? '';
  };
}

function p99sOf({ latencies }: QuietRun): readonly number[] {
  return [latencies.flat(), ...latencies].map((each) => percentile(each, 0.99));
}

async function main(options: Options): Promise<void> {
  const chosen = options.floods.split(',').map((name) => ({ name, unit: floodNamed(name).unit }));
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  const { endpoints } = cluster;
  await using kv = await cluster.openKv();
  const admin = processes.own(new AdminClient({ endpoints, timeoutMs: 10_000 }, { clock }));
  await new CatalogClient(admin).createDatabase({ name: flooded, id: randomUUID() });
  await using other = await openKv({ endpoints, database: flooded });
  await commitAll(kv, { to: quietKeys }, (commit, key) => commit.set(['quiet', key], floodValue));
  await commitAll(other, { to: floodedKeys }, (commit, key) =>
    commit.set(['flood', key], floodValue),
  );
  progress('warming up');
  await keepCalling(8, elapsed(warmUpMs), async (turn) => await callQuiet(kv, turn));
  const rows: string[][] = [];
  const targets: Target[] = [];
  for (const { name, unit } of chosen) {
    progress(name);
    const args = [name, flooded, String(options.duration), ...endpoints];
    await sleep(pauseMs);
    const usual = p99sOf(await runQuiet(kv, options));
    const rateOf = await startFlood(args, processes);
    const during = await runQuiet(kv, options);
    const rates = [`${await rateOf()} ${unit}`];
    if (options.alone === true) {
      await sleep(pauseMs);
      rates.push(await (await startFlood(args, processes))());
    }
    const p99s = p99sOf(during);
    const ratios = p99s.map((ms, at) => ms / (usual[at] ?? 0));
    const figures = [usual[0] ?? 0, p99s[0] ?? 0, ...ratios].map((each) => each.toFixed(1));
    rows.push([name, ...figures, String(during.failures), ...rates]);
    targets.push({
      text: `${name}: no call fails, and the p99 is within ${ratioMax} times the usual`,
      isMet: during.failures === 0 && (ratios[0] ?? Infinity) <= ratioMax,
    });
  }
  const columns = ['flood', 'usual p99 ms', 'p99 ms', 'ratio', 'of gets', 'of sets', 'of lists'];
  print(table([...columns, 'failed', 'flood/s', ...(options.alone ? ['alone/s'] : [])], rows));
  reportTargets(targets);
}

export const command = new Command()
  .option('--floods <names>', 'separated by commas', Object.keys(floods).join(','))
  .option('--duration <time>', 'of each measurement', duration, 5000)
  .option('--rate <n>', "the quiet database's calls per second", integer(), 300)
  .option('--alone', 'also measure each flood without the quiet database')
  .action(main);
