/** Turns the chosen survivor's data directory into the seed of a new cluster. */
import { asLogIndex } from '../../base/brand.ts';
import {
  beginSwap,
  finishSwap,
  recoveryWorkDirectory,
  storeRecoveryRecord,
  replayEntries,
} from '../../storage/index.ts';
import type { RecoveryRecord } from '../../storage/index.ts';
import { detachedGroupOf, seedDataDirectory } from '../seed.ts';
import type { SeedDeps } from '../seed.ts';
import type { Source } from './ranking.ts';
import { copyState, withState } from './state-copy.ts';
import type { Survivor } from './survivor.ts';

const applyBytesMax = 1024 * 1024;
/** Limits on what a recovery inherits from earlier ones. */
const formerClustersMax = 16;
const formerPeersMax = 64;

/**
 * All survivors must be locked. Until the new files are complete, nothing of the old ones changes. After a crash in the
 * swap, `finishSwap` does the rest. `group` is the survivor's, if its cluster has others.
 */
export async function reseedFrom(
  source: Source<Survivor>,
  survivors: readonly Survivor[],
  isRehearsal: boolean,
  deps: SeedDeps,
): Promise<RecoveryRecord & { readonly group: string | undefined }> {
  const { disk, clock } = deps;
  const { directory, clusterId, nodeId, record: earlier } = source.chosen;
  const members = survivors.flatMap(({ log }) => Array.from(log?.membership?.members ?? []));
  const ownFirst = members.toSorted(([a], [b]) => Number(b === nodeId) - Number(a === nodeId));
  const peers = new Set([
    ...ownFirst.map(([, { peerAddress }]) => peerAddress),
    ...(earlier?.formerPeers ?? []),
  ]);
  const record: RecoveryRecord = {
    recoveredAt: clock.wall(),
    formerClusterIds: [
      clusterId,
      ...(earlier?.formerClusterIds.slice(0, formerClustersMax - 1) ?? []),
    ],
    formerPeers: [...peers].slice(0, formerPeersMax),
    ...(isRehearsal && { formerClusterIds: [], formerPeers: [] }),
  };
  const built = `${recoveryWorkDirectory(directory)}/seed`;
  const lastIndex = Math.max(
    ...survivors.map(({ log, state }) => log?.last.index ?? state?.index ?? 0),
  );
  const { built: group } = await seedDataDirectory(
    {
      directory: built,
      lastIndex,
      stopsBackup: isRehearsal,
      build: async (path) => await buildState(source, path, deps),
    },
    deps,
  );
  await storeRecoveryRecord(built, record, disk);
  await beginSwap(directory, built, disk);
  await finishSwap(directory, disk);
  return { ...record, group };
}

async function buildState(
  { chosen, stateOf, last }: Source<Survivor>,
  path: string,
  deps: SeedDeps,
): Promise<string | undefined> {
  if (stateOf !== undefined) await copyState(stateOf.directory, path, deps.disk);
  return await withState(path, deps, async (state) => {
    while (chosen.log !== undefined && state.lastApplied < last.index) {
      await replayEntries(
        state,
        chosen.log.entriesFrom(asLogIndex(state.lastApplied + 1), applyBytesMax),
      );
    }
    await state.checkpoint();
    return detachedGroupOf(state);
  });
}
