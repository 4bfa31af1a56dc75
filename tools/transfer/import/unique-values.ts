/**
 * Checks entries against unique indexes before they are written. The index keys wait in a temporary SQLite database, which
 * keeps `cacheKiB` in memory, and which the system removes even if the process is killed.
 */
import type { DatabaseSync, SQLTagStore } from 'node:sqlite';
import { serialize } from 'node:v8';
import { limits } from '../../../api/index.ts';
import { decodeKey, encodeKey, type IndexDefinition } from '../../../api/model/index.ts';
import { keyToJson } from '../../../api/tagged-json/index.ts';
import { briefReasonOf } from '../../../base/errors.ts';
import { KvorumCallError } from '../../../client/core/index.ts';
import { indexKeysOf, type IndexKeysOf } from '../../../storage/kv/indexes/index.ts';
import { listEntries, type Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { describe, isUnder, shorten, type Entry, type Notes } from '../item.ts';
import { hasNoKey, readKeys } from './existing.ts';
import { commitsOf, toBytes, type Step, type Write } from './unique-order.ts';
import { refused } from './writes.ts';

const cacheKiB = 32 * 1024;

/**
 * An entry of the database has a negative id. A claim is an entry's key in the index number `position`. An entry waits for
 * the holder of a value that it claims. unique-order.ts uses `state` and `parent`.
 */
const schema = `
  pragma journal_mode = off;
  pragma cache_size = -${cacheKiB};
  begin;
  create table entries (
    id integer primary key, key blob not null unique, line integer, write blob, state text, parent integer
  );
  create table claims (indexKey blob not null, position integer not null, id integer not null);
  create table waits (id integer, holder integer, primary key (id, holder)) without rowid;
  create view live as select indexKey, position, id from claims join entries using (id);
`;

/** An index without a state is yet to be created. */
export type UniqueIndex = IndexDefinition & { readonly state?: string };

type Index = UniqueIndex & { readonly keysOf: IndexKeysOf };
type Named = { readonly key: Uint8Array; readonly line?: number; readonly isInTarget: boolean };
type Claim = { readonly indexKey: Uint8Array; readonly position: number; readonly id: number };

/** True for an entry of the database that will be deleted, unless it is replaced. */
type IsDeleted = (key: Uint8Array) => boolean;
type CheckOptions = {
  readonly notes?: Notes | undefined;
  readonly isDeleted?: IsDeleted;
};

/** Returns the unique indexes that the database maintains, and those that the source adds. */
export function findUnique(
  existing: readonly UniqueIndex[],
  added: readonly UniqueIndex[] = [],
): readonly UniqueIndex[] {
  const kept = existing.filter(({ state }) => state !== 'failed');
  const others = added.filter((index) => kept.every(({ name }) => name !== index.name));
  return [...kept, ...others].filter(({ unique }) => unique);
}

export class UniqueValues<T extends Write = Write> {
  readonly indexes: readonly Index[];
  /** Some key was added twice. */
  #hasRepeats = false;
  readonly #database: Database;
  readonly #keepsLast: boolean;
  #file: { readonly sqlite: DatabaseSync; readonly sql: SQLTagStore } | undefined;
  /** The first value that cannot be in an index. */
  #refusal: TransferError | undefined;
  #heldId = 0;

  /** `keepsLast` decides between two entries of one key. The caller must `close` the result. */
  constructor(database: Database, indexes: readonly UniqueIndex[], { keepsLast = false } = {}) {
    this.#database = database;
    this.indexes = indexes.map((index) => ({ ...index, keysOf: indexKeysOf(index) }));
    this.#keepsLast = keepsLast;
  }

  /** False if the source has added or withdrawn an index since the first entry. */
  isFor(indexes: readonly UniqueIndex[]): boolean {
    const own = this.indexes;
    return own.length === indexes.length && own.every(({ name }, at) => name === indexes[at]?.name);
  }

  covers(key: Uint8Array): boolean {
    return this.indexes.some(({ prefix }) => isUnder(prefix, key));
  }

  /** Adds an entry that will replace any entry of its key. `id` must ascend from 0. `commits` needs the `write`. */
  add(id: number, entry: Pick<Entry, 'key' | 'value' | 'line'>, write?: T): void {
    const { key, line = null } = entry;
    try {
      const sql = this.#sql;
      const bytes = write === undefined ? null : serialize(write);
      const insert = (): boolean =>
        sql.run`insert or ignore into entries (id, key, line, write) values (${id}, ${key}, ${line}, ${bytes})`
          .changes > 0;
      if (!insert()) {
        if (!this.#keepsLast) return;
        this.#hasRepeats = true;
        void sql.run`delete from entries where key = ${key}`;
        insert();
      }
      for (const [position, index] of this.indexes.entries())
        this.#claim(id, entry, index, position);
    } catch (error) {
      throw explain(error);
    }
  }

  /** Rejects with `TransferError` if an index would refuse the state in which all entries are written. */
  async check({ notes, isDeleted = () => false }: CheckOptions = {}): Promise<void> {
    try {
      for (const [position, index] of this.indexes.entries())
        if (index.state !== 'ready') await this.#addHeld(index, position, isDeleted);
      if (this.#file === undefined) return;
      if (this.#refusal !== undefined) throw this.#refusal;
      this.#requireDistinct();
      for (const [position, index] of this.indexes.entries()) {
        if (index.state !== 'ready') continue;
        await this.#findHolders(index, position, isDeleted).catch((error: unknown) => {
          // A token for some prefixes may write entries whose index it cannot read.
          if (!(error instanceof KvorumCallError) || error.code !== 'PERMISSION_DENIED')
            throw error;
          notes?.add(
            `the token may not read the index ${index.name}, so the source was not checked against that index's entries`,
          );
        });
      }
    } catch (error) {
      throw explain(error);
    }
  }

  /** After `check`, yields commits that the indexes accept. They write `all` entries, or those that exchange values. */
  *commits({ all }: { readonly all: boolean }): Generator<readonly Step<T>[]> {
    try {
      if (this.#file !== undefined) yield* commitsOf<T>(this.#file.sql, { all });
    } catch (error) {
      throw explain(error);
    }
  }

  /** True if a later entry has this key. */
  isSuperseded(id: number, key: Uint8Array): boolean {
    return this.#hasRepeats && (this.#idOf(key) ?? id) > id;
  }

  close(): void {
    this.#file?.sqlite.close();
    this.#file = undefined;
  }

  get #sql(): SQLTagStore {
    if (this.#file === undefined) {
      const sqlite = new (process.getBuiltinModule('node:sqlite').DatabaseSync)('');
      sqlite.exec(schema);
      this.#file = { sqlite, sql: sqlite.createTagStore() };
    }
    return this.#file.sql;
  }

  #claim(id: number, entry: Pick<Entry, 'key' | 'value'>, index: Index, position: number): void {
    const keys = index.keysOf(entry.key, entry.value);
    if (typeof keys !== 'string') {
      for (const key of keys)
        void this.#sql.run`insert into claims values (${key}, ${position}, ${id})`;
      return;
    }
    const reason = `cannot be in the index ${shorten(index.name)}: ${keys}`;
    this.#refusal ??=
      id < 0
        ? refusedIndex(index, `${describe(entry)} in the database ${reason}`)
        : refused(entry, `its value ${reason}`);
  }

  #idOf(key: Uint8Array): number | undefined {
    const row = this.#sql.get`select id from entries where key = ${key}`;
    return row && Number(row['id']);
  }

  /** An index that is not ready cannot be read, so its keys are derived from the entries that stay. */
  async #addHeld(index: Index, position: number, isDeleted: IsDeleted): Promise<void> {
    for await (const page of listEntries(this.#database, index.prefix)) {
      for (const entry of page) {
        if (isDeleted(entry.key)) continue;
        const id = this.#idOf(entry.key) ?? (this.#heldId -= 1);
        if (id >= 0) continue;
        void this.#sql.run`insert or ignore into entries (id, key) values (${id}, ${entry.key})`;
        this.#claim(id, entry, index, position);
      }
    }
  }

  #requireDistinct(): void {
    const sql = this.#sql;
    const repeated = sql.get`
      select indexKey, position, min(id) as id, sum(count(*) - 1) over () as count from live
      group by indexKey having count(*) > 1 order by max(id) limit 1`;
    if (repeated === undefined) return;
    const first = toClaim(repeated);
    const second = sql.get`
      select min(id) as id from live where indexKey = ${first.indexKey} and id > ${first.id}`;
    const claim = { ...first, id: Number(second?.['id']) };
    throw this.#duplicate(claim, this.#named(first.id), Number(repeated['count']));
  }

  async #findHolders({ name }: Index, position: number, isDeleted: IsDeleted): Promise<void> {
    const [sql, { kv }] = [this.#sql, this.#database];
    if (await hasNoKey(kv, { prefix: encodeKey([name]) })) return;
    const rows = sql.iterate`select indexKey, position, id from live where position = ${position}`;
    const claims: Claim[] = [];
    const lookUp = async (): Promise<void> => {
      const page = claims.splice(0);
      const keys = page.map(({ indexKey }) => indexKey);
      const found = await readKeys(kv, keys, { withPrimaryKey: true });
      for (const [at, claim] of page.entries()) {
        const key = found[at]?.primaryKey;
        if (key === undefined || isDeleted(key)) continue;
        const holder = this.#idOf(key) ?? -1;
        if (holder < 0) throw this.#duplicate(claim, { key, isInTarget: true });
        if (holder !== claim.id)
          void sql.run`insert or ignore into waits values (${claim.id}, ${holder})`;
      }
    };
    for (const row of rows) if (claims.push(toClaim(row)) === limits.getKeysMax) await lookUp();
    if (claims.length > 0) await lookUp();
  }

  #named(id: number): Named {
    const { key, line } = this.#sql.get`select key, line from entries where id = ${id}` ?? {};
    return { key: toBytes(key), isInTarget: id < 0, ...(typeof line === 'number' && { line }) };
  }

  #duplicate({ indexKey, position, id }: Claim, other: Named, count = 1): TransferError {
    const { name = '', leadingParts = 0 } = this.indexes[position] ?? {};
    const [entry, value] = [this.#named(id), describeValue(indexKey, leadingParts)];
    const line = other.line === undefined ? '' : ` on line ${other.line}`;
    const holder = describe({ key: other.key }) + (other.isInTarget ? ' in the database' : line);
    const total = count > 1 ? `; duplicates in all: ${count}` : '';
    if (entry.isInTarget)
      return refusedIndex({ name }, `${describe(entry)} and ${holder} both have ${value}${total}`);
    return refused(
      entry,
      `it has ${value} in the unique index ${shorten(name)}, and so has ${holder}${total}`,
    );
  }
}

function describeValue(indexKey: Uint8Array, leadingParts: number): string {
  const decoded = decodeKey(indexKey);
  const parts = decoded.kind === 'key' ? keyToJson(decoded.parts.slice(1 + leadingParts)) : [];
  if (parts.length > 1) return `the values ${shorten(JSON.stringify(parts))}`;
  return parts[0] === '' ? 'the empty text ""' : `the value ${shorten(JSON.stringify(parts[0]))}`;
}

function refusedIndex({ name }: { readonly name: string }, reason: string): TransferError {
  return new TransferError(
    'ENTRY_REFUSED',
    `the index ${shorten(name)} cannot be built: ${reason}`,
  );
}

function toClaim({ indexKey, position, id }: Record<string, unknown>): Claim {
  return { indexKey: toBytes(indexKey), position: Number(position), id: Number(id) };
}

function explain(error: unknown): unknown {
  if (!(error instanceof Error && 'code' in error && error.code === 'ERR_SQLITE_ERROR'))
    return error;
  return new TransferError(
    'INVALID_TARGET',
    `the keys of the unique indexes can't be kept in a temporary file: ${briefReasonOf(error)}; set TMPDIR to another directory`,
  );
}
