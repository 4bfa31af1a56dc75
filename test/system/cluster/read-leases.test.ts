/** An unmodified Deno program reads from a follower that holds a read lease. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { AdminClient } from '../../../client/core/index.ts';
import { openKv } from '../../../client/index.ts';
import { InteractiveClient } from '../clients/dialogue/interactive-client.ts';
import { scrape, seriesOf } from '../../node/metrics/exposition.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';

const metricsToken = 'the-token-for-metrics';

test("Deno's reads on a lease holder see every acknowledged write, and need no leader's help", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-read-leases-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const tokenFile = join(directory, 'token');
  writeFileSync(tokenFile, metricsToken, { mode: 0o600 });
  const nodeOptions = ['--election-timeout', '2s', '--metrics-token-file', tokenFile];
  await using cluster = await startKvCluster({ nodeOptions });
  const endpoints = cluster.nodes.map(({ endpoint }) => endpoint);
  const admin = new AdminClient({ endpoints, timeoutMs: 20_000 }, { clock: systemClock });
  const kv = await openKv(endpoints);
  onTestFinished(() => {
    admin.close();
    kv.close();
  });
  const placement = { readLeaseRegions: ['default'] };
  await waitFor('read leases to be on', async () => await admin.setPlacement(placement), 60_000);

  let written = 0;
  // An election or a stall may end the lease. The values must be right even then; only the counts start again.
  for (let attempt = 1; ; attempt += 1) {
    const node = await cluster.waitForFollower();
    const metrics = async () => seriesOf(await scrape(node.httpUrl, metricsToken));
    await using deno = new InteractiveClient('deno', { path: node.httpUrl, token: clusterToken });
    await deno.send({ kind: 'get', key: 'other' });
    const before = await waitFor('the node to hold a read lease, or to lead', async () => {
      const series = await metrics();
      const leads = series['kvorum_raft_role{role="leader"}'] === 1;
      return series['kvorum_read_lease_held'] === 1 || leads ? series : undefined;
    });
    for (let round = 0; round < 20; round += 1) {
      const value = String((written += 1));
      const { versionstamp } = await kv.set(['hot'], value);
      expect(await deno.send({ kind: 'get', key: 'hot' })).toEqual({ value, versionstamp });
      const writing = kv.set(['hot'], 'in flight');
      expect(await deno.send({ kind: 'get', key: 'other' })).toMatchObject({ value: null });
      await writing;
    }
    const after = await metrics();
    const served = (path: string) => {
      const name = `kvorum_reads_served_total{path="${path}"}`;
      return (after[name] ?? Number.NaN) - (before[name] ?? Number.NaN);
    };
    if (served('read_index') + served('lease') > 0 && attempt < 5) continue;
    expect(served('read_lease') + served('read_lease_waited')).toBe(40);
    expect(served('read_lease')).toBeGreaterThanOrEqual(20);
    return;
  }
});
