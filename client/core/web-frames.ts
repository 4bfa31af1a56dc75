/** The frames of gRPC-Web: a flag byte, a 4-byte big-endian length, and a message or, in the last frame, the status. */
import { bytesOfBase64, concatBytes, decodeUtf8, owned } from '../../base/byte-arrays.ts';
import type { CallEnd } from '../../base/call-end.ts';
import type { OnBytes } from './link-pace.ts';

const prefixBytes = 5;
const statusFlag = 0x80;
const frameBytesMax = 64 * 1024 * 1024;

const malformed: CallEnd = {
  kind: 'unknown',
  reason: 'malformed',
  message: 'the response is not gRPC-Web',
};

export function frameOf(message: Uint8Array): Uint8Array {
  const frame = new Uint8Array(prefixBytes + message.length);
  for (let at = 1; at < prefixBytes; at += 1) frame[at] = message.length >>> (32 - 8 * at);
  frame.set(message, prefixBytes);
  return frame;
}

/** Splits a response body into its messages and its status. */
export class WebFrames {
  readonly #onMessage: (message: Uint8Array) => void;
  /** The chunks of an incomplete frame, and how many bytes that frame lacks at least. */
  #partial: Uint8Array[] = [];
  #missingBytes = 0;

  constructor(onMessage: (message: Uint8Array) => void) {
    this.#onMessage = onMessage;
  }

  get isInsideFrame(): boolean {
    return this.#partial.length > 0;
  }

  /** Returns the end of the call once the status has arrived, or the bytes are malformed. */
  push(chunk: Uint8Array): CallEnd | undefined {
    let rest = chunk;
    if (this.isInsideFrame) {
      this.#partial.push(chunk);
      this.#missingBytes -= chunk.length;
      if (this.#missingBytes > 0) return undefined;
      rest = owned(concatBytes(this.#partial));
      this.#partial = [];
    }
    while (rest.length > 0) {
      const flag = rest[0];
      const length = rest.length < prefixBytes ? 0 : lengthOf(rest);
      if ((flag !== 0 && flag !== statusFlag) || length > frameBytesMax) return malformed;
      const end = prefixBytes + length;
      if (rest.length < end) {
        this.#partial.push(rest);
        this.#missingBytes = end - rest.length;
        break;
      }
      const payload = rest.subarray(prefixBytes, end);
      if (flag === statusFlag) return statusOf(decodeUtf8(payload));
      this.#onMessage(payload);
      rest = rest.subarray(end);
    }
    return undefined;
  }
}

/** Yields the messages of a body of `fetch`, and returns the status. Throws if the body ends without one, or is malformed. */
export async function* readFrames(
  body: ReadableStream<Uint8Array>,
  onBytes?: OnBytes,
): AsyncGenerator<Uint8Array, Extract<CallEnd, { readonly kind: 'responded' }>, undefined> {
  const reader = body.getReader();
  const messages: Uint8Array[] = [];
  const frames = new WebFrames((message) => messages.push(message));
  for (;;) {
    const { value } = await reader.read();
    if (!value) throw new Error('the response ended early');
    const end = frames.push(value);
    onBytes?.(frames.isInsideFrame);
    for (const message of messages.splice(0)) yield message;
    if (end === undefined) continue;
    if (end.kind !== 'responded') throw new Error(end.message);
    // Deno holds a resource until the end of the body is read, and its tests report that as a leak.
    reader.read().catch(() => undefined);
    return end;
  }
}

function lengthOf(frame: Uint8Array): number {
  let length = 0;
  for (let at = 1; at < prefixBytes; at += 1) length = length * 256 + (frame[at] ?? 0);
  return length;
}

function statusOf(lines: string): CallEnd {
  const code = /^grpc-status: ?(\d{1,3})$/m.exec(lines)?.[1];
  if (code === undefined) return malformed;
  const message = /^grpc-message: ?(.*)/m.exec(lines)?.[1];
  const details = /^grpc-status-details-bin: ?(.*)/m.exec(lines)?.[1];
  return {
    kind: 'responded',
    code: Number(code),
    message: message === undefined ? '' : decodeMessage(message),
    ...(details !== undefined && { details: bytesOfBase64(details) }),
  };
}

/** A proxy may send a message that is not percent-encoded. */
function decodeMessage(encoded: string): string {
  try {
    return decodeURIComponent(encoded);
  } catch {
    return encoded;
  }
}
