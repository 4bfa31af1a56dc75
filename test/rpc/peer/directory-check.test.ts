import { expect, test } from 'vitest';
import type { ClusterId } from '../../../base/brand.ts';
import {
  dialWaitMs,
  requireSameCluster,
  requireNoExistingCluster,
} from '../../../rpc/peer/directory-check.ts';
import { BootstrapError, PeerUnreachableError } from '../../../api/peer-errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { clusterA, clusterB, nodeId } from '../../support/rpc/peer-nodes.ts';
import { membership } from '../../service/admin/fake-admin-node.ts';

test('a node bootstraps alone only if no cluster dials it', async () => {
  const clock = new ManualClock();
  const { signal } = new AbortController();
  let callerClusterId: ClusterId | undefined;
  const waiting = requireNoExistingCluster(() => callerClusterId, { clock, signal });
  await clock.advance(dialWaitMs);
  await waiting;
  const refused = requireNoExistingCluster(() => callerClusterId, { clock, signal });
  callerClusterId = clusterB;
  await Promise.all([expect(refused).rejects.toThrow(BootstrapError), clock.advance(dialWaitMs)]);
});

/** Runs the check against addresses that report the given clusters; `down` does not respond. */
async function check(
  clusters: Readonly<Record<string, ClusterId | 'none' | 'down'>>,
  stored = membership({ voters: [2] }),
): Promise<void> {
  const hello = async (address: string) => {
    const clusterId = clusters[address];
    await Promise.resolve();
    if (clusterId === 'down') throw new PeerUnreachableError('no node at this address');
    return {
      name: 'n1',
      nodeId: nodeId(1),
      grpcAddress: 'h:1',
      clusterId: clusterId === 'none' ? undefined : clusterId,
      electionTimeoutMs: 500,
      maxClusterVersion: 6,
    };
  };
  await requireSameCluster(
    { clusterId: clusterA, members: Object.keys(clusters), membership: stored, nodeId: nodeId(2) },
    { hello },
  );
}

test('a member starts if any --join address is in its cluster, or none reports a cluster', async () => {
  await expect(check({ 'a:1': 'down', 'b:1': clusterB, 'c:1': clusterA })).resolves.toBeUndefined();
  await expect(check({ 'a:1': 'down', 'b:1': 'none' })).resolves.toBeUndefined();
});

test('a data directory of another cluster is refused, and the error names both', async () => {
  const refused = check({ 'a:1': 'down', 'b:1': clusterB });
  await expect(refused).rejects.toThrow(BootstrapError);
  await expect(refused).rejects.toThrow(
    `cluster ${clusterA}, but among the --join addresses, b:1 belongs to ${clusterB}`,
  );
});

test('a member starts if the other cluster runs at the address or under the name of one of its peers', async () => {
  const three = membership({ voters: [1, 2, 3] });
  await expect(check({ 'h3:4514': clusterB }, three)).resolves.toBeUndefined();
  await expect(check({ 'alias:1': clusterB }, three)).resolves.toBeUndefined();
  const withoutFirst = membership({ voters: [2, 3] });
  await expect(check({ 'alias:1': clusterB }, withoutFirst)).rejects.toThrow(BootstrapError);
  const removed = new Map([[nodeId(1), 'n1']]);
  await expect(
    check({ 'alias:1': clusterB }, { ...withoutFirst, removed }),
  ).resolves.toBeUndefined();
});
