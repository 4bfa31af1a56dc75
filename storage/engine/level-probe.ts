/**
 * Lookups for surveys, off the main thread. LevelDB rewrites a table once 100 to 512 gets have passed it, but counts an
 * iterator only once for each MiB that it reads. So a probe seeks with an iterator. Clients keep using gets, which
 * cost far less CPU.
 *
 * A seek for a missing key goes on to the next live key, through any number of dead records. After a long such seek,
 * probes use gets for a while: where so much is dead, a compaction is due anyway.
 */
import type { Clock } from '../../base/clock.ts';

const longSeekMs = 100;
/** Long seeks take at most one part in this many of the time. */
const restFactor = 20;

type Pair = readonly [key: string, value: string];

/** Returns the values of those keys that exist. */
export type FindValues = (keys: readonly string[]) => Promise<ReadonlyMap<string, string>>;

type Deps = {
  /** Returns the first live record from `key` on. */
  readonly seek: (key: string) => Promise<Pair | undefined>;
  readonly fetch: (key: string) => Promise<string | undefined>;
  readonly clock: Pick<Clock, 'monotonic'>;
};

export function makeProbe({ seek, fetch, clock }: Deps): FindValues {
  let seeksFrom = -Infinity;
  return async (keys) => {
    const found = new Map<string, string>();
    let reached: string | undefined;
    for (const key of keys.toSorted()) {
      if (reached !== undefined && key <= reached) continue;
      const startedAt = clock.monotonic();
      if (startedAt < seeksFrom) {
        const value = await fetch(key);
        if (value !== undefined) found.set(key, value);
        continue;
      }
      const pair = await seek(key);
      const tookMs = clock.monotonic() - startedAt;
      if (pair?.[0] !== key && tookMs >= longSeekMs) seeksFrom = startedAt + restFactor * tookMs;
      if (pair === undefined) break;
      [reached] = pair;
      if (keys.includes(reached)) found.set(...pair);
    }
    return found;
  };
}
