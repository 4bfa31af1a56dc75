/**
 * Reference model of the key-value state: a list of versions per key. It keeps every past state, so a checker can find
 * the log positions at which a read is valid. An expiring key becomes absent at the first entry whose log time reaches
 * its deadline (N-3).
 */
import type { AtomicCommand } from '../../../../storage/index.ts';
import { IndexModel, type Overlay } from '../../indexes/index-model.ts';
import { BlobModel } from './blob-model.ts';
import { ChangeModel } from './change-model.ts';
import type { ModelChange } from './change-model.ts';
import { CommitModel } from './commit-model.ts';
import type { CommitOutcome, Content, Refused } from './commit-model.ts';
import { ExpiryModel } from './expiry-model.ts';
import { IdempotencyModel } from './idempotency-model.ts';
import { modelKey, modelValue, orderOf, textOf, type ModelValue } from './model-key.ts';
import { StampModel } from './stamp-model.ts';

/** A key's content from `index` until its next version. It has no `value` if the key is absent. */
export type Version = Partial<Content> & {
  readonly index: number;
  /** For a loaded entry, whose versionstamp follows that of the load's first step: that step's index. */
  readonly loadedAt?: number;
};

const absent: Version = { index: 0 };

export class KvModel {
  readonly stamps = new StampModel();
  readonly expiries = new ExpiryModel();
  readonly idempotency = new IdempotencyModel();
  readonly changes = new ChangeModel();
  readonly blobs = new BlobModel();
  readonly indexes: IndexModel = new IndexModel(this);
  /** The error code for each value of a commit that an index has refused. */
  readonly refusedValues = new Map<ModelValue | undefined, string>();
  readonly #versions = new Map<string, Version[]>();
  /** The deadlines of the visible keys. */
  readonly #deadlines = new Map<string, number>();
  /** Which commit of its entry last wrote each key; see `orderOf`. */
  readonly #orders = new Map<string, number>();
  #keys: readonly string[] = [];
  #now = 0;
  #lastIndex = 0;
  /** The keys that the last entry changed, also by moving log time. */
  changedKeys: string[] = [];
  commitCount = 0;
  deletedRangeCount = 0;

  get lastIndex(): number {
    return this.#lastIndex;
  }

  /** All keys that ever had a value, sorted. */
  get keys(): readonly string[] {
    if (this.#keys.length !== this.#versions.size)
      this.#keys = [...this.#versions.keys()].toSorted();
    return this.#keys;
  }

  /** The log time of the last entry. */
  get now(): number {
    return this.#now;
  }

  /** Advances log time to the next entry. Call it before `apply`. */
  advance({ index, stampedAt }: { readonly index: number; readonly stampedAt: number }): void {
    this.#now = Math.max(this.#now, stampedAt);
    this.changedKeys = [];
    for (const [key, deadline] of this.#deadlines) {
      if (deadline <= this.#now) this.#put(key, index, undefined);
    }
  }

  /** Applies the next entry, with its atomic command if it has one. `full` is the code that refuses sets. */
  apply(
    index: number,
    command: AtomicCommand | undefined,
    full?: string,
  ): CommitOutcome | undefined {
    this.#lastIndex = index;
    if (command === undefined) return undefined;
    const isSetting = command.mutations.some(({ kind }) => kind === 'set');
    if (full !== undefined && isSetting && command.isPartial !== true)
      return { kind: 'rejected', code: full };
    const stored = (key: Uint8Array): string => modelKey(command.database, textOf(key));
    for (const each of command.mutations)
      if (
        each.kind === 'deleteRange' &&
        this.indexes.refusesRange(stored(each.key), stored(each.end))
      )
        return { kind: 'rejected', code: 'MUTATION_REJECTED' };
    const checked = command.checks.map(({ key }) => this.indexes.findByKey(stored(key)));
    if (checked.some((each) => each !== undefined && each.state !== 'ready'))
      return { kind: 'rejected', code: 'INDEX_NOT_READY' };
    const failedChecks = this.failedChecks(command);
    if (failedChecks.length > 0) return { kind: 'conflict', failedChecks, missingEntries: [] };
    const { areSeparate, isPartial } = command;
    const refusals =
      areSeparate === true || isPartial === true ? this.#findRefusals(command, full) : [];
    if (refusals.length > 0 && isPartial !== true)
      return { kind: 'rejected', code: refusals[0]?.code };
    const refused = new Set(refusals.map(({ position }) => position));
    if (areSeparate !== true) {
      const mutations = command.mutations.filter((_, position) => !refused.has(position));
      return this.#commit({ ...command, mutations }, { index, order: 0 });
    }
    for (const [position, mutation] of command.mutations.entries()) {
      if (refused.has(position)) continue;
      const order = (position + 1) % command.mutations.length;
      this.#commit({ ...command, mutations: [mutation] }, { index, order });
    }
    return { kind: 'committed', ...(refusals.length > 0 && { refusals }) };
  }

  /** Tries the sets and deletes one by one, without applying them. */
  #findRefusals({ database, mutations }: AtomicCommand, full?: string): readonly Refused[] {
    const accepted = new Map<string, ModelValue | undefined>();
    return mutations.flatMap((mutation, position) => {
      const key = modelKey(database, textOf(mutation.key));
      const value = mutation.kind === 'set' ? modelValue(mutation.value) : undefined;
      if (full !== undefined && value !== undefined) return [{ position, code: full }];
      const code = this.#findRefusal(new Map([[key, value]]), accepted);
      if (code !== undefined) return [{ position, code }];
      accepted.set(key, value);
      return [];
    });
  }

  #findRefusal(writes: Overlay, earlier: Overlay): string | undefined {
    const code = this.indexes.findRefusal(writes, earlier);
    if (code !== undefined)
      for (const value of writes.values()) this.refusedValues.set(value, code);
    return code;
  }

  /** Removes `keys` unconditionally as part of the entry at `index`. */
  clear(index: number, keys: readonly string[]): void {
    for (const key of keys) {
      this.expiries.onWritten(key, index, undefined);
      this.#put(key, index, undefined);
    }
  }

  /** Stores an entry as part of the load step at `index`. Change feeds do not report it. */
  load(index: number, key: string, content: Content & { readonly loadedAt: number }): void {
    this.expiries.onWritten(key, this.stamps.stampAt(content.loadedAt), content.expiresAt);
    this.#put(key, index, (content.expiresAt ?? Infinity) <= this.#now ? undefined : content);
  }

  #commit(
    command: AtomicCommand,
    { index, order }: { readonly index: number; readonly order: number },
  ): CommitOutcome {
    const stamp = this.stamps.stampAt(index);
    const commit = new CommitModel(this.blobs.asUpload(command, stamp, this.#now), {
      index: stamp,
      now: this.#now,
      keys: this.keys,
      find: (key) => {
        const { value, expiresAt, blob } = this.latest(key);
        return value === undefined ? undefined : { value, expiresAt, blob };
      },
      sizeOfUpload: (database, blob) => this.blobs.sizeOfUpload(database, blob),
    });
    const outcome = commit.run();
    if (outcome.kind !== 'committed') return outcome;
    const { writes, ranges, rangeKeys } = commit;
    const code = this.#findRefusal(commit.valuesOf(writes.keys()), commit.valuesOf(rangeKeys));
    if (code !== undefined) return { kind: 'rejected', code };
    for (const key of rangeKeys) {
      if (writes.has(key)) continue;
      this.expiries.onRangeDeleted(key);
      this.#put(key, index, undefined);
    }
    const changes = new Map<string, ModelChange>();
    for (const [key, content] of writes) {
      changes.set(key, content === undefined ? { kind: 'deleted' } : { kind: 'set', ...content });
      this.expiries.onWritten(key, this.stamps.stampAt(index), content?.expiresAt);
      this.#orders.set(key, order);
      this.indexes.onWritten(key);
      this.#put(key, index, content);
      if ((content?.expiresAt ?? Infinity) <= this.#now) this.#put(key, index, undefined);
    }
    this.changes.add({ index, ranges, changes });
    this.commitCount += 1;
    this.deletedRangeCount += ranges.length;
    return outcome;
  }

  /** Returns the positions of the checks that fail in the current state. */
  failedChecks(command: AtomicCommand): readonly number[] {
    return command.checks.flatMap(({ key, versionstamp, range }, position) => {
      // A false conflict is allowed, and `BookingModel` checks the verdicts that pass.
      if (range !== undefined) return this.#now < range.passesUntil ? [] : [position];
      const checked = this.indexes.resolve(modelKey(command.database, textOf(key)));
      const { index, value } = this.latest(checked);
      const passes =
        versionstamp === undefined || value === undefined
          ? versionstamp === value
          : this.stamps.indexOf(versionstamp) === index &&
            orderOf(versionstamp) === this.#orders.get(checked);
      return passes ? [] : [position];
    });
  }

  latest(key: string): Version {
    return this.#versions.get(key)?.at(-1) ?? absent;
  }

  /** Returns the version of `key` after entry `index`, and the index of its next version. */
  at(key: string, index: number): { readonly version: Version; readonly next: number } {
    const versions = this.#versions.get(key) ?? [];
    let position = versions.length - 1;
    while (position >= 0 && (versions[position]?.index ?? 0) > index) position -= 1;
    return {
      version: versions[position] ?? absent,
      next: versions[position + 1]?.index ?? Infinity,
    };
  }

  /** Returns the version of `key` after entry `index`, and all later ones. */
  versionsFrom(key: string, index: number): readonly Version[] {
    const later = (this.#versions.get(key) ?? []).filter((version) => version.index > index);
    return [this.at(key, index).version, ...later];
  }

  #put(key: string, index: number, content: Content | undefined): void {
    const { blob, value } = this.latest(key);
    if (value !== undefined || content !== undefined) this.changedKeys.push(key);
    if (blob !== undefined && blob !== content?.blob) this.blobs.release(blob, this.#now);
    if (content?.blob !== undefined) this.blobs.store(content.blob);
    if (content?.expiresAt === undefined) this.#deadlines.delete(key);
    else this.#deadlines.set(key, content.expiresAt);
    const versions = this.#versions.getOrInsert(key, []);
    // The last change of one entry wins.
    if (versions.at(-1)?.index === index) versions.pop();
    versions.push({ index, ...content });
  }
}
