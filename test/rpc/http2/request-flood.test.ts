/** A client that sends requests faster than they are begun, through a stream with Node's own buffering: it must be held back by its socket. */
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

const chunkBytes = 65_536;

/** Has a chunk of requests for a method that does not exist, whenever one is asked for. */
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

/** Gives how many turns were needed, at most `turnsMax`. */
async function serve(flood: Flood, turnsMax: number): Promise<number> {
  const due: (() => void)[] = [];
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- it has what a connection uses of a socket.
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
  flood.emit('served');
  connection.destroy();
  return neededCount;
}

test('what waits for its turn stays in the socket', async () => {
  const flood = new Flood({ isDeaf: false });
  expect(await serve(flood, 100)).toBeGreaterThan(50);
  expect(flood.readableLength).toBeLessThan(3 * chunkBytes);
});

test('who does not read its answers gets no further turns', async () => {
  const flood = new Flood({ isDeaf: true });
  let waitingBytes = 0;
  flood.on('served', () => (waitingBytes = flood.writableLength));
  expect(await serve(flood, 600)).toBeLessThan(500);
  expect(waitingBytes).toBeGreaterThan(1_048_576);
  expect(waitingBytes).toBeLessThan(1_048_576 + 2 * requestsPerTurn * 256);
});
