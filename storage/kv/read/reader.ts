/**
 * Read views. A view shows the state at the index where it was opened, regardless of later applies and checkpoints. It
 * merges that moment's memtables, up to its index, with an engine snapshot.
 */
import { formatVersionstamp, versionstampAt, type IndexStatus } from '../../../api/model/index.ts';
import {
  asLogIndex,
  type DatabaseNumber,
  type LogIndex,
  type Slot,
  type WallMs,
} from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { ViewEndedError } from '../../errors.ts';
import type { EngineIterator, EngineRange } from '../../engine/engine.ts';
import type { CheckedEngine } from '../checked-engine.ts';
import type { EngineEpoch } from './engine-epoch.ts';
import { slotAt, type KeyText } from '../model/keyspace.ts';
import {
  changeLogPrefix,
  expiryEnd,
  isUserDataKey,
  textOfBytes,
  userDataPrefix,
  userDataPrefixBytes,
} from '../model/keyspace.ts';
import { firstSlotOf, type Slots } from '../catalog/slots.ts';
import {
  findEntry,
  indexOfSpan,
  IndexScan,
  requireReady,
  resolveSpan,
  type ViewRecords,
} from '../indexes/index-reads.ts';
import { IndexSet } from '../indexes/index-set.ts';
import { verifyPage, type VerifiedPage, type VerifyRequest } from '../indexes/verify.ts';
import type { ListEncoding } from './list-page.ts';
import type { Memtable, Version } from '../memtable/memtable.ts';
import type { CacheWriter } from './caching-scan.ts';
import { cachingScan } from './caching-scan.ts';
import { countingScan } from '../counts/counting-scan.ts';
import { SkippingScan } from '../counts/skipping-scan.ts';
import type { SpanCounts } from '../counts/span-counts.ts';
import type { RecordText, StoredEntry } from '../model/record.ts';
import { recordVersionstamp } from '../model/record.ts';
import type { Tombstones } from '../ranges/tombstone.ts';
import { visibleParts } from '../ranges/tombstone.ts';
import { firstPageOf, type RangeScan, type Span } from '../scan/range-scan.ts';
import { findInMemtables, MergedScan, type ScanRange, type ScanSource } from './merged-scan.ts';

type Detail = {
  /** The caller needs only keys, versionstamps and deadlines, so a large record may be cut off after its header. */
  readonly headsOnly?: boolean | undefined;
};

type StoredSpan = Span & Detail & { readonly reverse?: boolean };

type ScanDetail = Pick<EngineRange, 'headsOnly' | 'omitsValue'>;

/** A range of encoded keys in one database. */
export type KeyRange = Detail & {
  readonly database: DatabaseNumber;
  /** Inclusive. */
  readonly start: Uint8Array;
  /** Exclusive. The range is empty unless `end` is above `start`. */
  readonly end: Uint8Array;
  /** Descending from `end`. */
  readonly reverse: boolean;
  /** The caller needs only the number of entries, so a record may be empty, and an entry may have a `weight`. */
  readonly countOnly?: boolean | undefined;
  /** With `countOnly`: the number at which the caller stops. */
  readonly limit?: number | undefined;
  /** Lets the results be cached for `findList`. Must be a constant, because each encoding object gets its own cache. */
  readonly encoding?: ListEncoding | undefined;
};

export type EncodedRange = KeyRange & { readonly encoding: ListEncoding };

/** Converts a range to storage keys. */
export function spanOf(
  { start, end, reverse }: KeyRange,
  slot: Slot,
): Span & { readonly reverse: boolean } {
  const prefix = userDataPrefix(slot);
  return { start: prefix + textOfBytes(start), end: prefix + textOfBytes(end), reverse };
}

/**
 * The state at `appliedIndex`. Must be closed, because it pins memory. A view ends early if a snapshot is installed
 * (S-11) or views pin too much memory; everything but `close` then throws `ViewEndedError`.
 */
export interface ReadView {
  readonly appliedIndex: LogIndex;
  /** With a time: nobody has read the view since then. If memory is short, such views end first. */
  setIdleSince?(time: number | undefined): void;
  /** Every scan must be closed before its view. A range under an index's name may throw `IndexNotReadyError`. */
  scan(range: KeyRange): RangeScan;
  /** Returns the key's entry. A key under an index's name may reject with `IndexNotReadyError`. */
  get(database: DatabaseNumber, key: Uint8Array): Promise<StoredEntry | undefined>;
  /** Scans the records in `span`, even expired and hidden ones, returning full storage keys. */
  scanStored(span: StoredSpan): RangeScan;
  indexesOf(database: DatabaseNumber): readonly IndexStatus[];
  /** Compares one page of an index with its entries. */
  verifyIndex(request: VerifyRequest): Promise<VerifiedPage>;
  /** Safe to call twice. */
  close(): void;
}

/** A view with the extra methods that the state machine uses. Its scans return full storage keys. */
export interface StateView extends ReadView {
  /** Scans all keys after `after`, including local ones, except the change log. */
  scanAll(after: KeyText): RangeScan;
  /** Scans the expiry index from `start`. */
  scanExpiries(start: KeyText): RangeScan;
  /** The memtables that it pins; none once it has ended. */
  readonly memtables: readonly Memtable[];
  readonly hasEnded: boolean;
  readonly idleSince: number | undefined;
  /** Releases its memory and scans. Readers get `reason` as the error message. Safe to call twice. */
  end(reason: string): void;
}

/** The inputs of a view. */
export type ViewSource = ScanSource & {
  /** Log time at `appliedIndex`. Records that expired by then are hidden (N-3). */
  readonly now: WallMs;
  readonly tombstones?: Tombstones;
  /** Whether any record has a deadline. Undefined in a salvage, where only a record shows that its entry is live. */
  readonly hasDeadlines?: boolean | undefined;
  readonly slots?: Slots;
  readonly indexes?: IndexSet;
  readonly epoch: EngineEpoch;
  readonly counts?: SpanCounts;
  /** The engine as it is now. */
  readonly latest: Pick<
    CheckedEngine,
    'get' | 'getHead' | 'fetch' | 'fetchRecordHead' | 'mayBlock'
  >;
  /** Returns the callback, if any, that caches the results of one scan. */
  readonly cacheWriterFor?: (
    encoding: ListEncoding,
    viewIndex: LogIndex,
  ) => CacheWriter | undefined;
};

/** Lookups that a view makes before it yields. Each 4 KiB read counts as another. */
const lookupsPerTurn = 128;

/** `onClose` is called once. */
export function openStateView(source: ViewSource, onClose: () => void): StateView {
  return new OpenView(source, onClose);
}

function leave({ epoch, memtables, appliedIndex }: ViewSource): void {
  epoch.leave();
  for (const memtable of memtables) memtable.leave(appliedIndex);
}

class OpenView implements StateView {
  readonly appliedIndex: LogIndex;
  idleSince: number | undefined;
  /** Cleared when the view ends, so that references to the view or its scans pin nothing. */
  #source: ViewSource | undefined;
  readonly #onClose: () => void;
  readonly #scans = new Set<MergedScan>();
  #isOpen = true;
  #endReason = '';
  #lookups = 0;

  constructor(source: ViewSource, onClose: () => void) {
    source.epoch.join();
    for (const memtable of source.memtables) memtable.join(source.appliedIndex);
    this.appliedIndex = source.appliedIndex;
    this.#source = source;
    this.#onClose = onClose;
  }

  get memtables(): readonly Memtable[] {
    return this.#source?.memtables ?? [];
  }

  get hasEnded(): boolean {
    return this.#source === undefined;
  }

  setIdleSince(time: number | undefined): void {
    this.idleSince = time;
  }

  scan(range: KeyRange): RangeScan {
    const span = spanOf(range, this.#slotOf(range.database));
    const index = indexOfSpan(this.#source?.indexes ?? noIndexes, span);
    const open = (detail: ScanDetail): RangeScan =>
      index === undefined
        ? this.#scanVisible(span, detail)
        : new IndexScan(index, span, this.#recordsFor(detail));
    if (range.countOnly === true) return this.#count(range, span, open);
    const scan = open(range);
    if (index !== undefined || range.headsOnly === true) return scan;
    const cacheWriter =
      range.encoding && this.#source?.cacheWriterFor?.(range.encoding, this.appliedIndex);
    return cacheWriter === undefined ? scan : cachingScan(scan, span, cacheWriter);
  }

  async get(database: DatabaseNumber, key: Uint8Array): Promise<StoredEntry | undefined> {
    const { indexes = noIndexes } = this.#requireSource();
    const dataKey = userDataPrefix(this.#slotOf(database)) + textOfBytes(key);
    return await findEntry(indexes, dataKey, this.#recordsFor({}));
  }

  #slotOf(database: DatabaseNumber): Slot {
    return this.#source?.slots?.of(database) ?? firstSlotOf(database);
  }

  scanStored({ start, end, headsOnly, reverse = false }: StoredSpan): RangeScan {
    return this.#openScan({ ...wholeKeys, start, end, headsOnly, reverse });
  }

  indexesOf(database: DatabaseNumber): readonly IndexStatus[] {
    const { indexes = noIndexes } = this.#requireSource();
    return indexes.of(this.#slotOf(database));
  }

  async verifyIndex(request: VerifyRequest): Promise<VerifiedPage> {
    const { indexes = noIndexes } = this.#requireSource();
    return await verifyPage(indexes, this.#slotOf(request.database), request, this.#recordsFor({}));
  }

  scanAll(after: KeyText): RangeScan {
    return this.scanStored({ start: `${after}\0`, end: changeLogPrefix });
  }

  scanExpiries(start: KeyText): RangeScan {
    return this.scanStored({ start, end: expiryEnd });
  }

  end(reason: string): void {
    if (!this.#isOpen || this.#source === undefined) return;
    const source = this.#source;
    this.#source = undefined;
    this.#endReason = reason;
    // Iterators must close before their snapshot.
    for (const scan of this.#scans) void scan.close();
    leave(source);
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    if (this.#source !== undefined) leave(this.#source);
    this.#onClose();
  }

  #count(range: KeyRange, span: Span, open: (detail: ScanDetail) => RangeScan): RangeScan {
    const { hasDeadlines, counts, indexes = noIndexes } = this.#requireSource();
    if (hasDeadlines === undefined) return open({ headsOnly: true });
    const resolved = resolveSpan(span, indexes);
    if (resolved.index !== undefined) requireReady(resolved.index);
    const view = {
      records: this.#recordsFor({}),
      findHead: this.#recordsFor({ headsOnly: true }).find,
      hasDeadlines,
      scanKeys: ({ start, end }: Span) =>
        this.#openScan({ ...wholeKeys, start, end, headsOnly: true, omitsValue: () => true }),
    };
    const openPlain = (): RangeScan =>
      countingScan(view, (omitsValue) => open({ headsOnly: true, omitsValue }));
    const { reverse, limit = Infinity } = range;
    if (!counts || reverse || limit <= 4 * counts.spanRecords || span.start >= span.end)
      return openPlain();
    const viewIndex = this.appliedIndex;
    return new SkippingScan(resolved, limit, { view, viewIndex, counts, openPlain });
  }

  #recordsFor(detail: ScanDetail): ViewRecords {
    const { now, tombstones = noTombstones, pause, latest } = this.#requireSource();
    return {
      now,
      tombstones,
      pause,
      mayBlock: () => latest.mayBlock(),
      isKnownLive: detail.omitsValue,
      isOutdated: () => !this.#requireSource().epoch.isCurrent,
      scan: (selection) => this.#openScan({ ...wholeKeys, ...selection }),
      find: async (key) => {
        if (this.#lookups >= lookupsPerTurn) {
          this.#lookups = 0;
          await pause();
        }
        const found =
          this.#findRecent(key) ??
          (latest.mayBlock() ? this.#tryLookup(key, detail) : await this.#tryFetch(key, detail));
        const { record } = found ?? (await this.#scanOne(key, detail));
        this.#lookups += 1 + ((record?.length ?? 0) >> 12);
        return record;
      },
    };
  }

  #findRecent(key: KeyText): Version | undefined {
    return findInMemtables(this.#requireOpenSource().memtables, key, this.appliedIndex);
  }

  /** An engine snapshot has only scans, which cost far more than a lookup. So this reads the current engine. */
  #tryLookup(key: KeyText, { headsOnly }: Detail): Version | undefined {
    const { latest } = this.#requireOpenSource();
    return this.#ifUnchanged(key, headsOnly === true ? latest.getHead(key) : latest.get(key));
  }

  async #tryFetch(key: KeyText, { headsOnly }: Detail): Promise<Version | undefined> {
    const { latest } = this.#requireOpenSource();
    const fetching = headsOnly === true ? latest.fetchRecordHead(key) : latest.fetch(key);
    // If the view has ended, report that instead of the closed engine.
    return this.#ifUnchanged(key, await fetching.finally(() => this.#requireOpenSource()));
  }

  /** Returns undefined if the view's record may differ. An entry does not if its versionstamp is at most the view's. */
  #ifUnchanged(key: KeyText, record: RecordText | undefined): Version | undefined {
    const { epoch, slots } = this.#requireOpenSource();
    if (epoch.isCurrent) return { record };
    const offset = slots?.offsetOf(slots.ownerOf(slotAt(key, 1))) ?? 0;
    const newest = formatVersionstamp(versionstampAt(asLogIndex(this.appliedIndex + offset)));
    const isUnchanged =
      record !== undefined && isUserDataKey(key) && recordVersionstamp(record) <= newest;
    return isUnchanged ? { record } : undefined;
  }

  async #scanOne(key: KeyText, { headsOnly }: Detail): Promise<Version> {
    const scan = this.scanStored({ start: key, end: `${key}\0`, headsOnly });
    const [entry] = await firstPageOf(scan, { countMax: 1, bytesMax: 1 });
    return { record: entry?.record };
  }

  #scanVisible(
    span: Span & { readonly reverse: boolean },
    { headsOnly, omitsValue }: ScanDetail,
  ): RangeScan {
    const { now, tombstones = noTombstones } = this.#requireSource();
    const parts = tombstones.length === 0 ? [span] : visibleParts(tombstones, span);
    return this.#openScan({
      start: parts[0]?.start ?? span.end,
      end: parts.at(-1)?.end ?? span.end,
      reverse: span.reverse,
      parts: parts.length > 1 ? parts : undefined,
      headsOnly,
      omitsValue,
      prefixLength: userDataPrefixBytes,
      expiredAt: now,
      tombstones,
    });
  }

  #openScan(bounds: ScanRange): RangeScan {
    const source = this.#requireSource();
    invariant(this.#isOpen, 'scan on a closed view');
    const stored = source.shadowedRuns?.narrow(bounds, this.appliedIndex) ?? bounds;
    const scan = new MergedScan(bounds, {
      requireSource: () => this.#requireOpenSource(),
      engine: stored.start < stored.end ? source.epoch.iterate(stored) : noRecords,
      onClose: () => this.#scans.delete(scan),
    });
    this.#scans.add(scan);
    return scan;
  }

  /** Also throws if the view is closed, because its memtables may have been reused. */
  #requireOpenSource(): ViewSource {
    const source = this.#requireSource();
    if (!this.#isOpen) throw new ViewEndedError('the view was closed while it was read');
    return source;
  }

  #requireSource(): ViewSource {
    if (this.#source === undefined) throw new ViewEndedError(this.#endReason);
    return this.#source;
  }
}

const noTombstones: Tombstones = [];

const noIndexes = new IndexSet();

const noRecords: EngineIterator = {
  next: async () => await Promise.resolve([]),
  close: async () => await Promise.resolve(),
};

const wholeKeys = {
  reverse: false,
  prefixLength: 0,
  expiredAt: undefined,
  tombstones: noTombstones,
};
