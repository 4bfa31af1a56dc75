/**
 *   POST   /api/session   LoginRequest -> LoginResponse, and a cookie
 *   GET    /api/session   -> SessionInfo
 *   DELETE /api/session   signs out
 *
 * Every request but the login needs the cookie and `key`: in the header `Kvorum-Console-Key`, or, for a GET that cannot
 * have headers (EventSource, a download), in the query parameter `session`.
 */

export type LoginRequest = { readonly secret: string };

export type LoginResponse = {
  /** Belongs in `localStorage`, which unlike a cookie is private to one port. */
  readonly key: string;
};

export type SessionInfo = {
  readonly version: string;
  readonly target: Target;
  /** The database of a request that names none. Null: that of the token, or else the default database. */
  readonly database: string | null;
  readonly capabilities: Capabilities;
};

export type Target =
  | { readonly kind: 'cluster'; readonly endpoints: readonly string[] }
  | { readonly kind: 'embedded'; readonly directory: string };

/** What the target offers to the token. Until a node has responded, the token counts as an admin's. */
export type Capabilities = {
  readonly cluster: boolean;
  /** Databases and tokens. */
  readonly catalog: boolean;
  /** Signing keys and issuers, which the token of a database manages too. */
  readonly users: boolean;
  readonly backups: boolean;
  /** The load and the faults of `kvorum up`. */
  readonly controls: boolean;
};
