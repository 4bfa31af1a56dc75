import { expect, test } from 'vitest';
import { atomic, setOf, bytesValue } from '../../support/storage/kv-fixture.ts';
import { HealingCluster } from '../heal/healing-cluster.ts';

/** Writes three entries, kills all nodes, and damages the entry `lost[at]` in the log of each. */
async function damaged(checkpointIntervalMs: number, lost: readonly (number | undefined)[]) {
  const limits = { wal: { segmentBytes: 16 * 1024 }, stateMachine: { checkpointIntervalMs } };
  const cluster = await HealingCluster.start(3, { limits });
  await cluster.run(3000);
  for (const number of [0, 1, 2]) {
    const command = atomic({ mutations: [setOf([`order-${number}`], bytesValue(1))] });
    await Promise.all([cluster.leader.gateway.write(command, { deadline: 1e9 }), cluster.run(700)]);
  }
  const ids = cluster.nodes.map(({ id }) => id);
  const { lastApplied } = cluster.leader.stores.stateMachine;
  for (const [at, node] of cluster.nodes.entries()) {
    node.kill();
    for (const [path, bytes] of node.files()) {
      const place = Buffer.from(bytes).indexOf(`order-${lost[at]}`);
      if (path.endsWith('.wal') && place >= 0) node.host.disk.flipBit(path, 8 * place);
    }
  }
  const expectWhole = async (): Promise<void> => {
    await cluster.until(() =>
      cluster.nodes.every(({ parts }) => parts?.stores.stateMachine.lastApplied > lastApplied),
    );
    expect(cluster.nodes.map(({ id }) => id)).toEqual(ids);
  };
  return { cluster, expectWhole };
}

test('an entry that every state includes may be damaged on every node (W-18)', async () => {
  const { cluster, expectWhole } = await damaged(100, [0, 0, 0]);
  for (const node of cluster.nodes) node.start();
  await expectWhole();
  expect(cluster.leader.stores.log.base.index).toBeGreaterThan(0);
});

test('nodes whose logs are all damaged get the entries from each other (W-19)', async () => {
  const { cluster, expectWhole } = await damaged(1e8, [0, 0, 1]);
  for (const node of cluster.nodes) node.start();
  await expectWhole();
  expect(cluster.leader.stores.log.base.index).toBe(0);
});

test('a majority that lost an entry elects nobody until its last copy returns (W-19)', async () => {
  const { cluster, expectWhole } = await damaged(1e8, [1, 1, undefined]);
  for (const number of [1, 2]) cluster.node(number).start();
  await cluster.run(20_000);
  expect(cluster.nodes.filter(({ parts, failure }) => parts ?? failure)).toHaveLength(0);
  cluster.node(3).start();
  await expectWhole();
});
