/** Commits the differences of a pass in batches. A change fails if another client has written its key meanwhile. */
import { limits } from '../../../api/index.ts';
import type { Mutation } from '../../../api/model/index.ts';
import type { Database } from '../database.ts';
import { TransferError } from '../errors.ts';
import { batchBytesMax, bytesOf } from '../import/batches.ts';
import type { SourceStamps } from '../import/source-stamps.ts';
import { isRefusedByIndex, refused, toEnqueue, type Keyed } from '../import/writes.ts';
import { describe, type Entry, type Message } from '../item.ts';
import { findOldChunks } from './blob-copy.ts';
import { indexOf, type SyncLedger } from './ledger.ts';
import { hashOf } from './messages.ts';

/** Each mutation has a check, and so has the marker. */
const slotsMax = limits.checksMax - 1;
/** The changes that an index has refused wait in memory, up to this size. */
const deferredBytesMax = 64 * 1024 * 1024;

/** What is committed together. */
export type Change = {
  readonly mutations: readonly Mutation[];
  /** The database's entry for each mutation. */
  readonly held: readonly (Entry | undefined)[];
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
  readonly #deferred: { readonly change: Change; readonly error: TransferError }[] = [];
  #deferredBytes = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Waits only if the batch before is still being committed. */
  async add(change: Change): Promise<void> {
    for (const entry of change.held)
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
    if (parts === undefined) return await this.add({ mutations, held: [unit.held] });
    const old = await findOldChunks(this.#options.database, unit);
    await this.add({
      mutations: [...mutations, ...old.map(({ key }) => ({ kind: 'delete', key }) as const)],
      held: [...[...parts, unit].map(({ held }) => held), ...old],
    });
  }

  /** Resolves once the messages are committed. */
  async enqueue(messages: readonly Message[]): Promise<void> {
    for (const message of messages) await this.add({ mutations: [], held: [], message });
    await this.flush();
  }

  async flush(): Promise<void> {
    await this.#send();
    await this.#committing;
  }

  /** A unique value may have moved to another key. The index takes the value once its former key has changed, or with that change. */
  async finish(): Promise<void> {
    await this.flush();
    for (let [first] = this.#deferred; first !== undefined; [first] = this.#deferred) {
      const changes = this.#deferred.splice(0).map(({ change }) => change);
      this.#deferredBytes = 0;
      for (const change of changes) await this.add(change);
      await this.flush();
      if (this.#deferred.length === changes.length) throw first.error;
    }
  }

  /** Resolves once no commit is in flight. */
  async stop(): Promise<void> {
    await this.#committing.catch(() => undefined);
  }

  async #send(): Promise<void> {
    const batch = this.#batch;
    [this.#batch, this.#size] = [[], { slots: 0, bytes: 0 }];
    await this.#committing;
    if (batch.length === 0) return;
    this.#committing = this.#commit(batch);
    // The next call reports a failure.
    this.#committing.catch(() => undefined);
  }

  async #commit(batch: readonly Change[]): Promise<void> {
    const { ledger, stamps, onWrite } = this.#options;
    const mutations = batch.flatMap((change) => change.mutations);
    const held = batch.flatMap((change) => change.held);
    const messages = batch.flatMap(({ message }) => message ?? []);
    const enqueuedDigest = messages.reduce((sum, message) => sum + hashOf(message), 0n);
    onWrite();
    try {
      for (let isDone = false; !isDone;) {
        const checks = mutations.map(({ key }, at) => ({
          key,
          versionstamp: held[at]?.versionstamp,
        }));
        const write = { checks, mutations, enqueues: messages.map(toEnqueue) };
        const replaced = held.filter((entry) => entry !== undefined);
        const failed = await ledger.commit(write, { replaced, enqueuedDigest }, stamps);
        isDone = failed.length === 0;
        for (const at of failed) {
          if (held[at]?.expireAtMs === undefined) throw writtenMeanwhile(checks[at] ?? {});
          // The entry may have expired. If another client has written the key, the next check fails too.
          held[at] = undefined;
        }
      }
    } catch (error) {
      const [change, second] = batch;
      if (!isRefusedByIndex(error) || change === undefined) throw error;
      if (second === undefined) return this.#defer(change, error.message);
      await this.#commit(batch.slice(0, batch.length >> 1));
      await this.#commit(batch.slice(batch.length >> 1));
    }
  }

  #defer(change: Change, reason: string): void {
    const error = refused(
      change.mutations[0] ?? {},
      `${reason.replace(/\.$/, '')}; correct the source, or drop the index until the import is done`,
    );
    this.#deferredBytes += bytesOfChange(change) + 4096;
    if (this.#deferredBytes > deferredBytesMax) throw error;
    this.#deferred.push({ change, error });
  }
}

function bytesOfChange({ mutations, message }: Change): number {
  return mutations.reduce(
    (sum, each) => sum + 2 * each.key.length + ('value' in each ? each.value.bytes.length : 0),
    message ? bytesOf(message) : 0,
  );
}

function writtenMeanwhile(entry: { readonly key?: Uint8Array }): TransferError {
  return new TransferError(
    'TARGET_CHANGED',
    `the pass stopped, because another client wrote ${describe(entry)} meanwhile`,
  );
}
