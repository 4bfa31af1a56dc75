/** Plain HTTP over HTTP/2: requests, complete and streamed responses, and flow control. */
import { createServer } from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { FieldDecoder } from '../../../net/http2/field-decoder.ts';
import type { Exchange } from '../../../net/socket/exchange.ts';
import { errorCode, frameFlag, frameType, settingId } from '../../../net/http2/frames.ts';
import { Http2Server } from '../../../net/http2/server.ts';
import { encodeFields } from '../../../net/http2/hpack.ts';
import { Listener } from '../../../net/socket/listener.ts';
import { PlainProtocol } from '../../../net/http2/plain-stream.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { bounds, hello, RawPeer, plainBlock, setting, uint32 } from './server-support.ts';
import { frame } from './support.ts';

const nothing = { calls: 0, requestBytes: 0, responseBytes: 0 };
let exchanges: Exchange[] = [];
let http2: Http2Server;
let listener: Listener;
beforeEach(async () => {
  exchanges = [];
  const load = { ...nothing };
  const protocol = new PlainProtocol(
    {
      fieldNames: new Set(['authorization', 'content-type']),
      discardedBytesMax: 1_000_000,
      unauthenticated: { bounds, load: { ...nothing } },
      admit: () => ({ bounds, load }),
    },
    (exchange) => exchanges.push(exchange),
  );
  http2 = new Http2Server({ bounds, load }, { protocol, clock: systemClock });
  const tcp = createServer((socket) => http2.accept(socket));
  const onSweep = (): void => http2.sweep();
  listener = await Listener.open(tcp, '127.0.0.1:0', { clock: systemClock, onSweep });
});
afterEach(async () => {
  const closed = listener.close();
  http2.destroy();
  await closed;
  for (const exchange of exchanges) exchange.end();
  if (http2.load.calls + http2.load.requestBytes + http2.load.responseBytes > 0) {
    throw new Error(`quota was not released: ${JSON.stringify(http2.load)}`);
  }
});

async function connect(...frames: readonly Uint8Array[]): Promise<RawPeer> {
  return await RawPeer.open(listener.port, Buffer.concat([hello, ...frames]));
}

/** HEADERS, with END_STREAM by default. */
function request(streamId: number, flags = 5, change = {}): Buffer {
  return frame(frameType.headers, flags, streamId, plainBlock('/x?y', change));
}

test('a request that waits for its response gets a frame meanwhile, which carries the TCP ack', async () => {
  using peer = await connect(request(1, 4), frame(frameType.data, 1, 1, Buffer.alloc(7)));
  await arrived(1);
  const credit = await peer.find(
    ({ type, payload }) => type === frameType.windowUpdate && payload.readUInt32BE() === 7,
  );
  expect(credit.streamId).toBe(0);
});

/** The connection's credits after `bytes`. The PING comes some turns later, because its response is an ack too. */
async function creditsAfter(peer: RawPeer, bytes: Buffer): Promise<number[]> {
  await peer.settled();
  peer.frames.length = 0;
  peer.send(bytes);
  for (let count = 0; count < 5; count += 1) await turn();
  await peer.settled();
  return peer.frames
    .filter(({ type, streamId }) => type === frameType.windowUpdate && streamId === 0)
    .map(({ payload }) => payload.readUInt32BE());
}

describe("a client with Nagle's algorithm, which sends no more until the TCP ack,", () => {
  const body = frame(frameType.data, frameFlag.endStream, 1, Buffer.alloc(7));
  const cancel = frame(frameType.rstStream, 0, 1, uint32(errorCode.cancel));

  test.each([
    ['its headers', request(1, 4), 1],
    ['half of its headers', request(1, 4).subarray(0, 12), 1],
    ['a part of its body', Buffer.concat([request(1, 4), frame(0, 0, 1, Buffer.alloc(7))]), 7],
    ["its body's frame header", Buffer.concat([request(1, 4), body.subarray(0, 9)]), 1],
  ])('gets one frame after %s', async (_name, bytes, credit) => {
    using peer = await connect();
    await peer.settled();
    peer.frames.length = 0;
    peer.send(bytes);
    await peer.find(() => true);
    expect(peer.frames).toMatchObject([{ type: frameType.windowUpdate, payload: uint32(credit) }]);
  });

  test('gets no more credit in all than it has used', async () => {
    using peer = await connect();
    expect(await creditsAfter(peer, request(1, 4))).toEqual([1]);
    expect(await creditsAfter(peer, frame(frameType.data, 0, 1, Buffer.alloc(7)))).toEqual([6]);
  });

  test('gets a frame after it has cancelled a stream', async () => {
    using peer = await connect();
    await creditsAfter(peer, request(1, 4));
    expect(await creditsAfter(peer, cancel)).toEqual([1]);
  });

  test('gets no such frames while it sends each request in one write', async () => {
    using peer = await connect();
    // The response's own ack has no credit to give, because the body is empty.
    const whole = Buffer.concat([request(1, 4), frame(frameType.data, frameFlag.endStream, 1)]);
    expect(await creditsAfter(peer, whole)).toEqual([]);
    expect(await creditsAfter(peer, cancel)).toEqual([]);
    expect(exchanges).toHaveLength(1);
  });
});

async function arrived(count: number): Promise<Exchange> {
  await expect.poll(() => exchanges.length).toBe(count);
  const exchange = exchanges.at(-1);
  if (exchange === undefined) throw new Error('no exchange');
  return exchange;
}

/** Header fields of the first block on a stream. */
async function headOf(peer: RawPeer, streamId: number): Promise<Record<string, string>> {
  const { payload } = await peer.find(
    (seen) => seen.type === frameType.headers && seen.streamId === streamId,
  );
  const fields: Record<string, string> = {};
  new FieldDecoder().decode(payload, { field: (name, value) => (fields[name] = value) });
  return fields;
}

const isEnd =
  (streamId: number) =>
  (seen: { readonly type: number; readonly flags: number; readonly streamId: number }): boolean =>
    seen.streamId === streamId && seen.type < 2 && (seen.flags & frameFlag.endStream) !== 0;

test('a gRPC call is rejected at once as being on the wrong port, even if it never ends', async () => {
  using peer = await connect(request(1, 4, { 'content-type': 'application/grpc+proto' }));
  expect(await headOf(peer, 1)).toMatchObject({
    ':status': '200',
    'grpc-status': '12',
    'grpc-message': expect.stringContaining('HTTP%20port') as string,
  });
  expect(exchanges).toEqual([]);
});

test('a request arrives complete, with its target and the retained fields', async () => {
  using peer = await connect(
    request(1, 4, { authorization: 'Bearer a', other: 'b' }),
    frame(frameType.data, 0, 1, Buffer.from('one ')),
    frame(frameType.data, 0, 1),
  );
  await peer.settled();
  expect(exchanges).toEqual([]);
  peer.send(frame(frameType.data, 1, 1, Buffer.from('two')));
  const exchange = await arrived(1);
  expect([exchange.method, exchange.target]).toEqual(['POST', '/x?y']);
  expect(Buffer.from(exchange.body).toString()).toBe('one two');
  expect([exchange.field('authorization'), exchange.field('other')]).toEqual([
    'Bearer a',
    undefined,
  ]);
});

test('request trailers are ignored', async () => {
  using peer = await connect(request(1, 4), frame(frameType.data, 0, 1, Buffer.from('body')));
  peer.send(frame(frameType.headers, 5, 1, encodeFields([['authorization', 'late']])));
  const exchange = await arrived(1);
  expect(Buffer.from(exchange.body).toString()).toBe('body');
  expect(exchange.field('authorization')).toBe(undefined);
});

test('a client that expects 100 Continue gets it', async () => {
  using peer = await connect(request(1, 4, { expect: '100-continue' }));
  expect(await headOf(peer, 1)).toEqual({ ':status': '100' });
  peer.frames.length = 0;
  peer.send(frame(frameType.data, 1, 1, Buffer.from('body')));
  const exchange = await arrived(1);
  exchange.tryRespond({ status: 200 }, Buffer.from('ok'));
  expect(await headOf(peer, 1)).toMatchObject({ ':status': '200' });
});

test('a body larger than the window arrives, because the client gets window updates', async () => {
  using peer = await connect(request(1, 4));
  let credit = 256 * 1024;
  for (let left = 400_000; left > 0; left -= 16_000) {
    while (credit < 16_000) {
      const granted = peer.frames.findIndex(
        ({ type, streamId }) => type === frameType.windowUpdate && streamId === 1,
      );
      if (granted === -1) await peer.settled();
      else credit += peer.frames.splice(granted, 1)[0]?.payload.readUInt32BE(0) ?? 0;
    }
    credit -= 16_000;
    peer.send(frame(frameType.data, left > 16_000 ? 0 : 1, 1, Buffer.alloc(16_000)));
  }
  expect((await arrived(1)).body).toHaveLength(400_000);
});

test('a body that does not match content-length is malformed', async () => {
  using peer = await connect(request(1, 4, { 'content-length': '5' }));
  peer.send(frame(frameType.data, 1, 1, Buffer.from('four')));
  expect(await peer.resetCode(1)).toBe(errorCode.protocolError);
  expect(exchanges).toEqual([]);
});

/** DATA of 16 000 bytes on stream 1. */
function dataFrame(flags = 0): Buffer {
  return frame(frameType.data, flags, 1, Buffer.alloc(16_000));
}

/** Sends `count` such frames, or as many as the server accepts. */
async function sendChunks(peer: RawPeer, count: number): Promise<void> {
  for (let at = 0; at < count && !peer.frames.some(({ type }) => type === 3); at++) {
    peer.send(dataFrame());
    await peer.settled();
  }
}

describe('a body that is too long', () => {
  test('is drained and then rejected', async () => {
    using peer = await connect(request(1, 4));
    await sendChunks(peer, 39);
    expect(http2.load).toEqual({ calls: 1, requestBytes: 0, responseBytes: 0 });
    peer.send(dataFrame(1), request(3));
    expect(await peer.trailers(1)).toEqual({ ':status': '413' });
    (await arrived(1)).tryRespond({ status: 200 }, Buffer.alloc(0));
    await peer.find(isEnd(3));
    expect(peer.frames.some(({ type }) => type === frameType.rstStream)).toBe(false);
  });

  test('and never ends is rejected, and reset with NO_ERROR', async () => {
    using peer = await connect(request(1, 4));
    await sendChunks(peer, 200);
    expect(await peer.trailers(1)).toEqual({ ':status': '413' });
    expect(await peer.resetCode(1)).toBe(errorCode.noError);
    await peer.settled();
    expect(exchanges).toEqual([]);
  });

  test('by more than the discard limit is rejected before it arrives', async () => {
    using peer = await connect(request(1, 4, { 'content-length': '1500001' }));
    expect(await peer.trailers(1)).toEqual({ ':status': '413' });
    expect(await peer.resetCode(1)).toBe(errorCode.noError);
  });
});

describe('a complete response', () => {
  test('has its length and its type', async () => {
    using peer = await connect(request(1));
    const exchange = await arrived(1);
    const head = { status: 404, contentType: 'text/plain' };
    expect(exchange.tryRespond(head, Buffer.from('none'))).toBe(true);
    expect((await peer.find(isEnd(1))).payload.toString()).toBe('none');
    expect(await headOf(peer, 1)).toEqual({
      ':status': '404',
      'content-type': 'text/plain',
      'content-length': '4',
    });
    expect(peer.data(1).toString()).toBe('none');
  });

  test.each([
    ['without a body', {}, ''],
    ['to HEAD', { ':method': 'HEAD' }, 'body'],
  ])('%s has only headers', async (_name, change, text) => {
    using peer = await connect(request(1, 5, change));
    (await arrived(1)).tryRespond({ status: 200 }, Buffer.from(text));
    const end = await peer.find(isEnd(1));
    expect(end.type).toBe(frameType.headers);
    expect(await headOf(peer, 1)).toEqual({
      ':status': '200',
      'content-length': String(text.length),
    });
  });

  test('counts until it is flushed, and is rejected over quota', async () => {
    using peer = await connect(
      frame(4, 0, 0, setting(settingId.initialWindowSize, 10)),
      request(1),
    );
    const exchange = await arrived(1);
    expect(exchange.tryRespond({ status: 200 }, Buffer.alloc(1_000_001))).toBe(false);
    expect(exchange.tryRespond({ status: 200 }, Buffer.alloc(1_000_000))).toBe(true);
    await peer.settled();
    expect(peer.data(1)).toHaveLength(10);
    expect(http2.load).toEqual({ calls: 1, requestBytes: 0, responseBytes: 1_000_000 });
    peer.send(request(3));
    expect((await arrived(2)).tryRespond({ status: 200 }, Buffer.alloc(1001))).toBe(false);
    expect((await arrived(2)).tryRespond({ status: 503 }, Buffer.alloc(1000))).toBe(true);
    peer.send(frame(8, 0, 0, uint32(2_000_000)), frame(8, 0, 1, uint32(2_000_000)));
    await peer.find(isEnd(1));
    expect(peer.data(1)).toHaveLength(1_000_000);
    await expect.poll(() => http2.load.responseBytes).toBe(0);
  });
});

describe('a streamed response', () => {
  test('sends its headers at once, then each chunk, then its end', async () => {
    using peer = await connect(request(1));
    const exchange = await arrived(1);
    exchange.begin({ status: 200, contentType: 'application/octet-stream' });
    expect(await headOf(peer, 1)).toEqual({
      ':status': '200',
      'content-type': 'application/octet-stream',
    });
    for (const text of ['one', 'two']) {
      await new Promise<void>((resolve) => {
        expect(exchange.tryWrite(Buffer.from(text), resolve)).toBe(true);
      });
    }
    await peer.settled();
    expect(peer.data(1).toString()).toBe('onetwo');
    exchange.end();
    expect((await peer.find(isEnd(1))).payload).toHaveLength(0);
    await expect.poll(() => http2.load).toEqual(nothing);
  });

  test('reports a chunk as sent only after its last byte', async () => {
    using peer = await connect(frame(4, 0, 0, setting(settingId.initialWindowSize, 4)), request(1));
    const exchange = await arrived(1);
    exchange.begin({ status: 200 });
    let sent = 0;
    exchange.tryWrite(Buffer.from('chunk'), () => (sent += 1));
    await peer.settled();
    expect([peer.data(1).toString(), sent]).toEqual(['chun', 0]);
    peer.send(frame(8, 0, 1, uint32(1)));
    await expect.poll(() => sent).toBe(1);
    exchange.tryWrite(Buffer.from('end'), () => undefined);
    exchange.end();
    await peer.settled();
    expect(peer.frames.some(isEnd(1))).toBe(false);
    peer.send(frame(8, 0, 1, uint32(3)));
    await peer.find(isEnd(1));
    expect(peer.data(1).toString()).toBe('chunkend');
  });

  test('that its handler aborts is reset, and the connection stays open', async () => {
    using peer = await connect(request(1));
    const exchange = await arrived(1);
    exchange.begin({ status: 200 });
    let cancelled = 0;
    exchange.onCancelled = () => (cancelled += 1);
    exchange.abort();
    expect(await peer.resetCode(1)).toBe(errorCode.internalError);
    expect([cancelled, exchange.isCancelled, http2.load.calls]).toEqual([0, true, 0]);
    peer.send(request(3));
    (await arrived(2)).tryRespond({ status: 200 }, Buffer.alloc(0));
    await peer.find(isEnd(3));
  });

  test('that its client resets notifies its handler once, and sends nothing more', async () => {
    using peer = await connect(request(1));
    const exchange = await arrived(1);
    exchange.begin({ status: 200 });
    let cancelled = 0;
    exchange.onCancelled = () => (cancelled += 1);
    peer.send(frame(frameType.rstStream, 0, 1, uint32(errorCode.cancel)));
    await peer.settled();
    expect([cancelled, exchange.isCancelled, http2.load.calls]).toEqual([1, true, 1]);
    expect(exchange.tryWrite(Buffer.from('late'), () => undefined)).toBe(true);
    exchange.abort();
    expect(http2.load).toEqual(nothing);
    await peer.settled();
    expect(peer.data(1)).toHaveLength(0);
    expect(cancelled).toBe(1);
  });
});
