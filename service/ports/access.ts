/** Authorization against this node's copy of the replicated catalog, which may lag slightly (U-3). */
import type { DatabaseNumber, MonotonicMs } from '../../base/brand.ts';
import type { Party } from '../../base/fair-share.ts';
import type { KeyPrefixes } from '../access/key-prefixes.ts';

/** The headers that determine a call's access. An empty value means that the header was repeated. */
export type Credentials = {
  readonly authorization: string | undefined;
  readonly database: string | undefined;
  readonly cluster?: string | undefined;
  /** Shared by requests with the same headers, so that it can key a cache. Defaults to the credentials themselves. */
  readonly identity?: object;
};

/**
 * The kind of access that a call needs.
 *
 *   data          a database, by the rules of the gRPC port
 *   http          a database, by the rules of the HTTP port, which always requires a token
 *   httpById      like `http`, but `Credentials.database` is an id
 *   admin         cluster-wide operations
 *   currentAdmin  like `admin`, decided behind a read barrier
 *   status        like `admin`, but a node that knows of no admin token responds even if it cannot identify the caller
 */
export type RequiredAccess = 'data' | 'http' | 'httpById' | 'admin' | 'currentAdmin' | 'status';

/** The database that a call uses, and what it may do there. */
export type Rights = {
  /** The database's number; 0 is the default database. */
  readonly database: DatabaseNumber;
  readonly isReadOnly: boolean;
  /** Absent: the whole database. */
  readonly prefixes?: KeyPrefixes | undefined;
  /** Unix time. Absent: never. */
  readonly expiresMs?: number | undefined;
};

export type Grant = Rights & {
  /** Whose shares and rates the call uses (U-4). Undefined: the backend's. */
  readonly user: string | undefined;
  /** The caller may also administer the cluster. */
  readonly isAdmin?: boolean;
  /**
   * Throws a `KvorumError` once the token has expired, or the token, its signing key or the database was removed. Cheap
   * enough for every message of a stream.
   */
  readonly recheck: () => void;
};

/** What the gRPC port and its handlers need. */
export interface CallGuard {
  /**
   * Returns a promise if this node must verify a signed token or catch up first. Calls with the same identity are
   * granted in order. Throws, or rejects with, a `KvorumError`.
   */
  authorize(
    credentials: Credentials,
    need: RequiredAccess,
    deadline?: MonotonicMs,
  ): Grant | Promise<Grant>;
  /** Like `authorize`, but returns undefined instead of waiting. */
  admit(credentials: Credentials, need: RequiredAccess): Grant | undefined;
  /** Verifies a signed token that is new to this node, so that the methods below know the caller. Never rejects. */
  prepare?(credentials: Credentials): Promise<unknown> | undefined;
  /** Returns true if the port is open or the call has a valid token. This authorizes nothing. */
  isAuthenticated(credentials: Credentials): boolean;
  /** Returns whose share of the node an authenticated call counts against. This authorizes nothing. */
  partyOf?(credentials: Credentials): Party;
  mayAdminister?(credentials: Credentials): boolean;
}

/** What the HTTP port needs. */
export interface AccessControl extends Pick<CallGuard, 'authorize' | 'admit' | 'prepare'> {
  /** Returns the rights of a token that is known to be valid, in its own database. This authorizes nothing. */
  authenticate(credentials: Credentials): Rights | undefined;
  isAdmin(credentials: Credentials): boolean;
  /** Returns a database's id as clients see it: a lowercase UUID. */
  idOf(database: DatabaseNumber): string | undefined;
}
