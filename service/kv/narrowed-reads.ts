/** The state as a narrowed token sees it: each lookup is checked in its own turn, and so against the same indexes (Y-10). */
import { PermissionDeniedError } from '../../api/index.ts';
import type {
  EncodedList,
  EncodedRange,
  KeyRange,
  ListLimit,
  ReadView,
  StoredBlob,
  StoredEntry,
} from '../../storage/index.ts';
import type { KeyPrefixes } from '../access/key-prefixes.ts';
import type { KeyReads, PlannedList } from '../ports/gateway.ts';

export function denyUngranted(): never {
  throw new PermissionDeniedError('the token does not grant this access');
}

export class NarrowedReads implements KeyReads {
  readonly #state: KeyReads;
  readonly #database: number;
  readonly #prefixes: KeyPrefixes;

  constructor(state: KeyReads, database: number, prefixes: KeyPrefixes) {
    this.#state = state;
    this.#database = database;
    this.#prefixes = prefixes;
  }

  get appliedIndex(): KeyReads['appliedIndex'] {
    return this.#state.appliedIndex;
  }

  offsetOf(database: number): number {
    return this.#state.offsetOf(database);
  }

  get(database: number, key: Uint8Array): StoredEntry | undefined {
    this.#prefixesIn(database).requireKeys([key]);
    return this.#state.get(database, key);
  }

  /** The blob's id is sealed; see `ClientData.readBlobPart`. */
  findBlob(database: number, key: Uint8Array): StoredBlob | undefined {
    this.#prefixesIn(database).requireKeys([key]);
    const found = this.#state.findBlob(database, key);
    return found && { ...found, blob: this.#prefixes.cursorIds.seal(found.blob) };
  }

  readBlobChunk(database: number, blob: number, chunk: number): Uint8Array | undefined {
    return this.#state.readBlobChunk(
      database,
      this.#prefixesIn(database).cursorIds.open(blob),
      chunk,
    );
  }

  findList(range: EncodedRange, limit: ListLimit): EncodedList | undefined {
    this.#prefixesIn(range.database).requireList(range);
    return this.#state.findList(range, limit);
  }

  viewFor(lists: readonly PlannedList[]): ReadView {
    for (const list of lists) this.#prefixesIn(list.database).requireList(list);
    const view = this.#state.viewFor(lists, this.#prefixes.user);
    return {
      appliedIndex: view.appliedIndex,
      scan: (range) =>
        lists.some((list) => contains(list, range)) ? view.scan(range) : denyUngranted(),
      get: denyUngranted,
      scanStored: denyUngranted,
      indexesOf: denyUngranted,
      verifyIndex: denyUngranted,
      close: () => view.close(),
    };
  }

  #prefixesIn(database: number): KeyPrefixes {
    return database === this.#database ? this.#prefixes : denyUngranted();
  }
}

function contains(outer: KeyRange, { database, start, end }: KeyRange): boolean {
  return (
    database === outer.database &&
    Buffer.compare(outer.start, start) <= 0 &&
    Buffer.compare(end, outer.end) <= 0
  );
}
