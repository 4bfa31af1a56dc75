/** What the tests of membership changes share. */
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { systemClock } from '../rpc/peer-nodes.ts';
import { waitFor } from '../wait-for.ts';
import { stringKey } from './cluster-client.ts';
import type { TestCluster, TestNode } from './cluster-process.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const timeoutMs = 10_000;

/** Clients that each write their own keys in a loop until stopped. */
export class Writers {
  readonly #clients: readonly KvorumClient[];
  readonly #running: Promise<void>[];
  readonly errors: unknown[] = [];
  writes = 0;
  readonly calls: { readonly from: number; readonly to: number }[] = [];
  #isStopping = false;

  constructor(nodes: readonly TestNode[], count: number) {
    const endpoints = nodes.map(({ endpoint }) => endpoint);
    this.#clients = Array.from(
      { length: count },
      () => new KvorumClient({ endpoints, timeoutMs }, { clock: systemClock }),
    );
    this.#running = this.#clients.map(async (client, number) => {
      await this.#run(client, number);
    });
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#running);
    for (const client of this.#clients) client.close();
  }

  async #run(client: KvorumClient, number: number): Promise<void> {
    for (let count = 0; !this.#isStopping; count++) {
      const from = Date.now();
      try {
        await client.atomic({
          checks: [],
          mutations: [
            {
              kind: 'set',
              key: stringKey(`w${number}-${count % 100}`),
              value: { bytes: new Uint8Array(100), encoding: 'bytes' },
            },
          ],
        });
        this.writes++;
      } catch (error) {
        this.errors.push(error);
      }
      this.calls.push({ from, to: Date.now() });
    }
  }
}

export function adminOf(cluster: TestCluster): AdminClient {
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  return new AdminClient({ endpoints, timeoutMs }, { clock: systemClock });
}

/** Waits until exactly these nodes are voters. */
export async function waitForVoters(cluster: TestCluster, names: readonly string[]): Promise<void> {
  await waitFor(
    `the voters ${names.join(', ')}`,
    async () => {
      const admin = adminOf(cluster);
      try {
        const { members } = await admin.members();
        const voters = members.filter(({ standing }) => standing === 'voter');
        const found = voters.map(({ name }) => name).toSorted();
        return found.join() === names.join() ? true : undefined;
      } finally {
        admin.close();
      }
    },
    60_000,
    100,
  );
}
