/** Import records on real nodes. */
import { expect, onTestFinished, test } from 'vitest';
import { kvMethods } from '../../../api/index.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { SystemClock } from '../../../base/system.ts';
import { openKv } from '../../../client/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { hashOf } from '../../support/rpc/catalog-fixture.ts';

const hasThreads = process.platform === 'linux';

function connect(endpoint, token) {
  const options = { endpoints: [endpoint], token, timeoutMs: 30_000 };
  const client = new KvorumClient(options, { clock: new SystemClock() });
  onTestFinished(() => client.close());
  return {
    set: (id, text) => client.call(kvMethods.SetImportRecord, { id, record: Buffer.from(text) }),
    get: async (id) =>
      Buffer.from((await client.call(kvMethods.GetImportRecord, { id })).record).toString(),
  };
}

const errorOf = (call) => call.catch(({ code, message }) => `${code} ${message}`);

test('a record is set and read on every route, stays out of the keys, and moves', async () => {
  await using cluster = await GroupCluster.start(2, {
    sizes: { g1: 3 },
    groupOptions: { g2: hasThreads ? ['--client-threads=2'] : [] },
  });
  const { token } = await cluster.createDatabase('shop', 'g1');
  const relay = cluster.node('g2');
  const routes = cluster.nodes.flatMap(({ endpoint, httpUrl }) => [endpoint, `${httpUrl}/v2`]);
  const clients = routes.map((route) => connect(route, token));
  const [client] = clients;
  expect(await client.get('all')).toBe('');
  for (const [at, each] of clients.entries()) {
    await each.set('all', `pass ${at}`);
    expect(await clients.at(at - 2).get('all')).toBe(`pass ${at}`);
  }
  await using kv = await openKv({ endpoints: [relay.endpoint], token });
  expect(await kv.list({ prefix: [] }).next()).toMatchObject({ done: true });

  const [id, record] = ['i'.repeat(64), 'r'.repeat(1024)];
  await client.set(id, record);
  await cluster.move('shop', 'g2');
  expect([await client.get('all'), await clients.at(-1).get(id)]).toEqual(['pass 7', record]);
  await clients.at(-1).set(id, '');
  expect(await client.get(id)).toBe('');

  for (const bad of ['', `${id}i`, 'é'])
    for (const call of [client.get, client.set])
      expect(await errorOf(call(bad, 'x'))).toMatch(/^INVALID_REQUEST .*1 to 64 ASCII characters/);
  expect(await errorOf(client.set(id, `${record}r`))).toMatch(/^INVALID_REQUEST .*1025 bytes/);

  const withToken = async (digit, grant) => {
    const named = { id: digit.repeat(16), hash: hashOf(digit), database: 'shop', label: '' };
    await cluster.client().catalog.createToken({ ...named, ...grant });
    return connect(relay.endpoint, digit);
  };
  const scope = { prefixes: [encodeKey(['users'])], expiresMs: 0 };
  const narrowed = await withToken('1', { tokenKind: 'full', scope });
  const reader = await withToken('2', { tokenKind: 'readOnly' });
  expect(await reader.get('all')).toBe('pass 7');
  for (const call of [narrowed.get, narrowed.set, reader.set])
    expect(await errorOf(call('all', 'x'))).toMatch(/^PERMISSION_DENIED /);
});
