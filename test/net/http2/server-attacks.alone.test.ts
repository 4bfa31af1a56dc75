/**
 * Resource-exhaustion attempts. The server disconnects or bounds each client, frees its memory, and keeps serving
 * another client.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { errorCode, frameFlag, frameType } from '../../../net/http2/frames.ts';
import { collectGarbage } from '../../support/collect-garbage.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import {
  body,
  call,
  headers,
  hello,
  RawPeer,
  startServer,
  uint32,
  type TestServer,
  requestBlock,
  setting,
} from './server-support.ts';
import { frame, grpcMessage } from './support.ts';

let fixture: TestServer;
let other: RawPeer;
let otherId = 1;
let startedAt: Usage;
beforeEach(async () => {
  fixture = await startServer();
  other = await RawPeer.open(fixture.server.port);
  otherId = 1;
  // Reset the peak, or an earlier test's would hide this one's (proc(5)).
  if (process.platform === 'linux') writeFileSync('/proc/self/clear_refs', '5');
  startedAt = usage();
});
afterEach(async () => {
  const used = usage();
  other.socket.destroy();
  await fixture.server.stop(0);
  expectLittle(startedAt, used);
});

/** `peakBytes` is the peak resident size, which also catches short spikes. */
type Usage = { readonly bytes: number; readonly peakBytes: number; readonly cpuMs: number };

/** Measures this process, which runs both client and server. */
function usage(): Usage {
  collectGarbage();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  const { user, system } = process.cpuUsage();
  const peakBytes = process.resourceUsage().maxRSS * 1024;
  return { bytes: heapUsed + arrayBuffers, peakBytes, cpuMs: (user + system) / 1000 };
}

/** Above the attacking client's own memory, and many times the CPU time of the most expensive attack. */
function expectLittle(from: Usage, to: Usage): void {
  expect(to.bytes - from.bytes).toBeLessThan(100_000_000);
  expect(to.peakBytes - from.peakBytes).toBeLessThan(200_000_000);
  expect(to.cpuMs - from.cpuMs).toBeLessThan(5000);
}

/** Checks that another client is served and that the attacker holds no quota. */
async function othersAreServed(): Promise<Record<string, string>> {
  otherId += 2;
  other.send(call(otherId));
  return await other.trailers(otherId);
}

const served = { 'grpc-status': '0' };
const nothing = { calls: 0, requestBytes: 0, responseBytes: 0 };
const repeat = (count: number, make: (at: number) => Uint8Array): Buffer =>
  Buffer.concat(Array.from({ length: count }, (_, at) => make(at)));
/** Lets the server send one byte more. */
const grow = (streamId: number): Buffer => frame(frameType.windowUpdate, 0, streamId, uint32(1));
const reset = (streamId: number): Buffer => frame(frameType.rstStream, 0, streamId, uint32(8));

describe('a flood', () => {
  test.each([
    ['PING', repeat(11_000, () => frame(frameType.ping, 0, 0, Buffer.alloc(8)))],
    ['SETTINGS', repeat(11_000, () => frame(frameType.settings, 0, 0, setting(4, 65_535)))],
    [
      'windows that change, in one SETTINGS',
      frame(
        frameType.settings,
        0,
        0,
        repeat(2000, (at) => setting(4, at)),
      ),
    ],
    ['acknowledgements', repeat(11_000, () => frame(frameType.settings, frameFlag.ack, 0))],
    ['PRIORITY', repeat(11_000, () => frame(frameType.priority, 0, 9, Buffer.of(0, 0, 0, 3, 1)))],
    ['unknown frames', repeat(11_000, () => frame(0xee, 0, 0))],
    ['empty DATA', Buffer.concat([headers(1), repeat(11_000, () => frame(frameType.data, 0, 1))])],
    [
      'DATA of padding alone',
      Buffer.concat([
        headers(1),
        repeat(11_000, () =>
          frame(frameType.data, frameFlag.padded, 1, Buffer.of(9, ...Buffer.alloc(9))),
        ),
      ]),
    ],
    [
      'DATA on a stream that is closed',
      Buffer.concat([headers(1), reset(1), repeat(11_000, () => frame(0, 0, 1, Buffer.alloc(9)))]),
    ],
    [
      'WINDOW_UPDATE on a stream that is closed',
      Buffer.concat([headers(1), reset(1), repeat(11_000, () => frame(8, 0, 1, uint32(1)))]),
    ],
    [
      'streams that are reset at once',
      repeat(300, (at) => Buffer.concat([call(2 * at + 1, '/t/Hold'), reset(2 * at + 1)])),
    ],
    [
      'streams that make the server reset them',
      repeat(300, (at) => Buffer.concat([headers(2 * at + 1), frame(8, 0, 2 * at + 1, uint32(0))])),
    ],
    [
      'requests that are malformed',
      repeat(300, (at) => frame(1, 5, 2 * at + 1, requestBlock('/t/Echo', { te: 'x' }))),
    ],
    [
      'requests after GOAWAY',
      Buffer.concat([
        headers(1),
        frame(frameType.goAway, 0, 0, Buffer.alloc(8)),
        repeat(11_000, (at) => headers(2 * at + 3)),
      ]),
    ],
    ['streams beyond the limit', repeat(500, (at) => headers(2 * at + 1, '/t/Hold'))],
    [
      'CONTINUATION',
      Buffer.concat([
        headers(1, '/t/Echo', 0),
        repeat(100, () => frame(frameType.continuation, 0, 1, Buffer.alloc(1000))),
      ]),
    ],
    [
      'empty CONTINUATION',
      Buffer.concat([headers(1, '/t/Echo', 0), repeat(11_000, () => frame(9, 0, 1))]),
    ],
  ])('of %s ends the connection', async (_name, bytes) => {
    using peer = await RawPeer.open(fixture.server.port, hello);
    peer.send(bytes);
    // The first GOAWAY of a graceful shutdown has NO_ERROR.
    const end = await peer.find(
      ({ type, payload }) => type === frameType.goAway && payload.readUInt32BE(4) !== 0,
    );
    expect(end.payload.readUInt32BE(4)).toBe(errorCode.enhanceYourCalm);
    expect(await othersAreServed()).toEqual(served);
    await peer.closed();
    for (const held of fixture.held) held.end();
    await expect.poll(() => fixture.server.load).toEqual(nothing);
  });
});

test('the frame budget renews every second', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  peer.send(repeat(9900, () => frame(frameType.ping, 0, 0, Buffer.alloc(8))));
  await peer.settled();
  expect(peer.isClosed).toBe(false);
});

test('a client may change its initial window, and repeat the same value', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  peer.send(repeat(30, (at) => frame(frameType.settings, 0, 0, setting(4, at))));
  peer.send(
    frame(
      frameType.settings,
      0,
      0,
      repeat(2000, () => setting(4, 29)),
    ),
  );
  await peer.settled();
  expect(peer.isClosed).toBe(false);
});

test('an HPACK bomb is rejected and costs no memory', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  const long = Buffer.concat([Buffer.of(0x40, 1, 0x61, 0x7f, 0xa1, 0x1e), Buffer.alloc(4000, 'x')]);
  const bomb = Buffer.concat([
    Buffer.from(requestBlock('/t/Echo')),
    long,
    Buffer.alloc(12_000, 0xbe),
  ]);
  for (let at = 0; at < 50; at++) {
    const id = 2 * at + 1;
    peer.send(frame(1, 0, id, bomb.subarray(0, 16_000)), frame(9, 4, id, bomb.subarray(16_000)));
  }
  expect(await peer.trailers(99)).toEqual({ ':status': '431' });
  expect(await othersAreServed()).toEqual(served);
  expect(fixture.server.load).toEqual(nothing);
});

test('the cost check detects an expensive attack', () => {
  const from = usage();
  const kept = Buffer.alloc(300_000_000, 1);
  const to = usage();
  expect(() => expectLittle(from, { ...from, bytes: to.bytes })).toThrow('to be less than');
  expect(() => expectLittle(from, { ...from, peakBytes: to.peakBytes })).toThrow('to be less than');
  expect(() => expectLittle(from, { ...from, cpuMs: to.cpuMs + 6000 })).toThrow('to be less than');
  expect(kept.length).toBeGreaterThan(0);
  startedAt = to;
});

describe('header blocks', () => {
  test.each([
    // "accept-encoding: gzip, deflate", in a byte each.
    ['of very many fields', Buffer.alloc(15_000, 0x90)],
    // A Huffman-coded literal of 14,000 bytes, the most expensive kind to decode.
    [
      'of a long string',
      Buffer.concat([Buffer.of(0, 1, 0x61, 0xff, 0xb1, 0x6c), Buffer.alloc(14_000)]),
    ],
  ])('%s are rejected stream by stream', async (_name, more) => {
    using peer = await RawPeer.open(fixture.server.port);
    const block = Buffer.concat([requestBlock('/t/Echo'), more]);
    for (let at = 0; at < 200; at += 1) peer.send(frame(1, 5, 2 * at + 1, block));
    expect(await othersAreServed()).toEqual(served);
    expect(await peer.trailers(399)).toEqual({ ':status': '431' });
    expect(fixture.server.load).toEqual(nothing);
  });
});

describe('slow clients', () => {
  test('that send a byte a second are dropped or refused after 10 s, and others are served', async () => {
    const clock = new ManualClock();
    const slow = await startServer({}, clock);
    using quick = await RawPeer.open(slow.server.port);
    const inHeaders = await Promise.all(
      Array.from({ length: 45 }, async () => await RawPeer.open(slow.server.port, hello)),
    );
    const inBody = await Promise.all(
      Array.from({ length: 45 }, async () => await RawPeer.open(slow.server.port, hello)),
    );
    for (const peer of inHeaders) peer.send(headers(1, '/t/Echo', 0));
    for (const peer of inBody) peer.send(headers(1), frame(0, 0, 1, Buffer.of(0, 0, 1, 0, 0)));
    await Promise.all(inBody.map(async (peer) => await peer.settled()));
    for (let second = 0; second < 12; second += 1) {
      for (const peer of inHeaders) peer.send(frame(frameType.continuation, 0, 1, Buffer.of(0)));
      for (const peer of inBody) peer.send(frame(0, 0, 1, Buffer.of(1)));
      quick.send(call(2 * second + 1));
      expect(await quick.trailers(2 * second + 1)).toEqual(served);
      await clock.advance(1000);
    }
    for (const peer of inHeaders) expect(await peer.goAwayCode()).toBe(errorCode.enhanceYourCalm);
    for (const peer of inBody) expect(await peer.trailers(1)).toMatchObject({ 'grpc-status': '8' });
    expect(slow.server.load).toEqual(nothing);
    for (const peer of [quick, ...inHeaders, ...inBody]) peer.socket.destroy();
    await slow.server.stop(0);
  });
});

describe('flow control', () => {
  test('retains nothing that arrives for a rejected stream', async () => {
    using peer = await RawPeer.open(fixture.server.port);
    peer.send(headers(1, '/t/Hold'));
    // The message prefix is already too large, so the stream gets no window update.
    peer.send(frame(0, 0, 1, Buffer.of(0, 255, 255, 255, 255)));
    expect(await peer.trailers(1)).toMatchObject({ 'grpc-status': '8' });
    peer.send(repeat(20, () => frame(0, 0, 1, Buffer.alloc(16_000))));
    await peer.settled();
    expect(await othersAreServed()).toEqual(served);
    expect(fixture.server.load).toEqual(nothing);
  });

  test('with windows of one byte costs the client more than the server', async () => {
    using peer = await RawPeer.open(fixture.server.port, hello);
    peer.send(frame(4, 0, 0, setting(4, 1)));
    for (let id = 1; id < 100; id += 2) peer.send(call(id, '/t/Echo', Buffer.alloc(500)));
    await peer.settled();
    expect(fixture.server.load.calls).toBe(50);
    expect(await othersAreServed()).toEqual(served);
    peer.socket.resetAndDestroy();
    await expect.poll(() => fixture.server.load).toEqual(nothing);
  });
});

test('one-byte window updates have a bounded cost', async () => {
  using peer = await RawPeer.open(fixture.server.port, hello);
  peer.send(frame(4, 0, 0, setting(4, 0)));
  for (let id = 1; id < 100; id += 2) peer.send(call(id, '/t/Echo', Buffer.alloc(400)));
  // Each response byte gets its own frame; then come updates that unblock nothing.
  peer.send(repeat(20_250, (at) => grow(2 * (at % 50) + 1)));
  expect(await othersAreServed()).toEqual(served);
  expect(await peer.trailers(99)).toEqual(served);
  peer.send(repeat(50_000, () => grow(0)));
  await peer.settled();
  expect(await othersAreServed()).toEqual(served);
  expect(fixture.server.load).toEqual(nothing);
});

/** The server's end of the next connection that this process accepts. */
async function nextAccepted(): Promise<Socket> {
  return await new Promise((resolve) => {
    subscribe('net.server.socket', function onAccepted(message, channel) {
      unsubscribe(channel, onAccepted);
      resolve((message as { socket: Socket }).socket);
    });
  });
}

test('the server stops reading from a client that leaves 1 MiB unread', async () => {
  // The default limits would reject its calls first.
  other.socket.destroy();
  await fixture.server.stop(0);
  fixture = await startServer({
    responseBytesMax: 1e8,
    callsMax: 1e5,
    streamsPerConnectionMax: 1e5,
  });
  other = await RawPeer.open(fixture.server.port);
  await other.settled();
  const accepted = nextAccepted();
  using peer = await RawPeer.open(fixture.server.port, hello);
  const serverEnd = await accepted;
  peer.socket.pause();
  peer.send(frame(4, 0, 0, Buffer.of(0, 4, 0x7f, 255, 255, 255)));
  peer.send(frame(8, 0, 0, Buffer.of(0x7f, 0, 0, 0)));
  const message = Buffer.alloc(900, 1);
  // The kernel's buffers fill first, and their size varies by machine.
  for (let calls = 0; calls < 100_000 && !serverEnd.isPaused(); calls += 50) {
    peer.send(repeat(50, (at) => call(2 * (calls + at) + 1, '/t/Echo', message)));
    await other.settled();
    other.frames.length = 0;
  }
  expect(serverEnd.isPaused()).toBe(true);
  expect(serverEnd.writableLength).toBeLessThan(2 * 1024 * 1024);
  expect(await othersAreServed()).toEqual(served);
});

test('garbage after a valid start closes only that connection', async () => {
  using peer = await RawPeer.open(fixture.server.port, Buffer.concat([hello, call(1)]));
  await peer.trailers(1);
  peer.send(Buffer.alloc(200_000, 0xff));
  expect(await peer.goAwayCode()).toBe(errorCode.frameSize);
  expect(await othersAreServed()).toEqual(served);
});

test('requests with one byte per frame use memory in proportion to their bytes', async () => {
  using peer = await RawPeer.open(fixture.server.port);
  const wire = grpcMessage(Buffer.alloc(20_000));
  peer.send(headers(1, '/t/Hold'));
  peer.send(repeat(wire.length - 1, (at) => frame(0, 0, 1, wire.subarray(at, at + 1))));
  await peer.settled();
  expect(fixture.server.load.requestBytes).toBe(wire.length - 1);
  peer.send(frame(0, 1, 1, wire.subarray(-1)), body(1));
  await expect.poll(() => fixture.held.length).toBe(1);
  fixture.held[0]?.end();
});
