/** Indexes in an export. Their keys are derived from the exported entries, so the two agree whatever is written meanwhile. */
import { IndexCalls } from '../../client/core/index.ts';
import type { IndexInfo, KvorumClient } from '../../client/core/index.ts';
import { indexKeysOf, type IndexKeysOf } from '../../storage/kv/indexes/index.ts';
import { TransferError } from './errors.ts';
import { asBuffer, describe, isUnder, type Entry, type Notes, type Pages } from './item.ts';
import { Spool } from './spool.ts';

/** A page exceeds this by less than its last entry. */
const pageBytes = 1024 * 1024;

export async function listIndexes(
  kv: Pick<KvorumClient, 'call'>,
  eventual = false,
): Promise<readonly IndexInfo[]> {
  return await new IndexCalls(kv).list({ eventual });
}

export function isAtOrUnder(prefix: Uint8Array, key: Uint8Array): boolean {
  return isUnder(prefix, key) || asBuffer(prefix).equals(key);
}

export function overlaps(index: { readonly prefix: Uint8Array }, prefix: Uint8Array): boolean {
  return isAtOrUnder(prefix, index.prefix) || isUnder(index.prefix, prefix);
}

/** Returns the indexes to export with the entries under `prefix`. Only a ready index has keys. */
export function chooseIndexes(
  all: readonly IndexInfo[],
  { prefix, asKeys }: { readonly prefix: Uint8Array; readonly asKeys: boolean },
  notes: Notes,
): readonly IndexInfo[] {
  return all.filter((index) => {
    const { name, state } = index;
    if (!overlaps(index, prefix)) return false;
    if (state === 'ready' || (state === 'building' && !asKeys)) return true;
    notes.add(`the index ${name} was left out: its state is ${state}`);
    return false;
  });
}

/** Keeps the indexed entries in a file until the last was exported, since no index key may split a blob's parts. */
export class IndexKeys {
  readonly #indexes: readonly (IndexInfo & { readonly keysOf: IndexKeysOf })[];
  readonly #indexed = new Spool<Entry>('the indexed entries');

  constructor(indexes: readonly IndexInfo[]) {
    this.#indexes = indexes.map((index) => ({ ...index, keysOf: indexKeysOf(index) }));
  }

  async add(entries: readonly Entry[]): Promise<void> {
    await this.#indexed.add(
      entries.filter(({ key }) => this.#indexes.some(({ prefix }) => isUnder(prefix, key))),
    );
  }

  async *read(): Pages {
    const page: Entry[] = [];
    let bytes = 0;
    for await (const entries of this.#indexed.read()) {
      for (const entry of entries) {
        for (const key of this.#keysOf(entry)) {
          page.push({ ...entry, key });
          bytes += key.length + entry.value.bytes.length;
          if (bytes < pageBytes) continue;
          bytes = 0;
          yield page.splice(0);
        }
      }
    }
    if (page.length > 0) yield page;
  }

  async close(): Promise<void> {
    await this.#indexed.close();
  }

  *#keysOf(entry: Entry): Generator<Uint8Array> {
    for (const { name, keysOf } of this.#indexes) {
      const keys = keysOf(entry.key, entry.value);
      if (typeof keys === 'string') {
        throw new TransferError(
          'SOURCE_CHANGED',
          `${describe(entry)} does not fit the index ${name}, which may have been dropped meanwhile: ${keys}`,
        );
      }
      yield* keys;
    }
  }
}
