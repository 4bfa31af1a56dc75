/**
 * What a token that is narrowed to key prefixes may reach. The `require` methods throw `PermissionDeniedError`. Those for
 * reads depend on the indexes (Y-10), so they belong in the same turn as the read.
 */
import { createHash } from 'node:crypto';
import { PermissionDeniedError } from '../../api/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import { SealedIds } from './sealed-ids.ts';

type Range = { readonly start: Uint8Array; readonly end: Uint8Array };

export type IndexLookup = Pick<KvReads, 'indexOfKey' | 'indexOfRange'>;

type Commit = {
  readonly checks: readonly { readonly key: Uint8Array; readonly range?: Range }[];
  /** `end` is that of a range deletion. */
  readonly mutations: readonly { readonly key: Uint8Array; readonly end?: Uint8Array }[];
  readonly enqueues?: readonly unknown[] | undefined;
  readonly acknowledge?: readonly unknown[];
};

type Grant = {
  readonly database: number;
  readonly prefixes: readonly Uint8Array[];
  /** The same on every node, and unknown to the token's holder. */
  readonly secret: string;
};

export class KeyPrefixes {
  /** Equal for tokens with the same prefixes. */
  readonly digest: string;
  /** For the ids of sessions and uploads. */
  readonly ids: SealedIds;
  readonly #database: number;
  readonly #ranges: readonly Range[];
  readonly #indexes: () => IndexLookup;

  constructor({ database, prefixes, secret }: Grant, indexes: () => IndexLookup) {
    // No key part starts with ff, which after 00 continues a string.
    this.#ranges = prefixes.map((start) => ({ start, end: Uint8Array.of(...start, 0xff) }));
    this.#database = database;
    this.#indexes = indexes;
    this.ids = new SealedIds(secret);
    const texts = prefixes.map((prefix) => Buffer.from(prefix).toString('hex'));
    this.digest = createHash('sha256').update(texts.toSorted().join()).digest('hex');
  }

  /** Returns true if one prefix covers `key`, and all keys from there up to `end`. */
  covers(key: Uint8Array, end: Uint8Array = key): boolean {
    return this.#ranges.some(
      (range) =>
        Buffer.compare(range.start, key) <= 0 &&
        Buffer.compare(key, range.end) < 0 &&
        Buffer.compare(end, range.end) <= 0,
    );
  }

  /** For gets, watches and checks. */
  requireKeys(keys: readonly Uint8Array[]): void {
    for (const key of keys) {
      const index = this.#indexes().indexOfKey(this.#database, key);
      if (!this.covers(index?.prefix ?? key)) throw outside('key');
    }
  }

  /** For lists and counts. */
  requireList({ start, end }: Range): void {
    // A cursor may leave nothing to read.
    if (Buffer.compare(start, end) >= 0) return;
    const index = this.#indexes().indexOfRange({ database: this.#database, start, end });
    if (index === undefined) this.requireStored({ start, end });
    else if (!this.covers(index.prefix)) throw outside('range');
  }

  /** For feeds, which follow no index. */
  requireStored({ start, end }: Range): void {
    if (!this.covers(start, end)) throw outside('range');
  }

  /** A check is a read. */
  requireChecks(checks: Commit['checks']): void {
    for (const { key, range } of checks) {
      if (range === undefined) this.requireKeys([key]);
      else this.requireList(range);
    }
  }

  requireCommit({ checks, mutations, enqueues = [], acknowledge = [] }: Commit): void {
    if (enqueues.length + acknowledge.length > 0)
      throw new PermissionDeniedError('a token with key prefixes cannot enqueue or acknowledge');
    this.requireChecks(checks);
    for (const { key, end } of mutations)
      if (!this.covers(key, end)) throw outside(end?.length ? 'range' : 'key');
  }

  /** Returns the key to store. It is shared by tokens with the same prefixes, so a retry may use a newer token. */
  idempotencyKeyOf(key: Uint8Array): Uint8Array {
    return createHash('sha256').update(this.digest).update(key).digest();
  }
}

/** The same with and without an index, so that it does not reveal one. */
function outside(what: 'key' | 'range'): Error {
  return new PermissionDeniedError(
    `the ${what} is not within one of the token's prefixes, nor in an index of entries that are`,
  );
}
