/** Adds a third group while databases of unequal load are written, and follows the balancer. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Command } from 'commander';
import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { createDatabase } from '../../lib/databases.ts';
import { elapsedSince, print, progress, reportTargets, sum, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchGroups } from '../groups/cluster.ts';
import { Processes } from '../processes.ts';

type Options = Readonly<Record<'databases' | 'rate' | 'quiet' | 'duration', number>>;
type Tenant = {
  readonly name: string;
  readonly kv: Kv;
  readonly weight: number;
  group: string;
  done: number;
  failed: number;
};

const ratioMax = 1.3;
const tickMs = 100;
const sampleMs = 5000;
const keys = 1000;

async function write(tenant: Tenant, perSecond: number, signal: AbortSignal): Promise<void> {
  const length = Math.ceil((perSecond * tickMs) / 1000);
  let key = 0;
  const set = (): Promise<number> =>
    tenant.kv.set([key++ % keys], key).then(
      () => (tenant.done += 1),
      () => (tenant.failed += 1),
    );
  while (!signal.aborted) await Promise.all([sleep(tickMs), ...Array.from({ length }, set)]);
}

/** Returns each group's writes per second as the clients count them, not as the balancer does. */
async function sample(tenants: readonly Tenant[]): Promise<readonly number[]> {
  for (const tenant of tenants) tenant.done = 0;
  await sleep(sampleMs);
  return ['g1', 'g2', 'g3'].map(
    (name) =>
      (1000 / sampleMs) * sum(tenants.map(({ group, done }) => (group === name ? done : 0))),
  );
}

function ratioOf(rates: readonly number[]): number {
  return (rates.length * Math.max(...rates)) / sum(rates);
}

/** Returns false if the balancer did not come to rest in time. */
async function followMoves(
  { admin }: BenchGroups,
  tenants: readonly Tenant[],
  options: Options,
): Promise<boolean> {
  const startedAt = performance.now();
  for (let activeAt = startedAt; performance.now() - activeAt < options.quiet; await sleep(1000)) {
    if (performance.now() - startedAt > options.duration) return false;
    const { moves, plan } = await admin.groups.list();
    if (moves.length + plan.length > 0) activeAt = performance.now();
    for (const { name, group = '' } of await admin.catalog.databases()) {
      const tenant = tenants.find((each) => each.name === name);
      if (tenant === undefined || tenant.group === group) continue;
      print(`after ${elapsedSince(startedAt)}: ${name} moved from ${tenant.group} to ${group}`);
      tenant.group = group;
      activeAt = performance.now();
    }
  }
  return true;
}

async function main(options: Options): Promise<void> {
  await using processes = new Processes();
  const cluster = new BenchGroups(processes);
  const { endpoints } = await cluster.add();
  await cluster.add();
  const tenants: Tenant[] = [];
  for (let at = 0; at < options.databases; at += 1) {
    const group = `g${1 + (at % 2)}`;
    const { name, token } = await createDatabase(cluster.admin, `db${at}`, group);
    const kv = processes.own(await openKv({ endpoints, token }));
    tenants.push({ name, kv, group, weight: 1 + (at % 3), done: 0, failed: 0 });
  }
  const stop = new AbortController();
  processes.own({ close: () => stop.abort() });
  const unit = options.rate / sum(tenants.map(({ weight }) => weight));
  const writers = tenants.map((tenant) => write(tenant, unit * tenant.weight, stop.signal));
  const before = await sample(tenants);
  progress('adding g3');
  await cluster.add();
  const hasStopped = await followMoves(cluster, tenants, options);
  const after = await sample(tenants);
  stop.abort();
  await Promise.all(writers);
  const rows = Object.entries({ before, after }).map(([when, rates]) => [
    when,
    ...rates.map(Math.round),
    ratioOf(rates).toFixed(2),
  ]);
  print(table(['writes/s', 'g1', 'g2', 'g3', 'busiest to mean'], rows));
  reportTargets([
    {
      text: `the busiest group has at most ${ratioMax} times the mean`,
      isMet: ratioOf(after) <= ratioMax,
    },
    { text: `no move is made or planned for ${options.quiet / 1000} s`, isMet: hasStopped },
    { text: 'no write fails', isMet: tenants.every(({ failed }) => failed === 0) },
  ]);
}

export const command = new Command()
  .option('--databases <n>', 'with loads in the ratio 1:2:3', integer(2), 12)
  .option('--rate <n>', 'writes per second to all of them', integer(), 2400)
  .option('--quiet <time>', 'without a move, after which the moves have stopped', duration, 45_000)
  .option('--duration <time>', 'the longest wait for that', duration, 160_000)
  .action(main);
