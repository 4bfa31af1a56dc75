/** The steps that mutations share when they are applied, and the limits of one operation. */
import type { Slot, WallMs } from '../../../base/brand.ts';
import type { CombiningMutation } from '../combine.ts';
import { combine } from '../combine.ts';
import type { CommitDraft } from '../commit-draft.ts';
import type { Counter, Expiry, Value } from '../../../api/model/index.ts';
import type { KeyText } from '../model/keyspace.ts';
import { decodeRecord, encodeRecord, isLarge } from '../model/record.ts';

/** What the mutations of one operation have read and have to report. */
export type Tally = {
  readBytes: number;
  reportedBytes: number;
  readonly values: (Value | undefined)[];
  counters?: Counter[];
  readonly missingEntries: number[];
  outOfBounds?: number[];
};

export type Commit = {
  readonly slot: Slot;
  readonly prefix: KeyText;
  readonly stampText: string;
  readonly now: WallMs;
  readonly hasRawValues: boolean;
  readonly draft: CommitDraft;
  readonly tally: Tally;
};

/**
 * Limit on the stored bytes that one operation's mutations may read; equal to the write size limit. Without it, a 29 kB
 * request of a thousand sums on 64 KiB bigints would block every node for 0.7 s.
 */
export const readBytesMax = 819_200;
export const tooMuchToSum = `The values to sum are too large together (max ${readBytesMax} bytes)`;
export const tooMuchToExpire = `The values whose expiry changes are too large together (max ${readBytesMax} bytes)`;

export function deadlineOf(expiry: Expiry | undefined, now: WallMs): number | undefined {
  if (expiry === undefined) return undefined;
  return expiry.kind === 'at' ? expiry.ms : Math.min(now + expiry.ms, Number.MAX_SAFE_INTEGER);
}

export function executeSet(
  { value, expiry }: { readonly value: Value; readonly expiry?: Expiry },
  key: KeyText,
  { hasRawValues, draft, stampText, now }: Commit,
): undefined {
  const deadline = deadlineOf(expiry, now);
  if (hasRawValues && isLarge(value)) draft.putLarge(key, value, deadline);
  else draft.put(key, encodeRecord(value, stampText, deadline));
}

/** The new value has no expiry, as in Deno KV. */
export function executeCombining(
  mutation: CombiningMutation,
  key: KeyText,
  { stampText, draft, tally }: Commit,
): string | undefined {
  const record = draft.find(key);
  const stored = record === undefined ? undefined : decodeRecord(record).value;
  tally.readBytes += stored?.bytes.length ?? 0;
  if (tally.readBytes > readBytesMax) return tooMuchToSum;
  const combined = combine(mutation, stored);
  if (typeof combined === 'string') return combined;
  const isReported = tally.reportedBytes + combined.bytes.length <= reportedBytesMax;
  if (isReported) tally.reportedBytes += combined.bytes.length;
  tally.values.push(isReported ? combined : undefined);
  draft.put(key, encodeRecord(combined, stampText));
  return undefined;
}

/**
 * Limit on the values returned in one result: fits a thousand numbers, and is small enough for a session to cache.
 * Changing it changes the log format (N-6).
 */
const reportedBytesMax = 16_384;
