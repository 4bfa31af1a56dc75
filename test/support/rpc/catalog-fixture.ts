/** A catalog that tests fill with databases and known tokens. */
import { createHash } from 'node:crypto';
import { asClusterId, asLogIndex, asTerm, asWallMs } from '../../../base/brand.ts';
import type { PublicSigningKey, TokenKind } from '../../../api/model/index.ts';
import type { CatalogCommand } from '../../../storage/kv/model/catalog-command.ts';
import { Catalog } from '../../../storage/kv/catalog/catalog.ts';
import type { CommandResult } from '../../../storage/kv/model/command.ts';

export const CATALOG_CLUSTER = asClusterId('0123456789abcdef0123456789abcdef');

export function uuidOf(n: number): string {
  return `01234567-89ab-4cde-8f01-${String(n).padStart(12, '0')}`;
}

/** Databases are given as for `uuidOf`, with 0 for the default one. */
export function replacementOf(
  target: number,
  copy: number,
  kept: number,
  keptName = `old-${kept}`,
): CatalogCommand {
  const id = target === 0 ? '' : uuidOf(target);
  return { kind: 'replaceDatabase', id, copyId: uuidOf(copy), keptId: uuidOf(kept), keptName };
}

export function tokenIdOf(n: number): string {
  return String(n).padStart(16, '0');
}

export function hashOf(token: string): string {
  return createHash('sha256').update(token).digest('hex');
}

export class CatalogFixture {
  catalog = new Catalog();
  clusterVersion = 6;
  readonly stored = new Map<string, unknown>();
  #index = 0;

  apply(command: CatalogCommand): CommandResult {
    this.#index += 1;
    const at = { index: asLogIndex(this.#index), term: asTerm(1), now: asWallMs(this.#index) };
    const state = {
      clusterVersion: this.clusterVersion,
      find: (key: string) => this.stored.get(key),
    };
    const { result, writes } = this.catalog.execute(command, at, state);
    for (const [key, text] of writes) this.stored.set(key, text);
    if (result === undefined) throw new Error('no result');
    return result;
  }

  /** Creates databases numbered from 1. */
  createDatabases(...names: readonly string[]): void {
    for (const [at, name] of names.entries()) {
      this.apply({ kind: 'createDatabase', id: uuidOf(at + 1), name });
    }
  }

  dropDatabase(n: number): void {
    this.apply({ kind: 'dropDatabase', id: uuidOf(n) });
  }

  /** Creates the token `text`, with the id `tokenIdOf(n)`. */
  createToken(n: number, text: string, tokenKind: TokenKind, database = 0): void {
    const hash = hashOf(text);
    this.apply({ kind: 'createToken', id: tokenIdOf(n), hash, tokenKind, database, label: '' });
  }

  addSigningKey(database: number, key: PublicSigningKey): void {
    const request = {
      database,
      requestId: tokenIdOf(this.#index),
      secret: `secret-${this.#index}`,
    };
    this.apply({ kind: 'addSigningKey', ...request, ...key, label: '' });
  }

  removeSigningKey(database: number, id: string): void {
    this.apply({ kind: 'removeSigningKey', database, requestId: tokenIdOf(this.#index), id });
  }

  revokeToken(n: number): void {
    this.apply({ kind: 'revokeToken', id: tokenIdOf(n) });
  }
}
