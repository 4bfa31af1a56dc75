/** What a pass has done, or would do, counted by key. */
import { decodeKey } from '../../api/model/index.ts';
import { formatKey, keyToJson } from '../../api/tagged-json/index.ts';
import { compareBytes } from '../../base/byte-arrays.ts';
import type { PassCounts } from './pass.ts';
import type { KeyRange, Reason, UndoRecords } from './records.ts';

export type Keys = {
  count: number;
  /** The first keys. `path` is the key as people type it, and `versionstamp` names a selected commit that wrote the key. */
  readonly examples: {
    readonly key: unknown;
    readonly path: string;
    readonly versionstamp: string;
    readonly message?: string;
  }[];
};

/** `restored` entries were absent, `reverted` ones get an earlier value or expiry, and `removed` ones are deleted. */
type Changes = Readonly<Record<'restored' | 'reverted' | 'removed', Keys>>;

type Summary = {
  /** Keys whose earlier entry would have expired by now. */
  readonly expired: number;
  /** Under the prefix, and elsewhere. */
  readonly inside: Changes;
  readonly outside: Changes;
  readonly left: Readonly<Record<Reason, Keys>>;
};

/** The JSON output of `kvorum undo`. */
export type UndoReport = Summary &
  PassCounts & {
    readonly database: string;
    readonly from: string;
    readonly to: string;
    /** False for a preview. */
    readonly isWritten: boolean;
    /** The selected commits. */
    readonly commits: number;
  };

const noKeys = (): Keys => ({ count: 0, examples: [] });
const noChanges = (): Changes => ({ restored: noKeys(), reverted: noKeys(), removed: noKeys() });

export function summarize(
  records: UndoRecords,
  options: { readonly range: KeyRange; readonly now: number; readonly examplesMax: number },
): Summary {
  const { range, now, examplesMax } = options;
  const [inside, outside] = [noChanges(), noChanges()];
  const left = { writtenSince: noKeys(), tied: noKeys(), refused: noKeys(), tooLarge: noKeys() };
  let expired = 0;
  const add = (keys: Keys, key: Uint8Array, versionstamp: string, message: string | null): void => {
    keys.count += 1;
    if (keys.examples.length >= examplesMax) return;
    const decoded = decodeKey(key);
    if (decoded.kind !== 'key') return;
    const named = { key: keyToJson(decoded.parts), path: formatKey(decoded.parts) };
    keys.examples.push({ ...named, versionstamp, ...(message !== null && { message }) });
  };
  for (const result of records.results()) {
    const { key, undoneStamp, wasUntil, goalUntil, leftStamp, stays } = result;
    if (leftStamp !== null && stays !== null) add(left[stays], key, leftStamp, result.message);
    if (undoneStamp === null) continue;
    const isInside = compareBytes(range.start, key) <= 0 && compareBytes(key, range.end) < 0;
    const { restored, reverted, removed } = isInside ? inside : outside;
    if (goalUntil > now) add(wasUntil > now ? reverted : restored, key, undoneStamp, null);
    else if (wasUntil > now) add(removed, key, undoneStamp, null);
    if (goalUntil > 0 && goalUntil <= now) expired += 1;
  }
  return { expired, inside, outside, left };
}

export function countLeft({ left }: Summary): number {
  return Object.values(left).reduce((sum, { count }) => sum + count, 0);
}
