/**
 * etcd in the benchmark's regions. Its connections cannot be redirected from inside, so each node advertises a
 * switch as its peer address. The switch learns who calls from the header `X-PeerURLs`, and picks the link.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Server, Socket } from 'node:net';

import { invariant } from '../../../base/invariant.ts';
import { callOnce } from '../../../cmd/bench/index.ts';
import type { Operation } from '../../../cmd/bench/index.ts';
import { dialDirectly, RegionLinks, waitFor } from '../../../tools/launcher/index.ts';
import type { LocalProcess } from '../../../tools/launcher/index.ts';
import { findEtcdLeader, planEtcdNodes, waitForEtcd } from '../etcd-nodes.ts';
import type { EtcdNode } from '../etcd-nodes.ts';
import { etcdDialect } from '../load/etcd-dialect.ts';
import { clock, connectTo } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';
import type { Processes } from '../processes.ts';
import { runMixedLoad } from './mixed-load.ts';
import type { MixedLoad, Samples } from './mixed-load.ts';
import { voterRegions } from './topology.ts';

/** etcd has no preferred leader, so all nodes but the first are slow to campaign. */
const followerFlags = ['--election-timeout=10000', '--initial-election-tick-advance=false'];

type Node = EtcdNode & { readonly region: string | undefined };

export class EtcdWorld {
  readonly dialect = etcdDialect(valueBytes);
  readonly #nodes: readonly Node[];
  readonly #links: RegionLinks;
  readonly #switches: readonly Server[];
  readonly #children: readonly LocalProcess[];

  /** Spawns the nodes without waiting for them. */
  static async start(processes: Processes, basePort: number): Promise<EtcdWorld> {
    const shape = { count: voterRegions.length, isProxied: true };
    const nodes = planEtcdNodes((name) => processes.folder(name), basePort, shape).map(
      (node, at) => ({ ...node, region: voterRegions[at] }),
    );
    const targets = nodes.map(({ region, peerPort }) => ({ region, ports: [peerPort] }));
    const world = new EtcdWorld(nodes, await RegionLinks.open(targets), processes);
    await Promise.all(
      world.#switches.map(async (server) => void (await once(server, 'listening'))),
    );
    return world;
  }

  private constructor(nodes: readonly Node[], links: RegionLinks, processes: Processes) {
    this.#nodes = nodes;
    this.#links = links;
    this.#switches = nodes.map(({ peerPort, advertisedPort }) =>
      createServer({ noDelay: true }, (socket) => this.#switchTo(peerPort, socket)).listen(
        advertisedPort,
        '127.0.0.1',
      ),
    );
    this.#children = nodes.map(({ command }, at) =>
      processes.start([...command, ...(at === 0 ? [] : followerFlags)]),
    );
  }

  /** Waits until all nodes serve and the first leads, and returns its endpoint. */
  async findLeader(): Promise<string> {
    const endpoints = this.#nodes.map(({ client }) => client);
    await waitForEtcd(endpoints);
    return await waitFor("etcd's first node to lead", () => findEtcdLeader(endpoints.slice(0, 1)));
  }

  /** Runs the load through a node in `region`. */
  async run(region: string, load: MixedLoad): Promise<Samples> {
    const node = this.#nodes.find((each) => each.region === region);
    invariant(node !== undefined, `no node is in ${region}`);
    const client = await connectTo(node.client, 1);
    const call = async (operation: Operation): Promise<void> => {
      const failure = await callOnce(client, operation);
      if (failure !== undefined) throw new Error(failure);
    };
    const value = new Uint8Array(valueBytes);
    const store = {
      read: async (key: number): Promise<void> => await call(this.dialect.get(key, 'strong')),
      write: async (key: number): Promise<void> => await call(this.dialect.put(key, value)),
    };
    return await runMixedLoad(load, store, clock).finally(() => client.close());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#children.map(async (child) => await child.stop('SIGKILL')));
    for (const server of this.#switches) server.close();
    await this.#links.close();
  }

  /** Raft's streams name their caller. Health probes do not, and get no delay. */
  #switchTo(port: number, near: Socket): void {
    near.on('error', () => undefined);
    near.once('data', (head: Buffer) => {
      const callerPort = /^x-peerurls: *\S+:(\d+)/im.exec(head.toString('latin1'))?.[1];
      const caller = this.#nodes.find((node) => node.advertisedPort === Number(callerPort));
      const far = dialDirectly(this.#links.routesFrom(caller?.region)[port] ?? port);
      far.on('error', () => near.destroy());
      near.once('close', () => far.destroy());
      far.write(head);
      near.pipe(far).pipe(near);
    });
  }
}
