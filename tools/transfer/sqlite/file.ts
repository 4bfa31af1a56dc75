/**
 * A SQLite file that `close` really closes. libsql keeps a connection open until its statements are garbage, and Windows
 * cannot remove or rename an open file. So the file is attached to a connection in memory, and detached at the end.
 */
import { pathToFileURL } from 'node:url';
import Sqlite from 'libsql';

/** The file's schema. A statement that creates something must name it; others find its tables by themselves. */
export const attached = 'file';

const busyTimeoutMs = 5000;

/** libsql's declarations lack this method. */
type Database = Sqlite.Database & { interrupt?(): void };

export class SqliteFile {
  readonly #database: Database = new Sqlite(':memory:');
  /** A query that has not ended would prevent the detachment. */
  readonly #running = new Set<Iterator<unknown>>();

  /** `parameters` is the query of a SQLite URI, such as `?mode=ro`. */
  constructor(path: string, parameters = '') {
    const { host, pathname } = pathToFileURL(path);
    // SQLite takes the server of a UNC path as a part of the path.
    const uri = `file://${host && `//${host}`}${pathname}${parameters}`;
    try {
      this.exec(`pragma busy_timeout = ${busyTimeoutMs}`);
      this.prepare(`attach ? as ${attached}`).run([uri]);
    } catch (error) {
      this.#database.close();
      throw error;
    }
    // An interrupted command exits at once, and removes its temporary files.
    process.prependListener('exit', this.close);
  }

  exec(statements: string): void {
    this.#database.exec(statements);
  }

  /** For statements that run to their end in one call. */
  prepare(statement: string): Sqlite.Statement {
    return this.#database.prepare(statement);
  }

  *rows(query: string): Generator<readonly unknown[]> {
    const rows = this.prepare(query).raw().iterate([]);
    this.#running.add(rows);
    for (const row of rows) if (Array.isArray(row)) yield row;
    this.#running.delete(rows);
  }

  /** Abandons an open transaction. Idempotent. */
  readonly close = (): void => {
    if (!this.#database.open) return;
    process.off('exit', this.close);
    try {
      for (const rows of this.#running) this.#end(rows);
      if (this.#database.inTransaction) this.exec('rollback');
      this.exec(`detach ${attached}`);
    } catch {
      // Only after a failure of the file, whose own error says more.
    } finally {
      this.#database.close();
    }
  };

  /** libsql cannot reset a query, but an interrupted one fails at its next step. */
  #end(rows: Iterator<unknown>): void {
    this.#database.interrupt?.();
    try {
      while (rows.next().done !== true);
    } catch {
      // The query has ended.
    }
  }
}
