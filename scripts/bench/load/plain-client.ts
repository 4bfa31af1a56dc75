/**
 * A minimal HTTP/2 client on raw sockets, so that the load costs less than the servers. It ignores a response's status,
 * because callers detect errors from the body.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import { type CallHandler } from '../../../net/grpc/call.ts';
import { type Field, encodeFields } from '../../../net/http2/hpack.ts';
import {
  frameFlag,
  FrameReader,
  frameType,
  FrameWriter,
  initialWindowBytes,
  preface,
  settingId,
  windowBytesMax,
} from '../../../net/http2/frames.ts';

const creditAtBytes = 2 ** 24;

export type PlainClientOptions = {
  readonly endpoint: string;
  readonly connections: number;
  /** Extra headers for every request, in lower case. */
  readonly fields: readonly Field[];
};

/** Assigns calls to connections round-robin. A closed connection fails its calls as unknown and is not reopened. */
export class PlainClient {
  readonly #connections: readonly Http2Connection[];
  #next = 0;

  static async open(options: PlainClientOptions): Promise<PlainClient> {
    const { host, port } = parseEndpoint(options.endpoint);
    const sockets = Array.from({ length: options.connections }, () =>
      connect({ host, port, noDelay: true }),
    );
    await Promise.all(sockets.map((socket) => once(socket, 'connect')));
    return new PlainClient(sockets.map((socket) => new Http2Connection(socket, options)));
  }

  private constructor(connections: readonly Http2Connection[]) {
    this.#connections = connections;
  }

  /** Copies `body`. */
  call(path: string, body: Uint8Array, handler: CallHandler): void {
    const count = this.#connections.length;
    for (let tried = 0; tried < count; tried += 1) {
      this.#next = (this.#next + 1) % count;
      const connection = this.#connections[this.#next];
      if (connection?.socket.destroyed !== false) continue;
      connection.call(path, body, handler);
      return;
    }
    handler.onEnd({ kind: 'unsent', message: 'no connection is open' });
  }

  close(): void {
    for (const { socket } of this.#connections) socket.destroy();
  }
}

type Waiting = { readonly path: string; readonly body: Uint8Array; readonly handler: CallHandler };

class Http2Connection {
  readonly socket: Socket;
  readonly #options: PlainClientOptions;
  readonly #reader = new FrameReader();
  readonly #writer = new FrameWriter();
  readonly #blocks = new Map<string, Uint8Array>();
  readonly #calls = new Map<number, CallHandler>();
  /** Calls whose body exceeds the flow-control window. */
  readonly #waiting: Waiting[] = [];
  #nextStreamId = 1;
  #window = initialWindowBytes;
  #uncredited = 0;
  #isFlushDue = false;

  constructor(socket: Socket, options: PlainClientOptions) {
    this.socket = socket;
    this.#options = options;
    this.#writer.append(preface);
    this.#writer.settings(
      [
        [settingId.headerTableSize, 0],
        [settingId.initialWindowSize, windowBytesMax],
      ],
      0,
    );
    this.#writer.uint32Frame(frameType.windowUpdate, 0, windowBytesMax - initialWindowBytes);
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      for (const handler of this.#calls.values()) handler.onEnd(lost);
      this.#calls.clear();
    });
  }

  call(path: string, body: Uint8Array, handler: CallHandler): void {
    if (this.#window < body.length) {
      this.#waiting.push({ path, body: Uint8Array.from(body), handler });
      return;
    }
    const streamId = this.#nextStreamId;
    this.#nextStreamId += 2;
    this.#window -= body.length;
    this.#calls.set(streamId, handler);
    const block = this.#blockFor(path);
    this.#writer.frame(frameType.headers, frameFlag.endHeaders, streamId, block.length);
    this.#writer.append(block);
    this.#writer.frame(frameType.data, frameFlag.endStream, streamId, body.length);
    this.#writer.append(body);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    process.nextTick(() => this.#flush());
  }

  #flush(): void {
    this.#isFlushDue = false;
    if (this.#writer.length > 0) this.socket.write(this.#writer.take());
  }

  #blockFor(path: string): Uint8Array {
    const known = this.#blocks.get(path);
    if (known !== undefined) return known;
    const block = encodeFields([
      [':method', 'POST'],
      [':scheme', 'http'],
      [':path', path],
      [':authority', this.#options.endpoint],
      ...this.#options.fields,
    ]);
    this.#blocks.set(path, block);
    return block;
  }

  #receive(bytes: Buffer): void {
    this.#reader.read(bytes, ({ type, flags, streamId, payload }) => {
      const isAck = (flags & frameFlag.ack) !== 0;
      if (type === frameType.data) {
        this.#uncredited += payload.length;
        if (payload.length > 0) this.#calls.get(streamId)?.onMessage(payload);
      } else if (type === frameType.windowUpdate) {
        if (streamId === 0) this.#grow(payload.readUInt32BE(0));
      } else if (type === frameType.settings) {
        if (!isAck) this.#writer.settings([], frameFlag.ack);
      } else if (type === frameType.ping) {
        if (!isAck) this.#writer.ping(payload, frameFlag.ack);
      } else if (type === frameType.rstStream) {
        this.#end(streamId, lost);
      } else if (type === frameType.goAway) {
        this.socket.destroy();
      }
      const canEnd = type === frameType.data || type === frameType.headers;
      if (canEnd && (flags & frameFlag.endStream) !== 0) this.#end(streamId, responded);
    });
    if (this.#uncredited > creditAtBytes) {
      this.#writer.uint32Frame(frameType.windowUpdate, 0, this.#uncredited);
      this.#uncredited = 0;
    }
    this.#flush();
  }

  #grow(bytes: number): void {
    this.#window += bytes;
    for (const { path, body, handler } of this.#waiting.splice(0)) this.call(path, body, handler);
  }

  #end(streamId: number, end: typeof responded | typeof lost): void {
    const handler = this.#calls.get(streamId);
    this.#calls.delete(streamId);
    handler?.onEnd(end);
  }
}

const responded = { kind: 'responded', code: 0, message: '' } as const;
const lost = { kind: 'unknown', reason: 'lost', message: 'the connection has ended' } as const;
