/** Turns a node's files or a replayed backup into a seeded data directory. `restore` and `recover` also end in `sealSeed`. */
import { asLogIndex } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import { silentLogger as logger } from '../../../base/logger.ts';
import { sealSeed } from '../../../node/index.ts';
import {
  KvStateMachine,
  logDirectory,
  openReadOnlyLog,
  readIdentity,
  stateMachineDefaults,
  type Identity,
} from '../../../storage/index.ts';
import { SimDisk, type DiskImage } from '../disk/sim-disk.ts';
import { enginesOn, openStateDirectory, statePath } from '../groups/replay.ts';
import { nodeDirectory } from '../node/addresses.ts';

export async function seedFrom(image: DiskImage, clock: Clock): Promise<DiskImage> {
  const disk = new SimDisk(0);
  disk.putImage(image);
  const identity = await readIdentity(nodeDirectory, disk);
  if (identity !== undefined) await applyLog(identity, disk, clock);
  await sealSeed(statePath, {}, { disk, clock, openEngine: enginesOn(disk) });
  return new Map([...disk.image()].filter(([file]) => file.startsWith(`${statePath}/`)));
}

async function applyLog(
  { nodeId, clusterId }: Identity,
  disk: SimDisk,
  clock: Clock,
): Promise<void> {
  invariant(clusterId !== undefined, 'the files are those of a member');
  const log = await openReadOnlyLog(
    logDirectory(nodeDirectory),
    { clusterId, nodeId },
    { disk, clock },
  );
  const directory = await openStateDirectory(disk);
  const state = await KvStateMachine.open(
    { ...stateMachineDefaults, changeLogBytesMax: 0 },
    // `apply` and `checkpoint` throw the same error.
    { directory, clock, logger, onFatal: () => undefined },
  );
  while (state.lastApplied < log.lastIndex)
    state.apply(log.entriesFrom(asLogIndex(state.lastApplied + 1), Infinity));
  await state.checkpoint();
  await state.close();
  await directory.close();
}
