/** Replaces the pointers in a scan with their values, a bounded amount at a time. */
import type { Clock } from '../../../base/clock.ts';
import { nextTurn } from '../../../base/waits.ts';
import { fetchesAtOnceMax, type EngineIterator } from '../engine.ts';
import { isPointer, placeOf } from './value-index.ts';

type Pair = readonly [key: string, value: string];

type Deps = {
  /** These two replace the pointer of a pair. */
  readonly read: (pair: Pair) => Pair;
  readonly fetch: (pair: Pair) => Promise<Pair>;
  readonly mayBlock: () => boolean;
  readonly clock: Clock;
};

/** A page ends at this size, or after blocking the event loop for this time. */
const pageBytesMax = 256 * 1024;
const turnMs = 2;

export function resolvingIterator(stored: EngineIterator, deps: Deps): EngineIterator {
  let pending: readonly Pair[] = [];
  return {
    next: async (countMax) => {
      if (pending.length > 0) await nextTurn(deps.clock);
      else {
        const pairs = await stored.next(countMax);
        if (!pairs.some((pair) => isPointer(pair[1]))) return pairs;
        pending = pairs;
      }
      const wanted = pending.slice(0, countMax);
      const page = deps.mayBlock() ? readPage(wanted, deps) : await fetchPage(wanted, deps);
      pending = pending.slice(page.length);
      return page;
    },
    close: async () => await stored.close(),
  };
}

function readPage(pairs: readonly Pair[], { read, mayBlock, clock }: Deps): readonly Pair[] {
  const page: Pair[] = [];
  const endsAt = clock.monotonic() + turnMs;
  let bytes = 0;
  for (const pair of pairs) {
    const isLarge = isPointer(pair[1]);
    const resolved: Pair = isLarge ? read(pair) : pair;
    page.push(resolved);
    bytes += resolved[1].length;
    if (bytes >= pageBytesMax) break;
    if (isLarge && (clock.monotonic() >= endsAt || !mayBlock())) break;
  }
  return page;
}

async function fetchPage(pairs: readonly Pair[], { fetch }: Deps): Promise<readonly Pair[]> {
  const page: Promise<Pair>[] = [];
  let [bytes, fetchCount] = [0, 0];
  for (const pair of pairs) {
    const isLarge = isPointer(pair[1]);
    page.push(isLarge ? fetch(pair) : Promise.resolve(pair));
    bytes += isLarge ? (placeOf(pair[1])?.length ?? 0) : pair[1].length;
    if (isLarge) fetchCount += 1;
    if (bytes >= pageBytesMax || fetchCount >= fetchesAtOnceMax) break;
  }
  return await Promise.all(page);
}
