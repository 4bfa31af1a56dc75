/**
 * A database refuses to repeat the commits in its earlier spaces. When a load or a move separates the database from
 * those spaces, the database *inherits* these results: each becomes a doubtful result in its own space.
 */
import type { FindRecord } from '../effects.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ReadView } from '../read/reader.ts';
import { readPage, type PageRequest, type RecordPage } from '../scan/pager.ts';
import { decodeResponse } from '../model/session-record.ts';
import {
  asRefusal,
  decodeResult,
  encodeResult,
  isCommittedBefore,
  resultsPrefix,
} from './result-record.ts';
import { keyInSpace } from './space-change.ts';
import type { ResultSpace } from '../catalog/result-spaces.ts';

export async function readEarlierResults(
  view: ReadView,
  { earlier }: ResultSpace,
  request: PageRequest,
): Promise<RecordPage> {
  return await readPage(view, [...new Set(earlier)].map(resultsPrefix).toSorted(), request);
}

/** `results` are from the earlier spaces. The database's own results take precedence, as in `findFirstResult`. */
export function inheritResults(
  results: Iterable<readonly [KeyText, RecordText | undefined]>,
  { space, replacedAt }: ResultSpace,
  find: FindRecord,
): ReadonlyMap<KeyText, RecordText> {
  const inherited = new Map<KeyText, RecordText>();
  for (const [earlierKey, record] of results) {
    const key = keyInSpace(earlierKey, space);
    if (record === undefined || find(key) !== undefined) continue;
    const stored = decodeResult(earlierKey, record);
    if (stored.isDoubtful || isCommittedBefore(decodeResponse(stored.response).result, replacedAt))
      inherited.set(key, encodeResult(key, { ...asRefusal(stored), caller: '' }));
  }
  return inherited;
}
