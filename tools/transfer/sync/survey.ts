/** Looks at the database before a pass reads the source, so that a refusal changes nothing and costs the source no read. */
import { TransferError } from '../errors.ts';
import { describe, type Cut, type Entry, type Pages } from '../item.ts';
import { indexOf, type Account, type Tally } from './ledger.ts';
import { noMessages } from './messages.ts';

/** A part leaves room in one page for new entries. A cut takes about 200 bytes of memory. */
const part = { entriesMax: 950, bytesMax: 2 * 1024 * 1024 };
const namedMax = 5;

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

/** Throws `TransferError` unless the database has only what passes from this source have written. */
export function requireUntouched(found: Survey, now: Account, last: Account | undefined): void {
  const problem = findProblem(found, now, last);
  if (problem === undefined) return;
  throw new TransferError(
    'TARGET_CHANGED',
    `nothing was imported, because ${problem}`,
    'if the database is not in use, as after a rehearsal, add --discard-changes',
  );
}

function findProblem(found: Survey, now: Account, last: Account | undefined): string | undefined {
  if (last === undefined) {
    if (!found.isEmpty) return `no --sync of this prefix wrote ${String(found.newer)}`;
    return (now.messages ?? noMessages) === noMessages
      ? undefined
      : 'the database has queued messages';
  }
  if (found.newer.count > 0) return `since the last pass, others wrote ${String(found.newer)}`;
  if (found.count < last.count)
    return `since the last pass, others deleted keys: ${last.count - found.count}`;
  if (found.count !== last.count || found.sum !== last.sum)
    return 'others wrote keys during the last pass';
  if (last.messages !== undefined && (now.messages ?? last.messages) !== last.messages)
    return 'since the last pass, others enqueued or handled messages';
  if (found.isEmpty) return undefined;
  if (last.source !== now.source) return `the last pass read another source: ${last.source}`;
  if (last.mapping !== now.mapping) return 'the last pass had other --map-versionstamps';
  return undefined;
}
