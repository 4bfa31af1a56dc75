/**
 * The counters, quotas and limited sizes of all databases: replicated state from cluster version 3, by database number.
 * Nearly every entry changes an account, so accounts live in memory, and become records only for a checkpoint or a
 * snapshot. The state hash covers each change.
 *
 * Apply cannot scan, so a limited size is the leader's measurement plus the changes since. Below half of the limit,
 * writes are added blind, without a lookup of what they replace. From there on the changes are exact, and at three
 * quarters the leader measures a size that has blind parts. So a quarter of the limit is written between two scans.
 * Overwrites alone never get that far, so the leader also measures such a size from half on, when it has time.
 *
 * Stored results have an allowance of their own: a deletion stores a result too, and must make room for data.
 */
import type { DatabaseNumber } from '../../../base/brand.ts';
import { resultAllowanceOf } from '../../../api/model/index.ts';
import type { Quota, Refusal } from '../../../api/model/index.ts';
import type { Engine } from '../../engine/engine.ts';
import { isBlobRecordKey } from '../blobs/blob-record.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Digest } from '../digest.ts';
import type { Writes } from '../effects.ts';
import type { EncodedWrites } from '../memtable/encoded-writes.ts';
import { recordTextAt, writeEndAt } from '../memtable/encoded-writes.ts';
import type { KeyText } from '../model/keyspace.ts';
import { idempotencyPrefix, textOfWord, usagePrefix, wordAt } from '../model/keyspace.ts';
import type { RecordSizeCommand } from '../model/usage-command.ts';
import { forEachRecord } from '../scan/engine-scan.ts';
import type { Account, Counts, TrackedSize } from './account.ts';
import {
  decodeAccount,
  encodeAccount,
  newAccount,
  noQuota,
  resultBytesOf,
  unmeasuredSize,
} from './account.ts';
import type { CutRecord } from './record-size.ts';
import { cutRecordAt, sizeOfRecord, sizeOfResult, slotOfRecord } from './record-size.ts';
import { MapFork } from '../map-fork.ts';
import { oldVersions } from '../model/old-versions.ts';

/** Shares of the limit. The first is part of the log format (N-6). */
const exactFrom = 1 / 2;
const measuredFrom = 3 / 4;
/** A database that was this full would soon be back at half, so another scan would spare few lookups. */
const overestimatedBelow = 3 / 8;
/** More than the leader measures at a time. */
const unmeasuredMax = 128;

const noCounts: Counts = { reads: 0, writes: 0, messages: 0 };

/** Read-only access as of the last applied entry. */
export interface UsageReads {
  readonly hasSizeLimits: boolean;
  countsOf(database: DatabaseNumber): Readonly<Counts>;
  quotaOf(database: DatabaseNumber): Quota;
  committedMsOf(database: DatabaseNumber): number | undefined;
  /** Returns the account for a move, without its results: the target may not know them, and measures again. */
  recordOf(database: DatabaseNumber): string;
  /** Undefined unless the database has a limit on its size. */
  trackedSizeOf(database: DatabaseNumber): Readonly<TrackedSize> | undefined;
  /** Returns the next databases whose size the leader must measure. */
  findUnmeasured(): readonly number[];
  /** Returns a database that pays for lookups on an estimate, which a measurement may show to be far too high. */
  findOverestimated(): number | undefined;
}

export class UsageLedger implements UsageReads {
  readonly #catalog: Catalog;
  #accounts = new Map<number, Account>();
  /** Those with a `size`. Apply must not depend on the order, which differs after a restart. */
  #limited = new Map<number, Account>();
  /** Not replicated: the databases that await a scan, the longest first, and those last measured near half or above. */
  readonly #unmeasured = new Set<number>();
  readonly #overestimated = new Set<number>();
  readonly #nearHalf = new Set<number>();
  /** The databases whose records are out of date. */
  readonly #unstored = new Set<number>();
  /** What the current entry has changed. */
  readonly #changed: Account[] = [];

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  static async read(
    engine: Engine,
    catalog: Catalog,
    clusterVersion: number,
  ): Promise<UsageLedger> {
    const ledger = new UsageLedger(catalog);
    if (clusterVersion < oldVersions.usage) return ledger;
    await forEachRecord(engine, usagePrefix, (key, record) => {
      const account = decodeAccount(wordAt(key, usagePrefix.length), record);
      ledger.#accounts.set(account.database, account);
      if (account.size !== undefined) ledger.#limited.set(account.database, account);
      ledger.#review(account.database);
    });
    return ledger;
  }

  /** See `Executor.fork`. */
  fork(catalog: Catalog): UsageLedger {
    const fork = new UsageLedger(catalog);
    fork.#accounts = new MapFork(this.#accounts, copyOf);
    fork.#limited = new MapFork(
      this.#limited,
      (account) => fork.#accounts.get(account.database) ?? copyOf(account),
    );
    return fork;
  }

  get hasSizeLimits(): boolean {
    return this.#limited.size > 0;
  }

  countsOf(database: DatabaseNumber): Readonly<Counts> {
    const { reads, writes, messages } = this.#accounts.get(database) ?? noCounts;
    return { reads, writes, messages };
  }

  quotaOf(database: DatabaseNumber): Quota {
    return this.#accounts.get(database)?.quota ?? noQuota;
  }

  trackedSizeOf(database: DatabaseNumber): Readonly<TrackedSize> | undefined {
    return this.#limited.get(database)?.size;
  }

  findUnmeasured(): readonly number[] {
    const databases: number[] = [];
    for (const database of this.#unmeasured) {
      if (this.#isServed(database)) databases.push(database);
      if (databases.length === unmeasuredMax) break;
    }
    return databases;
  }

  findOverestimated(): number | undefined {
    for (const database of this.#overestimated) if (this.#isServed(database)) return database;
    return undefined;
  }

  /** Returns why the database may store no more, if so. `isShrinking` says whether deleted data is still counted. */
  findRefusal(
    database: DatabaseNumber,
    isShrinking: (database: DatabaseNumber) => boolean,
  ): Refusal | undefined {
    const account = this.#limited.get(database);
    if (account?.size === undefined) return undefined;
    const { size, quota } = account;
    const bytes = size.base + size.added;
    if (bytes < quota.bytes) return undefined;
    if (size.measuredAt < size.blindAt || isShrinking(database)) {
      const message = `The database may have reached its limit of ${quota.bytes} bytes, and its size is being determined; try again later`;
      return { message, code: 'OVERLOADED' };
    }
    const message = `The database has ${bytes} bytes, and its limit is ${quota.bytes}; delete data, or have the limit raised`;
    return { message, code: 'QUOTA_EXCEEDED' };
  }

  allowanceOf(database: DatabaseNumber): number {
    return resultAllowanceOf(this.#limited.get(database)?.quota ?? noQuota) ?? Infinity;
  }

  /** Returns a lower bound on the bytes until the limit. */
  freeBytesOf(database: DatabaseNumber): number {
    const { quota = noQuota, size } = this.#limited.get(database) ?? {};
    return size === undefined ? Infinity : quota.bytes - size.base - size.added;
  }

  countWrites(database: DatabaseNumber, count: number, messages: number): void {
    const account = this.#change(database);
    account.writes += count;
    account.messages += messages;
  }

  committedMsOf(database: DatabaseNumber): number | undefined {
    return this.#accounts.get(database)?.committedMs;
  }

  /** Dates the data, in case the group must set its copy aside. Call only in an entry that has changed the account. */
  markCommitted(database: DatabaseNumber, now: number, version: number): void {
    if (this.#catalog.directory.identity === undefined || version < oldVersions.lastCommitTimes)
      return;
    const account = this.#accounts.get(database);
    if (account !== undefined) account.committedMs = Math.floor(now);
  }

  countReads(database: DatabaseNumber, count: number): void {
    const account = this.#change(database);
    account.reads = Math.min(account.reads + count, Number.MAX_SAFE_INTEGER);
  }

  setQuota(database: DatabaseNumber, limits: Partial<Quota>, index: number): void {
    const account = this.#change(database);
    const { quota } = account;
    account.quota = {
      bytes: limits.bytes ?? quota.bytes,
      readsPerSecond: limits.readsPerSecond ?? quota.readsPerSecond,
      writesPerSecond: limits.writesPerSecond ?? quota.writesPerSecond,
    };
    account.size = account.quota.bytes === 0 ? undefined : (account.size ?? unmeasuredSize(index));
    if (account.size === undefined) this.#limited.delete(database);
    else this.#limited.set(database, account);
    this.#nearHalf.delete(database);
    this.#review(database);
  }

  /** Ignores a measurement of other data, or one older than the last. */
  recordSize({ database, index, bytes, added, results }: RecordSizeCommand): void {
    const size = this.#limited.get(database)?.size;
    if (size === undefined || index < size.since || index <= size.measuredAt) return;
    const { quota } = this.#change(database);
    include(this.#nearHalf, database, bytes >= overestimatedBelow * quota.bytes);
    this.#overestimated.delete(database);
    size.base = bytes - added;
    size.measuredAt = index;
    const base = results === undefined ? 0 : results.bytes - results.added;
    if (base !== 0 || size.results) size.results = { base, added: size.results?.added ?? 0 };
  }

  /** Has every limited database measured after the entry at `index`. Its size holds until then. */
  measureAgain(index: number): void {
    for (const database of [...this.#limited.keys()].toSorted((a, b) => a - b)) {
      const account = this.#change(database);
      account.size &&= carriedOver(account.size, index);
    }
  }

  /** Forgets the sizes of the databases that the entry at `index` gave other data. */
  onReplaced(index: number): void {
    for (const database of [...this.#limited.keys()].toSorted((a, b) => a - b)) {
      if (this.#catalog.slots.replacedAt(database) === index)
        this.#change(database).size = unmeasuredSize(index);
    }
  }

  recordOf(database: DatabaseNumber): string {
    const account = structuredClone(this.#accounts.get(database) ?? newAccount(database));
    delete account.size?.results;
    delete account.committedMs;
    return encodeAccount(account);
  }

  /** Takes the account of a database that arrives with the entry at `index`. Its size holds until it is measured here. */
  adopt(database: DatabaseNumber, record: string, index: number): void {
    const { size, ...given } = decodeAccount(database, record);
    const account = Object.assign(this.#change(database), given);
    account.size = size && carriedOver(size, index);
    this.setQuota(database, given.quota, index);
  }

  remove(database: DatabaseNumber): void {
    this.#limited.delete(database);
    this.#nearHalf.delete(database);
    this.#review(database);
    if (this.#accounts.delete(database)) this.#unstored.add(database);
  }

  /** Adds all writes of the entry at `index` to the limited sizes. `findOld` reads the state before it. */
  track(writes: EncodedWrites, index: number, findOld: FindCut, version: number): void {
    if (this.#limited.size === 0) return;
    const changes = new Map<Account, Map<KeyText, CutRecord | undefined>>();
    let end = 0;
    for (const key of writes.keys) {
      const start = end;
      end = writeEndAt(writes.bytes, start);
      if (key.startsWith(idempotencyPrefix) && version >= oldVersions.fullQuotas) {
        this.#addResult(key, cutRecordAt(writes, start), findOld);
        continue;
      }
      const blob = isBlobRecordKey(key)
        ? (recordTextAt(writes.bytes, start) ?? findOld(key)?.record)
        : undefined;
      const slot = slotOfRecord(key, blob);
      const account =
        slot === undefined ? undefined : this.#limited.get(this.#catalog.slots.ownerOf(slot));
      if (account === undefined) continue;
      const records = changes.get(account) ?? new Map<KeyText, CutRecord | undefined>();
      records.set(key, cutRecordAt(writes, start));
      changes.set(account, records);
    }
    for (const [account, records] of changes) this.#addToSize(account, records, index, findOld);
  }

  /** Must be called once after each entry. */
  addChangesTo(digest: Digest): void {
    for (let account = this.#changed.pop(); account !== undefined; account = this.#changed.pop()) {
      if (account.size !== undefined) this.#review(account.database);
      digest.addNumber(account.reads);
      digest.addNumber(account.writes);
      digest.addNumber(account.messages);
      digest.addNumber(account.quota.bytes);
      if (account.size !== undefined) digest.addWord(account.size.base + account.size.added);
      if (account.size?.results !== undefined) digest.addWord(resultBytesOf(account.size));
    }
  }

  /** Returns the records that have changed since the last call. The caller must store them. */
  takeRecords(): Writes {
    const records = [...this.#unstored].map((database) => {
      const account = this.#accounts.get(database);
      return [usagePrefix + textOfWord(database), account && encodeAccount(account)] as const;
    });
    this.#unstored.clear();
    return new Map(records);
  }

  #addToSize(
    { database, quota, size }: Account,
    records: ReadonlyMap<KeyText, CutRecord | undefined>,
    index: number,
    findOld: FindCut,
  ): void {
    if (size === undefined) return;
    this.#change(database);
    const isBlind = size.measuredAt > 0 && size.base + size.added < exactFrom * quota.bytes;
    for (const [key, record] of records) {
      size.added += sizeOfRecord(key, record);
      // Each chunk rewrites the record of its blob, which has the size of all chunks.
      if (isBlind && !isBlobRecordKey(key)) size.blindAt = index;
      else size.added -= sizeOfRecord(key, findOld(key));
    }
  }

  #addResult(key: KeyText, record: CutRecord | undefined, findOld: FindCut): void {
    const database = this.#catalog.slots.results.ownerOf(wordAt(key, idempotencyPrefix.length));
    const size = this.#limited.get(database)?.size;
    if (size === undefined) return;
    this.#change(database);
    size.results ??= { base: 0, added: 0 };
    size.results.added += sizeOfResult(key, record) - sizeOfResult(key, findOld(key));
  }

  /** Notes whether the database awaits a scan, so that the leader's polls need not visit every account. */
  #review(database: DatabaseNumber): void {
    const { quota = noQuota, size } = this.#limited.get(database) ?? {};
    const isBlind = size !== undefined && size.measuredAt < size.blindAt;
    const share = isBlind ? (size.base + size.added) / quota.bytes : 0;
    include(
      this.#unmeasured,
      database,
      isBlind && (size.measuredAt === 0 || share >= measuredFrom),
    );
    include(this.#overestimated, database, share >= exactFrom && !this.#nearHalf.has(database));
  }

  #isServed(database: DatabaseNumber): boolean {
    return this.#catalog.isLive(database) && this.#catalog.directory.serves(database);
  }

  #change(database: DatabaseNumber): Account {
    let account = this.#accounts.get(database);
    if (account === undefined) this.#accounts.set(database, (account = newAccount(database)));
    this.#unstored.add(database);
    this.#changed.push(account);
    this.#catalog.usageChanges.add(database);
    return account;
  }
}

function include(databases: Set<number>, database: DatabaseNumber, isIncluded: boolean): void {
  if (isIncluded) databases.add(database);
  else databases.delete(database);
}

function copyOf(account: Account): Account {
  return account.size === undefined ? { ...account } : structuredClone(account);
}

function carriedOver({ base, added }: TrackedSize, index: number): TrackedSize {
  return { ...unmeasuredSize(index), base: base + added };
}

type FindCut = (key: KeyText) => CutRecord | undefined;
