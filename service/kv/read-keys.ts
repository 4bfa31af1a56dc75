/** Reads several keys from one state, within the response size limit. */
import type { LogIndex } from '../../base/brand.ts';
import type { StoredEntry } from '../../storage/index.ts';
import { AnswerTooLargeError, limits } from '../../api/index.ts';
import type { KeyReads } from '../ports/gateway.ts';
import { stampedIndexOf } from './served-state.ts';

/** One entry per key. */
export type FoundKeys = {
  readonly entries: readonly (StoredEntry | undefined)[];
  /** With the database's offset. */
  readonly appliedIndex: LogIndex;
  /** The size of the keys and values found. */
  readonly bytes: number;
};

/** Synchronous, so all keys come from one state. Throws `AnswerTooLargeError` as soon as it passes the limit. */
export function readKeys(
  state: KeyReads,
  database: number,
  keys: readonly Uint8Array[],
): FoundKeys {
  let bytes = 0;
  const entries = keys.map((key) => {
    const entry = state.get(database, key);
    if (entry !== undefined)
      bytes += key.length + entry.value.bytes.length + (entry.primaryKey?.length ?? 0);
    if (bytes > limits.getResponseBytesMax) {
      throw new AnswerTooLargeError(
        `the response exceeds ${limits.getResponseBytesMax} bytes; request fewer keys`,
      );
    }
    return entry;
  });
  return { entries, appliedIndex: stampedIndexOf(state, database), bytes };
}
