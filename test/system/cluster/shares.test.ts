/** A database that holds all it can get of a real node leaves room for another. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { openKv } from '../../../client/index.ts';
import { program } from '../../support/cluster/cluster-process.ts';
import { slowElections, startKvCluster } from '../../support/cluster/kv-cluster.ts';

const run = promisify(execFile);

test('beside a database with all the watched keys it may have, another can watch', async () => {
  await using cluster = await startKvCluster({ ...slowElections, count: 1 });
  const { endpoint } = cluster.node('n1');
  await run(process.execPath, [program, 'db', 'create', 'reports', '--endpoint', endpoint]);
  using reports = await openKv({ endpoints: [endpoint], database: 'reports' });
  using shop = await openKv({ endpoints: [endpoint] });
  for (let watch = 0; watch < 100; watch += 1) {
    const keys = Array.from({ length: 1000 }, (_, row) => ['rows', watch, row]);
    const { value } = await reports.watch(keys).getReader().read();
    expect(value).toHaveLength(1000);
  }
  const { value } = await shop
    .watch([['settings']])
    .getReader()
    .read();
  expect(value).toMatchObject([{ key: ['settings'], value: null }]);
});
