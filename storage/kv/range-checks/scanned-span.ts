/** Where a list of a range of encoded keys finds its entries: in the range itself, or through an index. */
import type { Slot } from '../../../base/brand.ts';
import type { Executor } from '../executor.ts';
import { resolveSpan, type ScannedSpan } from '../indexes/index-reads.ts';
import type { CheckedRange } from '../model/command.ts';
import { textOfBytes, userDataPrefix } from '../model/keyspace.ts';
import { intersection } from '../ranges/tombstone.ts';
import { pointersOf, type PossibleWrite } from './possible-writes.ts';

export function scannedSpanOf(
  slot: Slot,
  range: Pick<CheckedRange, 'start' | 'end'>,
  { indexes }: Pick<Executor, 'indexes'>,
): ScannedSpan {
  const prefix = userDataPrefix(slot);
  const [start, end] = [prefix + textOfBytes(range.start), prefix + textOfBytes(range.end)];
  return resolveSpan({ start, end }, indexes.set);
}

export function mayStoreIn({ index, scanned }: ScannedSpan, write: PossibleWrite): boolean {
  if (write.stores === 'nothing') return false;
  const added = index === undefined ? [write] : pointersOf(write, index);
  return added.some((span) => intersection(span, scanned) !== undefined);
}
