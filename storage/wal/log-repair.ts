/**
 * Replaces a damaged log with an intact log that has the same term, vote and last entry, before the node takes part in
 * Raft again. Lost entries that the state includes are cut off (W-18), and the others come from peers (W-19).
 */
import { asLogIndex } from '../../base/brand.ts';
import { isUpToDate } from '../../raft/index.ts';
import type { Entry, EntryId } from '../../raft/index.ts';
import type { Disk, DiskFile } from '../disk/disk.ts';
import type { DamagedLog } from './damaged-log.ts';
import { entryChecksum } from './entry-checksum.ts';
import { batchFrameLength, encodeBatchFrame, paddedLength } from './frame.ts';
import type { FramePlace } from './frame.ts';
import type { LogOutline, LogPart, LogStart } from './outline.ts';
import { createTemporary, publish } from './preparation.ts';
import {
  encodeSegmentHeader,
  SEGMENT_HEADER_BYTES,
  segmentName,
  segmentSalt,
} from './segment-header.ts';
import type { LogOwner } from './segment-header.ts';
import { encodeMarkerFrame } from './snapshot-marker.ts';

const FRAME_BYTES = 1024 * 1024;

type Options = {
  readonly directory: string;
  readonly owner: LogOwner;
  readonly incarnation: number;
  /** The last entry that is durable in the state. */
  readonly checkpoint: EntryId;
  /** How much of the entries that the state includes is copied, for peers and a backup that lag. */
  readonly keptBytesMax: number;
};

type Deps = {
  readonly disk: Disk;
  /** Asks the peers for the entries from `index` on until `choose` has a result, or rejects. */
  readonly ask: <Result>(
    index: number,
    choose: (parts: readonly LogPart[]) => Result | undefined,
  ) => Promise<Result>;
};

type Remedy =
  | { readonly kind: 'copy'; readonly entries: readonly Entry[] }
  | { readonly kind: 'truncate' }
  | { readonly kind: 'skip'; readonly start: LogStart };

/** Returns false if the outline does not reach back to the checkpoint. The segments change only on success. */
export async function repairLog(log: DamagedLog, options: Options, deps: Deps): Promise<boolean> {
  const { directory } = options;
  const { disk } = deps;
  let start = findCut(log, options);
  if (start === undefined) return false;
  await disk.remove(`${directory}/spare.tmp`);
  // Each further attempt starts later in the log.
  while (start !== undefined) {
    const file = await createTemporary(disk, directory, 'repair');
    try {
      start = await writeSegment(log, { ...options, file, start }, deps);
    } finally {
      await file.close();
    }
  }
  await log.close();
  for (const { file } of log.segments) await disk.remove(file.path);
  await disk.syncDirectory(directory);
  return true;
}

/** Returns the start of the new log: after the last lost entry that the state includes. */
function findCut(log: DamagedLog, { checkpoint, keptBytesMax }: Options): LogStart | undefined {
  const { outline } = log;
  // A crash may have come between the install of a snapshot and the rebase of the log.
  const included = holds(outline, checkpoint)
    ? checkpoint.index
    : Math.min(checkpoint.index, outline.hardState.commitIndex);
  let index = Math.max(included, outline.base.index);
  for (let bytes = 0; outline.canStartAt(index - 1); index -= 1) {
    bytes += log.sizeOf(index) ?? Infinity;
    if (bytes > keptBytesMax) break;
  }
  return outline.findStart(index);
}

/** Publishes the whole log as one segment, or returns a later start if the peers have compacted a lost entry. */
async function writeSegment(
  log: DamagedLog,
  options: Options & { readonly file: DiskFile; readonly start: LogStart },
  { disk, ask }: Deps,
): Promise<LogStart | undefined> {
  const { directory, owner, incarnation, file, start } = options;
  const { outline } = log;
  const { base } = start;
  const number = (log.segments.at(-1)?.number ?? 0) + 1;
  const [firstIndex, firstFrame] = [base.index + 1, log.lastFrame + 1];
  const salt = segmentSalt(owner, number);
  let place: FramePlace = { prevChain: 0, frame: firstFrame, durableFrame: log.lastFrame };
  let position = SEGMENT_HEADER_BYTES;
  const add = async (frame: {
    readonly bytes: Uint8Array;
    readonly crc: number;
  }): Promise<void> => {
    await file.write(frame.bytes, position);
    position += frame.bytes.length;
    place = { prevChain: frame.crc, frame: place.frame + 1, durableFrame: place.frame };
  };

  const own = outline.hardState;
  const vote = own.term < base.term ? { term: base.term, votedFor: undefined } : own;
  const hardState = { ...vote, commitIndex: asLogIndex(Math.max(own.commitIndex, base.index)) };
  // The marker makes the old segments obsolete, even if a crash keeps them (P-9).
  await add(encodeMarkerFrame({ ...start, hardState, isRebase: true }, { ...place, salt }));
  // As for a snapshot, a log that differs at the new base is dropped (S-8).
  const lastIndex = holds(outline, base) ? outline.lastIndex : base.index;
  for (let index = firstIndex; index <= lastIndex;) {
    let entries = log.entriesFrom(index, FRAME_BYTES);
    if (entries.length === 0) {
      const remedy = await ask(index, findRemedy.bind(undefined, outline, index));
      if (remedy.kind === 'skip') return remedy.start;
      if (remedy.kind === 'truncate') break;
      ({ entries } = remedy);
    }
    const bytes = new Uint8Array(paddedLength(batchFrameLength({ entries })));
    await add({ bytes, crc: encodeBatchFrame(bytes, 0, { ...place, salt }, { entries }) });
    index += entries.length;
  }

  const { durableFrame } = place;
  const header = { owner, number, firstIndex, firstFrame, durableFrame, prevChain: 0, incarnation };
  await file.write(encodeSegmentHeader(header), 0);
  await file.sync();
  await (await publish(disk, file, { directory, name: segmentName(number, firstIndex) })).close();
  return undefined;
}

/** Decides what the peers' responses prove about the lost entry at `index`. That they lack it proves nothing. */
function findRemedy(
  outline: LogOutline,
  index: number,
  parts: readonly LogPart[],
): Remedy | undefined {
  // The same index and term are the same entry (I-3).
  const isCopy = (entry: Entry, at: number): boolean =>
    entry.index === index + at && holds(outline, entry) && entryChecksum(entry) === entry.crc;
  for (const { entries } of parts) {
    const end = entries.findIndex((entry, at) => !isCopy(entry, at));
    const copies = end < 0 ? entries : entries.slice(0, end);
    if (copies.length > 0) return { kind: 'copy', entries: copies };
  }
  const lost = outline.findId(index);
  const isUncommitted = lost !== undefined && index > outline.hardState.commitIndex;
  if (isUncommitted && parts.some((part) => rulesOut(part, lost))) return { kind: 'truncate' };
  // The node will need a snapshot and cannot lead (S-12). If the peer's log were older, the node would not vote for
  // the peer either, and the two could elect no leader to send that snapshot.
  const start = parts.find(
    (part) => (part.start?.base.index ?? 0) >= index && isUpToDate(part.last, outline.last),
  )?.start;
  return start && { kind: 'skip', start };
}

/** True if `lost` can never be committed: another entry is committed there, or one of a later term before it (K-6). */
function rulesOut({ committed, entries: [other] }: LogPart, lost: EntryId): boolean {
  if (committed.index < lost.index) return committed.term > lost.term;
  return other?.index === lost.index && other.term !== lost.term;
}

function holds(outline: LogOutline, { index, term }: EntryId): boolean {
  return outline.findId(index)?.term === term;
}
