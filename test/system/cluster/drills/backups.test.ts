/** Follows the manual's procedures that go back to a backup or to cold copies. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openKv } from '../../../../client/index.ts';
import { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { runKvorum } from '../../../support/cluster/command.ts';
import { expectData, readData, writeData } from '../../../support/cluster/drill-data.ts';
import { startBackup, waitForBackup } from '../../../support/cluster/drill-steps.ts';
import { drill } from '../../../support/cluster/drill.ts';
import { GroupCluster } from '../../../support/cluster/group-cluster.ts';

test('mistakes and a replacement are undone, and the backup becomes a new cluster', async () => {
  await using cluster = await GroupCluster.start(1);
  const node = cluster.node('g1');
  const backups = await startBackup(node);
  await cluster.createDatabase('shop');
  for (const database of ['default', 'shop']) await writeData(node, database, 'first');
  {
    await using kv = await openKv({ endpoints: [node.endpoint] });
    for (const id of ['1', '2']) await kv.set(['orders', id], 'paid');
  }
  const saved = await readData(node);
  const at = new Date().toISOString();
  const file = join(cluster.group('g1').directory, 'today.kvbackup');
  await runKvorum(['backup', 'save', file, '--endpoint', node.endpoint]);
  await drill('backup.md#replace-a-database', async (run) => {
    await writeData(node, 'shop', 'mistake');
    const later = await readData(node);
    await waitForBackup(node);
    await run(node, { 's3://backups/kv': backups, '14:03': at });
    const restored = { ...saved['shop'], schedules: later['shop'].schedules };
    await expectData(node, { ...saved, shop: restored, 'shop-old': later['shop'] });
    await run(node);
    const undone = { ...later, 'shop-old-2': restored };
    await expectData(node, undone);

    await runKvorum(['kv', 'delete', '--prefix', 'orders/', '--yes', '--endpoint', node.endpoint]);
    await expect(expectData(node, undone)).rejects.toThrow('orders');
    await run(node);
    return [node, undone];
  });

  await using machines = await TestCluster.prepare(2);
  const [n1, n2] = [machines.node('n1'), machines.node('n2')];
  await node.kill();
  const secretFile = join(machines.directory, 'secret');
  writeFileSync(secretFile, 'a-cluster-secret-of-more-than-32-characters');
  await drill('backup.md#start-a-new-cluster', async (run) => {
    const values = {
      'today.kvbackup': file,
      'restored/n1': n1.dataDirectory,
      '10.0.0.1:4514': n1.peerAddress,
      '10.0.0.2:4514': n2.peerAddress,
      '/etc/kvorum/secret': secretFile,
    };
    for (const host of [n1, n2]) await run(host, values);
    return [n2, saved];
  });
});

test('all nodes go back to their cold copies', async () => {
  await using cluster = await TestCluster.start(3, { nodeOptions: ['--auto-heal'] });
  const { nodes } = cluster;
  const n3 = cluster.node('n3');
  await writeData(n3, 'default', 'first');
  const expected = await readData(n3);
  await drill('deploy.md#cold-copies', async (run) => {
    await Promise.all(nodes.map(async (node) => await node.kill()));
    await run(nodes);
    for (const node of nodes) node.start();
    await writeData(await cluster.waitForLeader(60_000), 'default', 'lost');
    await run(nodes);
    await run(nodes);
    return [n3, expected];
  });
});
