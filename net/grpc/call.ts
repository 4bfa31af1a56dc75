/**
 * Client-side state of one gRPC call, and the splitting of received bytes into messages. A message on the wire is a
 * flag byte (0: uncompressed), a 4-byte big-endian length, and the payload.
 */
import type { CallEnd } from '../../base/call-end.ts';
import { viewAt } from '../../base/bytes.ts';
import { loadUInt32, messagePrefixBytes } from '../http2/frames.ts';
import { GrowingBuffer } from '../socket/growing-buffer.ts';

export type { CallEnd };

/** Receives the response of a call. Neither method may throw. */
export interface CallHandler {
  /** `message` is valid only until this returns. */
  onMessage(message: Uint8Array): void;
  /** Called exactly once, last, and possibly before `call` returns. */
  onEnd(end: CallEnd): void;
}

const messageBytesMax = 64 * 1024 * 1024;

/** A call in flight, owned by its connection. */
export class Call {
  readonly handler: CallHandler;
  /** The connection's sweep count when the call started. */
  readonly startSweep: number;
  /** More request messages may follow, so DATA frames do not carry END_STREAM. */
  isOpenEnded: boolean;
  /** The reader applies backpressure: the stream gets no WINDOW_UPDATE. */
  isPaused = false;
  /** Request bytes blocked by flow control. */
  unsent: Uint8Array | undefined = undefined;
  /** Callbacks for when those bytes have been written. */
  whenSent: (() => void)[] = [];
  sendWindow: number;
  /** Bytes received since the last WINDOW_UPDATE. */
  uncreditedBytes = 0;
  /** A partially received message. */
  #partial: GrowingBuffer | undefined = undefined;
  #neededBytes = 0;

  constructor(
    handler: CallHandler,
    options: {
      readonly startSweep: number;
      readonly sendWindow: number;
      readonly isOpenEnded: boolean;
    },
  ) {
    this.handler = handler;
    this.startSweep = options.startSweep;
    this.sendWindow = options.sendWindow;
    this.isOpenEnded = options.isOpenEnded;
  }

  get isInsideMessage(): boolean {
    return this.#partial !== undefined;
  }

  /** Delivers each complete message to the handler. Returns the reason if the bytes are malformed. */
  receive(payload: Buffer): string | undefined {
    let bytes = payload;
    if (this.#partial !== undefined) {
      this.#partial.append(payload);
      if (this.#partial.length < this.#neededBytes) return undefined;
      bytes = this.#partial.take();
      this.#partial = undefined;
    }
    let at = 0;
    this.#neededBytes = messagePrefixBytes;
    while (bytes.length - at >= messagePrefixBytes) {
      const messageBytes = loadUInt32(bytes, at + 1);
      if (bytes[at] !== 0) return 'the message is compressed, which was not offered';
      if (messageBytes > messageBytesMax) return `the message has ${messageBytes} bytes`;
      const start = at + messagePrefixBytes;
      const end = start + messageBytes;
      if (end > bytes.length) {
        this.#neededBytes = end - at;
        break;
      }
      this.handler.onMessage(viewAt(bytes.buffer, bytes.byteOffset + start, messageBytes));
      at = end;
    }
    if (at < bytes.length) {
      this.#partial = new GrowingBuffer();
      this.#partial.append(bytes.subarray(at));
    }
    return undefined;
  }
}
