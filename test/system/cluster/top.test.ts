/** `kvorum top` on real nodes: every front end, forwarded and relayed calls, client threads, and a dead node. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web.ts';
import { encodeKeyPath } from '../../../rpc/codec/json-codec.ts';
import { FakeIo } from '../../cmd/fake-io.ts';
import { runCommand } from '../../cmd/run-command.ts';
import { setOf } from '../../rpc/kvconnect/connect-client.ts';
import { encodeWrite } from '../../rpc/kvconnect/datapath-reference.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';

let cluster: GroupCluster;
let shop: { id: string; token: string };

beforeAll(async () => {
  const groupOptions = { g2: ['--client-threads', '1'] };
  cluster = await GroupCluster.start(2, { sizes: { g2: 2 }, groupOptions });
  shop = await cluster.createDatabase('shop', 'g2');
});
afterAll(async () => await cluster.close());

async function top(token: string | undefined) {
  const io = new FakeIo();
  io.environment = { KVORUM_ENDPOINT: cluster.node('g1').endpoint, DENO_KV_ACCESS_TOKEN: token };
  const { code, stdout } = await runCommand(['top', '--json', '--interval', '100ms'], { io });
  return { code, ...JSON.parse(stdout) };
}

/** Returns a function that writes one key through each front end of the node. */
async function connect({ endpoint, httpUrl }, stack: AsyncDisposableStack) {
  const { token, id } = shop;
  const main = stack.use(await openKv({ endpoints: [endpoint], token }));
  const web = stack.use(await openWebKv(httpUrl, { token }));
  const grpc = cluster.client().at([endpoint]).forDatabase('shop');
  const send = async (method: string, path: string, body, more = {}) => {
    const headers = { authorization: `Bearer ${token}`, ...more };
    const response = await fetch(`${httpUrl}/v2/${path}`, { method, body, headers });
    expect([response.status, await response.text()]).toEqual([200, expect.any(String)]);
  };
  const value = { encoding: 'bytes', bytes: Uint8Array.of(1) };
  const write = encodeWrite({ mutations: [setOf(encodeKey(['deno', 1]), value.bytes)] });
  const mutations = [{ kind: 'set', key: encodeKey(['grpc', 1]), value }];
  return async () => {
    await main.set(['main', 1], 1);
    await Array.fromAsync(main.list({ prefix: ['main'] }));
    await web.set(['web', 1], 1);
    await grpc.atomic({ checks: [], mutations });
    await send('PUT', 'json/keys/json/1', '1');
    await send('POST', 'atomic_write', write, {
      'x-denokv-version': '3',
      'x-denokv-database-id': id,
    });
  };
}

test('each call counts once, whichever front end and node it enters', async () => {
  await using stack = new AsyncDisposableStack();
  const uses = await Promise.all(cluster.nodes.map(async (node) => await connect(node, stack)));
  const useAll = async () => await Promise.all(uses.map(async (use) => await use()));
  await useAll();
  const { admin } = cluster.client();
  const sampleAll = async (durationMs: number) =>
    await Promise.all(
      cluster.nodes.map(
        async ({ endpoint }) => await admin.sampleTraffic(endpoint, { durationMs, prefix: [] }),
      ),
    );
  await sampleAll(0);
  const sampling = sampleAll(8000);
  // A later call on each connection shows that the samples have begun.
  await sampleAll(0);
  await useAll();
  const calls = {};
  for (const row of (await sampling).flatMap(({ rows }) => rows)) {
    const name = `${row.database} ${row.operation} ${encodeKeyPath(row.part)}`;
    calls[name] = (calls[name] ?? 0) + row.millicalls / 1000;
  }
  expect(calls).toEqual({
    'shop write main': 3,
    'shop list main': 3,
    'shop write web': 3,
    'shop write grpc': 3,
    'shop write json': 3,
    'shop write deno': 3,
  });
});

test('the command finds the nodes of all groups, or of the database, and names a dead one', async () => {
  expect(await top(undefined)).toMatchObject({ code: 0, nodeCount: 3, missing: [] });
  expect(await top(shop.token)).toMatchObject({ code: 0, nodeCount: 2, missing: [] });
  const dead = cluster.node('g2', 'n2');
  await dead.kill();
  const missing = [{ name: 'n2', address: dead.endpoint }];
  expect(await top(undefined)).toMatchObject({ code: 6, nodeCount: 2, missing });
  expect(await top(shop.token)).toMatchObject({ code: 6, nodeCount: 1, missing });
});
