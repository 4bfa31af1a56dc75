/** Finds the frames of a segment file through a large read window. Does not decode payloads. */
import type { DiskFile } from '../disk/disk.ts';
import { FRAME_HEADER_BYTES, findFrameHeader, isFrameIntact, paddedLength } from './frame.ts';
import type { FrameHeader } from './frame.ts';

const WINDOW_BYTES = 1024 * 1024;
const ZERO_PAGE = Buffer.alloc(4096);

/** An intact frame. `bytes` includes the padding and is valid until the next read. */
export type FoundFrame = { readonly header: FrameHeader; readonly bytes: Uint8Array };

export class SegmentReader {
  readonly #file: Pick<DiskFile, 'readSync'>;
  readonly #size: number;
  readonly #salt: number;
  #start = 0;
  #bytes: Uint8Array = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);

  constructor(file: Pick<DiskFile, 'readSync'>, size: number, salt: number) {
    this.#file = file;
    this.#size = size;
    this.#salt = salt;
  }

  /** Returns the frame at `position` if it is intact. Does not check that it continues the log. */
  findFrame(position: number): FoundFrame | undefined {
    if (!this.#cover(position, FRAME_HEADER_BYTES)) {
      return undefined;
    }
    const header = findFrameHeader(this.#view, position - this.#start);
    if (header === undefined) {
      return undefined;
    }
    const length = paddedLength(header.length);
    if (!this.#cover(position, length)) {
      return undefined;
    }
    const offset = position - this.#start;
    const bytes = this.#bytes.subarray(offset, offset + length);
    return isFrameIntact(bytes, header, this.#salt) ? { header, bytes } : undefined;
  }

  /**
   * Searches past a damaged position for an intact frame written after frame `missing` became durable (W-6). Returns
   * its position.
   */
  findProof(after: number, missing: number): number | undefined {
    for (let position = after + 8; this.#cover(position, 8); position += 8) {
      const length = this.#view.getUint32(position - this.#start + 4);
      if (length === 0) {
        if (this.#isZeroPage(position)) position += ZERO_PAGE.length - 8;
        continue;
      }
      const found = this.findFrame(position);
      if (found !== undefined && found.header.durableFrame >= missing) {
        return position;
      }
    }
    return undefined;
  }

  /** Returns the position of the next intact frame after a damaged frame, or the end of the file. */
  findNext(damaged: number): number {
    // The length is tried first, because a command may hold bytes that look like a frame.
    const length = this.#lengthAt(damaged);
    const after = damaged + paddedLength(length);
    if (length > 0 && this.findFrame(after) !== undefined) return after;
    for (let position = damaged + 8; position < this.#size; position += 8) {
      if (this.#isZeroPage(position)) position += ZERO_PAGE.length - 8;
      else if (this.#lengthAt(position) > 0 && this.findFrame(position) !== undefined)
        return position;
    }
    return this.#size;
  }

  /** Most of the last segment is zeros, and a search blocks the event loop. Looks only at pages within the window. */
  #isZeroPage(position: number): boolean {
    const offset = position - this.#start;
    return (
      position % ZERO_PAGE.length === 0 &&
      offset >= 0 &&
      ZERO_PAGE.equals(this.#bytes.subarray(offset, offset + ZERO_PAGE.length))
    );
  }

  #lengthAt(position: number): number {
    return this.#cover(position, 8) ? this.#view.getUint32(position - this.#start + 4) : 0;
  }

  /** Loads [position, position + length) into the window. Returns false if the file is too short. */
  #cover(position: number, length: number): boolean {
    if (position >= this.#start && position + length <= this.#start + this.#bytes.length) {
      return true;
    }
    if (position + length > this.#size) {
      return false;
    }
    const wanted = Math.min(Math.max(length, WINDOW_BYTES), this.#size - position);
    this.#bytes = this.#file.readSync(position, wanted);
    this.#view = new DataView(this.#bytes.buffer, this.#bytes.byteOffset, this.#bytes.byteLength);
    this.#start = position;
    return this.#bytes.length >= length;
  }
}
