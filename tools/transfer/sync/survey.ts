/** Looks at the database before a pass reads the source, so that a refusal changes nothing and costs the source no read. */
import { createHash } from 'node:crypto';
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Clock } from '../../../base/clock.ts';
import { isBlobPart } from '../blobs.ts';
import type { Rewrites } from '../import/import.ts';
import { describe, type Cut, type Entry, type Pages } from '../item.ts';
import type { Account } from './account.ts';
import { indexOf } from './ledger.ts';
import { compareTallies, Counter, emptyTally, type Tally } from './tally.ts';

/** A part leaves room in one page for new entries. A cut takes about 200 bytes of memory. */
const part = { entriesMax: 950, bytesMax: 2 * 1024 * 1024 };
const namedMax = 5;

type SurveyOptions = {
  readonly last: Tally | undefined;
  readonly isKnown: (index: number) => boolean;
  readonly clock: Clock;
};

export type Survey = {
  readonly tally: Tally;
  /** A blob counts as one entry. */
  readonly count: number;
  /** Of the newest entry, or 0 without entries. */
  readonly index: number;
  readonly cuts: readonly Cut[];
  /** The entries that no pass has seen or written. */
  readonly newer: Examples;
  /** What others have done to the entries of the last tally, if anything. */
  readonly changes: string | undefined;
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

/** `isKnown` tells whether a pass has seen or written an entry of that log index. */
export async function survey(
  entries: Pages<Entry>,
  { last, isKnown, clock }: SurveyOptions,
): Promise<Survey> {
  const cuts: Cut[] = [];
  const newer = new Examples();
  const counter = new Counter(emptyTally(clock.wall()));
  const inLastGroups = new Counter(emptyTally(last?.expiring?.sinceMs ?? 0));
  let [count, index] = [0, 0];
  let [partCount, partBytes] = [0, 0];
  for await (const page of entries) {
    for (const entry of page) {
      const own = indexOf(entry);
      index = Math.max(index, own);
      if (!isKnown(own)) newer.add(entry);
      if (!isBlobPart(entry.key)) count += 1;
      counter.add(own, entry.expireAtMs);
      inLastGroups.add(own, entry.expireAtMs);
      partCount += 1;
      partBytes += entry.key.length + entry.value.bytes.length;
      if (partCount < part.entriesMax && partBytes < part.bytesMax) continue;
      // A copy, because the key shares the memory of its page.
      cuts.push({ lastKey: Uint8Array.from(entry.key), count: partCount });
      [partCount, partBytes] = [0, 0];
    }
  }
  const { deleted, isDifferent } = compareTallies(
    last ?? emptyTally(0),
    inLastGroups.tally,
    clock.wall(),
  );
  const changes =
    newer.count > 0
      ? `others wrote ${String(newer)}`
      : deleted > 0
        ? `others deleted keys: ${deleted}`
        : isDifferent
          ? 'others wrote keys'
          : undefined;
  return { tally: counter.tally, count, index, cuts, newer, changes };
}

/** Equal for rewrites with the same effect. */
export function flagsOf({ expiries, mappedPrefixes }: Rewrites): string {
  const flags = [
    ...expiries.map(({ prefix, ms, field }) => `${hexOf(prefix)}=${ms ?? JSON.stringify(field)}`),
    ...mappedPrefixes.map((prefix) => `/${hexOf(prefix)}`),
  ];
  return createHash('sha256')
    .update([...new Set(flags)].toSorted().join())
    .digest('hex');
}

/** Returns undefined if the database has only what passes from this source have written. */
export function findProblem(
  found: Survey,
  now: Pick<Account, 'source' | 'flags' | 'messages'> & { readonly changesQueues: boolean },
  last: Account | undefined,
): string | undefined {
  const [hasEntries, hasMessages] = [found.index > 0, (now.messages ?? '0') !== '0'];
  if (last === undefined) {
    if (hasEntries) return `no --sync of this prefix wrote ${String(found.newer)}`;
    return hasMessages && now.changesQueues ? 'the database has queued messages' : undefined;
  }
  if (last.doubt !== undefined && found.newer.count === 0) return last.doubt;
  if (found.changes !== undefined) return `since the last pass, ${found.changes}`;
  if (last.messages !== undefined && (now.messages ?? last.messages) !== last.messages)
    return 'since the last pass, others enqueued or handled messages';
  if (!hasEntries && !hasMessages) return undefined;
  if (last.source !== now.source) return `the last pass read another source: ${last.source}`;
  // Release 0.6.0 remembered no settings, so a forgotten flag would remove the expiries.
  if (last.settings === undefined && last.flags !== now.flags)
    return 'the last pass had other --expire or --map-versionstamps';
  return undefined;
}
