/** Measures the CPU that a new process needs to import a client and do a first get. The clients take turns. */
import { Command } from 'commander';

import { median, print, reportTargets, table } from '../../lib/report.ts';
import { integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { runProgram } from '../deno.ts';
import { Processes } from '../processes.ts';
import { createToken } from '../load/kv-connect.ts';

const openers = {
  'kvorum/web': 'openKv({ endpoints: [url], token })',
  '@deno/kv': 'openKv(url, { accessToken: token })',
  kvorum: 'openKv({ endpoints: [url], token })',
};

/** Prints the milliseconds of CPU in all threads, without Node's own start. */
function programOf(name: string, open: string): string {
  return `
    const { url, token } = process.env;
    const before = process.cpuUsage();
    const { openKv } = await import(${JSON.stringify(import.meta.resolve(name))});
    const { value } = await (await ${open}).get(['user']);
    const { user, system } = process.cpuUsage(before);
    console.log((user + system) / 1000);
    process.exit(value.name === 'Ada' ? 0 : 1);`;
}

async function run({ rounds }: { readonly rounds: number }): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchCluster('kvorum', { processes });
  await using kv = await cluster.openKv();
  await kv.set(['user'], { name: 'Ada' });
  const token = await createToken(await cluster.findLeader());
  const env = { url: cluster.httpUrls[0] ?? '', token };
  const clients = Object.entries(openers).map(([name, open]) => ({
    name,
    open,
    times: [] as number[],
  }));
  for (let round = 0; round < rounds; round += 1) {
    for (const { name, open, times } of clients) {
      times.push(
        await runProgram(
          [process.execPath, '--input-type=module', '-e', programOf(name, open)],
          env,
        ),
      );
    }
  }
  const rows = clients.map(({ name, times }) => [
    name,
    median(times) ?? 0,
    Math.min(...times),
    Math.max(...times),
  ]);
  print(table(['client', 'median CPU ms', 'least', 'most'], rows));
  const [ours = 0, theirs = 0] = clients.map(({ times }) => median(times));
  reportTargets([{ text: 'kvorum/web needs no more CPU than @deno/kv', isMet: ours <= theirs }]);
}

export const command = new Command()
  .option('--rounds <n>', 'processes for each client', integer(), 21)
  .action(run);
