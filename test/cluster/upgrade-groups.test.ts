/** Groups of release 0.3.0 are upgraded one after another, and then the first is put back from a copy. */
import { cpSync, rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { SystemClock } from '../../base/system.ts';
import { ClusterClient } from '../../client/core/index.ts';
import { openKv } from '../../client/index.ts';
import { TestProcess, waitFor } from '../support/cluster/cluster-process.ts';
import { GroupCluster } from '../support/cluster/group-cluster.ts';
import { loadReleasedBuild } from '../support/cluster/released-build.ts';

const publicKey = JSON.stringify({ kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) });

test(
  'groups of two releases work together, and an old copy of the first loses no database',
  { timeout: 300_000 },
  async () => {
    const { program } = await loadReleasedBuild('0.3.0');
    await using cluster = await GroupCluster.start(3, { program });
    const first = cluster.node('g1');
    const open = (database) => openKv({ endpoints: [first.endpoint], database, timeoutMs: 30_000 });
    const upgrade = async (group) => {
      await cluster.kill(group);
      await cluster.restart(group);
      await waitFor(
        'version 4',
        async () =>
          (await cluster.client(group).status(cluster.node(group).endpoint)).clusterVersion === 4 ||
          undefined,
      );
    };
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
    await upgrade('g2');
    await create('early', 'g3', 'g2');
    await expect(keysOf('default', 'g1').list()).rejects.toMatchObject({
      code: 'UPGRADE_REQUIRED',
    });
    await expect(keysOf('early').add({ publicKey })).rejects.toMatchObject({
      code: 'UPGRADE_REQUIRED',
    });
    await cluster.kill('g1');
    cpSync(first.dataDirectory, `${first.dataDirectory}-copy`, { recursive: true });
    await upgrade('g1');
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
