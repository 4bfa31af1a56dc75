/** Looks at the database before a pass reads the source, so that a refusal changes nothing and costs the source no read. */
import { createHash } from 'node:crypto';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Rewrites } from '../import/import.ts';
import { describe, type Cut, type Entry, type Pages } from '../item.ts';
import { indexOf, type Account, type Tally } from './ledger.ts';

/** A part leaves room in one page for new entries. A cut takes about 200 bytes of memory. */
const part = { entriesMax: 950, bytesMax: 2 * 1024 * 1024 };
const namedMax = 5;

export const writtenDuringPass = 'others wrote keys during the last pass';

export type Survey = Tally & {
  readonly index: number;
  readonly isEmpty: boolean;
  readonly cuts: readonly Cut[];
  /** The entries that are newer than the last pass. */
  readonly newer: Examples;
};

/** Counts things, and names the first few. */
export class Examples {
  count = 0;
  readonly named: string[] = [];

  add(item: Parameters<typeof describe>[0]): void {
    if ((this.count += 1) <= namedMax) this.named.push(describe(item));
  }

  toString(): string {
    const rest = this.count - this.named.length;
    return this.named.join(', ') + (rest > 0 ? ` and ${rest} more` : '');
  }
}

export async function survey(entries: Pages<Entry>, account: Account | undefined): Promise<Survey> {
  const cuts: Cut[] = [];
  const newer = new Examples();
  const known = account?.index ?? 0;
  let [count, sum, index] = [0, 0n, 0];
  let [partCount, partBytes] = [0, 0];
  for await (const page of entries) {
    for (const entry of page) {
      const own = indexOf(entry);
      index = Math.max(index, own);
      if (own > known) newer.add(entry);
      if (entry.expireAtMs === undefined) {
        count += 1;
        sum += BigInt(own);
      }
      partCount += 1;
      partBytes += entry.key.length + entry.value.bytes.length;
      if (partCount < part.entriesMax && partBytes < part.bytesMax) continue;
      // A copy, because the key shares the memory of its page.
      cuts.push({ lastKey: Uint8Array.from(entry.key), count: partCount });
      [partCount, partBytes] = [0, 0];
    }
  }
  return { count, sum, index, isEmpty: index === 0, cuts, newer };
}

/** Finds the entries that are newer than the survey, and that none of the pass's `commits` wrote. */
export async function findWrittenMeanwhile(
  entries: Pages<Entry> | readonly never[],
  surveyedIndex: number,
  commits: ReadonlySet<number>,
): Promise<Examples> {
  const others = new Examples();
  for await (const page of entries)
    for (const entry of page)
      if (indexOf(entry) > surveyedIndex && !commits.has(indexOf(entry))) others.add(entry);
  return others;
}

/** Equal for rewrites with the same effect. */
export function flagsOf({ expiries, mappedPrefixes }: Rewrites): string {
  const flags = [
    ...expiries.map(({ prefix, ms }) => `${hexOf(prefix)}=${ms}`),
    ...mappedPrefixes.map((prefix) => `/${hexOf(prefix)}`),
  ];
  return createHash('sha256')
    .update([...new Set(flags)].toSorted().join())
    .digest('hex');
}

/** Returns undefined if the database has only what passes from this source have written. */
export function findProblem(
  found: Survey,
  now: Account,
  last: Account | undefined,
): string | undefined {
  if (last === undefined) {
    if (!found.isEmpty) return `no --sync of this prefix wrote ${String(found.newer)}`;
    return (now.messages ?? '0') === '0' ? undefined : 'the database has queued messages';
  }
  if (found.newer.count > 0) return `since the last pass, others wrote ${String(found.newer)}`;
  if (last.doubt !== undefined) return last.doubt;
  if (found.count < last.count)
    return `since the last pass, others deleted keys: ${last.count - found.count}`;
  if (found.count !== last.count || found.sum !== last.sum) return writtenDuringPass;
  if (last.messages !== undefined && (now.messages ?? last.messages) !== last.messages)
    return 'since the last pass, others enqueued or handled messages';
  if (found.isEmpty && (now.messages ?? '0') === '0') return undefined;
  if (last.source !== now.source) return `the last pass read another source: ${last.source}`;
  if (last.flags !== now.flags) return 'the last pass had other --expire or --map-versionstamps';
  return undefined;
}
