/**
 * Batches the sets or deletes of one event-loop tick into one request of separate commits. Each gets its own
 * versionstamp, but together they cost one session request and one log entry.
 */
import { compareBytes, fingerprintOf } from '../../base/byte-arrays.ts';
import { grpcCodes } from '../../base/error-codes.ts';
import { isError } from '../../base/realms.ts';
import { formatVersionstamp, versionstampsUpTo } from '../../api/model/index.ts';
import type { Mutation, Refusal } from '../../api/model/index.ts';
import type { AtomicOutcome, AtomicWrite } from '../core/codec/kv-codec.ts';
import { KvorumCallError, notApplied } from '../core/errors.ts';

/** Limits per batch, well below the server's limits for one write. */
const commitsMax = 256;
const bytesMax = 64 * 1024;

/** For each commit, its versionstamp, or its error if it failed alone. */
type Results = readonly (string | Error)[];

export type BatchedWrite = {
  readonly versionstamps: Promise<Results>;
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
  /** The sent batches of which a node may still postpone a part. */
  readonly #unsettled = new Set<AtomicWrite>();
  /** The oldest of those and every write since, so that batch's time limit bounds them. */
  readonly #recent: AtomicWrite[] = [];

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

  /** Must be called with every write as it starts, a batch too. */
  onCommit(write: AtomicWrite): void {
    if (this.#unsettled.size > 0) this.#recent.push(write);
  }

  #begin(kind: Mutation['kind']): Batch {
    let settle: Batch['settle'];
    const versionstamps = new Promise<Results>((resolve) => {
      settle = resolve;
    });
    this.#defer(() => this.flush());
    return { kind, mutations: [], keys: new Set(), bytes: 0, versionstamps, settle };
  }

  async #send(mutations: readonly Mutation[]): Promise<Results> {
    const write = { checks: [], mutations, areSeparate: mutations.length > 1, isPartial: true };
    if (write.areSeparate) this.#unsettled.add(write);
    try {
      return await this.#conclude(write, await this.#commit(write));
    } finally {
      this.#unsettled.delete(write);
      const oldest = this.#recent.findIndex((each) => this.#unsettled.has(each));
      this.#recent.splice(0, oldest === -1 ? Infinity : oldest);
    }
  }

  #conclude(write: AtomicWrite, outcome: AtomicOutcome): Results | Promise<Results> {
    const { mutations } = write;
    if (outcome.kind !== 'committed') throw new TypeError('Failed to set value');
    // A single mutation, or an older node that applied the batch as one commit.
    if (outcome.areSeparate !== true)
      return mutations.map(() => formatVersionstamp(outcome.versionstamp));
    const versionstamps = versionstampsUpTo(outcome.versionstamp, mutations.length);
    const { refusals } = outcome;
    if (refusals === undefined) return versionstamps;
    const results: (string | Error)[] = [...versionstamps];
    for (const refusal of refusals) results[refusal.position] = toError(refusal);
    // The rest of a batch that changes too many index entries. It is shorter, so the resends end.
    const postponed = refusals
      .filter(({ code }) => code === 'OVERLOADED')
      .map(({ position }) => position);
    if (postponed.length === 0 || postponed.length === mutations.length) return results;
    this.flush();
    const due = withoutOvertaken(
      mutations.filter((_, at) => postponed.includes(at)),
      this.#recent.slice(this.#recent.indexOf(write) + 1),
    );
    if (due.length === 0) return results;
    return this.#send(due)
      .catch((error: unknown) => due.map(() => (isError(error) ? error : new Error(String(error)))))
      .then((resent) => {
        for (const [at, mutation] of mutations.entries()) {
          const result = resent[due.indexOf(mutation)];
          if (result !== undefined) results[at] = result;
        }
        return results;
      });
  }
}

/** Leaves out the mutations whose key a later write uses: sent again, they would be applied after it. */
function withoutOvertaken(
  postponed: readonly Mutation[],
  later: readonly AtomicWrite[],
): readonly Mutation[] {
  // The fingerprints of a batch are distinct.
  const due = new Map(postponed.map((mutation) => [fingerprintOf(mutation.key), mutation]));
  for (const used of later.flatMap(({ checks, mutations }) => [...checks, ...mutations])) {
    if ('end' in used) {
      for (const [fingerprint, { key }] of due) {
        if (compareBytes(used.key, key) <= 0 && compareBytes(key, used.end) < 0)
          due.delete(fingerprint);
      }
    } else {
      const fingerprint = fingerprintOf(used.key);
      const same = due.get(fingerprint);
      if (same !== undefined && compareBytes(same.key, used.key) === 0) due.delete(fingerprint);
    }
  }
  return [...due.values()];
}

/** Returns the error that the commit would have had outside a batch. */
function toError({ code, message }: Refusal): Error {
  if (code === 'OVERLOADED') return notApplied(code, message);
  if (code !== 'UNIQUE_VIOLATION' && code !== 'QUOTA_EXCEEDED') return new TypeError(message);
  const grpcCode =
    code === 'QUOTA_EXCEEDED' ? grpcCodes.RESOURCE_EXHAUSTED : grpcCodes.ALREADY_EXISTS;
  return new KvorumCallError(message, {
    code,
    grpcCode,
    outcome: 'not-applied',
    retryable: false,
    endpoint: '',
  });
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
