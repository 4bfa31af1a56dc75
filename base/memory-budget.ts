/**
 * How much of the memory budget each part of a node may take.
 *
 * Nodes of one cluster may have different budgets, so no size here may change the result of a log entry.
 */

const mib = 1024 * 1024;

/** Node.js, the compiled code and the buffers for the largest request leave too little of a smaller budget. */
export const memoryBudgetBytesMin = 256 * mib;

/** The write buffer of an embedded database, which replays the buffer at each open, and of a small volume. */
export const smallWriteBufferBytes = 8 * mib;

type Part =
  | 'youngHeapBytes'
  | 'oldHeapBytes'
  | 'cacheBytes'
  | 'tokenCacheBytes'
  | 'checkpointBytes'
  | 'waitingBytes'
  | 'pinnedBytes'
  | 'blockCacheBytes'
  | 'openTableBytes'
  | 'writeBufferBytes'
  | 'logWindowBytes'
  | 'unappliedBytes'
  | 'requestBytes';

/** The parts add up to more than the budget, because several are inside the old heap, and few are full at once. */
export function memorySizes(budgetBytes: number | undefined): Readonly<Record<Part, number>> {
  const part = (divisor: number, mibWithoutBudget: number, mibMax = mibWithoutBudget): number =>
    budgetBytes === undefined
      ? mibWithoutBudget * mib
      : Math.floor(Math.min(budgetBytes / divisor, mibMax * mib));
  return {
    // Both semi-spaces.
    youngHeapBytes: part(16, Infinity),
    oldHeapBytes: part(4, Infinity),
    // This much for rows, and for the pages of lists in each encoding.
    cacheBytes: part(64, 32),
    tokenCacheBytes: part(64, 32),
    checkpointBytes: part(64, 16),
    // The memtable while a checkpoint waits for disk space.
    waitingBytes: part(8, 256),
    // Four full memtables.
    pinnedBytes: part(16, 64),
    blockCacheBytes: part(64, 32),
    // Only a state of more than 8 GB has the tables to use it.
    openTableBytes: part(16, 256, Infinity),
    // LevelDB compacts four such tables at once. More data for each compaction means fewer rewrites of the levels below,
    // but the four tables must fit into the disk's reserve.
    writeBufferBytes: part(64, 32),
    logWindowBytes: part(64, 16),
    // Committed entries that wait for apply.
    unappliedBytes: part(16, 64),
    // For each client port. The limit on responses is fixed, because one user's share must hold 20 MiB of JSON.
    requestBytes: part(16, 64),
  };
}

export const sizesWithoutBudget: Readonly<Record<Part, number>> = memorySizes(undefined);
