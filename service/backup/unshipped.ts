/** Finds the newest change that a backup lacks. Every node keeps the unshipped entries, so every node can tell. */
import { DeadlineExceededError } from '../../api/index.ts';
import type { BackupPoint } from '../../api/model/index.ts';
import { asLogIndex, type MonotonicMs } from '../../base/brand.ts';
import { pause, type Clock } from '../../base/clock.ts';
import type { KvStateMachine } from '../../storage/index.ts';
import type { OwnLog } from './history.ts';
import { changesData } from './housekeeping.ts';
import { readSegment } from './read-segment.ts';

/** Few, because an entry may be large. */
const sliceEntries = 32;
const logPollMs = 10;

type Deps = {
  readonly log: OwnLog['log'];
  readonly stateMachine: Pick<KvStateMachine, 'lastApplied' | 'lastAppliedTerm' | 'now'>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
};

/** Returns the last applied entry after `shipped` that changes data. An entry that the log has lost counts as such. */
export async function findLastChange(
  shipped: number,
  deadline: MonotonicMs,
  deps: Deps,
): Promise<BackupPoint | undefined> {
  const { log, clock, stateMachine } = deps;
  const { lastApplied, lastAppliedTerm } = stateMachine;
  const requireTime = (): void => {
    if (clock.monotonic() >= deadline) throw new DeadlineExceededError('not-applied');
  };
  let timeMs: number = stateMachine.now;
  // A node may apply an entry before its own disk has that entry.
  const isPending = (): boolean =>
    lastApplied > log.lastIndex ||
    (lastApplied >= log.firstIndex && log.termAt(lastApplied) !== lastAppliedTerm);
  while (isPending()) {
    requireTime();
    await pause(clock, logPollMs);
  }
  for (let last = lastApplied; last > shipped;) {
    requireTime();
    const first = asLogIndex(Math.max(shipped + 1, log.firstIndex, last - sliceEntries + 1));
    const entries = await readSegment({ first, last, bytesMax: Infinity }, deps);
    if (entries.at(-1)?.index !== last) return { index: last, timeMs };
    const change = entries.findLast(changesData);
    if (change !== undefined) return { index: change.index, timeMs: change.stampedAt };
    timeMs = entries[0]?.stampedAt ?? timeMs;
    last = asLogIndex(first - 1);
  }
  return undefined;
}
