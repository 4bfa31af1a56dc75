/** Reads a range of a KV Connect server in key order. The protocol has no snapshots across requests, expiries or queues. */
import { requireNoDanglingBlob } from '../blobs.ts';
import { keyAfter, type Cut, type Entry, type Pages } from '../item.ts';
import { bytesOfEntries, type ConnectServer, type Range } from './server.ts';

/** The first page of the largest values has the wanted size. The maximum is Deno's. */
const pageEntries = { first: 64, max: 1000 };
const pageBytes = 4 * 1024 * 1024;
/** Each holds one page. */
const rangesAtOnce = 16;

/** Reads the first pages of the parts between `cuts` ahead, so that the round trips overlap (F-3). */
export async function* readRange(
  server: ConnectServer,
  { start, end }: Range,
  cuts: readonly Cut[] = [],
): Pages<Entry> {
  const started: Pages<Entry>[] = [];
  let from = start;
  for (const { lastKey, count } of cuts) {
    const to = keyAfter(lastKey);
    if (Buffer.compare(to, from) <= 0 || Buffer.compare(to, end) >= 0) continue;
    const limit = Math.min(pageEntries.max, count + Math.ceil(count / 4));
    started.push(beginPart(server, { start: from, end: to }, limit));
    from = to;
    if (started.length === rangesAtOnce) yield* started.shift() ?? [];
  }
  started.push(beginPart(server, { start: from, end }, pageEntries.first));
  for (let part; (part = started.shift());) yield* part;
}

/** Asks for each page before the caller takes the page before it. */
function beginPart(server: ConnectServer, { start, end }: Range, firstLimit: number): Pages<Entry> {
  const ask = (from: Uint8Array, limit: number): ReturnType<ConnectServer['read']> | undefined => {
    if (Buffer.compare(from, end) >= 0) return undefined;
    const page = server.read({ start: from, end }, limit);
    // The reader gets the failure, unless it has stopped.
    page.catch(() => undefined);
    return page;
  };
  let next = ask(start, firstLimit);
  return (async function* (): Pages<Entry> {
    while (next !== undefined) {
      const { entries, limit } = await next;
      const last = entries.at(-1);
      // A server may return fewer entries than the limit, so a short page is not the end.
      if (last === undefined) return;
      const fitting = Math.ceil((pageBytes * entries.length) / bytesOfEntries(entries));
      next = ask(keyAfter(last.key), Math.min(pageEntries.max, 4 * limit, fitting));
      yield entries.map(requireNoDanglingBlob);
    }
  })();
}
