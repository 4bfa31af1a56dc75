/**
 * Compares an index with its entries: first each entry with its pointers, then each pointer with its entry. Y-1 holds in
 * every state, so each page may use another view, and concurrent writes cause no false report.
 *
 * A cursor is the index's id, then the storage key at which to go on.
 */
import type { DatabaseNumber, Slot } from '../../../base/brand.ts';
import { IndexNotFoundError } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { bytesOfText, textOfBytes, textOfWord, userDataPrefixBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { contains } from '../ranges/tombstone.ts';
import { pagesOf, type ListedEntry, type Span } from '../scan/range-scan.ts';
import { isLive, nameOfPointer, requireReady, type ViewRecords } from './index-reads.ts';
import type { StoredIndex } from './index-record.ts';
import type { IndexSet } from './index-set.ts';
import { covers, pointerKeysOf, targetOf } from './pointers.ts';

export type VerifyRequest = {
  readonly database: DatabaseNumber;
  readonly name: string;
  /** Empty for the first page. */
  readonly cursor: Uint8Array;
  /** Ends the page early, so that a slow disk cannot make every call miss its deadline. */
  readonly isLate?: () => boolean;
};

type IndexFault = {
  /**
   * - `missing`: the entry should have this index key, and has not.
   * - `duplicate`: likewise, because another entry with the same unique value has it.
   * - `stale`: the index key names an entry that is absent or has other values.
   * - `unreadable`: the entry's write should have been refused. `key` is only the index's name.
   */
  readonly kind: 'missing' | 'duplicate' | 'stale' | 'unreadable';
  readonly key: Uint8Array;
  readonly primaryKey: Uint8Array;
};

export type VerifiedPage = {
  /** These count what a reader would see. */
  readonly entryCount: number;
  readonly indexEntryCount: number;
  readonly faults: readonly IndexFault[];
  /** Undefined after the last page. */
  readonly cursor: Uint8Array | undefined;
};

/** A page ends with the record that reaches either limit. Work counts records, derived keys, and each KiB read. */
const pageWorkMax = 8192;
const pageFaultsMax = 100;
/** The next page gets a new view, which is far faster than going on in an outdated one. */
const outdatedWorkMax = 32;
const workPerTurn = 256;
const scanLimit = { countMax: 256, bytesMax: 256 * 1024 };

/** Throws `IndexNotFoundError`, `IndexNotReadyError` or `ViewEndedError`. */
export async function verifyPage(
  indexes: IndexSet,
  slot: Slot,
  { name, cursor, isLate = () => false }: VerifyRequest,
  records: ViewRecords,
): Promise<VerifiedPage> {
  const index = indexes.findByName(slot, name);
  if (index === undefined) throw new IndexNotFoundError(`There is no index "${name}"`);
  requireReady(index);
  const id = textOfWord(index.id);
  const position = textOfBytes(cursor) || id + index.entries.start;
  const start = position.slice(id.length);
  const span = [index.entries, index.pointers].find((candidate) => contains(candidate, start));
  if (span === undefined || !position.startsWith(id)) {
    throw new IndexNotFoundError(
      `The cursor does not belong to index "${name}", which may have been created again; verify it from the start`,
    );
  }
  const page = new Page(index, records, isLate);
  let next = await page.check({ start, end: span.end });
  if (span === index.entries) next ??= await page.check(index.pointers);
  const { entryCount, indexEntryCount, faults } = page;
  return {
    entryCount,
    indexEntryCount,
    faults,
    cursor: next === undefined ? undefined : bytesOfText(id + next),
  };
}

class Page {
  entryCount = 0;
  indexEntryCount = 0;
  readonly faults: IndexFault[] = [];
  readonly #index: StoredIndex;
  readonly #records: ViewRecords;
  readonly #isLate: () => boolean;
  #work = 0;
  #pausedAt = 0;

  constructor(index: StoredIndex, records: ViewRecords, isLate: () => boolean) {
    this.#isLate = isLate;
    this.#index = index;
    this.#records = records;
  }

  /** Returns the first key that the page had no capacity for. */
  async check({ start, end }: Span): Promise<KeyText | undefined> {
    const scan = this.#records.scan({ start, end, reverse: false });
    const arePointers = contains(this.#index.pointers, start);
    for await (const batch of pagesOf(scan, scanLimit)) {
      for (const stored of batch) {
        const workMax = this.#records.isOutdated() ? outdatedWorkMax : pageWorkMax;
        if (this.#work >= workMax || this.faults.length >= pageFaultsMax) return stored.key;
        if (this.#work > 0 && this.#isLate()) return stored.key;
        await this.#spend(stored.record, 1);
        await (arePointers ? this.#checkPointer(stored) : this.#checkEntry(stored));
      }
    }
    return undefined;
  }

  async #checkEntry({ key, record }: ListedEntry): Promise<void> {
    const index = this.#index;
    if (!covers(index, key) || !isLive(this.#records, key, record)) return;
    this.entryCount += 1;
    const expected = pointerKeysOf(index, key, record);
    if (typeof expected === 'string') {
      this.#report('unreadable', index.pointers.start, key);
      return;
    }
    this.#work += expected.length;
    for (const pointerKey of expected) {
      const pointer = await this.#records.find(pointerKey);
      const holder = pointer === undefined ? undefined : targetOf(index, pointer);
      if (holder === key) continue;
      const isTaken = holder !== undefined && (await this.#follow(pointerKey, holder)) === 'live';
      this.#report(isTaken ? 'duplicate' : 'missing', pointerKey, key);
    }
  }

  async #checkPointer({ key, record }: ListedEntry): Promise<void> {
    const target = targetOf(this.#index, record);
    const state = await this.#follow(key, target);
    if (state === 'live') this.indexEntryCount += 1;
    if (state === 'stale') this.#report('stale', key, target);
  }

  /** A dead pointer is no fault: it is removed with its record. */
  async #follow(pointerKey: KeyText, target: KeyText): Promise<'live' | 'dead' | 'stale'> {
    const record = await this.#records.find(target);
    if (record === undefined) return 'stale';
    const derived = pointerKeysOf(this.#index, target, record);
    const expected = typeof derived === 'string' ? [] : derived;
    await this.#spend(record, expected.length);
    if (!expected.includes(pointerKey)) return 'stale';
    return isLive(this.#records, target, record) ? 'live' : 'dead';
  }

  async #spend(record: RecordText, keyCount: number): Promise<void> {
    this.#work += keyCount + (record.length >> 10);
    if (this.#work - this.#pausedAt < workPerTurn) return;
    this.#pausedAt = this.#work;
    await this.#records.pause();
  }

  #report(kind: IndexFault['kind'], pointerKey: KeyText, dataKey: KeyText): void {
    const key = bytesOfText(nameOfPointer(this.#index, pointerKey));
    this.faults.push({ kind, key, primaryKey: bytesOfText(dataKey.slice(userDataPrefixBytes)) });
  }
}
