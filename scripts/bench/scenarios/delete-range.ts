/** Measures the deletion of a large prefix against a single put, and what reclaiming its space costs other clients. */
import { Command } from 'commander';

import { percentile, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { commitAll, elapsed, latenciesOf, timeOf } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';

type Options = { readonly entries: number; readonly callers: number; readonly duration: number };

const value = new Uint8Array(valueBytes).fill(7);

function rowOf(name: string, before: number, after: number): readonly string[] {
  return [name, ...[before, after, after / before].map((number) => number.toFixed(2))];
}

async function main({ entries, callers, duration: ms }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await using kv = await cluster.openKv();
  const put = async (turn: number): Promise<unknown> => await kv.set(['other', turn % 1000], value);
  const get = async (turn: number): Promise<unknown> => await kv.get(['other', turn % 1000]);
  const load = async (): Promise<readonly (readonly number[])[]> =>
    await Promise.all([put, get].map((call) => latenciesOf(callers, elapsed(ms), call)));
  progress('writing the entries');
  await commitAll(kv, { to: entries }, (commit, number) => commit.set(['doomed', number], value));
  progress('warming up, while compactions end');
  await load();
  progress('measuring');
  const [usualPuts = [], usualGets = []] = await load();
  const putMs = percentile(await latenciesOf(1, elapsed(2000), put), 0.5);
  const deleteMs = await timeOf(async () => await kv.deleteRange({ prefix: ['doomed'] }));
  const countMs = await timeOf(async () => await kv.count({ prefix: ['doomed'] }));
  const [puts = [], gets = []] = await load();
  const rows = [
    rowOf('deleteRange against a put', putMs, deleteMs),
    rowOf('put p99', percentile(usualPuts, 0.99), percentile(puts, 0.99)),
    rowOf('get p99', percentile(usualGets, 0.99), percentile(gets, 0.99)),
  ];
  print(table(['', 'usual ms', 'deleting ms', 'ratio'], rows));
  print(`counting the deleted prefix took ${countMs.toFixed(2)} ms`);
}

export const command = new Command()
  .option('--entries <n>', 'entries under the prefix', integer(), 1_000_000)
  .option('--callers <n>', 'other writers, and as many readers', integer(), 8)
  .option(
    '--duration <time>',
    'of each measurement; a million entries take over 40 s to reclaim',
    duration,
    20_000,
  )
  .action(main);
