/**
 * What the change log keeps of commits, as text: one commit after the other, whole. docs/formats.md has the grammar.
 * The separate commits of one entry are kept as one, whose changes say so.
 *
 *     commit   index (8), number of changes (3), then the changes
 *     change   kind (1), length of the key (3), length of the record (4), storage key, record
 *
 * Numbers are digits to the base 128, the highest first, each one character: so a piece of the log is ASCII but for the keys, and
 * costs the engine no more than a record of that length (see `record.ts`).
 */
import type { LogIndex } from '../../base/brand.ts';
import { asLogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import { CorruptionError } from '../errors.ts';
import type { KeyText } from './keyspace.ts';
import { isUserDataKey } from './keyspace.ts';
import type { RecordText } from './record.ts';
import type { Writes } from './effects.ts';

/** What one applied entry did. */
export type LoggedCommit = {
  readonly index: LogIndex;
  /** What it removed was removed because its time had come. */
  readonly isExpiry: boolean;
  /** Each change is a commit of its own. */
  readonly areSeparate?: boolean;
  /** Also those that are no business of users. */
  readonly writes: Writes;
};

/** Called for each change; `key` is a storage key of a user's entry, `record` undefined if it was removed.
 * `order` is 0 for a change of the last commit of its entry, and else the place of its commit there, from 1. */
export type OnChange = (
  key: KeyText,
  record: RecordText | undefined,
  isExpired: boolean,
  order: number,
) => void;

const setKind = 0x73;
const deletedKind = 0x64;
const expiredKind = 0x65;
/** Of separate commits. */
const setAloneKind = 0x53;
const deletedAloneKind = 0x44;

const commitHeadLength = 11;
const changeHeadLength = 8;
const halfOfIndex = 2 ** 28;

/** Characters of the commit as text; 0 if it did nothing that is the business of users. */
export function lengthOfCommit(writes: Writes): number {
  let length = 0;
  for (const [key, record] of writes) {
    if (isUserDataKey(key)) length += changeHeadLength + key.length + (record?.length ?? 0);
  }
  return length === 0 ? 0 : commitHeadLength + length;
}

/** Writes the commit into `text` from `start` on, where there is room for `lengthOfCommit`, as latin1. */
export function writeCommit(
  { index, isExpiry, areSeparate = false, writes }: LoggedCommit,
  text: Buffer,
  start: number,
): void {
  const putKind = areSeparate ? setAloneKind : setKind;
  const removedKind = isExpiry ? expiredKind : areSeparate ? deletedAloneKind : deletedKind;
  let at = start + commitHeadLength;
  let count = 0;
  for (const [key, record] of writes) {
    if (!isUserDataKey(key)) continue;
    const length = record === undefined ? 0 : record.length;
    invariant(key.length < 2 ** 21 && length < 2 ** 28, 'an entry is too long for the change log');
    text[at] = record === undefined ? removedKind : putKind;
    writeNumber(text, at + 1, 3, key.length);
    writeNumber(text, at + 4, 4, length);
    at += changeHeadLength;
    at += text.write(key, at, 'latin1');
    if (record !== undefined) at += text.write(record, at, 'latin1');
    count += 1;
  }
  invariant(count < 2 ** 21, () => `a commit with ${count} changes`);
  writeNumber(text, start, 4, Math.floor(index / halfOfIndex));
  writeNumber(text, start + 4, 4, index % halfOfIndex);
  writeNumber(text, start + 8, 3, count);
}

/** Below 128 to the power of `digits`, which are at most 4. */
function writeNumber(text: Buffer, at: number, digits: number, value: number): void {
  for (let digit = digits - 1, rest = value; digit >= 0; digit -= 1, rest >>>= 7) {
    text[at + digit] = rest & 0x7f;
  }
}

/**
 * Walks the commits of `text`. `enter` is told of each and says whether it wants its changes; they come in the order in which
 * they were made. Throws `CorruptionError` for what `writeCommit` has not made.
 */
export function walkCommits(text: string, enter: (index: LogIndex) => OnChange | undefined): void {
  let at = 0;
  const number = (digits: number): number => {
    let value = 0;
    for (const end = at + digits; at < end; at += 1) {
      const code = text.charCodeAt(at);
      // Also true behind the end, where there is no number.
      if (!(code < 0x80)) throw malformed();
      value = value * 128 + code;
    }
    return value;
  };
  while (at < text.length) {
    const index = number(8);
    const count = number(3);
    if (count === 0 || !Number.isSafeInteger(index)) throw malformed();
    const onChange = enter(asLogIndex(index));
    for (let change = 0; change < count; change += 1) {
      const kind = number(1);
      const keyLength = number(3);
      const recordLength = number(4);
      const keyEnd = at + keyLength;
      const end = keyEnd + recordLength;
      const isAlone = kind === setAloneKind || kind === deletedAloneKind;
      const isSet = kind === setKind || kind === setAloneKind;
      if (
        end > text.length ||
        !(isSet || isAlone || kind === deletedKind || kind === expiredKind)
      ) {
        throw malformed();
      }
      onChange?.(
        text.slice(at, keyEnd),
        isSet ? text.slice(keyEnd, end) : undefined,
        kind === expiredKind,
        isAlone && change < count - 1 ? change + 1 : 0,
      );
      at = end;
    }
  }
}

function malformed(): CorruptionError {
  return new CorruptionError('a piece of the change log is malformed');
}
