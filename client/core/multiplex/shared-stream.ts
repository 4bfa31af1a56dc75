/** One stream of a shared request, with the messages that its reader has not taken yet. */
import type { StreamReadOptions } from '../transport.ts';

/** The last message may exceed this. */
const unreadBytesMax = 1024 * 1024;
const messageOverheadBytes = 256;

export type Messages = AsyncGenerator<Uint8Array, void, undefined>;

export type StreamCall = StreamReadOptions & {
  readonly path: string;
  /** Returns a request that continues after the last message taken. */
  readonly resume: () => Uint8Array;
  readonly signal: AbortSignal | undefined;
  readonly caller: { readonly authorization: string; readonly database: string | undefined };
  /** Sends an HTTP request as `caller`. */
  readonly send: (path: string, request: Uint8Array, signal: AbortSignal) => Messages;
};

/** `full`: too much was unread. `unshared`: the node or its proxy cannot share a request. */
export type StreamEnd = 'done' | 'full' | 'unshared' | { readonly error: unknown };

export class SharedStream {
  readonly call: StreamCall;
  /** About what the stream adds to a request. */
  readonly requestBytes: number;
  /** The stream continues a stream that ended as `full`. */
  readonly wasFull: boolean;
  firstMessageAt = Infinity;
  onEnd: (() => void) | undefined;
  #unread: Uint8Array[] = [];
  #unreadBytes = 0;
  #end: StreamEnd | undefined;
  #wake: (() => void) | undefined;

  constructor(call: StreamCall, wasFull: boolean) {
    this.call = call;
    this.wasFull = wasFull;
    this.requestBytes = call.resume().length + call.caller.authorization.length;
  }

  get isOpen(): boolean {
    return this.#end === undefined;
  }

  /** Returns the request for a new call, which sends the unread messages again. */
  restart(): Uint8Array {
    this.#clear();
    return this.call.resume();
  }

  /** Never waits for the reader, which would stall the other streams. */
  push(message: Uint8Array, now: number): void {
    if (!this.isOpen) return;
    this.firstMessageAt = Math.min(this.firstMessageAt, now);
    const { isNewest } = this.call;
    if (isNewest?.(message) === true) this.#clear();
    else if (isNewest && this.#unread.length > 0) return;
    if (this.#unreadBytes >= unreadBytesMax) {
      this.end('full');
      return;
    }
    // A copy, because a view would retain the messages of other streams.
    this.#unread.push(new Uint8Array(message));
    this.#unreadBytes += message.length + messageOverheadBytes;
    this.#wake?.();
  }

  /** Only the first end counts. */
  end(end: StreamEnd): void {
    if (!this.isOpen) return;
    this.#end = end;
    this.#wake?.();
    this.onEnd?.();
  }

  async *messages(): AsyncGenerator<Uint8Array, StreamEnd, undefined> {
    for (;;) {
      const message = this.#unread.shift();
      if (message) {
        this.#unreadBytes -= message.length + messageOverheadBytes;
        yield message;
      } else if (this.#end === undefined) {
        await new Promise<void>((resolve) => (this.#wake = resolve));
      } else return this.#end;
    }
  }

  #clear(): void {
    this.#unread = [];
    this.#unreadBytes = 0;
  }
}
