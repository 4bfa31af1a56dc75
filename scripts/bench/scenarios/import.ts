/** Measures `kvorum import` against single puts, and how its time and memory grow with the size of the source. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Command } from 'commander';

import { kvorumProgram } from '../../../tools/launcher/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { writeFile, type Format, type Item } from '../../../tools/transfer/index.ts';
import { passOrMiss, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { clock } from '../load/grpc-load.ts';
import { elapsed, keepCalling } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly entries: readonly number[];
  readonly callers: number;
  readonly duration: number;
  readonly basePort?: number;
};

const formats = ['sqlite', 'ndjson'] as const;
const ratioMin = 2;
const pageEntries = 1000;
const bytes = new Uint8Array(valueBytes).fill(7);
/** Preloaded into the importing process, to print its peak memory in KiB. */
const printPeak = `data:text/javascript,process.on('exit',()=>console.log(process.resourceUsage().maxRSS))`;

async function* generate(entries: number): AsyncGenerator<readonly Item[]> {
  for (let first = 0; first < entries; first += pageEntries) {
    yield await Promise.resolve(
      Array.from({ length: Math.min(pageEntries, entries - first) }, (_, at): Item => {
        const key = encodeKey(['bench', first + at]);
        return { kind: 'entry', key, value: { encoding: 'bytes', bytes }, expireAtMs: undefined };
      }),
    );
  }
}

/** Returns puts per second, after a warm-up. */
async function measurePuts({ callers, duration: ms, basePort }: Options): Promise<number> {
  await using processes = new Processes();
  await using kv = await new BenchCluster('kvorum', { processes, basePort }).openKv();
  let next = 0;
  const put = (): Promise<unknown> => kv.set(['bench', next++], bytes);
  await keepCalling(callers, elapsed(ms), put);
  return await keepCalling(callers, elapsed(ms), put);
}

/** The time is that of the whole command, with its start and its validation. */
async function measureImport(
  format: Format,
  entries: number,
  options: Options,
): Promise<{ readonly seconds: number; readonly mib: number }> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, basePort: options.basePort });
  await cluster.findLeader();
  const file = processes.folder('source');
  await writeFile(file, generate(entries), { format, notes: new Set(), mayReplace: false });
  const args = [kvorumProgram, 'import', file, '--endpoint', cluster.endpoints.join(',')];
  const startedAt = clock.monotonic();
  const { stdout } = await promisify(execFile)(process.execPath, ['--import', printPeak, ...args]);
  const [result, peakKib] = stdout.split('\n');
  if (result !== `imported ${entries} entries`) throw new Error(`the import failed: ${stdout}`);
  return { seconds: (clock.monotonic() - startedAt) / 1000, mib: Number(peakKib) / 1024 };
}

async function main(options: Options): Promise<void> {
  progress('measuring single puts');
  const putRate = await measurePuts(options);
  const rows: string[][] = [];
  for (const format of formats) {
    let first;
    for (const entries of options.entries) {
      progress(`importing ${entries} entries from ${format}`);
      const { seconds, mib } = await measureImport(format, entries, options);
      first ??= { seconds, mib };
      const ratio = entries / seconds / putRate;
      rows.push([
        format,
        String(entries),
        (entries / seconds).toFixed(0),
        `${ratio.toFixed(1)} ${passOrMiss(ratio >= ratioMin)}`,
        `${seconds.toFixed(1)} (${(seconds / first.seconds).toFixed(1)}x)`,
        `${mib.toFixed(0)} (${(mib / first.mib).toFixed(2)}x)`,
      ]);
    }
  }
  print(`single puts from ${options.callers} callers: ${putRate.toFixed(0)} a second`);
  print(table(['format', 'entries', 'a second', 'against puts', 'seconds', 'peak MiB'], rows));
}

export const command = new Command()
  .option(
    '--entries <n,…>',
    'sizes of the source',
    (text) => text.split(',').map(integer(2)),
    [1_000_000],
  )
  .option('--callers <n>', 'callers of single puts', integer(), 256)
  .option('--duration <time>', 'of the single puts, and of their warm-up', duration, 10_000)
  .option('--base-port <port>', 'start of the range of ports', integer())
  .action(main);
