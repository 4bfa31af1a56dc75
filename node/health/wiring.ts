/** The part of `startNode` that watches the node's health. */
import type { CoreParts, NodePorts, NodeSettings } from '../ports.ts';
import { HealthMonitor } from './monitor.ts';
import type { HealthDeps } from './monitor.ts';
import { ProbeFile } from './probe-file.ts';

export function startHealth(
  { admission, joinsAsGroup }: NodeSettings,
  ports: NodePorts,
  parts: CoreParts &
    Pick<HealthDeps, 'hasState' | 'isRemoved' | 'isolationReason' | 'snapshot' | 'onChange'>,
): HealthMonitor {
  const { dataDir, clock, logger, opened, onFatal } = ports;
  const monitor = new HealthMonitor({
    ...parts,
    nodeId: dataDir.identity.nodeId,
    isReplica: admission.kind === 'replica',
    lacksState: () => parts.gateway.lacksState,
    isJoiningGroup: () => {
      const { identity, groups } = parts.stores.stateMachine.catalog.directory;
      if (identity === undefined) return joinsAsGroup !== undefined;
      return groups.get(identity.number)?.isJoining === true;
    },
    probe: new ProbeFile(dataDir.directory, dataDir.plainDisk),
    space: () => ({ isLow: parts.diskRoom().isLow, isWaiting: dataDir.room.isWaiting }),
    clock,
    logger,
    onFatal,
  });
  if (parts.runs('health_checks')) monitor.start();
  opened.add(async () => await monitor.close());
  return monitor;
}
