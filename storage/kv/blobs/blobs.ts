/**
 * The life of an uploaded blob (model/blob.ts). It is invisible until a commit gives it to a key, and every blob that
 * no key owns has a timer. So a blob appears whole or not at all, and a dead writer leaves nothing behind.
 *
 *     begin --> uploading --- setBlob ---> owned --- its key is written ---> released
 *                   | abort, or idle                                            | after the grace period
 *                   +------------------------> removed <------------------------+
 *
 * A small blob is never released: the entry that writes its key removes the blob (`withKey` in blob-record.ts).
 */
import type { Slot, WallMs } from '../../../base/brand.ts';
import type { ClusterVersion } from '../cluster-version.ts';
import type { Effects, FindRecord, Writes } from '../effects.ts';
import { noWrites } from '../effects.ts';
import type { BlobCommand, BlobOutcome, RemoveBlobsCommand } from '../model/blob.ts';
import {
  featureVersions,
  inlineBlob,
  isSmallBlob,
  uploadedBlob,
} from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isUserDataKey, metaBlobsKey, slotAt, textOfBytes } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import type { BlobRecord } from './blob-record.ts';
import {
  blobKey,
  chunkKey,
  encodeBlob,
  findBlobIn,
  findBlobRecord,
  findOwnedBlob,
  goesWithKey,
  idOfTimerKey,
  ownerKey,
  timerKey,
  withKey,
} from './blob-record.ts';
import type { OwnerFilter } from './owner-filter.ts';
import { oldVersions } from '../model/old-versions.ts';

/** A removal command ends at this many blobs, or with the blob that takes it to this many chunks. */
export const removedBlobsMax = 100;
const removedChunksMax = 500;

type Changes = Map<KeyText, RecordText | undefined>;

export class Blobs {
  /** Apply updates the filter after each entry, so a rehearsal can share it. */
  readonly ownerFilter: OwnerFilter | undefined;
  readonly #find: FindRecord;
  readonly #version: ClusterVersion;
  #count: number;
  #releasedBytes = 0;
  #removedBytes = 0;
  /** The `removeAt` of the first blob in `#releasedBytes`. */
  #countedFrom = Infinity;

  constructor(state: {
    readonly find: FindRecord;
    readonly count: number;
    readonly version: ClusterVersion;
    readonly ownerFilter: OwnerFilter | undefined;
  }) {
    this.ownerFilter = state.ownerFilter;
    this.#version = state.version;
    this.#find = state.find;
    this.#count = state.count;
  }

  /** The number of blobs in any state. While it is 0, writes need no lookup of what their keys own. */
  get count(): number {
    return this.#count;
  }

  /** The size of the blobs that were released since this state was opened, and are not yet removed. Not replicated. */
  get releasedBytes(): number {
    return this.#releasedBytes;
  }

  /** The size of the blobs that were removed since this state was opened. Not replicated. */
  get removedBytes(): number {
    return this.#removedBytes;
  }

  get #hasSmallBlobs(): boolean {
    return this.#version.current >= featureVersions.smallBlobs;
  }

  /** Returns the id of the blob that the record under `dataKey` owns, even if that record is expired or hidden. */
  findOwned(dataKey: KeyText): number | undefined {
    if (this.ownerFilter?.mayOwn(dataKey) === false) return undefined;
    return findOwnedBlob(dataKey, this.#find);
  }

  execute(
    command: BlobCommand,
    slot: Slot,
    at: ApplyPosition,
    isDatabaseLive: boolean,
    newId: number = at.index,
  ): Effects {
    const id = command.kind === 'beginBlob' ? newId : command.blob;
    const writes: Changes = new Map();
    const done = (outcome: BlobOutcome): Effects => ({
      result: { kind: 'blob', outcome, blob: id },
      writes,
    });
    if (!isDatabaseLive) return done('notFound');
    if (command.kind === 'beginBlob') {
      const removeAt = at.now + uploadedBlob.idleMs;
      const empty = { bytes: 0, chunkCount: 0, chunkEnd: 0 };
      this.#store(undefined, { id, state: 'uploading', slot, removeAt, ...empty }, writes);
      return done('done');
    }
    const upload = findBlobIn(slot, id, this.#find);
    if (upload?.state !== 'uploading') return done('notFound');
    if (command.kind === 'writeBlob') return done(this.#write(upload, command, at.now, writes));
    this.#remove(upload, writes);
    return done('done');
  }

  /**
   * Returns the writes that give each key in `owners` its blob, and release or remove every other blob of a written
   * key. The caller must apply them.
   */
  track(keys: Iterable<KeyText>, now: WallMs, owners?: ReadonlyMap<KeyText, number>): Writes {
    if (this.#count === 0) return noWrites;
    const writes: Changes = new Map();
    for (const key of keys) {
      if (!isUserDataKey(key)) continue;
      const [before, after] = [this.findOwned(key), owners?.get(key)];
      // Separate commits may repeat a key.
      if (before === after || writes.has(ownerKey(key))) continue;
      writes.set(ownerKey(key), after?.toString());
      const [replaced, upload] = [this.#findFor(key, before), this.#findFor(key, after)];
      if (replaced !== undefined) this.#release(replaced, now, writes);
      if (upload !== undefined) this.#store(upload, this.#asOwned(upload), writes);
    }
    return writes;
  }

  /**
   * For a staged database: appends a chunk to the blob that `key` owns, or to a new one. Returns the blob's size and the
   * writes, which the caller must apply; undefined if `number` is not that of the next chunk.
   */
  append(
    chunk: Pick<BlobRecord, 'slot'> & {
      readonly key: KeyText;
      readonly number: number;
      readonly data: Uint8Array;
    },
    newId: number,
  ): { readonly bytes: number; readonly writes: Writes } | undefined {
    const { slot, key, number, data } = chunk;
    const id = findOwnedBlob(key, this.#find) ?? newId;
    const before = findBlobRecord(id, this.#find);
    if (number !== (before?.chunkEnd ?? 0)) return undefined;
    const writes: Changes = new Map([[ownerKey(key), String(id)]]);
    if (data.length > 0) writes.set(chunkKey(id, number), textOfBytes(data));
    const chunkEnd = number + Math.sign(data.length);
    const size = { bytes: (before?.bytes ?? 0) + data.length, chunkCount: chunkEnd, chunkEnd };
    this.#store(before, { id, state: 'owned', slot, removeAt: 0, ...size }, writes);
    return { bytes: size.bytes, writes };
  }

  /** Stores a whole blob that `key` owns. The caller must apply the writes, after those of `track`. */
  add(
    { id, slot, bytes }: Pick<BlobRecord, 'id' | 'slot' | 'bytes'>,
    key: KeyText,
    chunks: readonly Uint8Array[],
    recordOf: (key: KeyText, data: Uint8Array) => RecordText = (_, data) => textOfBytes(data),
  ): Writes {
    const writes: Changes = new Map([[ownerKey(key), String(id)]]);
    for (const [number, data] of chunks.entries()) {
      const chunk = chunkKey(id, number);
      writes.set(chunk, recordOf(chunk, data));
    }
    const size = { bytes, chunkCount: chunks.length, chunkEnd: chunks.length };
    this.#store(undefined, this.#asOwned({ id, slot, ...size }), writes);
    return writes;
  }

  /** See groups/adopt.ts. */
  adopt(id: number, record: RecordText | undefined): Writes {
    const writes: Changes = new Map();
    const [before, after] = [findBlobRecord(id, this.#find), findBlobRecord(id, () => record)];
    if (after !== undefined) this.#store(before, after, writes);
    else if (before !== undefined) this.#remove(before, writes);
    return writes;
  }

  /** Returns the blobs for one command, from at most `removedBlobsMax` keys of `dueTimers`. */
  findDue(timers: readonly KeyText[], isFrozen: (slot: Slot) => boolean): readonly BlobRecord[] {
    const due: BlobRecord[] = [];
    let chunks = 0;
    for (const key of timers) {
      if (chunks >= removedChunksMax) break;
      const blob = findBlobRecord(idOfTimerKey(key), this.#find);
      if (blob === undefined || isFrozen(blob.slot)) continue;
      due.push(blob);
      chunks += blob.chunkEnd;
    }
    return due;
  }

  /** Removes the listed blobs that are due by log time. Does nothing in another term. */
  removeDue({ term, blobs, endsGrace }: RemoveBlobsCommand, at: ApplyPosition): Effects {
    const writes: Changes = new Map();
    const dueAt = endsGrace === true && this.#hasSmallBlobs ? Infinity : at.now;
    for (const id of new Set(term === at.term ? blobs : [])) {
      const blob = findBlobRecord(id, this.#find);
      if (blob !== undefined && blob.state !== 'owned' && blob.removeAt <= dueAt)
        this.#remove(blob, writes);
    }
    return { result: undefined, writes };
  }

  #write(
    upload: BlobRecord,
    { chunk, data }: { readonly chunk: number; readonly data: Uint8Array },
    now: WallMs,
    writes: Changes,
  ): BlobOutcome {
    if (chunk >= uploadedBlob.chunksMax || data.length > uploadedBlob.chunkBytesMax)
      return 'tooLarge';
    let { bytes, chunkCount, chunkEnd } = upload;
    if (data.length > 0) {
      const [key, text] = [chunkKey(upload.id, chunk), textOfBytes(data)];
      const stored = this.#find(key);
      if (stored !== undefined && stored !== text) return 'chunkDiffers';
      if (stored === undefined) {
        writes.set(key, text);
        bytes += data.length;
        chunkCount += 1;
        chunkEnd = Math.max(chunkEnd, chunk + 1);
      }
    }
    this.#store(
      upload,
      { ...upload, bytes, chunkCount, chunkEnd, removeAt: now + uploadedBlob.idleMs },
      writes,
    );
    return 'done';
  }

  /** Before cluster version 4, an upload with the same id could destroy a blob that a key owns. */
  #findFor(owner: KeyText, id: number | undefined): BlobRecord | undefined {
    if (id === undefined) return undefined;
    return this.#version.current >= oldVersions.checkedIds
      ? findBlobIn(slotAt(owner, 1), id, this.#find)
      : findBlobRecord(id, this.#find);
  }

  /** A blob in many short chunks keeps its grace period, which bounds the lookups of a read and the writes of an entry. */
  #asOwned(blob: Omit<BlobRecord, 'state' | 'removeAt'>): BlobRecord {
    const { id, slot, bytes, chunkCount, chunkEnd } = blob;
    const isSmall = isSmallBlob(bytes) && chunkEnd <= Math.ceil(bytes / inlineBlob.chunkBytes);
    const removeAt = isSmall && this.#hasSmallBlobs ? withKey : 0;
    return { id, state: 'owned', slot, bytes, chunkCount, chunkEnd, removeAt };
  }

  #release(blob: BlobRecord, now: WallMs, writes: Changes): void {
    // A move may bring a marked blob to a group with a lower version.
    if (goesWithKey(blob) && this.#hasSmallBlobs) return this.#remove(blob, writes);
    const removeAt = now + uploadedBlob.graceMs;
    this.#store(blob, { ...blob, state: 'released', removeAt }, writes);
    this.#releasedBytes += blob.bytes;
    this.#countedFrom = Math.min(this.#countedFrom, removeAt);
  }

  #store(before: BlobRecord | undefined, after: BlobRecord, writes: Changes): void {
    if (before === undefined) this.#addToCount(1, writes);
    else if (before.state !== 'owned') writes.set(timerKey(before), undefined);
    if (after.state !== 'owned') writes.set(timerKey(after), '');
    writes.set(blobKey(after.id), encodeBlob(after));
  }

  #remove(blob: BlobRecord, writes: Changes): void {
    for (let chunk = 0; chunk < blob.chunkEnd; chunk += 1)
      writes.set(chunkKey(blob.id, chunk), undefined);
    writes.set(blobKey(blob.id), undefined);
    if (blob.state !== 'owned' || !this.#hasSmallBlobs) writes.set(timerKey(blob), undefined);
    this.#addToCount(-1, writes);
    this.#removedBytes += blob.bytes;
    if (blob.state === 'released' && blob.removeAt >= this.#countedFrom)
      this.#releasedBytes = Math.max(0, this.#releasedBytes - blob.bytes);
  }

  #addToCount(change: number, writes: Changes): void {
    this.#count += change;
    writes.set(metaBlobsKey, this.#count === 0 ? undefined : String(this.#count));
  }
}
