/** Tokens with prefixes or an expiry, through the real handlers, access control and state of one node. */
import { describe, expect, test } from 'vitest';
import { adminMethods, indexMethods, kvMethods, queueMethods } from '../../api/index.ts';
import type { Method } from '../../api/index.ts';
import { encodeKey, type TokenScope } from '../../api/model/index.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import type { CallHead, ServerCall } from '../../net/index.ts';
import { NodeStreams } from '../../node/streams.ts';
import { KV as JsonKV } from '../../protos/gen/kv_json.ts';
import type * as wire from '../../protos/gen/kv.ts';
import { ClientServices, withJsonApi } from '../../rpc/index.ts';
import { isResponse } from '../../rpc/http/http-port.ts';
import { admitKvConnect } from '../../rpc/kvconnect/admission.ts';
import { makeKvConnectHandler } from '../../rpc/kvconnect/handler.ts';
import { RequestMeter } from '../../rpc/request-meter.ts';
import { CatalogAccess } from '../../service/index.ts';
import type { ClientCommand } from '../../storage/index.ts';
import { asMonotonicMs } from '../../base/brand.ts';
import { CATALOG_CLUSTER, hashOf, tokenIdOf, uuidOf } from '../support/rpc/catalog-fixture.ts';
import { raiseVersion, startKvNode } from '../support/rpc/kv-node.ts';
import { recordingCall } from '../support/rpc/recording-call.ts';
import { makeKey, signClaims } from '../support/signing.ts';
import { FakeAdmin } from './grpc/fake-admin.ts';
import { collect, pointRange, prefixRange, request, setOf } from './kvconnect/connect-client.ts';
import {
  decodeReadOutput,
  encodeRead,
  encodeWatch,
  encodeWrite,
} from './kvconnect/datapath-reference.ts';

const { OK, PERMISSION_DENIED: denied, UNAUTHENTICATED: unauthenticated } = grpcCodes;
const key = (path: string): Uint8Array => encodeKey(path.split('/'));
const [own, other] = [key('users/ada/x'), key('users/adam/x')];
const value = { data: Uint8Array.of(1), encoding: 3 };
const set = (at: Uint8Array): wire.IMutation => ({ kind: 1, key: at, value });
const onBug = (error: unknown): never => expect.unreachable(String(error));
const lifeMs = 60_000;

/** `code` is undefined while the call is open. */
type Answer<Response> = { messages: Response[]; code?: number; text?: string };

async function setUp(version = 3) {
  const node = await startKvNode();
  await raiseVersion(node, version);
  const { clock, gateway, machine, run } = node;
  const streams = new NodeStreams({
    clock,
    gateway,
    stateMachine: machine,
    node: () => node.raft,
    connect: () => undefined,
    onFatal: onBug,
  });
  const guard = new CatalogAccess({
    clusterId: CATALOG_CLUSTER,
    catalog: () => machine.catalog,
    hasState: true,
    ageMs: () => 0,
    hasLease: () => true,
    // The manual clock cannot wait for Web Crypto.
    isSignedBy: () => Promise.resolve(true),
    gateway,
    clock,
  });
  const { watches, lists, changes, queues } = streams;
  const requests = new RequestMeter(clock);
  const services = new ClientServices({
    gateway,
    clock,
    guard,
    watch: watches,
    lists,
    changes,
    queues,
    requests,
    admin: new FakeAdmin(),
    onBug,
  });
  const handler = makeKvConnectHandler({ gateway, clock, access: guard, watches, services });
  const routes = withJsonApi(
    { admit: (head) => admitKvConnect(head, guard), handler, onBodyDropped: handler },
    { clock, access: guard, requests, services },
  );
  const settle = async (): Promise<void> => {
    for (let turn = 0; turn < 8; turn += 1) {
      await clock.run();
      streams.onApplied();
    }
  };
  const write = async (command: ClientCommand): Promise<void> => {
    await run(gateway.write(command, { deadline: asMonotonicMs(clock.monotonic() + 1000) }));
    await settle();
  };
  // One head for each token, as on a connection, so that the caches are used.
  const heads = new Map<string, CallHead>();
  const create = async (name: string, scope?: TokenScope): Promise<void> => {
    heads.set(name, { authorization: `Bearer ${name}`, database: undefined });
    const id = tokenIdOf(heads.size);
    await write({
      kind: 'createToken',
      id,
      hash: hashOf(name),
      tokenKind: 'full',
      database: 0,
      label: '',
      scope,
    });
  };
  const expiresMs = clock.wall() + lifeMs;
  await create('whole');
  await create('ada', { prefixes: [key('users/ada'), key('public')], expiresMs });
  await create('ada-again', { prefixes: [key('public'), key('users/ada')], expiresMs: 0 });
  await create('adam', { prefixes: [key('users/adam')], expiresMs: 0 });
  await create('brief', { prefixes: [], expiresMs });

  async function call<Request, Response>(
    token: string | CallHead,
    method: Pick<Method<Request, Response>, 'path' | 'request' | 'response'>,
    message: NoInfer<Request>,
  ): Promise<Answer<Response>> {
    const answer: Answer<Response> = { messages: [] };
    const tryWrite = (bytes: Uint8Array, onSent?: () => void): true => {
      answer.messages.push(method.response.decode(Buffer.from(bytes)));
      if (onSent) queueMicrotask(onSent);
      return true;
    };
    const end = (): void => void (answer.code ??= OK);
    const fake: ServerCall = {
      ...recordingCall().call,
      head: (typeof token === 'string' ? heads.get(token) : token) ?? expect.unreachable(),
      tryWrite,
      tryRespond: (bytes) => (end(), tryWrite(bytes)),
      end,
      fail: ({ code, message: text }) => void Object.assign(answer, { code, text }),
    };
    const served = services.handlers.get(method.path) ?? expect.unreachable(method.path);
    const bytes = Buffer.from(method.request.encode(message).finish());
    if (served.kind === 'stream') void served.open(fake).onMessage(bytes);
    else served.handle(fake, bytes);
    await settle();
    return answer;
  }
  const identity = {};
  const open = async (
    token: string,
    method: string,
    path: string,
    body: Uint8Array = Buffer.of(),
  ) => {
    const headers = { authorization: `Bearer ${token}`, 'x-denokv-database-id': guard.idOf(0) };
    const sent = request(path, body, {
      method,
      headers,
      identity: token === 'ada' ? identity : {},
    });
    const admitted = routes.admit(sent);
    return isResponse(admitted) ? admitted : await run(routes.handler(sent));
  };
  const http = async (...args: Parameters<typeof open>) => await run(collect(await open(...args)));
  return { clock, watches, call, open, http, write, settle, requests };
}

describe('prefixes', () => {
  const { Get, List, Watch, Changes, Atomic, AtomicOnce, ReadBlob } = kvMethods;

  test('every method that names a key serves those inside, and denies the others', async () => {
    const { call } = await setUp();
    const codesAt = async (at: Uint8Array) =>
      [
        await call('ada', Get, { keys: [key('public'), at] }),
        await call('ada', List, { prefix: at }),
        await call('ada', List, { prefix: at, countOnly: true }),
        await call('ada', Watch, { keys: [own, at] }),
        await call('ada', Changes, { prefix: at }),
        await call('ada', ReadBlob, { key: at }),
        await call('ada', Atomic, { checks: [{ key: at }] }),
        await call('ada', Atomic, { mutations: [set(own), set(at)] }),
        await call('ada', Atomic, { mutations: [{ ...set(at), kind: 9 }] }),
        await call('ada', AtomicOnce, { mutations: [set(at)], idempotencyKey: at }),
      ].map(({ code = OK }) => code);
    expect(await codesAt(key('users/ada'))).toEqual(Array.from({ length: 10 }, () => OK));
    for (const path of ['users/adam', 'users', 'users/ada\0'])
      expect(await codesAt(key(path))).toEqual(Array.from({ length: 10 }, () => denied));
  });

  test('a range must lie within one prefix', async () => {
    const { call } = await setUp();
    const codes = [];
    for (const [start, end] of [
      [key('users/ada'), own],
      [own, other],
      [key('public'), own],
      [key('users'), own],
    ]) {
      codes.push([
        (await call('ada', List, { start, end })).code,
        (await call('ada', Atomic, { mutations: [{ kind: 10, key: start, end }] })).code,
      ]);
    }
    expect(codes).toEqual([
      [OK, OK],
      [denied, denied],
      [denied, denied],
      [denied, denied],
    ]);
    // The bytes ff ff, which would end the list beyond the prefix.
    const beyond = await call('ada', List, {
      prefix: key('users/ada'),
      reverse: true,
      cursor: '__8=',
    });
    expect(beyond.text).toContain("not within one of the token's prefixes");
  });

  test('a range check needs the rights of its list, also in an index', async () => {
    const { call, write } = await setUp(4);
    const index = { kind: 'createIndex', database: 0, fields: ['email'], unique: true } as const;
    await write({ ...index, name: 'public', prefix: key('users') });
    await write({ ...index, name: 'mine', prefix: key('users/ada') });
    for (const [path, code] of [
      ['users/ada', OK],
      ['mine', OK],
      ['users', denied],
      ['public', denied],
    ] as const) {
      const checks = [{ range: { prefix: key(path) } }];
      const answers = [
        await call('ada', Atomic, { checks }),
        await call('ada', AtomicOnce, { checks, idempotencyKey: key(path) }),
        await call('ada', kvMethods.Validate, { checks }),
      ];
      expect([path, ...answers.map((each) => each.code)]).toEqual([path, code, code, code]);
    }
  });

  test('a view and a count check need the rights of their reads', async () => {
    const { call } = await setUp(5);
    const inView = { consistency: 3 };
    const [opened] = (await call('ada', Get, inView)).messages;
    await call('whole', Atomic, { mutations: [set(own)] });
    const view = { viewVersionstamp: opened?.readVersionstamp, ...inView };
    const codesAt = async (token: string, at: Uint8Array) => {
      const checks = [{ count: { prefix: at } }];
      return [
        await call(token, Get, { keys: [at], ...view }),
        await call(token, List, { prefix: at, ...view }),
        await call(token, Atomic, { checks }),
        await call(token, kvMethods.Validate, { checks }),
      ].map(({ code }) => code);
    };
    expect(await codesAt('ada', own)).toEqual([OK, OK, OK, OK]);
    expect(await codesAt('ada', other)).toEqual([denied, denied, denied, denied]);
    const notFound = grpcCodes.FAILED_PRECONDITION;
    expect(await codesAt('adam', other)).toEqual([notFound, notFound, OK, OK]);
  });

  test('a count check works in JSON, and each conflict is counted', async () => {
    const { http, requests } = await setUp(5);
    const countChecks = [0, 1].map((count) => ({ prefix: 'public', count, atLeast: count > 0 }));
    for (const path of ['atomic', 'validate']) {
      const body = Buffer.from(JSON.stringify({ countChecks }));
      const response = await http('ada', 'POST', `/v2/json/${path}`, body);
      expect(Buffer.from(response.body).toString()).toContain('"failedChecks":[1]');
    }
    expect(requests.conflicts).toMatchObject({ commits: 1, validations: 1 });
  });

  test('a range check in JSON takes what its list returned', async () => {
    const { call, http } = await setUp(4);
    const json = async (
      path: string,
      body?: object,
    ): Promise<{ entries: { key: string; versionstamp: string }[] }> => {
      const response = await http(
        'ada',
        body ? 'POST' : 'GET',
        `/v2/json/${path}`,
        body && Buffer.from(JSON.stringify(body)),
      );
      return JSON.parse(Buffer.from(response.body).toString()) as never;
    };
    await call('ada', Atomic, {
      mutations: [set(key('public/a')), { ...set(key('public/b')), expireInMs: lifeMs }],
    });
    const { entries } = await json('list/public');
    const range = {
      prefix: 'public',
      reverse: true,
      lastKey: 'public/b',
      entries: entries.slice(1),
    };
    const checks = {
      checks: [{ key: 'public/z', versionstamp: null }],
      rangeChecks: [{ prefix: 'public', entries }, range],
    };
    const commit = { ...checks, mutations: [{ type: 'delete', key: 'public/a' }] };
    expect(await json('atomic', commit)).toHaveProperty('versionstamp');
    expect(await json('atomic', commit)).toMatchObject({ error: { failedChecks: [1] } });
    expect(await json('validate', checks)).toEqual({ failedChecks: [1] });
    const overGrpc = await call('ada', JsonKV.Validate, {
      checks: checks.rangeChecks.map((each) => ({ range: each })),
    });
    expect(overGrpc.messages).toEqual([{ failedChecks: [0] }]);
  });

  test('queues, schedules and changes of indexes are denied', async () => {
    const { call } = await setUp();
    const { ListIndexes: _, ...changing } = indexMethods;
    for (const method of Object.values<Method>({ ...queueMethods, ...changing }))
      expect([method.path, (await call('ada', method, {} as never)).code]).toEqual([
        method.path,
        denied,
      ]);
    expect((await call('ada', Atomic, { enqueues: [{ payload: own }] })).code).toBe(denied);
    expect((await call('ada', Atomic, { acknowledge: [own] })).code).toBe(denied);
  });

  test('an open port lets it neither name another database nor administer', async () => {
    const { call, write } = await setUp();
    await write({ kind: 'createDatabase', id: uuidOf(1), name: 'shop' });
    const head = { authorization: 'Bearer ada', database: 'shop' };
    expect((await call(head, Get, { keys: [own] })).code).toBe(denied);
    expect((await call({ ...head, database: 'default' }, Get, { keys: [other] })).code).toBe(
      denied,
    );
    expect((await call({ ...head, database: undefined }, adminMethods.Members, {})).code).toBe(
      denied,
    );
  });

  test('an index is readable by what it covers, not by its name (Y-10)', async () => {
    const { call, write } = await setUp();
    const index = { kind: 'createIndex', database: 0, fields: ['email'], unique: true } as const;
    await write({ ...index, name: 'public', prefix: key('users') });
    await write({ ...index, name: 'mine', prefix: key('users/ada') });
    const codesOf = async (name: string) => [
      (await call('ada', Get, { keys: [key(`${name}/a`)] })).code,
      (await call('ada', List, { prefix: key(name) })).code,
      (await call('ada', Watch, { keys: [key(`${name}/a`)] })).code,
      (await call('ada', Atomic, { checks: [{ key: key(`${name}/a`) }] })).code,
    ];
    expect(await codesOf('public')).toEqual([denied, denied, denied, denied]);
    expect(await codesOf('mine')).not.toContain(denied);
    const listed = await call('ada', indexMethods.ListIndexes, {});
    expect(listed.messages[0]?.indexes.map(({ name }) => name)).toEqual(['mine']);
  });

  test("it can neither use nor close another token's session", async () => {
    const { call } = await setUp();
    for (const owner of ['whole', 'adam']) {
      const id = (await call(owner, kvMethods.OpenSession, { ttlMs: 60_000 })).messages[0]?.session;
      const commit = async (token: string, at: Uint8Array, seq: number) =>
        (await call(token, Atomic, { mutations: [set(at)], session: { id, seq } })).code;
      expect(await commit('ada', own, 1)).not.toBe(OK);
      await call('ada', kvMethods.CloseSession, { session: id });
      expect(await commit(owner, other, 1)).toBe(OK);
      await call(owner, kvMethods.CloseSession, { session: id });
      expect(await commit(owner, other, 2)).not.toBe(OK);
    }
  });

  test("it can neither change, take nor read another token's upload", async () => {
    const { call } = await setUp();
    for (const owner of ['whole', 'adam']) {
      const blob = (await call(owner, kvMethods.BeginBlob, {})).messages[0]?.blob;
      const store = async (token: string, at: Uint8Array) =>
        (
          await call(token, Atomic, {
            mutations: [{ kind: 12, key: at, blob, blobBytes: 2 * own.length }],
          })
        ).code;
      expect((await call('ada', kvMethods.WriteBlob, { blob, data: other })).code).not.toBe(OK);
      // A blob with one short chunk would be read without a cursor.
      for (const chunk of [0, 1])
        await call(owner, kvMethods.WriteBlob, { blob, chunk, data: own });
      await call('ada', kvMethods.AbortBlob, { blob });
      expect(await store('ada', own)).not.toBe(OK);
      expect(await store(owner, other)).toBe(OK);
      const cursor = (await call(owner, ReadBlob, { key: other })).messages[0]?.cursor;
      expect((await call(owner, ReadBlob, { cursor })).messages[0]?.data).toHaveLength(own.length);
      expect((await call('ada', ReadBlob, { cursor })).messages).toEqual([]);
    }
  });

  test('only tokens with the same prefixes share idempotency keys', async () => {
    const { call } = await setUp();
    const stampOf = async (token: string) =>
      (await call(token, AtomicOnce, { mutations: [set(own)], idempotencyKey: own })).messages[0];
    const first = await stampOf('ada');
    expect(await stampOf('ada-again')).toEqual(first);
    expect(await stampOf('whole')).not.toEqual(first);
  });

  test('gRPC with JSON, and the JSON API', async () => {
    const { call, http } = await setUp();
    expect((await call('ada', JsonKV.Get as never, { keys: ['users/ada'] })).code).toBe(OK);
    expect((await call('ada', JsonKV.Get as never, { keys: ['users/adam'] })).code).toBe(denied);
    const statusOf = async (verb: string, path: string) =>
      (await http('ada', verb, `/v2/json/${path}`, Buffer.from(verb === 'PUT' ? '1' : ''))).status;
    expect([
      await statusOf('PUT', 'keys/users/ada'),
      await statusOf('GET', 'keys/users/ada'),
    ]).toEqual([200, 200]);
    expect(await statusOf('PUT', 'keys/users/adam')).toBe(403);
    for (const route of ['keys', 'list', 'watch', 'changes'])
      expect([route, await statusOf('GET', `${route}/users`)]).toEqual([route, 403]);
  });

  test('KV Connect', async () => {
    const { http } = await setUp();
    const post = async (path: string, body: Uint8Array) =>
      await http('ada', 'POST', `/v2/${path}`, body);
    const read = async (range: object) =>
      await post('snapshot_read', encodeRead({ ranges: [range] }));
    const write = async (of: object) => await post('atomic_write', encodeWrite(of));
    await http(
      'whole',
      'POST',
      '/v2/atomic_write',
      encodeWrite({ mutations: [setOf(other, own)] }),
    );
    // The get of `@deno/kv` asks for the first entry at or after its key.
    const absent = await read({ start: own, end: Buffer.of(0xff), limit: 1 });
    expect(decodeReadOutput(absent.body).ranges[0]?.values).toEqual([]);
    const served = [
      await write({ mutations: [setOf(own, own)] }),
      await read(pointRange(own)),
      await read(prefixRange(['users', 'ada'], 9)),
    ];
    expect(served.map(({ status }) => status)).toEqual([200, 200, 200]);
    const refused = [
      await read(pointRange(other)),
      await read(prefixRange(['users'], 9)),
      await write({ mutations: [setOf(other, own)] }),
      await write({ checks: [{ key: other }] }),
      await write({ enqueues: [{ payload: own }] }),
      await post('watch', encodeWatch({ keys: [{ key: other }] })),
    ];
    expect(refused.map(({ status }) => status)).toEqual([403, 403, 403, 403, 403, 403]);
  });
});

describe('expiry', () => {
  const read = encodeRead({ ranges: [pointRange(own)] });

  test('it ends cached decisions, and a clock behind log time does not undo it', async () => {
    const { call, http, clock } = await setUp();
    const attempt = async () => {
      const answers = [
        await http('ada', 'POST', '/v2/snapshot_read', read),
        await http('ada', 'GET', '/v2/json/list/public'),
      ];
      const { code, text } = await call('ada', kvMethods.Get, { keys: [own] });
      const texts = [...answers.map(({ body }) => body.toString()), text];
      return [
        ...answers.map(({ status }) => status),
        code,
        texts.every((each) => each?.includes('token has expired')),
      ];
    };
    expect(await attempt()).toEqual([200, 200, OK, false]);
    await clock.advance(lifeMs);
    expect(await attempt()).toEqual([401, 401, unauthenticated, true]);
    await call('whole', kvMethods.Atomic, { mutations: [set(own)] });
    clock.wallOffsetMs -= lifeMs;
    expect(await attempt()).toEqual([401, 401, unauthenticated, true]);
  });

  test.each(['idle', 'busy'])('it ends %s streams, which deliver nothing later', async (kind) => {
    const { call, open, clock, watches, settle } = await setUp();
    const streams = [
      await call('brief', kvMethods.Watch, { keys: [own] }),
      await call('brief', kvMethods.Changes, { prefix: key('users') }),
      await call('brief', queueMethods.Listen, { subscribe: {} }),
    ];
    const connect = collect(
      await open('brief', 'POST', '/v2/watch', encodeWatch({ keys: [{ key: own }] })),
    );
    await clock.advance(1000);
    expect(streams.map(({ code }) => code)).toEqual([undefined, undefined, undefined]);
    const counts = streams.map(({ messages }) => messages.length);
    clock.wallOffsetMs += lifeMs;
    const late = Buffer.from('written too late');
    if (kind === 'busy') {
      const mutations = [{ ...set(own), value: { data: late, encoding: 3 } }];
      await call('whole', kvMethods.Atomic, { mutations, enqueues: [{ payload: late }] });
    }
    await clock.advance(5000);
    await settle();
    expect(streams.map(({ code }) => code)).toEqual(streams.map(() => unauthenticated));
    expect(streams.map(({ messages }) => messages.length)).toEqual(counts);
    expect((await connect).body.includes(late)).toBe(false);
    expect(watches.load.watches).toBe(0);
  });
});

test('a poll that waits delivers nothing once its token is revoked', async () => {
  const { call, write } = await setUp();
  const poll = await call('whole', queueMethods.Poll, { subscribe: {} });
  expect(poll.code).toBeUndefined();
  await write({ kind: 'revokeToken', id: tokenIdOf(1) });
  await call('brief', kvMethods.Atomic, { enqueues: [{ payload: own }] });
  expect(poll).toMatchObject({ code: unauthenticated, messages: [] });
});

test.each(['it expires', 'its key is removed'])(
  "a signed token's idle streams end as soon as %s",
  async (event) => {
    const { call, open, write, clock, watches } = await setUp(4);
    const { stored, privateKey } = makeKey('key');
    await write({
      kind: 'addSigningKey',
      database: 0,
      requestId: tokenIdOf(1),
      secret: 'ab'.repeat(16),
      label: '',
      ...stored,
    });
    const exp = Math.ceil(clock.wall() / 1000) + 2;
    const token = signClaims(privateKey, {
      aud: 'default',
      sub: 'ada',
      exp,
      read: [['users', 'ada']],
    });
    const head = { authorization: `Bearer ${token}`, database: undefined };
    const streamsAt = async (prefix: Uint8Array) => [
      await call(head, kvMethods.Watch, { keys: [prefix] }),
      await call(head, kvMethods.Changes, { prefix }),
      await call(head, kvMethods.WatchList, { prefix }),
    ];
    const streams = [...(await streamsAt(own)), ...(await streamsAt(other))];
    const overHttp = [
      collect(await open(token, 'POST', '/v2/watch', encodeWatch({ keys: [{ key: own }] }))),
      collect(await open(token, 'GET', '/v2/json/watch/users/ada/x')),
    ];
    await clock.advance(1000);
    expect(streams.splice(3).map(({ code }) => code)).toEqual([denied, denied, denied]);
    expect(streams.map(({ code }) => code)).toEqual([undefined, undefined, undefined]);
    if (event === 'it expires') await clock.advance(exp * 1000 - clock.wall());
    else await write({ kind: 'removeSigningKey', database: 0, requestId: tokenIdOf(2), id: 'key' });
    await clock.advance(100);
    expect(streams.map(({ code }) => code)).toEqual(streams.map(() => unauthenticated));
    expect(watches.load.watches).toBe(0);
    expect(await Promise.all(overHttp)).toMatchObject([{ status: 200 }, { status: 200 }]);
  },
);
