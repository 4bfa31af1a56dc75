import type { CommitPlan, PlannedMutation } from './internal/commit.ts';
import { denoInspect, inheritFromDeno } from './internal/deno-runtime.ts';
import type { Inspect } from './internal/deno-runtime.ts';
import { describeCommit } from './internal/describe-commit.ts';
import { planEnqueue } from './internal/enqueue.ts';
import type { PlannedEnqueue } from './internal/enqueue.ts';
import { checkCount, planExpiry } from './internal/expiry.ts';
import { checkArguments } from './internal/signatures.ts';
import { checkExpiry, isAbsent, type Scope } from './internal/arguments.ts';
import { KvU64 } from './kv-u64.ts';
import { rangeOf } from './list-iterator.ts';
import type {
  AtomicCheck,
  KvBounds,
  KvCommitError,
  KvCommitOptions,
  KvCommitResult,
  KvCounterValue,
  KvEnqueueOptions,
  KvExpiry,
  KvKey,
  KvListSelector,
  KvMutation,
  KvSetOptions,
} from './types.ts';
import { serializeValue } from './internal/values.ts';
import type { ValueCodec } from './internal/values.ts';

export type Commit = (
  plan: CommitPlan,
  options: KvCommitOptions,
) => Promise<KvCommitResult | KvCommitError>;

/** A builder for one commit: a set of checks and mutations that succeed or fail together. */
export class AtomicOperation {
  static {
    inheritFromDeno(this, 'AtomicOperation');
  }

  readonly #codec: ValueCodec;
  readonly #commit: Commit;
  readonly #checks: AtomicCheck[] = [];
  readonly #mutations: PlannedMutation[] = [];
  readonly #enqueues: PlannedEnqueue[] = [];
  readonly #acknowledge: readonly Uint8Array[];
  readonly #scope: Scope;

  /** Use `Kv.atomic()` to create one. The commit also acknowledges the queue deliveries in `acknowledge`. @internal */
  constructor(
    codec: ValueCodec,
    commit: Commit,
    acknowledge: readonly Uint8Array[] = [],
    scope: Scope = {},
  ) {
    this.#codec = codec;
    this.#commit = commit;
    this.#acknowledge = acknowledge;
    this.#scope = scope;
  }

  /** Makes the commit conditional: each key must have the given versionstamp, or be absent if that is `null`. */
  check(...checks: AtomicCheck[]): this {
    // Copied, so that a later change by the caller has no effect.
    for (const check of checks) {
      this.#checks.push({ key: check.key, versionstamp: check.versionstamp });
    }
    return this;
  }

  /** Adds mutations given as objects. */
  mutate(...mutations: KvMutation[]): this {
    for (const mutation of mutations) {
      // Deno's own errors come first.
      const planned = planMutation(this.#codec, mutation);
      if (mutation.type === 'set') checkExpiry('atomic.mutate', mutation);
      this.#mutations.push(planned);
    }
    return this;
  }

  /** Adds `n` (0 to 2^64 - 1) to the `KvU64` at `key`, modulo 2^64. An absent key is set to `n`. */
  sum(key: KvKey, n: bigint): this {
    checkArguments('atomic.sum', arguments, this.#scope);
    return this.#combine('sum', key, n);
  }

  /** Sets the `KvU64` at `key` to the smaller of its value and `n`. An absent key is set to `n`. */
  min(key: KvKey, n: bigint): this {
    checkArguments('atomic.min', arguments, this.#scope);
    return this.#combine('min', key, n);
  }

  /** Sets the `KvU64` at `key` to the larger of its value and `n`. An absent key is set to `n`. */
  max(key: KvKey, n: bigint): this {
    checkArguments('atomic.max', arguments, this.#scope);
    return this.#combine('max', key, n);
  }

  /**
   * Adds `delta` to the counter at `key`, like `Kv.increment`. The commit's result has it in `counters`. The commit fails
   * like a check if the counter would be below `min` or above `max`.
   */
  increment(key: KvKey, delta?: KvCounterValue, options?: KvSetOptions & KvBounds): this {
    checkArguments('atomic.increment', arguments, this.#scope);
    this.#mutations.push(planIncrement(this.#codec, key, delta, options));
    return this;
  }

  /** Sets `key` to `value`, replacing any existing entry. */
  set(key: KvKey, value: unknown, options?: KvSetOptions): this {
    checkArguments('atomic.set', arguments, this.#scope);
    this.#mutations.push(planSet(this.#codec, key, value, options));
    return this;
  }

  /** Deletes `key` if it exists. */
  delete(key: KvKey): this {
    checkArguments('atomic.delete', arguments, this.#scope);
    this.#mutations.push({ type: 'delete', key });
    return this;
  }

  /** Deletes all entries that `list` would return for `selector`, including those set earlier in this commit. */
  deleteRange(selector: KvListSelector): this {
    checkArguments('atomic.deleteRange', arguments, this.#scope);
    this.#mutations.push(planDeleteRange(selector));
    return this;
  }

  /** Changes or clears the expiry of `key`, and keeps its value. The commit fails like a check if the key is absent. */
  setExpiry(key: KvKey, expiry: KvExpiry): this {
    checkArguments('atomic.setExpiry', arguments, this.#scope);
    this.#mutations.push({ type: 'setExpiry', key, expiry: planExpiry(expiry) });
    return this;
  }

  /** Enqueues a message if the commit succeeds. */
  enqueue(value: unknown, options?: KvEnqueueOptions): this {
    checkArguments('atomic.enqueue', arguments, this.#scope);
    this.#enqueues.push(planEnqueue(this.#codec, value, options));
    return this;
  }

  /**
   * Applies all mutations in order if every check passes. Otherwise changes nothing and returns `{ ok: false }`. Each
   * call is a new commit and is applied at most once, even if the client has to resend it.
   *
   * @throws TypeError if a mutation is invalid, such as `sum` on a string. Nothing was written.
   * @throws OutcomeUnknownError if the commit may or may not have been applied.
   * @throws KvorumCallError for any other failed request. Nothing was written.
   */
  commit(options?: KvCommitOptions): Promise<KvCommitResult | KvCommitError> {
    checkArguments('atomic.commit', arguments, this.#scope);
    return this.#commit(this.#plan(), options ?? {});
  }

  /** Always throws, to catch an `await kv.atomic()…` that lacks `commit()`. */
  // oxlint-disable-next-line unicorn/no-thenable -- Deno has it for the same reason.
  then(): never {
    throw new TypeError(
      "'Deno.AtomicOperation' is not a promise: did you forget to call 'commit()'",
    );
  }

  [denoInspect](inspect: Inspect, options: object): string {
    return describeCommit(this.#codec, this.#plan(), (value) => inspect(value, options));
  }

  [Symbol.for('nodejs.util.inspect.custom')](_: number, options: object, inspect: Inspect): string {
    return this[denoInspect](inspect, options);
  }

  #plan(): CommitPlan {
    return {
      checks: this.#checks,
      mutations: this.#mutations,
      enqueues: this.#enqueues,
      acknowledge: this.#acknowledge,
    };
  }

  #combine(type: 'sum' | 'min' | 'max', key: KvKey, n: bigint): this {
    this.#mutations.push({ type, key, value: serializeValue(this.#codec, new KvU64(n)) });
    return this;
  }
}

export function planSet(
  codec: ValueCodec,
  key: KvKey,
  value: unknown,
  options?: KvSetOptions,
): Extract<PlannedMutation, { value: unknown; expireIn: unknown }> {
  const expireIn = options?.expireIn;
  if (expireIn !== undefined) checkCount('expireIn', expireIn);
  return { type: 'set', key, value: serializeValue(codec, value), expireIn };
}

export function planIncrement(
  codec: ValueCodec,
  key: KvKey,
  delta: KvCounterValue = 1,
  options?: KvSetOptions & KvBounds,
): PlannedMutation {
  const { value, expireIn } = planSet(codec, key, delta, options);
  const { min, max } = options ?? {};
  if (isAbsent(min) && isAbsent(max)) return { type: 'increment', key, value, expireIn };
  const bounds = { min: encodeBound(codec, min), max: encodeBound(codec, max) };
  return { type: 'increment', key, value, expireIn, bounds };
}

/** The node refuses a bound of another type, as it does an amount. */
function encodeBound(codec: ValueCodec, bound: KvCounterValue | undefined): Uint8Array {
  if (isAbsent(bound)) return new Uint8Array();
  return codec.serialize(bound instanceof KvU64 ? bound.value : bound);
}

export function planDeleteRange(selector: KvListSelector): PlannedMutation {
  const { start, end } = rangeOf(selector);
  return { type: 'deleteRange', start, end };
}

export function planMutation(codec: ValueCodec, mutation: KvMutation): PlannedMutation {
  const key = mutation.key;
  const type: unknown = mutation.type;
  switch (mutation.type) {
    case 'delete':
      if ('value' in mutation && Boolean(mutation.value)) {
        throw new TypeError("Invalid mutation 'delete' with value");
      }
      return { type: 'delete', key };
    case 'set':
    case 'sum':
    case 'min':
    case 'max':
      if (!Object.hasOwn(mutation, 'value')) {
        throw new TypeError(`Invalid mutation '${mutation.type}' without value`);
      }
      if (mutation.type !== 'set') {
        return { type: mutation.type, key, value: serializeValue(codec, mutation.value) };
      }
      // Deno ignores a non-numeric `expireIn` here.
      return planSet(
        codec,
        key,
        mutation.value,
        typeof mutation.expireIn === 'number' ? { expireIn: mutation.expireIn } : {},
      );
    default:
      throw new TypeError('Invalid mutation type', { cause: type });
  }
}
