import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { frameFlag } from '../../../rpc/http2/frames.ts';
import { GrpcProtocol } from '../../../rpc/http2/grpc-protocol.ts';
import { ReadTurns, requestsPerTurn } from '../../../rpc/http2/read-turns.ts';
import { ServerConnection } from '../../../rpc/http2/server-connection.ts';
import { httpBounds } from '../../../rpc/http/bounds.ts';
import { headers, hello } from './server-support.ts';

function setUp() {
  const due: (() => void)[] = [];
  const turns = new ReadTurns({ soon: (callback) => due.push(callback) });
  const read: string[] = [];
  const arrive = (name: string, requestCount: number): void => {
    const readOn = (): void => {
      read.push(name);
      for (let count = 0; count < requestCount; count += 1) turns.onRequest();
    };
    if (turns.mayRead) readOn();
    else turns.wait({ readOn });
  };
  /** Gives who was read since the last one. */
  const endTurn = (): readonly string[] => {
    const before = read.splice(0);
    for (const callback of due.splice(0)) callback();
    return before;
  };
  return { arrive, endTurn, due };
}

test('few requests are read at once, and cost no callback', () => {
  const { arrive, endTurn, due } = setUp();
  arrive('a', 1);
  arrive('b', requestsPerTurn - 2);
  expect(due).toEqual([]);
  expect(endTurn()).toEqual(['a', 'b']);
});

test('what comes beyond the share of a turn is read in later ones, and nobody overtakes', () => {
  const { arrive, endTurn } = setUp();
  arrive('a', 3 * requestsPerTurn);
  for (const name of ['b', 'c', 'd']) arrive(name, requestsPerTurn / 2);
  expect(endTurn()).toEqual(['a']);
  arrive('e', 1);
  expect(endTurn()).toEqual(['b', 'c']);
  arrive('f', 1);
  expect(endTurn()).toEqual(['d', 'e', 'f']);
});

const chunkBytes = 65_536;

/** A client that sends faster than it is served, behind Node's own buffering: it has a chunk of requests whenever one is asked for. */
class Flood extends Duplex {
  readonly #isDeaf: boolean;
  #streamId = 1;

  constructor({ isDeaf }: { readonly isDeaf: boolean }) {
    super({ highWaterMark: 16_384 });
    this.#isDeaf = isDeaf;
    this.push(hello);
  }

  setNoDelay(): void {
    // Nothing is delayed here.
  }

  override _read(): void {
    const frames: Buffer[] = [];
    for (let bytes = 0; bytes < chunkBytes; this.#streamId += 2) {
      const request = headers(this.#streamId, '/t/Missing');
      request.writeUInt8(frameFlag.endHeaders | frameFlag.endStream, 4);
      frames.push(request);
      bytes += request.length;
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
  const { neededCount, readableLength } = await serve(new Flood({ isDeaf: false }), 100);
  expect(neededCount).toBeGreaterThan(50);
  expect(readableLength).toBeLessThan(3 * chunkBytes);
});

test('who does not read its answers gets no further turns', async () => {
  const { neededCount, writableLength } = await serve(new Flood({ isDeaf: true }), 600);
  expect(neededCount).toBeLessThan(500);
  expect(writableLength).toBeGreaterThan(1_048_576);
  expect(writableLength).toBeLessThan(1_048_576 + 2 * requestsPerTurn * 256);
});
