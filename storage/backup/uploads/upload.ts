/** Uploads that continue where they stopped, and the markers by which a repository lists them. */
import { ByteReader, only, type Bytes } from '../format/byte-reader.ts';
import type { CallOptions, Store, Upload, UploadName } from '../stores/store.ts';
import { measurePieces, openPieces, removePieces } from './pieces.ts';

/** An upload holds two pieces in memory, and an interruption costs at most those. */
const pieceBytesDefault = 8 * 1024 * 1024;

export type UploadOptions = CallOptions & { readonly pieceBytes?: number | undefined };

/** `marker` is the object that stands for the upload until its archive is complete or removed. */
export type Unfinished = UploadName & { readonly marker: string };

export async function openUpload(
  store: Store,
  upload: UploadName,
  options: UploadOptions,
): Promise<Upload> {
  const sized = { ...options, pieceBytes: options.pieceBytes ?? pieceBytesDefault };
  return await (store.partials?.open(upload, sized) ?? openPieces(store, upload, sized));
}

/** `knownBytes` is an earlier result, which shortens the listing. */
export async function measureUpload(
  store: Store,
  upload: UploadName,
  options: UploadOptions & { readonly knownBytes?: number },
): Promise<number> {
  const sized = { ...options, pieceBytes: options.pieceBytes ?? pieceBytesDefault };
  return await (store.partials?.measure(upload) ?? measurePieces(store, upload, sized));
}

/** `rest` is the archive from `upload.storedBytes` on. Returns the archive's size, and closes `upload`. After a failure, the caller ends `rest`. */
export async function completeUpload(
  upload: Upload,
  rest: Bytes,
  onStored?: (bytes: number) => void,
): Promise<number> {
  const { pieceBytes } = upload;
  const input = new ByteReader(rest);
  let offset = upload.storedBytes;
  try {
    let piece = await input.read(pieceBytes);
    while (piece.length === pieceBytes) {
      const next = input.read(pieceBytes);
      // Its failure is thrown below, once no write is in flight.
      next.catch(() => undefined);
      await upload.write(piece, offset);
      offset += pieceBytes;
      onStored?.(offset);
      piece = await next;
    }
    await upload.finish(piece, offset);
    return offset + piece.length;
  } finally {
    await upload.close?.();
  }
}

/** The archive must not be complete. */
export async function removeUpload(
  store: Store,
  upload: UploadName,
  options: CallOptions,
): Promise<void> {
  await store.partials?.remove(upload);
  await removePieces(store, upload.name, (id) => id === upload.id, options);
}

/** Needs no permission to read. */
export async function hasObject(
  store: Store,
  name: string,
  { signal, onProgress }: CallOptions,
): Promise<boolean> {
  const folder = name.slice(0, name.lastIndexOf('/') + 1);
  for await (const found of store.list(folder, { startAfter: name.slice(0, -1), signal })) {
    if (found.name === name) return true;
    onProgress?.();
  }
  return false;
}

export function unfinishedOf(clusterId: string, { name, id }: UploadName): Unfinished {
  return { name, id, marker: `${clusterId}/unfinished/${id}~${name.replaceAll('/', '~')}` };
}

export function parseMarker(marker: string): Unfinished | undefined {
  const [, id, name] = /^\w+\/unfinished\/(\w+)~(\w+~full[-\d]*~\d[^/~\\]+)$/.exec(marker) ?? [];
  return id === undefined || name === undefined
    ? undefined
    : { marker, id, name: name.replaceAll('~', '/') };
}

export async function putMarker(
  store: Store,
  { marker }: Unfinished,
  signal: AbortSignal,
  content = '',
): Promise<void> {
  await store.put(marker, only(Buffer.from(content)), signal);
}

export async function listUnfinished(
  store: Store,
  clusterId: string,
  signal: AbortSignal,
): Promise<readonly Unfinished[]> {
  const found: Unfinished[] = [];
  for await (const { name } of store.list(`${clusterId}/unfinished/`, { signal })) {
    const upload = parseMarker(name);
    if (upload !== undefined) found.push(upload);
  }
  return found;
}
