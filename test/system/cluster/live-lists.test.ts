/** Live lists in every kind of client. They enter at g2, which relays to the database in g1. */
import { afterAll, assert, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { openKv, type Kv, type KvListPage } from '../../../client/index.ts';
import { openKv as openWebKv } from '../../../client/web/open-kv.ts';
import { TestProcess } from '../../support/cluster/cluster-process.ts';
import { GroupCluster } from '../../support/cluster/group-cluster.ts';
import { hashOf } from '../../support/rpc/catalog-fixture.ts';

const embedded = await openKv(':memory:');
let cluster: GroupCluster;
let token = '';
let backend: Kv;

const overGrpc = (bearer = token) =>
  openKv({ endpoints: [cluster.node('g2').endpoint], token: bearer });
const overHttp = (bearer = token) =>
  openWebKv({ endpoints: [cluster.node('g2').httpUrl], token: bearer });

beforeAll(async () => {
  cluster = await GroupCluster.start(2);
  ({ token } = await cluster.createDatabase('game', 'g1'));
  backend = await overGrpc();
});
afterAll(async () => {
  backend.close();
  await cluster.close();
});

/** Returns a function that reads the values of the next page, which must be newer. */
function follow(stream: ReadableStream<KvListPage<unknown>>): () => Promise<unknown[]> {
  const reader = stream.getReader();
  let before = '';
  return async () => {
    const page = (await reader.read()).value ?? assert.fail('the list has ended');
    expect(page.readVersionstamp > before).toBe(true);
    before = page.readVersionstamp;
    return page.map(({ value }) => value);
  };
}

describe.each([
  ['grpc', overGrpc],
  ['web', overHttp],
  ['embedded', () => Promise.resolve(embedded)],
])('the %s client', (name, open) => {
  test('follows an index and a range through writes, an expiry, a range deletion and a drop', async () => {
    await using kv = await open();
    const index = `top_${name}`;
    await kv.createIndex(index, { on: [name], fields: ['.'] });
    const top = follow(kv.watchList({ prefix: [index] }, { reverse: true, limit: 2 }));
    const range = follow(kv.watchList({ start: [name, 'b'], end: [name, 'd'] }));
    const next = async () => `${String(await top())} ${String(await range())}`;
    expect(await next()).toBe(' ');
    await kv.atomic().set([name, 'a'], 1).set([name, 'b'], 2).set([name, 'c'], 3).commit();
    expect(await next()).toBe('3,2 2,3');
    await kv.set([name, 'z'], 0);
    await kv.set([name, 'c'], 4, { expireIn: 1 });
    for (const each of [top, range]) await expect.poll(each).not.toContain(4);
    await kv.deleteRange({ start: [name, 'b'], end: [name, 'y'] });
    expect(await next()).toBe('1,0 ');
    await kv.dropIndex(index);
    expect(await top()).toEqual([]);
    await kv.createIndex(index, { on: [name], fields: ['.'] });
    expect(await top()).toEqual([1, 0]);
    const details = { limit: 1, withPrimaryKey: true, withExpiry: true };
    const reader = kv.watchList({ prefix: [index] }, details).getReader();
    const list = kv.list({ prefix: [index] }, details);
    const { value: listed } = await list.next();
    expect(await follow(kv.watchList({ prefix: [index] }, { cursor: list.cursor }))()).toEqual([1]);
    expect((await reader.read()).value).toEqual([listed]);
    const pending = reader.read();
    kv.close();
    expect((await pending).done).toBe(true);
  });
});

test("a feed continues a list from the list's versionstamp", async () => {
  await using kv = await overHttp();
  const prefix = ['log'];
  await kv.set([...prefix, 1], 1);
  const list = kv.list({ prefix });
  expect(() => list.readVersionstamp).toThrow('before first iteration');
  await list.next();
  const { versionstamp } = await kv.set([...prefix, 2], 2);
  for await (const event of kv.changes({ prefix }, { since: list.readVersionstamp })) {
    if (event.kind === 'progress') continue;
    expect(event).toMatchObject({ versionstamp });
    break;
  }
});

test.each([{ limit: 0 }, { limit: 1.5 }, { limit: 1001 }, { limit: '3' }, { cursor: '!' }])(
  'the options %j are refused',
  (options) => {
    expect(() => backend.watchList({ prefix: [] }, options as never)).toThrow(/limit|1000|cursor/i);
  },
);

test('a narrowed token follows only its own keys, until it is revoked', async () => {
  const { catalog } = cluster.client();
  const id = '1'.repeat(16);
  const scope = { prefixes: [encodeKey(['inbox', 'ada']), encodeKey(['mail'])], expiresMs: 0 };
  await catalog.createToken({
    id,
    hash: hashOf('ada'),
    tokenKind: 'full',
    database: 'game',
    label: '',
    scope,
  });
  await using kv = await overHttp('ada');
  const own = follow(kv.watchList({ prefix: ['inbox', 'ada'] }));
  const named = follow(kv.watchList({ prefix: ['mail'] }));
  expect([await own(), await named()]).toEqual([[], []]);
  const denied = { code: 'PERMISSION_DENIED' };
  await expect(follow(kv.watchList({ prefix: ['inbox'] }))()).rejects.toMatchObject(denied);
  await backend.atomic().set(['inbox', 'ada', 1], 'a').set(['inbox', 'bob', 1], 'b').commit();
  expect(await own()).toEqual(['a']);
  // The token has the index's name, but not all that it covers (Y-10).
  await backend.createIndex('mail', { on: ['inbox'], fields: ['.'] });
  await expect(named()).rejects.toMatchObject(denied);
  await catalog.revokeToken(id);
  await expect(own()).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});

/** Returns a function that reads the next event with an id. */
async function openEvents(path: string, lastId?: string) {
  const headers = { authorization: `Bearer ${token}`, ...(lastId && { 'last-event-id': lastId }) };
  const { body } = await fetch(`${cluster.node('g2').httpUrl}/v2/json/${path}`, { headers });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader() ?? assert.fail();
  onTestFinished(() => reader.cancel());
  let text = '';
  return async (isPage = true): Promise<{ id: string; data: unknown }> => {
    for (;;) {
      while (!text.includes('\n\n')) text += (await reader.read()).value ?? assert.fail(text);
      const [event = ''] = text.split('\n\n');
      text = text.slice(event.length + 2);
      const [id, data] = [
        /^id: ?(.+)/m.exec(event)?.[1],
        /^data: ?(.*entries.*)/m.exec(event)?.[1],
      ];
      if (id && (data || !isPage)) return { id, data: data && JSON.parse(data) };
    }
  };
}

test('JSON events have pages, and a reconnection repeats none', async () => {
  const path = 'watch-list/chat?reverse=true&limit=1';
  const next = await openEvents(path);
  expect((await next()).data).toMatchObject({ entries: [] });
  const { versionstamp } = await backend.set(['chat', 1], 'hi');
  const { id, data } = await next();
  expect(data).toEqual({
    entries: [{ key: 'chat/#1', value: 'hi', versionstamp }],
    readVersionstamp: id.slice(0, 20),
  });
  const resumed = await openEvents(path, id);
  expect((await resumed(false)).data).toBeUndefined();
  await backend.set(['chat', 2], 'ho');
  for (const each of [next, resumed, await openEvents(path, id)])
    expect((await each()).data).toMatchObject({ entries: [{ value: 'ho' }] });
});

test('kvorum kv watch-list prints each page, and Ctrl-C ends it', async () => {
  const target = ['--endpoint', cluster.node('g2').endpoint, '--db', 'game'];
  const watch = new TestProcess([
    'kv',
    'watch-list',
    'cli/',
    '--limit',
    '1',
    '--reverse',
    ...target,
  ]);
  await expect.poll(() => watch.output).toContain('no entries');
  await backend.atomic().set(['cli', 'a'], 1).set(['cli', 'b'], 2).commit();
  await expect.poll(() => watch.output).toMatch(/cli\/b +2/);
  watch.signal('SIGINT');
  expect(await watch.exited).toEqual({ code: 130, signal: null });
  expect(watch.output).not.toContain('cli/a');
});

test('a list outlasts a crash of its node and moves, and repeats no page', async () => {
  await using web = await overHttp();
  await backend.createIndex('best', { on: ['scores'], fields: ['.'] });
  const lists = [backend, web].map((kv) => follow(kv.watchList({ prefix: ['best'] })));
  for (const next of lists) expect(await next()).toEqual([]);
  const events = [
    () => cluster.kill('g1').then(() => cluster.restart('g1')),
    () => cluster.move('game', 'g2'),
    () => cluster.move('game', 'g1'),
  ];
  for (const [score, happen] of events.entries()) {
    const pages = Promise.all(lists.map((next) => next()));
    await happen();
    await backend.set(['scores', 'ada'], score);
    expect(await pages).toEqual([[score], [score]]);
  }
});
