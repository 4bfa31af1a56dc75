import type { Calls } from './internal/calls.ts';
import { longLivedStream } from './internal/long-lived-stream.ts';
import type { KvWatchOptions } from './types.ts';
import type { ClientEntry } from './core/codec/kv-codec.ts';

/** Implements `Kv.watch`: one chunk per state, with all keys. Ends when the database closes or `signal` aborts. */
export function watchStream<Chunk>(
  calls: Calls,
  params: { readonly keys: readonly Uint8Array[]; readonly options: KvWatchOptions },
  toChunk: (entries: readonly ClientEntry[]) => Chunk,
): ReadableStream<Chunk> {
  const { keys, options } = params;
  const { signal, timeoutMs = Infinity } = options;
  const chunks = longLivedStream(calls, signal, async function* (end) {
    const states = calls.client.watch(keys, { ...options, signal: end, timeoutMs });
    for await (const { entries } of states) yield toChunk(entries);
  });
  return new ReadableStream<Chunk>(
    {
      pull: async (controller) => {
        const next = await chunks.next();
        if (next.done === true) controller.close();
        else controller.enqueue(next.value);
      },
      cancel: async () => {
        await chunks.return();
      },
    },
    // `chunks` already reads one ahead, so this stream pulls only on demand.
    { highWaterMark: 0 },
  );
}
