/** Everything that a chaos run starts: one or more Raft groups, and a proxy link between each pair of their machines. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Clock } from '../../../base/clock.ts';
import {
  planGroups,
  planNodes,
  redirectConnections,
  roundTripBetween,
} from '../../../tools/launcher/index.ts';
import type { ClusterShape, NodePlan } from '../../../tools/launcher/index.ts';
import { ChaosNode, installedMessage } from './chaos-node.ts';
import type { ChaosNodeOptions } from './chaos-node.ts';
import { ChaosCluster } from './cluster.ts';
import { noFaults } from './conditions.ts';
import { clientsParty, Network } from './network.ts';
import type { ProxyStall } from './network.ts';

/** One way between groups. The delay makes each step of a move long enough to be hit. */
const groupDistanceMs = 10;
/**
 * A young process spends half of its CPU time in V8's optimizing threads, and chaos keeps its nodes young. With several
 * groups on few cores, those threads would delay the event loops beyond the election timeout.
 */
const groupNodeArgs = ['--no-opt', '--v8-pool-size=1'];

type RunShape = ClusterShape & { readonly hasRegions?: boolean };

type TestbedOptions = RunShape & {
  readonly seed: number;
  readonly directory: string;
  /** Of the default database. */
  readonly token: string;
};

type TestbedDeps = Pick<ChaosNodeOptions, 'onHealth' | 'onUnexpectedExit'> & {
  readonly clock: Clock;
  readonly onProxyStall: (stall: ProxyStall) => void;
};

export class Testbed {
  readonly groups: readonly ChaosCluster[];
  readonly network: Network;
  readonly #directory: string;
  readonly #deps: TestbedDeps;

  /** The caller must call `close`, also if `start` fails. */
  constructor(options: TestbedOptions, deps: TestbedDeps) {
    const { seed, directory, token } = options;
    this.#directory = directory;
    this.#deps = deps;
    mkdirSync(directory, { recursive: true });
    const tokenPath = join(directory, 'token');
    writeFileSync(tokenPath, `${token}\n`, { mode: 0o600 });
    this.network = new Network({
      seed,
      directory,
      onStall: deps.onProxyStall,
      onFailure: (how) => deps.onUnexpectedExit('proxies', { how, isDamaged: false, bug: how }),
    });
    this.groups = planGroups(options, directory).map(
      (plans, at) =>
        new ChaosCluster(
          { ...options, name: `g${at + 1}`, plans, tokenPath },
          this.network,
          deps.clock,
        ),
    );
  }

  get machines(): readonly ChaosNode[] {
    return this.groups.flatMap(({ machines }) => machines);
  }

  /** The voters, taken from each group in turn, so that a client's next endpoint is in another group. */
  get entryNodes(): readonly NodePlan[] {
    return this.group('g1').plans.flatMap((_, at) =>
      this.groups.flatMap(({ plans }) => plans[at] ?? []),
    );
  }

  group(name: string): ChaosCluster {
    const group = this.groups.find((each) => each.name === name);
    if (group === undefined) throw new Error(`there is no group ${name}`);
    return group;
  }

  /** Starts all nodes and waits for each group's leader. */
  async start(): Promise<void> {
    const { network } = this;
    const { onHealth, onUnexpectedExit } = this.#deps;
    const directory = this.#directory;
    const nodeArgs = this.groups.length > 1 ? groupNodeArgs : [];
    const clients = new Map<number, number>();
    for (const group of this.groups) {
      for (const { name, ports } of group.machinePlans) {
        const [http, grpc] = ports;
        for (const port of [http, grpc])
          clients.set(port, await network.open(clientsParty, name, port));
        group.watcherRoutes.push({
          name,
          endpoint: `127.0.0.1:${await network.open('watcher', name, grpc)}`,
          httpUrl: `http://127.0.0.1:${await network.open('watcher', name, http)}`,
        });
        const redirects = await this.#linkToPeers(name, group);
        group.machines.push(
          new ChaosNode({ name, directory, redirects, nodeArgs, onHealth, onUnexpectedExit }),
        );
      }
    }
    // Redirects in this process, so that clients also use the links when they follow a leader hint.
    redirectConnections((port) => clients.get(port));
    for (const group of this.groups) await group.start();
  }

  /** Counts the snapshot installs in all logs. */
  countInstalls(): number {
    return readdirSync(this.#directory)
      .filter((name) => name.endsWith('.log'))
      .flatMap((name) =>
        readFileSync(join(this.#directory, name), 'utf8').split(installedMessage).slice(1),
      ).length;
  }

  /** Removes all node and link faults. */
  heal(): void {
    this.network.heal();
    for (const node of this.machines) {
      node.conditions = noFaults;
      node.resume();
      node.start();
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.groups.map(async (group) => await group.close()));
    await this.network.close();
  }

  /** Returns the port of the link in front of each peer port. */
  async #linkToPeers(name: string, own: ChaosCluster): Promise<Record<number, number>> {
    const redirects: Record<number, number> = {};
    for (const group of this.groups) {
      for (const other of group.machinePlans) {
        if (other.name === name) continue;
        redirects[other.ports[2]] = await this.network.open(name, other.name, other.ports[2]);
        const [from, to] = [own.regionOf({ name }), group.regionOf(other)];
        if (from !== undefined && to !== undefined)
          this.network.setDistance(name, other.name, roundTripBetween(from, to) / 2);
        else if (group !== own) this.network.setDistance(name, other.name, groupDistanceMs);
      }
    }
    return redirects;
  }
}

/** Returns all ports of a run. They must be free, or the run would mistake another cluster for its own. */
export function portsOfRun({
  nodes,
  basePort,
  groups = 1,
  hasRegions = false,
}: RunShape): readonly number[] {
  return planNodes({ nodes: groups * nodes + Number(hasRegions), basePort }, '').flatMap(
    ({ ports }) => ports,
  );
}
