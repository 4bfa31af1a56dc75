/** Runs three nodes on small volumes under churn, restarts and continuous backup, and then restores the backup. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { openKv } from '../../client/index.ts';
import { kvorumProgram, portsOf } from '../../tools/launcher/index.ts';
import { failedExitCode, progress, table } from '../../scripts/lib/report.ts';
import { integer, positiveNumber, randomSeed } from '../../scripts/lib/runner.ts';
import {
  compareWithModel,
  finishBackup,
  startBackup,
  targetOf,
  verifyAndRestore,
} from './endurance/backup.ts';
import { checkGrowth } from './endurance/checks.ts';
import { Cluster } from './endurance/cluster.ts';
import { Expiries, watchedDatabase } from './endurance/expiries.ts';
import { restartNodes } from './endurance/restarts.ts';
import { Run } from './endurance/run.ts';
import { sampleNodes, short } from './endurance/sampler.ts';
import { mountVolume } from './endurance/volumes.ts';
import { sessionLifeMs, Workload } from './endurance/workload.ts';
import { Writer } from './endurance/writer.ts';

type Options = {
  readonly minutes: number;
  readonly pause: number;
  readonly seed: number;
  readonly build?: string;
  readonly basePort: number;
};

export const command = new Command()
  .option('--minutes <n>', 'length of the churn', positiveNumber, 60)
  .option('--pause <ms>', 'rest of each writer between its writes', integer(0, 10_000), 0)
  .option('--seed <n>', 'seed of the keys and values', integer(0), randomSeed())
  .option('--build <directory>', 'run the nodes and commands of this built checkout', programIn)
  .option('--base-port <port>', 'first of 33 ports on loopback', integer(1024, 65_000), 26_000)
  .action(async ({ minutes, pause, seed, build: program = kvorumProgram, basePort }: Options) => {
    // Exit handlers kill the nodes and unmount the volumes, so every path ends in `process.exit`.
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
      process.on(signal, () => process.exit(130));
    const run = new Run(mkdtempSync(join(tmpdir(), 'kvorum-endurance-')), minutes);
    run.log(
      `${minutes} minutes of ${program}, pauses of ${pause} ms, seed ${seed}, output in ${run.directory}`,
    );
    const live = new Cluster(run, { name: 'live', program, nodes: 3, basePort });
    const restored = new Cluster(run, {
      name: 'restored',
      program,
      nodes: 1,
      basePort: portsOf(basePort, 3)[0],
    });
    try {
      for (const { name, directory } of live.nodes)
        run.log(`${name}: 1 GiB of ${mountVolume(directory)}`);
      await live.startAll();
    } catch (error) {
      progress(String(error));
      process.exit(1);
    }
    await run.guard(soak(run, { live, restored }, new Writer(run, seed), pause));
    if (run.violations > 0) {
      run.log(`FAILED with ${run.violations} violations; see ${run.directory}`);
      process.exit(failedExitCode);
    }
    for (const path of [targetOf(run), join(run.directory, restored.name)])
      rmSync(path, { recursive: true });
    run.log('passed');
    process.exit();
  });

function programIn(checkout: string): string {
  const program = resolve(checkout, 'dist', 'bundle', 'kvorum.js');
  if (existsSync(program)) return program;
  throw new InvalidArgumentError(`${program} is missing; run npm run build in that checkout.`);
}

async function soak(
  run: Run,
  { live, restored }: Readonly<Record<'live' | 'restored', Cluster>>,
  writer: Writer,
  pauseMs: number,
): Promise<void> {
  await live.cli('db', 'create', watchedDatabase);
  await using kv = await openKv({ endpoints: live.endpoints });
  const workload = new Workload(run, kv, writer);
  await workload.fill();
  await startBackup(run, live);

  run.start();
  run.log('the data is loaded; the churn begins');
  const expiries = new Expiries(run, live.endpoints);
  const tasks = [
    workload.churn(pauseMs),
    restartNodes({ run, cluster: live, expiries }),
    sampleNodes(run, live, expiries),
  ];
  await Promise.all(tasks.map((task) => run.guard(task)));
  const sessionsGoneMs = run.elapsedMs + sessionLifeMs[1] + 1000;
  await expiries.finish();
  if (run.isAborted()) return;
  compareQuarters(run);

  await run.sleepUntil(sessionsGoneMs);
  await finishBackup(run, live, kv);
  await compareWithModel(run, live, writer.model);
  await live.stopAll();
  await verifyAndRestore(run, restored);
  await restored.startAll();
  await compareWithModel(run, restored, writer.model);
  await restored.stopAll();
}

function compareQuarters(run: Run): void {
  const quarters = run.quarters.map((quarter) => quarter.summary());
  const [, second = {}, , last = {}] = quarters;
  const rows = Object.keys(last)
    .toSorted()
    .map((name) => {
      const growth = (last[name] ?? 0) / (second[name] ?? 0);
      return [
        name,
        ...quarters.map((each) => short(each[name])),
        Number.isFinite(growth) ? growth.toFixed(2) : undefined,
      ];
    });
  run.log(`by quarter:\n${table(['Mean, or p99', '1', '2', '3', '4', '4 / 2'], rows)}`);
  run.report(checkGrowth(second, last));
}
