/** One connection, frame by frame, with a raw client. `server-conformance.realtime.test.ts` covers the RFC requirements. */
// Runs early: it collects garbage, which is slow once other files have filled the worker's heap.
import { setImmediate as turn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { errorCode, frameFlag, frameType, settingId } from '../../../net/http2/frames.ts';
import { requestsPerTurn } from '../../../net/socket/read-scheduler.ts';
import { collectGarbage } from '../../support/collect-garbage.ts';
import { ManualClock, TurningClock } from '../../support/manual-clock.ts';
import * as support from './server-support.ts';
import {
  call,
  headers,
  hello,
  RawPeer,
  startServer,
  uint32,
  type TestServer,
} from './server-support.ts';
import { frame, grpcMessage } from './support.ts';

let fixture: TestServer;
beforeEach(async () => {
  fixture = await startServer();
});
afterEach(async () => {
  await fixture.server.stop(0);
});

test('the server advertises its limits and acknowledges SETTINGS', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  const { payload } = await peer.find(({ type }) => type === frameType.settings);
  expect(payload).toEqual(
    Buffer.concat([
      support.setting(settingId.streamsMax, 100),
      support.setting(settingId.initialWindowSize, 262_144),
      support.setting(settingId.fieldListBytesMax, 16_384),
    ]),
  );
  await peer.find(({ type, flags }) => type === frameType.settings && flags === frameFlag.ack);
});

test('a PING ack gets no reply', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  peer.send(frame(frameType.ping, frameFlag.ack, 0, Buffer.alloc(8, 99)));
  await peer.settled();
  expect(peer.frames.filter(({ type }) => type === frameType.ping)).toHaveLength(1);
});

test('a response is headers, one message and trailers, and closes its stream', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, call(1), call(3)]));
  await peer.trailers(3);
  const ofOne = peer.frames.filter(({ streamId }) => streamId === 1);
  expect(ofOne.map(({ type, flags }) => [type, flags])).toEqual([
    [frameType.headers, frameFlag.endHeaders],
    [frameType.data, 0],
    [frameType.headers, frameFlag.endHeaders | frameFlag.endStream],
  ]);
  await expect.poll(() => fixture.server.load.calls).toBe(0);
});

test('requests on several connections all succeed when they exceed the budget of a turn', async () => {
  const peers = await Promise.all(
    Array.from({ length: 8 }, async () => await RawPeer.open(fixture.server.port)),
  );
  for (let round = 0; round < 5; round += 1) {
    const ids = Array.from({ length: 50 }, (_, at) => 2 * (50 * round + at) + 1);
    // Chunks end mid-frame, so any reordering would break the connection.
    const bytes = Buffer.concat(ids.map((id) => call(id)));
    for (let at = 0; at < bytes.length; at += 701) {
      for (const peer of peers) peer.send(bytes.subarray(at, at + 701));
      await turn();
    }
    for (const peer of peers) for (const id of ids) await peer.trailers(id);
  }
  expect(fixture.requests).toHaveLength(8 * 5 * 50);
  for (const peer of peers) peer[Symbol.dispose]();
});

test('a connection that finds the budget spent waits, and all its requests start, even if it closes', async () => {
  const clock = new ManualClock();
  const busy = await startServer({}, clock);
  const open = async (): Promise<RawPeer> => await RawPeer.open(busy.server.port);
  using first = await open();
  using second = await open();
  using late = await open();
  for (const peer of [first, second, late]) await peer.settled();
  const ids = Array.from({ length: requestsPerTurn / 2 }, (_, at) => 2 * at + 1);
  for (const peer of [first, second]) {
    peer.send(Buffer.concat(ids.map((id) => call(id))));
    await peer.trailers(requestsPerTurn - 1);
  }
  for (const id of [1, 3, 5]) {
    late.send(call(id));
    await turn();
    await turn();
  }
  late.socket.end();
  for (let count = 0; count < 5; count += 1) await turn();
  expect(busy.requests).toHaveLength(requestsPerTurn);
  await clock.run();
  await expect.poll(() => busy.requests.length).toBe(requestsPerTurn + 3);
  await Promise.all([busy.server.stop(0), clock.advance(1)]);
});

test('a connection that exceeds the budget in one read is interrupted and loses no request', async () => {
  const clock = new ManualClock();
  const busy = await startServer({}, clock);
  using greedy = await RawPeer.open(busy.server.port);
  await greedy.settled();
  const ids = Array.from({ length: 2 * requestsPerTurn + 5 }, (_, at) => 2 * at + 1);
  const sent = Buffer.concat(ids.map((id) => call(id, '/t/Echo', Buffer.from(`${id}`))));
  // The last frame is split, so the deferred bytes end mid-frame.
  greedy.send(sent.subarray(0, -3));
  await greedy.trailers(2 * requestsPerTurn - 1);
  expect(busy.requests).toHaveLength(requestsPerTurn);
  greedy.send(sent.subarray(-3));
  await clock.run();
  for (const id of ids) expect(await greedy.trailers(id)).toEqual({ 'grpc-status': '0' });
  expect(busy.requests).toHaveLength(ids.length);
  await Promise.all([busy.server.stop(0), clock.advance(1)]);
});

function heldBytes(): number {
  collectGarbage();
  return process.memoryUsage().arrayBuffers;
}

test('a quiet connection frees its write buffer', async () => {
  const clock = new TurningClock();
  const quiet = await startServer({}, clock);
  const peers = await Promise.all(
    Array.from({ length: 90 }, async () => await RawPeer.open(quiet.server.port)),
  );
  for (const peer of peers) {
    peer.send(frame(frameType.windowUpdate, 0, 0, uint32(1_000_000)));
    for (const id of [1, 3, 5]) peer.send(call(id, '/t/Echo', Buffer.alloc(16_000)));
    await peer.trailers(5);
    peer.frames.length = 0;
  }
  quiet.requests.length = 0;
  const before = heldBytes();
  await clock.advance(10_000);
  await expect.poll(() => before - heldBytes()).toBeGreaterThan(90 * 32_768);
  peers[0]?.send(call(7));
  expect(await peers[0]?.trailers(7)).toEqual({ 'grpc-status': '0' });
  for (const one of peers) one.socket.destroy();
  await quiet.server.stop(0);
});

test('received data is credited early, so that the sender sees progress', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  peer.send(headers(1, '/t/Slow'));
  const credited = (): number =>
    peer.frames
      .filter(({ type, streamId }) => type === frameType.windowUpdate && streamId === 0)
      .reduce((sum, { payload }) => sum + payload.readUInt32BE(0), 0);
  await peer.settled();
  const atFirst = credited();
  for (let kibibytes = 64; kibibytes <= 192; kibibytes += 64) {
    for (let chunk = 0; chunk < 4; chunk += 1) peer.send(frame(0, 0, 1, Buffer.alloc(16_384)));
    await peer.settled();
    expect(credited() - atFirst).toBe(kibibytes * 1024);
  }
});

describe('a request that is not a call to a known method', () => {
  test.each([
    ['another method', { ':method': 'GET' }, { ':status': '405' }],
    [
      'CONNECT',
      { ':method': 'CONNECT', ':path': undefined, ':scheme': undefined },
      { ':status': '405' },
    ],
    ['another content type', { 'content-type': 'application/json' }, { ':status': '415' }],
    [
      'a content type that begins alike',
      { 'content-type': 'application/grpcx' },
      { ':status': '415' },
    ],
    ['no content type', { 'content-type': undefined }, { ':status': '415' }],
    [
      'too many header bytes',
      { big: 'x'.repeat(16_000), more: 'x'.repeat(400) },
      { ':status': '431' },
    ],
    ['an unknown method', { ':path': '/t/Nothing' }, { ':status': '200', 'grpc-status': '12' }],
    ['a malformed timeout', { 'grpc-timeout': '5x' }, { ':status': '200', 'grpc-status': '3' }],
  ] as const)('%s is refused before its request has ended', async (_name, change, expected) => {
    using peer = await RawPeer.open(fixture.server.port);
    const block = support.requestBlock('/t/Echo', change);
    peer.send(
      frame(frameType.headers, 0, 1, block.subarray(0, 10_000)),
      frame(frameType.continuation, frameFlag.endHeaders, 1, block.subarray(10_000)),
    );
    expect(await peer.trailers(1)).toMatchObject(expected);
    expect(await peer.resetCode(1)).toBe(errorCode.noError);
    // Frames that were in transit during the rejection are ignored.
    peer.send(support.body(1), call(3));
    expect(await peer.trailers(3)).toEqual({ 'grpc-status': '0' });
    expect(fixture.server.load.calls).toBe(0);
  });
});

describe('a stream beyond the limit', () => {
  test('is refused unread while the others continue', async () => {
    using peer = await RawPeer.open(fixture.server.port);
    for (let at = 0; at < 101; at++) peer.send(headers(2 * at + 1, '/t/Hold'));
    expect(await peer.resetCode(201)).toBe(errorCode.refusedStream);
    peer.send(support.body(1));
    await expect.poll(() => fixture.held.length).toBe(1);
    fixture.held[0]?.tryRespond(Buffer.from('yes'));
    expect(await peer.trailers(1)).toEqual({ 'grpc-status': '0' });
    peer.send(call(203));
    expect(await peer.trailers(203)).toEqual({ 'grpc-status': '0' });
  });
});

describe('a reset', () => {
  test('notifies the handler once, and releases the call when the handler ends it', async () => {
    using peer = await RawPeer.open(
      fixture.server.port,
      Buffer.concat([hello, call(1, '/t/Hold')]),
    );
    await expect.poll(() => fixture.held.length).toBe(1);
    let cancelled = 0;
    const [held] = fixture.held;
    if (held !== undefined) held.onCancelled = () => (cancelled += 1);
    peer.send(frame(frameType.rstStream, 0, 1, uint32(errorCode.cancel)));
    peer.send(frame(frameType.rstStream, 0, 1, uint32(errorCode.cancel)));
    await peer.settled();
    expect([cancelled, held?.isCancelled, fixture.server.load.calls]).toEqual([1, true, 1]);
    expect(held?.tryRespond(Buffer.from('late'))).toBe(true);
    expect(fixture.server.load.calls).toBe(0);
    await peer.settled();
    expect(peer.frames.filter(({ streamId }) => streamId === 1)).toEqual([]);
  });

  test('of the connection does the same to all its calls', async () => {
    const peer = await RawPeer.open(
      fixture.server.port,
      Buffer.concat([hello, call(1, '/t/Hold'), headers(3, '/t/Chat'), headers(5)]),
    );
    await expect.poll(() => [fixture.held.length, fixture.server.load.calls]).toEqual([1, 3]);
    peer.socket.resetAndDestroy();
    await expect.poll(() => fixture.server.load.calls).toBe(1);
    fixture.held[0]?.fail({ code: 2, message: 'late' });
    expect(fixture.server.load).toEqual({ calls: 0, requestBytes: 0, responseBytes: 0 });
  });
});

test('a GOAWAY from the client lets its calls finish, and then the connection closes', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, call(1, '/t/Hold')]));
  peer.send(frame(frameType.goAway, 0, 0, Buffer.alloc(8)));
  await expect.poll(() => fixture.held.length).toBe(1);
  fixture.held[0]?.tryRespond(Buffer.from('yes'));
  expect(await peer.trailers(1)).toEqual({ 'grpc-status': '0' });
  await peer.closed();
});

test('a bidirectional stream echoes each message until both sides have ended', async () => {
  using peer = await RawPeer.open(
    fixture.server.port,
    Buffer.concat([hello, headers(1, '/t/Chat')]),
  );
  for (const text of ['a', 'bc']) {
    peer.send(frame(frameType.data, 0, 1, grpcMessage(Buffer.from(text))));
    await expect.poll(() => peer.data(1).toString().endsWith(text)).toBe(true);
  }
  peer.send(frame(frameType.data, frameFlag.endStream, 1));
  expect(await peer.trailers(1)).toEqual({ 'grpc-status': '0' });
  await expect.poll(() => fixture.server.load.calls).toBe(0);
});
