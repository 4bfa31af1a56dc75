/** Adds a group while databases are written, and follows the balancer. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Command, Option } from 'commander';
import { openKv } from '../../../client/index.ts';
import type { Kv } from '../../../client/index.ts';
import { createDatabase } from '../../lib/databases.ts';
import { elapsedSince, print, progress, reportTargets, sum, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchGroups } from '../groups/cluster.ts';
import { Processes } from '../processes.ts';

type Options = {
  readonly case: keyof typeof cases;
  readonly databases?: number;
  readonly rate?: number;
  readonly nodes: number;
  readonly basePort?: number;
  readonly quiet: number;
};
type Tenant = {
  readonly name: string;
  readonly kv: Kv;
  readonly weight: number;
  group: string;
  done: number;
  readonly failures: string[];
  moves: number;
};

/** `groups` excludes the new group. Each group's writes must end within `tolerance` of the mean. */
const cases = {
  unequal: { groups: 2, databases: 12, rate: 2400, weights: 3, tolerance: 0.3 },
  tenants: { groups: 1, databases: 1000, rate: 500, weights: 1, tolerance: 0.2 },
};

const movingMsMax = 5 * 60_000;
const pollMs = 2000;
const tickMs = 100;
const sampleMs = 10_000;
const keys = 1000;

async function write(tenant: Tenant, perSecond: number, signal: AbortSignal): Promise<void> {
  const length = Math.ceil((perSecond * tickMs) / 1000);
  const intervalMs = (1000 * length) / perSecond;
  let key = 0;
  const set = (): Promise<number> =>
    tenant.kv.set([key++ % keys], key).then(
      () => (tenant.done += 1),
      (error: unknown) => tenant.failures.push(String(error)),
    );
  await sleep(Math.random() * intervalMs);
  while (!signal.aborted) await Promise.all([sleep(intervalMs), ...Array.from({ length }, set)]);
}

/** Returns each group's writes per second as the clients count them, not as the balancer does. */
async function sample(tenants: readonly Tenant[], groupCount: number): Promise<readonly number[]> {
  for (const tenant of tenants) tenant.done = 0;
  await sleep(sampleMs);
  return groupNames(groupCount).map(
    (name) =>
      (1000 / sampleMs) * sum(tenants.map(({ group, done }) => (group === name ? done : 0))),
  );
}

function groupNames(length: number): readonly string[] {
  return Array.from({ length }, (_, at) => `g${at + 1}`);
}

/** Returns false if the balancer did not come to rest in time. */
async function followMoves(
  { admin }: BenchGroups,
  tenants: readonly Tenant[],
  quietMs: number,
): Promise<boolean> {
  const startedAt = performance.now();
  for (let activeAt = startedAt; performance.now() - activeAt < quietMs; await sleep(pollMs)) {
    if (activeAt - startedAt > movingMsMax) return false;
    const { moves, plan } = await admin.groups.list();
    const owners = new Map(
      (await admin.catalog.databases()).map(({ name, group }) => [name, group]),
    );
    const moved = tenants.filter(({ name, group }) => owners.get(name) !== group);
    for (const tenant of moved) {
      tenant.group = owners.get(tenant.name) ?? '';
      tenant.moves += 1;
    }
    if (moves.length + plan.length + moved.length > 0) activeAt = performance.now();
    if (moved.length > 0)
      print(`after ${elapsedSince(startedAt)}: ${sum(tenants.map((each) => each.moves))} moved`);
  }
  return true;
}

async function main(options: Options): Promise<void> {
  const { groups, databases, rate, weights, tolerance } = { ...cases[options.case], ...options };
  await using processes = new Processes();
  const cluster = new BenchGroups(processes, options.nodes, options.basePort);
  const { endpoints } = await cluster.add();
  for (let count = 1; count < groups; count += 1) await cluster.add();
  progress(`creating ${databases} databases`);
  const tenants: Tenant[] = [];
  for (let at = 0; at < databases; at += 1) {
    const group = `g${1 + (at % groups)}`;
    const { name, token } = await createDatabase(cluster.admin, `db${at}`, group);
    const kv = processes.own(await openKv({ endpoints, token }));
    tenants.push({ name, kv, group, weight: 1 + (at % weights), done: 0, failures: [], moves: 0 });
  }
  const stop = new AbortController();
  processes.own({ close: () => stop.abort() });
  const unit = rate / sum(tenants.map(({ weight }) => weight));
  const writers = tenants.map((tenant) => write(tenant, unit * tenant.weight, stop.signal));
  const before = await sample(tenants, groups + 1);
  progress(`adding g${groups + 1}`);
  await cluster.add();
  const hasStopped = await followMoves(cluster, tenants, options.quiet);
  const after = await sample(tenants, groups + 1);
  stop.abort();
  await Promise.all(writers);
  const rows = Object.entries({ before, after }).map(([when, rates]) => [
    when,
    ...rates.map(Math.round),
  ]);
  print(table(['writes/s', ...groupNames(groups + 1)], rows));
  const failures = tenants.flatMap((tenant) => tenant.failures);
  if (failures.length > 0) print(`${failures.length} writes failed, such as: ${failures[0]}`);
  const percent = (ratio: number): number => Math.round((100 * ratio) / after.length);
  reportTargets([
    {
      text: `each group has ${percent(1 - tolerance)} to ${percent(1 + tolerance)} % of the writes`,
      isMet: after.every((each) => Math.abs((after.length * each) / sum(after) - 1) <= tolerance),
    },
    { text: `the moves end within ${movingMsMax / 60_000} minutes`, isMet: hasStopped },
    { text: 'no write fails', isMet: failures.length === 0 },
    { text: 'no database moves twice', isMet: tenants.every(({ moves }) => moves <= 1) },
  ]);
}

export const command = new Command()
  .addOption(
    new Option('--case <name>', '12 loads of 1:2:3 in two groups, or 1,000 equal loads in one')
      .choices(Object.keys(cases))
      .default('unequal'),
  )
  .option('--databases <n>', "in place of the case's number", integer(2))
  .option('--rate <n>', 'writes per second to all of them', integer())
  .option('--nodes <n>', 'in each group', integer(), 3)
  .option('--base-port <port>', 'start of the range of about 100 ports to use', integer())
  .option('--quiet <time>', 'without a move, after which the moves have stopped', duration, 45_000)
  .action(main);
