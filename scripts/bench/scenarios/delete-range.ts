/** Measures the deletion of a large prefix against a single put, and what reclaiming its space costs other clients. */
import { Command } from 'commander';

import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster, clock, valueBytes } from '../cluster.ts';
import { Processes } from '../processes.ts';

type Options = { readonly entries: number; readonly callers: number; readonly duration: number };

const perCommit = 1000;
const fillers = 4;
const value = new Uint8Array(valueBytes).fill(7);

async function fill(kv: Kv, entries: number): Promise<void> {
  let next = 0;
  const filler = async (): Promise<void> => {
    while (next < entries) {
      const operation = kv.atomic();
      const end = Math.min(next + perCommit, entries);
      for (; next < end; next += 1) operation.set(['doomed', next], value);
      await operation.commit();
    }
  };
  await Promise.all(Array.from({ length: fillers }, filler));
}

async function timeOf(call: () => Promise<unknown>): Promise<number> {
  const startedAt = clock.monotonic();
  await call();
  return clock.monotonic() - startedAt;
}

/** Returns the sorted latencies of callers that each make one call at a time. */
async function measure(
  callers: number,
  ms: number,
  call: (turn: number) => Promise<unknown>,
): Promise<readonly number[]> {
  const latencies: number[] = [];
  const endsAt = clock.monotonic() + ms;
  let turn = 0;
  const caller = async (): Promise<void> => {
    while (clock.monotonic() < endsAt)
      latencies.push(await timeOf(async () => await call((turn += 1))));
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return latencies.toSorted((a, b) => a - b);
}

function quantile(sorted: readonly number[], fraction: number): number {
  return sorted[Math.floor(sorted.length * fraction)] ?? NaN;
}

async function main({ entries, callers, duration: ms }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await cluster.findLeader();
  await using kv = await openKv({ endpoints: cluster.endpoints });
  const put = async (turn: number): Promise<unknown> => await kv.set(['other', turn % 1000], value);
  const get = async (turn: number): Promise<unknown> => await kv.get(['other', turn % 1000]);
  const load = async (): Promise<readonly (readonly number[])[]> =>
    await Promise.all([put, get].map(async (call) => await measure(callers, ms, call)));
  progress('writing the entries');
  await fill(kv, entries);
  progress('warming up, while compactions end');
  await load();
  progress('measuring');
  const usual = await load();
  const putMs = quantile(await measure(1, 2000, put), 0.5);
  const deleteMs = await timeOf(async () => await kv.deleteRange({ prefix: ['doomed'] }));
  const countMs = await timeOf(async () => await kv.count({ prefix: ['doomed'] }));
  const during = await load();
  const rows = [
    ['deleteRange against a put', putMs, deleteMs],
    ...['put', 'get'].map(
      (name, at) =>
        [`${name} p99`, quantile(usual[at] ?? [], 0.99), quantile(during[at] ?? [], 0.99)] as const,
    ),
  ] as const;
  print(
    table(
      ['', 'usual ms', 'deleting ms', 'ratio'],
      rows.map(([name, before, after]) => [
        name,
        before.toFixed(2),
        after.toFixed(2),
        (after / before).toFixed(2),
      ]),
    ),
  );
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
