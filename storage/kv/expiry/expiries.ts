/**
 * Key expiry (N-3): maintains the expiry index, finds due keys for the leader, and applies `expireEntries`.
 *
 * The index is replicated state in key space `e`, with one key per stored record that has a deadline. Its size is
 * stored too, so that writes skip the index lookup while it is empty. Nothing is kept in memory per key.
 *
 * Apply is synchronous and cannot iterate LevelDB, so the leader scans the index and lists the due keys in its command.
 * That list is only a hint: apply rechecks each key against log time and the stored record.
 */
import type { Term, WallMs } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import type { Effects, Writes, FindRecord } from '../effects.ts';
import { noWrites } from '../effects.ts';
import {
  deadlineOfExpiryKey,
  decodeExpiryKey,
  expiryKey,
  expiryKeyOfWire,
  isOfIdempotencyRecord,
} from './expiry-key.ts';
import type { ExpiryTarget } from './expiry-key.ts';
import type { PointerDraft } from '../indexes/pointer-draft.ts';
import type { KeyText } from '../model/keyspace.ts';
import {
  expiryEnd,
  expiryPrefix,
  isUserDataKey,
  metaExpiringKey,
  metaIdempotencyKey,
} from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { recordExpiresAt, recordVersionstamp } from '../model/record.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { DueSearch, ScanFrom } from './due-keys.ts';
import { findDueKeys } from './due-keys.ts';

/** Index values are empty: the key holds all the information. */
const indexRecord = '';

export class Expiries {
  readonly #find: FindRecord;
  #count: number;
  /** Counted apart, so that they cost writes and reads of user keys nothing. */
  #idempotencyCount: number;
  /** A lower bound on the index keys. Only `findDue` raises it. */
  #floor: KeyText;
  /** See `DueKeys`. */
  #ahead: KeyText | undefined;

  constructor(state: {
    readonly find: FindRecord;
    readonly count: number;
    readonly idempotencyCount?: number;
  }) {
    this.#find = state.find;
    this.#count = state.count;
    this.#idempotencyCount = state.idempotencyCount ?? 0;
    this.#floor = state.count + this.#idempotencyCount === 0 ? expiryEnd : expiryPrefix;
  }

  /** The number of stored user records with a deadline. */
  get count(): number {
    return this.#count;
  }

  get idempotencyCount(): number {
    return this.#idempotencyCount;
  }

  /** Returns `writes` plus the resulting index updates. The caller must apply them. */
  track(writes: Writes): Writes {
    let changes: Map<KeyText, RecordText | undefined> | undefined;
    for (const [dataKey, record] of writes) {
      if (!isUserDataKey(dataKey)) continue;
      const before = this.#count === 0 ? undefined : keyOf(dataKey, this.#find(dataKey));
      const after = keyOf(dataKey, record);
      if (before === undefined && after === undefined) continue;
      changes ??= new Map();
      if (before !== undefined) changes.set(before, undefined);
      if (after !== undefined) changes.set(after, indexRecord);
    }
    return changes === undefined ? writes : new Map([...writes, ...this.#counted(changes)]);
  }

  /** Returns the index updates for written user keys, of which only `expiring` have deadlines. The caller must apply them. */
  trackSeparate(dataKeys: readonly KeyText[], expiring: Writes = noWrites): Writes {
    if (this.#count + expiring.size === 0) return noWrites;
    const changes = new Map<KeyText, RecordText | undefined>();
    for (const dataKey of this.#count === 0 ? [] : dataKeys) {
      const replaced = keyOf(dataKey, this.#find(dataKey));
      if (replaced !== undefined) changes.set(replaced, undefined);
    }
    for (const [dataKey, record] of expiring) {
      const added = keyOf(dataKey, record);
      if (added !== undefined) changes.set(added, indexRecord);
    }
    return changes.size === 0 ? noWrites : this.#counted(changes);
  }

  /** Returns the index updates for a new idempotency record. The caller must apply them. */
  trackIdempotency(target: ExpiryTarget): Writes {
    return this.#counted(new Map([[expiryKey(target), indexRecord]]));
  }

  /** See groups/adopt.ts. */
  adopt(key: KeyText, record: RecordText | undefined): Writes {
    const count = isUserDataKey(key) ? this.#count : this.#idempotencyCount;
    const [before, after] = [
      count === 0 ? undefined : keyOf(key, this.#find(key)),
      keyOf(key, record),
    ];
    if (before === after) return noWrites;
    const changes = new Map<KeyText, RecordText | undefined>();
    if (before !== undefined) changes.set(before, undefined);
    if (after !== undefined) changes.set(after, indexRecord);
    return this.#counted(changes);
  }

  /** Call when a database is no longer frozen: searches have passed over its keys. */
  searchAgain(): void {
    this.#lowerTo(expiryPrefix);
  }

  /** Deletes each listed record that is unchanged and due by log time (N-3). Does nothing in another term. */
  expire(
    { term, indexKeys }: { readonly term: Term; readonly indexKeys: readonly Uint8Array[] },
    at: ApplyPosition,
    pointers?: PointerDraft,
  ): Effects {
    const writes = new Map<KeyText, RecordText | undefined>();
    const changes = new Map<KeyText, RecordText | undefined>();
    for (const bytes of term === at.term ? indexKeys : []) {
      const key = expiryKeyOfWire(bytes);
      const target = decodeExpiryKey(key);
      const isDue = target.expiresAt <= at.now;
      if (!isDue || !matchesTarget(target, this.#find(target.dataKey))) continue;
      // The leader will find it again.
      if (pointers?.remove(target.dataKey) === false) continue;
      writes.set(target.dataKey, undefined);
      changes.set(key, undefined);
    }
    const result = { kind: 'entriesExpired', count: writes.size } as const;
    if (writes.size === 0) return { result, writes };
    return { result, writes: new Map([...writes, ...this.#counted(changes)]) };
  }

  /** Returns true if a record may be due at log time `now`. Constant time. */
  isDue(now: WallMs): boolean {
    if (this.#floor === expiryEnd) return false;
    return this.#floor === expiryPrefix || deadlineOfExpiryKey(this.#floor) <= now;
  }

  /**
   * Returns batches of index keys that are due at `now`. Keys with the same commit and deadline stay together.
   * `scanFrom` must scan the index as of this turn. Calls must not overlap.
   */
  async findDue(
    now: WallMs,
    scanFrom: ScanFrom,
    { pace = 1, proposed = new Set() }: Partial<Pick<DueSearch, 'pace' | 'proposed'>> = {},
  ): Promise<{ readonly batches: readonly (readonly KeyText[])[]; readonly isLast: boolean }> {
    const start = this.#floor;
    // Writes during the scan lower it again.
    this.#floor = expiryEnd;
    let lowest: KeyText | undefined = start;
    try {
      const due = await findDueKeys({ start, ahead: this.#ahead, now, pace, proposed }, scanFrom);
      lowest = due.lowest;
      this.#ahead = due.ahead;
      return { batches: due.batches, isLast: due.ahead === undefined };
    } finally {
      if (lowest !== undefined) this.#lowerTo(lowest);
    }
  }

  /** Updates the counts and returns `changes` plus the writes that store them. */
  #counted(changes: Writes): Writes {
    const writes = new Map(changes);
    for (const [key, record] of changes) {
      const step = record === undefined ? -1 : 1;
      if (isOfIdempotencyRecord(key)) {
        this.#idempotencyCount += step;
        writes.set(metaIdempotencyKey, encodeCount(this.#idempotencyCount));
      } else this.#count += step;
      if (record !== undefined) this.#lowerTo(key);
    }
    return writes.set(metaExpiringKey, encodeCount(this.#count));
  }

  #lowerTo(key: KeyText): void {
    if (key < this.#floor) this.#floor = key;
  }
}

function encodeCount(count: number): RecordText | undefined {
  invariant(count >= 0, 'the count of expiring records is negative');
  return count === 0 ? undefined : String(count);
}

/** Returns the record's index key, or undefined if it has no deadline. */
function keyOf(dataKey: KeyText, record: RecordText | undefined): KeyText | undefined {
  const expiresAt = record === undefined ? undefined : recordExpiresAt(record);
  if (record === undefined || expiresAt === undefined) return undefined;
  return expiryKey({ dataKey, expiresAt, versionstamp: recordVersionstamp(record) });
}

/** Returns true if `record` still has the target's deadline and versionstamp. */
function matchesTarget(target: ExpiryTarget, record: RecordText | undefined): boolean {
  return (
    record !== undefined &&
    recordExpiresAt(record) === target.expiresAt &&
    recordVersionstamp(record) === target.versionstamp
  );
}
