/** The changes of one key. */
import type { Value } from '../../api/model/index.ts';
import { concatBytes } from '../../base/byte-arrays.ts';
import { readPast } from './past.ts';
import type { Coverage, PastCommit, PastOptions, PastSource } from './past.ts';

export type KeyChange = {
  /** `rangeDeleted`, like `deleted`, does not say that the key had an entry. */
  readonly kind: 'set' | 'deleted' | 'expired' | 'rangeDeleted';
  readonly versionstamp: Uint8Array;
  /** Undefined if an older release has logged the commit. */
  readonly timeMs: number | undefined;
  readonly value?: Value | undefined;
  readonly expireAtMs?: number | undefined;
};

export type KeyHistory = {
  /** The latest changes, oldest first. */
  readonly changes: readonly KeyChange[];
  /** How many changes precede `changes`. */
  readonly omitted: number;
  readonly coverage: Coverage;
};

export async function readKeyHistory(
  kv: PastSource,
  key: Uint8Array,
  options: PastOptions & { readonly limit: number },
): Promise<KeyHistory> {
  const changes: KeyChange[] = [];
  let omitted = 0;
  const add = (change: KeyChange): void => {
    if (changes.push(change) <= options.limit) return;
    changes.shift();
    omitted += 1;
  };
  const onCommit = ({ versionstamp, timeMs, ...commit }: PastCommit): void => {
    if (commit.deletedRanges !== undefined) add({ kind: 'rangeDeleted', versionstamp, timeMs });
    for (const { kind, value, expireAtMs } of commit.changes)
      add({ kind, versionstamp, timeMs, value, expireAtMs });
  };
  const range = { start: key, end: concatBytes([key, Uint8Array.of(0)]) };
  const coverage = await readPast(kv, range, options, onCommit);
  return { changes, omitted, coverage };
}
