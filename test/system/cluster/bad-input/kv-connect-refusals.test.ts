/** A client error must get a 4xx with the text that clients know, because Deno retries a 5xx forever. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeKey } from '../../../../api/model/index.ts';
import { encodeRead, encodeWatch, encodeWrite } from '../../../rpc/kvconnect/datapath-reference.ts';
import type { TestCluster } from '../../../support/cluster/cluster-process.ts';
import { dataHeadersOf, post } from '../../../support/net/connect-requests.ts';
import type { Headers } from '../../../support/net/connect-requests.ts';
import { clusterToken, startKvCluster } from '../../../support/cluster/kv-cluster.ts';

const wrongToken = 'a-token-that-nobody-gave';
const nothing = new Uint8Array();
const mebibyte = 1024 * 1024;
const key = encodeKey(['k']);
const value = { data: Buffer.from('v'), encoding: 3 };
const set = { key, value, mutation_type: 1 };
const range = { start: key, end: Buffer.of(0xff), limit: 1 };
const queued = { payload: Buffer.from('ff0f54', 'hex'), deadline_ms: 0, backoff_schedule: [100] };

function many(count: number, of: object): readonly object[] {
  return Array.from({ length: count }, () => of);
}

let cluster: TestCluster | undefined;
let url: string;
let headers: Headers;
beforeAll(async () => {
  cluster = await startKvCluster({ count: 1 });
  url = cluster.nodes[0]?.httpUrl ?? '';
  headers = await dataHeadersOf(url, clusterToken);
});
afterAll(async () => {
  await cluster?.close();
});

/** Returns the status and text of the response. */
async function responseTo(path: string, body: Uint8Array, given = headers): Promise<string> {
  const reply = await post(`${url}${path}`, Uint8Array.from(body), given);
  return `${reply.status} ${reply.body.toString()}`;
}

function without(name: string): Headers {
  return Object.fromEntries(Object.entries(headers).filter(([given]) => given !== name));
}

test('unknown methods and paths are refused', async () => {
  expect((await fetch(`${url}/v2/watch`, { headers })).status).toBe(405);
  expect(await responseTo('/nothing', nothing)).toBe('404 Resource not found.');
});

test('version, token and database id are checked in this order', async () => {
  const path = '/v2/atomic_write';
  const version = '400 Expected protocol version 2.';
  expect(await responseTo(path, nothing, {})).toBe(version);
  expect(await responseTo(path, nothing, without('x-denokv-version'))).toBe(version);
  expect(await responseTo(path, nothing, { ...headers, 'x-denokv-version': '9' })).toBe(version);
  expect(await responseTo(path, nothing, without('authorization'))).toBe(
    '401 Malformed authorization header.',
  );
  const wrongId = { ...headers, 'x-denokv-database-id': 'x' };
  const both = { ...wrongId, authorization: `Bearer ${wrongToken}` };
  expect(await responseTo(path, nothing, both)).toBe('401 Invalid access token.');
  expect(await responseTo(path, nothing, wrongId)).toBe('400 Invalid database id.');
});

test('invalid protobuf is refused', async () => {
  for (const path of ['atomic_write', 'snapshot_read', 'watch']) {
    const response = await responseTo(`/v2/${path}`, Uint8Array.of(0xff, 0xff));
    expect(response).toContain('400 Request protobuf is invalid: ');
  }
});

test('a body of 3 MiB is refused, and the response can be read', async () => {
  expect(await responseTo('/v2/atomic_write', new Uint8Array(3 * mebibyte))).toMatch(/^413 /);
});

test.each<readonly [string, object]>([
  [
    'A key exceeds the key size limit.',
    { mutations: [{ ...set, key: encodeKey(['k'.repeat(3000)]) }] },
  ],
  [
    'A value exceeds the value size limit.',
    { mutations: [{ ...set, value: { data: Buffer.alloc(65_537), encoding: 3 } }] },
  ],
  [
    'The value encoding 7 is unknown.',
    { mutations: [{ ...set, value: { ...value, encoding: 7 } }] },
  ],
  ['Invalid mutation kind or arguments.', { mutations: [{ ...set, mutation_type: 77 }] }],
  ['Invalid mutation expire at.', { mutations: [{ ...set, expire_at_ms: -2 }] }],
  ['Too many mutations / enqueues included in atomic write.', { mutations: many(1001, set) }],
  ['Too many checks included in atomic write.', { checks: many(101, { key }) }],
  [
    'The total size of the atomic write is too large.',
    { mutations: many(13, { ...set, value: { data: Buffer.alloc(65_536), encoding: 3 } }) },
  ],
  ['Invalid versionstamp.', { checks: [{ key, versionstamp: Buffer.alloc(3) }] }],
  ['Invalid mutation enqueue deadline.', { enqueues: [{ ...queued, deadline_ms: -1 }] }],
  [
    'Too many dead letter keys for a single queue message.',
    { enqueues: [{ ...queued, keys_if_undelivered: Array.from({ length: 11 }, () => key) }] },
  ],
  [
    'Too many backoff intervals for a single queue message.',
    { enqueues: [{ ...queued, backoff_schedule: Array.from({ length: 11 }, () => 1) }] },
  ],
  [
    'A backoff interval exceeds the maximum allowed backoff interval.',
    { enqueues: [{ ...queued, backoff_schedule: [3_600_001] }] },
  ],
])('a write is refused with: %s', async (text, write) => {
  expect(await responseTo('/v2/atomic_write', encodeWrite(write))).toBe(`400 ${text}`);
});

test.each<readonly [string, object]>([
  ['Too many read ranges requested in one read request.', { ranges: many(11, range) }],
  [
    'The read range limit of the snapshot read request is invalid.',
    { ranges: [{ ...range, limit: 0 }] },
  ],
  [
    'The total number of entries requested across read ranges in the read request is too large.',
    { ranges: [{ ...range, limit: 1001 }] },
  ],
])('a read is refused with: %s', async (text, read) => {
  expect(await responseTo('/v2/snapshot_read', encodeRead(read))).toBe(`400 ${text}`);
});

test('a watch of 11 keys is refused', async () => {
  const response = await responseTo('/v2/watch', encodeWatch({ keys: many(11, { key }) }));
  expect(response).toBe('400 Too many keys watched in a single watch request.');
});
