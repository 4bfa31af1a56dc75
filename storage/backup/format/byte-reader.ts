export type Bytes = AsyncIterable<Uint8Array>;
/** Opens the same bytes from any offset. */
export type BytesFrom = (offset: number) => Bytes;

/** Reads exact lengths from a stream of chunks. Calls must not overlap. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Uint8Array>;
  #unread: Uint8Array = new Uint8Array();

  constructor(source: Bytes) {
    this.#chunks = source[Symbol.asyncIterator]();
  }

  /** Returns `length` bytes, or fewer at the end of the stream. */
  async read(length: number): Promise<Buffer> {
    const parts: Uint8Array[] = [];
    for (let missing = length; missing > 0;) {
      if (this.#unread.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) break;
        this.#unread = next.value;
      }
      const part = this.#unread.subarray(0, missing);
      this.#unread = this.#unread.subarray(part.length);
      missing -= part.length;
      parts.push(part);
    }
    return Buffer.concat(parts);
  }

  /** Like `read`, but leaves the bytes in the stream. */
  async peek(length: number): Promise<Buffer> {
    const bytes = await this.read(length);
    this.#unread = Buffer.concat([bytes, this.#unread]);
    return bytes;
  }

  async *rest(): Bytes {
    yield this.#unread;
    yield* { [Symbol.asyncIterator]: () => this.#chunks };
  }

  async close(): Promise<void> {
    await this.#chunks.return?.();
  }
}

export async function* watched(chunks: Bytes, onChunk: (chunk: Uint8Array) => void): Bytes {
  for await (const chunk of chunks) {
    onChunk(chunk);
    yield chunk;
  }
}

/** Returns the first `length` bytes, and closes the source. */
export async function readHead(source: Bytes, length: number): Promise<Buffer> {
  const input = new ByteReader(source);
  try {
    return await input.read(length);
  } finally {
    await input.close();
  }
}

export async function* only(bytes: Uint8Array): Bytes {
  yield await Promise.resolve(bytes);
}

export async function* skip(chunks: Bytes, count: number): Bytes {
  let left = count;
  for await (const chunk of chunks) {
    if (chunk.length > left) yield chunk.subarray(left);
    left = Math.max(0, left - chunk.length);
  }
}

const joinedBytes = 512 * 1024;

/** Each write or message waits for a turn of a busy node's event loop, so this joins small chunks. */
export async function* joined(chunks: Bytes): Bytes {
  const input = new ByteReader(chunks);
  try {
    for (
      let next = await input.read(joinedBytes);
      next.length > 0;
      next = await input.read(joinedBytes)
    )
      yield next;
  } finally {
    await input.close();
  }
}
