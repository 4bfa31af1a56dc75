/** The frames of gRPC-Web: a flag byte, a 4-byte big-endian length, and a message or, in the last frame, the status. */
import { endFromTrailers, GrowingBuffer } from '../../net/index.ts';
import type { CallEnd } from '../../net/index.ts';

const prefixBytes = 5;
const statusFlag = 0x80;
const frameBytesMax = 64 * 1024 * 1024;

export function frameOf(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + message.length);
  frame[0] = 0;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
}

/** Splits a response body into its messages and its status. */
export class WebFrames {
  readonly #onMessage: (message: Uint8Array) => void;
  /** The start of an incomplete frame. */
  #partial: GrowingBuffer | undefined;
  #neededBytes = 0;

  constructor(onMessage: (message: Uint8Array) => void) {
    this.#onMessage = onMessage;
  }

  get isInsideFrame(): boolean {
    return this.#partial !== undefined;
  }

  /** Returns the end of the call once the status has arrived, or the bytes are malformed. */
  push(chunk: Buffer): CallEnd | undefined {
    this.#partial?.append(chunk);
    if (this.#partial !== undefined && this.#partial.length < this.#neededBytes) return undefined;
    let rest = this.#partial?.take() ?? chunk;
    this.#partial = undefined;
    while (rest.length > 0) {
      const length = rest.length < prefixBytes ? 0 : rest.readUInt32BE(1);
      if ((rest[0] !== 0 && rest[0] !== statusFlag) || length > frameBytesMax) return malformed;
      this.#neededBytes = prefixBytes + length;
      if (rest.length < this.#neededBytes) {
        this.#partial = new GrowingBuffer();
        this.#partial.append(rest);
        break;
      }
      const payload = rest.subarray(prefixBytes, this.#neededBytes);
      if (rest[0] === statusFlag) return statusOf(payload);
      this.#onMessage(payload);
      rest = rest.subarray(this.#neededBytes);
    }
    return undefined;
  }
}

const malformed: CallEnd = {
  kind: 'unknown',
  reason: 'malformed',
  message: 'the response is not gRPC-Web',
};

function statusOf(lines: Buffer): CallEnd {
  const fields = lines.toString('latin1').matchAll(/^([\w-]+): ?([^\r\n]*)/gm);
  return endFromTrailers(new Map([...fields].map(([, name = '', value = '']) => [name, value])));
}
