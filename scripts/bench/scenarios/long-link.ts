/**
 * Measures how well replication, forwarded writes and a snapshot fill a long link. All peer traffic passes through
 * proxies, first without delay and then with it, so the ratio shows what the distance alone costs.
 */
import { Command } from 'commander';

import type { NodeStatus } from '../../../api/index.ts';
import { KvorumClient } from '../../../client/core/client.ts';
import { kvorumDialect, runLoad, startFill, startWorkload } from '../../../cmd/bench/index.ts';
import type { NextOperation } from '../../../cmd/bench/index.ts';
import {
  launchWithRoutes,
  Link,
  LinkState,
  nodeCommand,
  noLinkFaults,
  planJoiningNode,
  planNodes,
  portsOf,
  waitFor,
} from '../../../tools/launcher/index.ts';
import type { LocalProcess, NodePlan } from '../../../tools/launcher/index.ts';
import { print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { clock, connectTo, random } from '../cluster.ts';
import { Processes } from '../processes.ts';

const basePort = 26_700;
const voters = 3;
/** The voters, and one node for each snapshot. */
const nodeCount = voters + 2;
/** A state of 96 MiB. */
const shape = { keys: 1536, valueBytes: 64 * 1024 };
/** 28 MiB in flight, just below what a node forwards at once. */
const callers = 448;
const warmupMs = 1500;
const mib = 1024 * 1024;
const flags = ['--log-level=error', '--election-timeout=2s', '--compact-after=100'];

type Options = { readonly roundTrip: number; readonly time: number; readonly program?: string };

class DistantCluster {
  readonly #processes: Processes;
  readonly #program: string | undefined;
  readonly #state = new LinkState();
  /** By the peer port that each leads to. */
  readonly #links = new Map<number, Link>();
  readonly #clients = new Map<string, KvorumClient>();
  readonly #plans: readonly NodePlan[];
  #joinedCount = 0;

  constructor(processes: Processes, program: string | undefined) {
    this.#processes = processes;
    this.#program = program;
    this.#plans = planNodes({ nodes: voters, basePort }, processes.folder('nodes'), flags);
  }

  async start(): Promise<void> {
    for (let position = 0; position < nodeCount; position += 1) {
      const [, , target] = portsOf(basePort, position);
      this.#links.set(target, await Link.open({ target, forward: this.#state, back: this.#state }));
    }
    for (const plan of this.#plans) this.#spawn(plan);
  }

  setRoundTrip(ms: number): void {
    this.#state.faults = { ...noLinkFaults, delayMs: ms / 2 };
  }

  /** Waits until the leader has applied its whole log, so that one measurement does not pay for the last. */
  async findRoles(): Promise<{ leader: string; follower: string; status: NodeStatus }> {
    const endpoints = this.#plans.map(({ grpcAddress }) => grpcAddress);
    return await waitFor('a leader', async () => {
      for (const leader of endpoints) {
        const status = await this.#statusOf(leader);
        const follower = endpoints.find((endpoint) => endpoint !== leader) ?? leader;
        if (status?.role === 'leader' && status.appliedIndex === status.lastIndex) {
          return { leader, follower, status };
        }
      }
      return undefined;
    });
  }

  /** Adds a node, and returns the MiB per second from its first response until it has the whole state. */
  async measureSnapshot(): Promise<number> {
    const { status } = await this.findRoles();
    if ((status.logBaseIndex ?? 0) === 0) throw new Error('the log was not compacted');
    const position = voters + this.#joinedCount;
    this.#joinedCount += 1;
    const node = {
      name: `n${position + 1}`,
      ports: portsOf(basePort, position),
      members: this.#plans,
    };
    const plan = planJoiningNode(node, this.#processes.folder('nodes'), flags);
    const child = this.#spawn(plan);
    const applied = async (): Promise<number | undefined> =>
      (await this.#statusOf(plan.grpcAddress))?.appliedIndex;
    await waitFor('the new node', applied, { intervalMs: 50 });
    const startedAt = clock.monotonic();
    await waitFor(
      'the snapshot',
      async () => ((await applied()) ?? 0) >= (status.logBaseIndex ?? 0) || undefined,
      { timeoutMs: 120_000, intervalMs: 50 },
    );
    const seconds = (clock.monotonic() - startedAt) / 1000;
    await child.stop('SIGKILL');
    return (shape.keys * shape.valueBytes) / mib / seconds;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients.values()) client.close();
    for (const link of this.#links.values()) await link.close();
  }

  #spawn({ args }: NodePlan): LocalProcess {
    const routes = Object.fromEntries([...this.#links].map(([target, { port }]) => [target, port]));
    const { nodeArgs, environment } = launchWithRoutes(routes);
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const command = nodeCommand(args, { nodeArgs, program: this.#program });
    return this.#processes.start(['env', ...variables, ...command]);
  }

  async #statusOf(endpoint: string): Promise<NodeStatus | undefined> {
    const client =
      this.#clients.get(endpoint) ??
      new KvorumClient({ endpoints: [endpoint], timeoutMs: 1000 }, { clock });
    this.#clients.set(endpoint, client);
    return await client.status(endpoint).catch(() => undefined);
  }
}

/** Returns the operations per second. */
async function load(
  endpoint: string,
  next: NextOperation,
  options: Parameters<typeof runLoad>[1],
): Promise<number> {
  const client = await connectTo(endpoint, 4);
  const { perSecond, errors } = await runLoad(next, options, { client, clock });
  client.close();
  if (Object.keys(errors).length > 0) progress(`failed writes: ${JSON.stringify(errors)}`);
  return perSecond;
}

async function main({ roundTrip, time, program }: Options): Promise<void> {
  await using processes = new Processes();
  await using cluster = new DistantCluster(processes, program);
  await cluster.start();
  const deps = { dialect: kvorumDialect(shape.valueBytes), random };
  const { leader, status } = await cluster.findRoles();
  await load(leader, startFill(shape, deps), { concurrency: 4, warmupMs: 0, durationMs: 120_000 });
  const write = async (role: 'leader' | 'follower'): Promise<number> => {
    const endpoint = (await cluster.findRoles())[role];
    const options = { concurrency: callers, warmupMs, durationMs: time };
    const perSecond = await load(endpoint, startWorkload('put', shape, deps), options);
    return (perSecond * shape.valueBytes) / mib;
  };
  const transfers = {
    replication: async () => await write('leader'),
    'forwarded writes': async () => await write('follower'),
    snapshot: async () => await cluster.measureSnapshot(),
  };
  const rows: string[][] = [];
  for (const [name, measure] of Object.entries(transfers)) {
    progress(name);
    cluster.setRoundTrip(0);
    const near = await measure();
    cluster.setRoundTrip(roundTrip);
    const far = await measure();
    rows.push([name, near.toFixed(1), far.toFixed(1), (far / near).toFixed(2)]);
  }
  print(table(['MiB/s', 'no delay', `${roundTrip} ms`, 'ratio'], rows));
  print(`elections meanwhile: ${(await cluster.findRoles()).status.term - status.term}`);
}

export const command = new Command()
  .option('--round-trip <ms>', 'round trip between any two nodes', integer(), 200)
  .option('--time <time>', 'measured time of each kind of write', duration, 4000)
  .option('--program <path>', 'the kvorum program of another build')
  .action(main);
