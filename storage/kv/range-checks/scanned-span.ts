/** Where a list of a range of encoded keys finds its entries: in the range itself, or through an index. */
import type { Executor } from '../executor.ts';
import { indexOfSpan } from '../indexes/index-reads.ts';
import type { StoredIndex } from '../indexes/index-record.ts';
import { pointerKeyOfName } from '../indexes/pointers.ts';
import type { CheckedRange } from '../model/command.ts';
import { textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { intersection } from '../ranges/tombstone.ts';
import type { Span } from '../read/range-scan.ts';
import { pointersOf, type PossibleWrite } from './possible-writes.ts';

export type ScannedSpan = {
  /** The range as storage keys. */
  readonly named: Span;
  readonly index: StoredIndex | undefined;
  /** The records that a list scans: pointers in an index, and otherwise entries. */
  readonly scanned: Span;
};

export function scannedSpanOf(
  slot: number,
  range: Pick<CheckedRange, 'start' | 'end'>,
  { indexes }: Pick<Executor, 'indexes'>,
): ScannedSpan {
  const prefix = userDataPrefix(slot);
  const [start, end] = [prefix + textOfBytes(range.start), prefix + textOfBytes(range.end)];
  const named = { start, end };
  const index = indexOfSpan(indexes.set, named);
  if (index === undefined) return { named, index, scanned: named };
  const scanned = { start: pointerKeyOfName(index, start), end: pointerKeyOfName(index, end) };
  return { named, index, scanned };
}

export function mayStoreIn({ index, scanned }: ScannedSpan, write: PossibleWrite): boolean {
  if (write.stores === 'nothing') return false;
  const added = index === undefined ? [write] : pointersOf(write, index);
  return added.some((span) => intersection(span, scanned) !== undefined);
}
