/** A node's subtotals (D-11) must not outlive the data that they describe. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { commitAll } from '../../../scripts/bench/load/kv-load.ts';
import { runKvorum } from '../../support/cluster/command.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';

test('counts stay exact when a database moves away, returns and is restored', async () => {
  await using cluster = await GroupCluster.start(2);
  await cluster.createDatabase('game', 'g1');
  const { endpoint } = cluster.node('g1');
  const backup = join(cluster.group('g1').directory, 'game.kvb');
  const kvorum = (...args) => runKvorum([...args, '--endpoint', endpoint]);
  await using kv = await openKv({ endpoints: [endpoint], database: 'game', timeoutMs: 30_000 });
  const add = (from, to) =>
    commitAll(kv, { from, to }, (commit, player) => commit.set(['scores', player], player));
  const counts = async () => [
    await kv.count({ prefix: ['scores'] }),
    await kv.count({ prefix: ['ranking'] }),
    await kv.count({ prefix: ['ranking'], start: ['ranking', 100] }),
    await kv.count({ prefix: ['scores'] }, { limit: 1500 }),
  ];
  await kv.createIndex('ranking', { on: ['scores'], fields: ['.'] });
  await add(0, 2000);
  expect(await counts()).toEqual([2000, 2000, 1900, 1500]);
  await kvorum('backup', 'save', backup, '--db', 'game');

  await cluster.move('game', 'g2');
  await add(2000, 2050);
  expect(await counts()).toEqual([2050, 2050, 1950, 1500]);
  await kv.deleteRange({ start: ['scores', 50], end: ['scores', 700] });
  expect(await counts()).toEqual([1400, 1400, 1350, 1400]);
  await cluster.move('game', 'g1');
  expect(await counts()).toEqual([1400, 1400, 1350, 1400]);

  await kvorum('backup', 'restore', backup, '--replace', 'game');
  expect(await counts()).toEqual([2000, 2000, 1900, 1500]);
}, 120_000);
