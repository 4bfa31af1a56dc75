/** A real cluster that tests send malformed input to, and that must keep serving other clients. */
import { TestCluster } from './cluster-process.ts';
import type { TestNode } from './cluster-process.ts';
import { systemClock } from '../rpc/peer-nodes.ts';
import type { NodeStatus } from '../../../api/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

export class BadInputTarget {
  readonly cluster: TestCluster;
  /** The leader, which gets the input because its failure would matter most. */
  readonly node: TestNode;
  readonly client: KvorumClient;
  readonly clientPort: number;
  /** The status before anything was sent. */
  readonly status: NodeStatus;
  readonly peerPort: number;

  static async start(): Promise<BadInputTarget> {
    const cluster = await TestCluster.start();
    const node = await cluster.waitForLeader();
    const endpoints = [node.endpoint];
    const client = new KvorumClient({ endpoints, timeoutMs: 5000 }, { clock: systemClock });
    return new BadInputTarget(cluster, {
      node,
      client,
      status: await client.status(node.endpoint),
    });
  }

  private constructor(
    cluster: TestCluster,
    parts: { readonly node: TestNode; readonly client: KvorumClient; readonly status: NodeStatus },
  ) {
    this.cluster = cluster;
    this.node = parts.node;
    this.client = parts.client;
    this.status = parts.status;
    this.clientPort = portOf(parts.node.endpoint);
    const self = parts.status.members.find(({ id }) => id === parts.status.nodeId);
    this.peerPort = portOf(self?.peerAddress ?? '');
  }

  get clientPorts(): readonly number[] {
    return this.cluster.nodes.map(({ endpoint }) => portOf(endpoint));
  }

  /** Resident memory of the node. */
  async memoryBytes(): Promise<number> {
    return (await this.client.status(this.node.endpoint)).memoryBytes;
  }

  /** Throws unless every node runs and serves a write and a read. */
  async requireServing(): Promise<void> {
    for (const node of this.cluster.nodes) {
      const { name } = node.isRunning ? await node.status() : { name: 'no one: it has exited' };
      const written = await node.client.set('served', node.name);
      const read = written.kind === 'committed' ? await node.client.getText('served') : undefined;
      if (name !== node.name || read !== node.name) {
        const problem = `${node.name}: status from ${name}, write ${JSON.stringify(written)}`;
        throw new Error(`${problem}\n${this.cluster.logs()}`);
      }
    }
  }

  async close(): Promise<void> {
    this.client.close();
    await this.cluster.close();
  }
}

function portOf(address: string): number {
  return Number(address.slice(address.lastIndexOf(':') + 1));
}
