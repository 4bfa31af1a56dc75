/**
 * Sends malformed HTTP/2 to a node's HTTP port. The node must end the stream or connection with the error code of RFC
 * 9113, or respond with the right status, and keep serving other clients.
 */
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { errorCode, frameFlag, frameType, preface } from '../../../../net/http2/frames.ts';
import { streamsPerConnectionMax } from '../../../../api/limits.ts';
import { hello, RawPeer, plainBlock, setting, uint32 } from '../../../net/http2/server-support.ts';
import { frame } from '../../../net/http2/support.ts';
import { BadHttpTarget } from '../../../support/cluster/bad-http-target.ts';
import { waitFor } from '../../../support/cluster/cluster-process.ts';

let target: BadHttpTarget;
/** Connections that stop during the handshake. */
let silent: readonly RawPeer[];
/** A stream whose body never ends. */
let endless: RawPeer;
beforeAll(async () => {
  target = await BadHttpTarget.start();
  silent = await Promise.all(
    [preface.subarray(0, 10), preface].map(async (bytes) => await RawPeer.open(target.port, bytes)),
  );
  endless = await RawPeer.open(target.port, hello);
  endless.send(request(1, 0), data(1, 'abc', 0));
});
afterEach(async () => {
  await target.requireServing();
});
afterAll(async () => {
  for (const peer of [...silent, endless]) peer[Symbol.dispose]();
  await target.close();
});

const { headers, rstStream, settings, continuation, windowUpdate, ping, priority } = frameType;
const { endHeaders, padded } = frameFlag;
const endStream: number = frameFlag.endStream;
const repeat = (count: number, build: (at: number) => Uint8Array): Buffer =>
  Buffer.concat(Array.from({ length: count }, (_, at) => build(at)));
type Fields = Readonly<Record<string, string | undefined>>;

/** Builds the HEADERS frame of a request; `end` is its END_STREAM flag. */
function request(streamId: number, end: 0 | 1, change: Fields = {}, path = '/'): Buffer {
  return frame(headers, endHeaders + end, streamId, plainBlock(path, { ...change }));
}
function data(streamId: number, bytes: string | Uint8Array, flags = endStream): Buffer {
  return frame(frameType.data, flags, streamId, Buffer.from(bytes));
}
const block = plainBlock('/');
/** Four times the per-second limit, so that it is exceeded even if the node reads slowly. */
const manyFrames = 40_000;
/** A complete request that gets a response. */
const good = (streamId: number): Buffer =>
  Buffer.concat([request(streamId, 0), data(streamId, '{}')]);

describe('a connection error closes the connection with the right code:', () => {
  test.each<[string, number, Uint8Array]>([
    ['a wrong preface', errorCode.protocolError, Buffer.from('PRI * HTTP/3.0\r\n\r\nSM\r\n\r\n')],
    [
      'no SETTINGS after the preface',
      errorCode.protocolError,
      Buffer.concat([preface, frame(ping, 0, 0, Buffer.alloc(8))]),
    ],
    [
      'garbage after the preface',
      errorCode.frameSize,
      Buffer.concat([hello, Buffer.alloc(50_000, 0xff)]),
    ],
  ])('%s', async (_name, code, bytes) => {
    using peer = await RawPeer.open(target.port, bytes);
    expect(await peer.goAwayCode()).toBe(code);
    await peer.closed();
  });

  test.each<[string, number, Uint8Array]>([
    ['HEADERS on stream 0', errorCode.protocolError, request(0, 1)],
    ['HEADERS on an even-numbered stream', errorCode.protocolError, request(2, 1)],
    ['a decreasing stream id', errorCode.protocolError, Buffer.concat([good(5), good(3)])],
    [
      'a header block interrupted by another frame',
      errorCode.protocolError,
      Buffer.concat([frame(headers, 0, 1, block), frame(ping, 0, 0, Buffer.alloc(8))]),
    ],
    [
      'CONTINUATION of another stream',
      errorCode.protocolError,
      Buffer.concat([frame(headers, 0, 1, block), frame(continuation, 4, 3)]),
    ],
    ['CONTINUATION without HEADERS', errorCode.protocolError, frame(continuation, 4, 1)],
    [
      'HEADERS padded beyond their end',
      errorCode.protocolError,
      frame(headers, 4 + padded, 1, Buffer.of(9, 1)),
    ],
    ['DATA on stream 0', errorCode.protocolError, data(0, 'abc')],
    ['DATA on an idle stream', errorCode.protocolError, data(1, 'abc')],
    [
      'DATA padded beyond its end',
      errorCode.protocolError,
      Buffer.concat([request(1, 0), data(1, Buffer.of(9, 1), padded)]),
    ],
    ['a frame of 16 385 bytes', errorCode.frameSize, frame(ping, 0, 0, Buffer.alloc(16_385))],
    [
      'a frame that declares 16 MiB',
      errorCode.frameSize,
      Buffer.of(0xff, 0xff, 0xff, 0, 0, 0, 0, 0, 1),
    ],
    ['SETTINGS of five bytes', errorCode.frameSize, frame(settings, 0, 0, Buffer.alloc(5))],
    ['SETTINGS on a stream', errorCode.protocolError, frame(settings, 0, 1)],
    [
      'a SETTINGS acknowledgement with a payload',
      errorCode.frameSize,
      frame(settings, 1, 0, setting(4, 1)),
    ],
    [
      'an initial window beyond 2^31 - 1',
      errorCode.flowControl,
      frame(settings, 0, 0, setting(4, 2 ** 31)),
    ],
    ['a frame size below 16 384', errorCode.protocolError, frame(settings, 0, 0, setting(5, 1))],
    [
      'ENABLE_PUSH other than 0 or 1',
      errorCode.protocolError,
      frame(settings, 0, 0, setting(2, 2)),
    ],
    ['PING of seven bytes', errorCode.frameSize, frame(ping, 0, 0, Buffer.alloc(7))],
    ['PING on a stream', errorCode.protocolError, frame(ping, 0, 1, Buffer.alloc(8))],
    [
      'RST_STREAM of three bytes',
      errorCode.frameSize,
      Buffer.concat([request(1, 0), frame(rstStream, 0, 1, Buffer.alloc(3))]),
    ],
    ['RST_STREAM on an idle stream', errorCode.protocolError, frame(rstStream, 0, 1, uint32(8))],
    [
      'PUSH_PROMISE',
      errorCode.protocolError,
      frame(frameType.pushPromise, 4, 1, Buffer.of(0, 0, 0, 2)),
    ],
    ['WINDOW_UPDATE of 0', errorCode.protocolError, frame(windowUpdate, 0, 0, uint32(0))],
    [
      'a window that overflows',
      errorCode.flowControl,
      frame(windowUpdate, 0, 0, uint32(2 ** 31 - 1)),
    ],
    [
      'WINDOW_UPDATE of three bytes',
      errorCode.frameSize,
      frame(windowUpdate, 0, 0, Buffer.alloc(3)),
    ],
    [
      'an initial window that overflows a stream window',
      errorCode.flowControl,
      Buffer.concat([
        request(1, 0),
        frame(windowUpdate, 0, 1, uint32(2 ** 30)),
        frame(settings, 0, 0, setting(4, 2 ** 31 - 1)),
      ]),
    ],
    ['GOAWAY of seven bytes', errorCode.frameSize, frame(frameType.goAway, 0, 0, Buffer.alloc(7))],
    [
      'an index that is not in the table',
      errorCode.compression,
      frame(headers, 5, 1, Buffer.of(0xfe)),
    ],
    ['the index 0', errorCode.compression, frame(headers, 5, 1, Buffer.of(0x80))],
    [
      'a table that is larger than allowed',
      errorCode.compression,
      frame(headers, 5, 1, Buffer.of(0x3f, 0xe2, 0x1f)),
    ],
    [
      'an unterminated integer',
      errorCode.compression,
      frame(headers, 5, 1, Buffer.alloc(20, 0xff)),
    ],
    [
      'a string that is longer than its block',
      errorCode.compression,
      frame(headers, 5, 1, Buffer.of(0, 0x7e, 0x61)),
    ],
    [
      'Huffman code with wrong padding',
      errorCode.compression,
      frame(headers, 5, 1, Buffer.of(0, 0x81, 0x00, 1, 0x61)),
    ],
    [
      'a header block of 40 kB',
      errorCode.enhanceYourCalm,
      Buffer.concat([
        frame(headers, 0, 1, Buffer.alloc(16_000)),
        frame(continuation, 0, 1, Buffer.alloc(16_000)),
        frame(continuation, 4, 1, Buffer.alloc(8000)),
      ]),
    ],
  ])('%s', async (_name, code, bytes) => {
    using peer = await RawPeer.open(target.port, Buffer.concat([hello, bytes]));
    expect(await peer.goAwayCode()).toBe(code);
    await peer.closed();
  });
});

const reset = (streamId: number): Buffer => frame(rstStream, 0, streamId, uint32(8));

describe('a flood ends its connection with ENHANCE_YOUR_CALM:', () => {
  test.each<[string, Uint8Array]>([
    ['PING', repeat(manyFrames, () => frame(ping, 0, 0, Buffer.alloc(8)))],
    ['SETTINGS', repeat(manyFrames, () => frame(settings, 0, 0, setting(3, 100)))],
    ['acknowledgements', repeat(manyFrames, () => frame(settings, 1, 0))],
    [
      'initial window changes',
      frame(
        settings,
        0,
        0,
        repeat(2000, (at) => setting(4, at)),
      ),
    ],
    ['PRIORITY', repeat(manyFrames, () => frame(priority, 0, 9, Buffer.of(0, 0, 0, 3, 1)))],
    ['unknown frames', repeat(manyFrames, () => frame(0xee, 0, 0))],
    ['empty DATA', Buffer.concat([request(1, 0), repeat(manyFrames, () => data(1, '', 0))])],
    [
      'CONTINUATION',
      Buffer.concat([
        frame(headers, 0, 1, block),
        repeat(100, () => frame(continuation, 0, 1, Buffer.alloc(1000))),
      ]),
    ],
    [
      'empty CONTINUATION',
      Buffer.concat([
        frame(headers, 0, 1, block),
        repeat(manyFrames, () => frame(continuation, 0, 1)),
      ]),
    ],
    [
      'streams that are reset at once',
      repeat(3000, (at) => Buffer.concat([request(2 * at + 1, 0), reset(2 * at + 1)])),
    ],
    [
      'whole requests that are reset at once',
      repeat(3000, (at) => Buffer.concat([good(2 * at + 1), reset(2 * at + 1)])),
    ],
    ['malformed requests', repeat(3000, (at) => request(2 * at + 1, 1, { te: 'x' }))],
    ['streams beyond the limit', repeat(5000, (at) => request(2 * at + 1, 0))],
  ])('%s', async (_name, bytes) => {
    using peer = await RawPeer.open(target.port, hello);
    await target.whileServing(async () => {
      peer.send(bytes);
      // Skip the graceful GOAWAY (NO_ERROR) that may come first.
      const { payload } = await peer.find(
        (seen) => seen.type === frameType.goAway && seen.payload.readUInt32BE(4) !== 0,
      );
      expect(payload.readUInt32BE(4)).toBe(errorCode.enhanceYourCalm);
      await peer.closed();
    });
  });
});

describe('a stream error leaves the connection usable:', () => {
  /** Asserts that the next request on the connection gets a response. */
  async function requireNext(peer: RawPeer, streamId: number): Promise<void> {
    peer.send(request(streamId, 1, {}, '/nothing'));
    await peer.find((seen) => seen.type === 0 && seen.streamId === streamId && seen.flags === 1);
    expect(peer.data(streamId).toString()).toBe('Resource not found.');
  }

  test.each<[string, number, Uint8Array]>([
    ['an upper-case field name', errorCode.protocolError, request(1, 1, { Upper: 'x' })],
    [
      'a connection-specific field',
      errorCode.protocolError,
      request(1, 1, { connection: 'close' }),
    ],
    [
      'transfer-encoding',
      errorCode.protocolError,
      request(1, 0, { 'transfer-encoding': 'chunked' }),
    ],
    ['te that is not trailers', errorCode.protocolError, request(1, 1, { te: 'gzip' })],
    ['no method', errorCode.protocolError, request(1, 1, { ':method': undefined })],
    ['no path', errorCode.protocolError, request(1, 1, { ':path': undefined })],
    ['an empty path', errorCode.protocolError, request(1, 1, { ':path': '' })],
    ['no scheme', errorCode.protocolError, request(1, 1, { ':scheme': undefined })],
    ['an unknown pseudo-field', errorCode.protocolError, request(1, 1, { ':nonsense': 'x' })],
    ['a response pseudo-field', errorCode.protocolError, request(1, 1, { ':status': '200' })],
    [
      'a pseudo-field twice',
      errorCode.protocolError,
      frame(headers, 5, 1, Buffer.concat([block, Buffer.of(0x83)])),
    ],
    ['a line break in a value', errorCode.protocolError, request(1, 1, { x: 'a\r\nb: c' })],
    [
      'an invalid content-length',
      errorCode.protocolError,
      request(1, 0, { 'content-length': 'x' }),
    ],
    [
      'a body longer than its length',
      errorCode.protocolError,
      Buffer.concat([request(1, 0, { 'content-length': '2' }), data(1, 'abc')]),
    ],
    [
      'a body shorter than its length',
      errorCode.protocolError,
      Buffer.concat([request(1, 0, { 'content-length': '9' }), data(1, 'abc')]),
    ],
    [
      'trailers with pseudo-fields',
      errorCode.protocolError,
      Buffer.concat([request(1, 0), request(1, 1)]),
    ],
    [
      'trailers without END_STREAM',
      errorCode.protocolError,
      Buffer.concat([request(1, 0), frame(headers, 4, 1)]),
    ],
    [
      'WINDOW_UPDATE of 0',
      errorCode.protocolError,
      Buffer.concat([request(1, 0), frame(windowUpdate, 0, 1, uint32(0))]),
    ],
    [
      'a window that overflows',
      errorCode.flowControl,
      Buffer.concat([request(1, 0), frame(windowUpdate, 0, 1, uint32(2 ** 31 - 1))]),
    ],
  ])('%s', async (_name, code, bytes) => {
    using peer = await RawPeer.open(target.port, Buffer.concat([hello, bytes]));
    expect(await peer.resetCode(1)).toBe(code);
    await requireNext(peer, 3);
  });

  test.each<[string, string, Uint8Array]>([
    [
      'a body that declares a terabyte',
      '413',
      request(1, 0, { 'content-length': '1099511627776' }),
    ],
    [
      'CONNECT',
      '405',
      request(1, 0, { ':method': 'CONNECT', ':path': undefined, ':scheme': undefined }),
    ],
    ['GET', '405', request(1, 1, { ':method': 'GET' })],
    ['an unknown method', '405', request(1, 1, { ':method': 'BREW' })],
  ])('%s gets status %s', async (_name, status, bytes) => {
    using peer = await RawPeer.open(target.port, Buffer.concat([hello, bytes]));
    expect(await peer.trailers(1)).toMatchObject({ ':status': status });
    await requireNext(peer, 3);
  });

  test('20 kB of fields get status 431, with the cause', async () => {
    const bytes = request(1, 1, { x: 'y'.repeat(16_200) });
    using peer = await RawPeer.open(target.port, Buffer.concat([hello, bytes]));
    expect(await peer.head(1)).toMatchObject({ ':status': '431' });
    await requireNext(peer, 3);
    expect(peer.data(1).toString()).toContain('token is too long');
  });

  test('an HPACK bomb gets status 431 each time', async () => {
    const long = Buffer.concat([
      Buffer.of(0x40, 1, 0x61, 0x7f, 0xa1, 0x1e),
      Buffer.alloc(4000, 'x'),
    ]);
    const bomb = Buffer.concat([block, long, Buffer.alloc(12_000, 0xbe)]);
    using peer = await RawPeer.open(target.port, hello);
    for (let id = 1; id < 200; id += 2) {
      peer.send(
        frame(headers, 0, id, bomb.subarray(0, 16_000)),
        frame(continuation, 5, id, bomb.subarray(16_000)),
      );
    }
    for (const id of [1, 199]) expect(await peer.head(id)).toMatchObject({ ':status': '431' });
    await requireNext(peer, 201);
  });

  test('late frames are ignored on a closed stream, and reset a half-closed one', async () => {
    using peer = await RawPeer.open(target.port, hello);
    peer.send(good(1));
    await peer.find((seen) => seen.type === 0 && seen.streamId === 1 && seen.flags === 1);
    peer.send(data(1, 'late'), frame(windowUpdate, 0, 1, uint32(1)), frame(headers, 5, 1));
    peer.send(request(3, 1, target.headers, '/v2/watch'), data(3, 'late'));
    expect(await peer.resetCode(3)).toBe(errorCode.streamClosed);
    await requireNext(peer, 5);
  });

  test('streams beyond the limit are refused and can be retried', async () => {
    using peer = await RawPeer.open(target.port, hello);
    const most = streamsPerConnectionMax;
    peer.send(repeat(most + 1, (at) => request(2 * at + 1, 0, target.headers)));
    expect(await peer.resetCode(2 * most + 1)).toBe(errorCode.refusedStream);
    peer.send(data(1, '{}'));
    await peer.find((seen) => seen.type === 0 && seen.streamId === 1 && seen.flags === 1);
    const next = 2 * most + 3;
    peer.send(good(next));
    await peer.find((seen) => seen.type === 0 && seen.streamId === next && seen.flags === 1);
  });

  test('a 3 MiB body is aborted if it exceeds its window, and gets a 413 otherwise', async () => {
    using peer = await RawPeer.open(target.port, hello);
    peer.send(
      request(1, 0),
      repeat(192, () => data(1, Buffer.alloc(16_384), 0)),
    );
    await peer.find(
      ({ type, streamId }) => type === frameType.goAway || (type === rstStream && streamId === 1),
    );
    using compliant = await RawPeer.open(target.port, hello);
    compliant.send(request(1, 0));
    for (let sent = 0; sent < 192; sent += 1) {
      compliant.send(data(1, Buffer.alloc(16_384), sent === 191 ? endStream : 0));
      // Wait for the node to replenish the window.
      await compliant.settled();
    }
    expect(await compliant.trailers(1)).toEqual({ ':status': '413' });
  });
});

test('responses blocked by flow control delay no other client', async () => {
  using peer = await RawPeer.open(target.port, hello);
  // The first request carries a token and stays open, because an unauthenticated connection may hold only 16 streams.
  peer.send(
    request(1, 0, target.headers),
    frame(settings, 0, 0, setting(4, 0)),
    repeat(500, (at) => request(2 * at + 3, 1, {}, '/nothing')),
  );
  await target.whileServing(async () => {
    await expect.poll(() => peer.frames.filter(({ type }) => type === headers)).toHaveLength(500);
    await peer.settled();
  });
  expect(peer.frames.filter(({ type }) => type === frameType.data)).toEqual([]);
  peer.send(frame(settings, 0, 0, setting(4, 1000)));
  await peer.find((seen) => seen.type === 0 && seen.streamId === 1001 && seen.flags === 1);
});

test('after 10 s an unfinished handshake is disconnected, and an unfinished body gets a 408', async () => {
  expect(await endless.trailers(1)).toEqual({ ':status': '408' });
  await waitFor('the silent connections to close', () =>
    silent.every(({ isClosed }) => isClosed) ? true : undefined,
  );
});
