/** Databases and tokens. */

/** `admin` allows everything. The others give read-write or read-only access to one database. */
export type TokenKind = 'admin' | 'full' | 'readOnly';

/**
 * Gives the database `id` the data of the copy, and moves its own into a new database. The copy is dropped, so a repeated
 * command cannot undo the first. Needs cluster version 3.
 */
export type Replacement = {
  /** In the log, empty for the default database, whose id apply does not know. */
  readonly id: string;
  readonly copyId: string;
  /** The id and name of the new database. */
  readonly keptId: string;
  readonly keptName: string;
};
