/** The part of `startNode` that opens the log and the state machine, with sizes that fit the volume and the memory. */
import type { ClusterId, NodeId } from '../base/brand.ts';
import {
  logDirectory,
  openStores,
  SpoolFiles,
  stateDirectory,
  stateMachineDefaults,
} from '../storage/index.ts';
import type { OpenStores } from '../storage/index.ts';
import type { LogRepair } from './log-repair.ts';
import { memorySizes } from '../base/memory-budget.ts';
import type { NodePorts, NodeSettings } from './ports.ts';

export async function openSpool(
  { limits }: NodeSettings,
  { dataDir }: NodePorts,
  owner: { readonly clusterId: ClusterId; readonly nodeId: NodeId },
  awaitedBytes: () => number,
): Promise<SpoolFiles> {
  const directory = `${stateDirectory(dataDir.directory)}/spool`;
  return await SpoolFiles.open(
    { directory, owner, fileBytes: limits?.wal?.segmentBytes },
    { disk: dataDir.disk, room: dataDir.room, awaitedBytes },
  );
}

export async function openNodeStores(
  settings: NodeSettings,
  { dataDir, clock, random, logger, onFatal }: NodePorts,
  {
    clusterId,
    isRebuilding,
    logRepair,
  }: {
    readonly clusterId: ClusterId;
    readonly isRebuilding: boolean;
    readonly logRepair: LogRepair;
  },
): Promise<OpenStores> {
  const { limits } = settings;
  const memory = memorySizes(settings.memoryBudgetBytes);
  const { room } = dataDir;
  const { nodeId, incarnation } = dataDir.identity;
  return await openStores(
    {
      logDirectory: logDirectory(dataDir.directory),
      clusterId,
      nodeId,
      incarnation,
      replaysLog: isRebuilding,
      stateMachine: {
        ...stateMachineDefaults,
        checkpointBytesMax: Math.min(room.budget.checkpointBytes, memory.checkpointBytes),
        cacheBytesMax: memory.cacheBytes,
        pinnedBytesMax: memory.pinnedBytes,
        waitingBytesMax: memory.waitingBytes,
        changeLogBytesMax: Math.min(
          settings.changeLogBytesMax,
          settings.isChangeLogSizeFixed ? Infinity : room.budget.historyBytes,
        ),
        changeLogAgeMsMax: settings.changeLogAgeMsMax,
        scalesFiles: settings.followsData,
        isSalvaged: dataDir.isSalvaged,
        ...limits?.stateMachine,
      },
      segmentBytes: room.budget.fileBytes,
      scalesSegments: settings.followsData,
      ...limits?.wal,
    },
    {
      directory: dataDir.generations,
      disk: dataDir.disk,
      repairLog: async (damage, checkpoint) => await logRepair.run(damage, clusterId, checkpoint),
      onSkip: (key) => dataDir.losses?.add([key, key]),
      room,
      clock,
      random,
      logger,
      onFatal,
    },
  );
}
