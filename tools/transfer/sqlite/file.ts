/** A SQLite file that is closed before the process exits, because Windows cannot remove an open file. */
import { DatabaseSync, type SQLInputValue, type SQLOutputValue } from 'node:sqlite';
import { pathToFileURL } from 'node:url';

const busyTimeoutMs = 5000;

export type Row = readonly SQLOutputValue[];

export class SqliteFile extends DatabaseSync {
  /** `parameters` is the query of a SQLite URI, such as `?mode=ro`. */
  constructor(path: string, parameters = '') {
    const { host, pathname } = pathToFileURL(path);
    // SQLite takes the server of a UNC path as a part of the path.
    const uri = `file://${host && `//${host}`}${pathname}${parameters}`;
    // The defensive mode would ignore the writer's `journal_mode = off`.
    super(uri, { timeout: busyTimeoutMs, defensive: parameters !== '' });
    // An interrupted command exits at once, and removes its temporary files.
    process.prependListener('exit', this.close);
  }

  /** Yields each row as an array. An integer above 2⁵³ is rounded, where Node.js would throw. */
  *rows(query: string, ...values: readonly SQLInputValue[]): Generator<Row> {
    const rows = this.prepare(query, { returnArrays: true, readBigInts: true }).iterate(...values);
    // A reader may stop after `close`. `for…of` would then reset the query, which throws.
    for (let row = rows.next(); row.done !== true; row = rows.next())
      yield Object.values(row.value).map((it) => (typeof it === 'bigint' ? Number(it) : it));
  }

  /** Abandons an open transaction and any query under way. Idempotent. */
  override readonly close = (): void => {
    process.off('exit', this.close);
    if (this.isOpen) super.close();
  };
}
