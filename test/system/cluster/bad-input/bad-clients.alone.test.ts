/**
 * Tests gRPC clients that tie up resources: they stop reading, stop sending, cancel or sit idle. The node must keep
 * serving other clients, with bounded memory.
 *
 * Cases that wait for a timeout start before the first test and are checked in the last ones.
 */
import { once } from 'node:events';
import type { ClientHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { performance } from 'node:perf_hooks';
import { status } from '@grpc/grpc-js';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { GetRequest, ListRequest } from '../../../../protos/gen/kv.ts';
import { listStallMs } from '../../../../api/limits.ts';
import { framed, RawClient, readResponse } from '../../../support/rpc/raw-client.ts';
import type { RawResponse } from '../../../support/rpc/raw-client.ts';
import { http2Preface, http2SettingsAck, openSockets } from '../../../support/rpc/raw-socket.ts';
import { BadInputTarget } from '../../../support/cluster/bad-input-target.ts';
import { stringKey } from '../../../support/cluster/cluster-client.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';

const paths = {
  get: '/kvorum.kv.v1.KV/Get',
  list: '/kvorum.kv.v1.KV/List',
  atomic: '/kvorum.kv.v1.KV/Atomic',
} as const;
const http2Cancel = 8;
const mebibyte = 1024 * 1024;
/** 24 MB in all, more than the kernel buffers for a client that does not read. */
const largeValue = Buffer.alloc(60_000, 'v');
const largeCount = 400;
const listOfAll = framed(ListRequest.encode({ prefix: new Uint8Array(0) }).finish());
const getOne = framed(GetRequest.encode({ keys: [stringKey('a')] }).finish());

let target: BadInputTarget;
let began: number;
let slowClient: RawClient;
/** The response to a list that is read only after the node has timed it out. */
let unreadResponse: Promise<RawResponse>;
const silent: { readonly what: string; readonly sockets: readonly Socket[] }[] = [];

beforeAll(async () => {
  target = await BadInputTarget.start();
  for (let at = 0; at < largeCount; at += 10) {
    const mutations = Array.from({ length: 10 }, (_, offset) => ({
      kind: 'set' as const,
      key: stringKey(`large${at + offset}`),
      value: { bytes: largeValue, encoding: 'bytes' as const },
    }));
    await target.client.atomic({ checks: [], mutations });
  }
  began = performance.now();
  slowClient = new RawClient(target.clientPort);
  const unread = slowClient.open(paths.list);
  unread.end(listOfAll);
  unreadResponse = waitFor('the unread list to time out', hasListTimedOut, 50_000).then(
    async () => await readResponse(unread),
  );
  for (const [where, port] of [
    ['client', target.clientPort],
    ['peer', target.peerPort],
  ] as const) {
    for (const [what, first] of [
      ['sends nothing', Buffer.alloc(0)],
      ['stops in the preface', http2Preface.subarray(0, 10)],
      ['stops after the preface', http2Preface],
    ] as const) {
      silent.push({
        what: `${what} on the ${where} port`,
        sockets: await openSockets(port, 30, first),
      });
    }
  }
});

afterEach(async () => {
  await target.requireServing();
});

afterAll(async () => {
  slowClient[Symbol.dispose]();
  for (const { sockets } of silent) for (const socket of sockets) socket.destroy();
  await target.close();
});

/** The connections of one misbehaving client. */
class Connections implements Disposable {
  readonly #all: readonly RawClient[];

  constructor(count: number) {
    this.#all = Array.from({ length: count }, () => new RawClient(target.clientPort));
  }

  /** Calls `open` `perConnection` times on each connection. */
  openOnEach(
    perConnection: number,
    open: (raw: RawClient) => ClientHttp2Stream,
  ): readonly ClientHttp2Stream[] {
    return this.#all.flatMap((raw) => Array.from({ length: perConnection }, () => open(raw)));
  }

  [Symbol.dispose](): void {
    for (const raw of this.#all) raw[Symbol.dispose]();
  }
}

test('a thousand idle connections cost little, and others are served', async () => {
  const before = await target.memoryBytes();
  const hello = Buffer.concat([http2Preface, http2SettingsAck]);
  const idle = await openSockets(target.clientPort, 1000, hello);
  await target.requireServing();
  const bytesEach = ((await target.memoryBytes()) - before) / idle.length;
  expect(idle.filter(({ destroyed }) => destroyed)).toEqual([]);
  for (const socket of idle) socket.destroy();
  expect(bytesEach).toBeLessThan(100_000);
});

test('unfinished requests fill the receive budget, then time out', async () => {
  using connections = new Connections(4);
  const before = await target.memoryBytes();
  const almost = framed(Buffer.alloc(2_000_000)).subarray(0, -1);
  const streams = connections.openOnEach(12, (raw) => {
    const stream = raw.open(paths.atomic);
    stream.write(almost);
    return stream;
  });
  const responses = streams.map(readResponse);
  const first = await Promise.race(responses);
  expect([first.status, decodeURIComponent(first.message), first.detail?.code]).toEqual([
    status.RESOURCE_EXHAUSTED,
    'too many requests are arriving at this node: this user or this database is at its share',
    'OVERLOADED',
  ]);
  await target.requireServing();
  expect((await target.memoryBytes()) - before).toBeLessThan(200 * mebibyte);
  const messages = (await Promise.all(responses)).map(({ message }) => decodeURIComponent(message));
  expect(messages).toContain('the request did not arrive in time');
});

test('unread lists fill the send budget: further lists are refused, small responses are not', async () => {
  const before = await target.memoryBytes();
  for (let wave = 0; wave < 2; wave++) {
    using connections = new Connections(8);
    const streams = connections.openOnEach(100, (raw) => {
      const stream = raw.open(paths.list);
      stream.end(listOfAll);
      return stream;
    });
    const responses = await Promise.all(streams.map(headersOf));
    const refused = responses.filter((headers) => 'grpc-status' in headers);
    expect(refused.length).toBeGreaterThan(0);
    expect(refused[0]).toMatchObject({
      'grpc-status': String(status.RESOURCE_EXHAUSTED),
      'grpc-message': encodeURIComponent('too many responses on this node have not been read'),
    });
    await target.requireServing();
  }
  const whole = largeCount * largeValue.length;
  const { length: chunk } = await listWhole();
  expect(chunk).toBeGreaterThan(whole);
  expect((await target.memoryBytes()) - before).toBeLessThan(768 * mebibyte);
});

/** Returns the response headers, which carry the status in a trailers-only response. */
async function headersOf(stream: ClientHttp2Stream): Promise<object> {
  return await new Promise((resolve) => {
    stream.once('response', resolve);
  });
}

/** Reads the whole list, retrying until the node has capacity for it. */
async function listWhole(): Promise<Buffer> {
  return await waitFor('a list to be served', async () => {
    using raw = new RawClient(target.clientPort);
    const response = await raw.call(paths.list, listOfAll);
    return response.status === status.OK ? response.body : undefined;
  });
}

test('thousands of cancelled calls leak no memory', async () => {
  const before = await target.memoryBytes();
  for (let round = 0; round < 5; round++) {
    using raw = new RawClient(target.clientPort);
    await once(raw.session, 'connect');
    const streams = Array.from({ length: 900 }, (_, number) => {
      const [path, body] = number % 2 === 0 ? [paths.get, getOne] : [paths.list, listOfAll];
      const stream = raw.open(path);
      stream.end(body);
      return stream;
    });
    const closed = streams.map(readResponse);
    // Cancel half of the calls before they are sent, the rest while the node handles them.
    for (const stream of streams.slice(450)) stream.close(http2Cancel);
    await new Promise((resolve) => setImmediate(resolve));
    for (const stream of streams) stream.close(http2Cancel);
    await Promise.all(closed);
  }
  expect((await listWhole()).length).toBeGreaterThan(largeCount * largeValue.length);
  expect((await target.memoryBytes()) - before).toBeLessThan(200 * mebibyte);
});

test('a list that is not read for 30 s ends with SLOW_READER', async () => {
  const response = await unreadResponse;
  expect([response.status, decodeURIComponent(response.message)]).toEqual([
    status.RESOURCE_EXHAUSTED,
    'the client read nothing for 30000 ms',
  ]);
  expect(response.detail).toMatchObject({ code: 'SLOW_READER', retryable: true });
  expect(response.body.length).toBeGreaterThan(0);
  expect(response.body.length).toBeLessThan((largeCount * largeValue.length) / 10);
});

test('a client that never finishes the handshake is disconnected, on either port', async () => {
  await expect(waitFor('the silent connections to close', areSilentClosed, 60_000)).resolves.toBe(
    true,
  );
});

function areSilentClosed(): true | undefined {
  const open = silent.filter(({ sockets }) => sockets.some(({ destroyed }) => !destroyed));
  return open.length === 0 ? true : undefined;
}

/** True once the node has timed the list out. The read must come before the node discards the buffered data. */
function hasListTimedOut(): true | undefined {
  return performance.now() - began > listStallMs + 1000 ? true : undefined;
}
