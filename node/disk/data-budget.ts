/**
 * Keeps the directory of an embedded database in proportion to its live data. A server has its volume to itself, and
 * keeps a long log for its peers. An embedded database has no peers, and reads its whole log at every open.
 */
import { asMonotonicMs } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { budgetForData, collectValueGarbage, measureLiveBytes } from '../../storage/index.ts';
import type { Compactor, DiskBudget } from '../../storage/index.ts';
import type { DataDirectory } from '../data-directory.ts';
import { trimAllHistory } from './log-budget.ts';
import type { CoreParts, NodePorts } from '../ports.ts';

/** The background tasks and `shrinkAtClose` keep the log well below this multiple of its budget. */
const overgrownFactor = 2;
/** A close collects at most this many value files, the oldest first. They hold more than the longest history. */
const collectedFilesMax = 8;
const replayMsMax = 5000;

/** Closes the compactor, and does the work for which a short run leaves the background tasks no time. */
export async function shrinkAtClose(
  { dataDir, hasFailed }: NodePorts,
  { node, stores: { log, stateMachine } }: CoreParts,
  compactor: Compactor,
): Promise<void> {
  const { room } = dataDir;
  // The rebuild of a damaged state needs the log.
  const mayShrink = async (): Promise<boolean> => (await room.hasRoom(0)) && hasFailed?.() !== true;
  // The state machine reports its own failure.
  if (await mayShrink()) await stateMachine.checkpoint().catch(() => undefined);
  const least = budgetForData(room.budget, 0);
  // A short log can remove many blobs, and the history has none of their bytes.
  const isSmall =
    log.sizeBytes < least.logBytes &&
    stateMachine.history.sizeBytes < least.historyBytes &&
    stateMachine.sweeps.removedBlobBytes < least.garbageBytes;
  await compactor.close({ isThorough: !isSmall && (await mayShrink()) });
  if (isSmall || !(await mayShrink())) return;

  const { historyBytes, logBytes } = await measureBudget(dataDir);
  stateMachine.history.shrinkTo(historyBytes);
  await trimAllHistory(stateMachine);
  if (!(await mayShrink())) return;
  await collectValueGarbage(dataDir.generations.engine, (all) => all.slice(0, collectedFilesMax));
  await node.compactLog({ compactAfterBytes: logBytes, trailingEntries: 0 });
  await room.trimBallast(log.sizeBytes);
}

/** Returns true if earlier runs have left far too long a log, as a short program does that never closes the database. */
export async function isOvergrown(dataDir: DataDirectory, { stores }: CoreParts): Promise<boolean> {
  const { room } = dataDir;
  const exceeds = ({ logBytes }: DiskBudget): boolean =>
    stores.log.sizeBytes > overgrownFactor * logBytes;
  return (
    exceeds(budgetForData(room.budget, 0)) &&
    (await room.hasRoom(room.budget.reserveBytes)) &&
    exceeds(await measureBudget(dataDir))
  );
}

/** Resolves when the whole log is applied, or after a timeout. */
export async function whenReplayed({ gateway, stores }: CoreParts, clock: Clock): Promise<void> {
  const deadline = asMonotonicMs(clock.monotonic() + replayMsMax);
  await gateway.whenApplied(stores.log.lastIndex, { deadline });
}

async function measureBudget({ room, generations }: DataDirectory): Promise<DiskBudget> {
  return budgetForData(room.budget, await measureLiveBytes(generations.engine));
}
