/** Reads committed entries from the log for shipping, in slices, because reads of the log block. */
import { asLogIndex } from '../../base/brand.ts';
import type { LogIndex } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { nextTurn } from '../../base/waits.ts';
import type { Entry, LogStore } from '../../raft/index.ts';

const sliceBytesMax = 1024 * 1024;
const sliceEntriesMax = 2048;

/**
 * Returns the entries from `first` to at most `last`, ending with the slice that reaches `bytesMax`. Returns fewer,
 * possibly none, if the log is compacted or `signal` aborts meanwhile.
 */
export async function readSegment(
  range: { readonly first: LogIndex; readonly last: LogIndex; readonly bytesMax: number },
  deps: {
    readonly log: Pick<LogStore, 'firstIndex' | 'entries'>;
    readonly clock: Clock;
    readonly signal: AbortSignal;
  },
): Promise<readonly Entry[]> {
  const { log, clock, signal } = deps;
  const entries: Entry[] = [];
  let start = range.first;
  let bytesLeft = range.bytesMax;
  while (start <= range.last && bytesLeft > 0 && !signal.aborted && start >= log.firstIndex) {
    const end = asLogIndex(Math.min(range.last + 1, start + sliceEntriesMax));
    for (const entry of log.entries({ start, end, bytesMax: Math.min(bytesLeft, sliceBytesMax) })) {
      entries.push(entry);
      bytesLeft -= entry.command.length;
    }
    start = asLogIndex(range.first + entries.length);
    await nextTurn(clock);
  }
  return entries;
}

/** Returns undefined if the log does not hold that entry. */
export function entryAt(
  log: Pick<LogStore, 'firstIndex' | 'lastIndex' | 'entries'>,
  index: LogIndex,
): Entry | undefined {
  if (index < log.firstIndex || index > log.lastIndex) return undefined;
  return log.entries({ start: index, end: asLogIndex(index + 1), bytesMax: 1 })[0];
}
