/** How the mutations of a transaction change what it reads. */
import type { Expiry, Mutation } from '../../api/model/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { ClientEntry } from '../core/codec/kv-codec.ts';
import { spanOfKey, touches } from '../internal/spans.ts';
import type { ValueCodec } from '../internal/values.ts';
import { combine } from './own-counters.ts';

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
  return kind === 'set' || kind === 'delete' || kind === 'deleteRange';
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
    const history = this.#historyOf(key);
    const replacedAt = history.findLastIndex(isReplacing);
    let entry = replacedAt < 0 && stored?.versionstamp ? stored : undefined;
    for (const mutation of history.slice(Math.max(0, replacedAt))) {
      const { kind } = mutation;
      if (kind === 'set') {
        const { value, expiry } = mutation;
        entry = expiring({ key, value, versionstamp: pendingVersionstamp }, expiry);
      } else if (kind === 'setExpiry') entry &&= expiring(entry, mutation.expiry);
      else if (kind !== 'setVersionstampedKey' && 'value' in mutation) {
        const value = this.#keysOnly ? undefined : combine(this.#codec, mutation, entry?.value);
        if (!this.#keysOnly && value === undefined)
          throw unreadable(
            `read a key after its own ${kind === 'boundedIncrement' ? 'increment' : kind} that does not fit the stored value`,
          );
        const changed = { key, value, versionstamp: pendingVersionstamp };
        // Only an increment keeps the expiry, and it gives one only to a new key.
        const keepsExpiry = entry && (kind === 'increment' || kind === 'boundedIncrement');
        entry = keepsExpiry
          ? { ...entry, ...changed }
          : expiring(changed, 'expiry' in mutation ? mutation.expiry : undefined);
      }
    }
    return entry;
  }

  #historyOf(key: Uint8Array): readonly Mutation[] {
    const written = this.#byKey.size === 0 ? undefined : this.#byKey.get(hexOf(key));
    return written?.history ?? this.#rangeDeletes.filter((range) => touches(range, spanOfKey(key)));
  }
}
