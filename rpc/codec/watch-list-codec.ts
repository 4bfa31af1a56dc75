/** The messages of `KV.WatchList`. */
import { limits } from '../../api/index.ts';
import { requireWithin } from '../../api/wire/index.ts';
import { type WatchListRequest, WatchListResponse } from '../../protos/gen/kv.ts';
import type { ListQuery, LivePage } from '../../service/index.ts';
import { encodeReadAt, type EntryDetails } from './kv-codec.ts';
import { decodeRange, encodeListed } from './list-codec.ts';

const digestCharactersMax = 64;

/** Equal lists get the same page object. It has at most one message for each choice of details. */
const messages = new WeakMap<LivePage, Uint8Array[]>();

/** Throws `InvalidRequestError`. */
export function decodeWatchListRequest(request: WatchListRequest, database: number): ListQuery {
  const { reverse, limit } = request;
  requireWithin(
    limit <= limits.livePageEntriesMax,
    `Too many entries in a live list: ${limits.livePageEntriesMax} are allowed.`,
  );
  requireWithin(request.digest.length <= digestCharactersMax, 'The digest is too long.');
  const range = decodeRange(request, { reverse, cursor: '' });
  // Copies, because the query may outlive the request.
  const [start, end] = [Uint8Array.from(range.start), Uint8Array.from(range.end)];
  return { database, start, end, reverse, limit: limit === 0 ? Infinity : limit };
}

export function encodePage(page: LivePage, details: EntryDetails): Uint8Array {
  const { entries, appliedIndex, digest } = page;
  const known = messages.get(page) ?? [];
  if (known.length === 0) messages.set(page, known);
  const choice = (details.withExpiry ? 1 : 0) + (details.withPrimaryKey ? 2 : 0);
  return (known[choice] ??= WatchListResponse.encode({
    page: {
      entries: entries.map((entry) => encodeListed(entry, details)),
      digest,
      ...encodeReadAt({ appliedIndex, stalenessMs: undefined }),
    },
  }).finish());
}
