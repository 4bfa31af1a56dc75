/** The indexes of a real cluster, through every kind of client. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { indexMethods, kvMethods } from '../../../api/index.ts';
import { KvorumClient } from '../../../client/core/index.ts';
import { openKv, type Kv } from '../../../client/index.ts';
import type * as Web from '../../../client/web.ts';
import { Indexes } from '../../../protos/gen/index_json.ts';
import { KV } from '../../../protos/gen/kv_json.ts';
import { run } from '../interop/tools.ts';
import type { TestCluster } from '../../support/cluster/cluster-process.ts';
import {
  clusterToken as token,
  slowElections,
  startKvCluster,
} from '../../support/cluster/kv-cluster.ts';
import { stripTypes } from '../../support/strip-types.ts';
import { systemClock as clock } from '../../support/rpc/peer-nodes.ts';
import { denoPath, root } from './client-process.ts';
import { tryKvorum } from '../../support/cluster/command.ts';

let cluster: TestCluster;
let url = '';
let endpoints: string[];

beforeAll(async () => {
  cluster = await startKvCluster(slowElections);
  const follower = await cluster.waitForFollower();
  url = follower.httpUrl;
  endpoints = [follower.endpoint];
});
afterAll(async () => await cluster.close());

/** Returns the exit code, followed by all output. */
async function kvorum(line: string): Promise<string> {
  const args = [...line.split(' '), '--timeout=30s', `--endpoint=${endpoints.join()}`];
  const { code, stdout, stderr } = await tryKvorum(args);
  return `${code} ${stdout}${stderr}`;
}

const containing = (text: string): unknown => expect.stringContaining(text);
const violationOf = (name: string) => ({
  code: 'UNIQUE_VIOLATION',
  outcome: 'not-applied',
  message: containing(name),
  index: name,
});

test('an unmodified Deno program uses an index that the command line created', async () => {
  expect(await kvorum('index create users_by_email --on users/ --field email --unique')).toBe(
    '0 created users_by_email: ready\nit is empty: there are no entries under users/ yet\n',
  );
  const script = `
    const kv = await Deno.openKv('${url}');
    const key = ['users_by_email', 'ada@example.com'];
    const keysOf = (prefix) => Array.fromAsync(kv.list({ prefix }), (entry) => entry.key);
    const watch = kv.watch([key]).getReader();
    await watch.read();
    await kv.set(['users', 7], { email: 'ada@example.com' });
    const ada = await kv.get(key);
    const rename = () => kv.atomic().check(ada).set(['users', 7], { ...ada.value, name: 'Ada' }).commit();
    const seen = {
      got: ada.value,
      listed: await keysOf(['users_by_email']),
      watched: (await watch.read()).value[0].value,
      checks: [(await rename()).ok, (await rename()).ok],
      duplicate: await kv.set(['users', 8], ada.value).catch(String),
      direct: await kv.set(key, 1).catch(String),
      everything: await keysOf([]),
    };
    for (const each of seen.everything) await kv.delete(each);
    console.log(JSON.stringify({ ...seen, left: await keysOf(['users_by_email']) }));
    Deno.exit();`;
  const environment = {
    DENO_KV_ACCESS_TOKEN: token,
    DENO_NO_UPDATE_CHECK: '1',
    DENO_DIR: join(cluster.directory, 'deno'),
  };
  const { stdout } = await run(denoPath, ['eval', '--no-config', '--unstable-kv', script], {
    environment,
  });
  expect(JSON.parse(String(stdout))).toEqual({
    got: { email: 'ada@example.com' },
    listed: [['users_by_email', 'ada@example.com']],
    watched: { email: 'ada@example.com' },
    checks: [true, false],
    duplicate: containing('users_by_email'),
    direct: containing('users_by_email'),
    everything: [['users', 7]],
    left: [],
  });
});

test('the command line names duplicates, shows primary keys, verifies and drops', async () => {
  await using kv = await openKv({ endpoints });
  for (const id of [1, 2]) await kv.set(['scores', id], { game: 'go', points: 10 - id });
  expect(await kvorum('index create games --on scores --field game --unique')).toMatch(
    /^1 .*games.*scores\/#1, scores\/#2/,
  );
  expect(await kvorum('index create top --on scores/ --field game,points')).toMatch(/^2 .*repeat/);
  expect(await kvorum('index create typo --on scores/ --field pionts')).toMatch(
    /^0 created typo: ready\nit is empty: no entry under scores\/ has .*pionts/,
  );
  await kv.dropIndex('typo');
  expect(await kvorum('index create typo --on scores/ --field points --where game=true')).toContain(
    'the first entry has the text "go" in game',
  );
  await kv.dropIndex('typo');
  const create = 'index create top --on scores/ --field game --field points';
  expect(await kvorum(`${create} --no-wait`)).toMatch(/^0 created top/);
  expect(await kvorum(`${create} --output json`)).toMatch(/"created":false.*"state":"ready"/);
  expect(await kvorum('index list')).toMatch(
    /failed.*#2.*\ntop +scores\/ +game, points +no +ready/,
  );
  expect(await kvorum('kv list top/go --with-primary-key')).toMatch(
    /PRIMARY KEY\ntop\/go\/#8\/#2 .* scores\/#2\n/,
  );
  expect(await kvorum('index verify')).toMatch(/^0 top: ok, 2 entries.*skipped games/s);
  expect(await kvorum('index drop top')).toMatch(/^2 .*--yes/);
  expect(await kvorum('index drop top --dry-run')).toMatch(/^0 would drop/);
  expect(await kvorum('index drop top --yes')).toBe('0 dropped top\n');
  expect(await kvorum('index drop top --yes')).toMatch(/^3 .*no index/);
  const log = cluster.nodes.map((node) => node.process.output).join('');
  expect(log).toMatch(/"index.create".*"name":"top","on":"scores","fields":\["game","points"\]/);
  expect(log).toMatch(/"index.drop".*"name":"top".*"done"/);
});

describe.each<[string, () => Promise<Kv>]>([
  ['main', () => openKv({ endpoints })],
  ['embedded', () => openKv(':memory:')],
  [
    'web',
    async () => {
      const web = (await import(join(root, 'dist/web/index.js'))) as typeof Web;
      return await web.openKv({ endpoints: url, token });
    },
  ],
])('the %s client', (on, open) => {
  test('manages an index, and only the offending one of its concurrent sets fails', async () => {
    await using kv = await open();
    const name = `${on}_by_n`;
    const definition = { on: [on, 'a'], fields: ['n'], unique: true };
    const primaryKey = [on, 'a', 'first'];
    await kv.set(primaryKey, { n: 0 });
    await Promise.all([kv.createIndex(name, definition), kv.createIndex(name, definition)]);
    await expect(kv.createIndex(name, { ...definition, unique: false })).rejects.toMatchObject({
      code: 'INDEX_CONFLICT',
    });
    await expect(kv.createIndex(on, { on: ['y'], fields: ['n'] })).rejects.toThrow(
      'under that name',
    );
    await expect(kv.createIndex('x', { on: [on], field: 'n' } as never)).rejects.toThrow('fields');
    await expect(kv.createIndex('x', { on: [on], fields: ['a..b'] })).rejects.toThrow('not a path');
    await expect(kv.createIndex('x', { on: [on], fields: 'n' as never })).rejects.toThrow('array');

    const set = (n: number) => kv.set([on, 'a', n], { n });
    expect(await Promise.allSettled([set(1), set(0), set(2), kv.set([name, 9], 1)])).toMatchObject([
      { value: { versionstamp: (await kv.get([name, 1])).versionstamp } },
      { reason: violationOf(name) },
      { value: { versionstamp: (await kv.get([name, 2])).versionstamp } },
      { reason: { name: 'TypeError', message: containing(name) } },
    ]);

    const options = { withPrimaryKey: true };
    expect([
      await kv.get([name, 0], options),
      (await kv.list({ prefix: [name] }, options).next()).value,
      (await kv.listKeys({ prefix: [name] }, options).next()).value,
      (
        await kv
          .watch([[name, 0]], options)
          .getReader()
          .read()
      ).value?.[0],
    ]).toMatchObject([{ primaryKey }, { primaryKey }, { primaryKey }, { primaryKey }]);
    expect(await kv.get([name, 0])).not.toHaveProperty('primaryKey');
    const status = { state: 'ready', scanned: 1, failure: '', failedKeys: [] };
    expect(await kv.indexes()).toContainEqual({ name, ...definition, ...status });
    expect(await kv.verifyIndex(name)).toEqual({ checked: 3, problems: [] });
    expect([await kv.dropIndex(name), await kv.dropIndex(name)]).toEqual([true, false]);
    await expect(kv.verifyIndex(name)).rejects.toMatchObject({ code: 'INDEX_NOT_FOUND' });
  });

  test('indexes only the selected entries', async () => {
    await using kv = await open();
    const name = `${on}_live`;
    const definition = { on: [on, 'c'], fields: ['n'], unique: true, depth: 1 };
    const where = { plan: 1n, deletedAt: null };
    await kv.createIndex(name, { ...definition, where });
    await kv.createIndex(name, { ...definition, where: { deletedAt: null, plan: 1n } });
    await expect(kv.createIndex(name, definition)).rejects.toMatchObject({
      code: 'INDEX_CONFLICT',
    });
    await expect(kv.createIndex(name, { ...definition, depth: 1.5 })).rejects.toThrow('whole');
    expect(await kv.indexes()).toContainEqual(expect.objectContaining({ ...definition, where }));
    const user = { n: 1, plan: 1n };
    await kv.set([on, 'c', 1], user);
    await kv.set([on, 'c', 1, 'orders', 1], user);
    await kv.set([on, 'c', 2], { ...user, deletedAt: new Date() });
    await expect(kv.atomic().set([on, 'c', 2], user).commit()).rejects.toMatchObject(
      violationOf(name),
    );
  });

  test('reports a failed build, whose reads fail alone', async () => {
    await using kv = await open();
    const name = `${on}_failed`;
    const failedKeys = [1, 2].map((id) => [on, 'b', id]);
    for (const key of failedKeys) await kv.set(key, 'same');
    const create = () => kv.createIndex(name, { on: [on, 'b'], fields: ['.'], unique: true });
    await expect(create()).rejects.toMatchObject({
      index: name,
      message: containing(`${on}/b/#1, ${on}/b/#2`),
    });
    expect(await kv.indexes()).toContainEqual(expect.objectContaining({ name, failedKeys }));
    const reason = { code: 'INDEX_NOT_READY', index: name };
    const watched = kv
      .watch([[name, 'same']])
      .getReader()
      .read();
    expect(
      await Promise.allSettled([kv.get([name, 'same']), kv.get([on, 'b', 1]), watched]),
    ).toMatchObject([{ reason }, { value: { value: 'same' } }, { reason }]);
    await kv.delete([on, 'b', 1]);
    await create();
    expect(await kv.count({ prefix: [name] })).toBe(1);
  });
});

test('concurrent sets all succeed, although they are too much work for one batch', async () => {
  await using kv = await openKv({ endpoints, timeoutMs: 60_000 });
  await kv.createIndex('wide', { on: ['rows'], fields: ['[]'] });
  const value = Array.from({ length: 100 }, (_, at) => at);
  const keys = value.slice(0, 25).map((id) => ['rows', 'x'.repeat(1500), id]);
  const written = await Promise.all(keys.map((key) => kv.set(key, value)));
  expect(await kv.getMany(keys)).toMatchObject(
    written.map(({ versionstamp }) => ({ versionstamp })),
  );
});

async function call(line: string, body?: unknown): Promise<[number, unknown]> {
  const [method = '', path] = line.split(' ');
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(`${url}/v2/json/${path}`, {
    method,
    headers,
    body: JSON.stringify(body),
  });
  return [response.status, await response.json()];
}

test('the JSON API manages and reads an index', async () => {
  const definition = { on: 'posts', fields: ['slugs[]'], unique: true };
  expect(await call('PUT indexes/slugs', definition)).toEqual([200, { created: true }]);
  await expect
    .poll(() => call('GET indexes/slugs?wait'))
    .toMatchObject([200, { indexes: [{ state: 'ready', ...definition }] }]);
  await call('PUT keys/posts/a', { slugs: ['x'] });
  expect(await call('PUT keys/posts/b', { slugs: ['x'] })).toMatchObject([
    409,
    { error: violationOf('slugs') },
  ]);
  const entries = [{ key: 'slugs/x', value: { slugs: ['x'] }, primaryKey: 'posts/a' }];
  for (const path of ['list/slugs', 'entries/slugs/x'])
    expect(await call(`GET ${path}?withPrimaryKey`)).toMatchObject([200, { entries }]);
  expect(await call('GET verify/slugs')).toMatchObject([200, { checked: 1, problems: [] }]);
  expect(await call('GET verify/slugs?cursor=ff')).toMatchObject([
    404,
    { error: { message: containing('cursor') } },
  ]);
  expect(await call('DELETE indexes/slugs')).toEqual([200, { existed: true }]);
});

test('gRPC with JSON has prefixes and primary keys as paths', async ({ onTestFinished }) => {
  const grpc = new KvorumClient({ endpoints, timeoutMs: 30_000 }, { clock });
  onTestFinished(() => grpc.close());
  const definition = { name: 'names', prefix: 'pets', fields: ['.'], unique: true };
  await grpc.call({ ...indexMethods.CreateIndex, ...Indexes.CreateIndex }, definition);
  await expect
    .poll(() => grpc.call({ ...indexMethods.ListIndexes, ...Indexes.ListIndexes }, definition))
    .toMatchObject({ indexes: [{ state: 'ready', ...definition }] });
  const atomic = { ...kvMethods.Atomic, ...KV.Atomic };
  const mutations = ['pets/a', 'pets/b'].map((key) => ({ kind: 1, key, value: '"Rex"' }));
  await expect(grpc.call(atomic, { mutations })).rejects.toMatchObject(violationOf('names'));
  expect(await grpc.call(atomic, { mutations, separate: true, partial: true })).toMatchObject({
    committed: { refusals: [{ position: 1, code: 'UNIQUE_VIOLATION', index: 'names' }] },
  });
  expect(
    await grpc.call({ ...kvMethods.Get, ...KV.Get }, { keys: ['names/Rex'], withPrimaryKey: true }),
  ).toMatchObject({ entries: [{ primaryKey: 'pets/a' }] });
});

test('the command line, JSON and gRPC agree on a selection, which no older client can drop', async ({
  onTestFinished,
}) => {
  const listed = { fields: ['n'], unique: true, depth: 1, where: { at: null, status: 'open' } };
  const flags = '--on tasks/ --field n --unique --depth 1 --where status=open --where at=null';
  const created = await kvorum(`index create open ${flags} --output json`);
  expect(created).toContain('"depth":1,"where":{"at":null,"status":"open"}');
  expect(await call('PUT indexes/open', { on: 'tasks', ...listed })).toEqual([
    200,
    { created: false },
  ]);
  expect(await call('GET indexes/open')).toMatchObject([200, { indexes: [listed] }]);
  expect(
    await call('PUT indexes/x', { on: 'tasks', ...listed, where: { n: { $gt: 1 } } }),
  ).toMatchObject([400, { error: { message: containing('no operators') } }]);
  await call('PUT keys/tasks/a', { n: 1, status: 'open' });
  expect(await kvorum('kv set tasks/b {"n":1,"status":"open"} --output json')).toMatch(
    /^1 .*"index":"open"/,
  );

  const grpc = new KvorumClient({ endpoints, timeoutMs: 30_000 }, { clock });
  onTestFinished(() => grpc.close());
  const create = { ...indexMethods.CreateIndex, ...Indexes.CreateIndex };
  const where = [{ field: 'status', equals: 'open' }, { field: 'at' }];
  const request = {
    name: 'open',
    fields: ['n'],
    unique: true,
    selection: { prefix: 'tasks', depth: 1, where },
  };
  expect(await grpc.call(create, request)).toEqual({ created: false });
  await expect(grpc.call(create, { ...request, prefix: 'tasks' })).rejects.toThrow('only there');
  const { indexes } = await grpc.call(indexMethods.ListIndexes, { name: 'open' });
  await expect(
    grpc.call(indexMethods.CreateIndex, { ...indexes[0], name: 'copy' }),
  ).rejects.toThrow('upgrade the client');
});

test("the guide's loop updates each entry once, although that moves it in the index", async () => {
  const guide = readFileSync(join(root, 'docs/guide/indexes.md'), 'utf8');
  const [, example] = /## Update while listing.*?```ts\n(.*?)```/s.exec(guide) ?? [];
  const source = encodeURIComponent(stripTypes(`export default async (kv) => {${example}}`));
  const { default: raise } = await import(`data:text/javascript,${source}`);
  await using kv = await openKv(':memory:');
  await kv.createIndex('by_price', { on: ['products'], depth: 1, fields: ['price'] });
  const prices = Array.from({ length: 120 }, (_, id) => 100 + id);
  await Promise.all(prices.map((price, id) => kv.set(['products', id], { price })));
  await raise(kv);
  const raised = [];
  for await (const { value } of kv.list({ prefix: ['products'] })) raised.push(value);
  expect(raised).toEqual(prices.map((price) => ({ price: price * 1.1 })));
});

test('a set that a node postpones never undoes a later write', async () => {
  await using kv = await openKv({ endpoints, timeoutMs: 60_000 });
  await kv.createIndex('heavy_by_tag', { on: ['heavy'], fields: ['text', 'tags[]'] });
  // A node takes nine of these from one batch.
  const heavy = { text: 'x'.repeat(1900), tags: Array.from({ length: 256 }, (_, tag) => tag) };
  const keys = Array.from({ length: 13 }, (_, id) => ['heavy', id]);
  const [sets] = await Promise.all([
    Promise.allSettled(keys.map(async (key) => await kv.set(key, heavy))),
    kv.set(['heavy', 9], 'later'),
    kv.atomic().delete(['heavy', 10]).commit(),
    kv.deleteRange({ start: ['heavy', 11], end: ['heavy', 12] }),
  ]);
  const entries = await kv.getMany(keys.slice(9));
  expect(entries.map(({ value }) => value)).toEqual(['later', null, null, heavy]);
  expect(sets.filter(({ status }) => status !== 'fulfilled')).toEqual([]);
});
