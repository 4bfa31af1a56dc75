/** An early layout of the change log had its texts in the engine. This build cannot read that layout. */
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import { legacyChangeKeys } from '../model/keyspace.ts';
import { forEachRecord } from '../scan/engine-scan.ts';

/** Returns the writes that delete such a change log. */
export async function deleteLegacyChunks(engine: Engine): Promise<readonly EngineWrite[]> {
  const { window, chunks, texts } = legacyChangeKeys;
  if (engine.get(window) === undefined) return [];
  const keys: string[] = [window];
  await forEachRecord(engine, chunks, (key) => keys.push(key, texts + key.slice(chunks.length)));
  return keys.map((key) => ({ kind: 'delete', key }));
}
