import type { KvStream } from '../types.ts';

type Source<Chunk> = {
  start?(controller: ReadableStreamDefaultController<Chunk>): unknown;
  pull?(controller: ReadableStreamDefaultController<Chunk>): void | Promise<void>;
  cancel?(reason?: unknown): void | Promise<void>;
};

/** Safari's streams have no async iterator, so this adds one where it is missing. */
export function iterableStream<Chunk>(source: Source<Chunk>): KvStream<Chunk> {
  // The sources read ahead by themselves, so the stream pulls only on demand.
  const stream = new ReadableStream<Chunk>(source, { highWaterMark: 0 });
  if (!Reflect.has(stream, Symbol.asyncIterator))
    Reflect.defineProperty(stream, Symbol.asyncIterator, { value: () => iteratorOf(stream) });
  return stream;
}

/** Not a generator, whose `return` would wait for a pending read. */
function iteratorOf<Chunk>(stream: ReadableStream<Chunk>): AsyncIterableIterator<Chunk> {
  const reader = stream.getReader();
  const end = { done: true, value: undefined } as const;
  return {
    async next() {
      const { done, value } = await reader.read();
      return done ? end : { done, value };
    },
    async return() {
      await reader.cancel();
      return end;
    },
    [Symbol.asyncIterator]() {
      return this;
    },
  };
}
