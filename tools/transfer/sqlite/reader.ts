/** Reads the SQLite file of Deno's local KV and of denokv, as one snapshot and without changing it. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import type { SQLInputValue } from 'node:sqlite';
import { setImmediate } from 'node:timers/promises';
import { isCount } from '../../../base/brand.ts';
import { viewAt } from '../../../base/bytes.ts';
import { briefReasonOf } from '../../../base/errors.ts';
import { definitionFromJson } from '../definitions.ts';
import { invalidSource, TransferError } from '../errors.ts';
import { describe, encodings, rangeOf } from '../item.ts';
import type { Definition, Entry, Item, Message, Notes, SourcePages, Position } from '../item.ts';
import { SqliteFile, type Row } from './file.ts';
import { checkReplica } from './replica.ts';
import { definitions, namedQueues, orderedQueues, schemaVersion } from './schema.ts';
import { versionstampBytes } from '../../../api/model/index.ts';

/** At most 17 MB. */
const fetchedEntries = 250;
const pageItemsMax = 500;
const pageBytesMax = 1024 * 1024;
const notBlobs = 'a key or value in the table kv is not a blob';

export class SqliteReader {
  readonly #path: string;
  readonly #database: SqliteFile;
  readonly #tables: ReadonlySet<unknown>;
  readonly #version: number;
  /** Set if the file is read without locks. */
  readonly #modified: string | undefined;
  #readCount = 0;
  #total: number | undefined;

  /** Throws `TransferError`. */
  constructor(path: string, notes: Notes) {
    let database: SqliteFile | undefined;
    try {
      this.#path = realpathSync(path);
      // Without a log, no program has the file open. Locking it would create a log and leave that behind.
      const hasLog = ['-wal', '-journal'].some((suffix) => existsSync(this.#path + suffix));
      this.#modified = hasLog ? undefined : this.#modification();
      database = new SqliteFile(this.#path, `?mode=ro${hasLog ? '' : '&immutable=1'}`);
      this.#database = database;
      database.exec('begin');
      const tables = database.rows(
        `select name from sqlite_master where type in ('table', 'view')`,
      );
      this.#tables = new Set(Array.from(tables, ([name]) => name));
      if (!this.#tables.has('kv') || !this.#tables.has('migration_state')) {
        throw invalidSource(
          'it is a SQLite file, but has no tables of Deno KV; if it is a copy, copy its -wal file too',
        );
      }
      const first = (query: string): unknown => [...this.#database.rows(query)][0]?.[0];
      // The entries are joined as text, which SQLite would convert.
      if (first('pragma encoding') !== 'UTF-8') throw invalidSource('its encoding is not UTF-8');
      this.#version = Number(first('select version from migration_state where k = 0'));
      checkReplica(this.#tables, first, notes);
      if (!(this.#version <= schemaVersion)) {
        throw invalidSource(
          `its schema has version ${this.#version}, and Kvorum knows versions up to ${schemaVersion}`,
        );
      }
    } catch (error) {
      database?.close();
      throw explain(error);
    }
  }

  /** May be called again, and then yields the same. */
  async *read(prefix: Uint8Array): SourcePages {
    this.#readCount = 0;
    try {
      for (const page of this.#pages(prefix)) {
        this.#requireUnchanged();
        this.#readCount += page.length;
        yield page;
        // SQLite blocks, and responses and signals are waiting.
        await setImmediate();
      }
    } catch (error) {
      this.#requireUnchanged();
      throw explain(error);
    }
  }

  /** Counts entries and messages. The first call scans the file, so a short import should make none. */
  position(prefix: Uint8Array): Position {
    const count = (from: string, bounds: readonly Buffer[] = []): number =>
      Number([...this.#database.rows(`select count(*) from ${from}`, ...bounds)][0]?.[0]);
    try {
      this.#total ??= ['queue_running', 'queue', namedQueues, orderedQueues]
        .filter((table) => this.#tables.has(table))
        .reduce(
          (sum, table) => sum + count(table),
          prefix.length === 0 ? count('kv') : count('kv where k > ? and k < ?', rangeOf(prefix)),
        );
    } catch (error) {
      throw explain(error);
    }
    return { done: this.#readCount, total: this.#total };
  }

  close(): void {
    this.#database.close();
  }

  *#pages(prefix: Uint8Array): Generator<readonly (Item | Definition)[]> {
    if (this.#tables.has(definitions)) {
      const query = `select cast(json as text) from ${definitions} order by rowid`;
      for (const row of this.#database.rows(query)) yield [toDefinition(row)];
    }
    yield* this.#entries(prefix);
    let page: Message[] = [];
    let bytes = 0;
    for (const message of this.#messages()) {
      page.push(message);
      bytes += message.payload.length;
      if (page.length < pageItemsMax && bytes < pageBytesMax) continue;
      yield page;
      [page, bytes] = [[], 0];
    }
    yield page;
  }

  *#messages(): Generator<Message> {
    const fields = 'data, cast(backoff_schedule as text), cast(keys_if_undelivered as text)';
    const queues = {
      // A message whose handler had not finished is due again.
      queue_running: `select '', 0, ${fields} from queue_running order by deadline, id`,
      queue: `select '', ts, ${fields} from queue order by ts, id`,
      [namedQueues]: `select topic, ts, ${fields} from ${namedQueues} order by rowid`,
      [orderedQueues]: `select topic, ts, ${fields}, ordering_key from ${orderedQueues} order by rowid`,
    };
    for (const [table, query] of Object.entries(queues)) {
      if (this.#tables.has(table))
        for (const row of this.#database.rows(query)) yield toMessage(row);
    }
  }

  /** Fetches many entries as one row, because a buffer from Node.js costs more than importing an entry. */
  *#entries(prefix: Uint8Array): Generator<readonly Entry[]> {
    const expiry = this.#version < schemaVersion ? '-1' : 'expiration_ms';
    const stamped = [
      ...this.#database.rows(`select 1 from pragma_table_info('kv') where name = 'version'`),
    ];
    const query = `
      select
        cast(group_concat(k || v, '') as blob),
        max(k),
        group_concat(printf('%016x0000', ${stamped.length > 0 ? 'version' : '0'}), ''),
        json_group_array(length(k)),
        json_group_array(length(v)),
        json_group_array(v_encoding),
        json_group_array(${expiry})
      from (select * from kv where k > ? and k < ? order by k limit ${fetchedEntries})`;
    const [start, end] = rangeOf(prefix);
    // A number sorts before any text or blob, so that malformed keys show up too.
    let after: SQLInputValue = prefix.length === 0 ? -Number.MAX_VALUE : start;
    for (;;) {
      const [row = []]: readonly Row[] = [...this.#database.rows(query, after, end)];
      const [bytes, last = null, stamps, ...columns]: Row = row;
      if (!(bytes instanceof Uint8Array)) return;
      yield toEntries(columns.map(parseList), bytes, Buffer.from(String(stamps), 'hex'));
      after = last;
    }
  }

  #modification(): string {
    const stats = statSync(this.#path, { bigint: true, throwIfNoEntry: false });
    return `${stats?.mtimeNs} ${stats?.size}`;
  }

  #requireUnchanged(): void {
    if (this.#modified === undefined || this.#modified === this.#modification()) return;
    throw new TransferError(
      'SOURCE_CHANGED',
      'a program opened and changed it while it was being read',
    );
  }
}

/** `bytes` has each key and its value. */
function toEntries(
  columns: readonly (readonly unknown[] | undefined)[],
  bytes: Uint8Array,
  stamps: Uint8Array,
): readonly Entry[] {
  const [keyLengths = [], valueLengths = [], numbers = [], expiries = []] = columns;
  const { buffer, byteOffset } = bytes;
  let at = 0;
  const take = (length: unknown): Uint8Array => {
    const start = at;
    at += Number(length);
    if (at > bytes.length) throw invalidSource(notBlobs);
    return viewAt(buffer, byteOffset + start, at - start);
  };
  const entries = keyLengths.map((keyBytes, row): Entry => {
    const key = take(keyBytes);
    const encoding = encodings[Number(numbers[row])];
    const expiry = expiries[row];
    if (encoding === undefined || typeof expiry !== 'number') {
      throw invalidSource(`${describe({ key })} has an unknown encoding or a malformed expiry`);
    }
    const expireAtMs = expiry < 0 ? undefined : Math.min(expiry, Number.MAX_SAFE_INTEGER);
    const value = { encoding, bytes: take(valueLengths[row]) };
    const versionstamp = viewAt(
      stamps.buffer,
      stamps.byteOffset + row * versionstampBytes,
      versionstampBytes,
    );
    return { kind: 'entry', key, value, versionstamp, expireAtMs };
  });
  if (at !== bytes.length) throw invalidSource(notBlobs);
  return entries;
}

function toDefinition([json]: Row): Definition {
  try {
    return definitionFromJson(JSON.parse(String(json)));
  } catch (error) {
    throw invalidSource(`a row of ${definitions} is malformed: ${briefReasonOf(error)}`);
  }
}

function toMessage([topic, dueMs, payload, schedule, keys, ordering]: Row): Message {
  const backoffMs = parseList(schedule);
  const keyBytes = parseList(keys);
  const isValid =
    typeof topic === 'string' &&
    typeof dueMs === 'number' &&
    payload instanceof Uint8Array &&
    (ordering === undefined || ordering instanceof Uint8Array) &&
    areCounts(backoffMs) &&
    keyBytes?.every(areCounts) === true;
  if (!isValid) throw invalidSource('a queued message is malformed');
  const keysIfUndelivered = keyBytes.map((bytes) => Uint8Array.from(bytes));
  const orderingKey = ordering && Buffer.from(ordering).toString();
  return { kind: 'message', topic, payload, dueMs, backoffMs, keysIfUndelivered, orderingKey };
}

function parseList(json: unknown): readonly unknown[] | undefined {
  try {
    const list: unknown = JSON.parse(String(json)) ?? [];
    return Array.isArray(list) ? list : undefined;
  } catch {
    return undefined;
  }
}

function areCounts(list: unknown): list is readonly number[] {
  return Array.isArray(list) && list.every((each) => typeof each === 'number' && isCount(each));
}

function explain(error: unknown): TransferError {
  return error instanceof TransferError
    ? error
    : invalidSource(`SQLite cannot read it: ${briefReasonOf(error)}`);
}
