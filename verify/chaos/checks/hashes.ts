/** Checks that all nodes reached the same state, using the hashes that they compare every 256 entries (H-2). */
import { setTimeout as pause } from 'node:timers/promises';
import type { Clock } from '../../../base/clock.ts';
import { KvorumClient } from '../../../client/core/index.ts';
import type { NodeStatus } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import type { ChaosCluster } from '../cluster/cluster.ts';
import type { CheckResult } from '../record.ts';

/** Enough entries for two comparisons. */
const entries = 512;
const compareMsMax = 30_000;
/** A comparison needs only a quorum. The other nodes report their hashes in later heartbeats. */
const reportMs = 2000;
const name = 'equal hashes';

/** Writes enough entries for the nodes to compare the current state, then waits for the result. */
export async function checkHashes(cluster: ChaosCluster, clock: Clock): Promise<CheckResult> {
  const { endpoints, token } = cluster;
  const client = new KvorumClient({ endpoints, timeoutMs: compareMsMax, token }, { clock });
  try {
    const { status } = await cluster.leader();
    const value = { encoding: 'bytes', bytes: new Uint8Array() } as const;
    const mutation = { kind: 'set', key: encodeKey(['compared']), value } as const;
    await Promise.all(
      Array.from(
        { length: entries },
        async () => await client.atomic({ checks: [], mutations: [mutation] }),
      ),
    );
    const awaitVerdict = async (): Promise<CheckResult> =>
      await cluster.until('the nodes to compare state hashes', compareMsMax, async () => {
        const statuses = (await cluster.statuses()).map((node) => node.status);
        return judgeHashes(statuses, status.lastIndex, cluster.nodes.length);
      });
    await awaitVerdict();
    await pause(reportMs);
    return await awaitVerdict();
  } catch (error) {
    return { name, passed: false, text: `could not compare all nodes: ${String(error)}` };
  } finally {
    client.close();
  }
}

/** Returns undefined until a quorum has compared entry `index` and every node has applied it. */
export function judgeHashes(
  statuses: readonly Pick<NodeStatus, 'name' | 'role' | 'appliedIndex' | 'divergence'>[],
  index: number,
  nodeCount: number,
): CheckResult | undefined {
  const fenced = statuses.filter(({ divergence }) => divergence.fence !== undefined);
  const leader = statuses.find(({ role }) => role === 'leader');
  const divergedCount = leader?.divergence.diverged.length ?? 0;
  if (fenced.length + divergedCount > 0) {
    const names = fenced.map((status) => status.name).join(', ');
    const text = `${Math.max(fenced.length, divergedCount)} nodes diverged from the others: ${names}`;
    return { name, passed: false, text };
  }
  const comparedIndex = leader?.divergence.comparedIndex ?? 0;
  const haveAllApplied = statuses.every(({ appliedIndex }) => appliedIndex >= comparedIndex);
  if (statuses.length < nodeCount || comparedIndex < index || !haveAllApplied) return undefined;
  return { name, passed: true, text: `all ${nodeCount} nodes reached the same state` };
}
