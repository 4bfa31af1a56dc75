/** Compares the embedded database with Deno's local KV, which is SQLite: the same program under Deno, on new files in each round. */
import { join } from 'node:path';

import { Command } from 'commander';

import { median, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { dataSets } from '../cases.ts';
import { runDeno } from '../deno.ts';
import type { EmbeddedPlan } from '../load/embedded-main.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';
import type { PlotRow } from '../ratio-plot.ts';

const program = join(import.meta.dirname, '..', 'load', 'embedded-main.js');

const cases: EmbeddedPlan['cases'] = [
  { label: 'get', workload: 'get', concurrency: 1, valueBytes },
  { label: 'get', workload: 'get', concurrency: 64, valueBytes },
  { label: 'list of 100', workload: 'list', concurrency: 1, valueBytes },
  { label: 'put', workload: 'put', concurrency: 1, valueBytes },
  { label: 'put', workload: 'put', concurrency: 64, valueBytes },
  { label: 'put of 60 KB', workload: 'put', concurrency: 16, valueBytes: 60_000 },
];

type Options = { readonly rounds: number; readonly duration: number; readonly keys: number };

/** Prints the medians, and returns the ratios. */
export async function compareEmbedded(options: Options): Promise<readonly PlotRow[]> {
  const plan: EmbeddedPlan = { keys: options.keys, durationMs: options.duration, cases };
  const rounds = { sqlite: [] as number[][], kvorum: [] as number[][] };
  for (let round = 0; round < options.rounds; round += 1) {
    for (const database of ['sqlite', 'kvorum'] as const) {
      progress(`round ${round + 1}: ${database}`);
      rounds[database].push(await measure(database, plan));
    }
  }
  const results = cases.map(({ label, concurrency }, at) => {
    const medianOf = (all: number[][]): number => median(all.map((rates) => rates[at] ?? 0)) ?? 0;
    const [theirs, ours] = [medianOf(rounds.sqlite), medianOf(rounds.kvorum)];
    return {
      row: [label, concurrency, theirs, ours, (ours / theirs).toFixed(2)],
      bar: { label: `embedded, to SQLite: ${label}, ${concurrency}`, seen: ours / theirs },
    };
  });
  const head = ['embedded', 'callers', "Deno's SQLite /s", 'Kvorum /s', 'ratio'];
  print(
    table(
      head,
      results.map(({ row }) => row),
    ),
  );
  return results.map(({ bar }) => bar);
}

async function measure(database: string, plan: EmbeddedPlan): Promise<number[]> {
  await using processes = new Processes();
  const args = [program, database, processes.folder(database), JSON.stringify(plan)];
  return await runDeno(args, { DENO_DIR: processes.folder('deno') });
}

export const command = new Command()
  .option('--rounds <n>', 'runs on each database', integer(), 3)
  .option('--duration <time>', 'measured time of each case', duration, 2000)
  .option(
    '--keys <n>',
    'keys that are preloaded, read and written',
    integer(1000),
    dataSets.small.keys,
  )
  .action(async (options: Options) => void (await compareEmbedded(options)));
