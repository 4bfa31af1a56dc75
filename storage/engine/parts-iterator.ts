/**
 * Scans several parts of a range in one pass. LevelDB knows no upper bound, so an iterator for each part would pass all
 * deletion markers up to the next live key, again and again.
 */
import { ViewEndedError } from '../errors.ts';
import type { EngineIterator, EngineRange } from './engine.ts';

/** Reading this many records between two parts costs about as much as a new iterator. */
const skippedMax = 64;

/** `open` gets ranges without parts. */
export function partsIterator(
  { start, end, reverse, parts = [] }: EngineRange,
  open: (range: EngineRange) => EngineIterator,
): EngineIterator {
  /** The next part is the last. */
  const rest = reverse ? [...parts] : parts.toReversed();
  let iterator = open({ start, end, reverse });
  let skippedCount = 0;
  let isOpen = true;
  let ahead: readonly (readonly [string, string])[] = [];
  const isInPart = (key: string): boolean => {
    for (let part = rest.at(-1); part !== undefined; part = rest.at(-1)) {
      if (reverse ? key >= part.start : key < part.end) {
        const isIn = key >= part.start && key < part.end;
        skippedCount = isIn ? 0 : skippedCount + 1;
        return isIn;
      }
      rest.pop();
      skippedCount = 1;
    }
    return false;
  };
  return {
    next: async (countMax) => {
      for (let part = rest.at(-1); part !== undefined && ahead.length === 0; part = rest.at(-1)) {
        if (skippedCount >= skippedMax) {
          await iterator.close();
          if (!isOpen) throw new ViewEndedError('the scan was closed while it was read');
          iterator = open(
            reverse ? { start, end: part.end, reverse } : { start: part.start, end, reverse },
          );
          skippedCount = 0;
        }
        const pairs = await iterator.next(Math.max(countMax, skippedCount > 0 ? skippedMax : 0));
        if (pairs.length === 0) break;
        ahead = pairs.filter(([key]) => isInPart(key));
      }
      const page = ahead.slice(0, countMax);
      ahead = ahead.slice(countMax);
      return page;
    },
    close: async () => {
      isOpen = false;
      await iterator.close();
    },
  };
}
