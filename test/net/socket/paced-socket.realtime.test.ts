/** Floods in either HTTP version are read over several turns, with bounded buffering. */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Http1Server } from '../../../net/http1/server.ts';
import { frameFlag, frameType } from '../../../net/http2/frames.ts';
import { GrpcProtocol } from '../../../net/grpc/grpc-protocol.ts';
import { ReadScheduler, requestsPerTurn } from '../../../net/socket/read-scheduler.ts';
import { ServerConnection, type ServerContext } from '../../../net/http2/server-connection.ts';
import type { MethodHandler, RequestSink } from '../../../net/grpc/server-stream.ts';
import { httpBounds } from '../../../rpc/http/limits.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { headers, hello, requestBlock, uint32 } from '../http2/server-support.ts';
import { frame, grpcMessage } from '../http2/support.ts';

const chunkBytes = 65_536;

function request(at: number): Buffer {
  const bytes = headers(2 * at + 1, '/t/Missing');
  bytes.writeUInt8(frameFlag.endHeaders | frameFlag.endStream, 4);
  return bytes;
}

/** A client that outpaces the server: it supplies a chunk of frames whenever Node's stream reads. */
class Flood extends Duplex {
  readonly #isStalled: boolean;
  readonly #frameAt: (at: number) => Buffer;
  #count = 0;

  constructor({ isDeaf: isStalled = false, first = hello, frameAt = request }) {
    super({ highWaterMark: 16_384 });
    this.#isStalled = isStalled;
    this.#frameAt = frameAt;
    this.push(first);
  }

  setNoDelay(): void {
    // No-op in memory.
  }

  override _read(): void {
    const frames: Buffer[] = [];
    for (let bytes = 0; bytes < chunkBytes; this.#count += 1) {
      const next = this.#frameAt(this.#count);
      frames.push(next);
      bytes += next.length;
    }
    setImmediate(() => this.push(Buffer.concat(frames)));
  }

  override _write(_bytes: Buffer, _encoding: string, onWritten: () => void): void {
    if (!this.#isStalled) onWritten();
  }
}

function connect(
  flood: Flood,
  handlers: ReadonlyMap<string, MethodHandler>,
  context: Pick<ServerContext, 'scheduler' | 'bounds'>,
): ServerConnection {
  return new ServerConnection(flood as unknown as Socket, {
    ...context,
    protocol: new GrpcProtocol({ handlers, refusal: (message) => ({ code: 8, message }) }),
    load: { calls: 0, requestBytes: 0, responseBytes: 0 },
    nowMs: 0,
    onClosed: () => undefined,
  });
}

/** Returns how many of `turnsMax` turns were needed, and what the socket still buffered. */
async function serve(flood: Flood, turnsMax: number, handlers = new Map<string, MethodHandler>()) {
  const due: (() => void)[] = [];
  const scheduler = new ReadScheduler({ soon: (callback) => due.push(callback) });
  const connection = connect(flood, handlers, { scheduler, bounds: httpBounds });
  let neededCount = 0;
  for (let count = 0; count < turnsMax; count += 1) {
    await turn();
    if (due.length > 0) neededCount += 1;
    for (const callback of due.splice(0)) callback();
  }
  const { readableLength, writableLength } = flood;
  connection.destroy();
  return { neededCount, readableLength, writableLength };
}

test('deferred input stays in the socket', async () => {
  const { neededCount, readableLength } = await serve(new Flood({}), 100);
  expect(neededCount).toBeGreaterThan(50);
  expect(readableLength).toBeLessThan(3 * chunkBytes);
});

test.each([
  ['WINDOW_UPDATE', frame(frameType.windowUpdate, 0, 0, uint32(1))],
  ['long frames that are ignored', frame(0xee, 0, 0, Buffer.alloc(16_000))],
  ['input discarded after a connection error', frame(frameType.ping, 0, 1, Buffer.alloc(16_000))],
])('a flood of %s is paced although it has no request', async (_name, bytes) => {
  const { neededCount, readableLength } = await serve(new Flood({ frameAt: () => bytes }), 100);
  expect(neededCount).toBeGreaterThan(3);
  expect(readableLength).toBeLessThan(3 * chunkBytes);
});

test('a long header block counts as many requests', async () => {
  let count = 0;
  const open = (): RequestSink => {
    count += 1;
    return { onMessage: () => undefined, onEnd: () => undefined };
  };
  const block = requestBlock('/t/Count', { long: 'x'.repeat(8000) });
  const frameAt = (at: number): Buffer =>
    frame(frameType.headers, frameFlag.endHeaders, 2 * at + 1, block);
  await serve(new Flood({ frameAt }), 20, new Map([['/t/Count', { kind: 'stream', open }]]));
  expect(count).toBeGreaterThan(20);
  expect(count).toBeLessThan(20 * 6);
});

test('streamed messages count as requests, and all arrive in order', async () => {
  const seen: number[] = [];
  const onMessage = (message: Buffer): undefined => void seen.push(message.readUInt32BE());
  const handler: MethodHandler = {
    kind: 'stream',
    open: () => ({ onMessage, onEnd: () => seen.push(-1) }),
  };
  const numbers = Array.from({ length: 1000 }, (_, at) => at);
  const data = Buffer.concat(numbers.map((number) => grpcMessage(uint32(number))));
  const first = Buffer.concat([
    hello,
    headers(1, '/t/Count'),
    frame(frameType.data, frameFlag.endStream, 1, data),
  ]);
  const ignored = frame(0xee, 0, 0, Buffer.alloc(16_000));
  const take = async (turnsMax: number): Promise<readonly number[]> => {
    await serve(
      new Flood({ first, frameAt: () => ignored }),
      turnsMax,
      new Map([['/t/Count', handler]]),
    );
    return seen.splice(0);
  };
  expect((await take(3)).length).toBeLessThanOrEqual(3 * requestsPerTurn);
  expect(await take(100)).toEqual([...numbers, -1]);
});

test('a peer is read even when unauthenticated clients have spent the budget', async () => {
  let count = 0;
  const onMessage = (): undefined => void (count += 1);
  const open = (): RequestSink => ({ isAuthenticated: true, onMessage, onEnd: () => undefined });
  const data = frame(frameType.data, 0, 1, grpcMessage(Buffer.alloc(16_000)));
  const flood = new Flood({
    first: Buffer.concat([hello, headers(1, '/t/Peer')]),
    frameAt: () => data,
  });
  // No further turn ever comes.
  const scheduler = new ReadScheduler({ soon: () => undefined });
  const bounds = { ...httpBounds, prefersAuthenticated: true };
  const connection = connect(flood, new Map([['/t/Peer', { kind: 'stream', open }]]), {
    scheduler,
    bounds,
  });
  await expect.poll(() => count).toBeGreaterThan(0);
  scheduler.onRequest(requestsPerTurn);
  const before = count;
  await expect.poll(() => count).toBeGreaterThan(before + 100);
  connection.destroy();
});

test('a client that does not read its responses gets no further turns', async () => {
  const { neededCount, writableLength } = await serve(new Flood({ isDeaf: true }), 600);
  expect(neededCount).toBeLessThan(500);
  expect(writableLength).toBeGreaterThan(1_048_576);
  expect(writableLength).toBeLessThan(1_048_576 + 2 * requestsPerTurn * 256);
});

test('an HTTP/1.1 body in one-byte chunks is read only as far as the budget allows', async () => {
  const clock = new ManualClock();
  const unauthenticated = {
    bounds: httpBounds,
    load: { calls: 0, requestBytes: 0, responseBytes: 0 },
  };
  const server = new Http1Server(
    { ...unauthenticated, unauthenticated, fieldNames: new Set() },
    { clock, admit: () => unauthenticated, handle: () => undefined },
  );
  const first = Buffer.from('POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n');
  const chunk = Buffer.from('1\r\nx\r\n');
  const flood = new Flood({ first, frameAt: () => chunk });
  server.accept(flood as unknown as Socket);
  // The clock runs no further turn.
  for (let count = 0; count < 20; count += 1) await turn();
  expect(unauthenticated.load.requestBytes).toBeGreaterThan(0);
  expect(unauthenticated.load.requestBytes).toBeLessThan(chunkBytes);
  expect(flood.readableLength).toBeLessThan(3 * chunkBytes);
  flood.destroy();
});
