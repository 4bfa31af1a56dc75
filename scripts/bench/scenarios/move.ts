/** Moves a large database from g1 to g2 while Deno, the released clients and today's clients call it through g1. */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { openKv } from '../../../client/index.ts';
import { loadReleasedBuild } from '../../../test/support/cluster/released-build.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { createDatabase } from '../../lib/databases.ts';
import { percentile, print, progress, reportTargets, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { runDeno, runProgram } from '../deno.ts';
import type { CallerOptions, CallerResult } from '../groups/caller-main.ts';
import { BenchGroups } from '../groups/cluster.ts';
import type { BenchGroup } from '../groups/cluster.ts';
import { commitAll } from '../load/kv-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes } from '../processes.ts';

type Options = { readonly entries: number; readonly after: number };
type Caller = Omit<CallerOptions, 'token' | 'stopPath'>;

/** Two default election timeouts. */
const waitMsMax = 1000;

async function listCallers({ endpoints, httpUrls }: BenchGroup): Promise<readonly Caller[]> {
  const released = (['0.1.0', '0.2.0'] as const).map(async (version) => {
    const { program } = await loadReleasedBuild(version);
    return { name: `client ${version}`, endpoints, module: join(program, '../../client/index.js') };
  });
  return [
    { name: 'Deno', endpoints: httpUrls },
    ...(await Promise.all(released)),
    { name: 'client', endpoints, module: import.meta.resolve('kvorum') },
    { name: 'web client', endpoints: httpUrls, module: import.meta.resolve('kvorum/web') },
  ];
}

async function runCaller(options: CallerOptions): Promise<CallerResult> {
  const args = [join(import.meta.dirname, '../groups/caller-main.js'), JSON.stringify(options)];
  if (options.module !== undefined) return await runProgram([process.execPath, ...args], {});
  return await runDeno(args, { DENO_KV_ACCESS_TOKEN: options.token });
}

function report(callers: readonly Caller[], results: readonly CallerResult[], since: number): void {
  const waits = results.map(({ calls }) => calls.flatMap(([at, ms]) => (at >= since ? ms : [])));
  const rows = waits.map((each, at) => [
    callers[at]?.name,
    each.length,
    results[at]?.failures.length,
    ...[0.5, 0.99, 1].map((share) => percentile(each, share).toFixed(1)),
  ]);
  print(table(['caller', 'calls', 'failed', 'p50 ms', 'p99 ms', 'longest ms'], rows));
  const firstFailures = results.flatMap(({ failures }) => failures[0] ?? []);
  for (const failure of firstFailures) print(failure);
  reportTargets([
    { text: 'no call fails, and every sum counts once', isMet: firstFailures.length === 0 },
    {
      text: `no call waits longer than ${waitMsMax} ms`,
      isMet: waits.every((each) => percentile(each, 1) <= waitMsMax),
    },
  ]);
}

async function main({ entries, after }: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchGroups(processes);
  const { groups } = cluster.admin;
  const [source, target] = [await cluster.add(), await cluster.add()];
  await groups.setBalancer(false);
  const database = await createDatabase(cluster.admin, 'moved', source.name);
  const { token } = database;
  await using kv = await openKv({ endpoints: source.endpoints, token });
  progress('filling');
  await commitAll(kv, { to: entries }, (commit, key) =>
    commit.set(['entries', key], new Uint8Array(randomBytes(valueBytes))),
  );
  const callers = await listCallers(source);
  const stopPath = processes.folder('stop');
  const results = Promise.all(callers.map((caller) => runCaller({ ...caller, token, stopPath })));
  let startedAt = 0;
  try {
    for (const { name } of callers)
      await waitFor(name, async () => (await kv.get([name])).value ?? undefined);
    progress('moving');
    startedAt = Date.now();
    await groups.move(database.id, target.name);
    if ((await groups.awaitMove(database, target.name)) !== target.name)
      throw new Error('the move was cancelled');
    const seconds = (Date.now() - startedAt) / 1000;
    print(
      `${entries} entries of ${valueBytes} bytes moved in ${seconds.toFixed(1)} s: ${Math.round(entries / seconds)} a second`,
    );
    await sleep(after);
  } finally {
    writeFileSync(stopPath, '');
    await results;
  }
  report(callers, await results, startedAt);
}

export const command = new Command()
  .option('--entries <n>', 'in the database', integer(), 1_000_000)
  .option('--after <time>', 'to keep calling, while the source deletes its copy', duration, 20_000)
  .action(main);
