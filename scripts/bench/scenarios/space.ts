/** Deletes 90% of the data, and measures how soon the state directories shrink and what that costs other writers. */
import { randomBytes } from 'node:crypto';
import { Command, Option } from 'commander';

import type { Kv } from '../../../client/index.ts';
import { pause } from '../../../base/clock.ts';
import { systemStats } from '../../../node/index.ts';
import { percentile, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { clock } from '../load/grpc-load.ts';
import { commitAll, latenciesOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly megabytes: number;
  readonly valueBytes: number;
  readonly delete: 'scattered' | 'prefix';
  readonly limit: number;
};

const commitBytes = 500_000;
const commitMutationsMax = 1000;
const callers = 4;
const usualMs = 5000;

/** Writes until `work` ends. Returns the median, the 99th percentile and the maximum of the latencies. */
async function latenciesDuring(kv: Kv, work: Promise<void>): Promise<readonly string[]> {
  const latencies = await latenciesOf(callers, work, (count) => kv.set(['other', count % 1000], 1));
  return [0.5, 0.99, 1].map((share) => percentile(latencies, share).toFixed(2));
}

async function main({ megabytes, valueBytes, delete: how, limit }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await using kv = await cluster.openKv({ timeoutMs: 60_000 });
  const count = Math.floor((megabytes * 1e6) / valueBytes);
  const perCommit = Math.min(commitMutationsMax, Math.ceil(commitBytes / valueBytes));
  const keyOf = (number: number): readonly (string | number)[] => [
    how === 'prefix' && number % 10 !== 0 ? 'doomed' : 'data',
    number,
  ];
  const largestMegabytes = async (): Promise<number> => {
    const sizes = cluster.dataDirectories.map(
      async (path) => await systemStats.directoryBytes(`${path}/state`).catch(() => Infinity),
    );
    return Math.max(...(await Promise.all(sizes))) / 1e6;
  };
  progress('writing the entries');
  await commitAll(kv, { to: count, perCommit }, (operation, number) => {
    operation.set(keyOf(number), new Uint8Array(randomBytes(valueBytes)));
  });
  const usual = await latenciesDuring(kv, pause(clock, usualMs));
  const before = await largestMegabytes();
  progress('deleting');
  if (how === 'prefix') await kv.deleteRange({ prefix: ['doomed'] });
  else {
    await commitAll(kv, { to: count }, (operation, number) => {
      if (number % 10 !== 0) operation.delete(keyOf(number));
    });
  }
  const deletedAt = clock.monotonic();
  const goal = 2 * (megabytes / 10);
  let after = before;
  const shrink = async (): Promise<void> => {
    while (after >= goal && clock.monotonic() < deletedAt + limit) {
      await pause(clock, 1000);
      after = await largestMegabytes();
    }
  };
  const during = await latenciesDuring(kv, shrink());
  const seconds = Math.round((clock.monotonic() - deletedAt) / 1000);
  print(
    table(
      ['put', 'p50 ms', 'p99 ms', 'max ms'],
      [
        ['before the deletion', ...usual],
        ['while space comes back', ...during],
      ],
    ),
  );
  print(
    `the largest state directory went from ${before.toFixed(0)} MB to ${after.toFixed(0)} MB in ${seconds} s; the goal is under ${goal} MB`,
  );
  if (after >= goal) process.exitCode = 1;
}

export const command = new Command()
  .option('--megabytes <n>', 'of values, on each of three nodes', integer(), 1000)
  .option('--value-bytes <n>', 'size of each random value', integer(), 4000)
  .addOption(
    new Option('--delete <how>', 'which keys go')
      .choices(['scattered', 'prefix'])
      .default('scattered'),
  )
  .option('--limit <time>', 'how long to wait for the space', duration, 120_000)
  .action(main);
