/** Reference model of idempotency keys. Time is log time. */
import type { Command } from '../../../../storage/index.ts';
import type { Swap } from './catalog-model.ts';
import { ExpiryModel } from './expiry-model.ts';
import { modelKey, textOf } from './model-key.ts';
import { handled, identityOf, type SessionVerdict } from './session-model.ts';

const dayMs = 86_400_000;
export const keptMsMin = 60_000;

type Position = { readonly index: number; readonly term: number; readonly now: number };

/** What the node made of an entry. */
type Seen = {
  readonly result: string;
  /** A repeat gets that result. */
  readonly isKept: boolean;
  /** Whether the command's database has a limit on its size, and whether the node refused the command for a limit. */
  readonly isLimited: boolean;
  readonly isOverQuota: boolean;
};

type First = {
  readonly request: string;
  readonly result: string;
  readonly index: number;
  readonly data: Data;
  readonly user: string | undefined;
  readonly keyBytes: number;
};

/** The results that a replacement swaps with the entries. */
type Data = {
  /** The number in its storage keys. */
  readonly space: number;
  /** It was once replaced, so it has all results of its entries. */
  isKept: boolean;
  swappedInAt: number;
  replaces: readonly Data[];
};

/** The simulator's limits are tiny, so they all give the least allowance. */
const allowance = 2 ** 20;
/** The most that a result takes beside its key, which counts twice. */
const resultBytesMax = 400;

const replaced = handled('refused by the session: replaced');

export class IdempotencyModel {
  readonly #first = new Map<string, First>();
  readonly #data = new Map<number, Data>();
  readonly #expiries = new ExpiryModel();
  /** By log index. Keys still expire while a run ends, so a node may be a sweep behind. */
  readonly #counts: number[] = [];

  /** Returns how many keys are remembered after the entry at `index`. */
  countAt(index: number): number {
    return this.#counts[index] ?? 0;
  }

  /** Call it for every entry, after `expire`. Returns undefined without a key. */
  apply(
    command: Command | undefined,
    { index, now }: Position,
    seen: Seen,
  ): SessionVerdict | undefined {
    this.#counts[index] = this.#first.size;
    if (command?.kind !== 'atomic' || command.idempotency === undefined) return undefined;
    const { result, isKept } = seen;
    const { key, caller } = command.idempotency;
    const data = this.#dataOf(command.database);
    const name = nameOf(data, key);
    const request = identityOf({ ...command, database: 0 });
    const first = this.#first.get(name);
    if (first?.request === request)
      return { kind: 'handled', result: first.result, isRepeat: true };
    if (first !== undefined) return handled('keyReused');
    const isReplaced = data.replaces.some((old) => {
      const found = this.#first.get(nameOf(old, key));
      const isCommitted = found?.request === request && found.result.startsWith('committed');
      return isCommitted && found.index < data.swappedInAt;
    });
    if (isReplaced) return replaced;
    const deadline = command.idempotency.deadlineMs || now + dayMs;
    if (now >= deadline || now + dayMs < deadline) return handled(`out of window at ${now}`);
    const user = caller === '*' ? undefined : caller;
    const refusal = user === undefined ? undefined : this.#checkShare(data, user, seen);
    if (refusal !== undefined) return refusal;
    if (!isKept) return { kind: 'executed' };
    this.#first.set(name, { request, result, index, data, user, keyBytes: key.length });
    this.#expiries.onWritten(name, index, Math.max(deadline, now + keptMsMin));
    this.#counts[index] = this.#first.size;
    return { kind: 'executed' };
  }

  resultOf(database: number, key: Uint8Array): string | undefined {
    return this.#first.get(nameOf(this.#dataOf(database), key))?.result;
  }

  onReplaced({ target, copy, kept }: Swap, index: number): void {
    const [old, next] = [this.#dataOf(target), this.#dataOf(copy)];
    if (!next.isKept) next.replaces = [old, ...old.replaces, ...next.replaces].slice(0, 4);
    next.swappedInAt = index;
    old.isKept = true;
    this.#data.set(copy, this.#dataOf(kept)).set(target, next).set(kept, old);
  }

  /** Returns how many keys the leader's command makes the cluster forget. */
  expire(...sweep: Parameters<ExpiryModel['expire']>): number {
    const names = this.#expiries.expire(...sweep);
    for (const name of names) this.#first.delete(name);
    return names.length;
  }

  #dataOf(database: number): Data {
    return this.#data.getOrInsertComputed(database, () => ({
      space: database,
      isKept: false,
      swappedInAt: 0,
      replaces: [],
    }));
  }

  /** The model knows sizes only roughly. So it says when a user must be refused, and when a user may be refused. */
  #checkShare(data: Data, user: string, seen: Seen): SessionVerdict | undefined {
    if (!seen.isLimited) return undefined;
    const held = new Map<string, number>();
    let ownAtLeast = 0;
    for (const first of this.#first.values()) {
      if (first.data !== data || first.user === undefined) continue;
      held.set(first.user, (held.get(first.user) ?? 0) + 2 * first.keyBytes + resultBytesMax);
      if (first.user === user) ownAtLeast += 2 * first.keyBytes;
    }
    if (!seen.isOverQuota)
      return ownAtLeast > 0.71 * allowance ? handled("a refusal for the user's share") : undefined;
    const own = held.get(user) ?? 0;
    held.delete(user);
    const others = [...held.values()].reduce((sum, bytes) => sum + bytes, 0);
    const counted = held.size === 1 ? Math.min(others, 0.64 * allowance) : others;
    return own >= 0.8 * (0.8 * allowance - counted) ? handled(seen.result) : undefined;
  }
}

/** As in the expiry index. */
function nameOf({ space }: Data, key: Uint8Array): string {
  const number = Buffer.alloc(4);
  number.writeUInt32BE(space);
  return modelKey(0xff_ff_ff_ff, textOf(number) + textOf(key));
}
