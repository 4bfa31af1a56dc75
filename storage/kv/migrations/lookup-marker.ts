/**
 * Decides whether a format 4 state needs `repairLookups`. This build records each checkpoint's index in a marker and
 * version 0.1.0 does not, so a mismatch shows that 0.1.0 wrote the state. Format 5 needs no marker, because 0.1.0
 * cannot open it.
 */
import type { LogIndex } from '../../../base/brand.ts';
import type { Logger } from '../../../base/logger.ts';
import type { EngineDirectory } from '../../engine/engine-directory.ts';
import type { EngineWrite } from '../../engine/engine.ts';
import { repairLookups } from './lookup-repair.ts';
import { decodeCheckpointMark } from '../memtable/checkpoint-mark.ts';
import { bytesOfText, lookupMarkerKey, metaAppliedKey } from '../model/keyspace.ts';
import { hasEnvelope } from '../record-checksum.ts';
import { firstBatchOf } from '../scan/engine-scan.ts';

/** Must be in the same batch as the checkpoint mark of `index`. */
export function putLookupMarker(index: LogIndex): EngineWrite {
  return { kind: 'put', key: lookupMarkerKey, value: String(index) };
}

/** Must be called before anything else reads the engine. */
export async function repairLookupsIfNeeded(
  directory: EngineDirectory,
  logger: Logger,
): Promise<void> {
  const { engine } = directory;
  if (engine.tables === undefined) return;
  // An iterator, because a point lookup of the mark may be wrong too.
  const pairs = await firstBatchOf(
    engine,
    { start: metaAppliedKey, end: `${metaAppliedKey}\0` },
    1,
  );
  const mark = pairs[0]?.[1];
  if (mark === undefined || hasEnvelope(mark)) return;
  const { index } = decodeCheckpointMark(bytesOfText(mark));
  if (engine.get(lookupMarkerKey) === String(index)) return;
  logger.info({ lastApplied: index }, 'an older version wrote the state: checking every key');
  const repairedCount = await repairLookups(directory);
  await engine.write([putLookupMarker(index)]);
  await directory.syncNames();
  logger[repairedCount > 0 ? 'warn' : 'info']({ repairedCount }, 'checked every key of the state');
}
