/**
 * Records the history of one key space. A write counts as not applied only with proof; otherwise its outcome is
 * unknown. Failed reads carry no information and are omitted.
 */
import type { Atomic, Entry, Operation } from '../../sim/linearizability/index.ts';
import type { Range, Store, Write, WriteResult } from './store.ts';

export type Caller = { readonly client: number; readonly store: Store };

export class SpaceHistory {
  readonly #now: () => number;
  /** In completion order. */
  readonly #operations: Operation[] = [];

  constructor(now: () => number) {
    this.#now = now;
  }

  /** In invocation order. Calls in flight are missing, so check the history only when there are none. */
  get operations(): readonly Operation[] {
    return this.#operations.toSorted((a, b) => a.invokedAt - b.invokedAt);
  }

  /** Keys of writes with an unknown outcome. */
  get unknownKeys(): ReadonlySet<string> {
    const writes = this.#operations.filter(
      (operation): operation is Atomic =>
        operation.kind === 'atomic' && operation.outcome.kind === 'unknown',
    );
    return new Set(writes.flatMap(({ mutations }) => mutations.map(({ key }) => key)));
  }

  /** Returns undefined if the read failed. */
  async get({ client, store }: Caller, keys: readonly string[]): Promise<Entries> {
    const invokedAt = this.#now();
    const result = await store.get(keys);
    if (result.kind === 'failed') return undefined;
    const outcome = { kind: 'read', completedAt: this.#now(), entries: result.entries } as const;
    this.#operations.push({ client, invokedAt, kind: 'get', keys, outcome });
    return result.entries;
  }

  /** Returns undefined if the read failed. */
  async list({ client, store }: Caller, range: Range): Promise<Entries> {
    const invokedAt = this.#now();
    const result = await store.list(range);
    if (result.kind === 'failed') return undefined;
    const outcome = { kind: 'read', completedAt: this.#now(), entries: result.entries } as const;
    this.#operations.push({ client, invokedAt, kind: 'list', ...range, outcome });
    return result.entries;
  }

  async atomic({ client, store }: Caller, write: Write): Promise<WriteResult> {
    const invokedAt = this.#now();
    const result = await store.atomic(write);
    const outcome = toOutcome(result, this.#now());
    this.#operations.push({ client, invokedAt, kind: 'atomic', ...write, outcome });
    return result;
  }
}

type Entries = readonly Entry[] | undefined;

function toOutcome(result: WriteResult, completedAt: number): Atomic['outcome'] {
  if (result.kind === 'committed' || result.kind === 'conflict') return { ...result, completedAt };
  return result.kind === 'unknown' ? { kind: 'unknown' } : { kind: 'notApplied', completedAt };
}
