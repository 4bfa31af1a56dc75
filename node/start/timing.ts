/** What follows from a node's election timeout, and from a change of it. */
import { leaseMsOf } from '../../base/election-timeout.ts';
import { defaultCoreConfig } from '../../raft/index.ts';
import type { CoreConfig } from '../../raft/index.ts';
import { readStoredTimeout, storeTimeout } from '../../storage/index.ts';
import type { DiskBudget } from '../../storage/index.ts';
import { memorySizes } from '../../base/memory-budget.ts';
import type { NodePorts, NodeSettings } from '../ports.ts';

export type Timing = Pick<NodeSettings, 'electionTimeoutMs' | 'heartbeatMs'>;

export function coreConfigOf(
  { electionTimeoutMs, heartbeatMs }: Timing,
  { clockSkewMsMax, memoryBudgetBytes, limits }: NodeSettings,
  disk: DiskBudget,
): CoreConfig {
  const memory = memorySizes(memoryBudgetBytes);
  return {
    ...defaultCoreConfig,
    electionTimeoutMs,
    heartbeatMs,
    leaseMs: leaseMsOf(electionTimeoutMs),
    pauseSuspectMs: Math.max(electionTimeoutMs / 2, 2 * heartbeatMs),
    stallStepDownMs: electionTimeoutMs,
    clockSkewMsMax,
    windowBytesMax: memory.logWindowBytes,
    applyAheadBytesMax: Math.min(memory.unappliedBytes, disk.unappliedBytes),
    ...limits?.core,
  };
}

/**
 * Returns the length of the promise that the node may have made before this start (E-12). A longer timeout is stored
 * before any promise is made with it, and a shorter one only when the earlier promise has ended.
 */
export async function recallPromise(
  electionTimeoutMs: number,
  { dataDir, clock, logger, opened, listen }: NodePorts,
): Promise<number> {
  if (listen === undefined) return 0;
  const storedMs = await readStoredTimeout(dataDir);
  const ms = Math.ceil(electionTimeoutMs);
  if (storedMs < ms) await storeTimeout(dataDir, ms);
  if (storedMs <= ms) return storedMs;
  logger.info(
    { electionTimeoutMs, formerMs: storedMs },
    'the election timeout was longer before; this node does not vote until that has passed once',
  );
  let storing: Promise<void> | undefined;
  const timer = clock.after(storedMs, () => {
    // If the longer value stays, the next start only waits longer before it votes.
    storing = storeTimeout(dataDir, ms).catch((error: unknown) =>
      logger.warn({ reason: String(error) }, 'cannot store the election timeout'),
    );
  });
  opened.add(async () => {
    timer.cancel();
    await storing;
  });
  return storedMs;
}
