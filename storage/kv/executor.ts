/** The state that commands are applied to: the parts that are mirrored in memory, and what each derives from a write. */
import { firstSlotOf } from './catalog/slots.ts';
import { asLogIndex, type DatabaseNumber, type Slot, type WallMs } from '../../base/brand.ts';
import type { AtomicOutcome } from './atomic.ts';
import { databaseNotFound, executeAtomic, refused, rejected } from './atomic.ts';
import { BackupRecord } from './backup/backup-record.ts';
import { isBlobIdTaken } from './blobs/blob-record.ts';
import { Blobs } from './blobs/blobs.ts';
import { readInlineCommit, type InlineCommit } from './blobs/inline-commit.ts';
import type { OwnerFilter } from './blobs/owner-filter.ts';
import type { Catalog } from './catalog/catalog.ts';
import { ClusterVersion } from './cluster-version.ts';
import { commitStoresMore } from './mutations/mutations.ts';
import type { Effects, FindRecord, Writes } from './effects.ts';
import { joinWrites, noWrites } from './effects.ts';
import { Expiries } from './expiry/expiries.ts';
import { takeId } from './groups/group-ids.ts';
import { findRangeRefusal, resolveChecks } from './indexes/index-checks.ts';
import type { Indexes } from './indexes/indexes.ts';
import { PointerDraft, type DraftSource } from './indexes/pointer-draft.ts';
import type { EncodedWrites } from './memtable/encoded-writes.ts';
import { wholeRecord } from './memtable/large-record.ts';
import { encodeBlobHeader } from './model/blob.ts';
import type { AtomicCommand } from './model/command.ts';
import type { KeyText } from './model/keyspace.ts';
import { isUserDataKey, textOfBytes, userDataPrefix } from './model/keyspace.ts';
import {
  featureVersions,
  formatVersionstamp,
  versionstampAt,
  type Refusal,
} from '../../api/model/index.ts';
import type { RecordText } from './model/record.ts';
import { commitBulkOfSets, isBulkOfSets } from './load/bulk-sets.ts';
import { countEnqueued } from './queue/queue-changes.ts';
import { DeletedRanges } from './ranges/deleted-ranges.ts';
import { isHidden } from './ranges/tombstone.ts';
import type { Span } from './scan/range-scan.ts';
import { commitSeparately, findRefusals, refusalOfBatch } from './separate-commits.ts';
import { executeIdempotent } from './session/idempotency.ts';
import { isInOrder, outOfOrder } from './session/predecessors.ts';
import type { SessionIndex } from './session/session-index.ts';
import type { ApplyPosition } from './session/sessions.ts';
import { Sessions } from './session/sessions.ts';
import type { UsageLedger } from './usage/ledger.ts';
import { findKeyRefusal, findResultsOverflow } from './results/allowance.ts';
import { oldVersions } from './model/old-versions.ts';

/** What is loaded from the engine on open. */
export type ExecutorState = {
  readonly version: ClusterVersion;
  readonly catalog: Catalog;
  readonly deletedRanges: DeletedRanges;
  readonly indexes: Indexes;
  readonly usage: UsageLedger;
  readonly sessionIndex: SessionIndex;
  readonly expiringCount: number;
  readonly idempotencyCount: number;
  readonly blobCount: number;
  readonly ownerFilter: OwnerFilter | undefined;
};

type Finders = Record<'find' | 'findHead' | 'findUncached', FindRecord>;

const tooManyRanges = rejected(
  'Too many deleted ranges are still being reclaimed; try again later',
);

export class Executor {
  readonly version: ClusterVersion;
  readonly catalog: Catalog;
  readonly deletedRanges: DeletedRanges;
  readonly indexes: Indexes;
  readonly usage: UsageLedger;
  readonly sessions: Sessions;
  readonly expiries: Expiries;
  readonly blobs: Blobs;
  readonly backup: BackupRecord;
  readonly find: FindRecord;
  readonly findHead: FindRecord;
  readonly findUncached: FindRecord;
  /** If set, index upkeep notes here whether a pointer was stored before the entry. That saves counts a lookup (D-11). */
  storedPointers: Map<KeyText, boolean> | undefined;
  readonly #separateWrites: EncodedWrites;
  readonly #sessionIndex: SessionIndex;

  /** `find` also returns hidden records. Separate commits go straight into `separateWrites`, before their effects. */
  constructor(
    state: ExecutorState,
    { find, findHead, findUncached }: Finders,
    separateWrites: EncodedWrites,
  ) {
    this.version = state.version;
    this.catalog = state.catalog;
    this.deletedRanges = state.deletedRanges;
    this.indexes = state.indexes;
    this.usage = state.usage;
    this.sessions = new Sessions({
      find,
      index: state.sessionIndex,
      replacedAt: (database) => this.catalog.slots.results.of(database).replacedAt,
    });
    this.expiries = new Expiries({
      find: findHead,
      count: state.expiringCount,
      idempotencyCount: state.idempotencyCount,
    });
    const { version, ownerFilter } = state;
    this.blobs = new Blobs({ find, count: state.blobCount, version, ownerFilter });
    this.backup = new BackupRecord(find);
    this.find = find;
    this.findHead = findHead;
    this.findUncached = findUncached;
    this.#separateWrites = separateWrites;
    this.#sessionIndex = state.sessionIndex;
  }

  /**
   * Returns a copy on which one command can be rehearsed, to learn what the command looks up. Takes constant time. Each
   * part's `fork` must share nothing mutable with the original, and may leave out what decides no lookup.
   */
  fork(finders: Finders, separateWrites: EncodedWrites): Executor {
    const catalog = this.catalog.fork();
    const state = {
      version: new ClusterVersion(() => String(this.version.current)),
      catalog,
      deletedRanges: new DeletedRanges(this.deletedRanges.tombstones),
      indexes: this.indexes.fork(),
      usage: this.usage.fork(catalog),
      sessionIndex: this.#sessionIndex.fork(),
      expiringCount: this.expiries.count,
      idempotencyCount: this.expiries.idempotencyCount,
      blobCount: this.blobs.count,
      ownerFilter: this.blobs.ownerFilter,
    };
    return new Executor(state, finders, separateWrites);
  }

  /** Returns the record under a storage key, unless a range tombstone hides it. */
  readonly findVisible: FindRecord = (key) => this.#unlessHidden(key, this.find(key));

  readonly #findVisibleHead: FindRecord = (key) => this.#unlessHidden(key, this.findHead(key));

  #unlessHidden(key: KeyText, record: RecordText | undefined): RecordText | undefined {
    return record !== undefined && isHidden(this.deletedRanges.tombstones, key, record)
      ? undefined
      : record;
  }

  /** A repeated request of a session, or with an idempotency key, gets its first result. */
  commitOnce(command: AtomicCommand, at: ApplyPosition): Effects {
    const { session, idempotency } = command;
    if (idempotency !== undefined) {
      return executeIdempotent({ ...command, idempotency }, at, this, () =>
        this.#commitKeyed(command, at),
      );
    }
    if (session === undefined) return this.#commit(command, at);
    const { checksums } = this.#separateWrites;
    const effects = this.sessions.execute(
      { ...command, session },
      at,
      () => this.#commit(command, at),
      checksums,
    );
    if (!this.usage.hasSizeLimits || !this.hasFullQuotas || effects.writes.size === 0)
      return effects;
    const { database } = command;
    const evicted = this.sessions.evictBeyond(database, this.usage.allowanceOf(database));
    return evicted.size === 0
      ? effects
      : { ...effects, writes: joinWrites(effects.writes, evicted) };
  }

  get hasFullQuotas(): boolean {
    return this.version.current >= oldVersions.fullQuotas;
  }

  get hasResultSpaces(): boolean {
    return this.version.current >= oldVersions.resultSpaces;
  }

  /** Returns the position with the index that the database's versionstamps carry (Z-6). */
  stamped(at: ApplyPosition, database: DatabaseNumber): ApplyPosition {
    const offset = this.catalog.slots.offsetOf(database);
    return offset === 0 ? at : { index: asLogIndex(at.index + offset), term: at.term, now: at.now };
  }

  /** Returns why a database may store no more, if it is at its limit. */
  findSizeRefusal(database: DatabaseNumber): Refusal | undefined {
    return (
      this.usage.findRefusal(database, this.#isShrinking) ?? findResultsOverflow(database, this)
    );
  }

  readonly #isShrinking = (database: DatabaseNumber): boolean => {
    const slot = this.catalog.slots.of(database);
    return this.deletedRanges.countOf(slot) > 0 || this.indexes.isRemoving(slot);
  };

  #commitKeyed(command: AtomicCommand, at: ApplyPosition): AtomicOutcome {
    const over = findKeyRefusal(command, at.now, this);
    if (over === undefined) return this.#commit(command, at);
    const outcome = over.mayCommit ? this.#commit(command, at) : undefined;
    return outcome?.result.kind === 'committed' ? outcome : refused(over.refusal);
  }

  #commit(command: AtomicCommand, at: ApplyPosition): AtomicOutcome {
    if (command.after !== undefined && !isInOrder(command, this)) return outOfOrder;
    const blob =
      this.version.current >= oldVersions.wholeBlobs ? readInlineCommit(command) : undefined;
    const outcome = blob
      ? this.#commitBlob(command, blob, at)
      : this.#execute(command, this.stamped(at, command.database));
    const { result, writes } = outcome;
    if (result.kind === 'committed' && this.version.current >= oldVersions.usage) {
      const count = command.mutations.length - (result.refusals?.length ?? 0);
      const messages = command.enqueues ? countEnqueued(writes, result.versionstamp) : 0;
      this.usage.countWrites(command.database, count, messages);
      this.usage.markCommitted(command.database, at.now, this.version.current);
    }
    return outcome;
  }

  /** Commits the header of an uploaded blob, and deletes the chunks of any inline blob that the key had. */
  #commitBlob(
    command: AtomicCommand,
    { header, chunks, bytes }: InlineCommit,
    at: ApplyPosition,
  ): AtomicOutcome {
    const { database } = command;
    if (!this.catalog.isLive(database)) return databaseNotFound;
    const slot = this.catalog.slots.of(database);
    const prefix = userDataPrefix(slot);
    const owner = prefix + textOfBytes(header.key);
    // The commit that gave the key its blob has deleted those chunks.
    const isClean =
      this.version.current >= featureVersions.smallBlobs &&
      this.blobs.findOwned(owner) !== undefined;
    const stale = (isClean ? [] : command.mutations.slice(1))
      .filter(({ key }) => this.#findVisibleHead(prefix + textOfBytes(key)) !== undefined)
      .map(({ key }) => ({ kind: 'delete', key }) as const);
    const value = { bytes: encodeBlobHeader(bytes), encoding: 'v8' } as const;
    const mutations = [{ ...header, value }, ...stale];
    const outcome = this.#execute({ ...command, mutations }, this.stamped(at, command.database));
    if (outcome.result.kind !== 'committed') return outcome;
    const { id, writes } = takeId(this, at.index, (each) =>
      isBlobIdTaken(slot, each, this.findHead),
    );
    const stored = this.blobs.add({ id, slot, bytes }, owner, chunks, (key, data) =>
      this.#separateWrites.defer(key, data),
    );
    return { ...outcome, writes: joinWrites(outcome.writes, joinWrites(stored, writes)) };
  }

  #execute(command: AtomicCommand, at: ApplyPosition): AtomicOutcome {
    const { index, now } = at;
    if (!this.catalog.isLive(command.database)) return databaseNotFound;
    const slot = this.catalog.slots.of(command.database);
    const hasIndexes = this.indexes.set.of(slot).length > 0;
    const full = this.findSizeRefusal(command.database);
    if (command.areSeparate === true) {
      const pointers = hasIndexes ? this.draftPointers(now) : undefined;
      return this.#commitSeparately(command, slot, at, pointers, full);
    }
    if (full !== undefined && commitStoresMore(command, this.hasFullQuotas)) return refused(full);
    if (!hasIndexes && isBulkOfSets(command)) {
      const result = commitBulkOfSets(
        command,
        slot,
        at,
        this.findVisible,
        this.#findVisibleHead,
        this.#separateWrites,
      );
      return { result, writes: this.#trackSeparate(now) };
    }
    if (hasIndexes) {
      const readOnly = findRangeRefusal(command, slot, this.indexes.set, this.version.current);
      if (readOnly !== undefined) return refused(readOnly);
    }
    const resolved = hasIndexes
      ? resolveChecks(command, slot, this.indexes.set, this.find)
      : command;
    if (resolved.kind !== 'atomic') return { result: resolved, writes: noWrites };
    const versionstamp = versionstampAt(index);
    const { hasRawValues } = this.#separateWrites;
    const keepsDueTimes = this.version.current >= oldVersions.keptDueTimes;
    const commitAt = { slot, versionstamp, now, hasRawValues, keepsDueTimes };
    const outcome = executeAtomic(resolved, commitAt, this.findVisible, this.#findVisibleHead);
    const { deletedRanges, blobOwners, largeValues } = outcome;
    const result = this.#withDuplicates(outcome);
    this.#separateWrites.largeValues = largeValues;
    // Every refusal must come before the first change to what is mirrored in memory.
    const pointers = hasIndexes ? this.draftPointers(now, deletedRanges) : undefined;
    const refusal = pointers?.commit(wholeWrites(outcome));
    if (refusal !== undefined) return refused(refusal);
    const writes = joinWrites(outcome.writes, pointers?.writes);
    if (deletedRanges === undefined) return { result, writes: this.track(writes, now, blobOwners) };
    const owner = this.version.current >= oldVersions.usage ? slot : undefined;
    if (!this.deletedRanges.canAdd(deletedRanges.length, owner)) return tooManyRanges;
    const tombstones = this.deletedRanges.add(deletedRanges, formatVersionstamp(versionstamp));
    return {
      result,
      writes: this.track(joinWrites(writes, tombstones), now, blobOwners),
      deletedRanges,
    };
  }

  #withDuplicates({ result, duplicates }: AtomicOutcome): AtomicOutcome['result'] {
    if (duplicates === undefined || duplicates.length === 0 || result.kind !== 'committed')
      return result;
    return this.version.current >= oldVersions.reportedDuplicates
      ? { duplicates, ...result }
      : result;
  }

  #commitSeparately(
    command: AtomicCommand,
    slot: Slot,
    at: ApplyPosition,
    pointers: PointerDraft | undefined,
    full: Refusal | undefined,
  ): AtomicOutcome {
    const refusals = findRefusals(command, slot, at.now, pointers, full);
    const [first] = refusals;
    if (first !== undefined && command.isPartial !== true)
      return refused(refusalOfBatch(first, full));
    const expiring = commitSeparately(command, slot, at, this.#separateWrites, refusals);
    const result = { kind: 'committed', versionstamp: versionstampAt(at.index) } as const;
    return {
      result: first === undefined ? result : { ...result, refusals },
      writes: joinWrites(this.#trackSeparate(at.now, expiring), pointers?.writes),
    };
  }

  /** Whatever writes or removes a user key must pass it to such a draft, and store its writes. Undefined without indexes. */
  draftPointers(now: WallMs, deletedRanges?: readonly Span[]): PointerDraft | undefined {
    const { set } = this.indexes;
    if (set.isEmpty) return undefined;
    return new PointerDraft(set, this.sourceAt(now, deletedRanges), this.storedPointers);
  }

  sourceAt(now: WallMs, deletedRanges?: readonly Span[]): DraftSource {
    // A build reads each entry once, and a pointer is read just before it is written.
    const [find, findHead] = [this.findUncached, this.findHead];
    return { find, findHead, tombstones: this.deletedRanges.tombstones, now, deletedRanges };
  }

  /** Returns `writes` and what follows from those to user keys, for the expiry index, blobs and tombstones. */
  track(writes: Writes, now: WallMs, blobOwners?: ReadonlyMap<KeyText, number>): Writes {
    const tracked = joinWrites(
      this.expiries.track(writes),
      this.blobs.track(writes.keys(), now, blobOwners),
    );
    if (this.deletedRanges.tombstones.length === 0) return tracked;
    const sets = [...writes.keys()].filter((key) => writes.get(key) !== undefined);
    return joinWrites(tracked, this.deletedRanges.trackSets(sets));
  }

  /** Like `track`. It counts deletions as sets, which only makes scans skip less. */
  #trackSeparate(now: WallMs, expiring?: Writes): Writes {
    const { keys } = this.#separateWrites;
    const tracked = joinWrites(
      this.expiries.trackSeparate(keys, expiring),
      this.blobs.track(keys, now),
    );
    if (this.deletedRanges.tombstones.length === 0) return tracked;
    return joinWrites(tracked, this.deletedRanges.trackSets(keys));
  }

  /** Clients already know that a hidden record is gone, and never saw a staged one, so neither expiration is reported. */
  withoutHidden(effects: Effects): Effects {
    const staged = [...this.catalog.staged.keys()].map((database) =>
      userDataPrefix(firstSlotOf(database)),
    );
    if (this.deletedRanges.tombstones.length + staged.length === 0) return effects;
    const isReported = ([key]: readonly [KeyText, unknown]): boolean =>
      !isUserDataKey(key) ||
      (!isHidden(this.deletedRanges.tombstones, key, this.findHead(key) ?? '') &&
        !staged.some((prefix) => key.startsWith(prefix)));
    const all = [...effects.writes];
    return {
      result: effects.result,
      writes: new Map(all.filter((write) => isReported(write))),
      unreported: new Map(all.filter((write) => !isReported(write))),
    };
  }
}

function wholeWrites({ writes, largeValues }: AtomicOutcome): Writes {
  if (largeValues === undefined) return writes;
  return new Map([...writes].map(([key, record]) => [key, wholeRecord(largeValues, key, record)]));
}
