/**
 * Snapshot reads: all ranges of a request come from one state. The path decides whether it is strong or eventual.
 *
 * Point reads and ranges that are in memory are served in one turn, without a view. Other reads open one. Clients treat
 * a short range as the end of the list, so a range is always filled to its limit, and a response may reach 66 MB. A
 * range's length precedes its entries, so a response that cannot be buffered is read twice: once to measure it, and
 * once to stream it at the client's pace.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { DatabaseNumber, MonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { FairShare, type Party } from '../../base/fair-share.ts';
import { invariant } from '../../base/invariant.ts';
import { isPromise } from '../../base/realms.ts';
import type {
  EncodedList,
  ListedEntry,
  RangeScan,
  ReadView,
  StoredEntry,
} from '../../storage/index.ts';
import {
  DivergedError,
  LimitExceededError,
  OverloadedError,
  SlowReaderError,
  boundaryBytesMax,
  instantListBytesMax,
  listChunkBytesMax,
  listChunkEntriesMax,
  streamedReadMsMax,
} from '../../api/index.ts';
import { ClientData } from '../../service/index.ts';
import type { Gateway, Grant, HandlerGateway, KeyReads } from '../../service/index.ts';
import { textResponse } from '../http/http-port.ts';
import type { HttpResponse, HttpRequest, RangeSize } from '../http/http-port.ts';
import type { WireRange } from './datapath-decoder.ts';
import { requireValid } from '../../api/wire/index.ts';
import { decodeSnapshotRead, requireSize } from './datapath-decoder.ts';
import type { FoundEntry } from './datapath-encoder.ts';
import {
  encodeListsRead,
  encodePointRead,
  encodeRangeEntries,
  encodeRangeHeader,
  rangeEncoding,
  rangeEntriesBytes,
  snapshotReadEnds,
} from './datapath-encoder.ts';
import * as limits from './limits.ts';
import { releasing } from './releasing.ts';

const contentType = 'application/x-protobuf';
const consistencies = {
  strong: { kind: 'strong' },
  eventual: { kind: 'eventual', maxStalenessMs: undefined, atLeast: undefined },
} as const;
/** A placeholder that is never read. */
const clientDisconnected = textResponse(503, 'The client has disconnected.');

/** The results of point reads, lists that were in memory, or the view to read the ranges from. */
type Found =
  | { readonly kind: 'points'; readonly ranges: readonly (FoundEntry | undefined)[] }
  | { readonly kind: 'lists'; readonly lists: readonly EncodedList[] }
  | { readonly kind: 'view'; readonly view: ReadView; readonly ranges: readonly WireRange[] };

type ReadRequest = Pick<HttpRequest, 'body' | 'signal'>;

type ReadCall = {
  readonly grant: Grant;
  readonly ranges: readonly WireRange[];
  /** Its `signal` is created lazily; point reads never access it. */
  readonly request: ReadRequest;
  /** The last bytes of the response. */
  readonly end: Uint8Array;
};

/** The entry bytes that one read has buffered. */
type Hold = Party & { bytes: number };

type Measured = {
  readonly rangeSizes: readonly RangeSize[];
  readonly held: readonly (readonly ListedEntry[])[] | undefined;
};

export type SnapshotReadsDeps = {
  readonly gateway: Gateway;
  readonly clock: Clock;
};

export class SnapshotReads {
  readonly #gateway: HandlerGateway;
  readonly #clock: Clock;
  readonly #data: ClientData;
  readonly #openViews = new FairShare(limits.openViewsMax);
  /** The entry bytes that all reads have buffered. */
  readonly #heldBytes = new FairShare(limits.heldBytesMax);

  constructor(deps: SnapshotReadsDeps) {
    this.#gateway = deps.gateway;
    this.#clock = deps.clock;
    this.#data = new ClientData({ ...deps, holdMs: limits.holdMs });
  }

  /** Synchronous where possible. Throws, or rejects with, a `KvorumError`; so may a streamed body. */
  read(
    grant: Grant,
    request: ReadRequest,
    kind: keyof typeof consistencies = 'strong',
  ): HttpResponse | Promise<HttpResponse> {
    const call = {
      grant,
      ranges: decodeRanges(request.body),
      request,
      end: snapshotReadEnds[kind],
    };
    const dated = this.#data.read(grant, consistencies[kind], this.#deadline(), {
      count: call.ranges.length,
      read: (state) => this.#find(state, call),
      discard: (found) => {
        if (found.kind === 'view') this.#close(call, found.view);
      },
    });
    return isPromise(dated)
      ? dated.then(({ result }) => this.#finishLate(call, result))
      : this.#finish(call, dated.result);
  }

  #deadline(): MonotonicMs {
    return asMonotonicMs(this.#clock.monotonic() + limits.holdMs);
  }

  /** Synchronous, so that all ranges see one state. */
  #find(state: KeyReads, call: ReadCall): Found {
    const { database, prefixes, user } = call.grant;
    const ranges = call.ranges.map((range) => this.#narrowed(call.grant, range));
    // Refuses the request as a whole, and as the ranges that it names.
    if (prefixes !== undefined) for (const range of ranges) prefixes.requireList(range);
    const points = findPoints(state, database, ranges);
    if (points !== undefined) return { kind: 'points', ranges: points };
    const lists = findLists(state, database, ranges);
    if (lists !== undefined) return { kind: 'lists', lists };
    if (!this.#openViews.hasRoom(database, 1, user)) {
      throw new OverloadedError('too many lists are open on this node');
    }
    const view = state.viewFor(
      ranges.map(({ start, end, reverse, limit }) => ({ database, start, end, reverse, limit })),
      user,
    );
    this.#openViews.add(database, 1, user);
    return { kind: 'view', view, ranges };
  }

  /**
   * The range of a get from `@deno/kv` reaches beyond any index or token's prefix, so a scan of it would miss an index
   * key (Y-7) or be denied.
   */
  #narrowed({ database, prefixes }: Grant, range: WireRange): WireRange {
    const { start } = range;
    if (!isKeyOrNext(range)) return range;
    if (prefixes === undefined && this.#gateway.state.indexOfKey(database, start) === undefined)
      return range;
    return { ...range, end: Uint8Array.of(...start, 0) };
  }

  #close({ grant }: ReadCall, view: ReadView): void {
    this.#openViews.add(grant.database, -1, grant.user);
    view.close();
  }

  /** The entries that the read waited for may have revoked its token or dropped its database. */
  #finishLate(call: ReadCall, found: Found): HttpResponse | Promise<HttpResponse> {
    try {
      call.grant.recheck();
    } catch (error) {
      if (found.kind === 'view') this.#close(call, found.view);
      throw error;
    }
    return this.#finish(call, found);
  }

  #finish(call: ReadCall, found: Found): HttpResponse | Promise<HttpResponse> {
    if (found.kind === 'view')
      return this.#respondFromView({ ...call, ranges: found.ranges }, found.view);
    if (found.kind === 'lists') for (const { count } of found.lists) this.#countRange(call, count);
    const body =
      found.kind === 'points'
        ? encodePointRead(found.ranges, call.end)
        : encodeListsRead(found.lists, call.end);
    return { status: 200, contentType, body };
  }

  /** Each range has already counted as one read. */
  #countRange({ grant }: Pick<ReadCall, 'grant'>, entryCount: number): void {
    this.#gateway.reads.add(grant, entryCount - 1);
  }

  async #respondFromView(call: ReadCall, view: ReadView): Promise<HttpResponse> {
    let isStreamed = false;
    const hold: Hold = { database: call.grant.database, user: call.grant.user, bytes: 0 };
    try {
      const measured = await this.#measure(call, view, hold);
      if (measured === undefined) return clientDisconnected;
      const { held, rangeSizes } = measured;
      // The node may have diverged meanwhile (rule H-2).
      if (this.#gateway.isDiverged) throw new DivergedError();
      if (held !== undefined) {
        const parts = held.flatMap((entries, position) => [
          encodeRangeHeader(rangeSizes[position]?.bytes ?? 0),
          encodeRangeEntries(entries),
        ]);
        return { status: 200, contentType, body: Buffer.concat([...parts, call.end]) };
      }
      isStreamed = true;
      const chunks = this.#streamRanges(call, view, rangeSizes);
      const body = releasing(chunks, () => this.#close(call, view));
      return { status: 200, contentType, body, rangeSizes };
    } finally {
      this.#heldBytes.add(hold.database, -hold.bytes, hold.user);
      if (!isStreamed) this.#close(call, view);
    }
  }

  /** Returns each range's size, and the entries if they can be buffered; undefined if the client has disconnected. */
  async #measure(
    { grant, ranges, request }: ReadCall,
    view: ReadView,
    hold: Hold,
  ): Promise<Measured | undefined> {
    const { signal } = request;
    const rangeSizes: RangeSize[] = [];
    let held: ListedEntry[][] | undefined = [];
    for (const range of ranges) {
      const entries: ListedEntry[] = [];
      let bytes = 0;
      let count = 0;
      for await (const chunk of chunksOf(view, grant.database, range)) {
        if (signal.aborted) return undefined;
        const chunkBytes = rangeEntriesBytes(chunk);
        bytes += chunkBytes;
        count += chunk.length;
        if (held !== undefined && this.#tryHold(hold, chunkBytes)) entries.push(...chunk);
        else held = undefined;
      }
      this.#countRange({ grant }, count);
      rangeSizes.push({ entries: count, bytes });
      held?.push(entries);
    }
    return { rangeSizes, held };
  }

  #tryHold(hold: Hold, bytes: number): boolean {
    if (hold.bytes + bytes > limits.heldResponseBytesMax) return false;
    if (!this.#heldBytes.hasRoom(hold.database, bytes, hold.user)) return false;
    hold.bytes += bytes;
    this.#heldBytes.add(hold.database, bytes, hold.user);
    return true;
  }

  async *#streamRanges(
    { grant, ranges, end }: ReadCall,
    view: ReadView,
    rangeSizes: readonly RangeSize[],
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const endsAt = this.#clock.monotonic() + streamedReadMsMax;
    for (const [position, range] of ranges.entries()) {
      const announced = rangeSizes[position]?.bytes ?? 0;
      yield encodeRangeHeader(announced);
      let sent = 0;
      for await (const entries of chunksOf(view, grant.database, range)) {
        const chunk = encodeRangeEntries(entries);
        sent += chunk.length;
        if (this.#gateway.isDiverged) throw new DivergedError();
        grant.recheck();
        if (this.#clock.monotonic() >= endsAt) throw SlowReaderError.tookTooLong(streamedReadMsMax);
        yield chunk;
      }
      invariant(sent === announced, () => `sent ${sent} bytes of a range measured as ${announced}`);
    }
    yield end;
  }
}

function decodeRanges(body: Uint8Array): readonly WireRange[] {
  const ranges = decodeSnapshotRead(body);
  let entries = 0;
  for (const { start, end, limit } of ranges) {
    requireSize(start, boundaryBytesMax);
    requireSize(end, boundaryBytesMax);
    requireValid(limit > 0, 'The read range limit of the snapshot read request is invalid.');
    entries += limit;
  }
  if (entries > limits.readEntriesMax) {
    throw new LimitExceededError(
      'The total number of entries requested across read ranges in the read request is too large.',
    );
  }
  return ranges;
}

/** Serves ranges that are empty or need only a lookup of their start key; undefined if any range needs a scan. */
function findPoints(
  state: KeyReads,
  database: DatabaseNumber,
  ranges: readonly WireRange[],
): readonly (FoundEntry | undefined)[] | undefined {
  const found: (FoundEntry | undefined)[] = [];
  let needsScan = false;
  for (const range of ranges) {
    if (Buffer.compare(range.start, range.end) >= 0) {
      found.push(undefined);
      continue;
    }
    const isExact = isExactKey(range);
    if (!isExact && !isKeyOrNext(range)) return undefined;
    const key = range.start;
    const entry: StoredEntry | undefined = state.get(database, key);
    // The key is missing, so the response must contain the next one. Or it is on disk, like the keys that follow (D-10).
    needsScan ||= entry === undefined && !isExact;
    found.push(entry && { key, entry });
  }
  return needsScan ? undefined : found;
}

/** Returns undefined unless all ranges are in memory. */
function findLists(
  state: KeyReads,
  database: DatabaseNumber,
  ranges: readonly WireRange[],
): readonly EncodedList[] | undefined {
  const lists: EncodedList[] = [];
  let bytesMax = instantListBytesMax;
  for (const { start, end, reverse, limit } of ranges) {
    const range = { database, start, end, reverse, encoding: rangeEncoding };
    const list = state.findList(range, { countMax: limit, bytesMax });
    if (list === undefined) return undefined;
    lists.push(list);
    bytesMax -= list.bytes;
  }
  return lists;
}

/** [K, K 00): how Deno reads one key. */
export function isExactKey({ start, end }: WireRange): boolean {
  const { length } = start;
  if (end.length !== length + 1 || end[length] !== 0) return false;
  for (let at = 0; at < length; at += 1) if (start[at] !== end[at]) return false;
  return true;
}

/** [K, ff) with limit 1: how `@deno/kv` reads one key. */
export function isKeyOrNext({ start, end, limit, reverse }: WireRange): boolean {
  return limit === 1 && !reverse && end.length === 1 && end[0] === 0xff && start[0] !== 0xff;
}

async function* chunksOf(
  view: ReadView,
  database: DatabaseNumber,
  { start, end, reverse, limit }: WireRange,
): AsyncGenerator<readonly ListedEntry[], void, undefined> {
  const scan: RangeScan = view.scan({ database, start, end, reverse, encoding: rangeEncoding });
  try {
    let remaining = limit;
    while (remaining > 0) {
      const countMax = Math.min(remaining, listChunkEntriesMax);
      const entries = await scan.next({ countMax, bytesMax: listChunkBytesMax });
      if (entries.length === 0) return;
      remaining -= entries.length;
      yield entries;
    }
  } finally {
    await scan.close();
  }
}
