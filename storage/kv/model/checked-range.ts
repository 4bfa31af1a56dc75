/** A range check names its entries by their number and digest, so that they stay out of the log. */
import { createHash } from 'node:crypto';
import { formatVersionstamp, IndexNotReadyError } from '../../../api/model/index.ts';
import { compareBytes, concatBytes } from '../../../base/byte-arrays.ts';
import type { CheckedRange, Command, CommandCheck } from './command.ts';
import { textOfBytes } from './keyspace.ts';
import { recordExpiresAt, recordVersionstamp } from './record.ts';
import type { RangeScan } from '../scan/range-scan.ts';
import type { ReadView } from '../read/reader.ts';

/** Limits on one read of a scan. */
const pageEntriesMax = 500;
const pageBytesMax = 256 * 1024;

/** A range that has the expected entries. */
export type MatchedRange = {
  /** The encoded keys under which the entries are stored. */
  readonly primaryKeys: readonly string[];
  /** The earliest expiry, or the largest safe integer. */
  readonly expiresAt: number;
};

/** Returns a check without a verdict. The entries are in ascending order. */
export function rangeCheckOf(
  { start, end }: Pick<CheckedRange, 'start' | 'end'>,
  entries: readonly { readonly key: Uint8Array; readonly versionstamp: Uint8Array }[],
): Required<CommandCheck> {
  const texts = entries.map(({ key, versionstamp }) =>
    textOfEntry(textOfBytes(key), formatVersionstamp(versionstamp)),
  );
  const digest = createHash('sha256').update(texts.join(''), 'latin1').digest();
  const range = { start, end, count: entries.length, digest, passesUntil: 0 };
  return { key: new Uint8Array(), versionstamp: undefined, range };
}

export function countCheckOf(
  { start, end }: Pick<CheckedRange, 'start' | 'end'>,
  { count, atLeast }: { readonly count: number; readonly atLeast: boolean },
): Required<CommandCheck> {
  const range = { start, end, count, digest: new Uint8Array(), atLeast, passesUntil: 0 };
  return { key: new Uint8Array(), versionstamp: undefined, range };
}

/** `keys` are those of the commit's mutations. */
export function untouchedCheckOf(
  keys: readonly Uint8Array[],
  untouchedSince: Uint8Array,
): Required<CommandCheck> {
  const sorted = keys.toSorted(compareBytes);
  const none = new Uint8Array();
  const [start, end] = [sorted[0] ?? none, concatBytes([sorted.at(-1) ?? none, Uint8Array.of(0)])];
  const range = { start, end, count: 0, digest: none, untouchedSince, passesUntil: 0 };
  return { key: none, versionstamp: undefined, range };
}

export function isCountCheck({ digest }: CheckedRange): boolean {
  return digest.length === 0;
}

/** Stored request digests depend on this form, so it must never change. */
function textOfEntry(key: string, versionstamp: string): string {
  return `${key.length}:${key}${versionstamp}`;
}

export function hasRangeChecks(command: Command): boolean {
  return command.kind === 'atomic' && command.checks.some(({ range }) => range !== undefined);
}

export function bytesOfCheck({ key, range }: CommandCheck): number {
  return range === undefined ? key.length : range.start.length + range.end.length;
}

/**
 * Returns undefined unless a list would return the expected entries. Reads at most one entry more than those. Throws
 * `ViewEndedError`.
 */
export async function matchRange(
  view: ReadView,
  database: number,
  range: CheckedRange,
): Promise<MatchedRange | undefined> {
  const { start, end } = range;
  let scan: RangeScan | undefined;
  try {
    scan = view.scan({ database, start, end, reverse: false, headsOnly: true });
    return await matchScan(scan, range);
  } catch (error) {
    if (error instanceof IndexNotReadyError) return undefined;
    throw error;
  } finally {
    await scan?.close();
  }
}

async function matchScan(scan: RangeScan, range: CheckedRange): Promise<MatchedRange | undefined> {
  const { count, digest, atLeast = false } = range;
  const hash = isCountCheck(range) ? undefined : createHash('sha256');
  const primaryKeys: string[] = [];
  let expiresAt = Number.MAX_SAFE_INTEGER;
  for (const wanted = atLeast ? count : count + 1; primaryKeys.length < wanted;) {
    const countMax = Math.min(wanted - primaryKeys.length, pageEntriesMax);
    const entries = await scan.next({ countMax, bytesMax: pageBytesMax });
    if (entries.length === 0) break;
    for (const { key, record, primaryKey } of entries) {
      hash?.update(textOfEntry(key, recordVersionstamp(record)), 'latin1');
      primaryKeys.push(primaryKey ?? key);
      expiresAt = Math.min(expiresAt, recordExpiresAt(record) ?? Infinity);
    }
  }
  const matches = primaryKeys.length === count && hash?.digest().equals(digest) !== false;
  return matches ? { primaryKeys, expiresAt } : undefined;
}
