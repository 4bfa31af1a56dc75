/**
 * One gRPC-Web call: a `ServerCall` whose response is a plain HTTP body. Each frame is a flag byte, a 4-byte length and
 * a payload. The last frame has the status, so the call needs neither HTTP/2 nor trailers.
 */
import type { CallFailure, CallHead, ServerCall } from '../../net/index.ts';
import type { HttpResponse } from './http-port.ts';

const contentType = 'application/grpc-web+proto';
const prefixBytes = 5;
const statusFlag = 0x80;

/** Returns the message of a request, or undefined unless the body is exactly one uncompressed message. */
export function unframe(body: Uint8Array): Buffer | undefined {
  const bytes = Buffer.from(body.buffer, body.byteOffset, body.length);
  const isOne =
    bytes.length >= prefixBytes &&
    bytes[0] === 0 &&
    bytes.readUInt32BE(1) === bytes.length - prefixBytes;
  return isOne ? bytes.subarray(prefixBytes) : undefined;
}

export function failureResponse(failure: CallFailure): HttpResponse & { readonly body: Buffer } {
  return { status: 200, contentType, body: statusFrame(failure) };
}

function frame(flag: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.allocUnsafe(prefixBytes + payload.length);
  bytes[0] = flag;
  bytes.writeUInt32BE(payload.length, 1);
  bytes.set(payload, prefixBytes);
  return bytes;
}

function statusFrame({ code, message, details }: CallFailure): Buffer {
  // A lone surrogate, as in a name that was cut short, cannot be percent-encoded.
  const wellFormed = Buffer.from(message).toString();
  const lines = [`grpc-status: ${code}`];
  if (message !== '') lines.push(`grpc-message: ${encodeURIComponent(wellFormed)}`);
  if (details) lines.push(`grpc-status-details-bin: ${Buffer.from(details).toString('base64')}`);
  return frame(statusFlag, Buffer.from(`${lines.join('\r\n')}\r\n`));
}

const succeeded = statusFrame({ code: 0, message: '' });

type Chunk = { readonly bytes: Buffer; readonly onSent?: () => void };

/** The HTTP server applies the quotas: it replaces or aborts a response that exceeds them. */
export class WebCall implements ServerCall {
  readonly head: CallHead;
  readonly timeoutMs: number | undefined;
  readonly remoteAddress: string | undefined;
  onCancelled: (() => void) | undefined = undefined;
  isCancelled = false;
  readonly #respond: (response: HttpResponse) => void;
  readonly #isReading: () => boolean;
  /** Undefined unless the response is streamed. Short, because handlers wait for `onSent`. */
  #unsent: Chunk[] | undefined;
  #hasEnded = false;
  #wake: (() => void) | undefined;

  /** Calls `respond` once, as soon as the handler writes or ends. */
  constructor(
    request: Pick<ServerCall, 'head' | 'timeoutMs' | 'remoteAddress'> & {
      readonly signal: AbortSignal;
      readonly isReading: () => boolean;
    },
    respond: (response: HttpResponse) => void,
  ) {
    this.head = request.head;
    this.timeoutMs = request.timeoutMs;
    this.remoteAddress = request.remoteAddress;
    this.#respond = respond;
    this.#isReading = request.isReading;
    this.isCancelled = request.signal.aborted;
    request.signal.addEventListener('abort', () => this.#cancel());
  }

  get isReading(): boolean {
    return this.#isReading();
  }

  tryRespond(message: Uint8Array): boolean {
    this.#finish(Buffer.concat([frame(0, message), succeeded]));
    return true;
  }

  tryWrite(message: Uint8Array, onSent: () => void): boolean {
    if (this.#hasEnded || this.isCancelled) return true;
    if (this.#unsent === undefined) {
      this.#unsent = [];
      this.#respond({ status: 200, contentType, body: this.#chunks(this.#unsent) });
    }
    this.#unsent.push({ bytes: frame(0, message), onSent });
    this.#wake?.();
    return true;
  }

  /** The request's bytes count against the quota until the response ends anyway. */
  keep(): () => void {
    return () => undefined;
  }

  end(): void {
    this.#finish(succeeded);
  }

  fail(failure: CallFailure): void {
    this.#finish(statusFrame(failure));
  }

  #finish(last: Buffer): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    if (this.#unsent === undefined) this.#respond({ status: 200, contentType, body: last });
    else this.#unsent.push({ bytes: last });
    this.#wake?.();
  }

  #cancel(): void {
    if (this.#hasEnded || this.isCancelled) return;
    this.isCancelled = true;
    this.#wake?.();
    this.onCancelled?.();
  }

  async *#chunks(unsent: Chunk[]): AsyncGenerator<Uint8Array, void, undefined> {
    try {
      while (!this.isCancelled && (unsent.length > 0 || !this.#hasEnded)) {
        const chunk = unsent.shift();
        if (chunk === undefined) {
          await new Promise<void>((resolve) => {
            this.#wake = resolve;
          });
        } else {
          yield chunk.bytes;
          chunk.onSent?.();
        }
      }
    } finally {
      this.#cancel();
    }
  }
}
