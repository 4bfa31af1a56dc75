/**
 * Reads the whole log at startup and distinguishes a torn tail from corruption.
 *
 * A torn tail is the remainder of an unfinished, unacknowledged write, and is dropped (W-7). Any other damage is
 * corruption, and the log is rejected unchanged, because acknowledged entries may follow the damage (W-6). A position
 * is a torn tail only if it holds no intact frame, is in the last segment, follows everything that was durable when
 * that segment was published, and neither a later frame (W-6) nor the hint (W-8) shows that it was durable. Treating
 * every bad last frame as torn would lose acknowledged writes to a flipped bit.
 *
 * Leading segments may be missing or damaged if a snapshot marker proves them obsolete, because compaction does not
 * sync its removals.
 */
import { asLogIndex, asTerm } from '../../base/brand.ts';
import type { LogIndex, Term } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { nextTurn } from '../../base/waits.ts';
import { decodeMembership } from '../../raft/index.ts';
import type {
  Entry,
  EntryId,
  HardState,
  IndexedMembership,
  StoredState,
} from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import {
  DamagedLogError,
  UnknownFormatError,
  UnreadableError,
  UnrepairableError,
  WrongOwnerError,
} from '../errors.ts';
import { EntryIndex } from './entry-index.ts';
import { decodeBatch } from './frame.ts';
import type { EntryPlace, FrameHeader } from './frame.ts';
import { closeAll } from './preparation.ts';
import {
  SEGMENT_HEADER_BYTES,
  decodeSegmentHeader,
  parseSegmentName,
  segmentSalt,
} from './segment-header.ts';
import type { LogOwner, SegmentHeader } from './segment-header.ts';
import { SegmentReader } from './segment-reader.ts';
import { decodeMarker } from './snapshot-marker.ts';
import type { SnapshotMarker } from './snapshot-marker.ts';

/** Bytes read per event loop turn. */
const TURN_BYTES = 4 * 1024 * 1024;

export type StoredSegment = {
  readonly header: SegmentHeader;
  readonly file: DiskFile;
  /** The end of its last intact frame. */
  readonly end: number;
  readonly isSealed: boolean;
};

export type RecoveredLog = StoredState & {
  readonly index: EntryIndex;
  /** The position before the first entry. */
  readonly base: EntryId;
  /**
   * The oldest segment that recovery needs: that of the first entry when the marker of `base` was written, even if the
   * entry was truncated later, or else the marker's. Undefined if the log has no marker.
   */
  readonly baseSegment: number | undefined;
  /** In order; never empty. */
  readonly segments: readonly StoredSegment[];
  /** Segment files replaced by a rewrite (W-11). The caller removes them. */
  readonly superseded: readonly DiskFile[];
  readonly lastFrame: number;
  /** Crc of the last frame. */
  readonly chain: number;
  /** The offset of a torn tail in the last segment, if there is one. */
  readonly tornAt: number | undefined;
};

type RecoveryDeps = { readonly disk: Disk; readonly clock: Clock };

/** Reads all segments without changing them. `hintedFrame` is 0 if there is no hint. */
export async function recoverLog(
  options: {
    readonly directory: string;
    readonly owner: LogOwner;
    readonly hintedFrame: number;
  },
  deps: RecoveryDeps,
): Promise<RecoveredLog> {
  const opened: DiskFile[] = [];
  try {
    return await readSegments(options, deps, opened);
  } catch (error) {
    await closeAll(opened);
    return rethrowAsLogDamage(error);
  }
}

async function readSegments(
  options: Parameters<typeof recoverLog>[0],
  deps: RecoveryDeps,
  opened: DiskFile[],
): Promise<RecoveredLog> {
  const { live, superseded } = await openSegments(options, deps.disk, opened);
  const first = live[0];
  if (first === undefined) {
    throw corruption(
      options.directory,
      0,
      'the log of this node is missing, although the node belongs to a cluster',
    );
  }
  const scan = new Scan(deps);
  const segments: StoredSegment[] = [];
  for (const [at, segment] of live.entries()) {
    segments.push(await scan.read(segment, { isLast: at === live.length - 1 }));
  }
  const { lastFrame } = scan;
  if (options.hintedFrame > lastFrame) {
    const last = segments.at(-1) ?? { file: first.file, end: 0 };
    throw corruption(
      last.file.path,
      last.end,
      `frame ${options.hintedFrame} was durable, but the log ends with frame ${lastFrame}`,
    );
  }
  return { ...scan.result(options.directory), segments, superseded };
}

/** Builds the error for a damaged log, with the location. */
export function corruption(path: string, offset: number, what: string): DamagedLogError {
  return new DamagedLogError(
    `the log is damaged: ${path} at byte ${offset}: ${what}. If a start does not repair the log, ` +
      `replace the node with a new member (see docs/operations/runbook.md).`,
  );
}

/** For `catch`. A bad sector is never taken for a torn tail, because it may hide acknowledged frames (W-16). */
export function rethrowAsLogDamage(error: unknown): never {
  if (!(error instanceof UnreadableError)) throw error;
  throw new DamagedLogError(`the log is damaged: ${error.message}`, { cause: error });
}

/** Intact frames that disagree come from a bug or from mixed copies, so no part of the log can be trusted. */
function contradiction(path: string, offset: number, what: string): UnrepairableError {
  return corruption(path, offset, what).beyondRepair('its frames contradict each other');
}

type OpenSegment = {
  readonly header: SegmentHeader;
  readonly file: DiskFile;
  readonly size: number;
};

/** Opens all segment files, oldest first, and separates those that a rewrite has replaced. */
async function openSegments(
  options: { readonly directory: string; readonly owner: LogOwner },
  disk: Disk,
  opened: DiskFile[],
): Promise<{ readonly live: readonly OpenSegment[]; readonly superseded: readonly DiskFile[] }> {
  const live: OpenSegment[] = [];
  const superseded: DiskFile[] = [];
  for (const name of await disk.list(options.directory)) {
    const parsed = parseSegmentName(name);
    if (parsed === undefined) {
      continue;
    }
    const file = await disk.open(`${options.directory}/${name}`, { create: false });
    opened.push(file);
    const header = readHeader(file, options.owner);
    if (header.number !== parsed.number || header.firstIndex !== parsed.firstIndex) {
      throw corruption(file.path, 0, 'the file name does not match its header');
    }
    // A rewrite begins with the same frame as the file it replaces, and holds all of that file's intact frames.
    while ((live.at(-1)?.header.firstFrame ?? 0) >= header.firstFrame) {
      const replaced = live.pop();
      if (replaced !== undefined) {
        superseded.push(replaced.file);
      }
    }
    live.push({ header, file, size: await file.size() });
  }
  return { live, superseded };
}

function readHeader(file: DiskFile, owner: LogOwner): SegmentHeader {
  const decoded = decodeSegmentHeader(file.readSync(0, SEGMENT_HEADER_BYTES));
  if (decoded.kind === 'damaged') {
    throw corruption(file.path, 0, 'the segment header is damaged');
  }
  if (decoded.kind === 'unknownVersion') {
    throw new UnknownFormatError(
      `${file.path} has log format ${decoded.version}, which this version of Kvorum does not support. ` +
        `Start the node with the version that wrote it, or a later one.`,
    );
  }
  const found = decoded.header.owner;
  if (found.clusterId !== owner.clusterId || found.nodeId !== owner.nodeId) {
    throw new WrongOwnerError(
      `${file.path} belongs to node ${found.nodeId} of cluster ${found.clusterId}, but this is node ` +
        `${owner.nodeId} of cluster ${owner.clusterId}. Data directories must not be mixed or copied ` +
        `between nodes: start the node with its own data directory.`,
    );
  }
  return decoded.header;
}

/** The state of one pass over all frames. */
class Scan {
  readonly #deps: RecoveryDeps;
  #index = new EntryIndex(1);
  #memberships: IndexedMembership[] = [];
  #hardState: HardState | undefined;
  #base: EntryId = { index: asLogIndex(0), term: asTerm(0) };
  #baseSegment: number | undefined;
  #chain = 0;
  #lastFrame = 0;
  /** The error for a gap in the log. A later marker clears it by proving that the missing part is obsolete. */
  #gap: UnrepairableError | undefined;
  #tornAt: number | undefined;
  #bytesThisTurn = 0;

  constructor(deps: RecoveryDeps) {
    this.#deps = deps;
  }

  get lastFrame(): number {
    return this.#lastFrame;
  }

  /** Reads the next segment. */
  async read(segment: OpenSegment, place: { readonly isLast: boolean }): Promise<StoredSegment> {
    const { header, file, size } = segment;
    if (header.firstFrame !== this.#lastFrame + 1 || header.prevChain !== this.#chain) {
      this.#restartAfterGap(segment);
    }
    const reader = new SegmentReader(file, size, segmentSalt(header.owner, header.number));
    let position = SEGMENT_HEADER_BYTES;
    let isSealed = false;
    while (!isSealed) {
      const found = reader.findFrame(position);
      if (found === undefined) {
        break;
      }
      const { frame, prevChain, type } = found.header;
      if (frame !== this.#lastFrame + 1 || prevChain !== this.#chain) {
        // A torn write is never intact, so this frame comes from a different history of the log.
        const what = `frame ${frame} is intact but does not continue frame ${this.#lastFrame}`;
        throw contradiction(file.path, position, what);
      }
      if (type === 'segmentEnd') {
        isSealed = true;
      } else {
        this.#applyFrame(segment, position, found.bytes, found.header);
      }
      this.#lastFrame = found.header.frame;
      this.#chain = found.header.crc;
      position += found.bytes.length;
      await this.#yieldAfter(found.bytes.length);
    }
    if (!isSealed) {
      this.#classifyEnd(segment, position, reader, place.isLast);
    }
    return { header, file, end: position, isSealed };
  }

  result(directory: string): Omit<RecoveredLog, 'segments' | 'superseded'> {
    if (this.#gap !== undefined) {
      throw this.#gap;
    }
    const { lastIndex } = this.#index;
    const commitIndex = this.#hardState?.commitIndex ?? 0;
    if (lastIndex < commitIndex) {
      // Committed entries are missing (W-9).
      throw new UnrepairableError(
        `the log in ${directory} ends with entry ${lastIndex}, but entry ${commitIndex} was committed. The node has lost ` +
          `entries and must not run with this data: replace the node with a new member ` +
          `(see docs/operations/runbook.md).`,
      );
    }
    return {
      index: this.#index,
      base: this.#base,
      baseSegment: this.#baseSegment,
      hardState: this.#hardState,
      memberships: this.#memberships,
      lastFrame: this.#lastFrame,
      chain: this.#chain,
      tornAt: this.#tornAt,
    };
  }

  /** Records a gap before `segment` and restarts the scan from there. */
  #restartAfterGap(segment: OpenSegment): void {
    const { header, file } = segment;
    const what =
      this.#lastFrame === 0
        ? `the log begins with frame ${header.firstFrame}: the file before this one is missing`
        : `this file does not continue frame ${this.#lastFrame}`;
    this.#gap ??= corruption(file.path, 0, what);
    this.#index = new EntryIndex(header.firstIndex);
    this.#memberships = [];
    this.#lastFrame = header.firstFrame - 1;
    this.#chain = header.prevChain;
  }

  /** Classifies the end of an unsealed segment: a clean end, a torn tail or corruption. */
  #classifyEnd(
    segment: OpenSegment,
    position: number,
    reader: SegmentReader,
    isLast: boolean,
  ): void {
    const { header, file } = segment;
    const missing = this.#lastFrame + 1;
    if (!isLast) {
      const what = `frame ${missing} is damaged, and later segments follow`;
      this.#gap ??= corruption(file.path, position, what);
      return;
    }
    if (missing <= header.durableFrame) {
      throw corruption(
        file.path,
        position,
        `frame ${missing} is damaged, and the segment header shows that it was durable`,
      );
    }
    const proof = reader.findProof(position, missing);
    if (proof !== undefined) {
      throw corruption(
        file.path,
        position,
        `frame ${missing} is damaged, and the frame at byte ${proof} shows that it was durable`,
      );
    }
    const isClean =
      position >= segment.size || file.readSync(position, 8).every((byte) => byte === 0);
    this.#tornAt = isClean ? undefined : position;
  }

  #applyFrame(
    segment: OpenSegment,
    position: number,
    bytes: Uint8Array,
    header: FrameHeader,
  ): void {
    const reject = (what: string): never => {
      throw contradiction(segment.file.path, position, `in frame ${header.frame}: ${what}`);
    };
    if (header.type === 'snapshotMarker') {
      const marker = decodeMarker(bytes, header);
      const problem = typeof marker === 'string' ? marker : this.#applyMarker(marker, segment);
      if (problem !== undefined) reject(problem);
      return;
    }
    const onEntry = (entry: Entry, place: EntryPlace): void => {
      if (entry.index !== this.#index.lastIndex + 1 || entry.term < this.#lastTerm()) {
        reject(`entry ${entry.index} of term ${entry.term} does not continue the log`);
      }
      this.#index.append(entry.term, {
        segment: segment.header.number,
        offset: position + place.offset,
        length: place.length,
      });
      if (entry.kind === 'config') {
        const membership = decodeMembership(entry.command.slice());
        this.#memberships.push({ index: entry.index, membership });
      }
    };
    const onTruncate = (index: LogIndex): void => {
      if (index <= (this.#hardState?.commitIndex ?? 0) || !this.#truncate(index)) {
        reject(`it truncates committed entries from ${index}`);
      }
    };
    const decoded = decodeBatch(bytes, header, { onTruncate, onEntry });
    if (typeof decoded === 'string') {
      reject(decoded);
    } else {
      this.#hardState = decoded.hardState ?? this.#hardState;
    }
  }

  /** Returns false if the truncation reaches into compacted entries. */
  #truncate(index: LogIndex): boolean {
    if (index < this.#index.firstIndex) {
      if (this.#gap === undefined) return false;
      // The truncated entries were in a missing file, so the index restarts here.
      this.#index = new EntryIndex(index);
    } else {
      this.#index.truncate(index);
    }
    this.#memberships = this.#memberships.filter((each) => each.index < index);
    return true;
  }

  /** Moves the log's base to `marker`. Returns the reason as a string if the marker contradicts the log. */
  #applyMarker(marker: SnapshotMarker, segment: OpenSegment): string | undefined {
    const { base, membership, hardState, isRebase } = marker;
    this.#hardState = hardState;
    if (isRebase) {
      this.#index = new EntryIndex(base.index + 1);
      this.#memberships = [];
    } else if (base.index < this.#index.firstIndex - 1) {
      // Entries after this base are missing. The gap remains, and the log is rejected unless a later marker clears it.
      return this.#gap === undefined
        ? 'the snapshot marker is before the base of the log'
        : undefined;
    } else if (base.index > this.#index.lastIndex) {
      return `the snapshot marker is at entry ${base.index}, but the log ends at ${this.#index.lastIndex}`;
    } else {
      const term = this.#index.findTerm(base.index);
      if (term !== undefined && term !== base.term) {
        return `the snapshot marker has term ${base.term}, but its entry has term ${term}`;
      }
      this.#index.compact(base.index);
    }
    this.#memberships = [
      membership,
      ...this.#memberships.filter(({ index }) => index > base.index),
    ];
    this.#base = base;
    this.#baseSegment = this.#index.firstSegment ?? segment.header.number;
    this.#gap = undefined;
    return undefined;
  }

  #lastTerm(): Term {
    const { lastIndex } = this.#index;
    const isBase = this.#gap === undefined && lastIndex === this.#base.index;
    return isBase ? this.#base.term : asTerm(this.#index.findTerm(lastIndex) ?? 0);
  }

  async #yieldAfter(bytes: number): Promise<void> {
    this.#bytesThisTurn += bytes;
    if (this.#bytesThisTurn >= TURN_BYTES) {
      this.#bytesThisTurn = 0;
      await nextTurn(this.#deps.clock);
    }
  }
}
