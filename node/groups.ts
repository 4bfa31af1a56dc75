/** Connects a node to the other Raft groups of its cluster. */
import { GroupCaller, withStreamTimeouts } from '../rpc/index.ts';
import { groupDefaults, Groups } from '../service/index.ts';
import type { UsageMeter } from '../storage/index.ts';
import { healthLimitsOf } from './health/limits.ts';
import { quorumHealthOf } from './health/quorum-health.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';

export function startGroups(
  settings: NodeSettings,
  ports: NodePorts,
  parts: CoreParts,
  usage: UsageMeter,
): Groups {
  const { clock, logger, onFatal, dialer, dataDir, opened } = ports;
  const { self, stores } = parts;
  const caller = new GroupCaller(
    clock,
    withStreamTimeouts(dialer.dialPeer, self.electionTimeoutMs, clock),
  );
  const groups = new Groups(
    {
      ...parts,
      name: settings.name,
      clusterId: self.clusterId,
      limits: { ...groupDefaults, ...settings.limits?.groups },
      joins: settings.joinsAsGroup,
      clock,
      logger,
      onFatal,
      usage,
      isSalvaged: dataDir.isSalvaged,
      machine: stores.stateMachine,
      impairedVoters: () => {
        const core = parts.node.status();
        const limits = healthLimitsOf(core.leaderTimeoutMs, false);
        return quorumHealthOf(core, undefined, limits).impaired.length;
      },
      disk: () => {
        const { totalBytes, pressure } = dataDir.room.budget;
        const { freeBytes = Infinity } = parts.diskRoom();
        const sizes = Number.isFinite(totalBytes + freeBytes)
          ? { totalBytes, freeBytes }
          : { totalBytes: 0, freeBytes: 0 };
        return { isTight: pressure !== 'none', ...sizes };
      },
    },
    caller.call,
  );
  opened.add(async () => {
    const stopped = groups.stop();
    caller.close();
    await stopped;
  });
  // A node without a leader applies nothing, and must still learn that its group was replaced.
  groups.onApplied();
  return groups;
}
