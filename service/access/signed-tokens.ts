/**
 * Verifies the tokens that applications sign for their users (U-1) or that trusted providers issue (U-6), and remembers the recent ones. The cache holds only
 * which key signed a token. Every use checks the expiry and that key, so no change of the catalog has to clear it.
 */
import { OverloadedError } from '../../api/index.ts';
import { fillPrefixes, splitGuard, type PublicSigningKey } from '../../api/model/index.ts';
import { FairShare } from '../../base/fair-share.ts';
import { sizesWithoutBudget } from '../../base/memory-budget.ts';
import { RecentCache } from '../../base/recent-cache.ts';
import { FairQueue } from '../../base/fair-queue.ts';
import { defaultDatabaseName, type CatalogReads, type StoredIssuer } from '../../storage/index.ts';
import { findPart, findRefusedClaim, findGuardedClaim, type Fields } from './claim-lookup.ts';
import { KeyPrefixes, type IndexLookup } from './key-prefixes.ts';
import { isSignedBy } from './signature.ts';
import { parseClaims, type Claims } from './token-claims.ts';

export { isSignedToken } from './token-claims.ts';

export type SignedAccess = {
  readonly database: number;
  readonly isReadOnly: false;
  readonly prefixes: KeyPrefixes;
  readonly expiresMs: number;
  readonly subject: string;
  /** The state of the catalog on which this access rests. */
  readonly basis: Candidate & { readonly secret: string };
};

/** A key that may have signed a token: a signing key of the database with the name `audience`, or a key of an issuer. */
type Candidate = { readonly database: number; readonly signer: PublicSigningKey } & (
  | { readonly audience: string; readonly issuer?: undefined }
  | { readonly issuer: StoredIssuer }
);

/** Unless `isFinal`, the key or the database may be in entries that this node has not applied. */
export type TokenRefusal = { readonly refusal: string; readonly isFinal: boolean };

type Verdict = SignedAccess | TokenRefusal;

type Deps = {
  readonly catalog: () => Pick<
    CatalogReads,
    'findByName' | 'signingKeysOf' | 'issuersOf' | 'issuersNamed' | 'userSecretOf'
  >;
  /** The Unix time by which tokens expire. */
  readonly now: () => number;
  readonly state: () => IndexLookup;
  /** See `IssuerKeys.refreshForToken`. */
  readonly refreshKeys?: ((issuer: StoredIssuer) => Promise<void>) | undefined;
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
/** Of an issuer's keys. A token without a `kid` fits all keys of its algorithm. */
const triedKeysMax = 16;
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

const noIssuer =
  'the token is not valid: no database trusts its "iss" and "aud" with its key, and no signing key of the database in its "aud" verifies it. Compare the token with `kvorum issuer list` or `kvorum signing-key list`';

export class SignedTokens {
  readonly #deps: Deps;
  readonly #cache: RecentCache<{ key: string; bytes: number; access: SignedAccess }>;
  readonly #pending = new Map<string, Promise<Verdict>>();
  readonly #share = new FairShare(pendingMax);
  readonly #waiting = new FairQueue<() => void>();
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
    if (this.#deps.now() >= expiresMs) return expired;
    const catalog = this.#deps.catalog();
    const isUnchanged =
      catalog.userSecretOf(database) === basis.secret &&
      this.#currentKeysOf(basis).some((key) => isSameKey(key, basis.signer));
    if (isUnchanged) return undefined;
    return basis.issuer === undefined ? noSigner : { refusal: noIssuer, isFinal: false };
  }

  /** Returns true if the issuer of `access` now has other terms, under which the token may still be valid. */
  isSuperseded({ database, basis: { issuer } }: SignedAccess): boolean {
    if (issuer === undefined) return false;
    const current = this.#deps.catalog().issuersOf(database);
    return current.some(
      ({ name, requestId }) => name === issuer.name && requestId !== issuer.requestId,
    );
  }

  /** Concurrent calls with one token share a verification. Rejects with `OverloadedError` if too many wait. */
  async verify(token: string): Promise<Verdict> {
    return await (this.find(token) ?? this.#pending.get(token) ?? this.#start(token));
  }

  #start(token: string): Verdict | Promise<Verdict> {
    const claims = parseClaims(token);
    if ('problem' in claims)
      return { refusal: `the token is not valid: ${claims.problem}`, isFinal: true };
    const untimely = refusalAt(this.#deps.now(), claims);
    if (untimely !== undefined) return untimely;
    const { database } = this.#candidatesFor(claims)[0] ?? this.#findIssuer(claims) ?? {};
    if (database === undefined) return unverified(claims);
    if (!this.#share.hasRoom(database, 1, undefined))
      throw new OverloadedError('too many new tokens are waiting for verification on this node');
    this.#share.add(database, 1, undefined);
    const verdict = this.#verifyNew(token, claims, database);
    this.#pending.set(token, verdict);
    return verdict;
  }

  async #verifyNew(token: string, claims: Claims, database: number): Promise<Verdict> {
    const tried: Candidate[] = [];
    try {
      const verdict = await this.#verifyQueued(token, claims, database, tried);
      const issuer = verdict === undefined ? this.#findIssuer(claims) : undefined;
      if (issuer === undefined) return verdict ?? unverified(claims);
      // The provider may have a new key. The wait is outside the fair queue, so a slow provider delays no other token.
      await this.#deps.refreshKeys?.(issuer);
      return (await this.#verifyQueued(token, claims, database, tried)) ?? unverified(claims);
    } finally {
      this.#pending.delete(token);
      this.#share.add(database, -1, undefined);
    }
  }

  /** Returns undefined if no key verifies the token. */
  async #verifyQueued(
    token: string,
    claims: Claims,
    database: number,
    tried: Candidate[],
  ): Promise<Verdict | undefined> {
    await new Promise<void>((resolve) => {
      this.#waiting.add(database, resolve, undefined);
      this.#runWaiting();
    });
    try {
      const isNew = (key: Candidate): boolean =>
        !tried.some((each) => each.database === key.database && isSameKey(each.signer, key.signer));
      // Reads the keys again after each wait: a call that has joined since may know of a newer key.
      for (;;) {
        const candidate = this.#candidatesFor(claims).find(isNew);
        if (candidate === undefined) return undefined;
        if (await (this.#deps.isSignedBy ?? isSignedBy)(token, candidate.signer))
          return this.#accept(token, claims, candidate);
        tried.push(candidate);
      }
    } finally {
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

  #accept(token: string, claims: Claims, candidate: Candidate): Verdict {
    const { subject, expiresMs, provider } = claims;
    const { database, issuer } = candidate;
    const secret = this.#deps.catalog().userSecretOf(database);
    if (secret === undefined) return unverified(claims);
    const refused = issuer && provider && findTermsRefusal(issuer, provider.payload);
    if (refused !== undefined)
      return { refusal: `the token is not accepted: ${refused}`, isFinal: false };
    // A user may have a say in a provider's claims, so only the database's own terms grant anything.
    const [read, write] =
      issuer === undefined || provider === undefined
        ? [claims.read, claims.write]
        : [
            fill(splitGuard(issuer.read).read, provider.payload),
            fill(issuer.write, provider.payload),
          ];
    const holder = { database, secret, subject, issuer: issuer?.name, read, write };
    const prefixes = new KeyPrefixes(holder, this.#deps.state);
    const basis = { secret, ...candidate };
    const access: SignedAccess = {
      database,
      isReadOnly: false,
      prefixes,
      expiresMs,
      subject,
      basis,
    };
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
   * The algorithm belongs to the key: the token's header only selects among the keys. A token is for the first of its
   * audiences that has its key. Issuers come last, so that no tenant can claim the tokens of another's signing key.
   */
  #candidatesFor(claims: Claims): readonly Candidate[] {
    const { audiences, algorithm, keyId } = claims;
    const own = audiences.flatMap((audience): Candidate[] => {
      const database = this.#numberOf(audience);
      if (database === undefined) return [];
      return this.#deps
        .catalog()
        .signingKeysOf(database)
        .map((signer) => ({ database, signer, audience }))
        .toReversed();
    });
    const fits = (signer: PublicSigningKey): boolean =>
      signer.algorithm === algorithm && signer.id === (keyId ?? signer.id);
    const named = own.filter(({ signer }) => fits(signer));
    const issuer = this.#findIssuer(claims);
    if (issuer === undefined) return named;
    const { database, keys, keysUrl } = issuer;
    // A key from PEM lacks the id that its provider uses.
    const isOnlyKey = keysUrl === '' && keys.length === 1 && keys[0]?.algorithm === algorithm;
    const issued = isOnlyKey ? keys : keys.filter(fits).slice(0, triedKeysMax);
    return [...named, ...issued.map((signer) => ({ database, signer, issuer }))];
  }

  #findIssuer({ provider }: Claims): StoredIssuer | undefined {
    if (provider === undefined) return undefined;
    const issuers = this.#deps.catalog().issuersNamed(provider.issuer);
    for (const audience of issuers.length === 0 ? [] : provider.audiences) {
      const issuer = issuers.find(({ audiences }) => audiences.includes(audience));
      if (issuer !== undefined) return issuer;
    }
    return undefined;
  }

  #currentKeysOf(basis: Candidate): readonly PublicSigningKey[] {
    const catalog = this.#deps.catalog();
    const { database, issuer } = basis;
    if (issuer !== undefined)
      return (
        catalog.issuersOf(database).find(({ requestId }) => requestId === issuer.requestId)?.keys ??
        []
      );
    return this.#numberOf(basis.audience) === database ? catalog.signingKeysOf(database) : [];
  }

  #numberOf(name: string): number | undefined {
    return name === defaultDatabaseName ? 0 : this.#deps.catalog().findByName(name)?.number;
  }
}

/** The claim's value is left out, because a user may be able to choose it. */
function findTermsRefusal({ read, rules }: StoredIssuer, payload: Fields): string | undefined {
  const claim = rules && findRefusedClaim(payload, rules);
  if (claim !== undefined)
    return `a rule of its issuer refuses its claim "${claim}". Compare the token with \`kvorum issuer list\``;
  const { guard } = splitGuard(read);
  const guarded = guard && findGuardedClaim(payload, guard, rules);
  return (
    guarded &&
    `it is that of ${guarded.who}. To admit such tokens, repeat \`kvorum issuer set\` with ${guarded.flag}`
  );
}

function fill(prefixes: readonly Uint8Array[], payload: Fields): Uint8Array[] {
  return fillPrefixes(prefixes, (name) => findPart(payload, name));
}

function unverified({ provider }: Claims): TokenRefusal {
  if (provider === undefined) return noSigner;
  const hint = provider.problem === undefined ? '' : `. For a signing key, ${provider.problem}`;
  return { refusal: noIssuer + hint, isFinal: false };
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

function isSameKey(one: PublicSigningKey, other: PublicSigningKey): boolean {
  return one.id === other.id && one.publicKey === other.publicKey;
}
