/** Groups of 0.6.0 are upgraded one after another. */
import { cpSync, rmSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { latestClusterVersion } from '../../../api/model/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { ClusterClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { TestProcess, waitFor } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../../support/cluster/released-build.ts';

const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });

async function upgrade(cluster, group, version?) {
  await cluster.kill(group);
  await cluster.restart(group);
  await awaitVersion(cluster, group, version);
}

async function awaitVersion(cluster, group, version = latestClusterVersion) {
  await waitFor(
    `cluster version ${version}`,
    async () =>
      (await cluster.client(group).status(cluster.node(group).endpoint)).clusterVersion ===
        version || undefined,
  );
}

test(
  'groups of two releases work together, and an old copy of the first loses no database',
  { timeout: 300_000 },
  async () => {
    const { program } = await loadReleasedBuild('0.6.0');
    await using cluster = await GroupCluster.start(3, { program });
    const first = cluster.node('g1');
    const open = (database) => openKv({ endpoints: [first.endpoint], database, timeoutMs: 30_000 });
    const create = async (name, from, to) => {
      await cluster.createDatabase(name, from);
      await using kv = await open(name);
      await kv.set(['name'], name);
      await cluster.move(name, to);
    };
    const keysOf = (database) => {
      const options = { endpoints: [cluster.node('g2').endpoint], database, timeoutMs: 30_000 };
      const client = new ClusterClient(options, { clock: new SystemClock() });
      onTestFinished(() => client.close());
      return client.signingKeys;
    };
    await upgrade(cluster, 'g2', 6);
    await create('early', 'g3', 'g2');
    await cluster.kill('g1');
    cpSync(first.dataDirectory, `${first.dataDirectory}-copy`, { recursive: true });
    await upgrade(cluster, 'g1');
    const key = await keysOf('early').add({ publicKey });
    await create('late', 'g2', 'g3');

    await cluster.kill('g1');
    rmSync(first.dataDirectory, { recursive: true });
    cpSync(`${first.dataDirectory}-copy`, first.dataDirectory, { recursive: true });
    await cluster.restart('g1');
    await waitFor(
      'g1 to stop',
      async () =>
        (await (await fetch(`${first.httpUrl}/readyz`)).text()).includes('has lost changes') ||
        undefined,
    );
    const doctor = new TestProcess([
      'doctor',
      '--output=json',
      `--endpoint=${cluster.node('g2').endpoint}`,
    ]);
    await doctor.exited;
    expect(doctor.output).toContain('GROUP_STALE');
    await cluster.client().groups.reconnect();
    expect(await keysOf('early').list()).toMatchObject([key]);
    for (const name of ['early', 'late']) {
      await using kv = await open(name);
      expect((await kv.get(['name'])).value).toBe(name);
    }
  },
);

test.for([
  ['g1', 'g2'],
  ['g2', 'g1'],
])(
  'two groups are upgraded node by node, %s first, and no write of an old client fails',
  { timeout: 600_000 },
  async (order) => {
    const { program, client } = await loadReleasedBuild('0.6.0');
    await using cluster = await GroupCluster.start(2, { program, nodes: 3 });
    for (const group of order) await cluster.createDatabase(`of-${group}`, group);
    const failures = [];
    const stopping = new AbortController();
    const writers = order.map(async (group) => {
      const endpoints = cluster.group('g1').nodes.map(({ endpoint }) => endpoint);
      await using kv = await client.openKv({
        endpoints,
        database: `of-${group}`,
        timeoutMs: 30_000,
      });
      let writes = 0;
      for (; !stopping.signal.aborted; await pause(10))
        await kv.increment(['count']).then(
          () => (writes += 1),
          (error) => failures.push(error),
        );
      return [(await kv.get(['count'])).value - writes, writes > 0];
    });
    try {
      for (const group of order) {
        for (const node of cluster.group(group).nodes) {
          node.process.signal('SIGTERM');
          await node.process.exited;
          await cluster.restart(group);
          await cluster.group(group).waitForCatchUp(node);
        }
        // Each database moves while the groups run different releases, and again afterwards.
        for (const name of order)
          await cluster.move(
            `of-${name}`,
            order.find((other) => other !== name),
          );
        for (const name of order) await cluster.move(`of-${name}`, name);
      }
      for (const group of order) await awaitVersion(cluster, group);
    } finally {
      stopping.abort();
      await Promise.allSettled(writers);
    }
    expect(failures).toEqual([]);
    expect(await Promise.all(writers)).toEqual(order.map(() => [0, true]));
  },
);
