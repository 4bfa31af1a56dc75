/** The leader's scans for the next step of a build or removal. Apply cannot iterate LevelDB, so the command lists the keys. */
import { formatVersionstamp, versionstampAt } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import type { AdvanceIndexCommand } from '../model/index-command.ts';
import type { KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import { isExpired, recordVersionstamp } from '../model/record.ts';
import { contains, isHidden } from '../ranges/tombstone.ts';
import { pagesOf, type Span } from '../scan/range-scan.ts';
import type { ReadView } from '../read/reader.ts';
import type { StoredIndex } from './index-record.ts';
import { isMaintained } from './index-record.ts';
import type { DraftSource } from './pointer-draft.ts';

/** Keeps a command below the size limit of an entry. */
const keyBytesMax = 256 * 1024;
/** The records that a step passes over for each that it may list: far more than writers can add meanwhile. */
const skippedPerKey = 256;

type Step = Pick<AdvanceIndexCommand, 'keys' | 'next'>;

/** The index, the time and the tombstones are those of `view`. */
export async function findIndexStep(
  index: StoredIndex,
  view: ReadView,
  {
    now,
    tombstones,
    keysMax,
  }: Pick<DraftSource, 'now' | 'tombstones'> & { readonly keysMax: number },
): Promise<Step> {
  const start = index.next;
  if (!isMaintained(index))
    return await scanKeys(view, { start, end: `${index.pointers.end}\xff` }, keysMax, () => true);
  const isLive = (key: KeyText, record: RecordText): boolean =>
    !isExpired(record, now) && !isHidden(tombstones, key, record);
  if (contains(index.names, start)) {
    const { keys, next } = await scanKeys(view, { start, end: index.names.end }, keysMax, isLive);
    return { keys, next: next === '' ? index.entries.start : next };
  }
  const created = formatVersionstamp(versionstampAt(asLogIndex(index.createdAt)));
  // Later writes have their pointers, so the build ends however many entries they add.
  return await scanKeys(
    view,
    { start, end: index.entries.end },
    keysMax,
    (key, record) => recordVersionstamp(record) <= created && isLive(key, record),
  );
}

async function scanKeys(
  view: ReadView,
  span: Span,
  keysMax: number,
  isWanted: (key: KeyText, record: RecordText) => boolean,
): Promise<Step> {
  const scan = view.scanStored({ ...span, headsOnly: true });
  const keys: KeyText[] = [];
  let [bytes, skipped] = [0, 0];
  for await (const entries of pagesOf(scan, { countMax: keysMax, bytesMax: keyBytesMax })) {
    for (const { key, record } of entries) {
      if (isWanted(key, record)) {
        keys.push(key);
        bytes += key.length;
      } else skipped += 1;
      if (keys.length >= keysMax || bytes >= keyBytesMax || skipped >= skippedPerKey * keysMax)
        return { keys, next: `${key}\0` };
    }
  }
  return { keys, next: '' };
}
