/** Commits the differences of a pass in batches. A change fails if another client has written its key meanwhile. */
import { limits } from '../../../api/index.ts';
import type { Mutation } from '../../../api/model/index.ts';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { batchBytesMax, bytesOf } from '../import/batches.ts';
import type { SourceStamps } from '../import/source-stamps.ts';
import type { Step } from '../import/unique-order.ts';
import { findUnique, UniqueValues } from '../import/unique-values.ts';
import { bytesOfMutations, isRefusedByIndex, refused, toEnqueue } from '../import/writes.ts';
import type { Keyed } from '../import/writes.ts';
import { listIndexes } from '../indexes.ts';
import { describe, type Entry, type Message } from '../item.ts';
import { findOldChunks } from './blob-copy.ts';
import { indexOf, type SyncLedger } from './ledger.ts';
import { hashOf } from './messages.ts';

/** Each mutation has a check, and so has the marker. */
const slotsMax = limits.checksMax - 1;

/** What is committed together. */
export type Change = {
  readonly mutations: readonly Mutation[];
  /** The target's entry for each mutation. */
  readonly targets: readonly (Entry | undefined)[];
  readonly message?: Message;
};

type Options = {
  readonly database: Database;
  readonly ledger: SyncLedger;
  readonly stamps: SourceStamps;
  /** The newest entry that the survey found. */
  readonly surveyedIndex: number;
  readonly onWrite: () => void;
};

export class Changes {
  readonly #options: Options;
  #batch: Change[] = [];
  #size = { slots: 0, bytes: 0 };
  #committing = Promise.resolve();
  /** The changes from the commits that a unique index has refused. */
  #deferred: UniqueValues<Change> | undefined;
  #deferredCount = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Waits only if the batch before is still being committed. */
  async add(change: Change): Promise<void> {
    for (const entry of change.targets)
      if (entry && indexOf(entry) > this.#options.surveyedIndex) throw writtenMeanwhile(entry);
    const [slots, bytes] = [Math.max(1, change.mutations.length), bytesOfChange(change)];
    if (this.#size.slots + slots > slotsMax || this.#size.bytes + bytes > batchBytesMax)
      await this.#send();
    this.#batch.push(change);
    this.#size.slots += slots;
    this.#size.bytes += bytes;
  }

  /** Adds the `mutations` that store an entry or a blob. */
  async put(unit: Keyed, mutations: readonly Mutation[]): Promise<void> {
    const parts = unit.kind === 'entry' ? unit.parts : [];
    if (parts === undefined) return await this.add({ mutations, targets: [unit.target] });
    const old = await findOldChunks(this.#options.database, unit);
    await this.add({
      mutations: [...mutations, ...old.map(({ key }) => ({ kind: 'delete', key }) as const)],
      targets: [...[...parts, unit].map(({ target }) => target), ...old],
    });
  }

  /** Resolves once the messages are committed. */
  async enqueue(messages: readonly Message[]): Promise<void> {
    for (const message of messages) await this.add({ mutations: [], targets: [], message });
    await this.flush();
  }

  async flush(): Promise<void> {
    await this.#send();
    await this.#committing;
  }

  /** Commits the deferred changes too. Every other key has its last value by then, so a duplicate is one for good. */
  async finish(): Promise<void> {
    await this.flush();
    await this.#deferred?.check();
    for (const steps of this.#deferred?.commits({ all: true }) ?? [])
      await this.#commit(steps.map(toChange), { mayDefer: false });
    await this.stop();
  }

  /** Resolves once no commit is in flight. Drops the deferred changes. */
  async stop(): Promise<void> {
    await this.#committing.catch(() => undefined);
    this.#deferred?.close();
    this.#deferred = undefined;
  }

  async #send(): Promise<void> {
    const batch = this.#batch;
    [this.#batch, this.#size] = [[], { slots: 0, bytes: 0 }];
    await this.#committing;
    if (batch.length === 0) return;
    this.#committing = this.#commit(batch, { mayDefer: true });
    // The next call reports a failure.
    this.#committing.catch(() => undefined);
  }

  async #commit(batch: readonly Change[], options: { readonly mayDefer: boolean }): Promise<void> {
    const { ledger, stamps, onWrite } = this.#options;
    const { mutations, targets } = merge(batch);
    const messages = batch.flatMap(({ message }) => message ?? []);
    const enqueuedDigest = messages.reduce((sum, message) => sum + hashOf(message), 0n);
    onWrite();
    try {
      for (let isDone = false; !isDone;) {
        const checks = mutations.map(({ key }, at) => ({
          key,
          versionstamp: targets[at]?.versionstamp,
        }));
        const write = { checks, mutations, enqueues: messages.map(toEnqueue) };
        const replaced = targets.filter((entry) => entry !== undefined);
        const failed = await ledger.commit(write, { replaced, enqueuedDigest }, stamps);
        isDone = failed.length === 0;
        for (const at of failed) {
          if (!ledger.mayHaveExpired(targets[at])) throw writtenMeanwhile(checks[at] ?? {});
          // The entry may have expired. If another client has written the key, the next check fails too.
          targets[at] = undefined;
        }
      }
    } catch (error) {
      const [change, second] = batch;
      if (!isRefusedByIndex(error) || change === undefined) throw error;
      const mayDefer = options.mayDefer && error.code === 'UNIQUE_VIOLATION';
      const rest = mayDefer ? await this.#defer(batch) : batch;
      if (rest.length === 0) return;
      if (rest.length < batch.length) return await this.#commit(rest, options);
      // The commit may have too many index entries. Otherwise the halves find the entry to name.
      if (second === undefined) throw refused(change.mutations[0] ?? {}, error.message);
      await this.#commit(batch.slice(0, batch.length >> 1), options);
      await this.#commit(batch.slice(batch.length >> 1), options);
    }
  }

  /** A unique value may have moved from a key that the pass has yet to change. Returns the changes that need not wait. */
  async #defer(batch: readonly Change[]): Promise<readonly Change[]> {
    const { database } = this.#options;
    this.#deferred ??= new UniqueValues(database, findUnique(await listIndexes(database.kv)));
    const rest: Change[] = [];
    for (const change of batch) {
      // The header of an inline blob comes after its chunks.
      const set = change.mutations.findLast(({ kind }) => kind === 'set');
      if (set !== undefined && 'value' in set && this.#deferred.covers(set.key))
        this.#deferred.add(this.#deferredCount++, set, change);
      else rest.push(change);
    }
    return rest;
  }
}

function toChange({ kind, key, write }: Step<Change>): Change {
  if (kind === 'write') return write;
  const at = write.mutations.findLastIndex((mutation) => mutation.kind === 'set');
  if (kind === 'restore') return { ...write, targets: write.targets.with(at, undefined) };
  return { mutations: [{ kind: 'delete', key }], targets: [write.targets[at]] };
}

/** Checks see the state before the commit. So a key that is removed and restored has its last mutation, and its first entry. */
function merge(batch: readonly Change[]): {
  mutations: Mutation[];
  targets: (Entry | undefined)[];
} {
  const mutations: Mutation[] = [];
  const targets: (Entry | undefined)[] = [];
  const positions = new Map<string, number>();
  for (const change of batch) {
    for (const [at, mutation] of change.mutations.entries()) {
      const name = hexOf(mutation.key);
      const position = positions.get(name) ?? targets.push(change.targets[at]) - 1;
      positions.set(name, position);
      mutations[position] = mutation;
    }
  }
  return { mutations, targets };
}

function bytesOfChange({ mutations, message }: Change): number {
  return bytesOfMutations(mutations) + (message ? bytesOf(message) : 0);
}

function writtenMeanwhile(entry: { readonly key?: Uint8Array }): TransferError {
  return new TransferError(
    'TARGET_CHANGED',
    `the pass stopped, because another client wrote ${describe(entry)} meanwhile`,
  );
}
