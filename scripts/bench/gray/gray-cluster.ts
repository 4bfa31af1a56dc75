/** Three nodes of Kvorum or etcd, each with a disk whose sync time can be changed while it runs. */
import { spawnSync } from 'node:child_process';
import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { callOnce } from '../../../cmd/bench/index.ts';
import { pace } from '../../../cmd/bench/pace.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { buildRoot, waitFor } from '../../../tools/launcher/index.ts';
import { BenchCluster } from '../cluster.ts';
import type { BenchClusterOptions, ClusterName } from '../cluster.ts';
import { fetchEtcdStatus } from '../etcd-nodes.ts';
import { clock, connectTo } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';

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
  #nextKey = 0;

  /** Spawns the nodes without waiting for them. */
  constructor(name: ClusterName, options: Options) {
    this.#options = options;
    this.nodes = new BenchCluster(name, {
      ...options,
      flags: [`--election-timeout=${electionTimeoutMs}ms`, `--region=${region}`],
      wrapperOf: (endpoint) => [options.slowSync, this.#delayPath(endpoint)],
    });
  }

  setSyncMs(syncMs: number, endpoints: readonly string[] = this.nodes.endpoints): void {
    for (const path of endpoints.map((endpoint) => this.#delayPath(endpoint))) {
      writeFileSync(`${path}.new`, String(syncMs));
      renameSync(`${path}.new`, path);
    }
  }

  /** Waits until every node responds, and returns the highest term. */
  async term(): Promise<number> {
    const { nodes } = this;
    const termOf = async (at: string): Promise<number | undefined> =>
      (await (nodes.name === 'etcd' ? fetchEtcdStatus(at) : nodes.statusOf(at)))?.term;
    const terms = nodes.endpoints.map((endpoint) => waitFor(endpoint, () => termOf(endpoint)));
    return Math.max(...(await Promise.all(terms)));
  }

  async enableReadLeases(): Promise<void> {
    const options = { endpoints: this.nodes.endpoints, timeoutMs: callTimeoutMs };
    const client = this.#options.processes.own(new ClusterClient(options, { clock }));
    await client.admin.setPlacement({ leaderRegions: [], readLeaseRegions: [region] });
    await this.find('holder');
  }

  /** Waits for a node in that role, and returns its endpoint. */
  async find(role: 'leader' | 'follower' | 'holder'): Promise<string> {
    const leader = await this.nodes.findLeader();
    if (role === 'leader') return leader;
    return await waitFor(`a ${role}`, async () => {
      for (const endpoint of this.nodes.endpoints.filter((each) => each !== leader)) {
        if (role === 'follower' || (await this.nodes.statusOf(endpoint))?.holdsReadLease === true)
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
    await this.nodes.kill();
  }

  #delayPath(endpoint: string): string {
    return this.#options.processes.folder(`delay-${endpoint}`);
  }
}
