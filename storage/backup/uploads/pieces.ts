/**
 * Stores a large archive where objects cannot be appended to: as pieces of equal size, and last a small index under
 * the archive's own name. The pieces in order are the archive.
 *
 *     FOLDER/0-pieces/NAME/ID-NUMBER
 */
import { BackupError, damaged, hasCode } from '../errors.ts';
import { ByteReader, only, type Bytes } from '../format/byte-reader.ts';
import { encodeFrame, frameTypes, magic, readFrames } from '../format/frames.ts';
import { Fields, resumableFormat } from '../format/header.ts';
import { piecesFolder } from '../stores/store.ts';
import type {
  CallOptions,
  ObjectReader,
  ReadRange,
  Store,
  Upload,
  UploadName,
} from '../stores/store.ts';

/** `name` is the one under which the archive was stored, without its folder. */
type PieceIndex = UploadName & { readonly bytes: number; readonly pieceBytes: number };

/** An index begins like an archive, so that an older release asks for a newer one. */
const indexFields = { version: resumableFormat, kind: 'pieces' };
const indexStart = JSON.stringify(indexFields).slice(0, -1);
const indexStartAt = magic.length + 5;
const removalPassesMax = 1000;

function split(name: string): readonly [folder: string, file: string] {
  const at = name.lastIndexOf('/') + 1;
  return [name.slice(0, at), name.slice(at)];
}

function folderOfPieces(name: string): string {
  return `${split(name).join(`${piecesFolder}/`)}/`;
}

function nameOfPiece({ name, id }: UploadName, number: number): string {
  return `${folderOfPieces(name)}${id}-${String(number).padStart(9, '0')}`;
}

/** Returns the upload to which an object belongs, if the object is a piece. */
export function parsePiece(object: string): UploadName | undefined {
  if (!object.includes(piecesFolder)) return undefined;
  const [, folder = '', own, file = '', id = ''] =
    /^(.*\/)?([^/]+)\/([^/]+)\/(\w+)-\d{9}$/.exec(object) ?? [];
  return own === piecesFolder ? { name: folder + file, id } : undefined;
}

export async function* listPieces(
  store: Store,
  name: string,
  { signal, onProgress, startAfter }: CallOptions & { readonly startAfter?: string | undefined },
): AsyncGenerator<{ readonly name: string; readonly bytes: number; readonly id: string }> {
  for await (const piece of store.list(folderOfPieces(name), { signal, startAfter })) {
    onProgress?.();
    const id = parsePiece(piece.name)?.id;
    if (id !== undefined) yield { id, ...piece };
  }
}

/** Returns the size of the pieces up to the first that is missing. Takes the first `knownBytes` for granted. */
export async function measurePieces(
  store: Store,
  upload: UploadName,
  options: CallOptions & { readonly pieceBytes: number; readonly knownBytes?: number },
): Promise<number> {
  const { pieceBytes, knownBytes = 0 } = options;
  let count = Math.floor(knownBytes / pieceBytes);
  const startAfter = count === 0 ? undefined : nameOfPiece(upload, count - 1);
  const sizes = new Map<number, number>();
  for await (const { name, bytes, id } of listPieces(store, upload.name, {
    ...options,
    startAfter,
  }))
    if (id === upload.id) sizes.set(Number(name.slice(-9)), bytes);
  while (sizes.get(count) === pieceBytes) count += 1;
  return count * pieceBytes + (sizes.get(count) ?? 0);
}

export async function openPieces(
  store: Store,
  upload: UploadName,
  options: CallOptions & { readonly pieceBytes: number },
): Promise<Upload> {
  const { pieceBytes, signal } = options;
  // Credentials that may only write are enough for a save, which then cannot be repeated from the middle.
  const measure = async (): Promise<number | undefined> =>
    await measurePieces(store, upload, options).catch((error: unknown) => {
      if (!hasCode(error, 'PERMISSION_DENIED')) throw error;
      return undefined;
    });
  const write: Upload['write'] = async (piece, offset) =>
    await store.put(nameOfPiece(upload, offset / pieceBytes), only(piece), signal);
  return {
    pieceBytes,
    storedBytes: Math.floor(((await measure()) ?? 0) / pieceBytes) * pieceBytes,
    write,
    async finish(rest, offset) {
      const { name, id } = upload;
      if (offset === 0) return await store.put(name, only(rest), signal);
      if (rest.length > 0) await write(rest, offset);
      const bytes = offset + rest.length;
      if (((await measure()) ?? bytes) !== bytes)
        throw new BackupError(
          'NOT_FOUND',
          `${store.locate(name)} has lost a piece during its upload`,
        );
      const index = { ...indexFields, name: split(name)[1], id, bytes, pieceBytes };
      const payload = Buffer.from(JSON.stringify(index));
      await store.put(name, only(encodeFrame({ type: frameTypes.header, payload })), signal);
    },
  };
}

export async function removePieces(
  store: Store,
  name: string,
  isRemoved: (id: string) => boolean,
  options: CallOptions,
): Promise<void> {
  // Some servers lose their place in a listing whose objects vanish.
  for (let [count, pass] = [1, 0]; count > 0 && pass < removalPassesMax; pass += 1) {
    count = 0;
    for await (const piece of listPieces(store, name, options)) {
      if (!isRemoved(piece.id)) continue;
      await store.delete(piece.name, options.signal);
      count += 1;
    }
  }
}

/** Returns undefined if the object is a whole archive. */
export async function readIndex(
  store: ObjectReader,
  name: string,
  signal?: AbortSignal,
): Promise<PieceIndex | undefined> {
  const input = new ByteReader(store.get(name, signal));
  try {
    return await takeIndex(input, store.locate(name));
  } finally {
    await input.close();
  }
}

async function takeIndex(input: ByteReader, location: string): Promise<PieceIndex | undefined> {
  const start = await input.peek(indexStartAt + indexStart.length);
  if (start.toString('latin1', indexStartAt) !== indexStart) return undefined;
  const { value: frame } = await readFrames(input, location).next();
  const fields = new Fields(frame?.payload ?? Buffer.of(), location);
  if (fields.count('pieceBytes') === 0) throw fields.invalid('pieceBytes');
  return {
    name: fields.text('name', /^(?!\.\.$)[^/\\]+$/),
    id: fields.text('id', /^\w+$/),
    bytes: fields.count('bytes'),
    pieceBytes: fields.count('pieceBytes'),
  };
}

/** Like `store.get`, but yields the archive in place of an index. */
export async function* readStored(
  store: ObjectReader,
  name: string,
  signal?: AbortSignal,
  { offset = 0, onSize }: ReadRange = {},
): Bytes {
  const input = new ByteReader(store.get(name, signal, { onSize }));
  let index: PieceIndex | undefined;
  try {
    index = await takeIndex(input, store.locate(name));
    if (index === undefined && offset === 0) {
      yield* input.rest();
      return;
    }
  } finally {
    await input.close();
  }
  if (index === undefined) {
    yield* store.get(name, signal, { offset });
    return;
  }
  const { id, bytes, pieceBytes } = index;
  onSize?.(bytes);
  for (let at = offset; at < bytes;) {
    const number = Math.floor(at / pieceBytes);
    const piece = nameOfPiece({ name: split(name)[0] + index.name, id }, number);
    try {
      for await (const chunk of store.get(piece, signal, { offset: at % pieceBytes })) {
        at += chunk.length;
        yield chunk;
      }
    } catch (error) {
      if (!hasCode(error, 'NOT_FOUND')) throw error;
      // This throws if retention has removed the whole archive, which is no damage.
      await readIndex(store, name, signal);
    }
    if (at !== Math.min(bytes, (number + 1) * pieceBytes))
      throw damaged(store.locate(name), `its piece ${piece} is missing or has another size`);
  }
}
