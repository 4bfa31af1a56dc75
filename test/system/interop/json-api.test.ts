/** The JSON API of a real cluster, through fetch, curl, Deno and a client generated from its OpenAPI document. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import SwaggerParser from '@apidevtools/swagger-parser';
import { build } from 'esbuild';
import type { EventSourceMessage } from 'eventsource-parser';
import { EventSourceParserStream } from 'eventsource-parser/stream';
import { generate } from 'openapi-typescript-codegen';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { encodeKey } from '../../../api/model/index.ts';
import { KvorumClient } from '../../../client/transport/client.ts';
import { routes } from '../../../rpc/json/routes/table.ts';
import { denoPath, root } from '../clients/client-process.ts';
import { waitFor, type TestCluster } from '../../support/cluster/cluster-process.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import { post } from '../../support/net/connect-requests.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { isMissing, run } from './tools.ts';
import { runKvorum } from '../../support/cluster/command.ts';

const origin = 'https://app.example';
const authorization = `Bearer ${clusterToken}`;
let cluster: TestCluster;
let grpc: KvorumClient;
let url = '';

beforeAll(async () => {
  cluster = await startKvCluster({
    nodeOptions: ['--election-timeout=2s', `--cors-origins=${origin}/`],
  });
  grpc = new KvorumClient(
    { endpoints: cluster.nodes.map(({ endpoint }) => endpoint), timeoutMs: 20_000 },
    { clock: systemClock },
  );
  url = (await cluster.waitForFollower()).httpUrl;
  await waitFor(
    'the cluster version',
    async () => (await call('POST increment/up')).body.versionstamp || undefined,
  );
});
afterAll(async () => {
  grpc.close();
  await cluster.close();
});

type Fields = Record<string, string>;
type Body = {
  versionstamp: string;
  id: string;
  value: unknown;
  cursor: string | null;
  entries: { key: string; value: unknown; expireAt?: number }[];
  messages: { delivery: string }[];
  error: { code: string; message: string };
};

async function call(
  line: string,
  json?: unknown,
  fields: Fields = {},
  base = url,
): Promise<{ status: number; headers: Fields; body: Body }> {
  const [method = '', path] = line.split(' ');
  const body = typeof json === 'string' || json instanceof Buffer ? json : JSON.stringify(json);
  const response = await fetch(`${base}/v2/json/${path}`, {
    method,
    body,
    headers: { authorization, ...fields },
  });
  const { status, headers } = response;
  return {
    status,
    headers: Object.fromEntries(headers),
    body: JSON.parse((await response.text()) || 'null') as Body,
  };
}
const statusOf = async (...args: Parameters<typeof call>): Promise<number> =>
  (await call(...args)).status;
const bodyOf = async (...args: Parameters<typeof call>): Promise<Body> =>
  (await call(...args)).body;

async function listen(
  path: string,
  headers: Fields = { authorization },
  base = url,
): Promise<
  AsyncDisposable & { next(): Promise<Omit<EventSourceMessage, 'data'> & { data: unknown }> }
> {
  const { body } = await fetch(`${base}/v2/json/${path}`, { headers });
  const reader = body
    ?.pipeThrough(new TextDecoderStream())
    .pipeThrough(new EventSourceParserStream())
    .getReader();
  return {
    next: async () => {
      for (;;) {
        const event = (await reader?.read())?.value;
        if (event?.event !== 'progress')
          return { ...event, data: JSON.parse(event?.data ?? 'null') as unknown };
      }
    },
    [Symbol.asyncDispose]: async () => await reader?.cancel(),
  };
}

async function kvorum(...args: string[]): Promise<string> {
  const environment = { KVORUM_ENDPOINT: cluster.nodes.map(({ endpoint }) => endpoint).join() };
  return (await runKvorum(args, environment)).stdout.trim();
}

test('a response reports a duplicate, and a list that misses an index', async () => {
  const enqueue = 'POST enqueue/once?deduplicationKey=a';
  expect(await bodyOf(enqueue, 1)).not.toHaveProperty('duplicate');
  expect(await bodyOf(enqueue, 1)).toMatchObject({ duplicate: true });
  const message = { topic: 'once', value: 1 };
  const enqueues = [message, { deduplicationKey: 'a', ...message }];
  expect(await bodyOf('POST atomic', { enqueues })).toMatchObject({ duplicates: [1] });
  const halved = { enqueues: [{ deduplicationKey: '\uD83D', ...message }] };
  expect(await call('POST atomic', halved)).toMatchObject({ status: 400 });

  await call('PUT indexes/missed', { on: 'missing', fields: ['n'] });
  for (const more of ['', '&end=z', '&consistency=eventual'])
    expect(await statusOf(`GET list?start=missed/x${more}`)).toBe(400);
  await call('DELETE indexes/missed');
  expect(await statusOf('GET list?start=missed/x')).toBe(200);
});

test('an issuer needs to trust a claim that users can often edit', async () => {
  const keys = { kty: 'OKP', crv: 'Ed25519', x: 'a'.repeat(43) };
  const issuer = { name: 'id', audiences: ['app'], read: [['$custom:team']], keys };
  expect(await statusOf('POST issuers', issuer)).toBe(400);
  const guard = { trustedClaims: ['custom:team'], allowPending: true };
  expect(await statusOf('POST issuers', { ...issuer, ...guard })).toBe(200);
  expect((await bodyOf('GET issuers')).issuers).toMatchObject([
    { read: [expect.anything()], guarded: true, allowAnonymous: false, ...guard },
  ]);
  await call('DELETE issuers?name=id');
});

test("a blob's header is refused as a value", async () => {
  const value = { blob: 2, bytes: 100_000 };
  const { status, body } = await call('PUT keys/header', value);
  expect([status, JSON.stringify(body)]).toEqual([400, expect.stringContaining('getBlob')]);
});

test('the versionstamp is the ETag of reads, writes and deletes', async () => {
  expect(await statusOf('PUT keys/e', 1, { 'if-match': '*' })).toBe(412);
  const { headers, body } = await call('PUT keys/e', null, { 'if-none-match': '*' });
  const etag = `"${body.versionstamp}"`;
  expect(headers).toMatchObject({ etag });
  expect(await call('GET keys/e')).toMatchObject({ status: 200, headers: { etag }, body: null });
  expect(await call('HEAD keys/e')).toMatchObject({ headers: { etag, 'content-length': '5' } });
  expect(await statusOf('GET keys/e', undefined, { 'if-none-match': `"x", W/${etag}` })).toBe(304);
  expect(await statusOf('PUT keys/e', 2, { 'if-none-match': '*' })).toBe(412);
  expect(await statusOf('PUT keys/e?expireIn=600000', 2, { 'if-match': body.versionstamp })).toBe(
    200,
  );
  expect(await statusOf('DELETE keys/e', undefined, { 'if-match': etag })).toBe(412);
  expect(await statusOf('GET keys/e', undefined, { 'if-match': etag })).toBe(412);
  expect(await statusOf('PUT keys/e', 3, { 'if-match': '' })).toBe(400);
  expect(await statusOf('POST increment/e', 3, { 'if-match': etag })).toBe(400);
  const { entries } = await bodyOf('GET entries?key=e&key=none');
  expect(entries).toMatchObject([{ value: 2 }, { key: 'none', value: null, versionstamp: null }]);
  expect(entries[0]?.expireAt).toBeGreaterThan(Date.now());
  expect(await statusOf('DELETE keys/e', undefined, { 'if-match': '*' })).toBe(200);
  expect(await call('GET keys/e')).toMatchObject({
    status: 404,
    body: { error: { code: 'NOT_FOUND' } },
  });
});

test.each([
  ['/k/a%2Fb/a+b/café%20x/100%25', ['k', 'a/b', 'a+b', 'café x', '100%']],
  ['/k/%237/7/7n/:true', ['k', '#7', '7', { $bigint: '7' }, true]],
  ['?key=k/%237/a%252Fb', ['k', 7, 'a/b']],
  ['/["k",8]', ['k', 8]],
])('keys%s names its key', async (path, key) => {
  await call('POST atomic', { mutations: [{ type: 'set', key, value: path }] });
  expect(await bodyOf(`GET keys${path}`)).toBe(path);
});

test('pages hold every entry, also large and unreadable values', async () => {
  const value = Array.from({ length: 3000 }, (_, at) => `é${at}`);
  const sets = Array.from({ length: 20 }, (_, at) => ({ key: `page/#${at}`, value }));
  await call('POST atomic', { mutations: sets.map((set) => ({ type: 'set', ...set })) });
  const unreadable = { encoding: 'v8', bytes: Buffer.from('{}') } as const;
  await grpc.atomic({
    checks: [],
    mutations: [{ kind: 'set', key: encodeKey(['page', 20]), value: unreadable }],
  });
  const listed = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const page = await bodyOf(`GET list/page/?cursor=${cursor}`);
    listed.push(...page.entries.map((entry) => ({ key: entry.key, value: entry.value })));
    ({ cursor } = page);
  }
  expect(JSON.stringify(listed)).toBe(
    JSON.stringify([...sets, { key: 'page/#20', value: { $v8: '7b7d' } }]),
  );
  expect(await bodyOf('GET list?end=page/%233&reverse&limit=1')).toMatchObject({
    entries: [{ key: 'page/#2' }],
  });
});

test.each([
  ['PUT keys/bad?expirein=5', '1', 400, 'cannot have "expirein", only key, expireIn'],
  ['PUT keys/bad?expireIn=10m', '1', 400, 'milliseconds'],
  ['PUT keys/bad?key=other', '1', 400, 'more than once'],
  ['PUT keys?key=100%', '1', 400, '%25'],
  ['PUT keys/bad/', '1', 400, 'ends at #'],
  ['PUT keys/bad', '', 400, 'needs a body'],
  ['PUT keys/bad', '{name:"Ada"}', 400, 'double quotes'],
  ['PUT keys/bad', '12345678901234567891', 400, 'too many digits'],
  ['PUT keys/bad', Buffer.from('"é"', 'latin1'), 400, 'UTF-8'],
  ['PUT keys/bad', `"${'x'.repeat(70_000)}"`, 413, '65536'],
  ['POST keys/bad', '1', 405, 'GET, HEAD, PUT, DELETE'],
  ['POST key/bad', '1', 404, 'no such route'],
  ['POST purge', '{"topic":"mail"}', 400, 'takes no body'],
  ['POST atomic', '{"check":[]}', 400, 'cannot have "check"'],
  ['POST atomic', '{"checks":[],}', 400, 'extra comma'],
  ['POST atomic', '{"checks":[],"checks":[]}', 400, 'more than once'],
  ['POST atomic', '{"checks":[{"key":"bad"}]}', 400, 'body.checks[0] needs "versionstamp"'],
  ['POST atomic', '{"mutations":[{"type":"set","key":"bad"}]}', 400, 'needs a value'],
  [
    'POST atomic',
    { mutations: [{ type: 'sum', key: 'bad', value: 1, expireIn: 5 }] },
    400,
    'expireIn',
  ],
  ['POST atomic', { checks: [{ key: 'up', versionstamp: null }] }, 409, 'check'],
  ['GET list/page?cursor=null', undefined, 400, 'leave it out'],
  ['GET list?cursor=None&reverse', undefined, 400, 'leave it out'],
  ['GET list?start=pa&end=pz&cursor=null', undefined, 400, 'leave it out'],
  ['POST increment/bad', '"one"', 400, 'number'],
  ['POST increment/bad?max=0', undefined, 409, 'out of bounds'],
  ['POST increment/bad?max=true', undefined, 400, 'min and max'],
  [
    'POST atomic',
    { mutations: [{ type: 'sum', key: 'bad', value: 1, max: 5 }] },
    400,
    'Only an increment',
  ],
  ['GET changes?since=00000000ffffffff0000', undefined, 410, 'not from this cluster'],
])('%s is refused with its cause (%#)', async (line, json, status, cause) => {
  const response = await call(line, json);
  expect(response).toMatchObject({
    status,
    body: { error: { outcome: 'not-applied', retryable: false } },
  });
  expect(response.body.error.message).toContain(cause);
  expect(await statusOf('GET keys/bad')).toBe(404);
});

test('an increment stays within its bounds', async () => {
  expect(await bodyOf('POST increment/seats?min=0&max=2', 2)).toMatchObject({ value: 2 });
  const mutations = [
    { type: 'set', key: 'seats/ada', value: 1, max: null },
    { type: 'increment', key: 'seats', max: { $bigint: '2' } },
  ];
  expect(await call('POST atomic', { mutations })).toMatchObject({
    status: 409,
    body: { error: { code: 'CHECK_FAILED', outOfBounds: [1] } },
  });
  expect(await statusOf('GET keys/seats/ada')).toBe(404);
});

test('null is a value only in a set', async () => {
  const mutations = ['set', 'delete', 'increment'].map((type) => ({
    type,
    key: `null/${type}`,
    value: null,
  }));
  expect(await statusOf('POST atomic', { mutations })).toBe(200);
  expect(await bodyOf('POST increment/null/increment', null)).toMatchObject({ value: 2 });
  expect(await bodyOf('GET list/null')).toMatchObject({ entries: [{ value: 2 }, { value: null }] });
});

test('a body has more keys than fit in a URL', async () => {
  const keys = Array.from({ length: 1000 }, (_, at) => `many/${'x'.repeat(36)}${at}`);
  expect((await bodyOf('POST entries', { keys })).entries.map(({ key }) => key)).toEqual(keys);
});

async function createToken(
  database: string,
  ...flags: string[]
): Promise<{ id: string; token: string }> {
  const text = await kvorum('token', 'create', '--db', database, '--output=json', ...flags);
  return JSON.parse(text) as { id: string; token: string };
}

test.each(['json', 'v2'])(
  'a database named %s keeps its URLs, and has JSON beneath them',
  async (name) => {
    await kvorum('db', 'create', name);
    const own = { authorization: `Bearer ${(await createToken(name)).token}` };
    await call('PUT keys/v2/json', [name], own);
    for (const base of [`${url}/${name}`, `${url}/db/${name}/`, `${url}/`]) {
      const fields = { 'content-type': 'application/json', ...own };
      expect((await post(base, '{"supportedVersions":[3]}', fields)).status).toBe(200);
      expect(await bodyOf('GET keys/v2/json', undefined, own, base)).toEqual([name]);
    }
    expect(await statusOf('GET keys/v2/json')).toBe(404);
    expect(await statusOf('GET list', undefined, {}, `${url}/${name}`)).toBe(404);
    expect(await statusOf('GET list', undefined, { 'kvorum-database': name })).toBe(404);
    expect(await statusOf('GET list?database=default', undefined, own, `${url}/${name}`)).toBe(400);
  },
);

test('every route checks the token, its database and its right to write', async () => {
  await kvorum('db', 'create', 'openapi');
  const { token } = await createToken('openapi', '--read-only');
  const required = { key: 'a', id: '0'.repeat(24), numbers: '1', name: 'a' };
  const bodies: Fields = {
    createIndex: '{"on":"users","fields":["email"]}',
    addSigningKey: '{"key":{}}',
    setIssuer: '{"name":"a","audiences":["a"],"read":["a"],"keys":{}}',
    getManyByBody: '{"keys":["a"]}',
    extend: '{"deliveries":[]}',
    schedule: '{"cron":"0 0 * * *","value":1}',
  };
  for (const [name, { verb: method, path, query }] of Object.entries(routes)) {
    const given = new URLSearchParams(Object.entries(required).filter(([each]) => each in query));
    const body = method === 'GET' ? null : (bodies[name] ?? '{}');
    const statuses = [];
    for (const bearer of ['', 'a-mistyped-token', clusterToken, token]) {
      const response = await fetch(`${url}/v2/json/${path}?database=openapi&${given.toString()}`, {
        method,
        body,
        headers: bearer === '' ? {} : { authorization: `Bearer ${bearer}` },
      });
      statuses.push(response.status);
      await response.body?.cancel();
    }
    const allowed = ['get', 'listIndexes', 'verifyIndex'].includes(name) ? 404 : 200;
    const isRead =
      (method === 'GET' && !['signing-keys', 'issuers'].includes(path)) ||
      path === 'entries' ||
      path === 'validate';
    expect([name, ...statuses]).toEqual([name, 401, 401, 404, isRead ? allowed : 403]);
  }
  expect((await fetch(`${url}/v2/json/list?access_token=${token}`)).status).toBe(400);
});

test('a revocation ends the streams and the waiting receive of its token', async () => {
  const { id, token } = await createToken('default');
  const own = { authorization: `Bearer ${token}` };
  const receiving = statusOf('POST receive/revoked?waitMs=20000', undefined, own);
  await using watch = await listen(`watch/revoked/a?access_token=${token}`, {});
  await using feed = await listen('changes/revoked', own);
  await watch.next();
  await kvorum('token', 'revoke', id);
  await call('PUT keys/revoked/a', 1);
  await call('POST enqueue/revoked', 1);
  const failure = { event: 'failure', data: { error: { code: 'UNAUTHENTICATED' } } };
  expect([await watch.next(), await feed.next(), await receiving]).toMatchObject([
    failure,
    failure,
    401,
  ]);
});

test('a message is received, extended, rejected, retried and acknowledged', async () => {
  const { id } = await bodyOf('POST enqueue/jobs/a?backoffSchedule=', { n: 1 });
  const { messages } = await bodyOf('POST receive?topic=jobs/a&waitMs=20000');
  expect(messages).toMatchObject([{ id, value: { n: 1 }, attempt: 1 }]);
  const deliveries = messages.map(({ delivery }) => delivery);
  expect(await bodyOf('POST extend', { deliveries })).toEqual({ failed: [] });
  expect(await bodyOf('GET messages/jobs/a')).toMatchObject({ messages: [{ state: 'running' }] });
  await call('POST settle', { reject: deliveries, errors: ['no ink'] });
  expect(await bodyOf('GET dead-letters/jobs/a')).toMatchObject({
    deadLetters: [{ number: 1, id, error: 'no ink' }],
  });
  expect(await bodyOf(`POST retry/jobs/a?numbers=1&ids=${'0'.repeat(24)}`)).toEqual({ count: 0 });
  expect(await bodyOf('POST retry/jobs/a?numbers=1,2')).toEqual({ count: 1 });
  expect(await bodyOf('DELETE dead-letters/jobs/a?numbers=1')).toEqual({ count: 0 });
  const acknowledge = (await bodyOf('POST receive/jobs/a?waitMs=20000')).messages.map(
    ({ delivery }) => delivery,
  );
  expect(await statusOf('POST atomic', { acknowledge })).toBe(200);
  expect(await bodyOf('POST settle', { acknowledge })).toEqual({
    failedAcknowledge: [0],
    failedReject: [],
  });
});

test('messages are counted, cancelled, purged and scheduled', async () => {
  const { id } = await bodyOf('POST enqueue/later?delay=600000', 1);
  await call('POST enqueue/later?delay=600000', 2);
  expect(await bodyOf('GET queues/later')).toMatchObject({ queues: [{ messages: 2 }] });
  expect(await bodyOf(`DELETE messages/later?id=${id}`)).toEqual({ cancelled: true });
  expect(await bodyOf('GET messages/later')).toMatchObject({ messages: [{ value: 2 }] });
  expect(await bodyOf('POST purge/later')).toEqual({ count: 1, cursor: null });
  const schedule = { cron: '* * * * * *', timeZone: 'Europe/Berlin', topic: 'later', value: [3] };
  await call('PUT schedules/each%20second', schedule);
  expect(await bodyOf('GET schedules')).toMatchObject({
    schedules: [{ name: 'each second', ...schedule }],
  });
  expect(await bodyOf('POST receive/later?waitMs=20000')).toMatchObject({
    messages: [{ value: [3] }],
  });
  const ordered = { ...schedule, orderingKey: 'run' };
  await call('PUT schedules/each%20second', ordered);
  expect(await bodyOf('GET schedules')).toMatchObject({ schedules: [ordered] });
  expect(await bodyOf('DELETE schedules?name=each+second')).toEqual({ existed: true });
});

test('a schedule is run now, and lists the run', async () => {
  await call('PUT schedules/rare', {
    cron: '@yearly',
    topic: 'rare',
    value: 1,
    skipIfQueued: true,
  });
  const { tickMs } = await bodyOf('POST run-schedule/rare');
  expect(await bodyOf('POST run-schedule/rare')).toEqual({ ok: false, reason: 'overlap' });
  const { messages } = await bodyOf('POST receive/rare?waitMs=20000');
  await call('POST settle', { acknowledge: [messages[0].delivery] });
  const { schedules } = await bodyOf('GET schedules');
  const times = { tickMs, startedMs: expect.any(Number), endedMs: expect.any(Number) };
  expect(schedules.find(({ name }) => name === 'rare').runs).toEqual([
    { outcome: 'succeeded', isManual: true, count: 1, attempt: 1, ...times },
  ]);
  await call('DELETE schedules/rare');
});

test('a watch follows its key, and never resumes with an older state', async () => {
  await using watch = await listen(`watch/w?access_token=${clusterToken}`, {});
  expect(await watch.next()).toMatchObject({ data: { entries: [{ versionstamp: null }] } });
  await call('PUT keys/w', ['a\n\ndata: b']);
  const { id = '', data } = await watch.next();
  expect(data).toMatchObject({ entries: [{ key: 'w', value: ['a\n\ndata: b'] }] });
  await using resumed = await listen('watch/w', { authorization, 'last-event-id': id });
  expect(await resumed.next()).toMatchObject({ data });
  await using ahead = await listen('watch/w', {
    authorization,
    'last-event-id': '00000000ffffffff0000',
  });
  expect(await ahead.next()).toMatchObject({
    event: 'failure',
    data: { error: { code: 'TOO_STALE' } },
  });
});

test('a page learns that it must list again', async () => {
  const path = `changes?since=00000000ffffffff0000&access_token=${clusterToken}`;
  await using feed = await listen(path, { accept: 'text/event-stream' });
  const { id = '', ...event } = await feed.next();
  expect(event).toMatchObject({ event: 'failure', data: { error: { code: 'RESYNC' } } });
  const headers = { accept: 'text/event-stream', 'last-event-id': id };
  expect((await fetch(`${url}/v2/json/${path}`, { headers })).status).toBe(410);
});

test('a feed resumes on another node with the next commit', async () => {
  await using feed = await listen('changes/f');
  const { versionstamp: id } = await bodyOf('PUT keys/f/a', 1);
  expect(await feed.next()).toMatchObject({
    id,
    data: { changes: [{ type: 'set', key: 'f/a', value: 1 }] },
  });
  await call('DELETE keys/f/a');
  const leader = await cluster.waitForLeader();
  await grpc.atomic({
    checks: [],
    mutations: [{ kind: 'deleteRange', key: encodeKey(['f']), end: encodeKey(['g']) }],
  });
  await using resumed = await listen(
    `changes/f?since=${'0'.repeat(20)}`,
    { authorization, 'last-event-id': id },
    leader.httpUrl,
  );
  expect(await resumed.next()).toMatchObject({
    data: { changes: [{ type: 'delete', key: 'f/a' }] },
  });
  expect(await resumed.next()).toMatchObject({ data: { deletedRanges: [{ prefix: 'f' }] } });
});

test.each(['/v2/json/atomic', '/v2/kvorum.kv.v1.KV/Get'])(
  'only a named origin may call %s',
  async (path) => {
    for (const method of ['OPTIONS', 'POST']) {
      for (const from of [origin, 'https://other.example']) {
        const { headers } = await fetch(url + path, { method, headers: { origin: from } });
        expect(headers.get('access-control-allow-origin')).toBe(from === origin ? origin : null);
      }
    }
  },
);

test('the OpenAPI document is valid, and a client generated from it runs', async () => {
  const text = await (await fetch(`${url}/v2/json/openapi.json`)).text();
  // Without a token, HTTP/2 holds little beyond the client's first flow-control window.
  expect(Buffer.byteLength(text)).toBeLessThan(65_535);
  await SwaggerParser.validate(JSON.parse(text) as never);
  const output = join(cluster.directory, 'generated');
  await generate({ input: JSON.parse(text) as object, output, useOptions: true });
  const contents = `import { DefaultService as kv, OpenAPI } from './index.ts';
    Object.assign(OpenAPI, { BASE: '${url}', TOKEN: '${clusterToken}' });
    const key = 'generated/#1';
    const { versionstamp } = await kv.set({ key, requestBody: { a: 1 }, ifNoneMatch: '*' });
    const requestBody = { checks: [{ key, versionstamp }], mutations: [{ type: 'increment', key: 'generated/n', value: 2 }] };
    const { counters } = await kv.atomic({ requestBody, idempotencyKey: 'generated' });
    const { entries } = await kv.getMany({ key: [key, 'generated/n'] });
    const failure = await kv.set({ key, requestBody: 1, ifNoneMatch: '*' }).catch(({ body }) => body.error.code);
    console.log(JSON.stringify([await kv.get({ key }), counters, entries.length, failure]));`;
  const outfile = join(output, 'main.mjs');
  await build({ stdin: { contents, resolveDir: output }, bundle: true, format: 'esm', outfile });
  expect(String((await run(process.execPath, [outfile])).stdout)).toBe(
    '[{"a":1},[{"value":2}],2,"CHECK_FAILED"]\n',
  );
});

describe.skipIf(isMissing('curl', 'sh', ['-c', 'curl --version | grep HTTP2']))('curl', () => {
  test("the guide's commands write an object that Deno reads, and curl reads Deno's", async () => {
    const environment = {
      DENO_KV_DEFAULT_PATH: url,
      DENO_KV_ACCESS_TOKEN: clusterToken,
      DENO_NO_UPDATE_CHECK: '1',
      DENO_DIR: join(cluster.directory, 'deno'),
    };
    const blocks =
      readFileSync(join(root, 'docs/guide/json.md'), 'utf8').match(/(?<=```sh\n)[^`]+/g) ?? [];
    const deno = `const kv = await Deno.openKv("${url}"); const { value } = await kv.get(["users", "ada"]);
      await kv.set(["from", "deno"], new Map([[value.name, value.credits + 1n]])); kv.close()`;
    const script = `${blocks.join('')}"$0" eval --no-config --unstable-kv '${deno}'\ncurl -H "$AUTH" "$KV/keys/from/deno"`;
    const { stdout } = await run(
      'sh',
      ['-ec', script.replaceAll('curl ', 'curl -fsS '), denoPath],
      { environment },
    );
    expect(String(stdout)).toContain('{"total":5}\n{"$map":[["Ada",{"$bigint":"11"}]]}\n');
  });

  test.each(['--http1.1', '--http2-prior-knowledge'])(
    '%s sends files, and gets refusals that a page can read',
    async (version) => {
      const put = async (input: string | Buffer, token = clusterToken): Promise<string> => {
        const headers = [
          `authorization: Bearer ${token}`,
          `origin: ${origin}`,
          'expect: 100-continue',
        ].flatMap((each) => ['-H', each]);
        const args = [
          '-si',
          version,
          '-XPUT',
          ...headers,
          '--data-binary',
          '@-',
          `${url}/v2/json/keys?key=voilà`,
        ];
        const text = String((await run('curl', args, { input })).stdout);
        expect(text).toContain(`access-control-allow-origin: ${origin}`);
        return text;
      };
      for (const encoding of ['utf8', 'utf16le'] as const) {
        expect(await put(Buffer.from(`\uFEFF["é ${encoding}"]\r\n`, encoding))).toContain(
          'etag: "',
        );
        expect(await bodyOf('GET keys/voilà')).toEqual([`é ${encoding}`]);
      }
      expect(await put(' '.repeat(3e6))).toMatch(/ 413 .*2097152 bytes/s);
      expect(await put(' '.repeat(1e5), 'a-mistyped-token')).toMatch(
        / 100 .* 401 .*UNAUTHENTICATED/s,
      );
      const long = async (method: string): Promise<string> => {
        const target = `${url}/v2/json/entries?key=${'a'.repeat(17_000)}`;
        return String((await run('curl', ['-si', version, '-X', method, target])).stdout);
      };
      expect(await long('OPTIONS')).toMatch(/ 200 .*allow-origin: \*/s);
      expect(await long('GET')).toMatch(/ 431 .*allow-origin: \*.*LIMIT_EXCEEDED/s);
      const header = `authorization: Bearer ${'a'.repeat(17_000)}`;
      const refused = await run('curl', ['-si', version, '-H', header, `${url}/v2/json/keys/a`]);
      expect(String(refused.stdout)).toMatch(/ 431 .*allow-origin: \*.*token is too long/s);
      const { stdout } = await run('curl', ['-fs', version, `${url}/v2/json/openapi.json`]);
      expect(JSON.parse(String(stdout))).toHaveProperty('openapi');
    },
  );
});

// Last, because it kills a node.
test('with an Idempotency-Key, each increment applies once while the leader dies', async () => {
  const leader = await cluster.waitForLeader();
  const add = (key: number, base: string): Promise<unknown> =>
    bodyOf('POST increment/once', 1, { 'idempotency-key': `k${key}` }, base).then(
      ({ value }) => value,
      () => undefined,
    );
  const keys = Array.from({ length: 40 }, (_, at) => at + 1);
  const attempts = keys.map((key) => add(key, leader.httpUrl));
  await Promise.race(attempts);
  await leader.kill();
  const first = await Promise.all(attempts);
  url = (await cluster.waitForLeader()).httpUrl;
  const second = await Promise.all(keys.map((key) => waitFor('a result', () => add(key, url))));
  expect(second).toEqual(first.map((value, at) => value ?? second[at]));
  expect(new Set(second)).toEqual(new Set(keys));
  expect(await statusOf('POST increment/once', 2, { 'idempotency-key': '"k1"' })).toBe(422);
  expect(await bodyOf('GET keys/once')).toBe(keys.length);
});
