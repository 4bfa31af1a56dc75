/**
 * A log with known frames, for damaging any byte. Recovery must reject damage to data that the disk proves durable
 * (W-6, W-8) and drop a possible torn tail (W-7). It must never accept damaged data.
 */
import { asLogIndex } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { CorruptionError } from '../../../storage/errors.ts';
import {
  FRAME_HEADER_BYTES,
  batchFrameLength,
  encodeBatchFrame,
  paddedLength,
  sealFrame,
} from '../../../storage/wal/frame.ts';
import type { Batch, FrameHeader } from '../../../storage/wal/frame.ts';
import {
  SEGMENT_HEADER_BYTES,
  decodeSegmentHeader,
  segmentSalt,
} from '../../../storage/wal/segment-header.ts';
import { SegmentReader } from '../../../storage/wal/segment-reader.ts';
import { encodeMarkerFrame } from '../../../storage/wal/snapshot-marker.ts';
import type { SnapshotMarker } from '../../../storage/wal/snapshot-marker.ts';
import {
  FrozenClock,
  makeEntry,
  makeFirstEntry,
  makeHardState,
  makeWrite,
} from './log-fixtures.ts';
import { compacted, readLog, uncompactedLog } from './log-model.ts';
import type { LogVersion } from './log-model.ts';
import { LOG_OPTIONS } from './log-workload.ts';
import type { LogUnderTest } from './log-workload.ts';
import { SimDisk } from '../../../verify/sim/disk/sim-disk.ts';

export const HINT_PATH = `${LOG_OPTIONS.directory}/durable.hint`;

export type Image = ReadonlyMap<string, Uint8Array>;

type PlacedFrame = { readonly header: FrameHeader; readonly start: number; readonly end: number };

export type Segment = {
  readonly path: string;
  readonly isLast: boolean;
  /** The last frame that was durable when the file was published. */
  readonly durableFrame: number;
  readonly frames: readonly PlacedFrame[];
};

/** A log of several segments, the last of which has frames from before and after the last start. */
export type KnownLog = {
  readonly image: Image;
  /** The marker that accounts for the removed segments; 0 if none were removed. */
  readonly markerFrame: number;
  /** In order. */
  readonly segments: readonly Segment[];
  /** The log's contents as of each frame. */
  readonly versions: ReadonlyMap<number, LogVersion>;
};

/** The result of opening a damaged log. */
export type Verdict =
  | { readonly kind: 'refused' }
  | { readonly kind: 'opened'; readonly version: LogVersion };

/**
 * Commands repeat `letter`; logs with different letters are otherwise identical. `isReopened` opens the log once more,
 * so that all frames of its last segment are copies. `compactedTo` compacts to that index after entry 16.
 */
export async function makeKnownLog(
  subject: LogUnderTest,
  options: {
    readonly letter: string;
    readonly isReopened?: boolean;
    readonly compactedTo?: number;
  },
): Promise<KnownLog> {
  const { letter, isReopened = false, compactedTo } = options;
  const disk = new SimDisk(1);
  const hardState = makeHardState(1, 1);
  const first = { hardState, entries: [makeFirstEntry()] };
  await subject.Wal.create({ ...LOG_OPTIONS, first }, { disk: subject.onDisk(disk) });
  const versions = new Map<number, LogVersion>();
  let version = uncompactedLog(first.entries, hardState);
  let markerFrame = 0;
  for (const indexes of [
    [2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12],
    [13, 14],
    [15, 16, 17],
    ...(isReopened ? [[]] : []),
  ]) {
    const clock = new FrozenClock();
    const deps = { disk: subject.onDisk(disk), clock, logger: silentLogger };
    const log = await subject.Wal.open(LOG_OPTIONS, deps);
    for (const index of indexes) {
      const entry = makeEntry({ index, command: letter.repeat(100) });
      version = { ...version, entries: [...version.entries, entry] };
      await log.append(makeWrite(index, [entry]));
      versions.set(lastFrameOf(disk), version);
      const [membership] = version.memberships;
      if (index === 16 && compactedTo !== undefined && membership !== undefined) {
        version = compacted(version, compactedTo);
        await log.compact({ index: asLogIndex(compactedTo), membership });
        markerFrame = lastFrameOf(disk);
        versions.set(markerFrame, version);
      }
    }
    await log.close();
  }
  const image = new Map(
    disk.paths().map((path) => [path, disk.contents(path) ?? new Uint8Array()]),
  );
  const segments = segmentsOf(disk);
  for (const { header } of segments.flatMap(({ frames }) => frames)) {
    const before = versions.get(header.frame - 1) ?? uncompactedLog(first.entries, hardState);
    versions.set(header.frame, versions.get(header.frame) ?? before);
  }
  return { image, markerFrame, segments, versions };
}

/** Opens a log from these files. Rethrows any error but `CorruptionError`. */
export async function verdictOf(subject: LogUnderTest, image: Image): Promise<Verdict> {
  const disk = new SimDisk(1);
  await disk.makeDirectory(LOG_OPTIONS.directory);
  for (const [path, bytes] of image) {
    disk.place(path, bytes);
  }
  const before = disk.operationCount;
  const deps = { disk: subject.onDisk(disk), clock: new FrozenClock(), logger: silentLogger };
  try {
    const log = await subject.Wal.open(LOG_OPTIONS, deps);
    return { kind: 'opened', version: readLog(log) };
  } catch (error) {
    if (!(error instanceof Error) || error.name !== CorruptionError.name) throw error;
    if (disk.operationCount !== before)
      throw new Error('a rejected log was changed', { cause: error });
    return { kind: 'refused' };
  }
}

/** Returns `image` with one file changed or removed. */
export function changed(
  image: Image,
  path: string,
  change: (bytes: Uint8Array) => Uint8Array | undefined,
): Image {
  const result = new Map(image);
  const bytes = change((image.get(path) ?? new Uint8Array()).slice());
  if (bytes === undefined) {
    result.delete(path);
  } else {
    result.set(path, bytes);
  }
  return result;
}

/** Returns the correct verdict for damage at byte `at` of `segment`: rejection, or the log up to some frame. */
export function expectedVerdict(
  known: KnownLog,
  segment: Segment,
  at: number,
  hintedFrame: number,
): Verdict {
  const lastFrame = known.segments.at(-1)?.frames.at(-1)?.header.frame ?? 0;
  const hit = segment.frames.find(({ start, end }) => at >= start && at < end);
  if (at < SEGMENT_HEADER_BYTES) {
    return { kind: 'refused' };
  }
  if (hit === undefined) {
    return openedUpTo(known, lastFrame);
  }
  const { frame } = hit.header;
  const later = segment.frames.filter(({ header }) => header.frame > frame);
  const isProved =
    frame <= segment.durableFrame ||
    frame <= hintedFrame ||
    later.some(({ header }) => header.durableFrame >= frame) ||
    frame <= known.markerFrame;
  return !segment.isLast || isProved ? { kind: 'refused' } : openedUpTo(known, frame - 1);
}

function openedUpTo(known: KnownLog, frame: number): Verdict {
  const version = known.versions.get(frame);
  if (version === undefined) throw new Error(`no version for frame ${frame}`);
  return { kind: 'opened', version };
}

function lastFrameOf(disk: SimDisk): number {
  return segmentsOf(disk).at(-1)?.frames.at(-1)?.header.frame ?? 0;
}

function segmentsOf(disk: SimDisk): readonly Segment[] {
  const paths = disk.paths().filter((path) => path.endsWith('.wal'));
  return paths.map((path) => {
    const bytes = disk.contents(path) ?? new Uint8Array();
    return { path, isLast: path === paths.at(-1), ...framesOf(path, bytes) };
  });
}

/** Returns all frames of an undamaged segment file. */
export function framesOf(
  path: string,
  bytes: Uint8Array,
): { readonly durableFrame: number; readonly frames: readonly PlacedFrame[] } {
  const decoded = decodeSegmentHeader(bytes);
  if (decoded.kind !== 'valid') throw new Error(`${path}: ${decoded.kind}`);
  const { owner, number, durableFrame } = decoded.header;
  const readSync = (position: number, length: number): Uint8Array =>
    bytes.slice(position, position + length);
  const reader = new SegmentReader({ readSync }, bytes.length, segmentSalt(owner, number));
  const frames: PlacedFrame[] = [];
  for (let start = SEGMENT_HEADER_BYTES; ;) {
    const found = reader.findFrame(start);
    if (found === undefined) return { durableFrame, frames };
    const end = start + found.bytes.length;
    frames.push({ header: found.header, start, end });
    start = end;
  }
}

/** Returns an undamaged segment with one more intact frame. `isMalformed` puts the frame's term out of range. */
export function appendFrame(
  segment: Uint8Array,
  payload: (Batch | SnapshotMarker) & { readonly isMalformed?: true },
): Uint8Array {
  const decoded = decodeSegmentHeader(segment);
  const last = framesOf('the segment', segment).frames.at(-1);
  if (decoded.kind !== 'valid' || last === undefined) throw new Error('the segment has no frame');
  const { crc, frame } = last.header;
  const salt = segmentSalt(decoded.header.owner, decoded.header.number);
  const place = { prevChain: crc, frame: frame + 1, durableFrame: frame, salt };
  const bytes =
    'base' in payload
      ? encodeMarkerFrame(payload, place).bytes
      : new Uint8Array(paddedLength(batchFrameLength(payload)));
  if ('entries' in payload) encodeBatchFrame(bytes, 0, place, payload);
  if (payload.isMalformed) bytes[FRAME_HEADER_BYTES] = 0xff;
  sealFrame(bytes, new DataView(bytes.buffer), { start: 0, end: bytes.length, salt });
  return Uint8Array.of(...segment.subarray(0, last.end), ...bytes);
}
