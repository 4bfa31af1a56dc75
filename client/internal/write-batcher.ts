/**
 * Batches the sets or deletes of one event-loop tick into one request of separate commits. Each gets its own
 * versionstamp, but together they cost one session request and one log entry.
 */
import { fingerprintOf } from '../../base/byte-arrays.ts';
import { formatVersionstamp, versionstampsUpTo, type Mutation } from '../../api/model/index.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';

/** Limits per batch, well below the server's limits for one write. */
const commitsMax = 256;
const bytesMax = 64 * 1024;

export type BatchedWrite = {
  readonly versionstamps: Promise<readonly string[]>;
  readonly position: number;
};

type Batch = {
  readonly kind: Mutation['kind'];
  readonly mutations: Mutation[];
  /** Key fingerprints. A collision only moves a key to the next batch. */
  readonly keys: Set<number>;
  bytes: number;
  readonly versionstamps: BatchedWrite['versionstamps'];
  readonly settle: ((versionstamps: BatchedWrite['versionstamps']) => void) | undefined;
};

type Commit = (write: AtomicWrite) => Promise<AtomicOutcome>;

export class WriteBatcher {
  readonly #commit: Commit;
  readonly #defer: (task: () => void) => void;
  /** The batch that is not sent yet. */
  #open: Batch | undefined;

  /** If `commit` fails, every commit in the batch fails. */
  constructor(commit: Commit, defer: (task: () => void) => void) {
    this.#defer = defer;
    this.#commit = commit;
  }

  /** Returns undefined if the mutation must be committed on its own. */
  add(mutation: Mutation): BatchedWrite | undefined {
    const bytes = bytesOf(mutation);
    if (bytes === undefined || bytes > bytesMax) return undefined;
    const key = fingerprintOf(mutation.key);
    if (this.#open !== undefined && !fits(this.#open, { kind: mutation.kind, key, bytes }))
      this.flush();
    const batch = (this.#open ??= this.#begin(mutation.kind));
    batch.keys.add(key);
    batch.bytes += bytes;
    return { versionstamps: batch.versionstamps, position: batch.mutations.push(mutation) - 1 };
  }

  /** Sends the open batch now, so that the program's next write cannot overtake it. */
  flush(): void {
    const batch = this.#open;
    this.#open = undefined;
    batch?.settle?.(this.#send(batch.mutations));
  }

  #begin(kind: Mutation['kind']): Batch {
    let settle: Batch['settle'];
    const versionstamps = new Promise<readonly string[]>((resolve) => {
      settle = resolve;
    });
    this.#defer(() => this.flush());
    return { kind, mutations: [], keys: new Set(), bytes: 0, versionstamps, settle };
  }

  async #send(mutations: readonly Mutation[]): Promise<readonly string[]> {
    const outcome = await this.#commit({
      checks: [],
      mutations,
      areSeparate: mutations.length > 1,
    });
    if (outcome.kind !== 'committed') throw new TypeError('Failed to set value');
    if (outcome.areSeparate === true)
      return versionstampsUpTo(outcome.versionstamp, mutations.length);
    // A single mutation, or an older node that applied the batch as one commit.
    return mutations.map(() => formatVersionstamp(outcome.versionstamp));
  }
}

/** Returns undefined for a mutation that cannot be batched. */
function bytesOf(mutation: Mutation): number | undefined {
  if (mutation.kind === 'delete') return mutation.key.length;
  if (mutation.kind !== 'set' || mutation.expiry !== undefined) return undefined;
  return mutation.key.length + mutation.value.bytes.length;
}

/** Deletes are not mixed with sets, because a cluster with a full disk accepts only deletes. */
function fits(
  batch: Batch,
  {
    kind,
    key,
    bytes,
  }: { readonly kind: Mutation['kind']; readonly key: number; readonly bytes: number },
): boolean {
  const hasCapacity = batch.mutations.length < commitsMax && batch.bytes + bytes <= bytesMax;
  return hasCapacity && kind === batch.kind && !batch.keys.has(key);
}
