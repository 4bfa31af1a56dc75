/** Databases and tokens. */

/** `admin` allows everything. The others give read-write or read-only access to one database. */
export type TokenKind = 'admin' | 'full' | 'readOnly';

/** Restricts a token that is not an admin token. Needs cluster version 3. */
export type TokenScope = {
  /** Encoded keys. The token reaches only these and the keys under them; with none, the whole database. */
  readonly prefixes: readonly Uint8Array[];
  /** Unix time; 0 for never. */
  readonly expiresMs: number;
};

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
