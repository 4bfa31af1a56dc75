/** Reads a blob of either layout from a view, which still has the blob after a later entry has removed it. */
import { inlineBlob, inlineChunkKeys } from '../../../api/model/index.ts';
import type { DatabaseAddress } from '../catalog/slots.ts';
import { readInlineBlobSize, readUploadedBlobSize } from '../model/blob.ts';
import { bytesOfText, textOfBytes, userDataPrefix, type KeyText } from '../model/keyspace.ts';
import type { RecordText, StoredEntry } from '../model/record.ts';
import type { ReadView } from '../read/reader.ts';
import { firstPageOf, pagesOf } from '../scan/range-scan.ts';
import { aliasOf, blobKey, chunkKey, findBlobIn, ownerKey } from './blob-record.ts';

export type ViewedBlob = {
  readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  /** In the inline layout, the encoded keys of the entries that hold the chunks. */
  readonly chunkKeys: readonly Uint8Array[];
};

/** Returns undefined unless `entry`, which the view has under `key`, is the header of a whole blob. */
export async function findViewedBlob(
  view: ReadView,
  { database, slot }: DatabaseAddress,
  key: Uint8Array,
  { value }: StoredEntry,
): Promise<ViewedBlob | undefined> {
  if (value.encoding !== 'v8') return undefined;
  const inlineBytes = readInlineBlobSize(value.bytes) ?? 0;
  if (inlineBytes > 0) {
    const chunkKeys = inlineChunkKeys(key).slice(0, Math.ceil(inlineBytes / inlineBlob.chunkBytes));
    const found = await Promise.all(chunkKeys.map(async (each) => await view.get(database, each)));
    const chunks = found.flatMap((chunk) => chunk?.value.bytes ?? []);
    const isWhole = chunks.reduce((sum, { length }) => sum + length, 0) === inlineBytes;
    return isWhole ? { chunks, chunkKeys } : undefined;
  }
  const bytes = readUploadedBlobSize(value.bytes);
  if (bytes === undefined) return undefined;
  const owned = await findStored(view, ownerKey(userDataPrefix(slot) + textOfBytes(key)));
  if (owned === undefined) return undefined;
  const records = new Map<KeyText, RecordText | undefined>();
  for (const id of [Number(owned), aliasOf(slot, Number(owned))])
    records.set(blobKey(id), await findStored(view, blobKey(id)));
  const blob = findBlobIn(slot, Number(owned), (each) => records.get(each));
  if (blob?.state !== 'owned' || blob.bytes !== bytes) return undefined;
  return { chunks: readChunks(view, blob), chunkKeys: [] };
}

async function* readChunks(
  view: ReadView,
  { id, chunkEnd }: { readonly id: number; readonly chunkEnd: number },
): AsyncGenerator<Uint8Array> {
  const scan = view.scanStored({ start: chunkKey(id, 0), end: chunkKey(id, chunkEnd) });
  for await (const page of pagesOf(scan, { countMax: 4, bytesMax: Infinity }))
    for (const { record } of page) yield bytesOfText(record);
}

async function findStored(view: ReadView, key: KeyText): Promise<RecordText | undefined> {
  const scan = view.scanStored({ start: key, end: `${key}\0` });
  const [found] = await firstPageOf(scan, { countMax: 1, bytesMax: 1 });
  return found?.record;
}
