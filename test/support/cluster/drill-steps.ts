/** Steps that several drills share. */
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/admin/cluster-client.ts';
import { openKv } from '../../../client/index.ts';
import { waitFor, type TestNode } from './cluster-process.ts';
import type { Data } from './drill-data.ts';
import { drill } from './drill.ts';

/** Makes `node` a new member of the cluster of `voter`. */
export async function rejoin(node: TestNode, voter: TestNode, expected: Data): Promise<void> {
  await drill('runbook.md#rejoin-a-node', async (run) => {
    const values = {
      KVORUM_ENDPOINT: voter.endpoint,
      'remove n3': `remove ${node.name}`,
      'node3.example:4514': node.peerAddress,
    };
    await run(node, values);
    const kept = node.args.filter((arg) => !arg.startsWith('--initial-cluster='));
    node.args = [...kept, `--join=${voter.peerAddress}`];
    await run(node, values);
    return [node, expected];
  });
}

/** Kills the node, and returns the path of a copy of its data directory. */
export async function takeCopy(node: TestNode): Promise<string> {
  const copy = `${node.dataDirectory}-snapshot`;
  await node.kill();
  cpSync(node.dataDirectory, copy, { recursive: true });
  return copy;
}

/** Kills the node, and leaves it with `copy` as its data directory, or with none. */
export async function loseDisk(node: TestNode, copy?: string): Promise<void> {
  await node.kill();
  rmSync(node.dataDirectory, { recursive: true });
  if (copy !== undefined) renameSync(copy, node.dataDirectory);
}

/** Turns continuous backup on, and returns the repository. */
export async function startBackup(node: TestNode): Promise<string> {
  const target = join(node.dataDirectory, '../backups/');
  const client = clientOf(node);
  const setting = { target, everyMs: 3_600_000, keepMs: 3_600_000, recipients: [] };
  await client.continuousBackup.start(setting).finally(() => client.close());
  await waitForBackup(node);
  return target;
}

/** Waits until the backup has all that the node has committed now. The node's group must own `database`. */
export async function waitForBackup(node: TestNode, database = 'default'): Promise<void> {
  const { commit_index: goal } = await node.status();
  // The leader ships housekeeping entries only with a later write.
  await using kv = await openKv({ endpoints: [node.endpoint], database, timeoutMs: 60_000 });
  await kv.delete(['absent']);
  const client = clientOf(node);
  const isShipped = async () =>
    ((await client.status(node.endpoint)).backup?.restorable?.index ?? 0) >= goal;
  await waitFor('the backup', isShipped, 60_000, 100).finally(() => client.close());
}

function clientOf({ endpoint }: TestNode): ClusterClient {
  return new ClusterClient(
    { endpoints: [endpoint], timeoutMs: 20_000 },
    { clock: new SystemClock() },
  );
}
