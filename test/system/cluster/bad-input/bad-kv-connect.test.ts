/**
 * Sends invalid KV Connect requests to a node over both HTTP versions. Each must get the exact status and text that
 * Deno's clients know, and never a 5xx.
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { encodeRead, encodeWatch, encodeWrite } from '../../../rpc/kvconnect/datapath-reference.ts';
import { encodeFields } from '../../../../net/http2/hpack.ts';
import { hello, RawPeer, plainBlock } from '../../../net/http2/server-support.ts';
import { frame } from '../../../net/http2/support.ts';
import { http1, RawClient } from '../../../rpc/http/support.ts';
import { keyOf } from '../../../rpc/grpc/fake-gateway.ts';
import { BadHttpTarget, token } from '../../../support/cluster/bad-http-target.ts';
import type { HttpResult } from '../../../support/cluster/bad-http-target.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

const seed = 20_261_125;
const paths = ['/v2/snapshot_read', '/v2/atomic_write', '/v2/watch'];

let target: BadHttpTarget;
beforeAll(async () => {
  target = await BadHttpTarget.start();
});
afterEach(async () => {
  await target.requireServing();
});
afterAll(async () => {
  await target.close();
});

type Fields = Readonly<Record<string, string | undefined>>;

/** Sends the request over HTTP/1.1 and HTTP/2, and returns the status and text of each response. */
async function responsesOf(
  path: string,
  body: Uint8Array | string,
  change: Fields = {},
): Promise<readonly string[]> {
  const fields = Object.entries({ ...target.headers, ...change }).filter(
    (field): field is [string, string] => field[1] !== undefined,
  );
  const headers = Object.fromEntries(fields);
  const bytes = Buffer.from(body);
  const got = [
    await target.sendHttp1(path, bytes, headers),
    await target.sendHttp2(path, bytes, headers),
  ];
  return got.map(textOf);
}

function textOf({ status, body }: HttpResult): string {
  return `${status} ${body.toString()}`;
}

const both = (response: string): readonly string[] => [response, response];
const malformed = '401 Malformed authorization header.';
const invalid = '401 Invalid access token.';
const noVersion = '400 Expected protocol version 2.';
const noDatabase = '400 Invalid database id.';
const idHeader = 'x-denokv-database-id';

describe('authentication', () => {
  test.each<[string, Fields, string]>([
    ['no token', { authorization: undefined }, malformed],
    ['an empty header', { authorization: '' }, malformed],
    ['a token without a scheme', { authorization: token }, malformed],
    ['another scheme', { authorization: `Basic ${token}` }, invalid],
    ['a scheme alone', { authorization: 'Bearer' }, malformed],
    ['a wrong token', { authorization: 'Bearer wrong-wrong-wrong' }, invalid],
    ['half of the token', { authorization: `Bearer ${token.slice(0, 12)}` }, invalid],
    ['the token with a suffix', { authorization: `Bearer ${token} `.concat('x') }, invalid],
    ['two spaces', { authorization: `Bearer  ${token}` }, invalid],
    ['the token in upper case', { authorization: `Bearer ${token.toUpperCase()}` }, invalid],
    [
      'a token that is not ASCII',
      { authorization: 'Bearer \u00e9\u00e8\u00fc\u00df\u00e4\u00f6' },
      invalid,
    ],
    ['a token of 8 kB', { authorization: `Bearer ${'t'.repeat(8000)}` }, invalid],
  ])('rejects %s', async (_name, change, response) => {
    for (const path of paths) expect(await responsesOf(path, '', change)).toEqual(both(response));
    expect(await responsesOf('/', '{"supportedVersions":[3]}', change)).toEqual(both(response));
  });

  test.each(['another-token', token])('rejects a second token, "%s"', async (second) => {
    const lines = `${target.headerLines}authorization: Bearer ${second}\r\n`;
    using client = await RawClient.open(target.port, http1('POST', paths[0] ?? '', '', lines));
    await client.find(/Invalid access token\.$/);
    expect(client.text).toMatch(/^HTTP\/1\.1 401 /);
    const block = Buffer.concat([
      plainBlock(paths[0] ?? '', { ...target.headers }),
      encodeFields([['authorization', `Bearer ${second}`]]),
    ]);
    using peer = await RawPeer.open(target.port, hello);
    peer.send(frame(1, 5, 1, block));
    await peer.find((seen) => seen.type === 0 && seen.streamId === 1 && seen.flags === 1);
    expect(peer.data(1).toString()).toBe('Invalid access token.');
  });

  test('ignores the case of the scheme', async () => {
    const change = { authorization: `bEARER ${token}` };
    const [first = '', second = ''] = await responsesOf('/v2/snapshot_read', '', change);
    expect([first.slice(0, 3), second.slice(0, 3)]).toEqual(['200', '200']);
  });
});

describe('the headers of the data path', () => {
  test.each<[string, Fields, string]>([
    ['no version', { 'x-denokv-version': undefined }, noVersion],
    ['an unknown version', { 'x-denokv-version': '9' }, noVersion],
    ['a version that is not a number', { 'x-denokv-version': 'two' }, noVersion],
    ['a version with a leading zero', { 'x-denokv-version': '03' }, noVersion],
    ['two versions', { 'x-denokv-version': '2, 3' }, noVersion],
    [
      'no version and no token',
      { 'x-denokv-version': undefined, authorization: undefined },
      noVersion,
    ],
    ['no database', { [idHeader]: undefined }, noDatabase],
    ['a database id that is not a UUID', { [idHeader]: 'nonsense' }, noDatabase],
    ['another UUID', { [idHeader]: '3f2504e0-4f89-41d3-9a0c-0305e82c3301' }, noDatabase],
    ['8 kB', { [idHeader]: '0'.repeat(8000) }, noDatabase],
    ['a database and no token', { [idHeader]: 'nonsense', authorization: undefined }, malformed],
  ])('with %s', async (_name, change, response) => {
    for (const path of paths) {
      expect(await responsesOf(path, Buffer.alloc(9, 0xff), change)).toEqual(both(response));
    }
  });
});

describe('the metadata exchange', () => {
  const noList = '400 The server requires at least protocol version 2. Use Deno 1.38.0 or newer.';
  const noCommon =
    '400 The server could not negotiate a protocol version. The server requires protocol version 2 or 3.';
  test.each<[string, string | Uint8Array, string]>([
    ['nothing', '', noList],
    ['invalid JSON', 'supportedVersions', noList],
    ['truncated JSON', '{"supportedVersions":[1,2', noList],
    ['null', 'null', noList],
    ['a number', '3', noList],
    ['a list', '[1,2,3]', noList],
    ['no versions', '{}', noList],
    ['versions that are a number', '{"supportedVersions":3}', noList],
    ['versions that are a string', '{"supportedVersions":"123"}', noList],
    ['versions that are an array-like object', '{"supportedVersions":{"0":3,"length":1}}', noList],
    ['an empty list of versions', '{"supportedVersions":[]}', noCommon],
    ['texts', '{"supportedVersions":["2","3"]}', noCommon],
    [
      'only unsupported versions, of every JSON type',
      '{"supportedVersions":[1,4,-3,3.5,1e999,null,{},[3]]}',
      noCommon,
    ],
    ['a prototype', '{"__proto__":{"supportedVersions":[3]}}', noList],
    ['a hundred thousand versions', `{"supportedVersions":[${'1,'.repeat(100_000)}1]}`, noList],
    ['deep nesting', '['.repeat(16_000), noList],
    [
      'deep nesting in the list',
      `{"supportedVersions":${'['.repeat(8000)}${']'.repeat(8000)}}`,
      noCommon,
    ],
    ['invalid UTF-8', Buffer.alloc(1000, 0xff), noList],
    ['NUL', Buffer.alloc(1000), noList],
    ['2 MiB', Buffer.alloc(2 * 1024 * 1024, 0x20), noList],
  ])('with %s', async (_name, body, response) => {
    expect(await responsesOf('/', body)).toEqual(both(response));
  });
});

const key = keyOf('a');
const read = encodeRead({ ranges: [{ start: key, end: keyOf('b'), limit: 100 }] });
const write = encodeWrite({
  checks: [{ key, versionstamp: Buffer.alloc(10) }],
  mutations: [{ mutation_type: 1, key, value: { data: Buffer.from('x'), encoding: 3 } }],
  enqueues: [{ payload: Buffer.from('x'), keys_if_undelivered: [key], backoff_schedule: [100] }],
});
const bodies = [
  ['/v2/snapshot_read', read],
  ['/v2/atomic_write', write],
  ['/v2/watch', encodeWatch({ keys: [{ key }] })],
] as const;

/** Encodes a varint, padded to at least `length` bytes. */
function varint(value: number, length = 1): Buffer {
  const bytes: number[] = [];
  for (let rest = value; rest > 0 || bytes.length < length; rest = Math.floor(rest / 128)) {
    bytes.push((rest % 128) + 128);
  }
  bytes.push((bytes.pop() ?? 128) - 128);
  return Buffer.from(bytes);
}
const nested = (depth: number): Buffer => {
  let bytes: Buffer = Buffer.alloc(0);
  for (let at = 0; at < depth; at++)
    bytes = Buffer.concat([Buffer.of(0x0a), varint(bytes.length), bytes]);
  return bytes;
};

describe('invalid protobuf is refused on every path:', () => {
  test.each<[string, Uint8Array]>([
    ['a field without a value', Buffer.of(0x0a)],
    ['a truncated field', Buffer.of(0x0a, 0x7f, 1, 2)],
    ['a field of 4 GiB', Buffer.of(0x0a, 0xff, 0xff, 0xff, 0xff, 0x0f)],
    [
      'a field of 2^63 bytes',
      Buffer.concat([Buffer.of(0x0a), Buffer.alloc(9, 0xff), Buffer.of(1)]),
    ],
    [
      'a varint of eleven bytes',
      Buffer.concat([Buffer.of(0x78), Buffer.alloc(10, 0xff), Buffer.of(1)]),
    ],
    ['an unterminated tag', Buffer.alloc(12, 0xff)],
    ['field number 0', Buffer.of(0x02, 0)],
    ['a start-group tag', Buffer.of(0x7b)],
    ['an end-group tag', Buffer.of(0x0c)],
    ['nested groups', Buffer.alloc(100_000, 0x0b)],
    ['the wire type 6', Buffer.of(0x0e)],
    ['the wire type 7', Buffer.of(0x0f)],
    ['the wrong wire type for the field', Buffer.of(0x08, 1)],
    ['a truncated fixed32', Buffer.of(0x7d, 1, 2)],
    ['50 000 fields', Buffer.alloc(100_000, Buffer.of(0x78, 0))],
    ['50 000 empty messages', Buffer.alloc(100_000, Buffer.of(0x0a, 0))],
  ])('%s', async (_name, body) => {
    for (const path of paths) {
      const responses = await responsesOf(path, body);
      for (const response of responses) expect(response).toMatch(/^400 \w/);
      expect(responses.join()).not.toMatch(/authorization/i);
      expect(responses[0]).toBe(responses[1]);
    }
  });

  test('deeply nested messages', async () => {
    for (const path of paths) {
      const [first, second] = await responsesOf(path, nested(10_000));
      expect(first).toMatch(/^400 /);
      expect(second).toBe(first);
    }
  });

  test('a valid message truncated at every offset', async () => {
    const statuses = new Set<number>();
    for (const [path, body] of bodies) {
      if (path === '/v2/watch') continue;
      for (let length = 1; length < body.length; length++) {
        const { status } = await target.sendHttp1(path, body.subarray(0, length));
        statuses.add(status);
      }
    }
    // A message truncated between two fields is still valid.
    expect(statuses).toEqual(new Set([200, 400]));
  });

  test(`corrupted messages and random bytes (seed ${seed}) get a 200 or 400`, async () => {
    const random = seededRandom(seed);
    const below = (bound: number): number => Math.floor(random.next() * bound);
    const count = new Map<number, number>();
    for (let round = 0; round < 2000; round++) {
      const [path, right] = bodies[below(2)] ?? bodies[0];
      const body = Buffer.from(below(2) === 0 ? right : Buffer.alloc(below(200)));
      const isRandom = below(3) === 0;
      for (let flaws = isRandom ? body.length : 1 + below(3); flaws > 0; flaws--) {
        if (body.length > 0) body[below(body.length)] = below(256);
      }
      const { status } = await target.sendHttp1(path, body);
      count.set(status, (count.get(status) ?? 0) + 1);
    }
    expect(new Set(count.keys())).toEqual(new Set([200, 400]));
    expect(count.get(400)).toBeGreaterThan(500);
  });
});

const many = <T>(count: number, item: T): T[] => Array.from({ length: count }, () => item);

describe('a request beyond a limit', () => {
  const set = { mutation_type: 1, key, value: { data: Buffer.from('x'), encoding: 3 } };
  const range = { start: key, end: keyOf('b'), limit: 1 };
  test.each<[string, string, Buffer, string]>([
    [
      '11 ranges',
      'snapshot_read',
      encodeRead({ ranges: many(11, range) }),
      'Too many read ranges requested in one read request.',
    ],
    [
      '1001 entries',
      'snapshot_read',
      encodeRead({ ranges: [{ ...range, limit: 1001 }] }),
      'The total number of entries requested across read ranges in the read request is too large.',
    ],
    [
      'a limit of 0',
      'snapshot_read',
      encodeRead({ ranges: [{ ...range, limit: 0 }] }),
      'The read range limit of the snapshot read request is invalid.',
    ],
    [
      'a negative limit',
      'snapshot_read',
      encodeRead({ ranges: [{ ...range, limit: -5 }] }),
      'The read range limit of the snapshot read request is invalid.',
    ],
    [
      'a boundary of 2050 bytes',
      'snapshot_read',
      encodeRead({ ranges: [{ ...range, end: Buffer.alloc(2050, 1) }] }),
      'A key exceeds the key size limit.',
    ],
    [
      '101 checks',
      'atomic_write',
      encodeWrite({ checks: many(101, { key }) }),
      'Too many checks included in atomic write.',
    ],
    [
      '1001 mutations',
      'atomic_write',
      encodeWrite({ mutations: many(1001, set) }),
      'Too many mutations / enqueues included in atomic write.',
    ],
    [
      '1001 messages',
      'atomic_write',
      encodeWrite({ enqueues: many(1001, { payload: Buffer.of(1) }) }),
      'Too many mutations / enqueues included in atomic write.',
    ],
    [
      'a value of 65 537 bytes',
      'atomic_write',
      encodeWrite({ mutations: [{ ...set, value: { data: Buffer.alloc(65_537), encoding: 3 } }] }),
      'A value exceeds the value size limit.',
    ],
    [
      '900 kB',
      'atomic_write',
      encodeWrite({
        mutations: many(15, { ...set, value: { data: Buffer.alloc(60_000), encoding: 3 } }),
      }),
      'The total size of the atomic write is too large.',
    ],
    [
      'a short versionstamp',
      'atomic_write',
      encodeWrite({ checks: [{ key, versionstamp: Buffer.of(1) }] }),
      'Invalid versionstamp.',
    ],
    [
      'an unknown mutation',
      'atomic_write',
      encodeWrite({ mutations: [{ ...set, mutation_type: 99 }] }),
      'Invalid mutation kind or arguments.',
    ],
    [
      'an unknown encoding',
      'atomic_write',
      encodeWrite({ mutations: [{ ...set, value: { data: Buffer.of(1), encoding: 9 } }] }),
      'The value encoding 9 is unknown.',
    ],
    [
      'an expiry below -1',
      'atomic_write',
      encodeWrite({ mutations: [{ ...set, expire_at_ms: -2 }] }),
      'Invalid mutation expire at.',
    ],
    [
      '11 keys',
      'watch',
      encodeWatch({ keys: many(11, { key }) }),
      'Too many keys watched in a single watch request.',
    ],
  ])('%s is refused with the text that clients know', async (_name, method, body, text) => {
    expect(await responsesOf(`/v2/${method}`, body)).toEqual(both(`400 ${text}`));
  });

  test('a body of 3 MiB is too large', async () => {
    for (const path of ['/', ...paths]) {
      expect(await responsesOf(path, Buffer.alloc(3 * 1024 * 1024))).toEqual(both('413 '));
    }
  });
});

test('the token never appears in a log', () => {
  expect(target.cluster.logs()).not.toContain(token);
});
