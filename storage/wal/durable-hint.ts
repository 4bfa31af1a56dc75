/**
 * The file `durable.hint`: the number of a frame known to be durable (W-8), written periodically without a sync. If
 * recovery cannot find that frame, the frame was damaged later; without the hint it would look like a torn write. The
 * hint must never name a frame that recovery could not find.
 *
 *   frame u64 | crc u32, CRC-32 of the frame number seeded with the salt of segment 0 | 0 u32
 *
 * A summary of the log may follow (W-17). Older releases neither read nor change those bytes, and a summary stays true
 * of its own frame however the log goes on.
 *
 *   length u32 | crc u32, CRC-32 of the JSON with the same seed | `LogSummary` as JSON
 */
import { crc32 } from 'node:zlib';
import type { Clock, Timer } from '../../base/clock.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import type { OutlineFields } from './outline.ts';
import { segmentSalt } from './segment-header.ts';
import type { LogOwner } from './segment-header.ts';
import { readU64, writeU64 } from './u64.ts';
import { readUnlessUnreadable } from '../disk/unreadable.ts';

export const HINT_NAME = 'durable.hint';
const HINT_BYTES = 16;
const SUMMARY_START = HINT_BYTES + 8;
const HINT_DELAY_MS = 100;

/** A durable frame, and where it ends. */
export type LogEnd = {
  readonly frame: number;
  readonly segment: number;
  readonly position: number;
};

/** The log as of a durable frame. `isClosed`: nothing after that frame was acknowledged in that run. */
export type LogSummary = LogEnd & { readonly isClosed: boolean; readonly outline: OutlineFields };

type WriterDeps = {
  readonly clock: Clock;
  /** Receives the errors of timer-driven writes. */
  readonly onFailure: (error: unknown) => void;
  readonly summarize?: (() => LogSummary) | undefined;
};

/** Opens the hint file, creating it if missing. */
export async function openHint(disk: Disk, directory: string): Promise<DiskFile> {
  const exists = (await disk.list(directory)).includes(HINT_NAME);
  return await disk.open(`${directory}/${HINT_NAME}`, { create: !exists });
}

/** Returns the hinted frame, or 0 if the hint is missing, torn or from another log. */
export async function readHint(disk: Disk, directory: string, owner: LogOwner): Promise<number> {
  const bytes = await readUnlessUnreadable(disk, `${directory}/${HINT_NAME}`);
  if (bytes === undefined || bytes.length < HINT_BYTES) {
    return 0;
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const crc = crc32(bytes.subarray(0, 8), segmentSalt(owner, 0));
  return crc === view.getUint32(8) ? readU64(view, 0) : 0;
}

/** Returns undefined if the summary is missing, torn or from another log. */
export async function readSummary(
  disk: Disk,
  directory: string,
  owner: LogOwner,
): Promise<LogSummary | undefined> {
  const bytes = Buffer.from((await readUnlessUnreadable(disk, `${directory}/${HINT_NAME}`)) ?? []);
  if (bytes.length <= SUMMARY_START) return undefined;
  const json = bytes.subarray(SUMMARY_START, SUMMARY_START + bytes.readUInt32BE(HINT_BYTES));
  if (
    json.length === 0 ||
    crc32(json, segmentSalt(owner, 0)) !== bytes.readUInt32BE(HINT_BYTES + 4)
  )
    return undefined;
  const summary: unknown = JSON.parse(json.toString());
  return isSummary(summary) ? summary : undefined;
}

/** The checksum vouches for the fields. A later format must rename `outline`. */
function isSummary(value: unknown): value is LogSummary {
  return typeof value === 'object' && value !== null && 'outline' in value;
}

export async function writeHint(
  file: DiskFile,
  owner: LogOwner,
  frame: number,
  summary?: LogSummary,
): Promise<void> {
  const json = summary && Buffer.from(JSON.stringify(summary));
  const bytes = Buffer.allocUnsafe(json ? SUMMARY_START + json.length : HINT_BYTES).fill(0);
  if (json !== undefined) {
    bytes.writeUInt32BE(json.length, HINT_BYTES);
    bytes.writeUInt32BE(crc32(json, segmentSalt(owner, 0)), HINT_BYTES + 4);
    bytes.set(json, SUMMARY_START);
  }
  const view = new DataView(bytes.buffer, bytes.byteOffset, HINT_BYTES);
  writeU64(view, 0, frame);
  view.setUint32(8, crc32(bytes.subarray(0, 8), segmentSalt(owner, 0)));
  await file.write(bytes, 0);
}

/** Updates the hint at most once per `HINT_DELAY_MS`. */
export class HintWriter {
  readonly #file: DiskFile;
  readonly #owner: LogOwner;
  readonly #deps: WriterDeps;
  #frame = 0;
  #timer: Timer | undefined;
  #writing: Promise<void> | undefined;

  constructor(file: DiskFile, owner: LogOwner, deps: WriterDeps) {
    this.#file = file;
    this.#owner = owner;
    this.#deps = deps;
  }

  /** Records that all frames up to `frame` are durable. */
  note(frame: number): void {
    this.#frame = frame;
    this.#timer ??= this.#deps.clock.after(HINT_DELAY_MS, () => {
      this.#timer = undefined;
      this.#writing ??= this.#writeByTimer();
    });
  }

  /** Writes the hint now. Call `stop` first. */
  async write(): Promise<void> {
    const summary = this.#deps.summarize?.();
    await writeHint(this.#file, this.#owner, Math.max(this.#frame, summary?.frame ?? 0), summary);
  }

  /** Cancels the timer and waits for a write in progress. The next `note` restarts the timer. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    await this.#writing;
  }

  async close(): Promise<void> {
    await this.#file.close();
  }

  async #writeByTimer(): Promise<void> {
    try {
      await this.write();
    } catch (error) {
      this.#deps.onFailure(error);
    } finally {
      this.#writing = undefined;
    }
  }
}
