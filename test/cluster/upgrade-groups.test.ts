/** Groups of the releases that have them are upgraded one after another. */
import { cpSync, rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { latestClusterVersion } from '../../api/model/index.ts';
import { SystemClock } from '../../base/system.ts';
import { ClusterClient } from '../../client/core/index.ts';
import { openKv } from '../../client/index.ts';
import { openKv as openWebKv } from '../../client/web.ts';
import { TestProcess, waitFor } from '../support/cluster/cluster-process.ts';
import { GroupCluster } from '../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../support/cluster/released-build.ts';

const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });

async function upgrade(cluster, group, version = latestClusterVersion) {
  await cluster.kill(group);
  await cluster.restart(group);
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
    const { program } = await loadReleasedBuild('0.3.0');
    await using cluster = await GroupCluster.start(3, { program });
    const first = cluster.node('g1');
    const open = (database) => openKv({ endpoints: [first.endpoint], database, timeoutMs: 30_000 });
    const create = async (name, from, to) => {
      await cluster.createDatabase(name, from);
      await using kv = await open(name);
      await kv.set(['name'], name);
      await cluster.move(name, to);
    };
    const keysOf = (database, group = 'g2') => {
      const options = { endpoints: [cluster.node(group).endpoint], database, timeoutMs: 30_000 };
      const client = new ClusterClient(options, { clock: new SystemClock() });
      onTestFinished(() => client.close());
      return client.signingKeys;
    };
    await upgrade(cluster, 'g2', 3);
    await create('early', 'g3', 'g2');
    await expect(keysOf('default', 'g1').list()).rejects.toMatchObject({
      code: 'UPGRADE_REQUIRED',
    });
    await expect(keysOf('early').add({ publicKey })).rejects.toMatchObject({
      code: 'UPGRADE_REQUIRED',
    });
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

test.for(['0.3.0', '0.4.0'])(
  'a group of %s relays bounds, refuses them as the owner, and reads their stored results',
  { timeout: 300_000 },
  async (version) => {
    const { program } = await loadReleasedBuild(version);
    await using cluster = await GroupCluster.start(2, { program });
    await upgrade(cluster, 'g1');
    const { token } = await cluster.createDatabase('shop', 'g1');
    const increment = async (query, idempotencyKey) => {
      const response = await fetch(
        `${cluster.node('g1').httpUrl}/v2/json/increment/seats${query}`,
        {
          method: 'POST',
          headers: { authorization: `Bearer ${token}`, 'idempotency-key': idempotencyKey },
        },
      );
      return (await response.json()).error;
    };
    await using web = await openWebKv({
      endpoints: [cluster.node('g2').httpUrl],
      token,
      timeoutMs: 30_000,
    });
    expect(await web.increment(['seats'], 1, { max: 1 })).toMatchObject({ value: 1 });
    expect(await web.increment(['seats'], 1, { max: 1 })).toBeNull();
    expect(await increment('?max=1', 'first')).toMatchObject({ outOfBounds: [0] });

    await cluster.move('shop', 'g2');
    await expect(web.increment(['seats'], 1, { max: 1 })).rejects.toMatchObject({
      code: 'UPGRADE_REQUIRED',
    });
    expect(await increment('?max=1', 'second')).toMatchObject({
      code: 'UPGRADE_REQUIRED',
      message: expect.stringContaining('group g2'),
    });
    expect(await increment('', 'first')).toMatchObject({ code: 'IDEMPOTENCY_KEY_REUSED' });

    await upgrade(cluster, 'g2');
    expect(await web.increment(['seats'], -1, { min: 0 })).toMatchObject({ value: 0 });
    expect(await increment('?max=1', 'first')).toMatchObject({ outOfBounds: [0] });
  },
);
