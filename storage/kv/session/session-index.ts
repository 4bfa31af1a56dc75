/**
 * An in-memory index of sessions by last use and expiry, which point lookups cannot provide. It is rebuilt from the
 * records on open. Its contents and order depend only on the log.
 */
import type { DatabaseNumber, LogIndex, WallMs } from '../../../base/brand.ts';
import { invariant } from '../../../base/invariant.ts';
import { MapFork } from '../map-fork.ts';

/** `database` defaults to 0. */
export type Use = {
  readonly lastUseIndex: LogIndex;
  readonly expiresAt: number;
  readonly database?: DatabaseNumber;
  /** The bytes of its stored responses. */
  readonly bytes?: number;
};

export class SessionIndex {
  /** By id, least recently used first. */
  #uses = new Map<number, Use>();
  /** The ids of each database, in the same order. No set is empty. */
  readonly #byDatabase = new Map<number, Set<number>>();
  /** The sum of `Use.bytes` for each of those databases. */
  readonly #bytes = new Map<number, number>();
  #newestUse = 0;
  /** A lower bound on expiry times. Only `isDue` raises it. */
  #earliest = Infinity;

  /** See `Executor.fork`. */
  fork(): SessionIndex {
    const fork = new SessionIndex();
    fork.#uses = new MapFork(this.#uses);
    fork.#earliest = this.#earliest;
    return fork;
  }

  get size(): number {
    return this.#uses.size;
  }

  /** Records that the entry at `lastUseIndex` opened or used the session. */
  use(id: number, use: Use): void {
    invariant(use.lastUseIndex >= this.#newestUse, 'sessions must be used in log order');
    this.#newestUse = use.lastUseIndex;
    const { database = 0, bytes = 0 } = use;
    this.#bytes.set(database, this.bytesOf(database) + bytes - (this.#uses.get(id)?.bytes ?? 0));
    this.#uses.delete(id);
    this.#uses.set(id, use);
    const ids = this.#byDatabase.get(database);
    ids?.delete(id);
    if (ids === undefined) this.#byDatabase.set(database, new Set([id]));
    else ids.add(id);
    this.#earliest = Math.min(this.#earliest, use.expiresAt);
  }

  remove(id: number): void {
    const { database = 0, bytes = 0 } = this.#uses.get(id) ?? {};
    this.#bytes.set(database, this.bytesOf(database) - bytes);
    const ids = this.#byDatabase.get(database);
    ids?.delete(id);
    if (ids?.size === 0) {
      this.#byDatabase.delete(database);
      this.#bytes.delete(database);
    }
    this.#uses.delete(id);
  }

  idsOf(database: DatabaseNumber): ReadonlySet<number> {
    return this.#byDatabase.get(database) ?? new Set();
  }

  bytesOf(database: DatabaseNumber): number {
    return this.#bytes.get(database) ?? 0;
  }

  /** Returns the database's sessions that have responses: the largest first, and in a tie the least recently used. */
  largestOf(database: DatabaseNumber): readonly number[] {
    const bytesOf = (id: number): number => this.#uses.get(id)?.bytes ?? 0;
    return [...(this.#byDatabase.get(database) ?? [])]
      .filter((id) => bytesOf(id) > 0)
      .toSorted((a, b) => bytesOf(b) - bytesOf(a));
  }

  /** Returns the least recently used session. */
  oldest(): number | undefined {
    return this.#uses.keys().next().value;
  }

  /** Returns the least recently used session of the database that has the most; in a tie, of the lowest number. */
  oldestOfLargest(): number | undefined {
    let [largest, most] = [0, 0];
    for (const [database, { size }] of this.#byDatabase) {
      if (size > most || (size === most && database < largest)) [largest, most] = [database, size];
    }
    return this.#byDatabase.get(largest)?.values().next().value;
  }

  /** Returns true if a session has expired at log time `now`. Scans all sessions only once `#earliest` has passed. */
  isDue(now: WallMs): boolean {
    if (now < this.#earliest) return false;
    let earliest = Infinity;
    for (const { expiresAt } of this.#uses.values()) earliest = Math.min(earliest, expiresAt);
    this.#earliest = earliest;
    return now >= earliest;
  }

  /** Returns up to `countMax` sessions that have expired at log time `now`, least recently used first. */
  due(now: WallMs, countMax: number): readonly number[] {
    const ids: number[] = [];
    if (!this.isDue(now)) return ids;
    for (const [id, { expiresAt }] of this.#uses) {
      if (expiresAt > now) continue;
      ids.push(id);
      if (ids.length === countMax) break;
    }
    return ids;
  }
}
