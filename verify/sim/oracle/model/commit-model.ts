/** Reference model of one atomic operation: its outcome, and what it would change. A range is deleted key by key. */
import { encodeBlobHeader, type AtomicCommand } from '../../../../storage/index.ts';
import { encodeKey } from '../../../../api/model/index.ts';
import type { Bounds, Expiry, Mutation, Value } from '../../../../api/model/index.ts';
import { isInRange, modelKey, modelValue, splitModelKey, textOf } from './model-key.ts';
import type { ModelRange, ModelValue } from './model-key.ts';

/** What a key holds. */
export type Content = {
  readonly value: ModelValue;
  readonly expiresAt?: number | undefined;
  /** The uploaded blob of which `value` is the header. */
  readonly blob?: number | undefined;
};

export type CommitState = {
  readonly index: number;
  readonly now: number;
  readonly keys: readonly string[];
  readonly find: (key: string) => Content | undefined;
  /** Returns the size of an upload that has no gap. */
  readonly sizeOfUpload: (database: number, blob: number) => number | undefined;
};

/** A separate commit that an index refuses. */
export type Refused = { readonly position: number; readonly code?: string | undefined };

export type CommitOutcome =
  | {
      readonly kind: 'committed';
      readonly counters?: readonly Content[];
      readonly duplicates?: readonly number[];
      readonly refusals?: readonly Refused[];
    }
  | { readonly kind: 'rejected'; readonly code?: string | undefined }
  | {
      readonly kind: 'conflict';
      readonly failedChecks: readonly number[];
      readonly missingEntries: readonly number[];
      readonly outOfBounds?: readonly number[];
    };

export class CommitModel {
  /** The final content of each key that a mutation names. */
  readonly writes = new Map<string, Content | undefined>();
  readonly ranges: ModelRange[] = [];
  /** The keys in `ranges`. `writes` has precedence. */
  readonly rangeKeys = new Set<string>();
  readonly #counters: Content[] = [];
  readonly #command: AtomicCommand;
  readonly #state: CommitState;

  constructor(command: AtomicCommand, state: CommitState) {
    this.#command = command;
    this.#state = state;
  }

  /** Runs the mutations in order. The fields are meaningful only if the outcome is `committed`. */
  run(): CommitOutcome {
    const missingEntries: number[] = [];
    const outOfBounds: number[] = [];
    for (const [position, mutation] of this.#command.mutations.entries()) {
      const problem = this.#mutate(mutation);
      if (problem === 'rejected') return { kind: 'rejected' };
      if (problem === 'missing') missingEntries.push(position);
      if (problem === 'outOfBounds') outOfBounds.push(position);
    }
    const counters = this.#counters;
    if (missingEntries.length + outOfBounds.length === 0)
      return { kind: 'committed', ...(counters.length > 0 && { counters }) };
    return { kind: 'conflict', failedChecks: [], missingEntries, outOfBounds };
  }

  /** Returns what a read would find under each of `keys` after the commit. */
  valuesOf(keys: Iterable<string>): ReadonlyMap<string, ModelValue | undefined> {
    return new Map([...keys].map((key) => [key, this.#find(key)?.value]));
  }

  #mutate(mutation: Mutation): 'rejected' | 'missing' | 'outOfBounds' | undefined {
    const { database } = this.#command;
    const key = modelKey(database, textOf(mutation.key));
    const before = this.#find(key);
    switch (mutation.kind) {
      case 'set':
        this.#set(key, { value: modelValue(mutation.value) }, mutation.expiry);
        return undefined;
      case 'delete':
        this.writes.set(key, undefined);
        return undefined;
      case 'sum':
        this.#set(key, { value: Number(before?.value ?? 0) + Number(modelValue(mutation.value)) });
        return undefined;
      case 'increment':
      case 'boundedIncrement':
        return this.#increment(key, before, mutation);
      case 'deleteRange':
        this.#deleteRange({ start: key, end: modelKey(database, textOf(mutation.end)) });
        return undefined;
      case 'setExpiry':
        if (before === undefined) return 'missing';
        this.#set(key, before, mutation.expiry);
        return undefined;
      case 'setBlob': {
        const { blob, bytes, expiry } = mutation;
        const isTaken = [...this.writes.values()].some((content) => content?.blob === blob);
        if (isTaken || this.#state.sizeOfUpload(database, blob) !== bytes) return 'rejected';
        this.#set(key, { value: blobHeader(bytes), blob }, expiry);
        return undefined;
      }
      case 'setVersionstampedKey': {
        const stamp = `${this.#state.index.toString(16).padStart(16, '0')}0000`;
        this.#set(
          key + textOf(encodeKey([stamp])),
          { value: modelValue(mutation.value) },
          mutation.expiry,
        );
        return undefined;
      }
      case 'min':
      case 'max':
        throw new Error(`the model does not support ${mutation.kind}`);
    }
  }

  #increment(
    key: string,
    before: Content | undefined,
    { value: operand, expiry, min, max }: Partial<Bounds> & { value: Value; expiry?: Expiry },
  ): 'rejected' | 'outOfBounds' | undefined {
    const delta = modelValue(operand);
    const sum = numberOf(before?.value ?? 0) + numberOf(delta);
    const isU64 = typeof (before?.value ?? delta) === 'number';
    if (min?.length && sum < numberOf(textOf(min))) return 'outOfBounds';
    if (max?.length && sum > numberOf(textOf(max))) return 'outOfBounds';
    if (isU64 && sum < 0) return 'rejected';
    const value = isU64 ? sum : textOf(v8Double(sum));
    if (before === undefined) this.#set(key, { value }, expiry);
    else this.writes.set(key, { ...before, value });
    this.#counters.push({ value, expiresAt: this.writes.get(key)?.expiresAt });
    return undefined;
  }

  #find(key: string): Content | undefined {
    if (!this.writes.has(key)) return this.rangeKeys.has(key) ? undefined : this.#state.find(key);
    const written = this.writes.get(key);
    return (written?.expiresAt ?? Infinity) > this.#state.now ? written : undefined;
  }

  #set(key: string, { value, blob }: Content, expiry?: Expiry): void {
    const expiresAt = expiry && (expiry.kind === 'at' ? expiry.ms : this.#state.now + expiry.ms);
    this.writes.set(key, { value, expiresAt, blob });
  }

  #deleteRange(range: ModelRange): void {
    if (range.start >= range.end) return;
    this.ranges.push(range);
    for (const key of [...this.#state.keys, ...this.writes.keys()]) {
      if (!isInRange(key, range) || splitModelKey(key).database !== this.#command.database)
        continue;
      this.rangeKeys.add(key);
      if (this.writes.has(key)) this.writes.set(key, undefined);
    }
  }
}

/** The only V8 form of a counter in the simulator. */
export function v8Double(number: number): Uint8Array {
  const bytes = Buffer.from('ff0f4e'.padEnd(22, '0'), 'hex');
  bytes.writeDoubleLE(number, 3);
  return bytes;
}

function numberOf(value: ModelValue): number {
  return typeof value === 'number' ? value : Buffer.from(value, 'latin1').readDoubleLE(3);
}

/** Returns the value that an ordinary read finds under the key of a blob. */
export function blobHeader(bytes: number): ModelValue {
  return textOf(encodeBlobHeader(bytes));
}
