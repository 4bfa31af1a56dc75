/**
 * One cluster of three nodes for tests that stop no node, with a database for each test. The cluster ends with its
 * suite, because idling for half a minute takes as much CPU time as a new start.
 */
import { afterAll, beforeAll, onTestFailed, onTestFinished } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { createDatabase } from '../../../scripts/lib/databases.ts';
import { TestClient } from './cluster-client.ts';
import { TestCluster } from './cluster-process.ts';
import type { TestNode } from './cluster-process.ts';

type TestDatabase = {
  readonly cluster: TestCluster;
  readonly database: string;
  readonly token: string;
  /** Connects to the database through `node`, until the test ends. */
  readonly connect: (node: TestNode) => TestClient;
};

/** Call this in a file or a `describe`. The returned function creates the database of the running test. */
export function shareCluster(): () => Promise<TestDatabase> {
  let cluster: TestCluster | undefined;
  let count = 0;
  beforeAll(async () => {
    cluster = await TestCluster.start();
  });
  afterAll(async () => await cluster?.close());
  return async () => {
    if (cluster === undefined) throw new Error('the shared cluster has not started');
    return await addDatabase(cluster, `test-${++count}`);
  };
}

async function addDatabase(cluster: TestCluster, database: string): Promise<TestDatabase> {
  onTestFailed(() => void process.stderr.write(`${cluster.logs()}\n`));
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const admin = new ClusterClient({ endpoints, timeoutMs: 20_000 }, { clock: new SystemClock() });
  const { token } = await createDatabase(admin, database).finally(() => admin.close());
  for (const node of cluster.nodes) await cluster.waitForCatchUp(node);
  const connect = ({ endpoint }: TestNode): TestClient => {
    const client = new TestClient(endpoint, { database });
    onTestFinished(() => client.close());
    return client;
  };
  return { cluster, database, token, connect };
}
