/**
 * Black-box conformance to RFC 9113 and RFC 7541. Every case also runs against node:http2, to validate the case; each
 * difference is listed with why it is allowed or wrong.
 */
import { createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { FieldDecoder } from '../../../net/http2/field-decoder.ts';
import { errorCode, frameFlag, frameType, settingId } from '../../../net/http2/frames.ts';
import { connectionCases, validCases, streamCases, type Ending } from './conformance-cases.ts';
import { hpackCases, validBlocks } from './conformance-hpack.ts';
import { requestCases, validRequests } from './conformance-requests.ts';
import {
  call,
  headers,
  hello,
  RawPeer,
  setting,
  startServer,
  uint32,
  type TestServer,
} from './server-support.ts';
import { respond, frame, grpcMessage } from './support.ts';

const wrong = [...connectionCases, ...streamCases, ...requestCases, ...hpackCases];
const right = [...validCases, ...validRequests, ...validBlocks].map(
  ([section, name, bytes, streamId = 1]) => ({ section, name, bytes, streamId }),
);
const windowMax = 2 ** 31 - 1;
const settings = (...list: readonly Uint8Array[]): Buffer =>
  frame(frameType.settings, 0, 0, Buffer.concat(list));
const grow = (streamId: number, bytes: number): Buffer =>
  frame(frameType.windowUpdate, 0, streamId, uint32(bytes));
const initialWindow = (bytes: number): Buffer =>
  settings(setting(settingId.initialWindowSize, bytes));

/** Returns how the connection or stream ends, or 'stays open' after three round trips. */
async function endOf(peer: RawPeer, streamId = 1): Promise<Ending | 'stays open'> {
  for (let ping = 1; ping <= 3; ping += 1) {
    const pingPayload = Buffer.alloc(8, ping);
    peer.send(frame(frameType.ping, 0, 0, pingPayload));
    const { type, payload } = await peer.find(
      (seen) =>
        seen.type === frameType.goAway ||
        (seen.type === frameType.rstStream && seen.streamId === streamId) ||
        (seen.type === frameType.ping && seen.payload.equals(pingPayload)),
    );
    if (type === frameType.goAway) return { connection: payload.readUInt32BE(4) };
    if (type === frameType.rstStream) return { stream: payload.readUInt32BE(0) };
  }
  return 'stays open';
}

/** Returns the DATA byte count once it reaches the minimum and a round trip has passed. */
async function settledData(peer: RawPeer, bytesMin: number, ids = [1]): Promise<number> {
  const count = (): number => ids.reduce((sum, id) => sum + peer.data(id).length, 0);
  await expect.poll(count).toBeGreaterThanOrEqual(bytesMin);
  await peer.settled();
  await peer.settled();
  return count();
}

const internalError = 2;

/** Returns the outcomes that RFC 9113 allows instead of `expected`. */
function allowed(expected: Ending): readonly Ending[] {
  // A stream error may be treated as a connection error (§5.4.1).
  const code = 'stream' in expected ? expected.stream : expected.connection;
  const connection = { connection: code };
  // A generic code may stand for a specific one (§5.4).
  const generic = [{ connection: errorCode.protocolError }, { connection: internalError }];
  return [expected, connection, ...generic];
}

const ignoresFields =
  'wrong: it drops the field and continues, but §8.2.1 calls the request malformed';
const ignoresClosed = 'allowed: frames on a closed stream may be ignored (§5.1)';

/** Where node:http2 may differ beyond `allowed`, with nghttp2 1.68 to 1.71. */
const nodeDifferences: Readonly<
  Record<string, readonly [does: Ending | 'stays open', why: string]>
> = {
  'CONTINUATION of 16385 bytes': [
    { connection: errorCode.compression },
    'allowed: it decodes while it reads, and may report any of several errors (§5.4)',
  ],
  'a request on a skipped stream id': ['stays open', ignoresClosed],
  'a request on a stream that was reset': ['stays open', ignoresClosed],
  'an invalid value followed by a valid one': [
    'stays open',
    'wrong: it checks only the last of repeated settings, but §6.5.3 processes them in order',
  ],
  'an empty name': ['stays open', ignoresFields],
  'a name with a space': ['stays open', ignoresFields],
  'a name with a control character': ['stays open', ignoresFields],
  'a name with a delete': ['stays open', ignoresFields],
  'a name beyond ASCII': ['stays open', ignoresFields],
  'a name with a colon': ['stays open', ignoresFields],
  'a value with a zero': ['stays open', ignoresFields],
  'a value with a line feed': ['stays open', ignoresFields],
  'a value with a carriage return': ['stays open', ignoresFields],
  'a value that begins with a space': ['stays open', ignoresFields],
  'a value that ends with a tab': ['stays open', ignoresFields],
  'a request on a closed stream': [{ connection: 5 }, 'allowed: STREAM_CLOSED (§5.1)'],
  'PRIORITY on stream 0': ['stays open', 'wrong: §6.3 makes it a connection error'],
};

/** Valid input that node:http2 rejects. */
const refusedByNode: Readonly<Record<string, string>> = {
  'a stream that depends on itself': 'outdated: RFC 7540 made it an error, RFC 9113 does not',
  'an unsolicited PING ack':
    'allowed: its meaning is unspecified, and a connection may be ended at any time (§5.4.1)',
  'no :authority': 'wrong: a client that has none must leave it out (§8.3.1)',
  'an entry of a refused request': 'allowed: a stream error may end the connection (§5.4.1)',
};

/** `/t/Hold` never responds, `/t/Slow` does not read, and all other paths echo. */
function respondWithNode(stream: ServerHttp2Stream, path: string | undefined): void {
  stream.on('error', () => undefined);
  if (path === '/t/Slow') return;
  const chunks: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  stream.on('end', () => {
    if (path === '/t/Hold' || stream.destroyed) return;
    respond(stream, [Buffer.concat(chunks).subarray(5)]);
  });
}

const node = createServer({ settings: { maxConcurrentStreams: 100 } });
/** The raw fields of each request that node:http2 accepted. */
const nodeFields: string[][] = [];
let nodePort = 0;
let fixture: TestServer;
beforeAll(async () => {
  node.on('session', (session) => session.on('error', () => undefined));
  node.on('sessionError', () => undefined);
  node.on(
    'stream',
    (stream: ServerHttp2Stream, sent: IncomingHttpHeaders, _flags: number, raw: string[]) => {
      nodeFields.push(raw);
      respondWithNode(stream, sent[':path']);
    },
  );
  await new Promise<void>((resolve) => node.listen(0, '127.0.0.1', resolve));
  nodePort = (node.address() as AddressInfo).port;
});
afterAll(() => {
  node.close();
});
beforeEach(async () => {
  fixture = await startServer();
});
afterEach(async () => {
  await fixture.server.stop(0);
});

describe('invalid input', () => {
  test.each(wrong)('§$section: $name', async ({ bytes, expected }) => {
    using peer = await RawPeer.open(fixture.server.port, bytes);
    expect(await endOf(peer)).toEqual(expected);
    // node:http2 leaves it open, contrary to §5.4.1.
    if ('connection' in expected) await peer.closed();
    for (const held of fixture.held) held.end();
    expect(fixture.server.load).toEqual({ calls: 0, requestBytes: 0, responseBytes: 0 });
    expect(fixture.requests.length).toBeLessThanOrEqual(1);
    using other = await RawPeer.open(fixture.server.port, Buffer.concat([hello, call(1)]));
    expect(await other.trailers(1)).toEqual({ 'grpc-status': '0' });
  });

  test.each(wrong)('§$section: $name, with node:http2', async ({ name, bytes, expected }) => {
    using peer = await RawPeer.open(nodePort, bytes);
    const otherwise = nodeDifferences[name];
    const may = [...allowed(expected), ...(otherwise ? [otherwise[0]] : [])];
    expect(may).toContainEqual(await endOf(peer));
  });
});

describe('unusual but valid input', () => {
  test.each(right)('§$section: $name', async ({ bytes, streamId }) => {
    using peer = await RawPeer.open(fixture.server.port, bytes);
    expect(await peer.trailers(streamId)).toEqual({ 'grpc-status': '0' });
    expect(peer.data(streamId)).toEqual(grpcMessage(Buffer.from('hello')));
  });

  test.each(right)('§$section: $name, byte by byte', async ({ bytes, streamId }) => {
    using peer = await RawPeer.open(fixture.server.port, new Uint8Array());
    for (const byte of bytes) peer.socket.write(Buffer.of(byte));
    expect(await peer.trailers(streamId)).toEqual({ 'grpc-status': '0' });
  });

  const takenByNode = right.filter(({ name }) => refusedByNode[name] === undefined);
  test.each(takenByNode)('§$section: $name, with node:http2', async ({ bytes, streamId }) => {
    using peer = await RawPeer.open(nodePort, bytes);
    await peer.lastBlock(streamId);
    expect(peer.data(streamId)).toEqual(grpcMessage(Buffer.from('hello')));
  });

  const refused = right.filter(({ name }) => refusedByNode[name] !== undefined);
  test.each(refused)('§$section: $name, refused by node:http2', async ({ bytes }) => {
    using peer = await RawPeer.open(nodePort, bytes);
    expect(await endOf(peer)).not.toBe('stays open');
  });
});

test('every listed difference of node:http2 names an existing case', () => {
  const names = new Set([...wrong, ...right].map(({ name }) => name));
  const listed = [...Object.keys(nodeDifferences), ...Object.keys(refusedByNode)];
  expect(listed.filter((name) => !names.has(name))).toEqual([]);
  expect(names.size).toBe(wrong.length + right.length);
});

/** The requests of RFC 7541 C.3 and C.4 in order, and every static-table name that a request may use. */
test('our decoder and that of node:http2 agree on header blocks', async () => {
  const names = Array.from({ length: 47 }, (_, at) => at + 15).filter((index) => index !== 57);
  const blocks = [
    '828684410f7777772e6578616d706c652e636f6d',
    '828684be58086e6f2d6361636865',
    '828785bf400a637573746f6d2d6b65790c637573746f6d2d76616c7565',
    '828684418cf1e3c2e5f23a6ba0ab90f4ff',
    '828684be5886a8eb10649cbf',
    '828785bf408825a849e95ba97d7f8925a849e95bb8e8b4bf',
    `82868441017890${names.map((index) => `0f${(index - 15).toString(16).padStart(2, '0')}0130`).join('')}`,
  ].map((hex) => Buffer.from(hex, 'hex'));
  nodeFields.length = 0;
  using peer = await RawPeer.open(nodePort);
  for (const [at, block] of blocks.entries()) peer.send(frame(1, 5, 2 * at + 1, block));
  await expect.poll(() => nodeFields.length).toBe(blocks.length);
  const decoder = new FieldDecoder();
  const decoded = blocks.map((block) => {
    const list: string[] = [];
    decoder.decode(block, { field: (name, value) => list.push(name, value) });
    return list;
  });
  expect(decoded).toEqual(nodeFields);
  expect(decoded.at(-1)).toHaveLength(2 * (5 + names.length));
});

describe.each([
  ['our server', () => fixture.server.port, 262_144],
  ['node:http2', () => nodePort, 65_535],
])('over several round trips, %s', (_name, portOf, windowBytes) => {
  const open = async (...first: readonly Uint8Array[]): Promise<RawPeer> =>
    await RawPeer.open(portOf(), Buffer.concat([hello, ...first]));
  test('sends no more than the window of a stream (§6.9.1)', async () => {
    using peer = await open(initialWindow(10), call(1, '/t/Echo', Buffer.alloc(95)));
    expect(await settledData(peer, 10)).toBe(10);
    peer.send(grow(1, 5));
    expect(await settledData(peer, 15)).toBe(15);
    peer.send(grow(1, 1000));
    await peer.lastBlock(1);
    expect(peer.data(1)).toHaveLength(100);
  });

  test('sends no more than the window of the connection (§6.9.1)', async () => {
    using peer = await open(initialWindow(windowMax));
    const ids = [1, 3, 5, 7, 9];
    for (const id of ids) peer.send(call(id, '/t/Echo', Buffer.alloc(14_995)));
    expect(await settledData(peer, 65_535, ids)).toBe(65_535);
    peer.send(grow(0, 20_000));
    for (const id of ids) await peer.lastBlock(id);
    expect(ids.map((id) => peer.data(id).length)).toEqual(ids.map(() => 15_000));
  });

  test('waits for a window that has become negative (§6.9.2)', async () => {
    using peer = await open(initialWindow(1000), call(1, '/t/Echo', Buffer.alloc(4995)));
    expect(await settledData(peer, 1000)).toBe(1000);
    peer.send(initialWindow(0), grow(1, 1000));
    expect(await settledData(peer, 1000)).toBe(1000);
    peer.send(grow(1, 1));
    expect(await settledData(peer, 1001)).toBe(1001);
    peer.send(initialWindow(4000));
    await peer.lastBlock(1);
    expect(peer.data(1)).toHaveLength(5000);
  });

  test('sends enough window updates for a long request (§6.9)', async () => {
    using peer = await open(initialWindow(windowMax), grow(0, windowMax - 65_535), headers(1));
    const message = grpcMessage(Buffer.alloc(399_995));
    const given = (id: number): number =>
      peer.frames
        .filter(({ type, streamId }) => type === frameType.windowUpdate && streamId === id)
        .reduce((sum, { payload }) => sum + payload.readUInt32BE(0), 0);
    for (let at = 0; at < message.length;) {
      const available = Math.min(65_535 + given(0), windowBytes + given(1)) - at;
      const bytes = Math.min(available, 16_384, message.length - at);
      if (bytes > 0) {
        peer.send(
          frame(0, at + bytes === message.length ? 1 : 0, 1, message.subarray(at, at + bytes)),
        );
        at += bytes;
      } else await peer.settled();
    }
    await peer.lastBlock(1);
    expect(peer.data(1)).toHaveLength(400_000);
  });

  test('returns connection credit for DATA on a reset stream (§5.1, §6.9)', async () => {
    using peer = await open(headers(1, '/t/Hold'), frame(3, 0, 1, uint32(8)));
    const credits = (): number =>
      peer.frames.filter(({ type, streamId }) => type === 8 && streamId === 0).length;
    await peer.settled();
    const before = credits();
    for (let at = 0; credits() === before && at < 100; at += 1) {
      peer.send(frame(0, 0, 1, Buffer.alloc(16_000)));
      await peer.settled();
    }
    expect(credits()).toBeGreaterThan(before);
  });

  test('accepts no more than its advertised window (§6.9.1)', async () => {
    using peer = await open(headers(1, '/t/Slow'), frame(0, 0, 1, grpcMessage(Buffer.of(1))));
    for (let sent = 0; sent <= windowBytes; sent += 16_000) {
      peer.send(frame(0, 0, 1, Buffer.alloc(16_000)));
    }
    const { flowControl } = errorCode;
    expect(allowed({ stream: flowControl })).toContainEqual(await endOf(peer));
  });

  test('acknowledges each SETTINGS, and each PING with its payload (§6.5.3, §6.7)', async () => {
    using peer = await open(settings(), settings(setting(99, 1)));
    await peer.settled();
    const acks = peer.frames.filter(({ type, flags }) => type === 4 && flags === 1);
    expect(acks.map(({ payload }) => payload.length)).toEqual([0, 0, 0]);
    const [first] = peer.frames;
    expect([first?.type, first?.flags]).toEqual([frameType.settings, 0]);
  });

  test('refuses a stream beyond its advertised limit (§5.1.2)', async () => {
    using peer = await open();
    // The limit applies once it is acknowledged (§6.5.3).
    peer.send(frame(frameType.settings, frameFlag.ack, 0));
    for (let at = 0; at < 101; at += 1) peer.send(headers(2 * at + 1, '/t/Hold'));
    const refused = { stream: errorCode.refusedStream };
    expect(allowed(refused)).toContainEqual(await endOf(peer, 201));
  });
});
