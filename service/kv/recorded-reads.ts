/** Passes one read's lookups to the state, and notes what its result depends on (G-6). */
import type {
  EncodedList,
  EncodedRange,
  ListLimit,
  ReadView,
  StoredBlob,
  StoredEntry,
  StoredIndex,
} from '../../storage/index.ts';
import { Footprint, recordExpiresAt } from '../../storage/index.ts';
import type { KeyReads, KvReads, PlannedList } from '../ports/gateway.ts';

/** Limits on the entries that are scanned for one read, only to learn how far its lists reach. */
const probeEntriesMax = 1000;
const probeBytesMax = 1024 * 1024;

type Budget = { countMax: number; bytesMax: number };

export class RecordedReads implements KeyReads {
  readonly #state: KvReads;
  /** Without the lists of views. */
  readonly #footprint = new Footprint();
  readonly #planned: { readonly view: ReadView; readonly list: PlannedList }[] = [];
  #isEmpty = true;
  #isInLiveDatabases = true;
  #areIndexesReady = true;

  constructor(state: KvReads) {
    this.#state = state;
  }

  get appliedIndex(): KvReads['appliedIndex'] {
    return this.#state.appliedIndex;
  }

  /**
   * False for a read of no keys, which clients use to learn the latest versionstamp, for a database that is not
   * live here, and for an index that is not ready. Every entry counts as touching such a read.
   */
  get hasFootprint(): boolean {
    return !this.#isEmpty && this.#isInLiveDatabases && this.#areIndexesReady;
  }

  /** True if `probeFootprint` may find less than `widestFootprint`. */
  get hasViews(): boolean {
    return this.#planned.length > 0;
  }

  offsetOf(database: number): number {
    return this.#state.offsetOf(database);
  }

  get(database: number, key: Uint8Array): StoredEntry | undefined {
    const entry = this.#state.get(database, key);
    this.#addKey(database, key, entry);
    return entry;
  }

  findBlob(database: number, key: Uint8Array): StoredBlob | undefined {
    const blob = this.#state.findBlob(database, key);
    this.#addKey(database, key, blob?.entry);
    return blob;
  }

  /** The chunks of a stored blob never change. */
  readBlobChunk(database: number, blob: number, chunk: number): Uint8Array | undefined {
    return this.#state.readBlobChunk(database, blob, chunk);
  }

  findList(range: EncodedRange, limit: ListLimit): EncodedList | undefined {
    const list = this.#state.findList(range, limit);
    if (list === undefined) return undefined;
    this.#enter(range.database);
    this.#footprint.addRange(range, list.count === limit.countMax ? list.lastKey : undefined);
    this.#footprint.addDeadline(list.expiresAt);
    return list;
  }

  viewFor(lists: readonly PlannedList[], user: string | undefined): ReadView {
    const view = this.#state.viewFor(lists, user);
    for (const list of lists) {
      this.#enter(list.database);
      this.#addIndex(list.database, this.#state.indexOfRange(list));
      this.#planned.push({ view, list });
    }
    return view;
  }

  /** Assumes that each list of a view reaches the end of its range, and meets an entry that is about to expire. */
  widestFootprint(): Footprint {
    if (!this.hasViews) return this.#footprint;
    const footprint = this.#footprint.copy();
    for (const { list } of this.#planned) footprint.addRange(list);
    if (this.#state.hasDeadlines) footprint.addDeadline(0);
    return footprint;
  }

  /** Scans the views. Call it in the turn of the read. Throws `ViewEndedError`. */
  async probeFootprint(): Promise<Footprint> {
    const { hasDeadlines } = this.#state;
    const footprint = this.#footprint.copy();
    const budget = { countMax: probeEntriesMax, bytesMax: probeBytesMax };
    for (const { view, list } of this.#planned) {
      if (await probe(view, list, { footprint, budget })) continue;
      footprint.addRange(list);
      if (hasDeadlines) footprint.addDeadline(0);
    }
    return footprint;
  }

  #addKey(database: number, key: Uint8Array, found: StoredEntry | undefined): void {
    this.#enter(database);
    // No other entry can take an index key while its owner is live and unchanged.
    this.#footprint.addKey(database, found?.primaryKey ?? key);
    this.#footprint.addDeadline(found?.expiresAt);
    if (found === undefined) this.#addIndex(database, this.#state.indexOfKey(database, key));
  }

  /** Any write under the indexed prefix may add an index key (Y-9). */
  #addIndex(database: number, index: StoredIndex | undefined): void {
    if (index === undefined) return;
    this.#areIndexesReady &&= index.state === 'ready';
    this.#footprint.addPrefix(database, index.prefix);
  }

  #enter(database: number): void {
    this.#isEmpty = false;
    this.#isInLiveDatabases &&= this.#state.isLive(database);
  }
}

/** Adds the list to the footprint. Returns false if the budget ends before the list does. */
async function probe(
  view: ReadView,
  list: PlannedList,
  { footprint, budget }: { readonly footprint: Footprint; readonly budget: Budget },
): Promise<boolean> {
  const scan = view.scan({ headsOnly: true, ...list });
  try {
    for (let remaining = list.limit; budget.countMax > 0 && budget.bytesMax > 0;) {
      const countMax = Math.min(remaining, budget.countMax);
      const entries = await scan.next({ countMax, bytesMax: budget.bytesMax });
      for (const { key, record } of entries) {
        footprint.addDeadline(recordExpiresAt(record));
        budget.bytesMax -= key.length + record.length;
      }
      budget.countMax -= entries.length;
      remaining -= entries.length;
      if (entries.length > 0 && remaining > 0) continue;
      footprint.addRange(list, entries.at(-1)?.key);
      return true;
    }
    return false;
  } finally {
    await scan.close();
  }
}
