/** A buffer that doubles as it grows. A list of one-byte chunks would use a hundred times their size. */

const grownBytesMin = 1024;
const noBytes = Buffer.alloc(0);

export class GrowingBuffer {
  #buffer = noBytes;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** A view that is valid until the next `append`. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  append(chunk: Buffer): void {
    const length = this.#length + chunk.length;
    if (length > this.#buffer.length) {
      // Most buffers get only one chunk, so size the first exactly.
      const isFirst = this.#length === 0;
      this.reserve(isFirst ? length : Math.max(length, this.#buffer.length * 2, grownBytesMin));
    }
    this.#buffer.set(chunk, this.#length);
    this.#length = length;
  }

  /** Grows to exactly `capacity`, unless it is that large. */
  reserve(capacity: number): void {
    if (capacity <= this.#buffer.length) return;
    // Unpooled, because a watch or a long poll keeps its request's body.
    const grown = Buffer.allocUnsafeSlow(capacity);
    this.#buffer.copy(grown, 0, 0, this.#length);
    this.#buffer = grown;
  }

  /** Returns the contents, which the caller then owns, and resets. */
  take(): Buffer {
    const { bytes } = this;
    this.clear();
    return bytes;
  }

  clear(): void {
    this.#buffer = noBytes;
    this.#length = 0;
  }
}
