/** The background work that looks after a node's disk space. */
import type { CompactionPort } from '../../service/index.ts';
import {
  budgetForData,
  Compactor,
  DiskMonitor,
  MassDeletion,
  stateDirectory,
} from '../../storage/index.ts';
import type { DiskStatus } from '../../base/node-state.ts';
import { shrinkAtClose } from './data-budget.ts';
import { heldFilesTask } from './held-files.ts';
import { cutLogs, historyTask, logTask } from './log-budget.ts';
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';

export type DiskCare = {
  readonly status: () => DiskStatus;
  readonly isCrowded: () => boolean;
  readonly compaction: CompactionPort;
};

/** Must be started after everything that may wait for space when it closes. */
export function startDiskCare(
  settings: NodeSettings,
  ports: NodePorts,
  parts: CoreParts,
  keepsBackup: () => boolean,
): DiskCare {
  const { dataDir, clock, logger, stats, opened, onFatal } = ports;
  const { node, stores, scheduler } = parts;
  const { directory, disk, room } = dataDir;
  const { log, stateMachine } = stores;
  const { isChangeLogSizeFixed } = settings;
  const followsData = settings.followsData === true && parts.runs('shrinking');
  /** Limits nothing on a server, or before the first measurement. */
  let liveBytes = Infinity;
  const logs = { ...stores, room, node };
  for (const taskOf of [logTask, historyTask]) opened.add(scheduler.start(taskOf(logs)).stop);
  // A state that is behind the log gets no checkpoints (S-12).
  room.awaitingBytes = () =>
    stateMachine.lastApplied < log.base.index
      ? 0
      : log.bytesBetween(stateMachine.durableIndex, node.status().commitIndex);
  room.endStart();
  const isHeld = (): boolean => stateMachine.isBeingCopied || keepsBackup();
  const monitor = DiskMonitor.start(directory, {
    disk,
    room,
    clock,
    logger,
    isHeld,
    onChange: (isLow) => node.onDiskSpace(isLow),
    onMeasured: (sizes) => {
      room.budget = budgetForData(sizes.budget, liveBytes);
      room.fillBallast({ ...sizes, logBytes: log.sizeBytes });
    },
  });
  const heldFiles = heldFilesTask({
    isHeld,
    freeBytes: () => monitor.status.freeBytes,
    budget: () => room.budget,
  });
  opened.add(scheduler.start(heldFiles).stop);
  const measureState = async (): Promise<number> =>
    await stats.directoryBytes(stateDirectory(directory)).catch(() => 0);
  const massDeletion = new MassDeletion(clock);
  const compactor = new Compactor({
    engine: () => dataDir.generations.engine,
    writeMark: () => stateMachine.durableIndex,
    onTableBytes: async (bytes, youngBytes) => {
      if (followsData) {
        liveBytes = bytes;
        const { historyBytes } = budgetForData(room.budget, bytes);
        stateMachine.history.shrinkTo(historyBytes, Math.max(clock.wall(), stateMachine.now));
      } else if (
        isChangeLogSizeFixed !== true &&
        massDeletion.isRecent(bytes, youngBytes) &&
        (await room.hasRoom(0))
      )
        stateMachine.history.shrink(bytes, Math.max(clock.wall(), stateMachine.now));
    },
    cutLogs: async () => await cutLogs(settings, logs),
    measureState,
    scheduler,
    room,
    clock,
    logger,
    onFatal,
  });
  opened.add(async () => {
    monitor.close();
    await Promise.all([
      room.close(),
      followsData ? shrinkAtClose(ports, parts, compactor) : compactor.close(),
    ]);
  });
  return {
    status: () => monitor.status,
    isCrowded: () => monitor.isCrowded,
    compaction: compactor,
  };
}
