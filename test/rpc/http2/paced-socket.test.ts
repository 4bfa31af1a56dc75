/** Floods at a connection of either version: each is read in turns, and what waits is bounded. */
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { Http1Server } from '../../../rpc/http1/server.ts';
import { frameFlag, frameType } from '../../../rpc/http2/frames.ts';
import { GrpcProtocol } from '../../../rpc/http2/grpc-protocol.ts';
import { ReadTurns, requestsPerTurn } from '../../../rpc/http2/read-turns.ts';
import { ServerConnection } from '../../../rpc/http2/server-connection.ts';
import { httpBounds } from '../../../rpc/http/bounds.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { headers, hello, uint32 } from './server-support.ts';
import { frame } from './support.ts';

const chunkBytes = 65_536;

function request(at: number): Buffer {
  const bytes = headers(2 * at + 1, '/t/Missing');
  bytes.writeUInt8(frameFlag.endHeaders | frameFlag.endStream, 4);
  return bytes;
}

/** A client that sends faster than it is served, behind Node's own buffering: it has a chunk of frames whenever one is asked for. */
class Flood extends Duplex {
  readonly #isDeaf: boolean;
  readonly #frameAt: (at: number) => Buffer;
  #count = 0;

  constructor({ isDeaf = false, first = hello, frameAt = request }) {
    super({ highWaterMark: 16_384 });
    this.#isDeaf = isDeaf;
    this.#frameAt = frameAt;
    this.push(first);
  }

  setNoDelay(): void {
    // Nothing is delayed here.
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
    if (!this.#isDeaf) onWritten();
  }
}

/** Gives how many of `turnsMax` turns were needed, and what the socket held in the end. */
async function serve(flood: Flood, turnsMax: number) {
  const due: (() => void)[] = [];
  const connection = new ServerConnection(flood as unknown as Socket, {
    protocol: new GrpcProtocol({
      handlers: new Map(),
      refusal: (message) => ({ code: 8, message }),
    }),
    bounds: httpBounds,
    load: { calls: 0, requestBytes: 0, answerBytes: 0 },
    turns: new ReadTurns({ soon: (callback) => due.push(callback) }),
    nowMs: 0,
    onClosed: () => undefined,
  });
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

test('what waits for its turn stays in the socket', async () => {
  const { neededCount, readableLength } = await serve(new Flood({}), 100);
  expect(neededCount).toBeGreaterThan(50);
  expect(readableLength).toBeLessThan(3 * chunkBytes);
});

test.each([
  ['WINDOW_UPDATE', frame(frameType.windowUpdate, 0, 0, uint32(1))],
  ['long frames that are ignored', frame(0xee, 0, 0, Buffer.alloc(16_000))],
  ['what is thrown away after a fault', frame(frameType.ping, 0, 1, Buffer.alloc(16_000))],
])('a flood of %s takes turns too, although it has no request', async (_name, bytes) => {
  const { neededCount, readableLength } = await serve(new Flood({ frameAt: () => bytes }), 100);
  expect(neededCount).toBeGreaterThan(3);
  expect(readableLength).toBeLessThan(3 * chunkBytes);
});

test('who does not read its answers gets no further turns', async () => {
  const { neededCount, writableLength } = await serve(new Flood({ isDeaf: true }), 600);
  expect(neededCount).toBeLessThan(500);
  expect(writableLength).toBeGreaterThan(1_048_576);
  expect(writableLength).toBeLessThan(1_048_576 + 2 * requestsPerTurn * 256);
});

test('a body of HTTP/1.1 in chunks of one byte is read no further than a turn allows', async () => {
  const clock = new ManualClock();
  const share = { bounds: httpBounds, load: { calls: 0, requestBytes: 0, answerBytes: 0 } };
  const server = new Http1Server(
    { ...share, strangers: share, fieldNames: new Set() },
    { clock, admit: () => 'known', handle: () => undefined },
  );
  const first = Buffer.from('POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n');
  const chunk = Buffer.from('1\r\nx\r\n');
  const flood = new Flood({ first, frameAt: () => chunk });
  server.accept(flood as unknown as Socket);
  // The clock gives no further turn.
  for (let count = 0; count < 20; count += 1) await turn();
  expect(share.load.requestBytes).toBeGreaterThan(0);
  expect(share.load.requestBytes).toBeLessThan(chunkBytes);
  expect(flood.readableLength).toBeLessThan(3 * chunkBytes);
  flood.destroy();
});
