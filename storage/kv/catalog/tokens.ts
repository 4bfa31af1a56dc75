/**
 * The stored tokens of the catalog.
 *
 * From cluster version 2, revoking a token retires every id under which a retry could recreate it: its own, the id
 * derived for token files, and the ids of duplicate creations. Retired ids stay in the engine forever, but not in
 * memory. Only an operator's creation with a new id can reuse the secret.
 *
 * A token with an expiry retires nothing, since log time stops a late retry. Until then, it stays in the catalog even
 * if it is revoked. Each creation removes a few tokens that have expired.
 *
 * From cluster version 4, a revoked token takes no part of its database's share. Once `tokensMax` revoked tokens wait
 * for their expiry, each revocation retires the one that would wait longest.
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import type { Engine } from '../../engine/engine.ts';
import type { Effects, Writes } from '../effects.ts';
import type { Directory } from '../directory/directory.ts';
import type { CatalogCommand } from '../model/catalog-command.ts';
import {
  idOfTokenKey,
  retiredTokenKey,
  tokenKey,
  tokensPrefix,
  type KeyText,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import { pageAfter, partitionPoint } from '../search.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { effectsOf, type Stored } from './catalog-effects.ts';
import {
  decodeToken,
  encodeToken,
  idOfSharedToken,
  isSameScope,
  type Token,
} from './catalog-record.ts';
import { closesPort, isFileToken, portLock } from './node-tokens.ts';
import { TokenShares, type TokenLimits } from './token-shares.ts';
import { MapFork } from '../map-fork.ts';
import { SortedMap } from '../sorted-map.ts';
import { SetMap } from '../../../base/set-map.ts';
import type { ChangeJournal } from '../directory/change-journal.ts';
import { oldVersions } from '../model/old-versions.ts';

/** Expired tokens that one creation removes. */
const expiredPerCreationMax = 16;

type Creation = Extract<CatalogCommand, { kind: 'createToken' }>;

/** Admin tokens belong to no database. */
export type TokenOwner = number | 'admins';

type Host = {
  readonly usageChanges: ChangeJournal;
  readonly directory: Pick<Directory, 'markAdminsChanged'>;
  isLive(database: DatabaseNumber): boolean;
  markChanged(database: DatabaseNumber | undefined): void;
  markRevoked(database: DatabaseNumber): void;
};

export class Tokens {
  /** By id. */
  #tokens = new SortedMap<string, Token>();
  #count = 0;
  /** Apply must not depend on the order, which differs after a restart. */
  readonly #byOwner = new SetMap<TokenOwner, Token>();
  #tokenByHash = new Map<string, Token>();
  /** The tokens with an expiry, and the revoked tokens among them, both sorted by `byExpiry`. */
  readonly #expiring: Token[] = [];
  readonly #revoked: Token[] = [];
  readonly #ofFiles = new Set<Token>();
  readonly #host: Host;
  readonly #limits: TokenLimits;
  readonly #shares: TokenShares;

  constructor(host: Host, limits: TokenLimits) {
    this.#host = host;
    this.#limits = limits;
    this.#shares = new TokenShares(limits);
  }

  async putStored(engine: Engine): Promise<void> {
    const tokens: Token[] = [];
    await forEachRecord(engine, tokensPrefix, (key, text) => {
      tokens.push(decodeToken(key, text));
    });
    for (const token of tokens.toSorted(byExpiry)) this.#putToken(token);
  }

  /** See `Executor.fork`. */
  fork(host: Host): Tokens {
    const fork = new Tokens(host, this.#limits);
    fork.#tokens = this.#tokens;
    fork.#count = this.#count;
    fork.#tokenByHash = new MapFork(this.#tokenByHash);
    return fork;
  }

  get hasAdmin(): boolean {
    return this.#byOwner.of('admins').size > 0;
  }

  get ofFiles(): ReadonlySet<Token> {
    return this.#ofFiles;
  }

  countOf(database: DatabaseNumber): number {
    return this.#shares.countOf(database);
  }

  countListed(database: DatabaseNumber, now: number): number {
    let count = 0;
    for (const token of this.#byOwner.of(database)) count += Number(this.#isListed(token, now));
    return count;
  }

  #isListed(token: Token, now: number): boolean {
    return this.#isInForce(token) && expiryOf(token) > now && token.hash !== portLock.hash;
  }

  after(id: string, countMax: number, now: number, owner?: TokenOwner): readonly Token[] {
    const filter = (token: Token): boolean => this.#isListed(token, now);
    if (owner === undefined) return this.#tokens.page(id, countMax, filter);
    return pageAfter(this.#byOwner.of(owner), {
      after: id,
      countMax,
      keyOf: (token) => token.id,
      filter,
    });
  }

  find(hash: string): Token | undefined {
    const token = this.#tokenByHash.get(hash);
    return token !== undefined && this.#isInForce(token) ? token : undefined;
  }

  findById(id: string): Token | undefined {
    return this.#tokens.get(id);
  }

  #isInForce({ database, isRevoked }: Token): boolean {
    return isRevoked !== true && this.#host.isLive(database);
  }

  keysOf(database: DatabaseNumber, countMax: number): readonly KeyText[] {
    const keys: KeyText[] = [];
    for (const token of this.#byOwner.of(database)) {
      if (keys.length === countMax) break;
      keys.push(tokenKey(token.id));
    }
    return keys;
  }

  mirror(key: KeyText, record: RecordText | undefined, now: number): Writes {
    const given = record === undefined ? undefined : decodeToken(key, record);
    const writes = new Map<KeyText, RecordText | undefined>();
    for (const old of new Set([
      this.#tokens.get(idOfTokenKey(key)),
      this.#tokenByHash.get(given?.hash ?? ''),
    ])) {
      if (old === undefined) continue;
      // Cached decisions still hold if the deleted token granted nothing.
      if (given === undefined && (old.isRevoked || expiryOf(old) <= now)) this.#forgetToken(old);
      else this.remove(old);
      writes.set(tokenKey(old.id), undefined);
    }
    if (given !== undefined) this.#putToken(given);
    return writes.set(key, record);
  }

  create(command: Creation, at: ApplyPosition, stored: Stored): Effects {
    const removed = new Map<KeyText, undefined>();
    const removeIfExpired = (token: Token | undefined): void => {
      if (token === undefined || expiryOf(token) > at.now) return;
      this.#forgetToken(token);
      removed.set(tokenKey(token.id), undefined);
    };
    for (const token of this.#expiring.slice(0, expiredPerCreationMax)) removeIfExpired(token);
    // Its secret may then be used again.
    removeIfExpired(this.#tokenByHash.get(command.hash));
    if (hasShares(stored) && !this.#shares.hasRoom(command))
      removeIfExpired(this.#findReplaceable(command.database, at.now));
    const { result, writes } = this.#createToken(command, at, stored);
    return { result, writes: new Map([...removed, ...writes]) };
  }

  /** Returns an expired token whose place a full database can use. The oldest may all be revoked, or of other databases. */
  #findReplaceable(database: DatabaseNumber, now: number): Token | undefined {
    for (const token of this.#expiring) {
      if (expiryOf(token) > now) break;
      if (!token.isRevoked && this.#shares.canTakeFrom(database, token.database)) return token;
    }
    return undefined;
  }

  #createToken(command: Creation, at: ApplyPosition, stored: Stored): Effects {
    const { id, hash, tokenKind, database, label, scope, salt } = command;
    if (expiryOf(command) <= at.now) return effectsOf('notFound', id);
    const same = this.#tokenByHash.get(hash);
    if (same !== undefined && this.#host.isLive(same.database)) {
      const isEqual =
        same.tokenKind === tokenKind &&
        same.database === database &&
        isSameScope(same.scope, scope);
      const retired = retire(
        id === same.id || (isEqual && expires(command)) ? [] : [id],
        at,
        stored,
      );
      if (same.isRevoked) return effectsOf('exists', '', retired);
      return effectsOf(isEqual ? 'done' : 'exists', same.id, retired);
    }
    if (this.#tokens.has(id)) return effectsOf('exists', id);
    if (stored.find(retiredTokenKey(id)) !== undefined) return effectsOf('exists', '');
    if (
      hasShares(stored) &&
      expires(command) &&
      stored.find(retiredTokenKey(idOfDuplicates(command))) !== undefined
    )
      return effectsOf('exists', '');
    if (!this.#host.isLive(database)) return effectsOf('notFound', '');
    if (!this.#hasRoom(command, stored)) return effectsOf('limit', hasShares(stored) ? id : '');
    const token = {
      id,
      hash,
      tokenKind,
      database,
      createdAt: at.now,
      label,
      ...(scope && { scope, salt }),
    };
    const writes = new Map<KeyText, RecordText | undefined>();
    if (same !== undefined) {
      // The old token belongs to a dropped database and would be deleted anyway.
      this.remove(same);
      writes.set(tokenKey(same.id), undefined);
    }
    this.#putToken(token);
    return effectsOf('done', id, writes.set(tokenKey(id), encodeToken(token)));
  }

  #hasRoom(command: Creation, stored: Stored): boolean {
    return hasShares(stored) ? this.#shares.hasRoom(command) : this.#count < this.#limits.tokensMax;
  }

  revoke(id: string, at: ApplyPosition, stored: Stored): Effects {
    const token = this.#tokens.get(id);
    if (token === undefined || token.isRevoked) return effectsOf('notFound', id);
    this.remove(token);
    if (expires(token)) {
      const retired = this.#boundRevoked(at, stored);
      const revoked = { ...token, isRevoked: true } as const;
      this.#putToken(revoked);
      return effectsOf('done', id, retired.set(tokenKey(id), encodeToken(revoked)));
    }
    const retired = retire([id, idOfSharedToken(token.hash)], at, stored);
    return effectsOf('done', id, retired.set(tokenKey(id), undefined));
  }

  /** Makes room for one more revoked token. */
  #boundRevoked(at: ApplyPosition, stored: Stored): Map<KeyText, RecordText | undefined> {
    const last = this.#revoked.at(-1);
    if (last === undefined || !hasShares(stored) || this.#revoked.length < this.#limits.tokensMax)
      return new Map();
    this.#forgetToken(last);
    return retire([last.id, idOfDuplicates(last)], at, stored).set(tokenKey(last.id), undefined);
  }

  remove(token: Token): void {
    this.#forgetToken(token);
    if (token.tokenKind === 'admin') this.#host.markChanged(undefined);
    else this.#host.markRevoked(token.database);
  }

  #putToken(token: Token): void {
    this.#tokens = this.#tokens.with(token.id, token);
    this.#byOwner.add(ownerOf(token), token);
    this.#tokenByHash.set(token.hash, token);
    if (isFileToken(token)) this.#ofFiles.add(token);
    this.#countChange(token, 1);
    if (token.isRevoked) this.#revoked.splice(placeIn(this.#revoked, token), 0, token);
    else this.#shares.count(token, 1);
    if (expires(token)) this.#expiring.splice(placeIn(this.#expiring, token), 0, token);
    else this.#host.markChanged(closesPort(token) ? undefined : token.database);
  }

  #forgetToken(token: Token): void {
    this.#tokens = this.#tokens.with(token.id, undefined);
    this.#byOwner.delete(ownerOf(token), token);
    this.#tokenByHash.delete(token.hash);
    this.#ofFiles.delete(token);
    this.#countChange(token, -1);
    if (token.isRevoked) this.#revoked.splice(placeIn(this.#revoked, token), 1);
    else this.#shares.count(token, -1);
    if (expires(token)) this.#expiring.splice(placeIn(this.#expiring, token), 1);
  }

  #countChange({ tokenKind, database }: Token, change: 1 | -1): void {
    this.#count += change;
    this.#host.usageChanges.add(database);
    if (tokenKind === 'admin') this.#host.directory.markAdminsChanged();
  }
}

function ownerOf({ tokenKind, database }: Token): TokenOwner {
  return tokenKind === 'admin' ? 'admins' : database;
}

function hasShares({ clusterVersion }: Stored): boolean {
  return clusterVersion >= oldVersions.tokenShares;
}

function placeIn(sorted: readonly Token[], token: Token): number {
  return partitionPoint(sorted, (other) => byExpiry(other, token) >= 0);
}

/** Stands for all creations of a token with an expiry, since the ids of its duplicates are not recorded. */
function idOfDuplicates(token: Pick<Token, 'hash' | 'scope'>): string {
  return idOfSharedToken(`${token.hash} ${expiryOf(token)}`);
}

function expiryOf({ scope }: Pick<Token, 'scope'>): number {
  return scope === undefined || scope.expiresMs === 0 ? Infinity : scope.expiresMs;
}

function expires(token: Pick<Token, 'scope'>): boolean {
  return expiryOf(token) < Infinity;
}

function byExpiry(left: Token, right: Token): number {
  if (expiryOf(left) !== expiryOf(right)) return expiryOf(left) - expiryOf(right);
  return Number(left.id > right.id) - Number(left.id < right.id);
}

/** Returns the writes that retire `ids`; none at cluster version 1. */
function retire(
  ids: readonly string[],
  { now }: ApplyPosition,
  { clusterVersion, find }: Stored,
): Map<KeyText, RecordText | undefined> {
  const keys = clusterVersion >= oldVersions.retiredTokens ? ids.map(retiredTokenKey) : [];
  return new Map(keys.filter((key) => find(key) === undefined).map((key) => [key, String(now)]));
}
