import type { Entry, StateMachine } from '../../../raft/index.ts';

const sliceEntries = 256;

/** Applies entries outside a Raft node, with their lookups fetched ahead as in a node (K-9). */
export async function replayEntries<Result>(
  machine: StateMachine<Result>,
  entries: readonly Entry[],
): Promise<void> {
  for (let next = 0; next < entries.length;) {
    next += machine.apply(entries.slice(next, next + sliceEntries), () => true, true).length;
    if (!machine.isFull) continue;
    for (const entry of entries.slice(next, next + sliceEntries))
      if (machine.lookAhead?.(entry) !== true) break;
    await machine.whenDrained();
  }
}
