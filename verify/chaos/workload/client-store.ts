/** A store over the Kvorum client, which fails over between nodes and applies each write at most once. */
import { KvorumCallError, KvU64, OutcomeUnknownError } from '../../../client/exports.ts';
import type { AtomicOperation, Kv, KvEntryMaybe } from '../../../client/exports.ts';
import type { Entry, Mutation } from '../../sim/linearizability/index.ts';
import { listedMax, tryRead } from './store.ts';
import type { Range, ReadResult, Store, Write, WriteResult } from './store.ts';
import { observed } from './timed-store.ts';
import type { CallObserver } from './timed-store.ts';

export class ClientStore implements Store {
  readonly #kv: Kv;

  constructor(kv: Kv) {
    this.#kv = kv;
  }

  async get(keys: readonly string[]): Promise<ReadResult> {
    return await tryRead(async () => {
      // Uses `get` for a single key, because the client batches it with concurrent reads.
      const entries =
        keys.length === 1
          ? [await this.#kv.get(keys)]
          : await this.#kv.getMany<unknown[]>(keys.map((key) => [key]));
      return entries.flatMap(toEntry);
    });
  }

  async list({ start, end, limit = listedMax, reverse = false }: Range): Promise<ReadResult> {
    const entries: Entry[] = [];
    return await tryRead(async () => {
      // A single batch reads a single state.
      const options = { limit, reverse, batchSize: limit };
      for await (const entry of this.#kv.list({ start: [start], end: [end] }, options)) {
        entries.push(...toEntry(entry));
      }
      return entries;
    });
  }

  async atomic({ checks, mutations }: Write): Promise<WriteResult> {
    const operation = this.#kv.atomic();
    for (const { key, versionstamp = null } of checks) {
      operation.check({ key: [key], versionstamp });
    }
    for (const mutation of mutations) add(operation, mutation);
    return await commit(operation);
  }
}

export async function commitAndRecord(
  operation: AtomicOperation,
  kind: 'write' | 'queue',
  observer: CallObserver,
): Promise<WriteResult> {
  return await observed(commit(operation), { kind, transport: 'client' }, observer);
}

/** Never rejects. */
export async function commit(operation: AtomicOperation): Promise<WriteResult> {
  try {
    const result = await operation.commit();
    if (result.ok) return { kind: 'committed', versionstamp: result.versionstamp };
    return { kind: 'conflict', failedChecks: result.failedChecks ?? [] };
  } catch (error) {
    const isUnknown = error instanceof OutcomeUnknownError || !(error instanceof KvorumCallError);
    return { kind: isUnknown ? 'unknown' : 'notApplied', reason: String(error) };
  }
}

function add(operation: AtomicOperation, mutation: Mutation): void {
  const key = [mutation.key];
  if (mutation.kind === 'delete') operation.delete(key);
  else if (mutation.kind !== 'set') operation[mutation.kind](key, BigInt(mutation.operand));
  else {
    const { value } = mutation;
    const isText = typeof value === 'string';
    operation.set(key, isText ? new TextEncoder().encode(value) : new KvU64(BigInt(value)));
  }
}

/** Returns an empty list for a missing key. */
function toEntry({ key, value, versionstamp }: KvEntryMaybe<unknown>): readonly Entry[] {
  if (versionstamp === null) return [];
  const stored = value instanceof KvU64 ? Number(value.value) : textOf(value);
  return [{ key: String(key[0]), value: stored, versionstamp }];
}

/** Maps an unexpected type to a value that no client writes, so the checker reports it. */
function textOf(value: unknown): string {
  return value instanceof Uint8Array
    ? new TextDecoder().decode(value)
    : `not bytes: ${typeof value}`;
}
