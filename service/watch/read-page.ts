/** Reads the page of a live list, whole or not at all. */
import { createHash } from 'node:crypto';
import { AnswerTooLargeError, limits } from '../../api/index.ts';
import { decodeRecord, recordExpiresAt } from '../../storage/index.ts';
import type { ListedEntry, ReadView } from '../../storage/index.ts';
import { stampedIndexOf } from '../kv/served-state.ts';
import type { KvReads } from '../ports/gateway.ts';
import type { ListQuery, LivePage } from '../ports/lists.ts';

const digestDigits = 32;

/** Reads the state of the calling turn. Rejects with `AnswerTooLargeError`, or with the error of a list. */
export async function readPage(
  state: KvReads,
  query: ListQuery,
  user: string | undefined,
): Promise<LivePage> {
  const appliedIndex = stampedIndexOf(state, query.database);
  const view = state.view(user);
  try {
    const entries = await scanPage(view, query);
    return { appliedIndex, entries, digest: digestOfEntries(entries) };
  } finally {
    view.close();
  }
}

export function bytesOfEntries(entries: readonly ListedEntry[]): number {
  let bytes = 0;
  for (const { key, record, primaryKey = '' } of entries)
    bytes += key.length + record.length + primaryKey.length;
  return bytes;
}

async function scanPage(view: ReadView, query: ListQuery): Promise<readonly ListedEntry[]> {
  const { livePageEntriesMax, livePageBytesMax, listChunkEntriesMax, listChunkBytesMax } = limits;
  const wanted = Math.min(query.limit, livePageEntriesMax + 1);
  const entries: ListedEntry[] = [];
  const scan = view.scan(query);
  try {
    for (let bytes = 0; entries.length < wanted;) {
      const countMax = Math.min(wanted - entries.length, listChunkEntriesMax);
      const chunk = await scan.next({ countMax, bytesMax: listChunkBytesMax });
      if (chunk.length === 0) break;
      entries.push(...chunk);
      bytes += bytesOfEntries(chunk);
      if (bytes > livePageBytesMax) throw tooLarge(`${livePageBytesMax} bytes; set a lower limit`);
    }
  } finally {
    await scan.close();
  }
  if (entries.length > livePageEntriesMax)
    throw tooLarge(`${livePageEntriesMax} entries; set a limit`);
  return entries;
}

function tooLarge(what: string): Error {
  return new AnswerTooLargeError(
    `The page of a live list has more than ${what}, or follow the range with a change feed`,
  );
}

/** Covers the values too: restored data may have the same versionstamps as the data that it replaces. */
export function digestOfEntries(entries: readonly ListedEntry[]): string {
  const hash = createHash('sha256');
  for (const { key, record, primaryKey = '' } of entries) {
    const { value, versionstamp } = decodeRecord(record);
    const lengths = `${key.length} ${primaryKey.length} ${value.bytes.length}`;
    const head = `${lengths} ${value.encoding} ${recordExpiresAt(record) ?? 0};`;
    hash.update(head + key + primaryKey, 'latin1');
    hash.update(versionstamp).update(value.bytes);
  }
  return hash.digest('hex').slice(0, digestDigits);
}
