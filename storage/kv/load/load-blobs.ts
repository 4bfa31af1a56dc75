/** Applies the steps of a load that carry uploaded blobs: many small blobs at once, or one chunk of a large blob. */
import type { LoadAction, LoadedBlob } from '../../../api/model/index.ts';
import type { Slot } from '../../../base/brand.ts';
import { findOwnedBlob, isBlobIdTaken } from '../blobs/blob-record.ts';
import { joinWrites, noWrites, type FindRecord, type Writes } from '../effects.ts';
import type { Executor } from '../executor.ts';
import { takeId } from '../groups/group-ids.ts';
import { encodeBlobHeader, readUploadedBlobSize } from '../model/blob.ts';
import { textOfBytes, userDataPrefix, type KeyText } from '../model/keyspace.ts';
import { decodeRecord, encodeRecord, type RecordText } from '../model/record.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { bytesOfChunks } from './load-checks.ts';
import { indexBlobHeader } from './load-indexes.ts';

/** Writes no entry, so expiry and indexes stay as they are. Returns undefined if an entry does not await its blob. */
export function loadBlobs(
  given: readonly LoadedBlob[],
  slot: Slot,
  { index }: ApplyPosition,
  state: Executor,
): Writes | undefined {
  const awaited = [];
  for (const blob of given) {
    const key = userDataPrefix(slot) + textOfBytes(blob.key);
    const header = state.find(key);
    // The entry has expired since its own step.
    if (header === undefined) continue;
    const bytes = bytesOfChunks(blob.chunks);
    if (readUploadedBlobSize(decodeRecord(header).value.bytes) !== bytes) return undefined;
    if (findOwnedBlob(key, state.find) !== undefined) return undefined;
    awaited.push({ key, chunks: blob.chunks, bytes });
  }
  const writes = new Map<KeyText, RecordText | undefined>();
  // Each new id must pass over those of the blobs before it, which are not stored yet.
  const find: FindRecord = (key) => writes.get(key) ?? state.findHead(key);
  const ids = { catalog: state.catalog, version: state.version, find };
  for (const { key, chunks, bytes } of awaited) {
    const taken = takeId(ids, index, (id) => isBlobIdTaken(slot, id, find));
    const stored = state.blobs.add({ id: taken.id, slot, bytes }, key, chunks);
    for (const [written, record] of joinWrites(stored, taken.writes)) writes.set(written, record);
  }
  return writes;
}

/** Returns undefined if the chunk is not the blob's next. */
export function loadBlobChunk(
  action: Extract<LoadAction, { readonly kind: 'blobChunk' }>,
  { slot, versionstamp }: { readonly slot: Slot; readonly versionstamp: string },
  at: ApplyPosition,
  state: Executor,
): Writes | undefined {
  const { expiries, blobs } = state;
  const expiresAt = action.expiresAt === 0 ? undefined : action.expiresAt;
  // No reader will see this blob, and its earlier chunks may have been removed.
  if (expiresAt !== undefined && expiresAt <= at.now) return noWrites;
  const key = userDataPrefix(slot) + textOfBytes(action.key);
  const taken = takeId(state, at.index, (id) => isBlobIdTaken(slot, id, state.findHead));
  const appended = blobs.append({ ...action, key, slot }, taken.id);
  if (appended === undefined) return undefined;
  const value = { bytes: encodeBlobHeader(appended.bytes), encoding: 'v8' } as const;
  const header = new Map([[key, encodeRecord(value, versionstamp, expiresAt)]]);
  const pointers = indexBlobHeader(slot, header, at.now, state);
  return joinWrites(
    joinWrites(expiries.track(header), appended.writes),
    joinWrites(taken.writes, pointers),
  );
}
