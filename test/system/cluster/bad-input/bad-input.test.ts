/**
 * Sends malformed input to a cluster's gRPC and peer ports. Each error must name the problem, and every node must keep
 * serving other clients.
 */
import { once } from 'node:events';
import { gzipSync } from 'node:zlib';
import { status } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { asClusterId, asNodeId } from '../../../../base/brand.ts';
import { AtomicRequest, GetRequest, ListRequest } from '../../../../protos/gen/kv.ts';
import {
  decodeForwardOutcomes,
  encodeForwardCommands,
  encodeForwardHandshake,
} from '../../../../rpc/peer/codec/forward-codec.ts';
import type { Handshake } from '../../../../rpc/peer/handshake.ts';
import { encodeExchangeHandshake } from '../../../../rpc/peer/codec/raft-codec.ts';
import { latestClusterVersion } from '../../../../api/model/index.ts';
import { framed, RawClient, readResponse } from '../../../support/rpc/raw-client.ts';
import { http2Preface, sendUntilGoAway } from '../../../support/rpc/raw-socket.ts';
import { BadInputTarget } from '../../../support/cluster/bad-input-target.ts';
import { stringKey } from '../../../support/cluster/cluster-client.ts';
import { seededRandom } from '../../../support/seeded-random.ts';

const seed = 20_260_401;
const methods = {
  get: '/kvorum.kv.v1.KV/Get',
  list: '/kvorum.kv.v1.KV/List',
  atomic: '/kvorum.kv.v1.KV/Atomic',
  status: '/kvorum.admin.v1.Admin/Status',
  health: '/grpc.health.v1.Health/Check',
  healthWatch: '/grpc.health.v1.Health/Watch',
  reflection: '/grpc.reflection.v1.ServerReflection/ServerReflectionInfo',
  hello: '/kvorum.raft.v1.Peer/Hello',
  adopt: '/kvorum.raft.v1.Peer/Adopt',
  exchange: '/kvorum.raft.v1.Peer/Exchange',
  forward: '/kvorum.raft.v1.Peer/Forward',
} as const;

let target: BadInputTarget;
beforeAll(async () => {
  target = await BadInputTarget.start();
});
afterEach(async () => {
  await target.requireServing();
});
afterAll(async () => {
  await target.close();
});

const largeValue = Buffer.alloc(60_000, 'v');
const mebibyte = 1024 * 1024;
const keyTooLong = Buffer.concat([Buffer.of(1), Buffer.alloc(2047, 7), Buffer.of(0)]);
const set = { kind: 1, key: stringKey('a'), value: { data: Buffer.from('x'), encoding: 3 } };
const many = <T>(count: number, item: T): T[] => Array.from({ length: count }, () => item);

type Call = readonly [path: string, message: Uint8Array];
const get = (request: object): Call => [methods.get, GetRequest.encode(request).finish()];
const list = (request: object): Call => [methods.list, ListRequest.encode(request).finish()];
const atomic = (request: object): Call => [methods.atomic, AtomicRequest.encode(request).finish()];

describe('an invalid request is refused with the reason and the limit', () => {
  test.each([
    ['a get of a long key', get({ keys: [keyTooLong] }), /key size limit.* 2049 .* 2048 are/],
    ['a get of 1001 keys', get({ keys: many(1001, stringKey('a')) }), /Too many keys.* 1000 are/],
    ['an unknown consistency', get({ consistency: 77 }), /consistency 77 is unknown/],
    ['a long key', atomic({ mutations: [{ ...set, key: keyTooLong }] }), /key size.* 2049 .* 2048/],
    ['an empty key', atomic({ mutations: [{ ...set, key: Buffer.of() }] }), /key cannot be empty/],
    [
      'a malformed key',
      atomic({ mutations: [{ ...set, key: Buffer.of(0x30) }] }),
      /is malformed: /,
    ],
    [
      'an unterminated key',
      atomic({ mutations: [{ ...set, key: Buffer.of(2, 65) }] }),
      /malformed: /,
    ],
    [
      'a long value',
      atomic({ mutations: [{ ...set, value: { data: Buffer.alloc(65_537), encoding: 3 } }] }),
      /value size limit.* 65537 .* 65536 are/,
    ],
    [
      '1001 mutations',
      atomic({ mutations: many(1001, set) }),
      /Too many mutations.* 1001, 1000 are/,
    ],
    [
      '101 checks',
      atomic({ checks: many(101, { key: set.key }) }),
      /Too many checks.* 101, 100 are/,
    ],
    [
      'too many bytes in total',
      atomic({ mutations: many(14, { ...set, value: { data: largeValue, encoding: 3 } }) }),
      /total size.* 840\d+ bytes, 819200 are/,
    ],
    [
      'a short versionstamp',
      atomic({ checks: [{ key: set.key, versionstamp: Buffer.of(1) }] }),
      /1 bytes/,
    ],
    [
      'an unknown mutation',
      atomic({ mutations: [{ ...set, kind: 99 }] }),
      /the kind 99 is unknown/,
    ],
    [
      'an unknown encoding',
      atomic({ mutations: [{ ...set, value: { encoding: 9 } }] }),
      /encoding 9/,
    ],
    [
      'a set without a value',
      atomic({ mutations: [{ kind: 1, key: set.key }] }),
      /set needs a value/,
    ],
    ['no selector', list({}), /must specify either 'prefix' or both/],
    ['a malformed cursor', list({ prefix: Buffer.of(), cursor: '%%%' }), /invalid cursor/],
    [
      'a cursor outside the range',
      list({ start: stringKey('m'), end: stringKey('n'), cursor: 'AmIA' }),
      /cursor out of bounds/,
    ],
    ['a reversed range', list({ start: stringKey('b'), end: stringKey('a') }), /greater than end/],
  ] as const)('%s', async (_name, [path, request], message) => {
    for (const port of target.clientPorts) {
      using raw = new RawClient(port);
      const response = await raw.call(path, framed(request));
      expect(response.status).toBe(status.INVALID_ARGUMENT);
      expect(decodeURIComponent(response.message)).toMatch(message);
      expect(response.detail).toMatchObject({
        code: response.message.includes('allowed') ? 'LIMIT_EXCEEDED' : 'INVALID_REQUEST',
        outcome: 'not-applied',
        retryable: false,
      });
    }
  });
});

describe(`random bytes (seed ${seed})`, () => {
  const clientMethods = [methods.get, methods.list, methods.atomic, methods.status];
  const libraryMethods = [methods.health, methods.healthWatch, methods.reflection];
  const peerMethods = [methods.hello, methods.adopt, methods.exchange, methods.forward];

  /** Returns the statuses of `count` calls whose messages are random bytes. */
  async function statusesOf(port: number, path: string, count: number): Promise<Set<unknown>> {
    using raw = new RawClient(port);
    const random = seededRandom(seed);
    const statuses = new Set<unknown>();
    for (let call = 0; call < count; call++) {
      const length = Math.floor(random.next() ** 3 * 4000);
      const bytes = Buffer.from(Array.from({ length }, () => Math.floor(random.next() * 256)));
      const stream = raw.open(path, { 'grpc-timeout': '30S' });
      stream.end(framed(bytes));
      // If the bytes happen to be a valid service name, the watch never ends by itself.
      if (path === methods.healthWatch) stream.once('data', () => stream.close());
      statuses.add((await readResponse(stream)).status);
    }
    return statuses;
  }

  test.each(clientMethods)(
    'get INVALID_ARGUMENT from %s, unless they happen to be valid',
    async (path) => {
      const statuses = await statusesOf(target.clientPort, path, 200);
      expect(statuses).toContain(status.INVALID_ARGUMENT);
      expect([...statuses].filter((code) => code !== status.OK)).toEqual([status.INVALID_ARGUMENT]);
    },
  );

  test.each(libraryMethods)('do not disturb %s', async (path) => {
    expect((await statusesOf(target.clientPort, path, 50)).size).toBeGreaterThan(0);
  });

  test.each(peerMethods)('from a peer do not disturb %s', async (path) => {
    const statuses = await statusesOf(target.peerPort, path, 200);
    const isStream = path === methods.exchange || path === methods.forward;
    const expected = path === methods.hello ? status.OK : status.INVALID_ARGUMENT;
    // The first message of a stream from an unknown peer is limited to the size of a handshake.
    const tooLong = isStream ? [status.RESOURCE_EXHAUSTED] : [];
    expect(statuses).toEqual(new Set([expected, ...tooLong]));
  });

  test.each([
    [methods.get, 0x0a],
    [methods.list, 0x32],
    [methods.atomic, 0x12],
    [methods.status, 0x08],
  ] as const)(
    'with a million empty fields are refused by %s before decoding',
    async (path, tag) => {
      using raw = new RawClient(target.clientPort);
      const response = await raw.call(path, framed(Buffer.alloc(2_000_000, Buffer.of(tag, 0))));
      expect(response.status).toBe(status.INVALID_ARGUMENT);
      expect(decodeURIComponent(response.message)).toMatch(/too many/i);
    },
  );
});

describe('input that is not valid gRPC', () => {
  const [, request] = get({ keys: [set.key] });
  test.each([
    ['a prefix longer than the message', Buffer.concat([Buffer.of(0, 0, 0, 1, 0), request]), 12],
    ['a prefix shorter than the message', Buffer.concat([Buffer.of(0, 0, 0, 0, 2), request]), 12],
    ['two messages', Buffer.concat([framed(request), framed(request)]), 12],
    ['no message', Buffer.alloc(0), 12],
    ['a message beyond the receive limit', Buffer.concat([Buffer.of(0, 0, 48, 0, 0), request]), 8],
  ])('%s is refused', async (_name, body, code) => {
    using raw = new RawClient(target.clientPort);
    const response = await raw.call(methods.get, body);
    expect(response.status).toBe(code);
    expect(response.message).not.toBe('');
  });

  test.each(['gzip', 'unheard-of'])(
    'a message marked as compressed with %s is refused before decoding',
    async (encoding) => {
      using raw = new RawClient(target.clientPort);
      const bomb = framed(gzipSync(Buffer.alloc(mebibyte)), 1);
      const stream = raw.open(methods.get, { 'grpc-encoding': encoding });
      stream.end(bomb);
      const [headers] = (await once(stream, 'response')) as [Record<string, unknown>];
      expect(headers).toMatchObject({
        'grpc-status': String(status.UNIMPLEMENTED),
        'grpc-accept-encoding': 'identity',
      });
    },
  );

  test.each(['/kvorum.kv.v1.KV/Drop', '/some.other.Service/Get', '/'])(
    'the method %s is unimplemented',
    async (path) => {
      using raw = new RawClient(target.clientPort);
      const response = await raw.call(path, framed(request));
      expect(response.status).toBe(status.UNIMPLEMENTED);
      expect(decodeURIComponent(response.message)).toContain(path);
    },
  );

  test('another content type gets HTTP status 415', async () => {
    using raw = new RawClient(target.clientPort);
    const stream = raw.open(methods.get, { 'content-type': 'application/json' });
    const [headers] = (await once(stream, 'response')) as [Record<string, unknown>];
    expect(headers[':status']).toBe(415);
  });

  test.each([
    ['HTTP/1.1', Buffer.from('GET / HTTP/1.1\r\nhost: localhost\r\n\r\n')],
    ['a TLS ClientHello', Buffer.from('16030100c8010000c40303', 'hex')],
    ['zeros', Buffer.alloc(100_000)],
    [
      'a frame that is too large',
      Buffer.concat([http2Preface, Buffer.of(255, 255, 255, 0, 0, 0, 0, 0, 1)]),
    ],
    [
      'data on a stream that is not open',
      Buffer.concat([http2Preface, Buffer.of(0, 0, 0, 0, 0, 0, 0, 0, 9)]),
    ],
  ])('%s closes the connection with GOAWAY, on either port', async (_name, bytes) => {
    for (const port of [target.clientPort, target.peerPort]) {
      await expect(sendUntilGoAway(port, bytes)).resolves.toBe(undefined);
    }
  });
});

const unknownId = 'feedfeedfeedfeed';
/**
 * Returns the handshake of a node that may have just joined, overridden by `change`. It uses an unknown id, because a
 * member's id would disconnect that member.
 */
function handshake(change: Partial<Handshake> = {}): Handshake {
  const { clusterId, nodeId } = target.status;
  if (clusterId === undefined) throw new Error('no cluster');
  const protocol = {
    protocol: 1,
    maxClusterVersion: latestClusterVersion,
    electionTimeoutMs: 500,
    incarnation: 1,
    peerAddress: '127.0.0.1:9',
    startedAtMs: 1,
  };
  return { ...protocol, clusterId, from: asNodeId(unknownId), to: nodeId, ...change };
}

describe('a caller on the peer port', () => {
  test.each([
    [
      'another cluster',
      { clusterId: asClusterId('b'.repeat(32)) },
      /belongs to cluster .* the caller to b+$/,
    ],
    ['another target node', { to: asNodeId(unknownId) }, /the caller wants feed/],
    ['another protocol', { protocol: 9 }, /this node speaks protocol 1, the caller 9/],
    ['an old release', { maxClusterVersion: 5 }, /runs a release before 0.6.0/],
  ] as const)('whose handshake names %s is refused', async (_name, change, message) => {
    for (const [path, encode] of [
      [methods.exchange, encodeExchangeHandshake],
      [methods.forward, encodeForwardHandshake],
    ] as const) {
      using raw = new RawClient(target.peerPort);
      const response = await raw.call(path, framed(encode(handshake(change))));
      expect(response.status).toBe(status.FAILED_PRECONDITION);
      expect(decodeURIComponent(response.message)).toMatch(message);
    }
  });

  test('that claims the id of the node itself is refused', async () => {
    using raw = new RawClient(target.peerPort);
    const itself = handshake({ from: target.status.nodeId });
    const response = await raw.call(methods.exchange, framed(encodeExchangeHandshake(itself)));
    expect(response.status).toBe(status.FAILED_PRECONDITION);
    expect(decodeURIComponent(response.message)).toContain('which is this node');
  });

  test('that sends random messages after the handshake loses its stream', async () => {
    const random = seededRandom(seed);
    for (let round = 0; round < 50; round++) {
      const length = 1 + Math.floor(random.next() * 200);
      const bytes = Buffer.from(Array.from({ length }, () => Math.floor(random.next() * 256)));
      for (const [path, hello] of [
        [methods.exchange, encodeExchangeHandshake(handshake())],
        [methods.forward, encodeForwardHandshake(handshake())],
      ] as const) {
        using raw = new RawClient(target.peerPort);
        const response = await raw.call(path, Buffer.concat([framed(hello), framed(bytes)]));
        expect(response.status).toBe(status.INVALID_ARGUMENT);
      }
    }
  });

  test('that forwards invalid commands gets INVALID_REQUEST for each', async () => {
    using raw = new RawClient(target.peerPort);
    const random = seededRandom(seed);
    const commands = Array.from({ length: 100 }, (_, id) => ({
      id,
      term: target.status.term,
      command: Uint8Array.from({ length: id }, () => Math.floor(random.next() * 256)),
    }));
    const stream = raw.open(methods.forward);
    stream.write(framed(encodeForwardHandshake(handshake())));
    stream.write(framed(encodeForwardCommands(commands)));
    await once(stream, 'data');
    const [responses] = (await once(stream, 'data')) as [Buffer];
    const outcomes = decodeForwardOutcomes(responses.subarray(5));
    stream.close();
    expect(outcomes).toHaveLength(commands.length);
    for (const { outcome } of outcomes) {
      expect(outcome).toMatchObject({ kind: 'refused', code: 'INVALID_REQUEST' });
    }
  });
});
