/**
 * Verifies the block checksums of a LevelDB table, chunk by chunk. The Node.js binding has no option to verify them, so
 * neither reads nor compactions notice a flipped bit.
 */
import type { Disk } from '../disk/disk.ts';
import type { EngineFile } from './engine.ts';
import { BlockCursor } from './leveldb/block-cursor.ts';
import { DELETION } from './leveldb/encoding.ts';
import { openIfThere, stepBytes, TableReader } from './leveldb/table-reader.ts';

type TableDisk = Pick<Disk, 'open' | 'fetch'>;

/** Covers the index and the filter of a table of usual size. */
const aheadBytes = 256 * 1024;

/**
 * Checks a table and yields the length of each chunk. Yields nothing if the file is gone. Throws
 * `CorruptionError` (S-12). A table deleted meanwhile keeps its disk space until the generator ends.
 */
export async function* checkTable(
  path: string,
  { disk, chunkBytes }: { readonly disk: TableDisk; readonly chunkBytes: number },
): AsyncGenerator<number, void, undefined> {
  const file = await openIfThere(disk, path);
  if (file === undefined) return;
  try {
    const size = await file.size();
    // The reader blocks, so its bytes are first brought into the page cache (D-9). It reports any failure itself.
    const fetchAt = async (position: number): Promise<unknown> =>
      await disk.fetch?.(path, position, aheadBytes).catch(() => undefined);
    await fetchAt(Math.max(0, size - aheadBytes));
    let [readBytes, fetchedBytes] = [0, 0];
    for (const length of new TableReader(file, size, chunkBytes).run()) {
      yield length;
      readBytes += length;
      for (
        ;
        fetchedBytes < Math.min(readBytes + chunkBytes, size - aheadBytes);
        fetchedBytes += aheadBytes
      )
        await fetchAt(fetchedBytes);
    }
  } finally {
    await file.close();
  }
}

/** Runs `checkTable` over several tables in steps. Must be closed unless it ran to completion. */
export class TablesCheck {
  readonly #chunks: AsyncGenerator<number, void, undefined>;
  readonly #pause: () => Promise<void>;
  #failure: { readonly error: unknown } | undefined;

  /** `pause` lets other work run. */
  constructor(tables: readonly EngineFile[], disk: TableDisk, pause: () => Promise<void>) {
    this.#chunks = this.#check(tables, disk);
    this.#pause = pause;
  }

  /** Checks about `bytes` more and returns true when done. After a failure every call rejects. */
  async advance(bytes: number): Promise<boolean> {
    for (let left = bytes; left > 0;) {
      const chunk = await this.#chunks.next();
      if (this.#failure !== undefined) throw this.#failure.error;
      if (chunk.done === true) return true;
      left -= chunk.value;
      await this.#pause();
    }
    return false;
  }

  /** Never rejects. */
  async close(): Promise<void> {
    await this.#chunks.return();
  }

  async *#check(
    tables: readonly EngineFile[],
    disk: TableDisk,
  ): AsyncGenerator<number, void, undefined> {
    try {
      for (const { path } of tables) yield* checkTable(path, { disk, chunkBytes: stepBytes });
    } catch (error) {
      this.#failure = { error };
    }
  }
}

/** Yields a table's first key and every key that it deletes, as latin1 strings. Verifies the blocks that it reads. */
export async function* readTableKeys(
  path: string,
  disk: Pick<Disk, 'open'>,
): AsyncGenerator<{ readonly key: string; readonly isFirst: boolean }, void, undefined> {
  const file = await disk.open(path, { create: false });
  try {
    let isFirst = true;
    const cursor = new BlockCursor();
    const table = new TableReader(file, await file.size(), stepBytes);
    for (const block of table.listRecordBlocks()) {
      for (cursor.open(table.read(block)); cursor.next(); isFirst = false)
        if (isFirst || cursor.type === DELETION) yield { key: cursor.decode().key, isFirst };
    }
  } finally {
    await file.close();
  }
}
