/**
 * Verifies the tokens that applications sign for their users (U-1), and remembers the recent ones. The cache holds only
 * which key signed a token. Every use checks the expiry and that key, so no change of the catalog has to clear it.
 */
import { OverloadedError } from '../../api/index.ts';
import type { Clock } from '../../base/clock.ts';
import { FairShare } from '../../base/fair-share.ts';
import { sizesWithoutBudget } from '../../base/memory-budget.ts';
import { RecentCache } from '../../base/recent-cache.ts';
import { Turns } from '../../base/turns.ts';
import { defaultDatabaseName, type CatalogReads, type SigningKey } from '../../storage/index.ts';
import { KeyPrefixes, type IndexLookup } from './key-prefixes.ts';
import { isSignedBy } from './signature.ts';
import { parseClaims, type Claims } from './token-claims.ts';

export { isSignedToken } from './token-claims.ts';

export type SignedAccess = {
  readonly database: number;
  readonly isReadOnly: false;
  readonly prefixes: KeyPrefixes;
  readonly expiresMs: number;
  /** The state of the catalog on which this access rests. */
  readonly basis: {
    readonly audience: string;
    readonly signer: SigningKey;
    readonly secret: string;
  };
};

/** Unless `isFinal`, the key or the database may be in entries that this node has not applied. */
export type TokenRefusal = { readonly refusal: string; readonly isFinal: boolean };

type Verdict = SignedAccess | TokenRefusal;

type Deps = {
  readonly catalog: () => Pick<CatalogReads, 'findByName' | 'signingKeysOf' | 'userSecretOf'>;
  readonly clock: Pick<Clock, 'wall'>;
  /** `now` is log time. */
  readonly state: () => IndexLookup & { readonly now: number };
  /** Replaces Web Crypto, whose threads no simulation controls. */
  readonly isSignedBy?: typeof isSignedBy | undefined;
  readonly tokenCacheBytes?: number;
};

const entryOverheadBytes = 640;
const prefixOverheadBytes = 32;
/** Verifications share the thread pool with the log's writes, which must not queue behind many. */
const runningMax = 16;
/** Different tokens of one database that wait or run; see `FairShare`. */
const pendingMax = 4096;
/** How far the signer's clock may be ahead. Only `nbf` is meant to restrict a token. */
const notBeforeSkewMs = 5000;
const issuedSkewMs = 60_000;

const expired: TokenRefusal = { refusal: 'the token has expired', isFinal: true };
/** One message, so that the caller does not learn which databases and keys exist. */
const noSigner: TokenRefusal = {
  refusal:
    'the token is not valid: no signing key of the database in its "aud" verifies it. Check that "aud" is the name of the database, that `kvorum signing-key list` shows its "kid" and "alg", and that it was not altered',
  isFinal: false,
};

export class SignedTokens {
  readonly #deps: Deps;
  readonly #cache: RecentCache<{ key: string; bytes: number; access: SignedAccess }>;
  readonly #pending = new Map<string, Promise<Verdict>>();
  readonly #share = new FairShare(pendingMax);
  readonly #waiting = new Turns<() => void>();
  #running = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#cache = new RecentCache(deps.tokenCacheBytes ?? sizesWithoutBudget.tokenCacheBytes);
  }

  /** Returns the access of a token that was verified recently and is still valid. */
  find(token: string): SignedAccess | undefined {
    const access = this.#cache.get(token)?.access;
    return access !== undefined && this.refusalOf(access) === undefined ? access : undefined;
  }

  /** Returns why `access` has ended, or undefined while it lasts. */
  refusalOf({ database, expiresMs, basis }: SignedAccess): TokenRefusal | undefined {
    if (this.#now() >= expiresMs) return expired;
    const catalog = this.#deps.catalog();
    const isUnchanged =
      this.#numberOf(basis.audience) === database &&
      catalog.userSecretOf(database) === basis.secret &&
      catalog.signingKeysOf(database).some((key) => isSameKey(key, basis.signer));
    return isUnchanged ? undefined : noSigner;
  }

  /** Concurrent calls with one token share a verification. Rejects with `OverloadedError` if too many wait. */
  async verify(token: string): Promise<Verdict> {
    return await (this.find(token) ?? this.#pending.get(token) ?? this.#start(token));
  }

  #start(token: string): Verdict | Promise<Verdict> {
    const claims = parseClaims(token);
    if ('problem' in claims)
      return { refusal: `the token is not valid: ${claims.problem}`, isFinal: true };
    const untimely = refusalAt(this.#now(), claims);
    if (untimely !== undefined) return untimely;
    const [candidate] = this.#candidatesFor(claims);
    if (candidate === undefined) return noSigner;
    const { database } = candidate;
    if (!this.#share.hasRoom(database))
      throw new OverloadedError('too many new tokens are waiting for verification on this node');
    this.#share.add(database, 1);
    const verdict = this.#verifyInTurn(token, claims, database);
    this.#pending.set(token, verdict);
    return verdict;
  }

  async #verifyInTurn(token: string, claims: Claims, database: number): Promise<Verdict> {
    await new Promise<void>((resolve) => {
      this.#waiting.add(database, resolve);
      this.#runWaiting();
    });
    try {
      const tried: SigningKey[] = [];
      const isNew = (key: SigningKey): boolean =>
        !tried.some((each) => each.database === key.database && isSameKey(each, key));
      // Reads the keys again after each wait: a call that has joined since may know of a newer key.
      for (;;) {
        const key = this.#candidatesFor(claims).findLast(isNew);
        if (key === undefined) return noSigner;
        if (await (this.#deps.isSignedBy ?? isSignedBy)(token, key))
          return this.#accept(token, claims, key);
        tried.push(key);
      }
    } finally {
      this.#pending.delete(token);
      this.#share.add(database, -1);
      this.#running -= 1;
      this.#runWaiting();
    }
  }

  #runWaiting(): void {
    if (this.#running >= runningMax) return;
    this.#waiting.run(1, (start) => {
      this.#running += 1;
      start();
      return 1;
    });
  }

  #accept(token: string, claims: Claims, signer: SigningKey): Verdict {
    const { audiences, subject, read, write, expiresMs } = claims;
    const { database } = signer;
    const audience = audiences.find((name) => this.#numberOf(name) === database) ?? '';
    const secret = this.#deps.catalog().userSecretOf(database);
    if (secret === undefined) return noSigner;
    const prefixes = new KeyPrefixes({ database, secret, subject, read, write }, this.#deps.state);
    const basis = { audience, signer, secret };
    const access: SignedAccess = { database, isReadOnly: false, prefixes, expiresMs, basis };
    const refusal = this.refusalOf(access);
    if (refusal !== undefined) return refusal;
    // The subject may be a slice that retains the decoded payload.
    let bytes = entryOverheadBytes + 2 * token.length;
    for (const { length } of [...read, ...write]) bytes += prefixOverheadBytes + length;
    // A copy, because a slice would retain all headers of its request.
    this.#cache.add({ key: Buffer.from(token).toString(), bytes, access });
    return access;
  }

  /**
   * The algorithm belongs to the key: the token's header only selects among the keys. The last candidate is tried first, so
   * a token is for the first of its audiences that has its key.
   */
  #candidatesFor({ audiences, algorithm, keyId }: Claims): readonly SigningKey[] {
    return audiences.toReversed().flatMap((audience) => {
      const database = this.#numberOf(audience);
      const keys = database === undefined ? [] : this.#deps.catalog().signingKeysOf(database);
      return keys.filter((key) => key.algorithm === algorithm && key.id === (keyId ?? key.id));
    });
  }

  #numberOf(name: string): number | undefined {
    return name === defaultDatabaseName ? 0 : this.#deps.catalog().findByName(name)?.number;
  }

  /** The later of this node's clock and log time, so that a slow clock revives no token. */
  #now(): number {
    return Math.max(this.#deps.clock.wall(), this.#deps.state().now);
  }
}

function refusalAt(
  now: number,
  { expiresMs, notBeforeMs = 0, issuedMs = 0 }: Claims,
): TokenRefusal | undefined {
  if (now >= expiresMs) return expired;
  const early = (claim: string, ms: number): TokenRefusal => ({
    refusal: `the token is not valid yet: its "${claim}" is ${Math.ceil((ms - now) / 1000)} s ahead of this node's clock`,
    isFinal: true,
  });
  if (notBeforeMs > now + notBeforeSkewMs) return early('nbf', notBeforeMs);
  return issuedMs > now + issuedSkewMs ? early('iat', issuedMs) : undefined;
}

function isSameKey(one: SigningKey, other: SigningKey): boolean {
  return one.id === other.id && one.publicKey === other.publicKey;
}
