/**
 * Moves a damaged state aside, so that the next start rebuilds it from the log or a snapshot (S-12). The identity, log
 * and votes stay. A repair is a restart within the process, because a running node's caches, views and watches all
 * refer to its state.
 *
 *     damaged/<wall time in ms>/          one repair; counts against the limit for a day
 *     damaged/<wall time in ms>/state/    the damaged state, kept until the rebuild ends: it may be the last copy
 *     damaged/0/state/                    empty; stands for an outdated state, which counts against no limit
 *     damaged/dropped/                    a state that is being deleted (S-18)
 */
import type { ClusterId, NodeId } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { Random } from '../../base/random.ts';
import { logLines } from '../../base/pinned-messages.ts';
import type { Disk } from '../disk/disk.ts';
import { requireLevelClosed } from '../engine/level-lock.ts';
import {
  CorruptionError,
  DamagedLogError,
  OutdatedStateError,
  UnrepairableError,
} from '../errors.ts';
import { logDirectory, openIdentity, stateDirectory } from '../identity/identity.ts';
import { otherVoters } from '../reconcile.ts';
import { lossesName } from '../salvage/losses.ts';
import { DamagedLog } from '../wal/damaged-log.ts';
import { openReadOnlyLog } from '../wal/read-only-log.ts';

/** Repairs per day, and damaged states kept. More suggests a faulty disk or memory, which needs an operator. */
const repairsMax = 3;
const repairWindowMs = 24 * 60 * 60 * 1000;
/** Free space for a rebuild, as a multiple of the state's size. The excess is for LevelDB's compactions. */
const spaceFactor = 1.5;

type RepairDeps = {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
};

type Repair = { readonly path: string; readonly atMs: number; readonly hasState: boolean };

export function isStateDamage(error: unknown): error is CorruptionError {
  return error instanceof CorruptionError && !(error instanceof UnrepairableError);
}

/**
 * An operator creates the file `salvage` to export the last copy of a damaged state. The node then serves what it can
 * read. A state that a salvage has built stays salvaged without that file.
 */
export async function isSalvaging(directory: string, disk: Disk): Promise<boolean> {
  if ((await disk.read(`${directory}/salvage`)) !== undefined) return true;
  return (await disk.list(stateDirectory(directory))).includes(lossesName);
}

/**
 * The caller must hold the directory lock. Rejects with `UnrepairableError`, leaving the state in place, if it cannot
 * be rebuilt.
 */
export async function setStateAside(
  options: {
    readonly directory: string;
    readonly name: string;
    readonly damage: CorruptionError;
    readonly stateBytes: number;
    /** A quorum of the other voters has intact states, so this state may be deleted to make room (S-18). */
    readonly isDispensable?: boolean;
  },
  deps: RepairDeps,
): Promise<void> {
  const { directory, damage } = options;
  const { disk, clock, logger } = deps;
  const state = stateDirectory(directory);
  for (const name of await disk.list(state)) {
    if (/^[0-9a-f]{16}$/.test(name)) await requireLevelClosed(`${state}/${name}`);
  }
  const isDispensable = options.isDispensable === true;
  if (damage instanceof OutdatedStateError) {
    if (isDispensable) await dropState(directory, `${directory}/damaged/0`, deps);
    return;
  }
  const shortage = await findShortage(options, disk);
  const blocker =
    (await findRepairBlocker(options, deps)) ?? (isDispensable ? undefined : shortage);
  if (blocker !== undefined) {
    throw new UnrepairableError(
      `${damage.message.replace(/\.$/, '')}. The node cannot repair this automatically: ${blocker}. It has left ${state} in place; see ` +
        `"The state is damaged" in docs/operations/runbook.md.`,
    );
  }
  const repairs = await listRepairs(directory, disk);
  for (const repair of repairs) {
    if (!countsAgainstLimit(repair, clock)) await disk.removeDirectory(repair.path);
  }
  const atMs = Math.max(Math.floor(clock.wall()), ...repairs.map((repair) => repair.atMs + 1));
  const path = `${directory}/damaged/${atMs}`;
  if (shortage !== undefined) {
    await dropState(directory, path, deps);
    return;
  }
  await disk.makeDirectory(`${directory}/damaged`);
  await disk.makeDirectory(path);
  await disk.rename(state, stateDirectory(path));
  await disk.syncDirectory(path);
  await disk.syncDirectory(directory);
  logger.error({ err: damage, path }, logLines.stateSetAside);
}

/** Leaves an empty state in `path`, which marks the rebuild. The rename keeps a crash from leaving half a state. */
async function dropState(
  directory: string,
  path: string,
  { disk, logger }: RepairDeps,
): Promise<void> {
  await disk.removeDirectory(`${stateDirectory(directory)}/staging`);
  await disk.makeDirectory(`${directory}/damaged`);
  await disk.makeDirectory(stateDirectory(path));
  await disk.rename(stateDirectory(directory), `${directory}/damaged/dropped`);
  await disk.syncDirectory(`${directory}/damaged`);
  await disk.syncDirectory(directory);
  await finishDroppingState(directory, disk);
  logger.warn({}, 'deleted the state to make room for a new one');
}

export async function finishDroppingState(directory: string, disk: Disk): Promise<void> {
  await disk.removeDirectory(`${directory}/damaged/dropped`);
}

async function findRepairBlocker(
  options: { readonly directory: string; readonly name: string },
  deps: RepairDeps,
): Promise<string | undefined> {
  const { directory } = options;
  const { disk, clock } = deps;
  if (await isSalvaging(directory, disk)) return `${directory}/salvage exists`;
  const repairs = await listRepairs(directory, disk);
  if (repairs.filter((repair) => countsAgainstLimit(repair, clock)).length >= repairsMax) {
    return `it has repaired its state ${repairsMax} times already (see ${directory}/damaged), so check its disk and memory`;
  }
  const sources = await findRebuildSources(options, deps);
  if (sources === undefined) return 'it has no log yet';
  if (!sources.isLogWhole && sources.voters.length === 0)
    return 'its log no longer begins at the first entry and there is no other voter, so this is the only copy and must not be removed';
  return undefined;
}

async function findShortage(
  { directory, stateBytes }: { readonly directory: string; readonly stateBytes: number },
  disk: Disk,
): Promise<string | undefined> {
  const { freeBytes } = await disk.space(directory);
  const neededBytes = Math.ceil(stateBytes * spaceFactor);
  if (freeBytes >= neededBytes) return undefined;
  return `a new state beside the damaged one needs ${neededBytes} bytes, and ${freeBytes} are free`;
}

export type RebuildSources = {
  readonly clusterId: ClusterId;
  readonly nodeId: NodeId;
  /** The log is intact, and begins at the first entry. */
  readonly isLogWhole: boolean;
  /** The peer addresses of the other voters. */
  readonly voters: readonly string[];
};

/** Returns undefined if the node has no log yet. The caller must hold the directory lock. */
export async function findRebuildSources(
  options: { readonly directory: string; readonly name: string },
  deps: RepairDeps,
): Promise<RebuildSources | undefined> {
  const { nodeId, clusterId } = await openIdentity(options, deps);
  if (clusterId === undefined) return undefined;
  const where = [logDirectory(options.directory), { clusterId, nodeId }, deps] as const;
  const log = await openReadOnlyLog(...where).catch(async (error: unknown) => {
    if (!(error instanceof DamagedLogError)) throw error;
    // The next start repairs it.
    const damaged = await DamagedLog.open(...where);
    if (damaged === undefined) throw error.beyondRepair();
    return damaged;
  });
  const { memberships } = log instanceof DamagedLog ? log.outline : log;
  const voters = otherVoters(memberships.at(-1)?.membership, nodeId);
  const isLogWhole = !(log instanceof DamagedLog) && log.base.index === 0;
  await log.close();
  return { clusterId, nodeId, isLogWhole, voters };
}

/**
 * Returns the paths of the damaged states. The list is non-empty exactly while a repair is in progress, even across
 * restarts.
 */
export async function listDamagedStates(directory: string, disk: Disk): Promise<readonly string[]> {
  const repairs = await listRepairs(directory, disk);
  return repairs.filter(({ hasState }) => hasState).map(({ path }) => stateDirectory(path));
}

async function listRepairs(directory: string, disk: Disk): Promise<readonly Repair[]> {
  const repairs: Repair[] = [];
  for (const name of await disk.list(`${directory}/damaged`)) {
    if (!/^\d{1,15}$/.test(name)) continue;
    const path = `${directory}/damaged/${name}`;
    repairs.push({ path, atMs: Number(name), hasState: (await disk.list(path)).includes('state') });
  }
  return repairs;
}

function countsAgainstLimit({ atMs, hasState }: Repair, clock: Clock): boolean {
  return hasState || clock.wall() - atMs < repairWindowMs;
}
