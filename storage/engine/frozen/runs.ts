/** Reads LevelDB's tables and logs as sorted runs of writes, and merges the runs. Every block's checksum is verified. */
import { partitionIndex } from '../../../base/partition-index.ts';
import { damage } from '../../errors.ts';
import { BATCH_HEADER_BYTES, BatchCursor, sequencesOf } from '../leveldb/batch-cursor.ts';
import { BlockCursor } from '../leveldb/block-cursor.ts';
import type { Write } from '../leveldb/encoding.ts';
import { readLevelLog } from '../leveldb/level-log.ts';
import { blocksIn, decodeFooter, FOOTER_BYTES, isIntactBlock } from '../leveldb/table-reader.ts';
import type { Block } from '../leveldb/table-reader.ts';

/** Ascending by key, and within a key newest first. Pages may be empty. */
export type Run = AsyncGenerator<readonly Write[], void> | Generator<readonly Write[], void>;

/** `end` is exclusive. */
export type KeySpan = { readonly start: string; readonly end: string };

export type FrozenFile = {
  readonly path: string;
  readonly sizeBytes: number;
  /** Rejects unless the file has all these bytes. */
  read(position: number, length: number): Promise<Buffer>;
};

const readBytes = 1024 * 1024;
/** The writes of a log that are sorted in one step, and that are decoded at a time. */
const sortedWritesMax = 4096;
const pageWritesMax = 64;

export async function* tableRun(
  file: FrozenFile,
  { start, end }: KeySpan,
): AsyncGenerator<readonly Write[], void> {
  const footer = decodeFooter(await file.read(file.sizeBytes - FOOTER_BYTES, FOOTER_BYTES));
  const range = { start: Buffer.from(start), end: Buffer.from(end) };
  const cursor = new BlockCursor();
  for await (const index of readBlocks(file, [footer.index])) {
    for await (const block of readBlocks(file, blocksIn(index, file.path, range))) {
      const writes: Write[] = [];
      for (cursor.open(block); cursor.next();) writes.push(cursor.decode());
      if (!cursor.isAtEnd) throw damage(`${file.path} has a malformed record`);
      yield writes.filter(({ key }) => key >= start && key < end);
    }
  }
}

/** `blocks` are consecutive. */
async function* readBlocks(file: FrozenFile, blocks: readonly Block[]): AsyncGenerator<Buffer> {
  const last = blocks.at(-1)?.end ?? 0;
  // The footer has no checksum.
  if (!(last <= file.sizeBytes)) throw damage(`${file.path} has an invalid footer`);
  let chunk: Buffer = Buffer.alloc(0);
  let chunkAt = 0;
  for (const { position, end } of blocks) {
    if (end > chunkAt + chunk.length) {
      chunkAt = position;
      chunk = await file.read(
        position,
        Math.max(end, Math.min(last, position + readBytes)) - position,
      );
    }
    const block = chunk.subarray(position - chunkAt, end - chunkAt);
    if (!isIntactBlock(block))
      throw damage(`${file.path} at byte ${position}: the block fails its checksum`);
    yield block;
  }
}

/** Some writes of a log in sorted order. They stay encoded, which keeps them off the heap. */
export class SortedWrites {
  readonly #batches: readonly Buffer[];
  /** For each write: its batch, its position there, and its sequence number. */
  readonly #places: Float64Array;

  /** Yields after a bounded amount of work. */
  static *ofLog(log: Buffer, path: string): Generator<SortedWrites> {
    const batches: Buffer[] = [];
    let found: { key: string; place: readonly [number, number, number] }[] = [];
    const take = (): SortedWrites => {
      const sorted = found.toSorted((a, b) =>
        a.key === b.key ? b.place[2] - a.place[2] : a.key < b.key ? -1 : 1,
      );
      found = [];
      return new SortedWrites(batches, new Float64Array(sorted.flatMap(({ place }) => place)));
    };
    for (const item of readLevelLog({ readSync: (at, length) => log.subarray(at, at + length) })) {
      if (item.kind === 'broken' || item.bytes.length < BATCH_HEADER_BYTES)
        throw damage(`${path} at byte ${item.position}: a write is damaged`);
      const number = batches.push(item.bytes) - 1;
      const cursor = new BatchCursor(item.bytes);
      for (let sequence = sequencesOf(item.bytes).first; !cursor.isAtEnd; sequence += 1) {
        const place = [number, cursor.valueEnd, sequence] as const;
        if (!cursor.next()) throw damage(`${path} at byte ${item.position}: a write is malformed`);
        if (found.push({ key: cursor.decode().key, place }) === sortedWritesMax) yield take();
      }
    }
    yield take();
  }

  private constructor(batches: readonly Buffer[], places: Float64Array) {
    this.#batches = batches;
    this.#places = places;
  }

  *run({ start, end }: KeySpan): Generator<readonly Write[], void> {
    const last = this.#countBelow(end);
    for (let first = this.#countBelow(start); first < last; first += pageWritesMax) {
      const length = Math.min(pageWritesMax, last - first);
      yield Array.from({ length }, (_, at) => this.#at(first + at));
    }
  }

  #countBelow(key: string): number {
    return partitionIndex(this.#places.length / 3, (at) => this.#at(at).key >= key);
  }

  #at(number: number): Write {
    const [batch = 0, at = 0, sequence = 0] = this.#places.subarray(3 * number, 3 * number + 3);
    const cursor = new BatchCursor(this.#batches[batch] ?? Buffer.of());
    cursor.next(at);
    return cursor.decode(sequence);
  }
}

/** For runs of similar length. */
export function mergeAll(runs: readonly Run[]): Run {
  if (runs.length <= 1) return runs[0] ?? emptyRun();
  const half = runs.length >>> 1;
  return merge(mergeAll(runs.slice(0, half)), mergeAll(runs.slice(half)));
}

function* emptyRun(): Generator<readonly Write[], void> {
  yield [];
}

export async function* merge(left: Run, right: Run): AsyncGenerator<readonly Write[], void> {
  let [a, b] = [(await left.next()).value, (await right.next()).value];
  let [atA, atB] = [0, 0];
  while (a && b) {
    const page: Write[] = [];
    for (let x = a[atA], y = b[atB]; x !== undefined && y !== undefined;) {
      const isLeft = x.key < y.key || (x.key === y.key && x.sequence > y.sequence);
      page.push(isLeft ? x : y);
      if (isLeft) x = a[++atA];
      else y = b[++atB];
    }
    yield page;
    if (atA === a.length) [a, atA] = [(await left.next()).value, 0];
    else [b, atB] = [(await right.next()).value, 0];
  }
  yield a?.slice(atA) ?? b?.slice(atB) ?? [];
  yield* a ? left : right;
}
