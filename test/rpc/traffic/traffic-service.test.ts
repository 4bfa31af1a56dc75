/** Samples of traffic, through the real handlers, access control and state of one node. */
import { expect, test } from 'vitest';
import { adminMethods, kvMethods } from '../../../api/index.ts';
import { encodeKey, inlineChunkKeys } from '../../../api/model/index.ts';
import { grpcCodes } from '../../../base/error-codes.ts';
import { RowScope } from '../../../protos/gen/admin.ts';
import { KV as JsonKV } from '../../../protos/gen/kv_json.ts';
import { encodeKeyPath } from '../../../rpc/codec/json-codec.ts';
import { ClientServices, makeKvConnectHandler, RequestMeter } from '../../../rpc/index.ts';
import { CatalogAccess } from '../../../service/index.ts';
import { CATALOG_CLUSTER, hashOf, tokenIdOf, uuidOf } from '../../support/rpc/catalog-fixture.ts';
import { startKvNode } from '../../support/rpc/kv-node.ts';
import { recordingCall } from '../../support/rpc/recording-call.ts';
import { collect, pointRange, prefixRange, request, setOf } from '../kvconnect/connect-client.ts';
import { encodeRead, encodeWrite } from '../kvconnect/datapath-reference.ts';

const { Get, List, Atomic, BeginBlob } = kvMethods;
const { SampleTraffic } = adminMethods;
const key = (path: string): Uint8Array => encodeKey(path.split('/'));
const set = (path: string, bytes = 1) => ({
  kind: 1,
  key: key(path),
  value: { data: new Uint8Array(bytes), encoding: 3 },
});
const sampleMs = 1000;

async function setUp() {
  const { clock, gateway, machine, run } = await startKvNode();
  const write = async (command) =>
    await run(gateway.write(command, { deadline: clock.monotonic() + 1000 }));
  await write({ kind: 'createDatabase', id: uuidOf(1), name: 'shop' });
  const tokens = [
    ['admin', 'admin', 0],
    ['own', 'full', 0],
    ['shop', 'full', 1],
    ['reader', 'readOnly', 1],
    ['ada', 'full', 1, { prefixes: [key('users/ada')], expiresMs: 0 }],
  ] as const;
  for (const [at, [name, tokenKind, database, scope]] of tokens.entries()) {
    const token = { id: tokenIdOf(at + 1), hash: hashOf(name), label: '' };
    await write({ kind: 'createToken', ...token, tokenKind, database, scope });
  }
  const guard = new CatalogAccess({
    clusterId: CATALOG_CLUSTER,
    catalog: () => machine.catalog,
    hasState: true,
    ageMs: () => 0,
    hasLease: () => true,
    gateway,
    clock,
  });
  gateway.status = () => ({ nodeId: 'a', members: [{ id: 'a', name: 'n1', grpcAddress: 'g:1' }] });
  const requests = new RequestMeter(clock);
  const deps = { gateway, clock, requests };
  const services = new ClientServices({
    ...deps,
    guard,
    nameOfDatabase: (database) => ['default', 'shop'][database],
    onBug: (error) => expect.unreachable(String(error)),
  });
  const connect = makeKvConnectHandler({ ...deps, access: guard, services });

  /** The token may be followed by a database, as in `admin@shop`. */
  async function call(caller: string, method, message) {
    const [token, database] = caller.split('@');
    const result = { messages: [], code: 0, cancel: () => fake.onCancelled?.() };
    const tryWrite = (bytes: Uint8Array, onSent = () => undefined) => {
      result.messages.push(method.response.decode(Buffer.from(bytes)));
      queueMicrotask(onSent);
      return true;
    };
    const fake = {
      ...recordingCall().call,
      head: { authorization: `Bearer ${token}`, database },
      tryWrite,
      tryRespond: tryWrite,
      fail: ({ code }) => (result.code = code),
    };
    const bytes = Buffer.from(method.request.encode(message).finish());
    services.handlers.get(method.path).handle(fake, bytes);
    for (let turn = 0; turn < 4; turn += 1) await clock.run();
    return result;
  }
  const post = async (path: string, body: Uint8Array) => {
    const headers = { authorization: 'Bearer own', 'x-denokv-database-id': guard.idOf(0) };
    return await run(collect(connect(request(`/v2/${path}`, body, { headers }))));
  };
  const begin = async (caller: string, prefix: Uint8Array[] = []) =>
    await call(caller, SampleTraffic, { durationMs: sampleMs, prefix });
  const isSampling = () => requests.operations.get.continue() !== undefined;
  return { clock, call, post, write, begin, isSampling };
}

function linesOf({ messages }): string[] {
  return messages[0].rows.map(({ database, operation, scope, part, millicalls, entries }) => {
    const name = scope === RowScope.ROW_SCOPE_NO_KEY ? '-' : `${encodeKeyPath(part)}/`;
    return `${database} ${operation} ${name} ${millicalls / 1000} ${entries}`;
  });
}

test('gRPC, its JSON form and KV Connect are summed alike', async () => {
  const { clock, call, post, begin } = await setUp();
  const sample = await begin('admin');
  const start = key('grpc/a');
  await call('own', Atomic, { mutations: [set('grpc/a', 1000), set('grpc/b')] });
  await call('own', Get, { keys: [start, key('grpc/absent')] });
  await call('own', List, { prefix: key('grpc') });
  await call('own', List, { start, end: key('grpc/z'), countOnly: true });
  await call('own', Atomic, {
    checks: [{ key: key('grpc/c') }],
    mutations: [{ kind: 2, key: start }],
  });
  await call('own', JsonKV.Atomic, { mutations: [{ kind: 1, key: 'json/a', value: '1' }] });
  await call('own', JsonKV.Get, { keys: ['json/a'] });
  await call('own', JsonKV.List, { prefix: 'json/' });
  await post('atomic_write', encodeWrite({ mutations: [setOf(key('deno/a'), Buffer.of(1))] }));
  await post('snapshot_read', encodeRead({ ranges: [pointRange(key('deno/a'))] }));
  await post('snapshot_read', encodeRead({ ranges: [prefixRange(['deno'], 10)] }));
  await call('own', Get, { keys: [key('files/a'), ...inlineChunkKeys(key('files/a'))] });
  await call('own', List, { prefix: new Uint8Array() });
  await call('own', BeginBlob, {});
  await clock.advance(sampleMs);
  expect(linesOf(sample)).toEqual([
    'default write grpc/ 1 2',
    'default get grpc/ 1 2',
    'default list grpc/ 2 4',
    'default check grpc/ 0.5 1',
    'default delete grpc/ 0.5 1',
    'default write json/ 1 1',
    'default get json/ 1 1',
    'default list json/ 1 1',
    'default write deno/ 1 1',
    'default get deno/ 1 1',
    'default list deno/ 1 1',
    'default get files/ 1 1',
    'default list / 1 3',
    'default blob_write - 1 0',
  ]);
  const [written, got, listed] = sample.messages[0].rows.map(({ bytes }) => bytes);
  for (const bytes of [written, got, listed]) expect(bytes).toBeCloseTo(1050, -2.4);
});

test('a list counts whole, also if its response is streamed', async () => {
  const { clock, call, post, begin } = await setUp();
  for (let id = 0; id < 30; id += 1)
    await call('own', Atomic, { mutations: [set(`large/${id}`, 60_000)] });
  const sample = await begin('own');
  const { messages } = await call('own', List, { prefix: key('large') });
  expect(messages.length).toBeGreaterThan(1);
  await post('snapshot_read', encodeRead({ ranges: [prefixRange(['large'], 100)] }));
  await clock.advance(sampleMs);
  expect(linesOf(sample)).toEqual(['default list large/ 2 60']);
  expect(sample.messages[0].rows[0].bytes).toBeCloseTo(3_600_000, -4);
});

test('a token sees only its database, a narrowed token nothing, and a stranger adds no row', async () => {
  const { clock, call, begin } = await setUp();
  const samples = [];
  for (const caller of ['admin', 'admin@shop', 'reader', 'own']) samples.push(await begin(caller));
  await call('own', Get, { keys: [key('first')] });
  await call('ada', Get, { keys: [key('users/ada')] });
  await call('admin@shop', Get, { keys: [key('second')] });
  for (const caller of ['stranger', 'ada', 'own@shop', 'admin@absent'])
    expect((await call(caller, Get, { keys: [key('refused')] })).code).not.toBe(0);
  expect([await begin('ada'), await begin('own@shop'), await begin('stranger')]).toMatchObject([
    { code: grpcCodes.PERMISSION_DENIED, messages: [] },
    { code: grpcCodes.PERMISSION_DENIED, messages: [] },
    { code: grpcCodes.UNAUTHENTICATED, messages: [] },
  ]);
  await clock.advance(sampleMs);
  const [own, shop] = [['default get first/ 1 1'], ['shop get users/ 1 1', 'shop get second/ 1 1']];
  expect(samples.map(linesOf)).toEqual([[...own, ...shop], shop, shop, own]);
});

test('a token that is revoked during its sample gets no rows', async () => {
  const { clock, write, begin } = await setUp();
  const sample = await begin('shop');
  await write({ kind: 'revokeToken', id: tokenIdOf(3) });
  await clock.advance(sampleMs);
  expect(sample).toMatchObject({ code: grpcCodes.UNAUTHENTICATED, messages: [] });
});

test('a node samples only until the last sample ends, or its caller leaves', async () => {
  const { clock, begin, isSampling } = await setUp();
  expect(isSampling()).toBe(false);
  const [first] = [await begin('admin'), await begin('shop')];
  first.cancel();
  await clock.advance(sampleMs - 1);
  expect(isSampling()).toBe(true);
  await clock.advance(1);
  expect(isSampling()).toBe(false);
  (await begin('admin')).cancel();
  await clock.run();
  expect(isSampling()).toBe(false);
});

test('the samples of one database are limited, and do not keep out the others', async () => {
  const { begin } = await setUp();
  const codes = [];
  for (const caller of ['shop', 'shop', 'shop', 'shop', 'reader', 'own', 'admin'])
    codes.push((await begin(caller)).code);
  expect(codes).toEqual([0, 0, 0, 0, grpcCodes.RESOURCE_EXHAUSTED, 0, 0]);
});

test('invalid samples are refused, and invalid calls do not disturb a sample', async () => {
  const { clock, call, post, begin } = await setUp();
  for (const invalid of [
    { durationMs: 30_001 },
    { prefix: [key('two/parts')] },
    { prefix: [Uint8Array.of(2, 97)] },
    { prefix: Array.from({ length: 17 }, () => key('a')) },
  ])
    expect((await call('admin', SampleTraffic, invalid)).code).toBe(grpcCodes.INVALID_ARGUMENT);
  const sample = await begin('admin');
  await call('own', Get, { keys: [key('a'.repeat(100_000))] });
  await call('own', Atomic, { mutations: [{ kind: 1, key: Uint8Array.of(0xee) }] });
  await call('own', JsonKV.Get, { keys: ['#not-a-number'] });
  await post('snapshot_read', Buffer.of(0x0f));
  await clock.advance(sampleMs);
  expect(linesOf(sample)).toEqual([
    'default get / 1 1',
    'default write / 1 1',
    'default get - 1 0',
    'default snapshot_read - 1 0',
  ]);
});
