/**
 * The recent history of user keys, in log order. It lets a watch resume after any versionstamp without gaps.
 *
 * It is local: each node bounds it by its own size and age limits, and snapshots omit it. A replicated window would
 * force the same limits on all nodes and enlarge every snapshot. The lifecycle of a commit:
 *
 *     apply        appended to the last open chunk, in memory
 *     checkpoint   new text is appended to files; the chunk's location goes into the checkpoint's batch
 *     trim         over a limit, each checkpoint deletes a bounded number of the oldest chunks
 *
 * The text is kept out of LevelDB to avoid its write amplification. Locations and checkpoint mark share a batch, so
 * after a crash the change log ends exactly at the checkpoint, and replay neither loses nor duplicates a change.
 * Large values are not in the text (logged-values.ts), but count towards every size here.
 */
import type { LogIndex, WallMs } from '../../../base/brand.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import type { EngineDirectory } from '../../engine/engine-directory.ts';
import type { EngineWrite } from '../../engine/engine.ts';
import { TextFiles } from '../../engine/text-files.ts';
import type { OnCommit } from './change-codec.ts';
import { commitHeaderLength, lengthOfCommit, timeLength, walkCommits } from './change-codec.ts';
import type { Chunk } from './change-chunks.ts';
import { findWindow, putChunk, putWindow, readChunks, deleteChunk } from './change-chunks.ts';
import type { SlotRange, CommittedChanges } from './change-range.ts';
import { RangeCommits } from './change-range.ts';
import type { EncodedEffects } from '../effects.ts';
import { deleteLegacyChunks } from '../migrations/legacy-chunks.ts';
import { ChunkBuilder } from './chunk-builder.ts';
import {
  aliasOf,
  deleteValues,
  fetchLoggedValues,
  findLoggedValue,
  logValues,
  sumOf,
  type ValueSources,
} from './logged-values.ts';
import { partitionPoint } from '../search.ts';

export type ChangeLogOptions = {
  /** Limit on the total size of all chunks. If either limit is 0, nothing is kept. */
  readonly changeLogBytesMax: number;
  /** In log time. */
  readonly changeLogAgeMsMax: number;
  /** A short history has small files. */
  readonly scalesFiles?: boolean | undefined;
};

export type ChangesRead =
  | {
      readonly kind: 'changes';
      readonly commits: readonly CommittedChanges[];
      /** The result is complete up to this index, which is above `after` unless the reader has caught up. */
      readonly upTo: LogIndex;
      /** Total length of the returned keys and records. */
      readonly characters: number;
    }
  /** The requested position has been trimmed, so changes may be missing. */
  | { readonly kind: 'compacted' };

export interface ChangeReads {
  /** False if this node keeps no changes. */
  readonly isEnabled: boolean;
  /** Every change after this index is available. */
  readonly oldest: LogIndex;
  /** The last applied entry. */
  readonly newest: LogIndex;
  /** Returns the next changes in `range` after `after` (at most `newest`). Blocks for about a millisecond at most. */
  read(range: SlotRange, after: LogIndex): ChangesRead;
  /** Gets from the disk what that `read` needs, off the main thread (D-9). Undefined if it needs nothing. Never rejects. */
  fetch(range: SlotRange, after: LogIndex): Promise<void> | undefined;
  /** Returns a log time that no entry up to `index` exceeds. It is exact for `oldest` and for a marked entry. */
  timeBoundOf(index: LogIndex): number;
  /**
   * Returns the position before the first retained commit at or after `timeMs`, or `newest` if there is none. Among
   * commits without a time, the position may be too early. Reads at most one chunk.
   */
  findTime(timeMs: number): LogIndex;
}

/** An entry that is being applied. */
type LoggedEntry = {
  readonly index: LogIndex;
  readonly now: WallMs;
  /** Release 0.6.0 cannot read a time, so none is stored while a node can go back to it. */
  readonly hasTimes: boolean;
  /** A database's history may begin here. The entry ends its chunk, whose record then has the entry's time. */
  readonly isMarked: boolean;
};

export type ChangeHistory = Pick<ChangeLog, 'sizeBytes' | 'excessBytes' | 'shrink' | 'shrinkTo'>;

/** A chunk is sealed before it exceeds this. A longer commit gets a chunk to itself. */
const chunkBytesMax = 64 * 1024;
/** A shorter chunk stays open across checkpoints, so that a quiet cluster has few chunks. */
const chunkBytesMin = 8 * 1024;
/** A chunk is sealed anyway after this fraction of the age limit, so that the limit holds. */
const chunkAgeFraction = 1 / 16;
/** Cost of a chunk besides its text, in the engine and in memory. */
const chunkOverheadBytes = 256;
/** Chunks trimmed and deleted per checkpoint: more than a checkpoint can add. */
const deletedChunksMax = 2048;
const deletedValuesMax = 32_768;
/** A file rolls over at this size or this fraction of the size limit, whichever is larger. */
const fileBytesMin = 8 * 1024 * 1024;
const fileFraction = 1 / 32;
/** `shrink` keeps this fraction of the state's size, at least this much, and whatever a reader may be about to read. */
const stateFraction = 1 / 8;
const shrunkBytesMin = 16 * 1024 * 1024;
const recentMs = 60_000;

/** The part of an open chunk that a checkpoint writes. The chunk may keep growing meanwhile. */
type FrozenChunk = Pick<Chunk, 'first' | 'last' | 'at' | 'values'> & {
  readonly builder: ChunkBuilder;
  readonly length: number;
  /** The prefix that is already durable. */
  readonly before: Chunk | undefined;
};

/** `values` has some of the chunk's large values, by alias. */
type ReadChunk = {
  readonly chunk: Chunk;
  readonly text: string;
  readonly values: Map<string, string>;
};

/** The change log's share of a checkpoint. */
type Freeze = {
  readonly chunks: readonly FrozenChunk[];
  readonly records: readonly EngineWrite[];
  /** The oldest durable chunk that the engine still references, if any. */
  readonly oldest: Chunk | undefined;
};

export class ChangeLog implements ChangeReads {
  readonly #options: ChangeLogOptions;
  readonly #files: TextFiles;
  readonly #sources: ValueSources;
  #oldest: LogIndex;
  /** No entry up to `#oldest` has a later log time. */
  #oldestMs: number;
  /** The last entry with a value that was found damaged. Readers must start after it. */
  #lostAt: LogIndex | undefined;
  #newest: LogIndex;
  #newestMs: number;
  /** The last commit was marked. */
  #isChunkEnded = false;
  /** Durable chunks, in order. */
  readonly #chunks: Chunk[];
  #chunkBytes: number;
  /** Trimmed chunks that are not yet deleted from the engine. */
  readonly #trimmed: Chunk[];
  #trimmedBytes: number;
  /** A lower size limit, until it is reached. */
  #goal: { readonly bytesMax: number; readonly keptFrom: number } | undefined;
  /** In-memory chunks, in order. The first may be partly durable; commits go to the last. */
  #open: ChunkBuilder[] = [];
  #freeze: Freeze | undefined;
  /** Chunks written by the checkpoint in progress. */
  #written: readonly Chunk[] = [];
  /** Deletes of legacy records, for the first checkpoint. */
  #legacyDeletes: readonly EngineWrite[];
  /** The chunk read last. Readers tend to be at similar positions. */
  #cached: ReadChunk | undefined;

  private constructor(
    options: ChangeLogOptions,
    files: TextFiles,
    sources: ValueSources,
    found: {
      readonly oldest: LogIndex;
      readonly oldestMs: number;
      readonly newest: LogIndex;
      readonly newestMs: number;
      readonly chunks: Chunk[];
      readonly trimmed: Chunk[];
      readonly legacyDeletes: readonly EngineWrite[];
    },
  ) {
    this.#options = options;
    this.#files = files;
    this.#sources = sources;
    this.#legacyDeletes = found.legacyDeletes;
    this.#oldest = found.oldest;
    this.#oldestMs = found.oldestMs;
    this.#newest = found.newest;
    this.#newestMs = found.newestMs;
    this.#chunks = found.chunks;
    this.#trimmed = found.trimmed;
    this.#chunkBytes = totalBytesOf(found.chunks);
    this.#trimmedBytes = totalBytesOf(found.trimmed);
  }

  /**
   * Loads the change log of a state at index `applied`. It starts empty if entries were applied while it was disabled,
   * or if the state came from a snapshot.
   */
  static async open(
    options: ChangeLogOptions,
    store: Pick<EngineDirectory, 'engine' | 'files'> & { readonly sources: ValueSources },
    { index: applied, now }: Pick<LoggedEntry, 'index' | 'now'>,
  ): Promise<ChangeLog> {
    const { engine } = store;
    const { disk, directory } = store.files;
    const window = findWindow(engine);
    const chunks = await readChunks(engine);
    const fileBytesMax = Math.max(fileBytesMin, options.changeLogBytesMax * fileFraction);
    const legacyDeletes = await deleteLegacyChunks(engine);
    const { scalesFiles } = options;
    const files = await TextFiles.open({ directory, fileBytesMax, scalesFiles }, disk, chunks);
    const isOn = options.changeLogBytesMax > 0 && options.changeLogAgeMsMax > 0;
    const isContinued = isOn && window?.last === applied;
    const oldest = isContinued ? window.after : applied;
    const count = chunks.findIndex(({ first }) => first > oldest);
    const kept = count === -1 ? [] : chunks.splice(count);
    return new ChangeLog(options, files, store.sources, {
      oldest,
      oldestMs: (isContinued ? window.afterMs : undefined) ?? kept[0]?.at ?? Math.floor(now),
      newest: applied,
      newestMs: Math.floor(now),
      chunks: kept,
      trimmed: chunks,
      legacyDeletes,
    });
  }

  get isEnabled(): boolean {
    return this.#options.changeLogBytesMax > 0 && this.#options.changeLogAgeMsMax > 0;
  }

  get oldest(): LogIndex {
    return this.#lostAt !== undefined && this.#lostAt > this.#oldest ? this.#lostAt : this.#oldest;
  }

  get newest(): LogIndex {
    return this.#newest;
  }

  /** Must be called once per entry, in log order, and before the memtable gets the writes. */
  onApplied(
    { index, now, hasTimes, isMarked }: LoggedEntry,
    { result, writes, deletedRanges }: EncodedEffects,
    areSeparate = false,
  ): void {
    this.#newest = index;
    this.#newestMs = Math.floor(now);
    if (!this.isEnabled) {
      this.#oldest = index;
      return;
    }
    let length = lengthOfCommit(writes, deletedRanges);
    if (length === 0) {
      if (!isMarked || !hasTimes) return;
      length = commitHeaderLength;
    }
    if (hasTimes) length += timeLength;
    const values = logValues(index, writes.large);
    const sizeBytes = length + (values?.bytes ?? 0);
    let chunk = this.#open.at(-1);
    if (
      chunk === undefined ||
      chunk.isSealed ||
      this.#isChunkEnded ||
      chunk.sizeBytes + sizeBytes > chunkBytesMax
    ) {
      // If one chunk filled up between checkpoints, the next probably will too.
      const isFilling =
        chunk?.isSealed === false && !this.#isChunkEnded && chunk.values === undefined;
      chunk = new ChunkBuilder(isFilling ? chunkBytesMax : undefined);
      this.#open.push(chunk);
    }
    const timeMs = hasTimes ? this.#newestMs : undefined;
    const isExpiry = result?.kind === 'entriesExpired';
    chunk.add({ index, timeMs, isExpiry, areSeparate, writes, deletedRanges }, length, values);
    chunk.lastAt = this.#newestMs;
    this.#isChunkEnded = isMarked;
  }

  /** Of the durable chunks that can be read. */
  get sizeBytes(): number {
    return this.#chunkBytes;
  }

  /** What later checkpoints have to trim or delete. */
  get excessBytes(): number {
    const bytesMax = Math.min(this.#options.changeLogBytesMax, this.#goal?.bytesMax ?? Infinity);
    return this.#trimmedBytes + Math.max(0, this.#chunkBytes - bytesMax);
  }

  /** Like `shrinkTo`, to a size in proportion to the state's. */
  shrink(stateBytes: number, now = Infinity): void {
    this.shrinkTo(Math.max(shrunkBytesMin, stateFraction * stateBytes), now);
  }

  /** Has the next checkpoints trim to `bytesMax`. With the log time `now`, the last minute stays. */
  shrinkTo(bytesMax: number, now = Infinity): void {
    const keptFrom = now - recentMs;
    const isTrimmable = this.#chunkBytes > bytesMax && (this.#chunks[0]?.at ?? 0) < keptFrom;
    if (isTrimmable) this.#goal = { bytesMax, keptFrom };
  }

  /** Starts a checkpoint at log time `now`. `write`, `removeFiles` and `onWritten` must follow, in that order. */
  freeze(now: WallMs, hasTimes: boolean): void {
    invariant(this.#freeze === undefined, 'a checkpoint of the change log is already in progress');
    this.#trim(now);
    this.#splitFirst(now);
    const chunks = this.#freezeOpen(now);
    const removed = this.#takeTrimmed();
    const aliases = removed.flatMap(({ values = [] }) => values.flatMap(deleteValues));
    this.#trimmedBytes -= totalBytesOf(removed);
    const afterMs = hasTimes ? this.#oldestMs : undefined;
    const window = { after: this.#oldest, last: this.#newest, afterMs };
    this.#freeze = {
      chunks,
      records: [
        ...removed.map(deleteChunk),
        ...aliases,
        ...(this.isEnabled ? [putWindow(window)] : []),
      ],
      oldest: this.#trimmed[0] ?? this.#chunks[0],
    };
  }

  /** Makes the texts durable and returns the writes for the checkpoint's batch. See `TextFiles.append`. */
  async write(isHurried?: () => boolean): Promise<readonly EngineWrite[]> {
    const { chunks, records } = this.#frozen;
    const places = await this.#files.append(
      chunks.map(({ builder, length, before }) => ({
        bytes: builder.bytes(before?.characters ?? 0, length),
        before,
      })),
      isHurried,
    );
    this.#written = chunks.flatMap(({ first, last, at, values }, position) => {
      const place = places[position];
      return place === undefined ? [] : [{ first, last, at, values, ...place }];
    });
    return [...this.#legacyDeletes, ...records, ...this.#written.map(putChunk)];
  }

  /** Deletes unreferenced files. The checkpoint must be durable. */
  async removeFiles(): Promise<void> {
    const first = this.#frozen.oldest ?? this.#written[0];
    await this.#files.removeBefore(first?.file ?? Infinity);
  }

  onWritten(): void {
    for (const chunk of this.#written) {
      // An extended chunk replaces its earlier version.
      const before = this.#chunks.at(-1);
      if (before?.first === chunk.first) {
        this.#chunks.pop();
        this.#chunkBytes -= bytesOf(before);
      }
      this.#chunks.push(chunk);
      this.#chunkBytes += bytesOf(chunk);
    }
    this.#open = this.#open.filter(({ isSealed }) => !isSealed);
    this.#written = [];
    this.#legacyDeletes = [];
    this.#freeze = undefined;
  }

  async close(): Promise<void> {
    await this.#files.close();
  }

  read(range: SlotRange, after: LogIndex): ChangesRead {
    invariant(
      after <= this.#newest,
      () => `cannot read changes after ${after}: the last index is ${this.#newest}`,
    );
    if (after < this.oldest) return { kind: 'compacted' };
    const found = new RangeCommits(range, (index, key, stub) =>
      findLoggedValue(this.#sources, { index, key, stub }, this.#cached?.values),
    );
    const chunk = this.#findChunk(after);
    const upTo =
      chunk === undefined
        ? this.#readMemory(found, after)
        : walkChunk(found, after, this.#load(chunk));
    if (found.lostAt !== undefined) {
      this.#lostAt = found.lostAt;
      return { kind: 'compacted' };
    }
    return { kind: 'changes', commits: found.finish(), upTo, characters: found.characters };
  }

  fetch(range: SlotRange, after: LogIndex): Promise<void> | undefined {
    const chunk = after < this.oldest ? undefined : this.#findChunk(after);
    if (chunk === undefined || (chunk === this.#cached?.chunk && chunk.values === undefined))
      return undefined;
    return this.#fetchChunk(chunk, range, after);
  }

  timeBoundOf(index: LogIndex): number {
    if (index === 0) return 0;
    if (index <= this.#oldest) return this.#oldestMs;
    const open = this.#open[partitionPoint(this.#open, ({ last }) => last >= index)];
    return this.#findChunk(asLogIndex(index - 1))?.at ?? open?.lastAt ?? this.#newestMs;
  }

  findTime(timeMs: number): LogIndex {
    const durable = this.#chunks[partitionPoint(this.#chunks, ({ at }) => at >= timeMs)];
    const open = this.#open[partitionPoint(this.#open, ({ lastAt }) => lastAt >= timeMs)];
    const first = durable?.first ?? open?.first;
    if (first === undefined) return this.#newest;
    let position = asLogIndex(first - 1);
    const skipEarlier: OnCommit = (index, loggedMs = Infinity): undefined => {
      if (loggedMs < timeMs) position = index;
    };
    if (durable === undefined) open?.walkAfter(position, skipEarlier);
    else walkCommits(this.#load(durable).text, skipEarlier);
    return position > this.oldest ? position : this.oldest;
  }

  async #fetchChunk(chunk: Chunk, range: SlotRange, after: LogIndex): Promise<void> {
    const cached = this.#cached?.chunk === chunk ? this.#cached : undefined;
    const text = cached?.text ?? (await this.#files.tryFetch(chunk));
    if (text === undefined) return;
    const read = cached ?? { chunk, text, values: new Map<string, string>() };
    if (chunk.values !== undefined) {
      const aliases: string[] = [];
      walkChunk(
        new RangeCommits(range, (index, _, stub) => void aliases.push(aliasOf(index, stub))),
        after,
        read,
      );
      await fetchLoggedValues(
        this.#sources,
        aliases.filter((alias) => !read.values.has(alias)),
        read.values,
      );
    }
    this.#cached = read;
  }

  /** Returns the first durable chunk with a commit after `after`. */
  #findChunk(after: LogIndex): Chunk | undefined {
    return this.#chunks[partitionPoint(this.#chunks, ({ last }) => last > after)];
  }

  #load(chunk: Chunk): ReadChunk {
    if (this.#cached?.chunk !== chunk)
      this.#cached = { chunk, text: this.#files.read(chunk), values: new Map() };
    return this.#cached;
  }

  #readMemory(found: RangeCommits, after: LogIndex): LogIndex {
    const position = partitionPoint(this.#open, ({ last }) => last > after);
    const chunk = this.#open[position];
    chunk?.walkAfter(
      after,
      (index, timeMs) => {
        found.enter(index, timeMs);
        return found.onChange;
      },
      found.onRange,
    );
    // Entries after the last logged commit changed no user key.
    return chunk === undefined || chunk === this.#open.at(-1) ? this.#newest : chunk.last;
  }

  /** Trims chunks that exceed the size or age limit. */
  #trim(now: WallMs): void {
    const { changeLogBytesMax, changeLogAgeMsMax } = this.#options;
    const { bytesMax = Infinity, keptFrom = 0 } = this.#goal ?? {};
    let count = 0;
    for (const chunk of this.#chunks) {
      const isExcess =
        chunk.at < now - changeLogAgeMsMax ||
        this.#chunkBytes > changeLogBytesMax ||
        (this.#chunkBytes > bytesMax && chunk.at < keptFrom);
      if (!isExcess || count === deletedChunksMax) break;
      this.#chunkBytes -= bytesOf(chunk);
      this.#trimmedBytes += bytesOf(chunk);
      this.#trimmed.push(chunk);
      this.#oldest = chunk.last;
      this.#oldestMs = chunk.at;
      count += 1;
    }
    this.#chunks.splice(0, count);
    if (count < deletedChunksMax) this.#goal = undefined;
  }

  /** Returns the trimmed chunks that one checkpoint deletes. */
  #takeTrimmed(): readonly Chunk[] {
    let count = 0;
    for (
      let valueCount = 0;
      count < Math.min(this.#trimmed.length, deletedChunksMax) && valueCount < deletedValuesMax;
      count += 1
    )
      valueCount += sumOf('count', this.#trimmed[count]?.values);
    return this.#trimmed.splice(0, count);
  }

  /** Splits off the unwritten tail of the first open chunk if its durable prefix was trimmed or is too old. */
  #splitFirst(now: WallMs): void {
    const [chunk, ...others] = this.#open;
    if (chunk?.beganAt === undefined) return;
    const durable = this.#chunks.at(-1);
    const isRetained = durable?.first === chunk.first;
    const isOld = now - chunk.beganAt > this.#options.changeLogAgeMsMax * chunkAgeFraction;
    if (isRetained && !isOld) return;
    const rest = chunk.after(isRetained ? durable.last : this.#oldest);
    this.#open = rest.isEmpty ? others : [rest, ...others];
  }

  #freezeOpen(now: WallMs): readonly FrozenChunk[] {
    const durable = this.#chunks.at(-1)?.last ?? this.#oldest;
    const last = this.#open.at(-1);
    const frozen: FrozenChunk[] = [];
    for (const builder of this.#open) {
      builder.beganAt ??= now;
      builder.isSealed = builder !== last || builder.sizeBytes >= chunkBytesMin;
      if (builder.last <= durable) continue;
      const { first, last: newest, length, values } = builder;
      const before = this.#chunks.at(-1)?.first === first ? this.#chunks.at(-1) : undefined;
      frozen.push({ builder, first, last: newest, at: builder.lastAt, length, before, values });
    }
    return frozen;
  }

  get #frozen(): Freeze {
    invariant(this.#freeze !== undefined, 'no checkpoint of the change log is in progress');
    return this.#freeze;
  }
}

function walkChunk(found: RangeCommits, after: LogIndex, { chunk, text }: ReadChunk): LogIndex {
  walkCommits(
    text,
    (index, timeMs) => {
      if (index <= after) return undefined;
      found.enter(index, timeMs);
      return found.onChange;
    },
    found.onRange,
  );
  return chunk.last;
}

function totalBytesOf(chunks: readonly Chunk[]): number {
  return chunks.reduce((sum, chunk) => sum + bytesOf(chunk), 0);
}

function bytesOf({ characters, values }: Chunk): number {
  return characters + sumOf('bytes', values) + chunkOverheadBytes;
}
