/** The JSON services of a real node: through grpc-js, and the commands of docs/guide/grpc.md. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as grpc from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { KvU64, openKv, type Kv } from '../../../client/index.ts';
import type * as wire from '../../../protos/gen/kv_json.ts';
import type * as queueWire from '../../../protos/gen/queue_json.ts';
import { root } from '../clients/client-process.ts';
import { TestCluster } from '../../support/cluster/cluster-process.ts';
import { isMissing, run } from './tools.ts';

const schemas = loadSync(
  ['kv', 'queue'].map((name) => join(root, `protos/gen/${name}_json.proto`)),
  { arrays: true },
);
const methods = {
  ...(schemas['kvorum.kv.json.v1.KV'] as ServiceDefinition),
  ...(schemas['kvorum.queue.json.v1.Queue'] as ServiceDefinition),
};

let cluster: TestCluster;
let endpoint: string;
let kv: Kv;
let client: grpc.Client;
beforeAll(async () => {
  cluster = await TestCluster.start(1);
  endpoint = cluster.nodes[0]?.endpoint ?? '';
  kv = await openKv(endpoint);
  client = new grpc.Client(endpoint, grpc.credentials.createInsecure());
});
afterAll(async () => {
  client.close();
  await kv[Symbol.asyncDispose]();
  await cluster.close();
});

/** Returns a function that waits for the next response, or the next that has `field`. */
function open<T extends object>(name: string, request: object): (field?: keyof T) => Promise<T> {
  const method = methods[name] as ServiceDefinition[string];
  const stream = client.makeServerStreamRequest(
    method.path,
    method.requestSerialize,
    method.responseDeserialize,
    request,
  );
  stream.on('error', () => undefined);
  onTestFinished(() => stream.cancel());
  const responses = stream[Symbol.asyncIterator]();
  return async (field) => {
    for (;;) {
      const response = (await responses.next()).value as T;
      if (field === undefined || field in response) return response;
    }
  };
}
const call = <T extends object>(name: string, request: object): Promise<T> =>
  open<T>(name, request)();
const set = (key: string, value: string): object => ({ kind: 'MUTATION_KIND_SET', key, value });

async function runBlock(position: number): Promise<string> {
  const page = readFileSync(join(root, 'docs/guide/grpc.md'), 'utf8');
  const block = [...page.matchAll(/```sh not-run\n([^]*?)```/g)][position]?.[1] ?? '';
  const folder = mkdtempSync(join(tmpdir(), 'kvorum-stubs-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const script = `cd "$0"\n${block.replaceAll('127.0.0.1:4513', endpoint)}`;
  const environment = { KVORUM_ENDPOINT: endpoint, TMPDIR: folder };
  return String((await run('bash', ['-ec', script, root], { environment })).stdout);
}

test.skipIf(isMissing('grpcurl', 'grpcurl', ['-version']))(
  "the guide's commands for grpcurl",
  async () => {
    expect((await runBlock(0)).split(String.raw`"value": "{\"name\":\"Ada\"}"`)).toHaveLength(3);
    expect((await kv.get(['users', 'ada'])).value).toEqual({ name: 'Ada' });
  },
);

const lacksPython = isMissing(
  'python3-grpcio python3-protobuf protobuf-compiler-grpc',
  '/usr/bin/python3',
  ['-c', 'import grpc, google.protobuf; open("/usr/bin/grpc_python_plugin")'],
);
test.skipIf(lacksPython)('the examples for grpc-js and Python', async () => {
  await kv.deleteRange({ prefix: ['users'] });
  expect(await runBlock(1)).toBe(
    `Grace\nusers/grace {"name":"Grace"}\nmail to grace\ncommitted\nconflict\n{'name': 'Zoë', 'credits': 9}\n`,
  );
  expect((await kv.get(['users', 'zoë'])).value).toEqual({ name: 'Zoë', credits: 9 });
});

test('a get tells null from a missing entry, and a list goes on in further messages', async () => {
  const mutations = Array.from({ length: 501 }, (_, at) => set(`["n",${at}]`, 'null'));
  await call('Atomic', { mutations });
  const { versionstamp } = await kv.get(['n', 0]);
  expect((await call<wire.GetResponse>('Get', { keys: ['n/#0', 'n/0'] })).entries).toEqual([
    { key: 'n/#0', value: 'null', versionstamp, primaryKey: '' },
    { key: 'n/0', versionstamp: '', primaryKey: '' },
  ]);
  const next = open<wire.ListResponse>('List', { prefix: 'n' });
  expect((await next()).entries).toHaveLength(500);
  expect((await next()).entries).toEqual([
    { key: 'n/#500', value: 'null', versionstamp, primaryKey: '' },
  ]);
});

test('sums and counters return JSON, once for an idempotency key', async () => {
  const mutations = [
    { kind: 'MUTATION_KIND_SUM', key: 'sum', value: '{"$u64":"2"}' },
    { kind: 'MUTATION_KIND_INCREMENT', key: 'count', value: '-3' },
  ];
  const request = { mutations, returnValues: true, idempotencyKey: 'order 1' };
  await call('AtomicOnce', request);
  expect(await call('AtomicOnce', request)).toMatchObject({
    committed: { values: ['{"$u64":"2"}'], counters: [{ value: '-3' }] },
  });
  expect((await kv.get(['sum'])).value).toEqual(new KvU64(2n));
});

test('bounds apply to a bounded increment, and a plain increment works as released', async () => {
  const bounded = {
    kind: 'MUTATION_KIND_BOUNDED_INCREMENT',
    key: 'seats',
    value: '2',
    sumMax: '1',
  };
  const send = (change) => call('Atomic', { mutations: [{ ...bounded, ...change }] });
  expect(await send({})).toMatchObject({ conflict: { outOfBounds: [0] } });
  expect(await send({ kind: 'MUTATION_KIND_INCREMENT' })).toHaveProperty('committed');
  await expect(send({ sumClamp: true })).rejects.toThrow('cannot clamp');
});

test('a watch, a live list and a feed report values and deleted ranges', async () => {
  const { versionstamp: since } = await kv.set(['w'], 0);
  const watch = open<wire.WatchResponse>('Watch', { keys: ['w/1n'] });
  const feed = open<wire.ChangesResponse>('Changes', { prefix: 'w/', since, rangeDeletes: true });
  await watch('state');
  await kv.set(['w', 1n], new Set([1]));
  const entry = { key: 'w/1n', value: '{"$set":[1]}' };
  expect((await watch('state')).state?.entries).toMatchObject([{ entry }]);
  const list = open<wire.WatchListResponse>('WatchList', { prefix: 'w/' });
  expect((await list('page')).page?.entries).toMatchObject([entry]);
  expect((await feed('commits')).commits?.commits).toMatchObject([{ changes: [entry] }]);
  await call('Atomic', {
    mutations: [{ kind: 'MUTATION_KIND_DELETE_RANGE', key: 'w/:first', end: 'w/:last' }],
  });
  expect((await feed('commits')).commits?.commits).toMatchObject([
    { deletedRanges: [{ start: 'w/:first', end: 'w/:last' }] },
  ]);
  expect(await kv.getMany([['w'], ['w', 1n]])).toMatchObject([{ value: 0 }, { value: null }]);
});

test('messages, dead letters and schedules are JSON', async () => {
  const payload = '{"id":{"$bigint":"7"}}';
  await call('Atomic', {
    enqueues: [{ payload, keysIfUndelivered: ['lost'], backoffSchedule: {} }],
  });
  expect(await call('Peek', {})).toMatchObject({
    messages: [{ payload, retries: { keysIfUndelivered: ['lost'] } }],
  });
  const { delivered } = await open<queueWire.ListenResponse>('Listen', { subscribe: {} })(
    'delivered',
  );
  expect(delivered?.messages).toMatchObject([{ payload }]);
  await call('Settle', { settle: { reject: [delivered?.messages[0]?.delivery] } });
  expect(await call('ListDeadLetters', {})).toMatchObject({ deadLetters: [{ payload }] });
  expect(await call('PurgeDeadLetters', { numbers: [1] })).toMatchObject({ count: 1 });
  expect((await kv.get(['lost'])).value).toEqual({ id: 7n });
  await call('SetSchedule', { schedule: { name: 'yearly', cron: '0 0 1 1 *', payload } });
  expect(await call('ListSchedules', {})).toMatchObject({ schedules: [{ payload }] });
});

test.each([
  [
    'Atomic',
    { mutations: [set('bad', '1'), set('b', '{"a":1,"a":2}')] },
    'duplicate field. (mutations[1].value)',
  ],
  ['Atomic', { enqueues: [{}] }, 'there is no value'],
  ['Atomic', { checks: [{ key: 'a', versionstamp: '7' }] }, '20 hex digits'],
  ['Get', { keys: [`${'é'.repeat(9000)}//`] }, 'has an empty part'],
  ['Get', { keys: ['["\\ud800"]'] }, 'lone surrogate'],
  ['List', { prefix: '#x' }, 'is not a number'],
  ['Watch', { keys: ['x'.repeat(3000)] }, 'key size limit'],
  ['Changes', { prefix: '%' }, 'two hex digits'],
])('%s names the cause of bad input %#', async (name, request, cause) => {
  await expect(call(name, request)).rejects.toThrow(cause);
  expect((await kv.get(['bad'])).value).toBeNull();
});
