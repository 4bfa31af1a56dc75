/** A repeated import from a distant KV Connect server, against reading that server page by page, and against a tenth of the entries. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Command } from 'commander';

import { HostedSource, sourceToken } from '../../../test/support/transfer/hosted-source.ts';
import { print, progress, reportTargets, table } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { Processes } from '../processes.ts';

type Options = { readonly entries: number; readonly roundTrip: number; readonly basePort?: number };
type Run = { readonly seconds: number; readonly peakMib: number };

const program = join(import.meta.dirname, '../../../cmd/kvorum.js');
const printPeak = `data:text/javascript,process.on('exit', () => console.log(process.resourceUsage().maxRSS))`;
/** One entry in so many changes between two passes. */
const changedEach = 1000;
const ratiosMax = { time: 0.2, memory: 1.2 };

async function runImport(args: readonly string[], { endpoints }: BenchCluster): Promise<Run> {
  const env = {
    KVORUM_SOURCE_TOKEN: sourceToken,
    KVORUM_ENDPOINT: endpoints.join(),
  };
  const beganAt = performance.now();
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--import', printPeak, program, 'import', ...args],
    { env },
  );
  const [result = '', peakKib] = stdout.trim().split('\n');
  progress(result);
  return { seconds: (performance.now() - beganAt) / 1000, peakMib: Number(peakKib) / 1024 };
}

async function main({ entries, roundTrip, basePort }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes, basePort });
  await cluster.findLeader();
  using source = await HostedSource.start();
  source.onRead = async () => await sleep(roundTrip, undefined);
  const rows: (string | number)[][] = [];
  const measure = async (name: string, prefix: string, ...flags: string[]): Promise<Run> => {
    await cluster.settle();
    const run = await runImport([source.url, '--prefix', `${prefix}/`, ...flags], cluster);
    rows.push([name, run.seconds.toFixed(1), run.peakMib.toFixed(0)]);
    return run;
  };
  const repeat = async (prefix: string, count: number): Promise<Run> => {
    for (let id = 0; id < count; id += 1) source.set([prefix, id], { id, name: `user ${id}` });
    await measure(`first pass over ${count}`, prefix, '--sync');
    for (let id = 0; id < count; id += changedEach) source.set([prefix, id], { id });
    return await measure(`repeat over ${count}`, prefix, '--sync', '--delete');
  };
  const few = await repeat('few', entries / 10);
  const many = await repeat('many', entries);
  const flags = ['--dry-run', '--if-exists', 'overwrite'];
  const paged = await measure(`reading ${entries} page by page`, 'many', ...flags);
  print(table([`with a round trip of ${roundTrip} ms`, 'seconds', 'peak MiB'], rows));
  const [time, memory] = [many.seconds / paged.seconds, many.peakMib / few.peakMib];
  reportTargets([
    {
      text: `a repeat takes ${time.toFixed(2)} of the time of reading page by page, at most ${ratiosMax.time}`,
      isMet: time <= ratiosMax.time,
    },
    {
      text: `ten times the entries take ${memory.toFixed(2)} times the memory, at most ${ratiosMax.memory}`,
      isMet: memory <= ratiosMax.memory,
    },
  ]);
}

export const command = new Command()
  .option('--entries <n>', 'in the source', integer(), 1_000_000)
  .option('--round-trip <ms>', 'to the source', integer(), 100)
  .option('--base-port <port>', 'start of the range of ports', integer(1024, 64_000))
  .action(main);
