/** Replaces the pointers in a scan with their values, a bounded amount at a time. */
import type { Clock } from '../../../base/clock.ts';
import type { EngineIterator } from '../engine.ts';
import { isPointer } from './value-index.ts';

type Pair = readonly [key: string, value: string];

/** A page ends at this size, or after this time: reads that miss the page cache block the event loop. */
const pageBytesMax = 256 * 1024;
const turnMs = 2;

/** `read` replaces the pointer of a pair. */
export function resolvingIterator(
  stored: EngineIterator,
  { read, clock }: { readonly read: (pair: Pair) => Pair; readonly clock: Clock },
): EngineIterator {
  let pending: readonly Pair[] = [];
  return {
    next: async (countMax) => {
      if (pending.length > 0) await new Promise<void>((resolve) => clock.soon(resolve));
      else {
        const pairs = await stored.next(countMax);
        if (!pairs.some((pair) => isPointer(pair[1]))) return pairs;
        pending = pairs;
      }
      const page: Pair[] = [];
      const endsAt = clock.monotonic() + turnMs;
      let bytes = 0;
      for (const pair of pending) {
        const isLarge = isPointer(pair[1]);
        const resolved: Pair = isLarge ? read(pair) : pair;
        page.push(resolved);
        bytes += resolved[1].length;
        if (page.length >= countMax || bytes >= pageBytesMax) break;
        if (isLarge && clock.monotonic() >= endsAt) break;
      }
      pending = pending.slice(page.length);
      return page;
    },
    close: async () => await stored.close(),
  };
}
