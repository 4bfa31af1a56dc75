/**
 * Copies the last segment to a new file whenever the log is opened (W-11). After a failed sync the page cache may hold
 * bytes that are not on disk, which the next power loss would erase. The copy makes what recovery read durable. It ends
 * at the last intact frame, which also removes a torn tail.
 */
import { invariant } from '../../base/invariant.ts';
import type { HardState } from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import { batchFrameLength, encodeBatchFrame, moveFrame, paddedLength } from './frame.ts';
import { closeAll, createTemporary, fillWithZeros, publish } from './preparation.ts';
import { corruption } from './recovery.ts';
import type { StoredSegment } from './recovery.ts';
import {
  SEGMENT_HEADER_BYTES,
  encodeSegmentHeader,
  segmentName,
  segmentSalt,
} from './segment-header.ts';
import type { SegmentHeader } from './segment-header.ts';
import { SegmentReader } from './segment-reader.ts';

const CHUNK_BYTES = 1024 * 1024;

/** The segment that receives appends. */
export type ActiveSegment = {
  readonly number: number;
  readonly file: DiskFile;
  readonly salt: number;
  /** Where the next frame goes. */
  position: number;
  /** The file is zero-filled up to here. */
  capacity: number;
  /** Crc of the last frame. */
  chain: number;
};

/**
 * Copies `segment` and removes it once the copy is published. Frames keep their numbers and offsets. The copy stays
 * open for appends, so a segment-end frame becomes an empty batch that repeats `hardState`.
 */
export async function rewriteSegment(
  options: {
    readonly directory: string;
    readonly segment: StoredSegment;
    readonly lastFrame: number;
    readonly hardState: HardState | undefined;
    /** Bytes to zero-fill after the last frame. */
    readonly zeroFillBytes: number;
    readonly incarnation: number;
  },
  disk: Disk,
): Promise<ActiveSegment> {
  const { directory, segment, lastFrame, incarnation } = options;
  const header: SegmentHeader = {
    ...segment.header,
    number: segment.header.number + 1,
    durableFrame: lastFrame,
    incarnation,
  };
  const name = segmentName(header.number, header.firstIndex);
  const temporary = await createTemporary(disk, directory, name);
  const opened = [temporary];
  const copy = new Copy(temporary, header);
  try {
    await copy.frames(segment, options.hardState);
    const capacity = copy.position + options.zeroFillBytes;
    await fillWithZeros(temporary, { start: copy.position, end: capacity }, () => false);
    const file = await publish(disk, temporary, { directory, name });
    opened.push(file);
    await segment.file.close();
    await disk.remove(segment.file.path);
    const { position, salt, chain } = copy;
    return { number: header.number, file, salt, position, capacity, chain };
  } catch (error) {
    await closeAll(opened);
    throw error;
  }
}

/** Rewrites frames for a new segment and writes them in large chunks. */
class Copy {
  readonly salt: number;
  readonly #file: DiskFile;
  #chain: number;
  #position = 0;
  #chunks: Uint8Array[];
  #bytes = SEGMENT_HEADER_BYTES;

  constructor(file: DiskFile, header: SegmentHeader) {
    this.#file = file;
    this.salt = segmentSalt(header.owner, header.number);
    this.#chain = header.prevChain;
    this.#chunks = [encodeSegmentHeader(header)];
  }

  /** Bytes written so far. */
  get position(): number {
    return this.#position;
  }

  get chain(): number {
    return this.#chain;
  }

  async frames(segment: StoredSegment, hardState: HardState | undefined): Promise<void> {
    const { file, end } = segment;
    const oldSalt = segmentSalt(segment.header.owner, segment.header.number);
    const reader = new SegmentReader(file, end, oldSalt);
    let position = SEGMENT_HEADER_BYTES;
    while (position < end) {
      const found = reader.findFrame(position);
      if (found === undefined) {
        throw corruption(file.path, position, 'the file has changed since it was checked');
      }
      position += found.bytes.length;
      const { frame, durableFrame, type } = found.header;
      const place = { prevChain: this.#chain, frame, durableFrame, salt: this.salt };
      if (type !== 'segmentEnd') {
        const bytes = found.bytes.slice();
        this.#chain = moveFrame(bytes, found.header, place);
        await this.#add(bytes);
      } else {
        const batch = { entries: [], ...(hardState === undefined ? {} : { hardState }) };
        const bytes = new Uint8Array(paddedLength(batchFrameLength(batch)));
        this.#chain = encodeBatchFrame(bytes, 0, place, batch);
        await this.#add(bytes);
      }
    }
    invariant(position === end, () => `${file.path} was read to ${position}, past ${end}`);
    if (this.#bytes > 0) {
      await this.#flush();
    }
  }

  async #add(bytes: Uint8Array): Promise<void> {
    this.#chunks.push(bytes);
    this.#bytes += bytes.length;
    if (this.#bytes >= CHUNK_BYTES) {
      await this.#flush();
    }
  }

  async #flush(): Promise<void> {
    const bytes = new Uint8Array(this.#bytes);
    let at = 0;
    for (const chunk of this.#chunks) {
      bytes.set(chunk, at);
      at += chunk.length;
    }
    // Apart from the sync, so that it can be repeated on a full disk (W-15).
    await this.#file.write(bytes, this.#position);
    await this.#file.sync();
    this.#position += bytes.length;
    this.#chunks = [];
    this.#bytes = 0;
  }
}
