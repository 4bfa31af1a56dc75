/**
 * The segment files of an open log. Numbers, chains and durably writes frames, switches to a new segment when one is
 * full (W-4), and removes old ones. Frame payloads are opaque here. A published file changes only by appends, and the
 * active one always has space for its segment-end frame.
 *
 * Small writes replace zeros, which makes their syncs cheap (W-2). For large ones the zeros cost more than they save, so
 * they extend the file (W-3). The zero-filled spare then stays unused until writes are small again or the disk is full.
 *
 * Writes must not overlap. `removeBefore` may overlap one, because it never touches the active file. After the log's
 * first failure `throwIfFailed` throws, which also fails a write in progress.
 */
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import { Histogram } from '../../base/metrics.ts';
import type { HardState } from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { measureSpace } from '../disk/measure-space.ts';
import { isNoSpace } from '../disk/no-space.ts';
import { HintWriter } from './durable-hint.ts';
import type { LogEnd, LogSummary } from './durable-hint.ts';
import {
  SEGMENT_END_BYTES,
  batchFrameLength,
  encodeBatchFrame,
  encodeSegmentEnd,
  paddedLength,
} from './frame.ts';
import type { Batch, FramePlace } from './frame.ts';
import { LatencyRing } from './latency-ring.ts';
import {
  FIRST_SEGMENT_BYTES,
  closeAll,
  createTemporary,
  fillWithZeros,
  publish,
  segmentBytesOf,
} from './preparation.ts';
import type { SegmentSizing } from './preparation.ts';
import type { ActiveSegment } from './rewrite.ts';
import {
  SEGMENT_HEADER_BYTES,
  encodeSegmentHeader,
  segmentName,
  segmentSalt,
} from './segment-header.ts';
import type { LogOwner } from './segment-header.ts';

/** Size limit of a group commit. A single frame may exceed it. */
export const GROUP_BYTES_MAX = 4 * 1024 * 1024;

/** A new segment takes at most this fraction of the free space, unless it has the minimum size. */
const freeFraction = 1 / 4;
/** The next segment is begun when the active one is half full. Unless writes are large, it is ready before this. */
const hurryFraction = 9 / 16;
/** A bulk load ends after about this many small writes in a row. */
const smallWritesMax = 32;
/** A blank segment has zeros only for its header, its first frame and its end frame. */
const blankBytes = 256;

export type PlannedFrame = {
  /** With padding. */
  readonly length: number;
  /** Writes the frame into `target` at `start` and returns its crc. */
  readonly encode: (
    target: Uint8Array,
    start: number,
    place: FramePlace & { readonly salt: number },
  ) => number;
};

type ChainOptions = SegmentSizing & {
  readonly directory: string;
  readonly owner: LogOwner;
  readonly bulkWriteBytes: number;
  readonly incarnation: number;
};

type ChainDeps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Throws the log's first failure, if any. */
  readonly throwIfFailed: () => void;
  /** Receives the errors of background work. */
  readonly onFailure: (error: unknown) => void;
  readonly summarize?: (() => LogSummary) | undefined;
};

/** Valid for this event loop turn only; the file may be closed and removed later. */
export type WrittenSegment = {
  readonly number: number;
  readonly file: DiskFile;
  /** The end of the durable frames; undefined for a sealed segment, which has a segment-end frame. */
  readonly end: number | undefined;
};

type Spare = { readonly file: DiskFile; readonly capacity: number };
type Carried = { readonly hardState: HardState | undefined; readonly nextIndex: number };
type Written = { readonly segment: number; readonly position: number };

export class SegmentChain {
  readonly fsyncLatency = new Histogram();
  /** When a sync that appends wait for last completed. */
  syncedAt = -Infinity;
  readonly #options: ChainOptions;
  readonly #deps: ChainDeps;
  /** By number, in order. */
  readonly #files: Map<number, DiskFile>;
  /** Of the sealed segments, by number. */
  readonly #sizes: Map<number, number>;
  readonly #hint: HintWriter;
  readonly #latencies = new LatencyRing();
  #active: ActiveSegment;
  #lastFrame: number;
  #durableFrame: number;
  #buffer = new Uint8Array();
  #spare: Promise<Spare | undefined> | undefined;
  /** The capacity of the spare; 0 until it is ready. */
  #spareBytes = 0;
  /** The next segment of a bulk load. Writes never wait for it, because it may itself wait for space. */
  #blank: Spare | undefined;
  #makingBlank: Promise<void> | undefined;
  /** The segment that was active at the last attempt. */
  #blankBegunIn = 0;
  /** By how much recent writes exceeded `bulkWriteBytes`, in that unit. Positive during a bulk load. */
  #bulkScore = -smallWritesMax;
  #removing: Promise<void> = Promise.resolve();
  #isClosing = false;

  /** All frames up to `lastFrame` must be durable. The chain takes ownership of the files. */
  constructor(
    options: ChainOptions,
    deps: ChainDeps,
    opened: {
      readonly active: ActiveSegment;
      readonly files: Map<number, DiskFile>;
      readonly sizes: Map<number, number>;
      readonly lastFrame: number;
      readonly hintFile: DiskFile;
    },
  ) {
    this.#options = options;
    this.#deps = deps;
    this.#files = opened.files;
    this.#sizes = opened.sizes;
    this.#active = opened.active;
    this.#lastFrame = opened.lastFrame;
    this.#durableFrame = opened.lastFrame;
    this.#hint = new HintWriter(opened.hintFile, options.owner, deps);
    this.#prepareSpare();
  }

  get fsyncP99Us(): number {
    return this.#latencies.p99Us;
  }

  /** The written parts of all segments. */
  get sizeBytes(): number {
    let bytes = this.#active.position;
    for (const size of this.#sizes.values()) bytes += size;
    return bytes;
  }

  /** Valid between writes. */
  get end(): LogEnd {
    const { number: segment, position } = this.#active;
    return { frame: this.#durableFrame, segment, position };
  }

  get activeNumber(): number {
    return this.#active.number;
  }

  get segments(): readonly WrittenSegment[] {
    const { number: last, position } = this.#active;
    return Array.from(this.#files, ([number, file]) => ({
      number,
      file,
      end: number === last ? position : undefined,
    }));
  }

  getFile(number: number): DiskFile {
    const file = this.#files.get(number);
    invariant(file !== undefined, () => `segment ${number} is not open`);
    return file;
  }

  /** Returns true if frames totalling `length` bytes fit in one write to the active segment. */
  fits(length: number): boolean {
    const { capacity, position } = this.#active;
    const end = this.#mayGrow ? Math.max(capacity, this.#segmentBytes) : capacity;
    const freeBytes = end - position - SEGMENT_END_BYTES;
    return length <= Math.min(freeBytes, GROUP_BYTES_MAX);
  }

  /**
   * Writes consecutive frames durably and returns their position. If it switches segments, the new one begins with
   * `carried`.
   */
  async write(frames: readonly PlannedFrame[], carried: Carried): Promise<Written> {
    const length = frames.reduce((sum, frame) => sum + frame.length, 0);
    const score = this.#bulkScore + length / this.#options.bulkWriteBytes - 1;
    this.#bulkScore = Math.max(-smallWritesMax, Math.min(smallWritesMax, score));
    if (this.#active.position + length + SEGMENT_END_BYTES > this.#active.capacity) {
      const spare = await this.#spare;
      const written = this.#mayGrow ? await this.#tryGrow(frames, length, carried) : undefined;
      if (written !== undefined) return written;
      await this.#switchSegment(spare ?? (await this.#makeSpare()), carried);
      await this.#extendTo(this.#active.position + length + SEGMENT_END_BYTES);
    }
    const bytes = this.#reserve(length);
    const chain = this.#encode(frames, bytes);
    await this.#writeDurable(this.#active.file, bytes, this.#active.position);
    return this.#advance(length, chain);
  }

  /**
   * Removes the segments numbered below `end`, except the active one. The marker that makes them obsolete must be
   * durable (P-9). A failure is only logged: the next call or start repeats a removal that failed or that a crash
   * undid.
   */
  async removeBefore(end: number): Promise<void> {
    this.#removing = this.#removing.then(async () => {
      try {
        await this.#remove(end);
      } catch (error) {
        this.#deps.logger.warn({ err: error }, 'could not remove an obsolete log segment');
      }
    });
    await this.#removing;
  }

  /** Stops background work and waits for pending removals and hint writes. */
  async stop(): Promise<void> {
    this.#isClosing = true;
    await this.#removing;
    await this.#hint.stop();
  }

  /** Closes all files; call `stop` first. Writes a final hint if `isHealthy`, that is, if no write has failed. */
  async close(isHealthy: boolean): Promise<void> {
    await this.#hint.stop();
    try {
      if (isHealthy) await this.#hint.write();
    } catch (error) {
      await this.close(false);
      throw error;
    }
    const spare = await this.#spare;
    await spare?.file.close();
    await this.#makingBlank;
    await this.#blank?.file.close();
    for (const file of this.#files.values()) {
      await file.close();
    }
    await this.#hint.close();
    // Otherwise the next start removes the spare.
    if (isHealthy && this.#options.scalesSegments && spare !== undefined)
      await this.#deps.disk.remove(spare.file.path);
  }

  get #segmentBytes(): number {
    return segmentBytesOf(this.#options, this.sizeBytes);
  }

  /** The log always has half a segment of zeros for a full disk, once its segments have reached their size. */
  get #mayGrow(): boolean {
    return this.#bulkScore > 0 && this.#spareBytes >= this.#segmentBytes / 2;
  }

  /** Writes frames past the zeros (W-3). Returns undefined if they must go to the spare instead. */
  async #tryGrow(
    frames: readonly PlannedFrame[],
    length: number,
    carried: Carried,
  ): Promise<Written | undefined> {
    const neededBytes = length + SEGMENT_END_BYTES;
    if (this.#active.position + neededBytes > this.#segmentBytes) {
      if (this.#blank === undefined) return undefined;
      await this.#switchSegment(this.#blank, carried);
    }
    const active = this.#active;
    const bytes = this.#reserve(neededBytes).fill(0, length);
    const chain = this.#encode(frames, bytes);
    const startedAt = this.#deps.clock.monotonic();
    try {
      // A write that also syncs could not be repeated on a full disk: a failed sync ends the process (W-12).
      await active.file.write(bytes, active.position, { mayWait: false });
    } catch (error) {
      if (!isNoSpace(error)) throw error;
      // The end frame replaces the start of what was written, and recovery reads nothing after it.
      this.#lastFrame = this.#durableFrame;
      return undefined;
    }
    await active.file.sync();
    this.#noteSync(startedAt);
    active.capacity = active.position + neededBytes;
    return this.#advance(length, chain);
  }

  /** Numbers and chains the frames for the active segment. Returns the crc of the last. */
  #encode(frames: readonly PlannedFrame[], target: Uint8Array): number {
    let at = 0;
    let { chain } = this.#active;
    for (const frame of frames) {
      chain = frame.encode(target, at, this.#nextPlace(chain, this.#active.salt));
      at += frame.length;
    }
    return chain;
  }

  /** Moves past frames that have become durable. */
  #advance(length: number, chain: number): Written {
    const { number: segment, position } = this.#active;
    this.#noteDurable();
    this.#active.position = position + length;
    this.#active.chain = chain;
    this.#prepareSpare();
    if (this.#bulkScore > 0 && this.#blank === undefined && this.#blankBegunIn !== segment) {
      this.#blankBegunIn = segment;
      this.#makingBlank ??= this.#makeBlank();
    }
    return { segment, position };
  }

  async #remove(end: number): Promise<void> {
    for (const [number, file] of this.#files) {
      if (number >= end || number === this.#active.number) {
        return;
      }
      await this.#deps.disk.remove(file.path);
      this.#files.delete(number);
      this.#sizes.delete(number);
      await file.close();
    }
  }

  /**
   * Seals the active segment and switches to the spare or the blank (W-4). If a crash comes before the rename is
   * durable, recovery continues in the old segment; the new one held no acknowledged batch.
   */
  async #switchSegment(next: Spare, carried: Carried): Promise<void> {
    const { hardState, nextIndex } = carried;
    const { directory, owner, incarnation } = this.#options;
    if (next === this.#blank) this.#blank = undefined;
    else {
      this.#spare = undefined;
      this.#spareBytes = 0;
    }
    const { disk } = this.#deps;
    const old = this.#active;
    const end = new Uint8Array(SEGMENT_END_BYTES);
    const prevChain = encodeSegmentEnd(end, 0, this.#nextPlace(old.chain, old.salt));

    invariant(hardState !== undefined, 'the log has no hard state');
    const number = old.number + 1;
    const salt = segmentSalt(owner, number);
    const batch: Batch = { hardState, entries: [] };
    const position = SEGMENT_HEADER_BYTES + paddedLength(batchFrameLength(batch));
    const bytes = new Uint8Array(position);
    const firstFrame = this.#lastFrame + 1;
    const header = {
      owner,
      number,
      firstIndex: nextIndex,
      firstFrame,
      durableFrame: firstFrame,
      prevChain,
      incarnation,
    };
    bytes.set(encodeSegmentHeader(header));
    // The end frame is durable by the time that recovery can find this frame.
    const place = { ...this.#nextPlace(prevChain, salt), durableFrame: firstFrame - 1 };
    const chain = encodeBatchFrame(bytes, SEGMENT_HEADER_BYTES, place, batch);
    // Recovery ignores the temporary file, so these writes need no order.
    const writes = [
      this.#writeDurable(old.file, end, old.position),
      this.#writeDurable(next.file, bytes, 0),
    ];
    // After a failure the files are closed, which must not overlap a write.
    await Promise.allSettled(writes);
    const name = segmentName(number, nextIndex);
    let file: DiskFile;
    try {
      await Promise.all(writes);
      file = await publish(disk, next.file, { directory, name });
    } catch (error) {
      await closeAll([next.file]);
      throw error;
    }
    this.syncedAt = this.#deps.clock.monotonic();
    // Only now: after a crash before the file is published, a hint would name a frame that recovery cannot find, and
    // an intact log would count as damaged.
    this.#noteDurable();
    this.#files.set(number, file);
    this.#sizes.set(old.number, old.position);
    this.#active = { number, file, salt, position, capacity: next.capacity, chain };
  }

  /** Makes room for a batch that exceeds a segment. Zeros can wait for disk space; a durable write cannot (W-15). */
  async #extendTo(capacity: number): Promise<void> {
    const active = this.#active;
    if (capacity <= active.capacity) return;
    const start = Math.max(active.capacity, active.position);
    await fillWithZeros(active.file, { start, end: capacity }, () => false);
    active.capacity = capacity;
  }

  /** Takes the next frame number. */
  #nextPlace(prevChain: number, salt: number): FramePlace & { readonly salt: number } {
    this.#lastFrame += 1;
    return { prevChain, frame: this.#lastFrame, durableFrame: this.#durableFrame, salt };
  }

  async #writeDurable(file: DiskFile, bytes: Uint8Array, position: number): Promise<void> {
    const startedAt = this.#deps.clock.monotonic();
    await file.writeDurable(bytes, position);
    this.#noteSync(startedAt);
  }

  #noteSync(startedAt: number): void {
    this.#deps.throwIfFailed();
    this.syncedAt = this.#deps.clock.monotonic();
    const durationMs = this.syncedAt - startedAt;
    this.#latencies.record(durationMs);
    this.fsyncLatency.observe(durationMs);
  }

  /** Marks all written frames as durable and schedules a hint update. */
  #noteDurable(): void {
    this.#durableFrame = this.#lastFrame;
    this.#hint.note(this.#durableFrame);
  }

  /** Returns a buffer of exactly `length` bytes, which the next write may reuse. */
  #reserve(length: number): Uint8Array {
    if (length > GROUP_BYTES_MAX) {
      return new Uint8Array(length);
    }
    if (length > this.#buffer.length) {
      this.#buffer = new Uint8Array(Math.min(2 * length, GROUP_BYTES_MAX));
    }
    return this.#buffer.subarray(0, length);
  }

  /** Starts preallocating the next segment once the active one is half full. */
  #prepareSpare(): void {
    const { position, capacity } = this.#active;
    if (this.#spare !== undefined || position < capacity / 2) {
      return;
    }
    this.#spare = this.#makeSpare().catch((error: unknown) => {
      // Not fatal yet: the segment switch retries once, and a failure there stops the log.
      this.#deps.logger.warn({ err: error }, 'could not prepare the next log segment');
      return undefined;
    });
  }

  async #makeSpare(): Promise<Spare> {
    const { directory } = this.#options;
    const freeBytes = (await measureSpace(this.#deps.disk, directory))?.freeBytes ?? Infinity;
    const affordable =
      Math.floor((freeBytes * freeFraction) / FIRST_SEGMENT_BYTES) * FIRST_SEGMENT_BYTES;
    const capacity = Math.min(
      this.#segmentBytes,
      Math.max(Math.min(2 * this.#active.capacity, affordable), FIRST_SEGMENT_BYTES),
    );
    const file = await createTemporary(this.#deps.disk, directory, 'spare');
    try {
      // Appends wait if they reach the end of the active segment first.
      const isHurried = (): boolean =>
        this.#active.position > hurryFraction * this.#active.capacity;
      await fillWithZeros(file, { start: 0, end: capacity }, () => this.#isClosing, isHurried);
    } catch (error) {
      await file.close();
      throw error;
    }
    this.#spareBytes = capacity;
    return { file, capacity };
  }

  /** After a failure the log goes on in the spare, and tries again there. */
  async #makeBlank(): Promise<void> {
    let file: DiskFile | undefined;
    try {
      file = await createTemporary(this.#deps.disk, this.#options.directory, 'blank');
      await fillWithZeros(file, { start: 0, end: blankBytes }, () => false);
      this.#blank = { file, capacity: blankBytes };
    } catch (error) {
      this.#deps.logger.warn({ err: error }, 'could not prepare the next log segment');
      await closeAll([file]);
    }
    this.#makingBlank = undefined;
  }
}
