/** Flow control of responses (RFC 9113 §6.9), and write coalescing. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { frameType, settingId } from '../../../net/http2/frames.ts';
import { ServerOutput } from '../../../net/http2/server-output.ts';
import type { Stream } from '../../../net/http2/stream.ts';
import {
  call,
  headers,
  hello,
  RawPeer,
  setting,
  startServer,
  uint32,
  type TestServer,
  body,
} from './server-support.ts';
import { frame, grpcMessage } from './support.ts';

let fixture: TestServer;
beforeEach(async () => {
  fixture = await startServer();
});
afterEach(async () => {
  await fixture.server.stop(0);
});

const window = (bytes: number): Buffer =>
  frame(frameType.settings, 0, 0, setting(settingId.initialWindowSize, bytes));
const grow = (streamId: number, bytes: number): Buffer =>
  frame(frameType.windowUpdate, 0, streamId, uint32(bytes));

test('a window of 0 lets only headers through, and each update releases that many bytes', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, window(0), call(1)]));
  await peer.settled();
  expect(peer.data(1)).toHaveLength(0);
  for (let granted = 1; granted <= 10; granted++) {
    peer.send(grow(1, 1));
    await peer.settled();
    expect(peer.data(1)).toHaveLength(granted);
  }
  expect(await peer.trailers(1)).toEqual({ 'grpc-status': '0' });
  expect(peer.data(1)).toEqual(grpcMessage(Buffer.from('hello')));
});

test('SETTINGS change the windows of open streams, even below 0', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, window(6), call(1)]));
  await peer.settled();
  expect(peer.data(1)).toHaveLength(6);
  peer.send(window(2), grow(1, 4));
  await peer.settled();
  expect(peer.data(1)).toHaveLength(6);
  peer.send(grow(1, 1));
  await peer.settled();
  expect(peer.data(1)).toHaveLength(7);
  peer.send(window(1000));
  expect(await peer.trailers(1)).toEqual({ 'grpc-status': '0' });
});

test('the connection window limits all streams together', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, window(1_000_000)]));
  const message = Buffer.alloc(14_000, 7);
  for (let at = 0; at < 10; at++) peer.send(call(2 * at + 1, '/t/Echo', message));
  await peer.settled();
  const all = (): number =>
    Array.from({ length: 10 }, (_, at) => peer.data(2 * at + 1).length).reduce((a, b) => a + b);
  expect(all()).toBe(65_535);
  peer.send(grow(0, 1_000_000));
  await peer.trailers(19);
  expect(all()).toBe(140_050);
});

test('connection window updates do not resume streams whose own window is exhausted', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, window(0)]));
  peer.send(call(1, '/t/Hold'));
  await expect.poll(() => fixture.held.length).toBe(1);
  const [held] = fixture.held;
  if (held === undefined) throw new Error('no call');
  let looks = 0;
  let sendWindow = 0;
  Object.defineProperty(held, 'sendWindow', {
    get: () => {
      looks += 1;
      return sendWindow;
    },
    set: (bytes: number) => {
      sendWindow = bytes;
    },
  });
  held.tryRespond(Buffer.from('hello'));
  peer.send(grow(0, 1));
  await peer.settled();
  looks = 0;
  peer.send(Buffer.concat(Array.from({ length: 1000 }, () => grow(0, 1))));
  await peer.settled();
  expect(looks).toBe(0);
  peer.send(window(3), grow(0, 1));
  await peer.settled();
  expect(peer.data(1)).toHaveLength(3);
  peer.send(grow(1, 7));
  expect(await peer.trailers(1)).toEqual({ 'grpc-status': '0' });
});

test('no frame is larger than 16384 bytes', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, window(1_000_000)]));
  peer.send(grow(0, 1_000_000), headers(1));
  const wire = grpcMessage(Buffer.alloc(49_000));
  for (let at = 0; at < wire.length; at += 16_000) {
    peer.send(frame(0, at + 16_000 >= wire.length ? 1 : 0, 1, wire.subarray(at, at + 16_000)));
  }
  await peer.trailers(1);
  expect(peer.data(1)).toHaveLength(49_005);
  expect(Math.max(...peer.frames.map(({ payload }) => payload.length))).toBe(16_384);
});

test('the responses of one turn share one write', async () => {
  using peer = await RawPeer.open(
    fixture.server.port,
    Buffer.concat([hello, headers(1, '/t/Hold')]),
  );
  peer.send(body(1), call(3, '/t/Hold'));
  await expect.poll(() => fixture.held.length).toBe(2);
  let writes = 0;
  peer.socket.on('data', () => (writes += 1));
  await Promise.all(
    fixture.held.map(async (held) => {
      await Promise.resolve();
      held.tryRespond(Buffer.from('yes'));
    }),
  );
  await peer.trailers(3);
  expect(writes).toBe(1);
});

test.each([0, 100, 4096, 65_536])(
  'a client with an HPACK table of %i bytes can decode responses, also after shrinking it',
  async (headerTableSize) => {
    const session = connect(`http://127.0.0.1:${fixture.server.port}`, {
      settings: { headerTableSize },
    });
    const roundTrip = async (): Promise<unknown> => {
      const stream = session.request({ ':method': 'POST', ':path': '/t/Nothing' });
      const [response] = (await once(stream.resume().end(), 'response')) as [object];
      return response;
    };
    expect(await roundTrip()).toMatchObject({ ':status': 415 });
    await new Promise<void>((resolve) =>
      session.settings({ headerTableSize: headerTableSize >> 1 }, () => resolve()),
    );
    expect(await roundTrip()).toMatchObject({ ':status': 415 });
    session.close();
  },
);

test('onSent fires once, with the write that carries its message and not an earlier one', () => {
  const writes: (() => void)[] = [];
  const socket = { write: (_: Buffer, done: () => void) => writes.push(done) };
  const [ignore, onSent, close] = [vi.fn<() => void>(), vi.fn<() => void>(), vi.fn<() => void>()];
  const owner = { onStreamEnded: ignore, onStreamAborted: ignore, onWritten: ignore, nowMs: 0 };
  const output = new ServerOutput(socket as unknown as Socket, owner);
  const stream = { id: 1, sendWindow: 100, unsent: [], close } as unknown as Stream;
  output.credit(0, 1);
  output.flush();
  output.message(stream, Uint8Array.of(1), onSent);
  output.end(stream, new Uint8Array());
  output.flush();
  writes[0]?.();
  expect(onSent).not.toHaveBeenCalled();
  expect(close).not.toHaveBeenCalled();
  writes[1]?.();
  expect(onSent).toHaveBeenCalledOnce();
  expect(close).toHaveBeenCalledOnce();
});

test('responses of several frames that fit the windows arrive whole', async () => {
  const opening = Buffer.concat([hello, window(1_000_000), grow(0, 1_000_000)]);
  using peer = await RawPeer.open(fixture.server.port, opening);
  const bodies = [16_380, 32_763, 32_764, 20_000].map((length) =>
    grpcMessage(Buffer.alloc(length, 'abcdefg')),
  );
  for (const [at, bytes] of bodies.entries()) {
    peer.send(headers(2 * at + 1, '/t/Echo'));
    for (let start = 0; start < bytes.length; start += 16_384)
      peer.send(frame(frameType.data, 0, 2 * at + 1, bytes.subarray(start, start + 16_384)));
  }
  // All requests end in one read, so that their responses meet in the buffer.
  peer.send(...bodies.map((_, at) => frame(frameType.data, 1, 2 * at + 1, Buffer.alloc(0))));
  for (const [at, bytes] of bodies.entries()) {
    expect(await peer.trailers(2 * at + 1)).toEqual({ 'grpc-status': '0' });
    expect(peer.data(2 * at + 1).equals(bytes)).toBe(true);
  }
});
