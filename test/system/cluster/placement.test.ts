/** Tests regions in a real cluster: from the settings to the membership, and on to the leader's place. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AdminClient } from '../../../client/core/index.ts';
import { TestCluster, waitFor } from '../../support/cluster/cluster-process.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { decodeStatusResponse, encodeStatusRequest } from '../../../api/index.ts';

const eventually = async (what: string, check: () => Promise<unknown>): Promise<void> => {
  await waitFor(what, async () => await check().then(() => true), 60_000, 100);
};

test('regions reach the membership, follow a restart, and attract the leader', async () => {
  await using cluster = await TestCluster.start(1);
  const first = cluster.node('n1');
  const config = join(cluster.directory, 'config.yaml');
  const second = await cluster.prepareJoining('n2', first, ['--config', config]);
  const admin = new AdminClient(
    { endpoints: [first.endpoint, second.endpoint], timeoutMs: 20_000 },
    { clock: systemClock },
  );
  onTestFinished(() => admin.close());
  const member = async (name: string) =>
    (await admin.members()).members.find((one) => one.name === name);

  writeFileSync(config, 'region: EU\nzone: eu-1a\n');
  second.start();
  await eventually('n2 to vote in its region', async () => {
    expect(await member('n2')).toMatchObject({ standing: 'voter', region: 'eu', zone: 'eu-1a' });
  });
  expect(await member('n1')).not.toHaveProperty('region');
  await eventually('a round trip', async () => {
    const path = '/kvorum.admin.v1.Admin/Status';
    const status = decodeStatusResponse(await admin.call(path, encodeStatusRequest(), () => false));
    expect(status.members.find(({ id }) => id !== status.nodeId)?.roundTripMs).toBeGreaterThan(0);
  });

  await expect(admin.setPlacement({ leaderRegions: ['asia'] })).rejects.toThrow(
    'the regions are default, eu',
  );
  const placement = { leaderRegions: ['eu'], readLeaseRegions: [] };
  await eventually('the placement', async () => {
    expect(await admin.setPlacement({ leaderRegions: ['eu'] })).toMatchObject({ placement });
  });
  await eventually('n2 to lead', async () => {
    expect((await second.status()).role).toBe('ROLE_LEADER');
  });

  await second.kill();
  writeFileSync(config, 'region: asia\n');
  second.start();
  await eventually('the new region', async () => {
    expect(await member('n2')).toMatchObject({ region: 'asia' });
  });
  expect(await member('n2')).not.toHaveProperty('zone');
  expect((await admin.members()).membership.placement).toEqual(placement);
});
