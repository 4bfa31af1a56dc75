/**
 * Authenticates and authorizes calls against this node's catalog, which stores only the SHA-256 of each token.
 * Decisions are cached per header block and per token until the catalog changes: the fast path costs one lookup, and a
 * revoked token fails as soon as this node applies the revocation. A cached decision ends with its token's expiry.
 *
 * The gRPC port is open until the cluster has an admin token, unless the node was started with one. A node that has
 * just joined cannot know whether one exists, and any node but the leaseholder may lag behind a new token or database.
 * Such a node returns "undecided", because clients treat a rejection as final. Errors never contain a token.
 */
import { createHash, timingSafeEqual } from 'node:crypto';
import { asClusterId, type ClusterId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { defaultDatabaseName, type CatalogReads, type Token } from '../../storage/index.ts';
import { defaultDatabaseId } from '../../api/model/index.ts';
import type { Access, AccessControl, DatabaseChoice } from '../ports/access.ts';
import { notJoined } from '../groups/routing.ts';
import { KeyPrefixes, type IndexLookup } from './key-prefixes.ts';
import {
  DatabaseNotFoundError,
  NoLeaderError,
  PermissionDeniedError,
  UnauthenticatedError,
  WrongClusterError,
  catalogAgeMsMax,
} from '../../api/index.ts';

/** The headers that determine a call's access. An empty value means that the header was repeated. */
type CallHead = {
  readonly authorization: string | undefined;
  readonly database: string | undefined;
  readonly cluster?: string | undefined;
};

/** The database that a KV call uses, and what it may do there. */
export type CallAccess = Omit<Access, 'databaseId'>;

/** Read and write access to the default database. */
export const defaultAccess: CallAccess = { database: 0, isReadOnly: false };

/**
 * The kind of access that a call needs.
 *
 *   data     the KV service
 *   stream   like `data`, for a call that was already admitted: a token or database that is missing now was removed
 *   admin    cluster-wide operations
 *   status   like `admin`, but a node that knows of no admin token responds even if it cannot identify the caller
 */
export type RequiredAccess = 'data' | 'stream' | 'admin' | 'status';

/** Authorizes gRPC calls. */
export interface CallGuard {
  /**
   * Returns undefined if this node must catch up before it can decide. That never happens with `hasCaughtUp`, which
   * means that it passed a read barrier after the call arrived. Throws `UnauthenticatedError`, `PermissionDeniedError`
   * or `DatabaseNotFoundError`.
   */
  admit(head: CallHead, need: RequiredAccess, hasCaughtUp?: boolean): CallAccess | undefined;
  /** Returns true if the port is open or the call has a valid token. This authorizes nothing; `admit` does. */
  isAuthenticated(head: CallHead): boolean;
  /** Returns the database whose share of the node an authenticated call counts against. This authorizes nothing. */
  databaseOf?(head: CallHead): number;
}

export type CatalogAccessDeps = {
  readonly clusterId: ClusterId;
  readonly catalog: () => CatalogReads;
  /** See `Routing`. Absent: the cluster has one group. */
  readonly groups?: {
    readonly publicClusterId: string;
    readonly lacksDirectory: boolean;
    readonly fenceReason?: string | undefined;
  };
  /** False if the node started without a state and must receive one. */
  readonly hasState: boolean;
  /** See `Gateway.ageMs`. */
  readonly ageMs: () => number | undefined;
  /** Returns true if the node has applied every committed entry; see `Gateway.tryLeaseRead`. */
  readonly hasLease: () => boolean;
  /** Returns true if the node knows a leader or has just started, so that catching up is worth the wait. */
  readonly expectsLeader?: () => boolean;
  /** The node has an admin token file: it requires a token whatever the catalog holds. */
  readonly isAlwaysClosed?: boolean;
  /** Returns true for the SHA-256 of a token from this node's token files that is still being created. */
  readonly isCreating?: (hash: string) => boolean;
  /** Absent: tokens with prefixes or an expiry are not valid. `now` is log time. */
  readonly scopes?: {
    readonly clock: Pick<Clock, 'wall'>;
    readonly state: () => IndexLookup & { readonly now: number };
  };
};

const cachedTokensMax = 100_000;

type Decision = {
  readonly catalog: CatalogReads;
  readonly version: number;
  readonly access: CallAccess;
};

export class CatalogAccess implements AccessControl, CallGuard {
  readonly #deps: CatalogAccessDeps;
  /** Clients that came while this group stood alone still use it. */
  readonly #ownDefaultId: string;
  #public: { readonly clusterId: string; readonly defaultId: string };
  readonly #decisionCache = new WeakMap<CallHead, Decision>();
  /** The valid tokens presented since the catalog last changed. Some may have expired. */
  readonly #tokenCache = new Map<string, Access>();
  readonly #accessByToken = new WeakMap<Token, CallAccess>();
  #tokenCacheEpoch: Pick<Decision, 'catalog' | 'version'> | undefined = undefined;
  #hasState: boolean;
  /** The node has caught up with the cluster at least once since it started. */
  #hasCaughtUpOnce = false;

  constructor(deps: CatalogAccessDeps) {
    this.#deps = deps;
    this.#hasState = deps.hasState;
    this.#ownDefaultId = defaultDatabaseId(deps.clusterId, createHash);
    this.#public = { clusterId: deps.clusterId, defaultId: this.#ownDefaultId };
  }

  get defaultId(): string {
    this.#enterEpoch();
    return this.#public.defaultId;
  }

  /** Such a node knows no token or database to be wrong, however current it is. */
  get #lacksDirectory(): boolean {
    return this.#deps.groups?.lacksDirectory === true;
  }

  get isCurrent(): boolean {
    return (this.#deps.ageMs() ?? Infinity) <= catalogAgeMsMax;
  }

  /** True if the gRPC port requires a token. */
  get isClosed(): boolean {
    return this.#deps.isAlwaysClosed === true || this.#deps.catalog().hasAdminToken;
  }

  /** True if the gRPC port serves callers without a token. Neither this nor `isClosed` holds before the node has a state. */
  get isOpen(): boolean {
    this.#hasState ||= this.isCurrent;
    return this.#hasState && !this.isClosed;
  }

  get epoch(): object {
    return this.#enterEpoch();
  }

  /** Clears the token cache if the catalog or the cluster's id has changed. */
  #enterEpoch(): object {
    const clusterId = this.#deps.groups?.publicClusterId ?? this.#deps.clusterId;
    if (clusterId !== this.#public.clusterId) {
      this.#public = {
        clusterId,
        defaultId: defaultDatabaseId(asClusterId(clusterId), createHash),
      };
      this.#tokenCacheEpoch = undefined;
    }
    const catalog = this.#deps.catalog();
    const { version } = catalog;
    if (this.#tokenCacheEpoch?.catalog !== catalog || this.#tokenCacheEpoch.version !== version) {
      this.#tokenCache.clear();
      this.#tokenCacheEpoch = { catalog, version };
    }
    return this.#tokenCacheEpoch;
  }

  /**
   * A node that restarts or is rebuilt replays old states, in which a revoked token is valid again. It trusts such a
   * state only if it finds no leader, so that it can still serve eventual reads.
   */
  #isReplaying(hasCaughtUp: boolean): boolean {
    if (this.#hasCaughtUpOnce) return false;
    const { ageMs, hasLease, hasState, expectsLeader } = this.#deps;
    this.#hasCaughtUpOnce = hasCaughtUp || ageMs() !== undefined || hasLease();
    return !this.#hasCaughtUpOnce && (!hasState || expectsLeader?.() === true);
  }

  authenticate(token: string, hasCaughtUp = false): Access | undefined {
    return this.#isReplaying(hasCaughtUp) ? undefined : this.#lookUp(token);
  }

  #lookUp(token: string): Access | undefined {
    this.#enterEpoch();
    // V8 hashes map keys with a secret seed, so the lookup time does not reveal how close a guess is.
    const known = this.#tokenCache.get(token);
    if (known !== undefined && !this.#isExpired(known)) return known;
    const access = this.#resolveToken(token);
    if (access === undefined || this.#isExpired(access)) return undefined;
    if (this.#tokenCache.size >= cachedTokensMax) this.#tokenCache.clear();
    this.#tokenCache.set(token, access);
    return access;
  }

  /** Goes by the later of this node's clock and log time, so that a slow clock revives no token. */
  #isExpired({ expiresMs }: CallAccess): boolean {
    if (expiresMs === undefined) return false;
    const { scopes } = this.#deps;
    return scopes === undefined || Math.max(scopes.clock.wall(), scopes.state().now) >= expiresMs;
  }

  hasExpired(token: string): boolean {
    const found = this.#findToken(token);
    return found !== undefined && this.#isExpired(this.#accessOf(found));
  }

  #accessOf(token: Token): CallAccess {
    const { id, salt = '', database, tokenKind, scope } = token;
    const isReadOnly = tokenKind === 'readOnly';
    const { scopes } = this.#deps;
    if (scope === undefined || scopes === undefined) return { database, isReadOnly };
    const known = this.#accessByToken.get(token);
    if (known !== undefined) return known;
    const grant = { database, tokenId: id, prefixes: scope.prefixes, secret: id + salt };
    const prefixes = scope.prefixes.length > 0 ? new KeyPrefixes(grant, scopes.state) : undefined;
    const access = { database, isReadOnly, prefixes, expiresMs: scope.expiresMs || undefined };
    this.#accessByToken.set(token, access);
    return access;
  }

  isRefusalFinal(token: string | undefined, hasCaughtUp = false): boolean {
    if (token !== undefined && this.hasExpired(token)) return true;
    if (this.#lacksDirectory || (!hasCaughtUp && !this.#deps.hasLease())) return false;
    return this.#deps.isCreating?.(sha256(token).toString('hex')) !== true;
  }

  isAdmin(token: string): boolean {
    return this.#findToken(token)?.tokenKind === 'admin';
  }

  /** Returns the valid token that a call carries. This authorizes nothing. */
  tokenOf({ authorization }: CallHead): Token | undefined {
    return this.#findToken(bearerOf(authorization ?? ''));
  }

  /** True if the caller may administer the cluster. `admit` grants `status` to others too; see `RequiredAccess`. */
  mayAdminister(head: CallHead): boolean {
    return (this.isOpen && this.isCurrent) || this.tokenOf(head)?.tokenKind === 'admin';
  }

  choose(
    token: string,
    choice: DatabaseChoice,
    hasCaughtUp = false,
  ): Access | 'denied' | undefined {
    const own = this.#lookUp(token);
    const found = this.#findDatabase(choice);
    if (own !== undefined && own.database === found?.number) return own;
    if (found === undefined && this.#lacksDirectory) return undefined;
    if (!this.isAdmin(token)) return 'denied';
    if (found === undefined) return hasCaughtUp || this.#deps.hasLease() ? 'denied' : undefined;
    return { database: found.number, databaseId: found.id, isReadOnly: false };
  }

  #findDatabase(
    choice: DatabaseChoice,
  ): { readonly number: number; readonly id: string } | undefined {
    const catalog = this.#deps.catalog();
    const isDefault =
      'name' in choice
        ? choice.name === defaultDatabaseName
        : choice.id === this.defaultId || choice.id === this.#ownDefaultId;
    if (isDefault) return { number: 0, id: this.defaultId };
    return 'name' in choice ? catalog.findByName(choice.name) : catalog.findById(choice.id);
  }

  #resolveToken(token: string): Access | undefined {
    const found = this.#findToken(token);
    if (found === undefined) return undefined;
    const { database } = found;
    const databaseId = database === 0 ? this.defaultId : this.#deps.catalog().find(database)?.id;
    if (databaseId === undefined) return undefined;
    return { databaseId, ...this.#accessOf(found) };
  }

  isAuthenticated(head: CallHead): boolean {
    if (this.isOpen || this.#cachedDecision(head, this.#deps.catalog()) !== undefined) return true;
    const token = bearerOf(head.authorization ?? '');
    return token !== undefined && this.#lookUp(token) !== undefined;
  }

  databaseOf(head: CallHead): number {
    const token = bearerOf(head.authorization ?? '');
    const access = token === undefined ? undefined : this.#lookUp(token);
    const own = access?.database ?? 0;
    if (head.database === undefined || access?.prefixes !== undefined) return own;
    const mayChoose = !this.isClosed || (own === 0 && token !== undefined && this.isAdmin(token));
    return (mayChoose ? this.#findDatabase({ name: head.database })?.number : undefined) ?? own;
  }

  /** Returns the cached decision, unless `catalog` has changed since or the token has expired. */
  #cachedDecision(head: CallHead, catalog: CatalogReads): CallAccess | undefined {
    const known = this.#decisionCache.get(head);
    return known?.catalog === catalog &&
      known.version === catalog.version &&
      !this.#isExpired(known.access)
      ? known.access
      : undefined;
  }

  admit(head: CallHead, need: RequiredAccess, hasCaughtUp = false): CallAccess | undefined {
    const catalog = this.#deps.catalog();
    const { version } = catalog;
    const known = this.#cachedDecision(head, catalog);
    if (known !== undefined) return known;
    const { clusterId, groups } = this.#deps;
    if ((head.cluster ?? clusterId) !== clusterId && head.cluster !== groups?.publicClusterId)
      throw new WrongClusterError(groups?.publicClusterId ?? clusterId);
    const access = this.#decide(head, need, hasCaughtUp);
    if (access !== undefined) this.#decisionCache.set(head, { catalog, version, access });
    return access;
  }

  #decide(
    { authorization, database }: CallHead,
    need: RequiredAccess,
    hasCaughtUp: boolean,
  ): CallAccess | undefined {
    const { isClosed } = this;
    const isCurrent = hasCaughtUp || this.isCurrent;
    this.#hasState ||= isCurrent;
    this.#hasCaughtUpOnce ||= hasCaughtUp;
    const undecided =
      need === 'status' && !isClosed && (!isCurrent || this.#lacksDirectory)
        ? defaultAccess
        : undefined;
    const isData = need === 'data' || need === 'stream';
    const isLatest = need === 'stream' ? isCurrent : hasCaughtUp;
    if (authorization === undefined) {
      if (isClosed) throw new UnauthenticatedError(tokenMissing);
      if (!this.#hasState) return undecided;
      return isData ? this.#resolveDatabase(database, isLatest) : defaultAccess;
    }
    const bearer = bearerOf(authorization);
    const token = this.#findToken(bearer);
    if (token === undefined) {
      if (this.isRefusalFinal(bearer, isLatest)) throw new UnauthenticatedError(tokenInvalid);
      if (this.#lacksDirectory && undecided === undefined)
        throw new NoLeaderError(this.#deps.groups?.fenceReason ?? notJoined);
      // Retryable: the token is in one of this node's token files and is about to be created.
      if (hasCaughtUp) throw new NoLeaderError();
      return undecided;
    }
    const own = this.#accessOf(token);
    if (this.#isExpired(own)) throw new UnauthenticatedError('the token has expired');
    // Status stays available, to show why a node does not catch up. A stream was already admitted.
    if ((need === 'data' || need === 'admin') && this.#isReplaying(hasCaughtUp)) return undefined;
    const isAdmin = token.tokenKind === 'admin';
    const isConfined = isClosed || own.prefixes !== undefined;
    if (!isData) {
      if (isConfined && !isAdmin) throw new PermissionDeniedError(adminNeeded);
      return defaultAccess;
    }
    if (isAdmin) return this.#resolveDatabase(database, isLatest);
    if (database === undefined) return own;
    if (!isConfined) {
      // While the port is open, the caller could reach that database by omitting the token.
      const named = this.#resolveDatabase(database, isLatest);
      return named && { ...own, database: named.database };
    }
    // One response, so that the caller does not learn which other databases exist.
    if (this.#findDatabase({ name: database })?.number === token.database) return own;
    throw new PermissionDeniedError('the token does not grant access to the requested database');
  }

  /** Returns undefined if the database may exist in entries that this node has not applied. */
  #resolveDatabase(name: string | undefined, isLatest: boolean): CallAccess | undefined {
    if (name === undefined || name === defaultDatabaseName) return defaultAccess;
    const database = this.#deps.catalog().findByName(name);
    if (database === undefined) {
      if (this.#lacksDirectory)
        throw new NoLeaderError(this.#deps.groups?.fenceReason ?? notJoined);
      if (!isLatest && !this.#deps.hasLease()) return undefined;
      throw new DatabaseNotFoundError(`there is no database "${name.slice(0, 64)}"`);
    }
    return { database: database.number, isReadOnly: false };
  }

  /** The comparison takes the same time whether or not the token exists. */
  #findToken(token: string | undefined): Token | undefined {
    const hash = sha256(token);
    const found = this.#deps.catalog().findToken(hash.toString('hex'));
    const expected = Buffer.from(found?.hash ?? noHash, 'hex');
    if (!timingSafeEqual(hash, expected) || token === undefined) return undefined;
    return found?.scope === undefined || this.#deps.scopes !== undefined ? found : undefined;
  }
}

const tokenMissing =
  'this cluster requires a token: send it in the header "authorization: Bearer TOKEN"';
const tokenInvalid = 'the token is not valid: it is wrong, has expired, or was revoked';
const adminNeeded =
  'the token only grants access to the data of one database; this needs an admin token';
const noHash = '0'.repeat(64);

function sha256(token = ''): Buffer {
  return createHash('sha256').update(token).digest();
}

/** Returns the token of "Bearer TOKEN", or undefined for any other value. */
export function bearerOf(authorization: string): string | undefined {
  return /^bearer +(?<token>\S+)$/i.exec(authorization)?.groups?.['token'];
}
