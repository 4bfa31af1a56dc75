/** The only test with real processes in the quick tier. */
import { expect, test } from 'vitest';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';

test('a write to three nodes survives the loss of the leader', async () => {
  await using cluster = await TestCluster.start();
  const leader = await cluster.waitForLeader();
  expect(await leader.client.set('before', 'kept')).toMatchObject({ kind: 'committed' });

  await leader.kill();

  for (const node of cluster.nodes.filter((each) => each !== leader)) {
    await waitFor('a write after the failover', async () => {
      const { kind } = await node.client.set('after', node.name);
      return kind === 'committed' ? true : undefined;
    });
    expect(await node.client.getText('before')).toBe('kept');
    expect(await node.client.getText('after')).toBe(node.name);
  }
});
