/** How the mutations of a transaction change what it reads. */
import {
  hasTarget,
  mutationTraits,
  type Expiry,
  type Mutation,
  type Value,
} from '../../api/model/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { ClientEntry } from '../core/codec/kv-codec.ts';
import { spanOfKey, touches } from '../internal/spans.ts';
import type { ValueCodec } from '../internal/values.ts';
import { combine, type Combining } from './own-counters.ts';

/** Stands in for the versionstamp of the commit. It is not null, because programs take null for an absent key. */
export const pendingVersionstamp = /* @__PURE__ */ new Uint8Array(10).fill(0xff);

/** What the transaction's earlier writes make of the stored entries in a read. */
export type Overlay = Pick<OwnWrites, 'keys' | 'replaces' | 'read'> & {
  readonly needsPrimaryKeys?: true;
};

export function unreadable(what: string): TypeError {
  return new TypeError(`A transaction cannot ${what}; read before you write`);
}

function isReplacing({ kind }: Mutation): boolean {
  return !mutationTraits[kind].readsOld;
}

/** The mutations that a read must show. Later mutations of the transaction do not change it. */
export class OwnWrites {
  /** For each written key, its mutations and the range deletions that cover it, in order. */
  readonly #byKey = new Map<string, { readonly key: Uint8Array; readonly history: Mutation[] }>();
  readonly #rangeDeletes: Mutation[] = [];
  readonly #codec: ValueCodec;
  readonly #keysOnly: boolean;

  constructor(mutations: readonly Mutation[], codec: ValueCodec, keysOnly = false) {
    this.#codec = codec;
    this.#keysOnly = keysOnly;
    for (const mutation of mutations) {
      const { key } = mutation;
      if (hasTarget(mutation, 'range')) {
        this.#rangeDeletes.push(mutation);
        for (const written of this.#byKey.values())
          if (touches(mutation, spanOfKey(written.key))) written.history.push(mutation);
      } else if (hasTarget(mutation, 'key')) {
        this.#byKey.set(hexOf(key), { key, history: [...this.#historyOf(key), mutation] });
      }
    }
  }

  get keys(): Uint8Array[] {
    return Array.from(this.#byKey.values(), ({ key }) => key);
  }

  /** Returns true if the stored entry makes no difference to `read`. */
  replaces(key: Uint8Array): boolean {
    return this.#historyOf(key).some(isReplacing);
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
    const pending = (value: Value | undefined): ClientEntry => ({
      key,
      value,
      versionstamp: pendingVersionstamp,
    });
    const history = this.#historyOf(key);
    const replacedAt = history.findLastIndex(isReplacing);
    let entry = replacedAt < 0 && stored?.versionstamp ? stored : undefined;
    for (const mutation of history.slice(Math.max(0, replacedAt))) {
      switch (mutation.kind) {
        case 'set':
          entry = expiring(pending(mutation.value), mutation.expiry);
          break;
        case 'delete':
        case 'deleteRange':
          entry = undefined;
          break;
        case 'setExpiry':
          entry &&= expiring(entry, mutation.expiry);
          break;
        case 'sum':
        case 'min':
        case 'max':
          entry = expiring(pending(this.#combine(mutation, entry)), undefined);
          break;
        case 'increment':
        case 'boundedIncrement': {
          // An increment keeps the expiry, and gives one only to a new key.
          const changed = pending(this.#combine(mutation, entry));
          entry = entry ? { ...entry, ...changed } : expiring(changed, mutation.expiry);
          break;
        }
        case 'setBlob':
        case 'setVersionstampedKey':
          throw unreadable(`read a key after its own ${mutation.kind}`);
      }
    }
    return entry;
  }

  #combine(mutation: Combining, entry: ClientEntry | undefined): Value | undefined {
    if (this.#keysOnly) return undefined;
    const value = combine(this.#codec, mutation, entry?.value);
    if (value !== undefined) return value;
    const name = mutation.kind === 'boundedIncrement' ? 'increment' : mutation.kind;
    throw unreadable(`read a key after its own ${name} that does not fit the stored value`);
  }

  #historyOf(key: Uint8Array): readonly Mutation[] {
    const written = this.#byKey.size === 0 ? undefined : this.#byKey.get(hexOf(key));
    return written?.history ?? this.#rangeDeletes.filter((range) => touches(range, spanOfKey(key)));
  }
}
