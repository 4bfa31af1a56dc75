/**
 * Fuzzer for the HTTP/2 server: valid frames, mutated frames and noise, in any order and split anywhere, over an
 * in-memory socket. After each session the server must have released everything.
 */
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import type { Random } from '../../../base/random.ts';
import { httpBounds } from '../../../rpc/http/limits.ts';
import { PeerProtocolError } from '../../../net/socket/errors.ts';
import { FieldDecoder } from '../../../net/http2/field-decoder.ts';
import { FrameReader, preface } from '../../../net/http2/frames.ts';
import type { ServerLoad } from '../../../net/socket/server-limits.ts';
import { GrpcProtocol } from '../../../net/grpc/grpc-protocol.ts';
import { encodeFields } from '../../../net/http2/hpack.ts';
import { ReadScheduler, requestsPerTurn } from '../../../net/socket/read-scheduler.ts';
import { ServerConnection } from '../../../net/http2/server-connection.ts';
import type { ServerContext } from '../../../net/http2/server-connection.ts';
import type { MethodHandler, ServerCall } from '../../../net/grpc/server-stream.ts';
import { PlainProtocol, type PlainOptions } from '../../../net/http2/plain-stream.ts';
import { seededRandom } from '../seeded-random.ts';
import type { Protocol } from '../../../net/http2/protocol.ts';

/** The part of a socket that the server uses. Writes complete at once, or never. */
class MemorySocket extends EventEmitter {
  writableLength = 0;
  readonly written: Buffer[] = [];
  destroyed = false;
  #isPaused = false;
  #unread: Buffer = Buffer.alloc(0);
  #hasEnded = false;
  readonly #callbacks: ((error?: Error) => void)[] = [];
  readonly #isStalled: boolean;

  constructor(isStalled: boolean) {
    super();
    this.#isStalled = isStalled;
  }

  setNoDelay(): void {
    // No-op in memory.
  }

  write(bytes: Buffer, onWritten: (error?: Error) => void): boolean {
    if (this.#isStalled) this.writableLength += bytes.length;
    else {
      this.written.push(bytes);
      this.#callbacks.push(onWritten);
    }
    return true;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
  }

  unshift(bytes: Buffer): void {
    this.#unread = Buffer.concat([bytes, this.#unread]);
  }

  get readableLength(): number {
    return this.#unread.length;
  }

  read(size: number): Buffer | null {
    if (size === 0) return null;
    const bytes = this.#unread.subarray(0, size);
    this.#unread = this.#unread.subarray(size);
    this.emit('data', bytes);
    return bytes;
  }

  isPaused(): boolean {
    return this.#isPaused;
  }

  end(): void {
    this.#hasEnded = true;
  }

  /** Runs the write callbacks, as a real socket does in a later turn. */
  turn(breaks: boolean): void {
    if (this.destroyed) return;
    if (breaks) {
      const error = new Error('EPIPE');
      for (const onWritten of this.#callbacks.splice(0)) onWritten(error);
      this.emit('error', error);
      return;
    }
    for (const onWritten of this.#callbacks.splice(0)) onWritten();
    if (this.#hasEnded) this.emit('end');
  }

  destroy(): void {
    this.destroyed = true;
  }
}

/** The most frames in one session. */
const framesMax = 30;

/** `frames` excludes bursts. `interruptions` counts reads that spent the budget and deferred the rest. */
export type FuzzCount = {
  frames: number;
  responses: number;
  goAways: number;
  interruptions: number;
};

export function emptyCount(): FuzzCount {
  return { frames: 0, responses: 0, goAways: 0, interruptions: 0 };
}

/** What a handler can do with a request, for both kinds of stream. */
type Work = {
  respond(bytes: Buffer): void;
  fail(): void;
  end(): void;
};

export type ConverseOptions = {
  /** If false, handlers never end their calls, which the fuzzer must detect. */
  readonly endsCalls?: boolean;
  /** What the streams carry. */
  readonly carries?: 'grpc' | 'plain';
  /** If false, scheduled turns are dropped, which the fuzzer must detect. */
  readonly takesTurns?: boolean;
};

/** Runs one session and adds to `count`. Throws if the server violates an invariant. */
export async function converse(
  seed: number,
  count: FuzzCount,
  { endsCalls = true, carries = 'grpc', takesTurns = true }: ConverseOptions = {},
): Promise<void> {
  const random = seededRandom(seed);
  const below = (bound: number): number => Math.floor(random.next() * bound);
  const calls: Work[] = [];
  const owner = new Owner(calls, random, carries);
  const isStalled = below(10) === 0;
  const socket = new MemorySocket(isStalled);
  const connection = new ServerConnection(socket as unknown as Socket, owner);
  const chunks: Buffer[] = [below(50) === 0 ? noise(random, 30) : preface, frameOf(4, 0, 0)];
  const frames = 1 + below(framesMax);
  const streams = { next: 1 };
  const burstAt = below(20) === 0 ? below(Math.min(frames, 5)) : undefined;
  for (let at = 0; at < frames; at += 1) {
    if (at === burstAt) chunks.push(burst(requestsPerTurn * (1 + 2 * random.next()), streams));
    chunks.push(anyFrame(random, streams));
  }
  count.frames += frames;
  const bytes = Buffer.concat(chunks);
  for (let at = 0; at < bytes.length && !socket.isPaused();) {
    const length = 1 + below(below(3) === 0 ? 10 : burstAt === undefined ? 5000 : 40_000);
    // Other connections have spent this turn's budget.
    if (below(30) === 0)
      for (let left = requestsPerTurn; left > 0; left -= 1) owner.scheduler.onRequest();
    const { mayRead } = owner.scheduler;
    socket.emit('data', Buffer.from(bytes.subarray(at, at + length)));
    if (mayRead && socket.readableLength > 0) count.interruptions += 1;
    at += length;
    socket.turn(below(100) === 0);
    if (below(10) === 0) calls[below(calls.length)]?.respond(noise(random, 3000));
    if (below(20) === 0) calls[below(calls.length)]?.fail();
    if (below(40) === 0) owner.nowMs += 1000;
    if (below(40) === 0) connection.sweep();
    if (below(200) === 0) connection.drain();
    if (below(3) === 0) owner.busy.shift()?.();
    if (takesTurns) while (owner.due.length > 0) owner.due.shift()?.();
    // A resumed handler continues reading in a microtask.
    if (owner.busy.length > 0) await Promise.resolve();
  }
  if (!isStalled && !socket.destroyed && socket.isPaused()) {
    throw new Error(`seed ${seed}: the connection is not read any more`);
  }
  readResponses(socket.written, count);
  connection.destroy();
  if (endsCalls) for (const call of calls) call.end();
  const { calls: open, requestBytes, responseBytes } = owner.load;
  if (open !== 0 || requestBytes !== 0 || responseBytes !== 0 || owner.closed !== 1) {
    throw new Error(`seed ${seed}: left ${JSON.stringify(owner.load)}, ${owner.closed} closed`);
  }
}

/** Checks that the output is valid frames, with decodable headers and each response in order. */
export function readResponses(written: readonly Buffer[], count: FuzzCount): void {
  const decoder = new FieldDecoder();
  const states = new Map<number, 'begun' | 'over'>();
  new FrameReader().read(Buffer.concat(written), ({ type, flags, streamId, payload }) => {
    if (type === 7) count.goAways += 1;
    if (type === 3) states.set(streamId, 'over');
    if (type > 1) return;
    const state = states.get(streamId);
    if (state === 'over') throw new Error(`a frame of type ${type} after the end of ${streamId}`);
    if (type === 0 && state !== 'begun') throw new Error(`DATA before the head of ${streamId}`);
    states.set(streamId, (flags & 1) === 0 ? 'begun' : 'over');
    if (type === 0) return;
    count.responses += 1;
    decoder.decode(payload, { field: () => undefined });
  });
}

class Owner implements ServerContext {
  nowMs = 0;
  closed = 0;
  readonly load: ServerLoad = { calls: 0, requestBytes: 0, responseBytes: 0 };
  readonly bounds = {
    streamWindowBytes: 256 * 1024,
    connectionWindowBytes: 1024 * 1024,
    idleMsMax: Infinity,
    connectionsMax: 1,
    evictsWhenFull: false,
    streamsPerConnectionMax: 5,
    resetsMax: 10,
    callsMax: 4,
    requestBytesMax: 20_000,
    messageBytesMax: 10_000,
    responseBytesMax: 5000,
    smallResponseBytesMax: 100,
    arrivalMsMax: 2000,
    unreadMsMax: 3000,
    keepaliveIntervalMs: 3000,
    keepaliveTimeoutMs: 1000,
  };
  /** Each resumes a handler of `/b`. */
  readonly busy: (() => void)[] = [];
  /** The callbacks scheduled for the next turn. */
  readonly due: (() => void)[] = [];
  readonly scheduler = new ReadScheduler({ soon: (callback) => this.due.push(callback) });
  readonly protocol: Protocol;

  constructor(calls: Work[], random: Random, carries: 'grpc' | 'plain') {
    this.protocol = carries === 'grpc' ? this.#grpc(calls, random) : plain(calls, random, this);
  }

  onClosed(): void {
    this.closed += 1;
  }

  #grpc(calls: Work[], random: Random): Protocol {
    const keep = (call: ServerCall): void => {
      calls.push({
        respond: (bytes) => call.tryRespond(bytes),
        fail: () => call.fail({ code: 1 + Math.floor(random.next() * 16), message: 'no' }),
        end: () => call.end(),
      });
    };
    const respond = (call: ServerCall, message: Buffer): void => {
      keep(call);
      if (random.next() < 0.5) call.tryRespond(message);
    };
    const handlers = new Map<string, MethodHandler>([
      ['/a', { kind: 'single', handle: respond }],
      [
        '/b',
        {
          kind: 'stream',
          open: (call) => {
            keep(call);
            return {
              onMessage: (message) => {
                if (!call.tryWrite(message, () => undefined)) call.fail({ code: 8, message: '' });
                if (random.next() < 0.5) return undefined;
                return new Promise((resolve) => {
                  this.busy.push(resolve);
                });
              },
              onEnd: () => call.end(),
            };
          },
        },
      ],
    ]);
    return new GrpcProtocol({ handlers, refusal: (message) => ({ code: 8, message }) });
  }
}

/** Responds at random: with a complete body, a streamed one, or later. */
function plain(calls: Work[], random: Random, owner: Owner): Protocol {
  const head = { status: 200 };
  const options: PlainOptions = {
    fieldNames: new Set(['te']),
    discardedBytesMax: 5000,
    unauthenticated: { bounds: httpBounds, load: { calls: 0, requestBytes: 0, responseBytes: 0 } },
    admit: () => owner,
  };
  return new PlainProtocol(options, (exchange) => {
    let hasBegun = false;
    const work: Work = {
      respond: (bytes) => {
        if (!hasBegun && random.next() < 0.5 && exchange.tryRespond(head, bytes)) return;
        if (!hasBegun) exchange.begin(head);
        hasBegun = true;
        if (bytes.length > 0 && !exchange.tryWrite(bytes, () => undefined)) exchange.abort();
        else if (random.next() < 0.3) exchange.end();
      },
      fail: () => exchange.abort(),
      end: () => {
        if (hasBegun) exchange.end();
        else exchange.tryRespond(head, Buffer.alloc(0));
      },
    };
    calls.push(work);
    if (random.next() < 0.5) work.respond(Buffer.from(exchange.body));
  });
}

/** Mostly valid, so that sessions last a while. */
function anyFrame(random: Random, streams: { next: number }): Buffer {
  const below = (bound: number): number => Math.floor(random.next() * bound);
  let streamId = below(80) === 0 ? below(20) : 2 * below((streams.next + 1) / 2) + 1;
  const kind = streams.next === 1 ? 0 : below(14);
  if (kind <= 2 || kind > 12) {
    streamId = below(20) === 0 ? streamId : streams.next;
    streams.next = Math.max(streams.next, streamId + 2);
  } else if (streamId >= streams.next && below(20) > 0) streamId = 1;
  switch (kind) {
    case 0:
    case 1:
    case 2:
      return frameOf(1, below(30) === 0 ? below(256) : 4 + below(2), streamId, anyBlock(random));
    case 3:
    case 4:
    case 5:
      return frameOf(0, below(30) === 0 ? below(256) : below(2), streamId, anyMessage(random));
    case 6:
      return frameOf(3, 0, streamId, noise(random, below(30) === 0 ? 9 : 4, 4));
    case 7:
      return frameOf(4, below(5) === 0 ? 1 : 0, 0, anySettings(random));
    case 8:
      return frameOf(6, below(2), 0, noise(random, 8, 8));
    case 9:
      return frameOf(8, 0, below(2) * streamId, Buffer.of(0, below(3), below(256), 1 + below(255)));
    case 10:
      return below(10) === 0
        ? frameOf(9, 4 * below(2), streamId, anyBlock(random))
        : Buffer.concat([frameOf(1, 1, streams.next, heads[0]), frameOf(9, 4, streams.next)]);
    case 11:
      return below(10) === 0
        ? frameOf(below(12), below(256), streamId, noise(random, 40))
        : frameOf(20, below(256), streamId, noise(random, 40));
    case 12:
      return below(4) === 0
        ? frameOf(7, 0, 0, noise(random, 12, 8))
        : frameOf(2, 0, 1, noise(random, 5, 5));
    default:
      return below(40) === 0 ? noise(random, 60) : frameOf(1, 5, streamId, anyBlock(random));
  }
}

const heads = ['/a', '/b', '/c'].map((path) =>
  Buffer.from(
    encodeFields([
      [':method', 'POST'],
      [':scheme', 'http'],
      [':path', path],
      ['content-type', 'application/grpc'],
    ]),
  ),
);

/** More requests than one turn starts. The gRPC ones name an unknown method, so they end at once. */
function burst(count: number, streams: { next: number }): Buffer {
  const first = streams.next;
  const requests = Array.from({ length: count }, (_, at) =>
    frameOf(1, 5, first + 2 * at, heads[2]),
  );
  streams.next += 2 * requests.length;
  return Buffer.concat(requests);
}

/** Returns a valid block, a mutated one, one with table entries, or noise. */
function anyBlock(random: Random): Buffer {
  const below = (bound: number): number => Math.floor(random.next() * bound);
  const head = heads[below(heads.length)] ?? Buffer.alloc(0);
  switch (below(40)) {
    case 0:
      return noise(random, 60);
    case 1: {
      const broken = Buffer.from(head);
      broken[below(broken.length)] = below(256);
      return broken;
    }
    case 2:
    case 3:
    case 4:
    case 5:
      return Buffer.concat([head, Buffer.of(0x40, 1, 97, 4), noise(random, 4, 4)]);
    case 6:
      return Buffer.concat([head, Buffer.of(0xbe + below(3))]);
    default:
      return head;
  }
}

function anyMessage(random: Random): Buffer {
  const message = noise(random, random.next() < 0.1 ? 12_000 : 200);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(random.next() < 0.9 ? message.length : Math.floor(random.next() * 2 ** 32));
  if (random.next() < 0.1) return message;
  return Buffer.concat([Buffer.of(random.next() < 0.95 ? 0 : 1), prefix.subarray(0, 4), message]);
}

function anySettings(random: Random): Buffer {
  const below = (bound: number): number => Math.floor(random.next() * bound);
  if (below(40) === 0) return noise(random, 13);
  const value = below(10) === 0 ? below(2 ** 32) : below(70_000);
  const bytes = Buffer.alloc(6);
  bytes.writeUInt16BE(1 + below(7));
  bytes.writeUInt32BE(value, 2);
  return bytes;
}

/** Random bytes, `min` to `max` of them. */
function noise(random: Random, max: number, min = 0): Buffer {
  const bytes = Buffer.allocUnsafe(min + Math.floor(random.next() * (max - min + 1)));
  for (let at = 0; at < bytes.length; at += 1) bytes[at] = Math.floor(random.next() * 256);
  return bytes;
}

function frameOf(
  type: number,
  flags: number,
  streamId: number,
  payload: Buffer = Buffer.alloc(0),
): Buffer {
  const header = Buffer.alloc(9);
  header.writeUIntBE(payload.length, 0, 3);
  header.writeUInt8(type, 3);
  header.writeUInt8(flags, 4);
  header.writeUInt32BE(streamId, 5);
  return Buffer.concat([header, payload]);
}

/** Checks that one connection's random header blocks decode or are rejected as malformed. */
export function decodeNoise(seed: number): void {
  const random = seededRandom(seed);
  const decoder = new FieldDecoder();
  for (let at = 0; at < 10; at += 1) {
    try {
      decoder.decode(anyBlock(random), { field: () => undefined });
    } catch (error) {
      if (!(error instanceof PeerProtocolError)) throw error;
      return;
    }
    if (decoder.tableBytes > 4096) throw new Error(`seed ${seed}: the table has grown too large`);
  }
}
