/**
 * The network between the nodes of `up`. They connect directly, at the addresses in their data. To partition a node, its
 * connections to and from its peers are routed to a port that accepts them and never responds. Clients still reach it.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { Server } from 'node:net';
import { invariant } from '../../base/invariant.ts';
import { launchWithRoutes } from '../../launcher/index.ts';
import type { NodePlan, ProcessExit, Routes } from '../../launcher/index.ts';
import type { NodeProcess, NodeSpawner } from './supervisor.ts';

export class Links implements NodeSpawner {
  readonly #plans: readonly NodePlan[];
  readonly #spawner: NodeSpawner;
  /** The latest process of each node. */
  readonly #processes = new Map<string, NodeProcess>();
  readonly #isolated = new Set<string>();
  /** Opened at the first partition. */
  #sink: Promise<Server> | undefined;
  #sinkPort = 0;

  constructor(plans: readonly NodePlan[], spawner: NodeSpawner) {
    this.#plans = plans;
    this.#spawner = spawner;
  }

  /** A node that starts during a partition is subject to it from its first connection. */
  spawn(plan: NodePlan, onExit: (exit: ProcessExit) => void): NodeProcess {
    const launch = launchWithRoutes(this.#routesOf(plan.name));
    const process = this.#spawner.spawn({ ...plan, launch }, onExit);
    this.#processes.set(plan.name, process);
    return process;
  }

  get isolated(): ReadonlySet<string> {
    return this.#isolated;
  }

  async isolate(name: string): Promise<void> {
    const address = (await (this.#sink ??= openSink())).address();
    invariant(typeof address === 'object' && address !== null, 'the links are closed');
    this.#sinkPort = address.port;
    this.#isolated.add(name);
    this.#sendRoutes();
  }

  reconnect(name: string): void {
    this.#isolated.delete(name);
    this.#sendRoutes();
  }

  async close(): Promise<void> {
    (await this.#sink)?.close();
  }

  #sendRoutes(): void {
    for (const [name, process] of this.#processes) process.send(this.#routesOf(name));
  }

  /** Decides for each peer of `from` whether it is reached directly. */
  #routesOf(from: string): Routes {
    const blocked = this.#plans.filter(
      ({ name }) => name !== from && (this.#isolated.has(from) || this.#isolated.has(name)),
    );
    return Object.fromEntries(blocked.map(({ ports }) => [ports[2], this.#sinkPort]));
  }
}

/** It reads and discards, because a socket that is not read would never learn that the node has given up on it. */
async function openSink(): Promise<Server> {
  const server = createServer((socket) => socket.on('error', () => undefined).resume());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
