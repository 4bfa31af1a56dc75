/** Turns a stopped node's files into a seeded data directory. `restore` and `recover` end in the same step, `sealSeed`. */
import { asLogIndex } from '../../../base/brand.ts';
import type { Clock } from '../../../base/clock.ts';
import { invariant } from '../../../base/invariant.ts';
import { silentLogger as logger } from '../../../base/logger.ts';
import { sealSeed } from '../../../node/index.ts';
import {
  Generations,
  KvStateMachine,
  logDirectory,
  openReadOnlyLog,
  readIdentity,
  stateDirectory,
  stateMachineDefaults,
  type Engine,
} from '../../../storage/index.ts';
import { SimDisk, type DiskImage } from '../disk/sim-disk.ts';
import { SimEngine } from '../disk/sim-engine.ts';
import { nodeDirectory } from '../node/addresses.ts';

export async function seedFrom(image: DiskImage, clock: Clock): Promise<DiskImage> {
  const disk = new SimDisk(0);
  disk.putImage(image);
  const path = stateDirectory(nodeDirectory);
  const openEngine = async (directory: string): Promise<Engine> =>
    await SimEngine.open({ directory, isBarrierOn: true }, disk);
  const { nodeId, clusterId } = (await readIdentity(nodeDirectory, disk)) ?? {};
  invariant(nodeId !== undefined && clusterId !== undefined, 'the files are those of a member');
  const log = await openReadOnlyLog(
    logDirectory(nodeDirectory),
    { clusterId, nodeId },
    { disk, clock },
  );
  const directory = await Generations.open({ directory: path }, { disk, openEngine, logger });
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
  await sealSeed(path, {}, { disk, clock, openEngine });
  return new Map([...disk.image()].filter(([file]) => file.startsWith(`${path}/`)));
}
