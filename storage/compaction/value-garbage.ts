/** Collects value garbage where no `Compactor` gets to it: in a restore, and in a process that lives only for seconds. */
import type { Engine } from '../engine/engine.ts';
import { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { cheapShare, garbageBytesOf, withGarbage, worthBytes } from './garbage-share.ts';

/** Collects the files that are mostly garbage, of those that `choose` picks from the ascending numbers. */
export async function collectValueGarbage(
  engine: Engine,
  choose: (files: readonly number[]) => readonly number[] = (files) => files,
): Promise<void> {
  if (!(engine instanceof ValueLogEngine) || engine.valueBytes < worthBytes) return;
  const chosen = choose([...engine.fileLengths.keys()]);
  await engine.survey(chosen);
  const due = withGarbage(engine.garbageIn(chosen), cheapShare);
  if (garbageBytesOf(due) < worthBytes) return;
  for (const { number } of due) await engine.collect(number);
}
