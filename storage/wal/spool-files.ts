/**
 * A spool on disk (S-30). Each file is named after the index of its first entry, and holds batch frames of the log. A
 * frame's hard state has the term by which its entries were committed. Memory holds one number for each file, and a
 * start reads only the last file.
 *
 * Example: a follower receives a snapshot at index 1000, which takes an hour. Meanwhile the leader commits up to 9000, and
 * compacts its log. Without a spool the installed snapshot would be too old for that log, and the follower would need
 * another snapshot, without end.
 *
 *     startAfter(1000)               range (1000, 1000], no file
 *     append(1001..5000)             file 1001, which is now full
 *     append(5001..9000)             file 5001; range (1000, 9000]
 *     a crash tears the last frame   `open` removes file 5001; range (1000, 5000], and the leader sends from 5001
 *     read(1001)                     after the install: 1001..5000, which the node appends to its log
 *     startAfter(5000)               removes file 1001, once a later file exists
 */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import { KvorumError } from '../../base/errors.ts';
import { invariant } from '../../base/invariant.ts';
import type { Entry, SpoolBatch, SpoolStore } from '../../raft/index.ts';
import type { DiskRoom } from '../space/disk-room.ts';
import type { Disk } from '../disk/disk.ts';
import { CorruptionError } from '../errors.ts';
import {
  FRAME_HEADER_BYTES,
  batchFrameLength,
  decodeBatch,
  encodeBatchFrame,
  findFrameHeader,
  isFrameIntact,
  paddedLength,
} from './frame.ts';
import { segmentSalt } from './segment-header.ts';
import type { LogOwner } from './segment-header.ts';

/** A file of this size takes no further frame. The replay reads whole files. */
const FILE_BYTES = 2 * 1024 * 1024;
/** The spool leaves this many reserves free, so that it does not raise the disk alarm. */
const RESERVES = 1.25;
const NAME = /^\d{16}$/;

type Options = {
  readonly directory: string;
  readonly owner: LogOwner;
  readonly fileBytes?: number | undefined;
};

type Deps = {
  readonly disk: Disk;
  readonly room: Pick<DiskRoom, 'budget' | 'hasRoom' | 'onShortage'>;
  /** The space that the rest of the snapshot needs. */
  readonly awaitedBytes: () => number;
};

export class SpoolFiles implements SpoolStore {
  readonly #options: Options;
  readonly #deps: Deps;
  /** The first index of each file, ascending. */
  #firsts: number[] = [];
  #last: LogIndex | undefined;
  /** The size of the last file, or 0 if the next frame begins a new file. */
  #position = 0;

  /** Drops a torn end, and the files of another node or cluster. */
  static async open(options: Options, deps: Deps): Promise<SpoolFiles> {
    const spool = new SpoolFiles(options, deps);
    try {
      await spool.#recover();
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      await spool.clear();
    }
    return spool;
  }

  private constructor(options: Options, deps: Deps) {
    this.#options = options;
    this.#deps = deps;
  }

  get range(): SpoolStore['range'] {
    const last = this.#last;
    if (last === undefined) return undefined;
    return { after: asLogIndex((this.#firsts[0] ?? last + 1) - 1), last };
  }

  async startAfter(index: LogIndex): Promise<void> {
    const { range } = this;
    if (range === undefined || index < range.after || index > range.last) {
      await this.clear();
      this.#last = index;
    }
    while ((this.#firsts[1] ?? Infinity) <= index + 1) await this.#removeFirst();
  }

  async append({ term, entries }: SpoolBatch): Promise<boolean> {
    const { disk, room, awaitedBytes } = this.#deps;
    const { directory, owner, fileBytes = FILE_BYTES } = this.#options;
    const next = (this.#last ?? NaN) + 1;
    invariant(entries[0]?.index === next, 'the entries continue the spool');
    const commitIndex = asLogIndex(next + entries.length - 1);
    const batch = { hardState: { term, votedFor: undefined, commitIndex }, entries };
    const bytes = new Uint8Array(paddedLength(batchFrameLength(batch)));
    const create = this.#position === 0;
    if (create) {
      const sparedBytes = awaitedBytes() + RESERVES * room.budget.reserveBytes;
      if (!(await room.hasRoom(bytes.length + sparedBytes))) return false;
      if (this.#firsts.length === 0) await disk.makeDirectory(directory);
      this.#firsts.push(next);
    }
    const first = this.#firsts.at(-1) ?? next;
    const place = { prevChain: 0, frame: 1, durableFrame: 0, salt: segmentSalt(owner, first) };
    encodeBatchFrame(bytes, 0, place, batch);
    const file = await disk.open(this.#pathOf(first), { create });
    try {
      await file.writeDurable(bytes, this.#position);
    } finally {
      await file.close();
    }
    if (create) await disk.syncDirectory(directory);
    const end = this.#position + bytes.length;
    this.#position = end < fileBytes ? end : 0;
    this.#last = commitIndex;
    return true;
  }

  async read(index: LogIndex): Promise<SpoolBatch> {
    const beyond = this.#firsts.findIndex((first) => first > index);
    const first = this.#firsts.at(beyond === -1 ? -1 : beyond - 1);
    invariant(first !== undefined && first <= index, 'the spool has the entry');
    // Otherwise each new frame would have the file read again.
    if (beyond === -1) this.#position = 0;
    const batch = await this.#readFile(first);
    if (index < first + batch.entries.length) return batch;
    throw new CorruptionError(`${this.#pathOf(first)} lacks entry ${index}`);
  }

  async clear(): Promise<void> {
    this.#last = undefined;
    this.#position = 0;
    if (this.#firsts.length === 0) return;
    while (this.#firsts.length > 0) await this.#removeFirst();
    await this.#deps.disk.syncDirectory(this.#options.directory);
  }

  onShortage(listener: () => void): void {
    this.#deps.room.onShortage(listener);
  }

  async #recover(): Promise<void> {
    const { disk } = this.#deps;
    const names = await disk.list(this.#options.directory);
    this.#firsts = names.filter((name) => NAME.test(name)).map(Number);
    for (const first of this.#firsts.toReversed()) {
      this.#last = (await this.#readFile(first)).entries.at(-1)?.index;
      if (this.#last !== undefined) return;
      await disk.remove(this.#pathOf(first));
      this.#firsts.pop();
    }
  }

  /** Returns the entries before the first torn or damaged frame. */
  async #readFile(first: number): Promise<SpoolBatch> {
    const bytes = (await this.#deps.disk.read(this.#pathOf(first))) ?? new Uint8Array();
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const salt = segmentSalt(this.#options.owner, first);
    const entries: Entry[] = [];
    let term = 0;
    for (let offset = 0; offset + FRAME_HEADER_BYTES <= bytes.length;) {
      const header = findFrameHeader(view, offset);
      if (header === undefined) break;
      const frame = bytes.subarray(offset, offset + paddedLength(header.length));
      if (!isFrameIntact(frame, header, salt)) break;
      const decoded = decodeBatch(frame, header, {
        onTruncate: () => undefined,
        onEntry: (entry) => void entries.push(entry),
      });
      const hardState = typeof decoded === 'string' ? undefined : decoded.hardState;
      if (hardState?.commitIndex !== first + entries.length - 1)
        throw new CorruptionError(`${this.#pathOf(first)} has a malformed frame at ${offset}`);
      term = Math.max(term, hardState.term);
      offset += frame.length;
    }
    return { term: asTerm(term), entries };
  }

  async #removeFirst(): Promise<void> {
    await this.#deps.disk.remove(this.#pathOf(this.#firsts[0] ?? 0));
    this.#firsts.shift();
  }

  #pathOf(first: number): string {
    return `${this.#options.directory}/${String(first).padStart(16, '0')}`;
  }
}
