/** One user does not harm the others (U-4). The database is in g1, and g2 relays. */
import { serialize } from 'node:v8';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web/open-kv.ts';
import { AtomicWrite } from '../../../protos/gen/datapath.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { hashOf } from '../../support/rpc/catalog-fixture.ts';

let cluster: GroupCluster;
let userCount = 0;

beforeAll(async () => {
  cluster = await GroupCluster.start(2);
});
afterAll(async () => await cluster.close());

describe.each(['g1', 'g2'])('through %s', (group) => {
  const database = `shop-${group}`;
  let [backend, databaseId, url, endpoint] = ['', '', '', ''];

  beforeAll(async () => {
    ({ token: backend } = await cluster.createDatabase(database, 'g1'));
    ({ httpUrl: url, endpoint } = cluster.node(group));
    const databases = await cluster.client().catalog.databases();
    databaseId = databases.find(({ name }) => name === database)?.id ?? '';
  });

  async function newUser(): Promise<string> {
    const id = String((userCount += 1)).padStart(16, '0');
    const prefixes = [encodeKey(['k'])];
    await cluster.client().catalog.createToken({
      id,
      hash: hashOf(id),
      tokenKind: 'full',
      database,
      label: '',
      scope: { prefixes, expiresMs: 0 },
    });
    return id;
  }

  async function send(
    token: string,
    method: string,
    path: string,
    body?: string | Uint8Array,
  ): Promise<string> {
    const headers = {
      authorization: `Bearer ${token}`,
      'x-denokv-version': '3',
      'x-denokv-database-id': databaseId,
    };
    const response = await fetch(`${url}/v2/${path}`, { method, headers, ...(body && { body }) });
    return `${response.status} ${await response.text()}`;
  }

  const connectWrite = async (token: string, key: string, data: Uint8Array, kind: number) => {
    const mutation = {
      key: encodeKey(['k', key]),
      kind,
      value: { data, encoding: 1 },
    };
    return await send(
      token,
      'POST',
      'atomic_write',
      AtomicWrite.encode({ mutations: [mutation] }).finish(),
    );
  };

  test('every front end refuses an entry that others cannot read, except from the backend', async () => {
    const token = await newUser();
    const refusal = /^400 .*every client can read/;
    const sparse = Object.assign([], { 130_000: 1 });
    const $v8 = serialize(sparse).toString('hex');
    expect(await send(token, 'PUT', 'json/keys/k/a', JSON.stringify({ $v8 }))).toMatch(refusal);
    for (const type of [1, 9] as const)
      expect(await connectWrite(token, 'a', Buffer.from('{}'), type)).toMatch(refusal);
    expect(await connectWrite(token, 'a'.repeat(2022), Buffer.of(0xff, 15, 0x30), 9)).toMatch(
      /^400 .*versionstamp/,
    );
    using main = await openKv({ endpoints: [endpoint], token });
    using web = await openWebKv({ endpoints: url, token });
    for (const kv of [main, web]) {
      await expect(kv.set(['k', 'a'], sparse)).rejects.toThrow('every client can read');
      await kv.set(['k', 'a'], {
        data: Buffer.of(1),
        error: new Error('late', { cause: new Map() }),
      });
    }
    expect(await connectWrite(backend, 'raw', Buffer.from('{}'), 1)).toMatch(/^200/);
  });

  test('beside a user with all the watched keys that one may have, others can watch', async () => {
    const token = await newUser();
    using kv = await openKv({ endpoints: [endpoint], token });
    const keys = Array.from({ length: 1000 }, (_, row) => ['k', row]);
    for (let count = 0; count < 64; count += 1) await kv.watch(keys).getReader().read();
    expect(await send(token, 'HEAD', 'json/watch/k/1')).toMatch(/^503/);
    for (const other of [await newUser(), backend])
      expect(await send(other, 'HEAD', 'json/watch/k/1')).toMatch(/^200/);
  });

  test('only the user waits for what a get, a list, a stream or a write has cost', async () => {
    using own = await openKv({ endpoints: [endpoint], token: backend });
    const prefix = ['k', 'rows'];
    const keys = Array.from({ length: 200 }, (_, row) => [...prefix, row]);
    const fill = (kv: typeof own) =>
      keys.reduce((write, key) => write.set(key, 1), kv.atomic()).commit();
    await fill(own);
    await own.set(['k', 'a'], 1);
    await cluster
      .client()
      .catalog.setQuota(databaseId, { readsPerSecond: 10, writesPerSecond: 10 });
    const uses: [string, (kv: typeof own) => Promise<unknown>][] = [
      ['GET', (kv) => kv.getMany(keys)],
      ['GET', (kv) => kv.list({ prefix }, { batchSize: 200 }).next()],
      ['GET', (kv) => kv.watch(keys).getReader().read()],
      ['GET', (kv) => kv.watchList({ prefix }).getReader().read()],
      ['DELETE', fill],
    ];
    for (const [method, use] of uses) {
      const token = await newUser();
      using kv = await openKv({ endpoints: [endpoint], token });
      await use(kv);
      expect(await send(token, method, 'json/keys/k/a')).toMatch(/^429 .*this user/);
      for (const other of [await newUser(), backend])
        expect(await send(other, method, 'json/keys/k/a')).toMatch(/^200/);
    }
  });
});
