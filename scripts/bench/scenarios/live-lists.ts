/** Measures what live lists cost the writers of a leaderboard, on three nodes. */
import { Command } from 'commander';

import type { Kv, KvEntry, KvListSelector } from '../../../client/index.ts';
import { poll } from '../../../tools/launcher/index.ts';
import { median, print, reportTargets } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { elapsed, keepCalling, timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

type Options = Readonly<Record<'lists' | 'rounds' | 'duration', number>> & {
  readonly basePort?: number;
};
type Case = {
  readonly name: string;
  readonly ratioMin: number;
  readonly selectorOf: (list: number) => KvListSelector;
};

const writers = 64;
const topTen = { reverse: true, limit: 10 };
const waiting = { timeoutMs: 30_000, intervalMs: 20 };

const cases: readonly Case[] = [
  { name: 'on other prefixes', ratioMin: 0.9, selectorOf: (list) => ({ prefix: ['inbox', list] }) },
  { name: 'on the leaderboard', ratioMin: 0.5, selectorOf: () => ({ prefix: ['top'] }) },
  {
    name: 'on the leaderboard, no two equal',
    ratioMin: 0.5,
    selectorOf: (list) => ({ prefix: ['top'], start: ['top', -list] }),
  },
];

/** Each write is a new high score, so each changes the page. */
async function write(kv: Kv, ms: number): Promise<number> {
  return await keepCalling(writers, elapsed(ms), (_, caller) =>
    kv.set(['scores', caller], performance.now()),
  );
}

function textOf(entries: readonly KvEntry<unknown>[] | undefined): string | undefined {
  return entries?.map(({ versionstamp }) => versionstamp).join();
}

/** Throws unless every list ends at the right page. */
async function writeBesideLists(
  { kv, reader }: Readonly<Record<'kv' | 'reader', Kv>>,
  { selectorOf }: Case,
  options: Options,
): Promise<Readonly<Record<'rate' | 'pages' | 'lagMs', number>>> {
  const streams = Array.from({ length: options.lists }, (_, list) =>
    reader.watchList(selectorOf(list), topTen).getReader(),
  );
  const last = await Promise.all(streams.map(async (stream) => (await stream.read()).value));
  let pages = 0;
  const reading = streams.map(async (stream, list) => {
    for (let next = await stream.read(); !next.done; next = await stream.read()) {
      last[list] = next.value;
      pages += 1;
    }
  });
  const rate = await write(kv, options.duration);
  const lagMs = await timeOf(async () => {
    const entries = [];
    for await (const entry of kv.list(selectorOf(0), topTen)) entries.push(entry);
    const right = textOf(entries);
    if (!(await poll(() => last.every((page) => textOf(page) === right) || undefined, waiting)))
      throw new Error('a list did not end at the right page');
  });
  await Promise.all([...streams.map((stream) => stream.cancel()), ...reading]);
  return { rate, pages: pages / options.lists, lagMs };
}

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, basePort: options.basePort });
  await using kv = await cluster.openKv();
  await using reader = await cluster.openKv();
  await kv.createIndex('top', { on: ['scores'], fields: ['.'] });
  await write(kv, 2 * options.duration);
  let before = await write(kv, options.duration);
  for (const each of cases) {
    const ratios = [];
    for (let round = 0; round < options.rounds; round += 1) {
      const { rate, pages, lagMs } = await writeBesideLists({ kv, reader }, each, options);
      const after = await write(kv, options.duration);
      const alone = (before + after) / 2;
      before = after;
      ratios.push(rate / alone);
      print(
        `        ${rate.toFixed(0)} of ${alone.toFixed(0)} sets/s, ${pages.toFixed(1)} pages per list, all right after ${lagMs.toFixed(0)} ms`,
      );
    }
    const ratio = median(ratios) ?? 0;
    const text = `${options.lists} lists ${each.name}: writers keep ${ratio.toFixed(2)} of their rate, at least ${each.ratioMin}`;
    reportTargets([{ text, isMet: ratio >= each.ratioMin }]);
  }
}

export const command = new Command()
  .option('--lists <n>', 'live lists', integer(), 1000)
  .option('--rounds <n>', 'runs of each case, each between two without lists', integer(), 5)
  .option('--duration <time>', 'of a run', duration, 4000)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000))
  .action(main);
