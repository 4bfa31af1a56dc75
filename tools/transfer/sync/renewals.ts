/**
 * Finds the entries that the source has written again since the last pass, as a program does to renew a login.
 *
 * The highest versionstamp that a pass saw would not do. KV Connect has no snapshots, so a write to a key that the pass
 * has already read can be older than an entry that the pass reads later. So a pass also remembers its newest entries.
 */
import { crc32 } from 'node:zlib';
import { hexOf } from '../../../base/byte-arrays.ts';
import { findRule, type ExpiryRule } from '../expiry-rules.ts';
import type { Entry, Pages } from '../item.ts';

/** `newest` has a checksum for each entry whose versionstamp is above `floor`. */
export type SeenStamps = { readonly floor: string; readonly newest: readonly number[] };

/** A renewal during a pass is missed only if the pass then reads this many later renewals. */
const newestMax = 500;

type Stamped = Pick<Entry, 'key' | 'versionstamp'>;

export class Renewals {
  readonly #last: { readonly floor: string; readonly newest: ReadonlySet<number> } | undefined;
  #floor = '';
  #newest: { readonly stamp: string; readonly checksum: number }[] = [];

  constructor(last: SeenStamps | undefined) {
    this.#last = last && { floor: last.floor, newest: new Set(last.newest) };
  }

  /** What the next pass needs. */
  get seen(): SeenStamps {
    this.#trim();
    return { floor: this.#floor, newest: this.#newest.map(({ checksum }) => checksum) };
  }

  /** Notes the entries to which a rule gives a lifetime. */
  async *watch(pages: Pages, rules: readonly ExpiryRule[]): Pages {
    for await (const page of pages) {
      for (const item of page) {
        if (item.kind !== 'entry' || item.expireAtMs !== undefined) continue;
        if (findRule(rules, item.key)?.ms === undefined) continue;
        const stamp = stampOf(item);
        if (stamp > this.#floor) this.#newest.push({ stamp, checksum: checksumOf(item) });
      }
      if (this.#newest.length > 2 * newestMax) this.#trim();
      yield page;
    }
  }

  isRenewed(entry: Stamped): boolean {
    const last = this.#last;
    return last !== undefined && stampOf(entry) > last.floor && !last.newest.has(checksumOf(entry));
  }

  #trim(): void {
    const stamps = this.#newest.map(({ stamp }) => stamp).toSorted();
    this.#floor = stamps.at(-newestMax - 1) ?? this.#floor;
    this.#newest = this.#newest.filter(({ stamp }) => stamp > this.#floor);
  }
}

function stampOf({ versionstamp }: Stamped): string {
  return versionstamp === undefined ? '' : hexOf(versionstamp);
}

function checksumOf(entry: Stamped): number {
  return crc32(entry.key, crc32(stampOf(entry)));
}
