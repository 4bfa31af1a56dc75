/** Reads several keys from one state, within the response size limit. */
import type { DatabaseNumber, LogIndex } from '../../base/brand.ts';
import { fetchesAtOnceMax, type StoredEntry } from '../../storage/index.ts';
import { AnswerTooLargeError, limits } from '../../api/index.ts';
import type { KeyReads } from '../ports/gateway.ts';
import type { LentView } from './kept-views.ts';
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
  database: DatabaseNumber,
  keys: readonly Uint8Array[],
): FoundKeys {
  let bytes = 0;
  const entries = keys.map((key) => {
    const entry = state.get(database, key);
    bytes = addSize(bytes, key, entry);
    return entry;
  });
  return { entries, appliedIndex: stampedIndexOf(state, database), bytes };
}

/** Like `readKeys`, in a view. `onBytes` gets the size so far, and may throw. */
export async function readKeysIn(
  { view, appliedIndex }: LentView,
  database: DatabaseNumber,
  keys: readonly Uint8Array[],
  onBytes: (bytes: number) => void,
): Promise<FoundKeys> {
  const entries: (StoredEntry | undefined)[] = [];
  let bytes = 0;
  for (let from = 0; from < keys.length; from += fetchesAtOnceMax) {
    const part = keys.slice(from, from + fetchesAtOnceMax);
    const finds = part.map((key) => view.get(database, key));
    // No lookup may outlast a failed read, whose view then closes.
    await Promise.allSettled(finds);
    entries.push(...(await Promise.all(finds)));
    for (const [at, key] of part.entries()) bytes = addSize(bytes, key, entries[from + at]);
    onBytes(bytes);
  }
  return { entries, appliedIndex, bytes };
}

function addSize(bytes: number, key: Uint8Array, entry: StoredEntry | undefined): number {
  if (entry === undefined) return bytes;
  const total = bytes + key.length + entry.value.bytes.length + (entry.primaryKey?.length ?? 0);
  if (total <= limits.getResponseBytesMax) return total;
  throw new AnswerTooLargeError(
    `the response exceeds ${limits.getResponseBytesMax} bytes; request fewer keys`,
  );
}
