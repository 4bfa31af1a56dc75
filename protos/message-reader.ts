/**
 * What the generated decoders read from: the reader of protobufjs, with short cuts for what nearly every field is. That one asks a
 * buffer for its memory anew for each field of bytes, which costs more than all else that is done to decode a set.
 *
 * What is unusual or wrong is left to the library, so both read the same from any bytes, and fail in the same way.
 */
import protobuf from 'protobufjs/minimal.js';
import { viewAt } from '../base/bytes.ts';

class MessageReader extends protobuf.BufferReader {
  readonly #memory: ArrayBufferLike;
  readonly #offset: number;

  constructor(bytes: Buffer) {
    super(bytes);
    this.#memory = bytes.buffer;
    this.#offset = bytes.byteOffset;
  }

  override uint32(): number {
    const at = this.pos;
    const first = this.buf[at] ?? 0x80;
    if (first < 0x80 && at < this.len) {
      this.pos = at + 1;
      return first;
    }
    const second = this.buf[at + 1] ?? 0x80;
    if (second >= 0x80 || at + 2 > this.len) return super.uint32();
    this.pos = at + 2;
    return (first & 0x7f) | (second << 7);
  }

  override bytes(): Uint8Array {
    const field = this.pos;
    const length = this.uint32();
    const start = this.pos;
    if (length === 0 || start + length > this.len) {
      this.pos = field;
      return super.bytes();
    }
    this.pos = start + length;
    return viewAt(this.#memory, this.#offset + start, length);
  }
}

/** What it reads shares memory with `bytes`. */
export function readerOf(bytes: Uint8Array): protobuf.Reader {
  return Buffer.isBuffer(bytes) ? new MessageReader(bytes) : protobuf.Reader.create(bytes);
}
