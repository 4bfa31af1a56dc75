/** Estimates the size of the live data at once, where no `Compactor` has had the time for it. */
import type { Engine } from '../engine/engine.ts';
import { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';

/** Later value files count as live. */
const surveyedFilesMax = 16;

/** Returns the size of the tables, and of the large values that are neither garbage nor history. */
export async function measureLiveBytes(engine: Engine): Promise<number> {
  const tableBytes = engine.tableBytes ?? 0;
  if (!(engine instanceof ValueLogEngine)) return tableBytes;
  await engine.survey([...engine.fileLengths.keys()].slice(0, surveyedFilesMax));
  return tableBytes + engine.valueBytes - engine.deadValueBytes;
}
