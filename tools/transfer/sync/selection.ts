/** What a pass expects the database to hold: the source's items in key order, mapped, and without those that it leaves out. */
import { encodeKey } from '../../../api/model/index.ts';
import { isBlobPart } from '../blobs.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { identifyMessages } from '../import/known-messages.ts';
import type { SourceDefinitions } from '../import/source-definitions.ts';
import { StampedKeys } from '../import/stamped-keys.ts';
import { noteUnusedRules } from '../import/writes.ts';
import { isAtOrUnder, listIndexes } from '../indexes.ts';
import type { Cut, Item, Pages, Source } from '../item.ts';
import type { SyncOptions } from './options.ts';
import { sort } from './sorted.ts';

type Index = { readonly name: string; readonly key: Uint8Array };

export class Selection {
  /** Until an item is seen, even an item that is left out. */
  isSourceEmpty = true;
  /** The entries that were left out because their time has passed. */
  expiredCount = 0;
  readonly #options: SyncOptions;
  readonly #indexes: readonly Index[];

  private constructor(options: SyncOptions, indexes: readonly Index[]) {
    this.#options = options;
    this.#indexes = indexes;
  }

  static async open({ kv }: Database, options: SyncOptions): Promise<Selection> {
    const indexes = (await listIndexes(kv)).map(({ name }) => ({ name, key: encodeKey([name]) }));
    const outer = indexes.find(({ key }) => isAtOrUnder(key, options.prefix));
    if (outer === undefined) return new Selection(options, indexes);
    throw new TransferError('ENTRY_REFUSED', `the index ${outer.name} maintains that prefix`);
  }

  /** `cuts` has keys of the database. */
  async *read(source: Source, cuts: readonly Cut[], definitions: SourceDefinitions): Pages {
    const { mappedPrefixes, keepsVersionstamps, expiries, notes, clock, onProgress } =
      this.#options;
    const keys = new StampedKeys({ mappedPrefixes, keepsVersionstamps });
    const given = source.readSorted?.(
      cuts.map(({ lastKey, count }) => ({ lastKey: keys.unmap(lastKey), count })),
    );
    const onRead = (entries: number): void => onProgress('sorting', { entries, messages: 0 });
    // A mapped key may move past other strings, such as "007".
    const isSorted = given !== undefined && mappedPrefixes.length === 0;
    const items = noteUnusedRules(definitions.take(given ?? source.read()), expiries, notes);
    // A refusal must come before the first write. Sorting reads all of the source first.
    const mayRefuse = !keepsVersionstamps || expiries.some(({ field }) => field !== undefined);
    if (isSorted && source.isRepeatable && mayRefuse)
      for await (const _ of keys.map(definitions.take(source.read()), notes));
    const mapped =
      isSorted && !source.isRepeatable
        ? keys.mapOnce(items, notes, onRead)
        : keys.map(items, notes);
    const sorted = isSorted ? mapped : sort(mapped, clock.wall(), onRead);
    for await (const page of identifyMessages(sorted)) {
      const nowMs = clock.wall();
      this.isSourceEmpty &&= page.length === 0;
      yield page.filter((item) => this.#isSelected(item, nowMs));
    }
  }

  #isSelected(item: Item, nowMs: number): boolean {
    if (item.kind === 'message') return true;
    const index = this.#indexes.find(({ key }) => isAtOrUnder(key, item.key));
    if (index === undefined) {
      if ((item.expireAtMs ?? Infinity) > nowMs) return true;
      if (!isBlobPart(item.key)) this.expiredCount += 1;
      return false;
    }
    this.#options.notes.add(`the keys under ${index.name} were left out: an index maintains them`);
    return false;
  }
}
