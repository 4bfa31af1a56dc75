/** How the mutations of a transaction change what it reads. */
import type { Expiry, Mutation } from '../../api/model/index.ts';
import { compareBytes, concatBytes, hexOf } from '../../base/byte-arrays.ts';
import type { ClientEntry } from '../core/codec/kv-codec.ts';
import type { IndexInfo } from '../core/index-calls.ts';
import { decodeStoredKey } from '../internal/keys.ts';

/** Encoded keys from `start` up to but excluding `end`. */
export type Span = { readonly start: Uint8Array; readonly end: Uint8Array };

/** Stands in for the versionstamp of the commit. It is not null, because programs take null for an absent key. */
export const pendingVersionstamp = /* @__PURE__ */ new Uint8Array(10).fill(0xff);

/** The first byte of an encoded string. */
const stringTag = 0x02;

function followedBy(key: Uint8Array, ...bytes: number[]): Uint8Array {
  return concatBytes([key, Uint8Array.from(bytes)]);
}

export function spanOfKey(key: Uint8Array): Span {
  return { start: key, end: followedBy(key, 0x00) };
}

function spanOfPrefix(prefix: Uint8Array): Span {
  return { start: followedBy(prefix, 0x00), end: followedBy(prefix, 0xff) };
}

/** Returns the keys that share the span's first part, if the span could lie in an index of that name. */
export function spanOfName({ start, end }: Span): Span | undefined {
  if (start[0] !== stringTag) return undefined;
  const name = start.subarray(0, start.indexOf(0x00) + 1);
  const last = followedBy(name, 0xff);
  return compareBytes(end, last) <= 0 ? { start: name, end: last } : undefined;
}

/** Returns true if the mutation may change a key of the span. */
export function touches(mutation: Mutation, { start, end }: Span): boolean {
  const { kind, key } = mutation;
  if (kind === 'deleteRange') {
    return compareBytes(key, end) < 0 && compareBytes(start, mutation.end) < 0;
  }
  if (kind !== 'setVersionstampedKey') {
    return compareBytes(key, end) < 0 && compareBytes(start, key) <= 0;
  }
  // The last part is a string of hex digits, from "0" to below "g".
  return (
    compareBytes(followedBy(key, stringTag, 0x30), end) < 0 &&
    compareBytes(start, followedBy(key, stringTag, 0x67)) < 0
  );
}

export function mayChangeIndex(mutation: Mutation, { prefix, depth }: IndexInfo): boolean {
  const { kind, key } = mutation;
  if (!touches(mutation, spanOfPrefix(prefix))) return false;
  if (!depth || kind === 'deleteRange') return true;
  const parts = decodeStoredKey(key).length + (kind === 'setVersionstampedKey' ? 1 : 0);
  return parts === decodeStoredKey(prefix).length + depth;
}

export function unreadable(what: string): TypeError {
  return new TypeError(`A transaction cannot ${what}; read before you write`);
}

/** The mutations that a read must show. Later mutations of the transaction do not change it. */
export class OwnWrites {
  /** For each written key, its mutations and the range deletions that cover it, in order. */
  readonly #byKey = new Map<string, { readonly key: Uint8Array; readonly history: Mutation[] }>();
  readonly #rangeDeletes: Mutation[] = [];
  readonly #keysOnly: boolean;

  constructor(mutations: readonly Mutation[], keysOnly = false) {
    this.#keysOnly = keysOnly;
    for (const mutation of mutations) {
      const { kind, key } = mutation;
      if (kind === 'deleteRange') {
        this.#rangeDeletes.push(mutation);
        for (const written of this.#byKey.values())
          if (touches(mutation, spanOfKey(written.key))) written.history.push(mutation);
      } else if (kind !== 'setVersionstampedKey') {
        this.#byKey.set(hexOf(key), { key, history: [...this.#historyOf(key), mutation] });
      }
    }
  }

  get keys(): Uint8Array[] {
    return Array.from(this.#byKey.values(), ({ key }) => key);
  }

  /** Returns true if the stored entry makes no difference to `read`. */
  replaces(key: Uint8Array): boolean {
    return this.#historyOf(key).some(({ kind }) => kind !== 'setExpiry');
  }

  /** Returns the entry after the mutations. Expiries are estimated from `nowMs`. */
  read(
    key: Uint8Array,
    stored: ClientEntry | undefined,
    nowMs: number,
    withExpiry = false,
  ): ClientEntry | undefined {
    const expiring = (entry: ClientEntry, expiry: Expiry | undefined): ClientEntry | undefined => {
      const expireAtMs = expiry ? expiry.ms + (expiry.kind === 'in' ? nowMs : 0) : null;
      if (expireAtMs !== null && expireAtMs <= nowMs) return undefined;
      return withExpiry ? { ...entry, expireAtMs } : entry;
    };
    const history = this.#historyOf(key);
    const replacedAt = history.findLastIndex(
      ({ kind }) => kind === 'set' || kind === 'delete' || kind === 'deleteRange',
    );
    let entry = replacedAt < 0 && stored?.versionstamp ? stored : undefined;
    for (const mutation of history.slice(Math.max(0, replacedAt))) {
      const { kind } = mutation;
      if (kind === 'set') {
        const { value, expiry } = mutation;
        entry = expiring({ key, value, versionstamp: pendingVersionstamp }, expiry);
      } else if (kind === 'setExpiry') entry &&= expiring(entry, mutation.expiry);
      else if (kind !== 'delete' && kind !== 'deleteRange') {
        if (!this.#keysOnly)
          throw unreadable(
            `read a key after its own ${kind === 'boundedIncrement' ? 'increment' : kind}, because the commit computes the value`,
          );
        const expiry = 'expiry' in mutation && !entry ? mutation.expiry : undefined;
        entry = expiring({ key, value: undefined, versionstamp: pendingVersionstamp }, expiry);
      }
    }
    return entry;
  }

  #historyOf(key: Uint8Array): readonly Mutation[] {
    const written = this.#byKey.size === 0 ? undefined : this.#byKey.get(hexOf(key));
    return written?.history ?? this.#rangeDeletes.filter((range) => touches(range, spanOfKey(key)));
  }
}
