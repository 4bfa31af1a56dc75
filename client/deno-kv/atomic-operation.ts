import type { AtomicOperation as ClientOperation } from '../atomic-operation.ts';
import { denoInspect, inheritFromDeno } from '../internal/deno-runtime.ts';
import { enqueueOptionsOf, mutationOf, setOptionsOf } from './known-options.ts';
import type {
  AtomicCheck,
  EnqueueOptions,
  KvCommitError,
  KvCommitResult,
  KvKey,
  KvMutation,
  SetOptions,
} from './types.ts';

const mutationTypes = new Set(['set', 'delete', 'sum', 'min', 'max']);

/** Runs a write of the database, which `close` then waits for. */
type Write = <T>(start: () => Promise<T>) => Promise<T>;

/** `Deno.AtomicOperation`. */
export class AtomicOperation {
  static {
    inheritFromDeno(this, 'AtomicOperation');
    // Deno's type lacks these members, so a method would make the two types differ.
    for (const name of ['then', denoInspect, Symbol.for('nodejs.util.inspect.custom')]) {
      Object.defineProperty(this.prototype, name, {
        value(this: AtomicOperation, ...args: unknown[]): unknown {
          const member: unknown = Reflect.get(this.#operation, name);
          return typeof member === 'function' ? member.apply(this.#operation, args) : member;
        },
        configurable: true,
        writable: true,
      });
    }
  }

  readonly #operation: ClientOperation;
  readonly #write: Write;

  /** @internal */
  constructor(operation: ClientOperation, write: Write) {
    this.#operation = operation;
    this.#write = write;
  }

  check(...checks: AtomicCheck[]): this {
    this.#operation.check(...checks);
    return this;
  }

  mutate(...mutations: KvMutation[]): this {
    for (const mutation of mutations) {
      if (!mutationTypes.has(mutation.type)) throw new TypeError('Invalid mutation type');
      this.#operation.mutate(mutationOf(mutation));
    }
    return this;
  }

  sum(key: KvKey, n: bigint): this {
    this.#operation.sum(key, n);
    return this;
  }

  min(key: KvKey, n: bigint): this {
    this.#operation.min(key, n);
    return this;
  }

  max(key: KvKey, n: bigint): this {
    this.#operation.max(key, n);
    return this;
  }

  set(key: KvKey, value: unknown, options?: SetOptions): this {
    this.#operation.set(key, value, setOptionsOf('atomic.set', options));
    return this;
  }

  delete(key: KvKey): this {
    this.#operation.delete(key);
    return this;
  }

  enqueue(value: unknown, options?: EnqueueOptions): this {
    this.#operation.enqueue(value, enqueueOptionsOf(options));
    return this;
  }

  async commit(): Promise<KvCommitResult | KvCommitError> {
    const result = await this.#write(() => this.#operation.commit());
    return { ...result };
  }
}
