/** Compares an uploaded blob with the database's, chunk by chunk, and uploads the blob only if it differs. */
import { limits } from '../../../api/index.ts';
import { inlineChunkKeys } from '../../../api/model/index.ts';
import { joinBlobs, readHeader, splitBlob, type Chunk } from '../blobs.ts';
import type { Database } from '../database.ts';
import type { Keyed } from '../import/writes.ts';
import { asBuffer, type Entry } from '../item.ts';

/** True for a blob's header that the pass is sure to write, and that takes the place of any inline chunks under its key. */
export function replacesChunks({ value, target }: Pick<Entry, 'value' | 'target'>): boolean {
  const header = readHeader(value);
  if (header === undefined) return false;
  const old = target && readHeader(target.value);
  if (header.layout === 'exported') return old?.layout !== 'uploaded';
  return old?.layout === 'inline' && old.bytes > header.bytes;
}

/** Returns the database's chunks that the commit of `unit` must delete. A node deletes them with an upload in any case. */
export async function findOldChunks({ kv }: Database, unit: Keyed): Promise<readonly Entry[]> {
  const parts = unit.kind === 'chunk' ? [] : unit.parts;
  if (parts === undefined || !replacesChunks(unit)) return [];
  const keys = inlineChunkKeys(unit.key)
    .slice(parts.length)
    .filter((key) => key.length <= limits.keyBytesMax);
  const { entries } = await kv.read(keys, { withExpiry: true });
  return keys.flatMap((key, at): Entry[] => {
    const { value, versionstamp, expireAtMs } = entries[at] ?? {};
    if (value === undefined) return [];
    return [{ kind: 'entry', key, value, versionstamp, expireAtMs: expireAtMs ?? undefined }];
  });
}

export class BlobCopy {
  /** The id of the upload, once a difference was found. */
  upload: number | undefined;
  isDifferent = false;
  readonly #blobs: Database['kv']['blobs'];
  readonly #isWritten: boolean;
  readonly #targetChunks: AsyncGenerator<Uint8Array, void> | undefined;

  /** With `mayBeEqual`, the database's blob has the right expiry. */
  constructor(
    { kv }: Database,
    first: Chunk,
    { mayBeEqual, isWritten }: { readonly mayBeEqual: boolean; readonly isWritten: boolean },
  ) {
    const header = first.target && readHeader(first.target.value);
    this.#blobs = kv.blobs;
    this.#isWritten = isWritten;
    if (mayBeEqual && header?.layout === 'uploaded' && header.bytes === first.blobBytes)
      this.#targetChunks = this.#read(first);
  }

  async add(chunk: Chunk): Promise<void> {
    if (!this.isDifferent) {
      const target = (await this.#targetChunks?.next())?.value;
      this.isDifferent = target === undefined || !asBuffer(target).equals(chunk.data);
      if (this.isDifferent || chunk.isLast) await this.#targetChunks?.return();
    }
    if (!this.isDifferent || !this.#isWritten) return;
    const blob = this.upload ?? (await this.#begin(chunk));
    await this.#blobs.write({ blob, chunk: chunk.number, data: chunk.data });
  }

  /** The source's earlier chunks are gone, but they were equal to the database's. */
  async #begin(chunk: Chunk): Promise<number> {
    const blob = (this.upload = await this.#blobs.begin());
    let number = 0;
    for await (const data of chunk.number > 0 ? this.#read(chunk) : []) {
      await this.#blobs.write({ blob, chunk: number, data });
      if ((number += 1) === chunk.number) break;
    }
    return blob;
  }

  /** Yields the database's blob in chunks of the source's size. */
  async *#read({ key, blobBytes }: Chunk): AsyncGenerator<Uint8Array, void> {
    const parts = this.#blobs.read(key);
    const content = async function* (): AsyncGenerator<Uint8Array> {
      for await (const { data } of parts) yield data;
    };
    const header = { kind: 'entry', key, expireAtMs: undefined } as const;
    for await (const units of joinBlobs(splitBlob(header, blobBytes, content())))
      for (const unit of units) if (unit.kind === 'chunk') yield unit.data;
  }
}
