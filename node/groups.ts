/** Connects a node to the other Raft groups of its cluster. */
import { findOldRelease, oldestClusterVersion } from '../api/model/index.ts';
import { ignoreFailure } from '../base/errors.ts';
import { GroupCaller, withStreamTimeouts, type LocalCluster } from '../rpc/index.ts';
import { groupDefaults, Groups, type ContinuousBackup } from '../service/index.ts';
import type { groupWire, UsageMeter } from '../storage/index.ts';
import { healthLimitsOf } from './health/limits.ts';
import { quorumHealthOf } from './health/quorum-health.ts';
import type { CoreParts, NodePorts, NodeSettings } from './ports.ts';
import { hasRisen } from './rise.ts';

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
  return isApplied === true ? ceiling.version : oldestClusterVersion;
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
    parts.hello,
  );
  const groups = new Groups(
    {
      ...parts,
      node: parts.heldNode,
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
    async (...call) =>
      hasRisen(stores.stateMachine)
        ? await caller.call(...call)
        : { wasSent: false, reason: 'this node is still starting' },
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

/** Serves calls between groups once this node has risen, unless the calling group runs too old a release. */
export function admitGroupCalls(
  groups: Groups,
  { self, stores, hello }: CoreParts,
): NonNullable<LocalCluster['serveGroupCall']> {
  /** The highest version of each group's release, by cluster id. Only a version that passes is kept. */
  const checks = new Map<string, Promise<number | undefined>>();
  const findOldCaller = async (request: groupWire.GroupRequest): Promise<string | undefined> => {
    const { from, caller, enlist, first, latestClusterVersion } = request;
    if (latestClusterVersion !== undefined || from === self.clusterId) return undefined;
    if (enlist !== undefined) return findOldRelease('the first group', first?.clusterVersion ?? 0);
    const { groups: listed } = groups.context.directory;
    const group = caller ?? listed.values().find(({ clusterId }) => clusterId === from);
    if (group === undefined) return undefined;
    // Nodes of 0.6.0 do not state their release in a call.
    const version = await checks.getOrInsertComputed(from, () => fetchVersion(group, hello));
    const problem =
      version === undefined ? undefined : findOldRelease(`group ${group.name}`, version);
    // The group may be upgraded, and a group that was silent must be asked again.
    if (version === undefined || problem !== undefined) checks.delete(from);
    return problem;
  };
  return async (request) => {
    const errorMessage = hasRisen(stores.stateMachine)
      ? await findOldCaller(request)
      : 'its nodes are still starting';
    return errorMessage === undefined
      ? await groups.serve(request)
      : { redirect: '', errorMessage };
  };
}

/** Returns the highest version of the first of the group's nodes that responds. */
async function fetchVersion(
  { members }: groupWire.Group,
  hello: CoreParts['hello'],
): Promise<number | undefined> {
  const infos = members.map(async ({ peerAddress }) => await hello(peerAddress));
  const info = await Promise.any(infos).catch(() => undefined);
  return info?.maxClusterVersion;
}
