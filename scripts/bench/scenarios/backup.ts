/** Measures how `backup save` and `backup restore` grow with the data, and what a save costs writers. */
import { rmSync, statSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';

import { nodeCommand } from '../../../tools/launcher/index.ts';
import { passOrMiss, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { clock, random } from '../load/grpc-load.ts';
import { commitAll, keepCalling } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes, residentMiB } from '../processes.ts';

type Options = {
  readonly entries: readonly number[];
  readonly callers: number;
  readonly duration: number;
};

/** Memory is the peak of anonymous memory: the kernel can reclaim LevelDB's mapped files. */
type Cost = { readonly seconds: number; readonly commandMiB: number; readonly nodeMiB: number };

const sampleMs = 50;

/** Too long a stretch of random bytes for gzip to find a value twice. */
const noise = Uint8Array.from({ length: 1 << 20 }, () => Math.floor(random.next() * 256));

function valueOf(number: number): Uint8Array {
  const start = (number * valueBytes) % (noise.length - valueBytes);
  return noise.subarray(start, start + valueBytes);
}

function sampleMiB(pid: number | undefined): number {
  try {
    return residentMiB(pid ?? 0, 'RssAnon');
  } catch {
    // The process has just exited.
    return 0;
  }
}

async function runBackup(
  args: readonly string[],
  cluster: BenchCluster,
  processes: Processes,
): Promise<Cost> {
  const startedAt = clock.monotonic();
  const options = ['--quiet', '--endpoint', cluster.endpoints.join(',')];
  const child = processes.start(nodeCommand(['backup', ...args, ...options]));
  let [commandMiB, nodeMiB] = [0, 0];
  while (child.exit === undefined) {
    commandMiB = Math.max(commandMiB, sampleMiB(child.pid));
    nodeMiB = Math.max(nodeMiB, ...cluster.pids.map(sampleMiB));
    await Promise.race([child.exited, sleep(sampleMs)]);
  }
  if (child.exit.code !== 0) throw new Error(`backup ${args.join(' ')} failed`);
  return { seconds: (clock.monotonic() - startedAt) / 1000, commandMiB, nodeMiB };
}

async function main({ entries: sizes, callers, duration: ms }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await using kv = await cluster.openKv();
  const [file, restored] = [processes.folder('saved.kvbackup'), processes.folder('restored')];
  const run = async (...args: readonly string[]): Promise<Cost> =>
    await runBackup(args, cluster, processes);
  const putsDuring = (work: Promise<unknown>): Promise<number> =>
    keepCalling(callers, work, (count, caller) => kv.set(['written', caller], valueOf(count)));
  const columns: Record<string, number>[] = [];
  const shares: number[] = [];
  for (const [at, entries] of sizes.entries()) {
    progress(`growing to ${entries} entries`);
    // Ascending keys spare LevelDB its compactions.
    await commitAll(kv, { from: sizes[at - 1] ?? 0, to: entries }, (commit, number) =>
      commit.set(['saved', number], valueOf(number)),
    );
    progress('warming up, then saving under writes');
    await putsDuring(sleep(ms));
    const usual = await putsDuring(sleep(ms));
    const during = await putsDuring(run('save', file));
    shares.push(during / usual);
    progress('saving and restoring without writes');
    const save = await run('save', file);
    const restore = await run('restore', file, '--data', restored);
    rmSync(restored, { recursive: true });
    columns.push({
      'puts/s before': usual,
      'puts/s during a save': during,
      'backup MiB': statSync(file).size / 2 ** 20,
      'save s': save.seconds,
      'save MiB, command': save.commandMiB,
      'save MiB, largest node': save.nodeMiB,
      'restore s': restore.seconds,
      'restore MiB': restore.commandMiB,
    });
  }
  const rows = Object.keys(columns[0] ?? {}).map((name) => {
    const values = columns.map((column) => column[name] ?? NaN);
    const growth = (values.at(-1) ?? NaN) / (values[0] ?? NaN);
    return [name, ...values.map((value) => value.toFixed(value < 100 ? 1 : 0)), growth.toFixed(2)];
  });
  print(table(['entries', ...sizes.map(String), 'growth'], rows));
  const share = Math.min(...shares);
  print(
    `writers keep ${(100 * share).toFixed(0)}% of their rate (at least half: ${passOrMiss(share >= 0.5)})`,
  );
}

export const command = new Command()
  .option(
    '--entries <list>',
    'sizes of the cluster, such as 1000000,10000000',
    (text) =>
      text
        .split(',')
        .map(integer())
        .toSorted((a, b) => a - b),
    [1_000_000, 10_000_000],
  )
  .option('--callers <n>', 'writers', integer(), 256)
  .option('--duration <time>', 'of the writes before a save', duration, 10_000)
  .action(main);
