/** Authentication against this node's copy of the replicated catalog, which may lag slightly. */
import type { KeyPrefixes } from '../admin/key-prefixes.ts';

/** The access that a token grants. */
export type Access = {
  /** The database's number; 0 is the default database. */
  readonly database: number;
  /** The database's id as clients see it: a lowercase UUID. */
  readonly databaseId: string;
  readonly isReadOnly: boolean;
  /** Absent: the whole database. */
  readonly prefixes?: KeyPrefixes | undefined;
  /** Unix time. Absent: never. */
  readonly expiresMs?: number | undefined;
};

/** A database as a request names it. */
export type DatabaseChoice = { readonly name: string } | { readonly id: string };

export interface AccessControl {
  /**
   * Returns undefined if the token is unknown, expired or revoked, or if a node that has just started cannot decide yet. Takes
   * the same time for every wrong token. See `isRefusalFinal` for `hasCaughtUp`.
   */
  authenticate(token: string, hasCaughtUp?: boolean): Access | undefined;
  /**
   * For a token that `authenticate` rejects: returns false if the token may exist in entries that this node has not
   * applied. `hasCaughtUp` means that the node has passed a read barrier since the request arrived.
   */
  isRefusalFinal(token: string, hasCaughtUp?: boolean): boolean;
  /**
   * For a token that `authenticate` accepts: returns its access to a database, which must be its own unless it is an
   * admin token. `denied` does not reveal whether the database exists. Undefined: this node must catch up first.
   */
  choose(
    token: string,
    database: DatabaseChoice,
    hasCaughtUp?: boolean,
  ): Access | 'denied' | undefined;
  /** For a token that `authenticate` accepts: returns true if it opens every database. */
  isAdmin(token: string): boolean;
  /** For a token that `authenticate` rejects. False again once the catalog has removed the token. */
  hasExpired?(token: string): boolean;
  /** True if this node's state is at most `catalogAgeMsMax` old. */
  readonly isCurrent: boolean;
  /** Changes identity whenever the access granted by any token may have changed, except by expiry. */
  readonly epoch: object;
}
