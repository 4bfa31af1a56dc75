/**
 * A range tombstone hides the records in its range that are older than it, until they are reclaimed. It is stored in
 * key space `r` under its start:
 *
 *     versionstamp end next [writtenStart writtenEnd]      the keys in base64url
 */
import { CorruptionError } from '../../errors.ts';
import type { KeyText } from '../model/keyspace.ts';
import { tombstonesPrefix, userDataKey } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { recordVersionstamp } from '../model/record.ts';
import type { Span } from '../scan/range-scan.ts';
import { partitionPoint } from '../search.ts';

export type Tombstone = Span & {
  /** Of the commit that deleted the range, in hex. */
  readonly versionstamp: string;
  /** No hidden record is left below this key. */
  readonly next: KeyText;
  /** Covers every key set since the deletion, so a scan can skip the rest of the range. */
  readonly written: Span | undefined;
};

/** Sorted and disjoint. Never modified, so that views can share it. */
export type Tombstones = readonly Tombstone[];

/** Returns the position of the first tombstone that ends after `key`. */
export function positionFrom(tombstones: Tombstones, key: KeyText): number {
  return partitionPoint(tombstones, ({ end }) => end > key);
}

export function tombstoneAt(tombstones: Tombstones, key: KeyText): Tombstone | undefined {
  const tombstone = tombstones[positionFrom(tombstones, key)];
  return tombstone !== undefined && tombstone.start <= key ? tombstone : undefined;
}

export function isHidden(tombstones: Tombstones, key: KeyText, record: RecordText): boolean {
  if (tombstones.length === 0) return false;
  const tombstone = tombstoneAt(tombstones, key);
  return tombstone !== undefined && recordVersionstamp(record) < tombstone.versionstamp;
}

/** Returns the parts of `span` that may hold visible records, ascending. */
export function visibleParts(tombstones: Tombstones, span: Span): readonly Span[] {
  const parts: Span[] = [];
  const keep = (candidate: Span): void => {
    const part = intersection(candidate, span);
    if (part !== undefined) parts.push(part);
  };
  let { start } = span;
  for (let position = positionFrom(tombstones, start); ; position += 1) {
    const tombstone = tombstones[position];
    if (tombstone === undefined || tombstone.start >= span.end) break;
    keep({ start, end: tombstone.start });
    if (tombstone.written !== undefined) keep(tombstone.written);
    start = tombstone.end;
  }
  keep({ start, end: span.end });
  return parts;
}

export function intersection(left: Span, right: Span): Span | undefined {
  const start = left.start > right.start ? left.start : right.start;
  const end = left.end < right.end ? left.end : right.end;
  return start < end ? { start, end } : undefined;
}

export function contains({ start, end }: Span, key: KeyText): boolean {
  return start <= key && key < end;
}

export function tombstoneKey({ start }: Tombstone): KeyText {
  return tombstonesPrefix + start.slice(1);
}

export function encodeTombstone({ versionstamp, end, next, written }: Tombstone): RecordText {
  const keys = written === undefined ? [end, next] : [end, next, written.start, written.end];
  return [
    versionstamp,
    ...keys.map((key) => Buffer.from(key, 'latin1').toString('base64url')),
  ].join(' ');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeTombstone(key: KeyText, record: RecordText): Tombstone {
  const [versionstamp = '', ...keys] = record.split(' ');
  const [end, next, writtenStart, writtenEnd] = keys.map((text) =>
    Buffer.from(text, 'base64url').toString('latin1'),
  );
  if (
    !/^[\da-f]{20}(?:(?: [\w-]+){2}){1,2}$/.test(record) ||
    end === undefined ||
    next === undefined
  ) {
    throw new CorruptionError('a stored range tombstone is malformed');
  }
  const written =
    writtenStart === undefined || writtenEnd === undefined
      ? undefined
      : { start: writtenStart, end: writtenEnd };
  return {
    start: userDataKey(key.slice(tombstonesPrefix.length)),
    end,
    versionstamp,
    next,
    written,
  };
}
