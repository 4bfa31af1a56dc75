/**
 * What a token that is narrowed to key prefixes may reach. The `require` methods throw `PermissionDeniedError`. Those for
 * reads depend on the indexes (Y-10), so they belong in the same turn as the read.
 */
import { createHash } from 'node:crypto';
import { PermissionDeniedError } from '../../api/index.ts';
import {
  countKeyParts,
  encodeKey,
  mutationNumberByKind,
  mutationTraits,
} from '../../api/model/index.ts';
import type { IndexDefinition, Mutation } from '../../api/model/index.ts';
import { bytesOfText, textOfBytes } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import { SealedIds } from './sealed-ids.ts';

type Range = { readonly start: Uint8Array; readonly end: Uint8Array };

export type IndexLookup = Pick<KvReads, 'indexOfKey' | 'indexOfRange'>;

type Commit = {
  readonly checks: readonly {
    readonly key: Uint8Array;
    readonly range?: Range & { readonly untouchedSince?: unknown };
  }[];
  /** `end` is that of a range deletion. */
  readonly mutations: readonly {
    readonly kind: Mutation['kind'] | number;
    readonly key: Uint8Array;
    readonly end?: Uint8Array;
  }[];
  readonly enqueues?: readonly unknown[] | undefined;
  readonly acknowledge?: readonly unknown[];
};

type Prefixes = readonly Uint8Array[];

type Holder = {
  readonly database: number;
  /** The same on every node, and unknown to the token's holder. */
  readonly secret: string;
} & (
  | { readonly tokenId: string; readonly prefixes: Prefixes }
  | {
      readonly subject: string;
      readonly issuer?: string | undefined;
      readonly read: Prefixes;
      readonly write: Prefixes;
    }
);

const blindNames = new Set(
  Object.entries(mutationTraits).flatMap(([kind, { readsOld }]) => (readsOld ? [] : kind)),
);

/** The result or the failure of any other kind reveals something about the entry, so the token must be able to read it. */
const blindKinds: ReadonlySet<string | number> = new Set(
  Object.entries(mutationNumberByKind).flatMap(([kind, number]) =>
    blindNames.has(kind) ? [kind, number] : [],
  ),
);

export class KeyPrefixes {
  /** Unique in the database: the subject of a signed token, or a stored token. */
  readonly user: string;
  /** Equal for stored tokens with the same prefixes, and for signed tokens with the same subject. */
  readonly digest: string;
  /** For the ids of sessions and uploads. */
  readonly ids: SealedIds;
  /** For the cursors of blobs. The id of a subject's upload is no cursor, because writing does not imply reading. */
  readonly cursorIds: SealedIds;
  readonly #database: number;
  /** As Latin-1 text, which takes a fraction of the memory of byte arrays. */
  readonly #read: readonly string[];
  readonly #write: readonly string[];
  readonly #indexes: () => IndexLookup;

  constructor(holder: Holder, indexes: () => IndexLookup) {
    this.#database = holder.database;
    this.#indexes = indexes;
    if ('subject' in holder) {
      const { issuer, subject } = holder;
      // Two issuers may give different users the same subject.
      this.user =
        issuer === undefined ? `subject:${subject}` : `issuer:${JSON.stringify([issuer, subject])}`;
      this.digest = digestOf(this.user);
      this.ids = new SealedIds(holder.secret + this.digest);
      this.cursorIds = new SealedIds(`${holder.secret}${this.digest} cursor`);
      this.#read = holder.read.map(textOfBytes);
      this.#write = holder.write.map(textOfBytes);
    } else {
      this.user = `token:${holder.tokenId}`;
      const texts = holder.prefixes.map((prefix) => Buffer.from(prefix).toString('hex'));
      this.digest = digestOf(texts.toSorted().join());
      this.ids = new SealedIds(holder.secret);
      this.cursorIds = this.ids;
      this.#read = holder.prefixes.map(textOfBytes);
      this.#write = this.#read;
    }
  }

  /** Returns true if one prefix for reading covers `key`, and all keys from there up to `end`. */
  covers(key: Uint8Array, end?: Uint8Array): boolean {
    return isCovered(this.#read, key, end);
  }

  readsPartOf(index: IndexDefinition): boolean {
    return prefixesIn(index, this.#read).length > 0;
  }

  /** For gets, watches and checks. */
  requireKeys(keys: readonly Uint8Array[]): void {
    for (const key of keys) {
      const index = this.#indexes().indexOfKey(this.#database, key);
      if (!isCovered(prefixesIn(index, this.#read), key)) throw this.#outside('key');
    }
  }

  /** For lists and counts. */
  requireList({ start, end }: Range): void {
    // A cursor may leave nothing to read.
    if (Buffer.compare(start, end) >= 0) return;
    const index = this.#indexes().indexOfRange({ database: this.#database, start, end });
    if (!isCovered(prefixesIn(index, this.#read), start, end)) throw this.#outside('range');
  }

  /** For feeds, which follow no index. */
  requireStored({ start, end }: Range): void {
    if (!this.covers(start, end)) throw this.#outside('range');
  }

  /** A check is a read. */
  requireChecks(checks: Commit['checks']): void {
    for (const { key, range } of checks) {
      if (range?.untouchedSince !== undefined)
        throw new PermissionDeniedError('a token with key prefixes cannot use untouched_since');
      if (range === undefined) this.requireKeys([key]);
      else this.requireList(range);
    }
  }

  requireCommit({ checks, mutations, enqueues = [], acknowledge = [] }: Commit): void {
    if (enqueues.length + acknowledge.length > 0)
      throw new PermissionDeniedError('a token with key prefixes cannot enqueue or acknowledge');
    this.requireChecks(checks);
    for (const { kind, key, end } of mutations) {
      if (!isCovered(this.#write, key, end))
        throw this.#outside(end?.length ? 'range' : 'key', 'write');
      if (!blindKinds.has(kind) && !this.covers(key)) throw new PermissionDeniedError(readNeeded);
    }
  }

  /** Returns the positions of the checks that cover keys which the token may not write. */
  unwritableOf(checks: Commit['checks']): readonly number[] {
    const database = this.#database;
    return checks.flatMap(({ key, range }, position) => {
      const index =
        range === undefined
          ? this.#indexes().indexOfKey(database, key)
          : this.#indexes().indexOfRange({ database, start: range.start, end: range.end });
      const isWritable = isCovered(prefixesIn(index, this.#write), range?.start ?? key, range?.end);
      return isWritable ? [] : [position];
    });
  }

  /** A session, an upload and a commit without mutations write no key, but take space. */
  requireWriter(): void {
    if (this.#write.length === 0)
      throw new PermissionDeniedError('the token has no "write" prefixes, so it can only read');
  }

  /** Returns the key to store. It is shared by tokens with the same `digest`, so a retry may use a newer token. */
  idempotencyKeyOf(key: Uint8Array): Uint8Array {
    return createHash('sha256').update(this.digest).update(key).digest();
  }

  /** The same with and without an index, so that it does not reveal one. */
  #outside(what: 'key' | 'range', claim: 'read' | 'write' = 'read'): Error {
    const isStored = this.#read === this.#write;
    const prefixes = isStored ? 'prefixes' : `"${claim}" prefixes`;
    const index = isStored || claim === 'read' ? ', nor in an index of entries that are' : '';
    return new PermissionDeniedError(
      `the ${what} is not within one of the token's ${prefixes}${index}`,
    );
  }
}

const readNeeded =
  'a sum, min, max, increment, change of expiry or If-Match depends on the entry, so the key must also be within one of the token\'s "read" prefixes';

/** Returns the prefixes of the index keys under which all entries lie within `prefixes`. Without an index, `prefixes`. */
function prefixesIn(
  index: IndexDefinition | undefined,
  prefixes: readonly string[],
): readonly string[] {
  if (index === undefined) return prefixes;
  const { name, prefix, leadingParts = 0 } = index;
  if (isCovered(prefixes, prefix)) return [''];
  const [root, on] = [textOfBytes(encodeKey([name])), textOfBytes(prefix)];
  return prefixes.flatMap((own) => {
    const lead = own.slice(on.length);
    // The rest of a longer string is malformed, and has no count.
    const count = own.startsWith(on) ? countKeyParts(bytesOfText(lead)) : undefined;
    return count !== undefined && count <= leadingParts ? [root + lead] : [];
  });
}

function isCovered(prefixes: readonly string[], key: Uint8Array, end?: Uint8Array): boolean {
  const first = textOfBytes(key);
  const last = end?.length ? textOfBytes(end) : undefined;
  // No key part starts with ff, which after 00 continues a string.
  return prefixes.some(
    (prefix) =>
      first.startsWith(prefix) &&
      first[prefix.length] !== '\u00FF' &&
      (last === undefined || last <= `${prefix}\u00FF`),
  );
}

function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
