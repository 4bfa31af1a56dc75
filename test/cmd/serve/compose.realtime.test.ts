import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openNode } from '../../../cmd/serve/compose.ts';
import { SystemClock } from '../../../base/system.ts';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../client/core/admin/catalog-client.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import type { ListPage } from '../../../client/core/codec/kv-codec.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { hashOf, tokenIdOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { framed, RawClient } from '../../support/rpc/raw-client.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import { seededRandom } from '../../support/seeded-random.ts';
import { captureLog, QuickStartClock, SingleNode, singleNodeConfig } from '../single-node.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

const value = { encoding: 'bytes', bytes: Buffer.from('v') } as const;

function depsOf(): Parameters<typeof openNode>[1] {
  return {
    clock: new QuickStartClock(),
    random: seededRandom(2),
    logger: captureLog().logger,
    onFatal: (error) => {
      throw error;
    },
    signal: new AbortController().signal,
  };
}

test('a node bootstraps a cluster of one, serves it, and keeps its data across a restart', async () => {
  await using single = await SingleNode.start();
  const clock = new SystemClock();
  const client = new KvorumClient({ endpoints: [single.endpoint], timeoutMs: 5_000 }, { clock });
  const key = encodeKey(['k']);
  const write = { checks: [], mutations: [{ kind: 'set', key, value }] } as const;
  expect(await client.atomic(write)).toMatchObject({ kind: 'committed' });
  const before = single.node.status();
  expect(before).toMatchObject({ name: 'n1', role: 'leader', members: [{ name: 'n1' }] });
  await single.restart();
  const [entry] = await client.get([key]);
  expect(Buffer.from(entry?.value?.bytes ?? []).toString()).toBe('v');
  const { clusterId, nodeId } = single.node.status();
  expect({ clusterId, nodeId }).toEqual({ clusterId: before.clusterId, nodeId: before.nodeId });
  client.close();
});

test('a node responds the same when grpc-js serves its gRPC port', async () => {
  await using single = await SingleNode.start({ grpcServer: 'library' });
  const client = new KvorumClient(
    { endpoints: [single.endpoint], timeoutMs: 5_000 },
    { clock: new SystemClock() },
  );
  const key = encodeKey(['k']);
  const write = { checks: [], mutations: [{ kind: 'set', key, value }] } as const;
  expect(await client.atomic(write)).toMatchObject({ kind: 'committed' });
  expect(await client.get([key])).toMatchObject([{ value: { bytes: value.bytes } }]);
  client.close();
  using raw = new RawClient(single.config.grpc.port);
  const stream = raw.open('/kvorum.kv.v1.KV/Get');
  stream.end(framed(new Uint8Array()));
  // Only grpc-js advertises these encodings.
  const [head] = (await once(stream, 'response')) as [Record<string, string>];
  expect(head['grpc-accept-encoding']).toBe('identity,deflate,gzip');
});

test('a node that cannot listen leaves nothing open: the next start on the same data succeeds', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-compose-'));
  const config = await singleNodeConfig(directory);
  const other = createServer();
  await new Promise<void>((resolve) => {
    other.listen(config.grpc.port, config.grpc.host, resolve);
  });
  await expect(openNode(config, depsOf())).rejects.toThrow('EADDRINUSE');
  await new Promise<void>((resolve) => {
    other.close(() => {
      resolve();
    });
  });
  const node = await openNode(config, depsOf());
  await node.close();
  await node.close();
  rmSync(directory, { recursive: true });
});

test('a node with a marker bootstraps only once, and one with --bootstrap false never', async () => {
  const root = mkdtempSync(join(tmpdir(), 'kvorum-compose-'));
  const bootstrapMarker = join(root, 'host/bootstrapped');
  const config = { ...(await singleNodeConfig(join(root, 'volume'))), bootstrapMarker };
  const banned = { ...config, mayBootstrap: false };
  await expect(openNode(banned, depsOf())).rejects.toThrow('--bootstrap true');
  await (await openNode(config, depsOf())).close();
  const empty = { ...config, dataDirectory: join(root, 'empty') };
  await expect(openNode(empty, depsOf())).rejects.toThrow(`delete ${bootstrapMarker}`);
  await (await openNode(banned, depsOf())).close();
  rmSync(root, { recursive: true });
});

test('the HTTP port reports readiness, serves KV Connect, and closes with the node', async () => {
  await using single = await SingleNode.start();
  const { host, port } = single.config.http;
  const request = async (path: string): Promise<readonly [number, string]> => {
    const response = await fetch(`http://${host}:${port}${path}`);
    return [response.status, await response.text()];
  };
  expect(await request('/livez')).toEqual([200, 'ok\n']);
  expect(await request('/readyz')).toEqual([200, 'ok\n']);
  expect(await request('/')).toEqual([405, '']);
  expect(await request('/other')).toEqual([404, 'Resource not found.']);
  await single.node.close();
  await expect(request('/livez')).rejects.toThrow('fetch failed');
});

test('an HTTP port that is taken keeps the node from starting', async () => {
  await using single = await SingleNode.start();
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-compose-'));
  const config = { ...(await singleNodeConfig(directory)), http: single.config.http };
  await expect(openNode(config, depsOf())).rejects.toThrow('EADDRINUSE');
  rmSync(directory, { recursive: true });
});

test('a data directory of a node with another name is rejected', async () => {
  await using single = await SingleNode.start();
  await single.node.close();
  const renamed = { ...single.config, name: 'n2' };
  await expect(openNode(renamed, depsOf())).rejects.toMatchObject({ code: 'WRONG_OWNER' });
});

test('no call sees anything of another database, and no session writes into one', async () => {
  await using single = await SingleNode.start();
  const clock = new SystemClock();
  const shared = { endpoints: [single.endpoint], timeoutMs: 5_000 };
  const admin = new AdminClient(shared, { clock });
  const catalog = new CatalogClient(admin);
  await catalog.createDatabase({ name: 'a', id: uuidOf(1) });
  await catalog.createDatabase({ name: 'b', id: uuidOf(2) });
  const [one, other] = ['a', 'b'].map(
    (database) => new KvorumClient({ ...shared, database }, { clock }),
  );
  const plain = new KvorumClient(shared, { clock });
  if (one === undefined || other === undefined) throw new Error('two clients were expected');
  const key = encodeKey(['k']);
  const set = { checks: [], mutations: [{ kind: 'set', key, value }] } as const;
  const isThere = async (client: KvorumClient): Promise<readonly boolean[]> => {
    const [strong] = await client.get([key]);
    const [eventual] = await client.get([key], { consistency: 'eventual' });
    const pages: ListPage[] = [];
    const selector = { prefix: new Uint8Array(), reverse: false, keysOnly: false };
    for await (const page of client.list(selector)) pages.push(page);
    return [
      strong?.versionstamp !== undefined,
      eventual?.versionstamp !== undefined,
      pages.some(({ entries }) => entries.length > 0),
    ];
  };

  expect(await one.atomic(set)).toMatchObject({ kind: 'committed' });
  expect(await isThere(one)).toEqual([true, true, true]);
  for (const client of [other, plain]) expect(await isThere(client)).toEqual([false, false, false]);
  // In the other database a check sees no entry, and a delete does not affect this one.
  const ifAbsent = { ...set, checks: [{ key, versionstamp: undefined }] };
  expect(await one.atomic(ifAbsent)).toMatchObject({ kind: 'conflict' });
  expect(await other.atomic(ifAbsent)).toMatchObject({ kind: 'committed' });
  await other.atomic({ checks: [], mutations: [{ kind: 'delete', key }] });
  expect(await isThere(one)).toEqual([true, true, true]);
  expect(await isThere(other)).toEqual([false, false, false]);

  const session = await one.openSession(10_000);
  expect(await session.atomic(set, {})).toMatchObject({ kind: 'committed' });
  await catalog.createToken({
    id: tokenIdOf(1),
    hash: hashOf('reads-a'),
    tokenKind: 'readOnly',
    database: 'a',
    label: '',
  });
  const reader = new KvorumClient({ ...shared, token: 'reads-a' }, { clock });
  expect(await isThere(reader)).toEqual([true, true, true]);
  const refusals = [reader.atomic(set), reader.openSession(10_000)].map(
    async (call) => await call.catch((error: unknown) => error),
  );
  for (const refusal of await Promise.all(refusals)) {
    expect(refusal).toBeInstanceOf(KvorumCallError);
    expect(refusal).toMatchObject({ code: 'PERMISSION_DENIED', outcome: 'not-applied' });
  }
  await catalog.dropDatabase(uuidOf(1));
  await expect(reader.get([key])).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  await expect(one.get([key])).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' });
  await catalog.createDatabase({ name: 'a', id: uuidOf(3) });
  expect(await isThere(one)).toEqual([false, false, false]);
  await session.close({}).catch(() => undefined);
  for (const client of [one, other, plain, reader]) client.close();
  admin.close();
});

test('a node creates its configured token for the default database', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'kvorum-compose-'));
  const config = await singleNodeConfig(directory);
  const clock = new SystemClock();
  const node = await openNode(
    { ...config, tokenHashes: [hashOf('of-the-file')], isLocalCluster: true },
    depsOf(),
  );
  const endpoint = `${config.grpc.host}:${config.grpc.port}`;
  const admin = new AdminClient({ endpoints: [endpoint], timeoutMs: 10_000 }, { clock });
  const tokens = await waitFor('the token', async () => {
    const found = await new CatalogClient(admin).tokens();
    return found.length > 0 ? found : undefined;
  });
  expect(tokens).toMatchObject([{ kind: 'full', database: 'default' }]);
  admin.close();
  await node.close();
  rmSync(directory, { recursive: true });
});
