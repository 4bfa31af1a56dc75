/**
 * Authorizes the calls of every front end against this node's catalog (U-3). A grant is cached per header block until
 * the catalog changes or its token expires: the fast path costs one lookup, and a revoked token fails as soon as this
 * node applies the revocation.
 *
 * The gRPC port admits callers without a token until the node's settings or the catalog close it. A node that has just
 * joined does not know the catalog, and any node but the leaseholder may lag behind a new token, signing key or
 * database. Such a node catches up before it refuses, because clients treat a refusal as final.
 */
import { createHash } from 'node:crypto';
import {
  asClusterId,
  asMonotonicMs,
  type ClusterId,
  type DatabaseNumber,
  type MonotonicMs,
} from '../../base/brand.ts';
import type { Party } from '../../base/fair-share.ts';
import type { Clock } from '../../base/clock.ts';
import { headerHint } from '../../base/pinned-messages.ts';
import { defaultDatabaseName, type CatalogReads } from '../../storage/index.ts';
import { defaultDatabaseId } from '../../api/model/index.ts';
import type {
  AccessControl,
  CallGuard,
  Credentials,
  Grant,
  RequiredAccess,
  Rights,
} from '../ports/access.ts';
import type { Gateway } from '../ports/gateway.ts';
import { notJoinedError } from '../groups/routing.ts';
import { SharedBarrier } from '../kv/shared-barrier.ts';
import { deniedDatabase, grpcRules, httpRules, requireBearer, rulesOf } from './port-rules.ts';
import type { PortRules } from './port-rules.ts';
import { isSignedToken, SignedTokens } from './signed-tokens.ts';
import type { SignedAccess, TokenRefusal } from './signed-tokens.ts';
import { sha256, StoredTokens, type StoredAccess } from './stored-tokens.ts';
import {
  DatabaseNotFoundError,
  NoLeaderError,
  PermissionDeniedError,
  UnauthenticatedError,
  WrongClusterError,
  catalogAgeMsMax,
  tokenWaitMsMax,
} from '../../api/index.ts';

/** Read and write access to the default database, forever. */
export const defaultAccess: Grant = {
  database: 0,
  user: undefined,
  isReadOnly: false,
  recheck: () => undefined,
};

/** Grants every call. */
export const openGuard: CallGuard = {
  authorize: () => defaultAccess,
  admit: () => defaultAccess,
  isAuthenticated: () => true,
};

export type CatalogAccessDeps = Pick<
  ConstructorParameters<typeof SignedTokens>[0],
  'isSignedBy' | 'refreshKeys'
> & {
  readonly clusterId: ClusterId;
  readonly catalog: () => CatalogReads;
  readonly gateway: Pick<Gateway, 'readBarrier' | 'state'>;
  readonly clock: Clock;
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
  /** The node's settings require a token, whatever the catalog holds. */
  readonly isAlwaysClosed?: boolean;
  /** Present on a node of `kvorum up`. Only an admin token closes its port, and until then the token of `up` has no limits. */
  readonly localCluster?: { readonly isOwnToken: (hash: string) => boolean } | undefined;
  /** Returns true for the SHA-256 of a token from this node's token files that is still being created. */
  readonly isCreating?: (hash: string) => boolean;
  /** See `tokenTime`. Default: the later of this node's clock and log time. */
  readonly tokenTime?: () => number;
  /** Size of the cache of verified signed tokens. */
  readonly tokenCacheBytes?: number;
};

/** Long enough that a request's admission and its handler share one verification, and short because of `nbf`. */
const refusalKeptMs = 250;

type Holder = StoredAccess | SignedAccess;
/** Undefined: there is no token, or the catalog does not have it. */
type Verdict = Holder | TokenRefusal | undefined;
/** `caughtUp`: the node has passed a read barrier since the call arrived. `running`: the call was granted before. */
type Stage = 'arrived' | 'caughtUp' | 'running';
type Asked = { readonly need: RequiredAccess; readonly stage: Stage; readonly verdict: Verdict };
type CatalogVersion = { readonly catalog: CatalogReads; readonly version: number };

/** What is known about one header block. */
type Seen = {
  readonly authorization: string | undefined;
  /** Kept here, so that neither a change of the catalog nor an eviction costs another verification. */
  holder: Holder | undefined;
  refused:
    | { readonly verdict: TokenRefusal; readonly at: CatalogVersion; readonly untilMs: number }
    | undefined;
  granted:
    | {
        readonly grant: Grant;
        readonly at: CatalogVersion;
        readonly need: RequiredAccess;
        readonly credentials: Credentials;
      }
    | undefined;
  /** The last call that waits. */
  waiting: Promise<Grant> | undefined;
};

export class CatalogAccess implements AccessControl, CallGuard {
  readonly #deps: CatalogAccessDeps;
  readonly #stored: StoredTokens;
  readonly #signed: SignedTokens;
  readonly #seen = new WeakMap<object, Seen>();
  /** Together, the calls of a port with an unknown token cost the leader one read index request at a time. */
  readonly #grpcBarrier: SharedBarrier;
  readonly #httpBarrier: SharedBarrier;
  /** Clients that came while this group stood alone still use it. */
  readonly #ownDefaultId: string;
  #public: { readonly clusterId: string; readonly defaultId: string };
  #lastVersion: CatalogVersion | undefined = undefined;
  #hasState: boolean;
  /** The node has caught up with the cluster at least once since it started. */
  #hasCaughtUpOnce = false;

  constructor(deps: CatalogAccessDeps) {
    const tokenDeps = { ...deps, state: () => deps.gateway.state, now: this.#now };
    this.#deps = deps;
    this.#stored = new StoredTokens(tokenDeps);
    this.#signed = new SignedTokens(tokenDeps);
    this.#grpcBarrier = new SharedBarrier(deps, grpcRules.holdMs);
    this.#httpBarrier = new SharedBarrier(deps, httpRules.holdMs);
    this.#hasState = deps.hasState;
    this.#ownDefaultId = defaultDatabaseId(deps.clusterId, createHash);
    this.#public = { clusterId: deps.clusterId, defaultId: this.#ownDefaultId };
  }

  /** True if this node's state is at most `catalogAgeMsMax` old. */
  get isCurrent(): boolean {
    return (this.#deps.ageMs() ?? Infinity) <= catalogAgeMsMax;
  }

  /** True if the gRPC port requires a token. */
  get isClosed(): boolean {
    const { isAlwaysClosed = false, localCluster } = this.#deps;
    const catalog = this.#deps.catalog();
    return (
      isAlwaysClosed || catalog.hasAdminToken || (localCluster === undefined && catalog.hasPortLock)
    );
  }

  /** True if the gRPC port serves callers without a token. Neither this nor `isClosed` holds before the node has a state. */
  get isOpen(): boolean {
    this.#hasState ||= this.isCurrent;
    return this.#hasState && !this.isClosed;
  }

  authorize(
    credentials: Credentials,
    need: RequiredAccess,
    deadline?: MonotonicMs,
  ): Grant | Promise<Grant> {
    const seen = this.#seenOf(credentials);
    const grant = this.#admit(seen, credentials, need);
    const earlier = seen.waiting;
    if (grant !== undefined && earlier === undefined && need !== 'currentAdmin') return grant;
    const until = deadline ?? asMonotonicMs(this.#deps.clock.monotonic() + tokenWaitMsMax);
    const own = this.#authorizeLate(seen, credentials, need, until);
    if (need !== 'data') return own;
    // A pipelined request must not overtake the requests that still wait.
    const waiting =
      earlier === undefined ? own : Promise.allSettled([earlier, own]).then(() => own);
    const leave = (): void => {
      if (seen.waiting === waiting) seen.waiting = undefined;
    };
    seen.waiting = waiting;
    waiting.then(leave, leave);
    return waiting;
  }

  admit(credentials: Credentials, need: RequiredAccess): Grant | undefined {
    const seen = this.#seenOf(credentials);
    const grant = this.#admit(seen, credentials, need);
    return seen.waiting === undefined ? grant : undefined;
  }

  prepare(credentials: Credentials): Promise<unknown> | undefined {
    // Every signed token has dots, and no generated token has.
    if (credentials.authorization?.includes('.') !== true) return undefined;
    const seen = this.#seenOf(credentials);
    if (seen.holder !== undefined) return undefined;
    const found = this.#identify(seen, grpcRules);
    // `authorize` tries again, and reports a failure.
    return typeof found === 'string' ? Promise.allSettled([this.#verify(seen, found)]) : undefined;
  }

  isAuthenticated(credentials: Credentials): boolean {
    return this.isOpen || this.#findValid(credentials, grpcRules) !== undefined;
  }

  authenticate(credentials: Credentials): Rights | undefined {
    return this.#isReplaying() ? undefined : this.#findValid(credentials, httpRules);
  }

  partyOf(credentials: Credentials): Party {
    const holder = this.#findValid(credentials, grpcRules);
    const { database } = credentials;
    const own = holder?.database ?? 0;
    if (database === undefined || this.#isConfined(holder, 'data'))
      return { database: own, user: holder?.prefixes?.user };
    return { database: this.#findDatabase(database, 'data') ?? own, user: undefined };
  }

  /** Returns the token that a call carries; a stored token may have expired. This authorizes nothing. */
  holderOf(credentials: Credentials, rules: PortRules = grpcRules): Holder | undefined {
    const seen = this.#seenOf(credentials);
    if (seen.granted?.at !== this.#version) this.#identify(seen, rules);
    return seen.holder;
  }

  isAdmin(credentials: Credentials): boolean {
    return isAdmin(this.holderOf(credentials));
  }

  /** True if the caller may administer the cluster. Others get `status` too; see `RequiredAccess`. */
  mayAdminister(credentials: Credentials): boolean {
    if (this.isAdmin(credentials)) return true;
    const hasNoLimits =
      credentials.authorization === undefined || this.#isOwnToken(this.holderOf(credentials));
    return hasNoLimits && this.isOpen && this.isCurrent;
  }

  idOf(database: DatabaseNumber): string | undefined {
    if (database !== 0) return this.#deps.catalog().find(database)?.id;
    const clusterId = this.#deps.groups?.publicClusterId ?? this.#deps.clusterId;
    if (clusterId !== this.#public.clusterId)
      this.#public = {
        clusterId,
        defaultId: defaultDatabaseId(asClusterId(clusterId), createHash),
      };
    return this.#public.defaultId;
  }

  /** The same object until the catalog changes. */
  get #version(): CatalogVersion {
    const catalog = this.#deps.catalog();
    const { version } = catalog;
    if (this.#lastVersion?.catalog !== catalog || this.#lastVersion.version !== version)
      this.#lastVersion = { catalog, version };
    return this.#lastVersion;
  }

  #seenOf(credentials: Credentials): Seen {
    const { authorization, identity = credentials } = credentials;
    let seen = this.#seen.get(identity);
    if (seen === undefined || seen.authorization !== authorization) {
      seen = {
        authorization,
        holder: undefined,
        refused: undefined,
        granted: undefined,
        waiting: undefined,
      };
      this.#seen.set(identity, seen);
    }
    return seen;
  }

  #findValid(credentials: Credentials, rules: PortRules): Holder | undefined {
    if (credentials.authorization === undefined) return undefined;
    const holder = this.holderOf(credentials, rules);
    return holder === undefined || this.#isExpired(holder) ? undefined : holder;
  }

  /** Returns the token's text if the token must be verified first. */
  #identify(seen: Seen, rules: PortRules): Verdict | string {
    const { authorization = '', holder, refused } = seen;
    if (holder !== undefined) {
      if ('stored' in holder ? this.#stored.has(holder) : !this.#signed.refusalOf(holder))
        return holder;
      seen.holder = undefined;
    }
    const token = rules.tokenOf(authorization);
    if (token === undefined) return undefined;
    seen.holder =
      this.#stored.findCached(token) ?? this.#signed.find(token) ?? this.#stored.find(token);
    if (seen.holder !== undefined || !isSignedToken(token)) return seen.holder;
    const isRecent =
      refused?.at === this.#version && this.#deps.clock.monotonic() < refused.untilMs;
    return isRecent ? refused.verdict : token;
  }

  async #verify(seen: Seen, token: string): Promise<Verdict> {
    const at = this.#version;
    const verdict = await this.#signed.verify(token);
    if ('refusal' in verdict)
      seen.refused = { verdict, at, untilMs: this.#deps.clock.monotonic() + refusalKeptMs };
    else seen.holder = verdict;
    return verdict;
  }

  async #authorizeLate(
    seen: Seen,
    credentials: Credentials,
    need: RequiredAccess,
    deadline: MonotonicMs,
  ): Promise<Grant> {
    const { gateway, clock } = this.#deps;
    const rules = rulesOf(need);
    const barrier = rules === httpRules ? this.#httpBarrier : this.#grpcBarrier;
    for (let stage: Stage = 'arrived'; ; stage = 'caughtUp') {
      const found = this.#identify(seen, rules);
      const verdict = typeof found === 'string' ? await this.#verify(seen, found) : found;
      const grant = this.#grant(seen, credentials, { need, stage, verdict });
      if (grant !== undefined && (need !== 'currentAdmin' || stage === 'caughtUp')) return grant;
      // Retryable: the token may be in one of this node's token files, and about to be created.
      if (stage === 'caughtUp') throw new NoLeaderError();
      await (grant === undefined
        ? barrier.passWithin(Math.min(deadline - clock.monotonic(), tokenWaitMsMax))
        : gateway.readBarrier({ deadline }));
      this.#hasCaughtUpOnce = true;
    }
  }

  #admit(seen: Seen, credentials: Credentials, need: RequiredAccess): Grant | undefined {
    const { granted } = seen;
    if (
      granted?.at === this.#version &&
      granted.need === need &&
      granted.credentials.database === credentials.database &&
      granted.credentials.cluster === credentials.cluster &&
      !this.#isExpired(granted.grant)
    )
      return granted.grant;
    const { clusterId, groups } = this.#deps;
    const { cluster = clusterId } = credentials;
    if (cluster !== clusterId && cluster !== groups?.publicClusterId)
      throw new WrongClusterError(groups?.publicClusterId ?? clusterId);
    const verdict = this.#identify(seen, rulesOf(need));
    if (typeof verdict === 'string') return undefined;
    return this.#grant(seen, credentials, { need, stage: 'arrived', verdict });
  }

  #grant(seen: Seen, credentials: Credentials, asked: Asked): Grant | undefined {
    const rights = this.#decide(credentials, asked);
    if (rights === undefined) return undefined;
    const { database, isReadOnly, prefixes, expiresMs } = rights;
    let at = this.#version;
    const recheck = (): void => {
      if (at === this.#version && !this.#isExpired(rights)) return;
      this.#requireSame(credentials, asked, rights);
      at = this.#version;
    };
    const { need, verdict } = asked;
    // Only an open port grants a call without a token.
    const isAllowedAll =
      credentials.authorization === undefined ||
      (verdict !== undefined && 'stored' in verdict && !this.#isConfined(verdict, need));
    const grant = {
      database,
      isReadOnly,
      prefixes,
      expiresMs,
      user: prefixes?.user,
      isAdmin: isAllowedAll,
      recheck,
    };
    seen.granted = { grant, at, need, credentials };
    return grant;
  }

  /** Throws if a new call with the same headers would be rejected, or would reach other data. */
  #requireSame(credentials: Credentials, { need, verdict: first }: Asked, before: Rights): void {
    // Retryable, so that a stream resumes under the new terms.
    if (isSigned(first) && this.#signed.isSuperseded(first))
      throw new NoLeaderError("the settings of the token's issuer have changed");
    const verdict = isSigned(first) ? first : this.holderOf(credentials, rulesOf(need));
    const now = this.#decide(credentials, {
      need,
      stage: isData(need) ? 'running' : 'caughtUp',
      verdict,
    });
    // The token is unknown, and this node may be too far behind to reject it.
    if (now === undefined) throw new NoLeaderError();
    const isSameDatabase = now.database === before.database;
    if (isSameDatabase && now.prefixes?.digest === before.prefixes?.digest) return;
    if (rulesOf(need) === httpRules) throw new UnauthenticatedError(httpRules.invalid);
    if (!isSameDatabase)
      throw new DatabaseNotFoundError('the database of this call no longer exists');
    throw new UnauthenticatedError('the token was revoked, and created again with other prefixes');
  }

  /** Returns undefined if this node must catch up first. */
  #decide({ authorization, database }: Credentials, asked: Asked): Rights | undefined {
    const { need, stage, verdict } = asked;
    const rules = rulesOf(need);
    const isCurrent = stage === 'caughtUp' || this.isCurrent;
    this.#hasState ||= isCurrent;
    const undecided =
      need === 'status' && !this.isClosed && (!isCurrent || this.#lacksDirectory)
        ? defaultAccess
        : undefined;
    if (rules === httpRules) requireBearer(authorization);
    if (authorization === undefined) {
      if (this.isClosed)
        throw new UnauthenticatedError(`${tokenMissing}${this.#adminHint}${headerHint}`);
      if (!this.#hasState) return undecided;
      return isData(need) ? this.#choose(undefined, database, asked) : defaultAccess;
    }
    // The key may have been removed since the verification.
    const holder = (isSigned(verdict) ? this.#signed.refusalOf(verdict) : undefined) ?? verdict;
    if (holder === undefined || 'refusal' in holder) {
      const hash = sha256(rules.tokenOf(authorization)).toString('hex');
      const isFinal = holder?.isFinal === true || this.#knowsAll(stage);
      if (isFinal && this.#deps.isCreating?.(hash) !== true)
        throw new UnauthenticatedError(holder?.refusal ?? rules.invalid);
      if (undecided === undefined) this.#requireDirectory(need);
      return undecided;
    }
    if (this.#isExpired(holder)) throw new UnauthenticatedError(rules.expired);
    // Status stays available, to show why a node does not catch up.
    if (stage === 'arrived' && need !== 'status' && this.#isReplaying()) return undefined;
    if (isData(need)) return this.#choose(holder, database, asked);
    if (this.#isConfined(holder, need))
      throw new PermissionDeniedError(`${adminNeeded}${this.#adminHint}`);
    return defaultAccess;
  }

  /** Returns undefined if the database may exist in entries that this node has not applied. */
  #choose(
    holder: Holder | undefined,
    name: string | undefined,
    { need, stage }: Asked,
  ): Rights | undefined {
    const own = holder ?? defaultAccess;
    if (name === undefined) return own;
    const database = this.#findDatabase(name, need);
    if (database === own.database) return own;
    const isHttp = rulesOf(need) === httpRules;
    if (isHttp && database === undefined && this.#lacksDirectory) return undefined;
    if (!this.#isConfined(holder, need)) {
      if (database !== undefined) return { ...own, database };
      this.#requireDirectory(need);
      if (!this.#knowsAll(stage)) return undefined;
      if (!isHttp) throw new DatabaseNotFoundError(`there is no database "${name.slice(0, 64)}"`);
    }
    if (isHttp && stage === 'running') throw new UnauthenticatedError(httpRules.invalid);
    throw deniedDatabase(need, name);
  }

  /** Returns true if the caller may use only its own database. */
  #isConfined(holder: Holder | undefined, need: RequiredAccess): boolean {
    if (isAdmin(holder)) return false;
    if (rulesOf(need) === httpRules || this.isClosed) return true;
    return holder !== undefined && !this.#isOwnToken(holder);
  }

  #isOwnToken(holder: Holder | undefined): boolean {
    if (holder === undefined || !('stored' in holder) || holder.prefixes !== undefined)
      return false;
    return this.#deps.localCluster?.isOwnToken(holder.stored.hash) === true;
  }

  /** Without an admin token, a refused operator has no other way in. */
  get #adminHint(): string {
    if (this.isOpen) return ', or no token';
    if (this.#deps.catalog().hasAdminToken) return '';
    return ` (on a node's host, "kvorum token reset-admin" creates an admin token)`;
  }

  #findDatabase(name: string, need: RequiredAccess): number | undefined {
    const catalog = this.#deps.catalog();
    if (need !== 'httpById')
      return name === defaultDatabaseName ? 0 : catalog.findByName(name)?.number;
    const id = name.toLowerCase();
    return id === this.idOf(0) || id === this.#ownDefaultId ? 0 : catalog.findById(id)?.number;
  }

  /** True if what the catalog lacks does not exist. What a running call lacks was removed. */
  #knowsAll(stage: Stage): boolean {
    if (this.#lacksDirectory) return false;
    return stage === 'caughtUp' || (stage === 'running' && this.isCurrent) || this.#deps.hasLease();
  }

  /** Such a node knows no token or database to be wrong, however current it is. */
  get #lacksDirectory(): boolean {
    return this.#deps.groups?.lacksDirectory === true;
  }

  /** The HTTP port waits for a barrier instead, because its clients retry at once. */
  #requireDirectory(need: RequiredAccess): void {
    if (this.#lacksDirectory && rulesOf(need) === grpcRules) {
      const fenceReason = this.#deps.groups?.fenceReason;
      throw fenceReason === undefined ? notJoinedError() : new NoLeaderError(fenceReason);
    }
  }

  /**
   * A node that restarts or is rebuilt replays old states, in which a revoked token is valid again. It trusts such a
   * state only if it finds no leader, so that it can still serve eventual reads.
   */
  #isReplaying(): boolean {
    if (this.#hasCaughtUpOnce) return false;
    const { ageMs, hasLease, hasState, expectsLeader } = this.#deps;
    this.#hasCaughtUpOnce = ageMs() !== undefined || hasLease();
    return !this.#hasCaughtUpOnce && (!hasState || expectsLeader?.() === true);
  }

  readonly #now = (): number => {
    const { clock, gateway, tokenTime } = this.#deps;
    return tokenTime?.() ?? Math.max(clock.wall(), gateway.state.now);
  };

  #isExpired({ expiresMs }: Rights): boolean {
    return expiresMs !== undefined && this.#now() >= expiresMs;
  }
}

const tokenMissing = 'this cluster requires a token';
const adminNeeded =
  'the token only grants access to the data of one database; this needs an admin token';

function isData(need: RequiredAccess): boolean {
  return need === 'data' || rulesOf(need) === httpRules;
}

function isAdmin(holder: Verdict): boolean {
  return holder !== undefined && 'stored' in holder && holder.stored.tokenKind === 'admin';
}

function isSigned(verdict: Verdict): verdict is SignedAccess {
  return verdict !== undefined && !('stored' in verdict) && !('refusal' in verdict);
}
