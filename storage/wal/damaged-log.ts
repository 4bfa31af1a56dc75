/**
 * Reads what is left of a log that recovery has rejected, without changing it. The stored outline and the frames after
 * it say what the log held (W-17). An intact entry counts if the outline has its index and term, wherever it lies.
 */
import type { LogIndex } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { nextTurn } from '../../base/waits.ts';
import type { Entry } from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { readPastBadSectors } from '../disk/unreadable.ts';
import { UnreadableError } from '../errors.ts';
import { readHint, readSummary } from './durable-hint.ts';
import type { LogSummary } from './durable-hint.ts';
import { decodeBatch, decodeEntry } from './frame.ts';
import type { EntryPlace } from './frame.ts';
import { LogOutline } from './outline.ts';
import {
  decodeSegmentHeader,
  parseSegmentName,
  SEGMENT_HEADER_BYTES,
  segmentSalt,
} from './segment-header.ts';
import type { LogOwner } from './segment-header.ts';
import { SegmentReader } from './segment-reader.ts';
import type { FoundFrame } from './segment-reader.ts';
import { decodeMarker } from './snapshot-marker.ts';

const SECTOR_BYTES = 512;
/** Enough to reach past the padding and the entry count of an empty batch, which are zeros. */
const EDGE_BYTES = 16;

type Deps = { readonly disk: Disk; readonly clock: Clock };
type Segment = { readonly number: number; readonly file: DiskFile };
type Place = EntryPlace & { readonly file: DiskFile; readonly term: number };

export class DamagedLog {
  readonly outline: LogOutline;
  /** Oldest first. */
  readonly segments: Segment[] = [];
  /** The last frame that `outline` includes. */
  lastFrame: number;
  /** False if the damage may hide a vote or an acknowledged entry of which nothing else knows. */
  isProven = false;
  readonly #summary: LogSummary;
  /** By index. Bounded by the length of the log (S-3). */
  readonly #places = new Map<number, Place>();
  /** The last frame that anything shows to have been durable. */
  #durableFrame: number;
  /** Where `lastFrame` ends, if it is intact in the segment that was read last. */
  #end: number | undefined;

  private constructor(summary: LogSummary, hintedFrame: number) {
    this.outline = new LogOutline(summary.outline);
    this.lastFrame = summary.frame;
    this.#summary = summary;
    this.#durableFrame = hintedFrame;
  }

  /** Returns undefined unless the log `isProven`. */
  static async open(
    directory: string,
    owner: LogOwner,
    deps: Deps,
  ): Promise<DamagedLog | undefined> {
    const log = await DamagedLog.scan(directory, owner, deps);
    if (log?.isProven === true) return log;
    await log?.close();
    return undefined;
  }

  /** Returns undefined if the stored outline is lost. */
  static async scan(
    directory: string,
    owner: LogOwner,
    deps: Deps,
  ): Promise<DamagedLog | undefined> {
    const { disk, clock } = deps;
    const summary = await readSummary(disk, directory, owner);
    if (summary === undefined) return undefined;
    const log = new DamagedLog(summary, await readHint(disk, directory, owner));
    try {
      for (const name of await disk.list(directory)) {
        const number = parseSegmentName(name)?.number;
        if (number === undefined) continue;
        const file = await disk.open(`${directory}/${name}`, { create: false });
        log.segments.push({ number, file });
        log.#scan({ number, file }, await file.size(), owner);
        await nextTurn(clock);
      }
      log.isProven = log.#durableFrame <= log.lastFrame && (await log.#isEndKnown());
      return log;
    } catch (error) {
      await log.close();
      throw error;
    }
  }

  /** Returns the stored size of the entry, or undefined if it is lost. */
  sizeOf(index: number): number | undefined {
    return this.#findPlace(index)?.length;
  }

  /** Returns the intact entries from `start` up to the first lost entry, or until they exceed `bytesMax`. */
  entriesFrom(start: number, bytesMax: number): readonly Entry[] {
    const entries: Entry[] = [];
    for (let index = start, total = 0; total <= bytesMax; index += 1) {
      const place = this.#findPlace(index);
      if (place === undefined) break;
      const bytes = readPastBadSectors(place.file, place.offset, place.length);
      const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      const entry = decodeEntry(bytes, view, 0, bytes.length);
      if (typeof entry === 'string' || entry.index !== index) break;
      entries.push(entry);
      total += place.length;
    }
    return entries;
  }

  /** Idempotent. Afterwards the log has no entries. */
  async close(): Promise<void> {
    this.#places.clear();
    for (const { file } of this.segments) await file.close();
  }

  /** An entry of another term was truncated, and the frame that replaced it is lost. */
  #findPlace(index: number): Place | undefined {
    const place = this.#places.get(index);
    return place?.term === this.outline.findId(index)?.term ? place : undefined;
  }

  #scan({ number, file }: Segment, size: number, owner: LogOwner): void {
    const readSync = (at: number, length: number): Uint8Array =>
      readPastBadSectors(file, at, length);
    const decoded = decodeSegmentHeader(readSync(0, SEGMENT_HEADER_BYTES));
    if (decoded.kind === 'valid') this.#noteDurable(decoded.header.durableFrame);
    const reader = new SegmentReader({ readSync }, size, segmentSalt(owner, number));
    this.#end = undefined;
    for (let position = SEGMENT_HEADER_BYTES; position < size;) {
      const found = reader.findFrame(position);
      if (found === undefined) {
        position = reader.findNext(position);
        continue;
      }
      const { frame, durableFrame, type } = found.header;
      this.#noteDurable(durableFrame);
      // An older segment may hold frames of a write that found no space, whose numbers were used again (W-3).
      const isNext = frame === this.lastFrame + 1 && number >= this.#summary.segment;
      if (isNext || frame <= this.lastFrame) this.#take(found, { file, position, isNext });
      position += found.bytes.length;
      if (frame === this.lastFrame) this.#end = position;
      if (type === 'segmentEnd') return;
    }
  }

  #take(
    { bytes, header }: FoundFrame,
    at: { readonly file: DiskFile; readonly position: number; readonly isNext: boolean },
  ): void {
    const { file, position, isNext } = at;
    if (header.type === 'batch') {
      const entries: Entry[] = [];
      let truncateFrom: LogIndex | undefined;
      const batch = decodeBatch(bytes, header, {
        onTruncate: (index) => void (truncateFrom = index),
        onEntry: (entry, { offset, length }) => {
          entries.push(entry);
          this.#places.set(entry.index, {
            file,
            offset: position + offset,
            length,
            term: entry.term,
          });
        },
      });
      if (typeof batch === 'string') this.#noteDurable(Infinity);
      else if (isNext)
        this.outline.applyBatch({ hardState: batch.hardState, truncateFrom, entries });
    } else if (header.type === 'snapshotMarker' && isNext) {
      const marker = decodeMarker(bytes, header);
      if (typeof marker === 'string') this.#noteDurable(Infinity);
      else {
        this.outline.hardState = marker.hardState;
        this.outline.moveBase(marker);
      }
    }
    if (isNext) this.lastFrame = header.frame;
  }

  #noteDurable(frame: number): void {
    this.#durableFrame = Math.max(this.#durableFrame, frame);
  }

  /** False if the damage may have erased frames after `lastFrame`. */
  async #isEndKnown(): Promise<boolean> {
    const newest = this.segments.at(-1);
    if (newest === undefined) return false;
    const { file, number } = newest;
    const { segment, frame, position, isClosed } = this.#summary;
    // Each start renumbers the last segment (W-11), so the log was not opened again.
    const isLatest = segment === number && frame === this.lastFrame;
    if (isLatest && isClosed) return true;
    const end = this.#end;
    if (end !== undefined) {
      if (isBlank(readPastBadSectors(file, end, 8))) return true;
      // A torn write can be read (W-7).
      return isReadable(file, end, (await file.size()) - end);
    }
    if (!isLatest || position % SECTOR_BYTES < EDGE_BYTES) return false;
    // The last frame is damaged. A next frame would begin in this sector, which is neither erased nor overwritten.
    const edge = readPastBadSectors(file, position - EDGE_BYTES, 2 * EDGE_BYTES);
    return (
      edge.length === 2 * EDGE_BYTES &&
      !isBlank(edge.subarray(0, EDGE_BYTES)) &&
      isBlank(edge.subarray(EDGE_BYTES))
    );
  }
}

function isBlank(bytes: Uint8Array): boolean {
  return bytes.every((byte) => byte === 0);
}

function isReadable(file: DiskFile, position: number, length: number): boolean {
  try {
    file.readSync(position, length);
    return true;
  } catch (error) {
    if (error instanceof UnreadableError) return false;
    throw error;
  }
}
