/** The writes of one atomic operation so far. Each mutation reads the state through it, and so sees the earlier ones. */
import type { Value } from '../../api/model/index.ts';
import type { Slot, WallMs } from '../../base/brand.ts';
import { findBlobIn, findOwnedBlob } from './blobs/blob-record.ts';
import type { FindRecord } from './effects.ts';
import { wholeRecord } from './memtable/large-record.ts';
import { encodeBlobHeader } from './model/blob.ts';
import { encodeKey, inlineBlob } from '../../api/model/index.ts';
import type { KeyText } from './model/keyspace.ts';
import { textOfBytes } from './model/keyspace.ts';
import type { RecordText } from './model/record.ts';
import {
  decodeRecord,
  encodeRawHeader,
  encodeRecord,
  isExpired,
  recordVersionstamp,
} from './model/record.ts';
import { contains } from './ranges/tombstone.ts';
import type { Span } from './scan/range-scan.ts';

/** What follows a key in the keys of its inline blob's chunks. */
export const inlineChunkSuffixes = Array.from({ length: inlineBlob.chunksMax }, (_, number) =>
  textOfBytes(encodeKey([inlineBlob.chunkPart, number])),
);

export class CommitDraft {
  readonly writes = new Map<KeyText, RecordText | undefined>();
  /** These three stay undefined in most commits. */
  largeValues: Map<KeyText, Value> | undefined;
  deletedRanges: Span[] | undefined;
  /** The uploaded blob that each written key owns after the commit. */
  blobOwners: Map<KeyText, number> | undefined;
  readonly #versionstamp: string;
  readonly #now: WallMs;
  readonly #stored: FindRecord;

  /** `versionstamp` is in hex. */
  constructor(versionstamp: string, now: WallMs, stored: FindRecord) {
    this.#versionstamp = versionstamp;
    this.#now = now;
    this.#stored = stored;
  }

  /** Returns the record under a user key, unless it has expired (N-3). */
  find(key: KeyText): RecordText | undefined {
    let record: RecordText | undefined;
    if (this.writes.has(key)) record = this.writes.get(key);
    else if (this.deletedRanges?.some((span) => contains(span, key)) !== true)
      record = this.#stored(key);
    if (record === undefined || isExpired(record, this.#now)) return undefined;
    return wholeRecord(this.largeValues, key, record);
  }

  /** `record` is undefined for a deletion. */
  put(key: KeyText, record: RecordText | undefined): void {
    this.writes.set(key, record);
    this.blobOwners?.delete(key);
  }

  putLarge(key: KeyText, value: Value, deadline: number | undefined): void {
    this.put(key, encodeRawHeader(value, this.#versionstamp, deadline));
    (this.largeValues ??= new Map()).set(key, value);
  }

  /** A tombstone hides only older commits, so this commit's earlier writes are deleted here. */
  deleteRange(span: Span): void {
    if (span.start >= span.end) return;
    for (const key of this.writes.keys()) if (contains(span, key)) this.put(key, undefined);
    (this.deletedRanges ??= []).push(span);
  }

  /**
   * Stores the entry again with another deadline, together with its inline blob's chunks. Returns the bytes that this
   * rewrites, or undefined if there is no entry.
   */
  setExpiry(key: KeyText, deadline: number | undefined): number | undefined {
    const header = this.find(key);
    if (header === undefined) return undefined;
    let bytes = this.#rewrite(key, header, deadline);
    for (const suffix of inlineChunkSuffixes) {
      const chunk = this.find(key + suffix);
      if (chunk === undefined || recordVersionstamp(chunk) !== recordVersionstamp(header)) break;
      bytes += this.#rewrite(key + suffix, chunk, deadline);
    }
    return bytes;
  }

  /** Gives a complete upload to `key`, in place of any inline blob. Returns a rejection message otherwise. */
  setBlob(
    key: KeyText,
    { slot, blob, bytes }: { readonly slot: Slot; readonly blob: number; readonly bytes: number },
    deadline: number | undefined,
  ): string | undefined {
    const upload = findBlobIn(slot, blob, this.#stored);
    const isTaken = [...(this.blobOwners?.values() ?? [])].includes(blob);
    if (upload?.state !== 'uploading' || isTaken) {
      return `Blob upload ${blob} does not exist: it was aborted, idle for too long, or already stored`;
    }
    if (upload.chunkCount !== upload.chunkEnd || upload.bytes !== bytes) {
      return `Blob upload ${blob} is incomplete: it has ${upload.bytes} of ${bytes} bytes, in ${upload.chunkCount} of ${upload.chunkEnd} chunks`;
    }
    for (const suffix of inlineChunkSuffixes) {
      if (this.find(key + suffix) !== undefined) this.put(key + suffix, undefined);
    }
    this.put(
      key,
      encodeRecord(
        { bytes: encodeBlobHeader(bytes), encoding: 'v8' },
        this.#versionstamp,
        deadline,
      ),
    );
    (this.blobOwners ??= new Map()).set(key, blob);
    return undefined;
  }

  #rewrite(key: KeyText, record: RecordText, deadline: number | undefined): number {
    const blob = this.writes.has(key)
      ? this.blobOwners?.get(key)
      : findOwnedBlob(key, this.#stored);
    const { value } = decodeRecord(record);
    this.put(key, encodeRecord(value, this.#versionstamp, deadline));
    if (blob !== undefined) (this.blobOwners ??= new Map()).set(key, blob);
    return value.bytes.length;
  }
}
