/** How the mutations of a transaction change what it reads in an index. */
import { readFields } from '../../api/indexed-fields/index.ts';
import {
  encodeKey,
  hasTarget,
  lengthOfKeyParts,
  type Mutation,
  type Value,
} from '../../api/model/index.ts';
import { compareBytes, concatBytes, hexOf } from '../../base/byte-arrays.ts';
import type { ClientEntry } from '../core/codec/kv-codec.ts';
import type { IndexInfo } from '../core/index-calls.ts';
import { decodeStoredKey } from '../internal/keys.ts';
import { spanOfKey, spanOfPrefix, touches, type Span } from '../internal/spans.ts';
import { unreadable, type Overlay } from './own-writes.ts';

export function mayChangeIndex(
  mutation: Mutation,
  { prefix, depth, leadingParts = 0 }: IndexInfo,
): boolean {
  const { key } = mutation;
  if (!touches(mutation, spanOfPrefix(prefix))) return false;
  if ((!depth && !leadingParts) || hasTarget(mutation, 'range')) return true;
  const parts = decodeStoredKey(key).length + (hasTarget(mutation, 'newKey') ? 1 : 0);
  const found = parts - decodeStoredKey(prefix).length;
  return depth ? found === depth : found > leadingParts;
}

export class OwnIndexWrites {
  readonly #mutations: readonly Mutation[];
  /** The written entries, by their keys in the index. */
  readonly #entries = new Map<string, ClientEntry>();
  /** The beginnings of the index keys of entries whose own key is not known yet. */
  readonly #unknown: Uint8Array[];

  /** The mutations may change the index, and leave `entries`, which have their expiries. */
  constructor(index: IndexInfo, mutations: readonly Mutation[], entries: readonly ClientEntry[]) {
    this.#mutations = mutations;
    for (const entry of entries) {
      const tail = entry.key.subarray(
        index.unique ? entry.key.length : endOfLead(index, entry.key),
      );
      for (const head of entry.value ? headsOf(index, entry.key, entry.value) : []) {
        const key = concatBytes([head, tail]);
        this.#entries.set(hexOf(key), { ...entry, key, primaryKey: entry.key });
      }
    }
    this.#unknown = mutations.flatMap((mutation) =>
      hasTarget(mutation, 'newKey') ? headsOf(index, mutation.key, mutation.value) : [],
    );
  }

  overlayOf({ start, end }: Span): Overlay {
    const isBelowEnd = (key: Uint8Array): boolean => compareBytes(key, end) < 0;
    if (
      this.#unknown.some(
        (head) => isBelowEnd(head) && compareBytes(start, spanOfPrefix(head).end) < 0,
      )
    )
      throw unreadable(
        'read the part of an index in which it has set a key with commitVersionstamp()',
      );
    const isTouched = ({ primaryKey }: ClientEntry): boolean => {
      const span = primaryKey && spanOfKey(primaryKey);
      return span !== undefined && this.#mutations.some((mutation) => touches(mutation, span));
    };
    return {
      keys: Array.from(this.#entries.values(), ({ key }) => key).filter(
        (key) => compareBytes(start, key) <= 0 && isBelowEnd(key),
      ),
      needsPrimaryKeys: true,
      replaces: () => false,
      read: (key, stored, _, withExpiry) => {
        const written = this.#entries.get(hexOf(key));
        if (!written) return stored?.versionstamp && !isTouched(stored) ? stored : undefined;
        const { expireAtMs: _expiry, ...plain } = written;
        return withExpiry === true ? written : plain;
      },
    };
  }
}

function endOfLead({ prefix, leadingParts = 0 }: IndexInfo, key: Uint8Array): number {
  return prefix.length + (lengthOfKeyParts(key.subarray(prefix.length), leadingParts) ?? 0);
}

/** Returns each key that the entry has in the index, up to the end of its fields. The commit of a refused value fails. */
function headsOf(index: IndexInfo, key: Uint8Array, value: Value): Uint8Array[] {
  const lead = key.subarray(index.prefix.length, endOfLead(index, key));
  const [outcome] = readFields(value, [index]);
  return (outcome?.kind === 'parts' ? outcome.parts : []).map((part) =>
    concatBytes([
      encodeKey([index.name]),
      lead,
      Uint8Array.from(part, (each) => each.charCodeAt(0)),
    ]),
  );
}
