/** Finds tokens in the catalog, which stores only their SHA-256. */
import { createHash, timingSafeEqual } from 'node:crypto';
import type { CatalogReads, Token } from '../../storage/index.ts';
import type { Rights } from '../ports/access.ts';
import { KeyPrefixes, type IndexLookup } from './key-prefixes.ts';

export type StoredAccess = Rights & { readonly stored: Token };

type Deps = { readonly catalog: () => CatalogReads; readonly state: () => IndexLookup };

const cachedTokensMax = 100_000;
const noHash = '0'.repeat(64);

export class StoredTokens {
  readonly #deps: Deps;
  /** V8 hashes map keys with a secret seed, so the lookup time does not reveal how close a guess is. */
  readonly #cache = new Map<string, StoredAccess>();

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** True even if the token has expired, until the catalog removes it. */
  has({ stored }: StoredAccess): boolean {
    return this.#deps.catalog().findToken(stored.hash) === stored;
  }

  /** Finds only a token that `find` has returned before, and needs no hash. */
  findCached(token: string): StoredAccess | undefined {
    const known = this.#cache.get(token);
    return known !== undefined && this.has(known) ? known : undefined;
  }

  /** The comparison takes the same time whether or not the token exists. */
  find(token: string): StoredAccess | undefined {
    const { catalog, state } = this.#deps;
    const hash = sha256(token);
    const stored = catalog().findToken(hash.toString('hex'));
    const expected = Buffer.from(stored?.hash ?? noHash, 'hex');
    if (!timingSafeEqual(hash, expected) || stored === undefined) return undefined;
    const { id, salt = '', database, tokenKind, scope } = stored;
    const { prefixes = [], expiresMs = 0 } = scope ?? {};
    const holder = { database, tokenId: id, prefixes, secret: id + salt };
    const access = {
      database,
      isReadOnly: tokenKind === 'readOnly',
      prefixes: prefixes.length > 0 ? new KeyPrefixes(holder, state) : undefined,
      expiresMs: expiresMs || undefined,
      stored,
    };
    if (this.#cache.size >= cachedTokensMax) this.#cache.clear();
    this.#cache.set(token, access);
    return access;
  }
}

export function sha256(token = ''): Buffer {
  return createHash('sha256').update(token).digest();
}
