/** Connects a node to the other Raft groups of its cluster. */
import { firstClusterVersion } from '../api/model/index.ts';
import { ignoreFailure } from '../base/errors.ts';
import { GroupCaller, withStreamTimeouts } from '../rpc/index.ts';
import { groupDefaults, Groups, type ContinuousBackup } from '../service/index.ts';
import type { UsageMeter } from '../storage/index.ts';
import { healthLimitsOf } from './health/limits.ts';
import { quorumHealthOf } from './health/quorum-health.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';

/** The membership, and the first leader's empty entry. */
const bootstrapEntryCount = 2;
const replayMsMax = 1000;

/** Until a new leader has applied its log, it may not know that its cluster is a group. */
export async function findVersionCeiling(
  { isEmbedded }: NodeSettings,
  { node, gateway }: CoreParts,
  { context, ceiling }: Groups,
): Promise<number> {
  const { lastIndex } = node.status();
  if (isEmbedded === true || lastIndex <= bootstrapEntryCount || context.term !== undefined)
    return ceiling.version;
  const deadline = context.deadlineIn(replayMsMax);
  const isApplied = await gateway.whenApplied(lastIndex, { deadline }).catch(ignoreFailure);
  return isApplied === true ? ceiling.version : firstClusterVersion;
}

export function startGroups(
  settings: NodeSettings,
  ports: NodePorts,
  parts: CoreParts & { readonly backup: ContinuousBackup },
  usage: UsageMeter,
  onCeilingRaised: () => void,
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
      onCeilingRaised,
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
