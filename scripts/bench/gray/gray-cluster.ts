/** Three nodes of Kvorum or etcd, each with a disk whose sync time can be changed while it runs. */
import { spawnSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import type { NodeStatus } from '../../../api/index.ts';
import { callOnce } from '../../../cmd/bench/index.ts';
import { pace } from '../../../cmd/bench/pace.ts';
import { ClusterClient } from '../../../cmd/cluster/cluster-client.ts';
import { buildRoot, waitFor } from '../../../tools/launcher/index.ts';
import { BenchCluster, clock, connectTo, valueBytes } from '../cluster.ts';
import type { BenchClusterOptions, ClusterName } from '../cluster.ts';
import { fetchEtcdTerm } from '../etcd-nodes.ts';

/** etcd's default. */
export const electionTimeoutMs = 1000;
const callTimeoutMs = 5000;
const region = 'local';

/** Compiles slow-sync.c into `program`. */
export function buildSlowSync(program: string): void {
  const source = join(buildRoot, '..', 'scripts', 'bench', 'gray', 'slow-sync.c');
  const { status } = spawnSync('cc', ['-O2', '-pthread', '-o', program, source], {
    stdio: 'inherit',
  });
  if (status !== 0)
    throw new Error(`cannot compile ${source}; it needs cc and the headers of Linux 5.19`);
}

type Options = Pick<BenchClusterOptions, 'processes' | 'basePort'> & {
  /** The program from `buildSlowSync`. */
  readonly slowSync: string;
};

export class GrayCluster {
  readonly nodes: BenchCluster;
  readonly #options: Options;
  readonly #client: ClusterClient;
  #nextKey = 0;

  /** Spawns the nodes without waiting for them. */
  constructor(name: ClusterName, options: Options) {
    this.#options = options;
    this.nodes = new BenchCluster(name, {
      ...options,
      flags: [`--election-timeout=${electionTimeoutMs}ms`, `--region=${region}`],
      wrapperOf: (endpoint) => [options.slowSync, this.#delayPath(endpoint)],
    });
    const { endpoints } = this.nodes;
    this.#client = new ClusterClient({ endpoints, timeoutMs: callTimeoutMs }, { clock });
  }

  setSyncMs(syncMs: number, endpoints: readonly string[] = this.nodes.endpoints): void {
    for (const path of endpoints.map((endpoint) => this.#delayPath(endpoint))) {
      writeFileSync(`${path}.new`, String(syncMs));
      renameSync(`${path}.new`, path);
    }
  }

  /** Waits until every node responds, and returns the highest term. */
  async term(): Promise<number> {
    const termOf = async (endpoint: string): Promise<number | undefined> =>
      this.nodes.name === 'etcd'
        ? await fetchEtcdTerm(endpoint, { clock })
        : (await this.#statusOf(endpoint))?.term;
    const terms = this.nodes.endpoints.map(
      async (endpoint) => await waitFor(endpoint, async () => await termOf(endpoint)),
    );
    return Math.max(...(await Promise.all(terms)));
  }

  async enableReadLeases(): Promise<void> {
    await this.#client.setPlacement({ leaderRegions: [], readLeaseRegions: [region] });
    await this.find('holder');
  }

  /** Waits for a node in that role, and returns its endpoint. */
  async find(role: 'leader' | 'follower' | 'holder'): Promise<string> {
    const leader = await this.nodes.findLeader();
    if (role === 'leader') return leader;
    return await waitFor(`a ${role}`, async () => {
      for (const endpoint of this.nodes.endpoints.filter((each) => each !== leader)) {
        if (role === 'follower' || (await this.#statusOf(endpoint))?.holdsReadLease === true)
          return endpoint;
      }
      return undefined;
    });
  }

  /** Puts keys through all nodes in turn, without retries. Returns the time of each put, or Infinity if it failed. */
  async write(perSecond: number, durationMs: number): Promise<readonly number[]> {
    const client = await connectTo(this.nodes.endpoints, 1);
    const value = new Uint8Array(valueBytes);
    const times: number[] = [];
    const put = async (): Promise<void> => {
      const began = clock.monotonic();
      const failure = await Promise.race([
        callOnce(client, this.nodes.dialect.put(this.#nextKey++, value)),
        sleep(callTimeoutMs, 'timeout', { ref: false }),
      ]);
      times.push(failure === undefined ? clock.monotonic() - began : Infinity);
    };
    await pace(put, { intervalMs: 1000 / perSecond, durationMs }, clock);
    client.close();
    return times;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client.close();
    const { nodes } = this;
    await Promise.all(
      nodes.endpoints.map(async (endpoint) => await nodes.stop(endpoint, 'SIGKILL')),
    );
  }

  async #statusOf(endpoint: string): Promise<NodeStatus | undefined> {
    return await this.#client.status(endpoint).catch(() => undefined);
  }

  #delayPath(endpoint: string): string {
    return this.#options.processes.folder(`delay-${endpoint}`);
  }
}
