/**
 * Measures how well replication, forwarded writes and a snapshot fill a long link. All peer traffic passes through
 * proxies, first without delay and then with it, so the ratio shows what the distance alone costs.
 */
import { Command } from 'commander';

import type { NodeStatus } from '../../../api/index.ts';
import { kvorumDialect, startFill, startWorkload } from '../../../cmd/bench/index.ts';
import type { NextOperation } from '../../../cmd/bench/index.ts';
import type { LoadOptions } from '../../../cmd/bench/load-run.ts';
import {
  launchWithRoutes,
  Link,
  LinkState,
  noLinkFaults,
  portsOf,
  waitFor,
} from '../../../tools/launcher/index.ts';
import { print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster, kvorumPortOffset } from '../cluster.ts';
import type { BenchClusterOptions } from '../cluster.ts';
import { loadAt, random } from '../load/grpc-load.ts';
import { timeOf } from '../load/kv-load.ts';
import { Processes } from '../processes.ts';

const basePort = 26_000;
/** The voters, and one node for each snapshot. */
const nodeCount = 5;
/** A state of 96 MiB. */
const shape = { keys: 1536, valueBytes: 64 * 1024 };
/** 28 MiB in flight, just below what a node forwards at once. */
const callers = 448;
const warmupMs = 1500;
const mib = 1024 * 1024;
const flags = ['--election-timeout=2s', '--compact-after=100'];

type Options = { readonly roundTrip: number; readonly time: number; readonly program?: string };

/** Starts a cluster whose peer connections all have the faults of `link`. */
async function start(link: LinkState, options: BenchClusterOptions): Promise<BenchCluster> {
  const routes: Record<number, number> = {};
  for (let position = 0; position < nodeCount; position += 1) {
    const [, , target] = portsOf(basePort + kvorumPortOffset, position);
    const proxy = await Link.open({ target, forward: link, back: link });
    routes[target] = options.processes.own(proxy).port;
  }
  return new BenchCluster('kvorum', { ...options, ...launchWithRoutes(routes), basePort, flags });
}

type Roles = { readonly leader: string; readonly follower: string; readonly status: NodeStatus };

/** Waits until the leader has applied its whole log, so that one measurement does not pay for the last. */
async function findRoles(cluster: BenchCluster): Promise<Roles> {
  return await waitFor('an idle leader', async () => {
    const leader = await cluster.findLeader();
    const status = await cluster.statusOf(leader);
    if (status?.role !== 'leader' || status.appliedIndex !== status.lastIndex) return undefined;
    return { leader, follower: cluster.endpoints.find((at) => at !== leader) ?? leader, status };
  });
}

/** Adds a node, and returns the MiB per second from its first response until it has the whole state. */
async function measureSnapshot(cluster: BenchCluster): Promise<number> {
  const goal = (await findRoles(cluster)).status.logBaseIndex ?? 0;
  if (goal === 0) throw new Error('the log was not compacted');
  const { endpoint, child } = cluster.join(flags);
  await waitFor('the new node', () => cluster.statusOf(endpoint), { intervalMs: 50 });
  const hasState = async (): Promise<true | undefined> =>
    ((await cluster.statusOf(endpoint))?.appliedIndex ?? 0) >= goal || undefined;
  const polling = { timeoutMs: 120_000, intervalMs: 50 };
  const seconds = (await timeOf(() => waitFor('the snapshot', hasState, polling))) / 1000;
  await child.stop('SIGKILL');
  return (shape.keys * shape.valueBytes) / mib / seconds;
}

/** Returns the operations per second. */
async function load(endpoint: string, next: NextOperation, options: LoadOptions): Promise<number> {
  const { perSecond, errors } = await loadAt(endpoint, next, options);
  if (Object.keys(errors).length > 0) progress(`failed writes: ${JSON.stringify(errors)}`);
  return perSecond;
}

async function main({ roundTrip, time, ...build }: Options): Promise<void> {
  await using processes = new Processes();
  const link = new LinkState();
  const cluster = await start(link, { processes, ...build });
  const deps = { dialect: kvorumDialect(shape.valueBytes), random };
  const { leader, status } = await findRoles(cluster);
  await load(leader, startFill(shape, deps), { concurrency: 4, warmupMs: 0, durationMs: 120_000 });
  const write = async (role: 'leader' | 'follower'): Promise<number> => {
    const endpoint = (await findRoles(cluster))[role];
    const options = { concurrency: callers, warmupMs, durationMs: time };
    const perSecond = await load(endpoint, startWorkload('put', shape, deps), options);
    return (perSecond * shape.valueBytes) / mib;
  };
  const transfers = {
    replication: async () => await write('leader'),
    'forwarded writes': async () => await write('follower'),
    snapshot: async () => await measureSnapshot(cluster),
  };
  const rows: string[][] = [];
  for (const [name, measure] of Object.entries(transfers)) {
    progress(name);
    link.faults = noLinkFaults;
    const near = await measure();
    link.faults = { ...noLinkFaults, delayMs: roundTrip / 2 };
    const far = await measure();
    rows.push([name, near.toFixed(1), far.toFixed(1), (far / near).toFixed(2)]);
  }
  print(table(['MiB/s', 'no delay', `${roundTrip} ms`, 'ratio'], rows));
  print(`elections meanwhile: ${(await findRoles(cluster)).status.term - status.term}`);
}

export const command = new Command()
  .option('--round-trip <ms>', 'round trip between any two nodes', integer(), 200)
  .option('--time <time>', 'measured time of each kind of write', duration, 4000)
  .option('--program <path>', 'the kvorum program of another build')
  .action(main);
