/**
 * The change log's encoding: a sequence of whole commits. The separate commits of one entry are stored as one commit
 * whose changes have special kinds. docs/internals/formats.md has the grammar.
 *
 *     commit   from cluster version 7, `t` and the log time (8); index (8), number of changes (3), then the changes
 *     change   a write as in memtable/encoded-writes.ts, with more kinds
 *
 * Deleted ranges come first, each with its start in place of the key and its end in place of the record. A commit
 * with a time may have no changes: it only marks that time.
 *
 * Numbers are big-endian base 128, so everything but keys and raw values is ASCII, which is fast to decode.
 */
import type { LogIndex } from '../../../base/brand.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { CorruptionError } from '../../errors.ts';
import type { EncodedWrites } from '../memtable/encoded-writes.ts';
import {
  writeDigits,
  writeEndAt,
  writeHeaderLength,
  writeKinds,
} from '../memtable/encoded-writes.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isUserDataKey } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { Span } from '../scan/range-scan.ts';

/** The writes of one applied entry. */
export type LoggedCommit = {
  readonly index: LogIndex;
  readonly timeMs?: number | undefined;
  /** Its deletions are expirations. */
  readonly isExpiry: boolean;
  /** Each change is a separate commit. */
  readonly areSeparate?: boolean;
  /** May include internal keys, which are not logged. */
  readonly writes: EncodedWrites;
  readonly deletedRanges?: readonly Span[] | undefined;
};

/**
 * Receives one change to a user key; `record` is undefined for a deletion. `order` is the commit's 1-based position
 * within its entry, or 0 for the entry's last commit.
 */
export type OnChange = (
  key: KeyText,
  record: RecordText | undefined,
  isExpired: boolean,
  order: number,
) => void;

/** Receives the start of a commit. Returns undefined to skip its changes. */
export type OnCommit = (index: LogIndex, timeMs: number | undefined) => OnChange | undefined;

const { set: setKind, deleted: deletedKind } = writeKinds;
const expiredKind = 0x65;
const rangeKind = 0x72;
/** Kinds for separate commits. */
const separateSetKind = 0x53;
const separateDeleteKind = 0x44;

const noRanges: readonly Span[] = [];

/** No index begins with this digit. */
const timeKind = 0x74;
export const timeLength = 9;
export const commitHeaderLength = 11;
/** `writeDigits` takes 32 bits, so a number of 8 digits is written in halves. */
const half = 2 ** 28;

/** Returns the encoded length of the commit without a time, or 0 if it changed no user key. */
export function lengthOfCommit(
  { keys, bytes }: EncodedWrites,
  deletedRanges: readonly Span[] = noRanges,
): number {
  let length = 0;
  for (const range of deletedRanges)
    length += writeHeaderLength + range.start.length + range.end.length;
  let start = 0;
  for (const key of keys) {
    const end = writeEndAt(bytes, start);
    if (isUserDataKey(key)) length += end - start;
    start = end;
  }
  return length === 0 ? 0 : commitHeaderLength + length;
}

/** Encodes the commit into `text` at `offset`, which must have room for `lengthOfCommit` and the time. */
export function writeCommit(
  { index, timeMs, isExpiry, areSeparate = false, writes, deletedRanges = noRanges }: LoggedCommit,
  text: Buffer,
  offset: number,
): void {
  let start = offset;
  if (timeMs !== undefined) {
    text[start] = timeKind;
    writeDigits(text, start + 1, 4, Math.floor(timeMs / half));
    writeDigits(text, start + 5, 4, timeMs % half);
    start += timeLength;
  }
  const putKind = areSeparate ? separateSetKind : setKind;
  const removedKind = isExpiry ? expiredKind : areSeparate ? separateDeleteKind : deletedKind;
  const { keys, bytes } = writes;
  let end = start + commitHeaderLength;
  for (const range of deletedRanges) end = writeRange(range, text, end);
  const writesStart = end;
  // Copy each run of adjacent user writes in one call.
  let runStart = 0;
  let runEnd = 0;
  for (const key of keys) {
    const next = writeEndAt(bytes, runEnd);
    if (!isUserDataKey(key)) {
      if (runEnd > runStart) end += bytes.copy(text, end, runStart, runEnd);
      runStart = next;
    }
    runEnd = next;
  }
  if (runEnd > runStart) end += bytes.copy(text, end, runStart, runEnd);
  let count = deletedRanges.length;
  for (let at = writesStart; at < end; at = writeEndAt(text, at)) {
    text[at] = text[at] === deletedKind ? removedKind : putKind;
    count += 1;
  }
  invariant(count < 2 ** 21, () => `a commit has too many changes: ${count}`);
  writeDigits(text, start, 4, Math.floor(index / half));
  writeDigits(text, start + 4, 4, index % half);
  writeDigits(text, start + 8, 3, count);
}

/** Returns the end offset. */
function writeRange({ start, end }: Span, text: Buffer, at: number): number {
  text[at] = rangeKind;
  writeDigits(text, at + 1, 3, start.length);
  writeDigits(text, at + 4, 4, end.length);
  return at + writeHeaderLength + text.write(start + end, at + writeHeaderLength, 'latin1');
}

/**
 * Calls `enter` for each commit in `text`. If it returns a callback, `onRange` receives the commit's deleted ranges and
 * the callback its changes, in order.
 * Throws `CorruptionError` on malformed input.
 */
export function walkCommits(text: string, enter: OnCommit, onRange?: (range: Span) => void): void {
  let at = 0;
  const number = (digits: number): number => {
    let value = 0;
    for (const end = at + digits; at < end; at += 1) {
      const code = text.charCodeAt(at);
      // Also rejects the NaN read past the end.
      if (!(code < 0x80)) throw malformed();
      value = value * 128 + code;
    }
    return value;
  };
  while (at < text.length) {
    let timeMs: number | undefined;
    if (text.charCodeAt(at) === timeKind) {
      at += 1;
      timeMs = number(8);
    }
    const index = number(8);
    const count = number(3);
    if ((count === 0 && timeMs === undefined) || !Number.isSafeInteger(index)) throw malformed();
    const onChange = enter(asLogIndex(index), timeMs);
    for (let change = 0; change < count; change += 1) {
      const kind = number(1);
      const keyLength = number(3);
      const recordLength = number(4);
      const keyEnd = at + keyLength;
      const end = keyEnd + recordLength;
      const isSeparate = kind === separateSetKind || kind === separateDeleteKind;
      const isSet = kind === setKind || kind === separateSetKind;
      const isKnown =
        isSet || isSeparate || kind === deletedKind || kind === expiredKind || kind === rangeKind;
      if (end > text.length || !isKnown) throw malformed();
      if (kind === rangeKind) {
        if (onChange !== undefined)
          onRange?.({ start: text.slice(at, keyEnd), end: text.slice(keyEnd, end) });
        at = end;
        continue;
      }
      onChange?.(
        text.slice(at, keyEnd),
        isSet ? text.slice(keyEnd, end) : undefined,
        kind === expiredKind,
        isSeparate && change < count - 1 ? change + 1 : 0,
      );
      at = end;
    }
  }
}

function malformed(): CorruptionError {
  return new CorruptionError('a chunk of the change log is malformed');
}
