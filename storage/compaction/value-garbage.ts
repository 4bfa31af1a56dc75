/** Collects value garbage where no `Compactor` gets to it: in a restore, and in a process that lives only for seconds. */
import type { Engine } from '../engine/engine.ts';
import { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { ValueSurvey } from './value-survey.ts';

/** Collecting a file then copies no more than it frees. */
export const cheapShare = 0.5;
const worthBytes = 1024 * 1024;

async function noPause(): Promise<void> {
  await Promise.resolve();
}

/** Collects the files that are mostly garbage, of those that `choose` picks from the ascending numbers. Does not pause. */
export async function collectValueGarbage(
  engine: Engine,
  choose: (files: readonly number[]) => readonly number[] = (files) => files,
): Promise<void> {
  if (!(engine instanceof ValueLogEngine) || engine.valueBytes < worthBytes) return;
  const files = await new ValueSurvey(engine, noPause).estimate(
    choose([...engine.fileLengths.keys()]),
  );
  for (const { number, sizeBytes, garbageShare } of files) {
    if (garbageShare < cheapShare || sizeBytes * garbageShare < worthBytes) continue;
    await engine.collect(number, noPause);
    await engine.removeObsolete();
  }
}
