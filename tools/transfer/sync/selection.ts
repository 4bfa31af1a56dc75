/** What a pass expects the database to hold: the source's items in key order, mapped, and without those that it leaves out. */
import { encodeKey } from '../../../api/model/index.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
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
  async *read(source: Source, cuts: readonly Cut[]): Pages {
    const { mappedPrefixes, expiries, notes, clock, onProgress } = this.#options;
    const keys = new StampedKeys(mappedPrefixes);
    const given = source.readSorted?.(
      cuts.map(({ lastKey, count }) => ({ lastKey: keys.unmap(lastKey), count })),
    );
    const pages = noteUnusedRules(keys.map(given ?? source.read(), notes), expiries, notes);
    const onRead = (entries: number): void => onProgress('sorting', { entries, messages: 0 });
    // A mapped key may move past other strings, such as "007".
    const isSorted = given !== undefined && mappedPrefixes.length === 0;
    for await (const page of isSorted ? pages : sort(pages, clock.wall(), onRead)) {
      const nowMs = clock.wall();
      this.isSourceEmpty &&= page.length === 0;
      yield page.filter((item) => this.#isSelected(item, nowMs));
    }
  }

  #isSelected(item: Item, nowMs: number): boolean {
    if (item.kind === 'message') return true;
    const index = this.#indexes.find(({ key }) => isAtOrUnder(key, item.key));
    if (index === undefined) return (item.expireAtMs ?? Infinity) > nowMs;
    this.#options.notes.add(`the keys under ${index.name} were left out: an index maintains them`);
    return false;
  }
}
