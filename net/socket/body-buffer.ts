/**
 * Collects a request body in blocks that are reused. When many large bodies arrive at once, most are refused halfway.
 * Buffers that double would then leave several times the quota of requests to the garbage collector.
 */
import { GrowingBuffer } from './growing-buffer.ts';

const blockBytes = 16_384;
const freeBlocksMax = 256;
const freeBlocks: Buffer[] = [];

export class BodyBuffer {
  /** The first `blockBytes`, so that a short body takes no whole block. */
  readonly #start = new GrowingBuffer();
  readonly #blocks: Buffer[] = [];
  #length = 0;

  append(chunk: Buffer): void {
    for (let at = 0; at < chunk.length;) {
      const offset = this.#length % blockBytes;
      if (offset === 0 && this.#length > 0)
        this.#blocks.push(freeBlocks.pop() ?? Buffer.alloc(blockBytes));
      const part = chunk.subarray(at, at + blockBytes - offset);
      const block = this.#blocks.at(-1);
      if (block === undefined) this.#start.append(part);
      else block.set(part, offset);
      at += part.length;
      this.#length += part.length;
    }
  }

  /** Returns the contents, which the caller then owns, and resets. */
  take(): Buffer {
    const start = this.#start.take();
    const body =
      this.#blocks.length === 0 ? start : Buffer.concat([start, ...this.#blocks], this.#length);
    this.clear();
    return body;
  }

  clear(): void {
    freeBlocks.push(...this.#blocks.splice(0).slice(0, freeBlocksMax - freeBlocks.length));
    this.#start.clear();
    this.#length = 0;
  }
}
