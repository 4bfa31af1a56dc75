/** `/metrics` of a node in this process. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SystemClock } from '../../../base/system.ts';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../client/core/admin/catalog-client.ts';
import { openKv } from '../../../client/index.ts';
import { scrape, seriesOf } from '../../node/metrics/exposition.ts';
import { stringKey, TestClient } from '../../support/cluster/cluster-client.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { dataHeadersOf, post } from '../../support/net/connect-requests.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { SingleNode } from '../single-node.ts';

const directory = mkdtempSync(join(tmpdir(), 'kvorum-monitoring-'));
const metricsTokenFile = join(directory, 'token');
const token = 'secret-for-metrics';
const appToken = 'secret-of-the-app';
let single: SingleNode;
let url = '';

beforeAll(async () => {
  writeFileSync(metricsTokenFile, token);
  single = await SingleNode.start({
    metricsTokenFile,
    metricsTokenHashes: [hashOf(token)],
    tokenHashes: [hashOf(appToken)],
    isLocalCluster: true,
  });
  url = `http://127.0.0.1:${single.config.http.port}`;
  await waitFor('the token', async () => await dataHeadersOf(url, appToken));
});
afterAll(async () => {
  await single[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

/** Returns how much each series grew during `work`. */
async function growthOf(work: () => Promise<unknown>) {
  const before = seriesOf(await scrape(url, token));
  await work();
  const after = Object.entries(seriesOf(await scrape(url, token)));
  return Object.fromEntries(after.map(([name, value]) => [name, value - (before[name] ?? 0)]));
}

function counted(operation: string, kind: string, count: number) {
  const labels = `{operation="${operation}",kind="${kind}"}`;
  return {
    [`kvorum_requests_total${labels}`]: count,
    [`kvorum_request_duration_seconds_count${labels}`]: count,
  };
}

test('unary and streamed gRPC calls count once, with their errors and how they read', async () => {
  const client = new TestClient(single.endpoint);
  const growth = await growthOf(async () => {
    await client.set('key', 'value');
    await client.getText('key');
    await client.get([stringKey('key')], { eventual: true });
    await client.get([new Uint8Array(5000)]);
    await client.list({ start: stringKey('a'), end: stringKey('z'), limit: 10, reverse: false });
  });
  client.close();
  expect(growth).toMatchObject({
    ...counted('atomic', 'write', 1),
    ...counted('get', 'read', 3),
    ...counted('list', 'read', 1),
    'kvorum_request_errors_total{operation="get",kind="read",code="LIMIT_EXCEEDED"}': 1,
    'kvorum_reads_served_total{path="lease"}': 2,
    'kvorum_reads_served_total{path="eventual"}': 1,
  });
  for (const stage of ['wal_fsync', 'raft_commit', 'raft_apply']) {
    expect(growth[`kvorum_${stage}_duration_seconds_count`]).toBeGreaterThan(0);
  }
});

test.each([
  ['the pipeline stream', () => ({ endpoints: [single.endpoint] })],
  ['gRPC-Web', () => ({ endpoints: [url], token: appToken })],
])('requests over %s count, and leave no key, value or token', async (_, target) => {
  const kv = await openKv(target());
  const growth = await growthOf(async () => {
    await kv.set(['secret-key'], 'secret-value');
    for (let count = 0; count < 5; count += 1) await kv.get(['secret-key']);
    await kv
      .atomic()
      .sum(['secret-key'], 1n)
      .commit()
      .catch(() => undefined);
  });
  kv.close();
  expect(growth).toMatchObject({
    ...counted('atomic', 'write', 2),
    ...counted('get', 'read', 5),
    'kvorum_request_errors_total{operation="atomic",kind="write",code="MUTATION_REJECTED"}': 1,
  });
  expect(await scrape(url, token)).not.toContain('secret');
});

test('KV Connect requests count, also those that are rejected unread', async () => {
  const growth = await growthOf(async () => {
    const headers = await dataHeadersOf(url, appToken);
    await post(`${url}/v2/snapshot_read`, '', headers);
    await post(`${url}/v2/snapshot_read`, Uint8Array.of(0xff), headers);
    await post(`${url}/v2/atomic_write`, '', headers);
    await post(`${url}/v2/atomic_write`, '', { ...headers, authorization: 'Bearer wrong' });
  });
  expect(growth).toMatchObject({
    ...counted('metadata', 'other', 1),
    ...counted('snapshot_read', 'read', 2),
    ...counted('atomic_write', 'write', 1),
    'kvorum_request_errors_total{operation="snapshot_read",kind="read",code="INVALID_REQUEST"}': 1,
    'kvorum_request_errors_total{operation="unknown",kind="other",code="UNAUTHENTICATED"}': 1,
  });
});

test('an open watch is a watcher', async () => {
  const kv = await openKv({ endpoints: [single.endpoint] });
  const reader = kv.watch([['key']]).getReader();
  expect(await growthOf(async () => await reader.read())).toMatchObject({
    'kvorum_watchers{type="keys"}': 1,
  });
  await reader.cancel();
  kv.close();
});

function connect(secret?: string): AdminClient {
  const options = { endpoints: [single.endpoint], timeoutMs: 5000 };
  const clock = new SystemClock();
  return new AdminClient({ ...options, ...(secret && { token: secret }) }, { clock });
}

test('only the metrics token and admin tokens scrape, and a database may be named metrics', async () => {
  await expect(fetch(`${url}/metrics`)).resolves.toMatchObject({ status: 401 });
  await expect(scrape(url, 'mistyped')).rejects.toThrow(/^401 .*metrics-token-file/);
  await expect(scrape(url, appToken)).rejects.toThrow(/^403 .*metrics-token-file/);
  await expect(dataHeadersOf(url, token)).rejects.toThrow(/^401/);

  const adminToken = 'secret-of-the-admin';
  const [open, admin] = [connect(), connect(adminToken)];
  await new CatalogClient(open).createDatabase({ name: 'metrics', id: uuidOf(1) });
  const created = { id: tokenIdOf(1), hash: hashOf(adminToken), database: undefined, label: '' };
  await new CatalogClient(open).createToken({ ...created, tokenKind: 'admin' });
  expect(await scrape(url, adminToken)).toContain('kvorum_raft_term');
  const opened = await post(`${url}/metrics`, '{"supportedVersions":[3]}', {
    authorization: `Bearer ${adminToken}`,
    'content-type': 'application/json',
  });
  expect(opened.body.toString()).toContain(uuidOf(1));

  await new CatalogClient(admin).revokeToken(tokenIdOf(1));
  await expect(scrape(url, adminToken)).rejects.toThrow(/^401/);
  open.close();
  admin.close();
});

test('a changed token file replaces the metrics token', async () => {
  writeFileSync(metricsTokenFile, 'the-next-token\n');
  await waitFor('the new token to work', async () => await scrape(url, 'the-next-token'));
  await expect(scrape(url, token)).rejects.toThrow(/^401/);
});
