/** What a limiter remembers, so that it can refuse a request after a read, without a commit. */
import { RecentCache } from '../../../base/recent-cache.ts';
import { readsTime } from '../../internal/markers.ts';
import type { Kv } from '../../kv.ts';

/** How long a reading of the cluster's clock is used. */
const offsetMsMax = 10_000;
const fullBytesMax = 4 * 2 ** 20;
const entryBytes = 128;

/** A fixed window that was full. `refusals` are the requests that only this process has counted. */
type Full = { readonly key: string; readonly bytes: number; expireAt: number; refusals: number };

export class LimitMemory {
  /** Set if refused requests may be taken back: a fixed window must then store each of them. */
  countsRefusals = false;
  readonly #full = new RecentCache<Full>(fullBytesMax);
  #reading: { readonly local: number; readonly cluster: number } | undefined;

  /** Returns a function that takes the cluster's time from a commit that begins now. */
  beginReading(kv: Kv): (cluster: number) => void {
    const local = kv[readsTime]();
    return (cluster) => void (this.#reading = { local, cluster });
  }

  /** Returns a time that the cluster's clock has not passed, if a recent commit has shown that clock. */
  estimateTime(kv: Kv): number | undefined {
    if (this.#reading === undefined) return undefined;
    const elapsedMs = kv[readsTime]() - this.#reading.local;
    return elapsedMs >= 0 && elapsedMs <= offsetMsMax
      ? this.#reading.cluster + Math.ceil(elapsedMs)
      : undefined;
  }

  findFull(id: string): Full | undefined {
    return this.countsRefusals ? undefined : this.#full.get(id);
  }

  noteFull(id: string, expireAt: number): Full {
    const known = this.#full.get(id);
    if (known?.expireAt === expireAt) return known;
    const full = { key: id, bytes: entryBytes + 2 * id.length, expireAt, refusals: 0 };
    this.#full.add(full);
    return full;
  }
}
