/** The nodes of every group, as `backup start`, `stop` and `verify` need them. */
import type { BackupStatus, NodeStatus } from '../../../api/index.ts';
import { pause } from '../../../base/clock.ts';
import { viewCluster } from '../../../tools/doctor/index.ts';
import type { ClusterView } from '../../../tools/doctor/index.ts';
import { findCluster } from '../../cluster/status.ts';
import type { BackupContext } from '../context.ts';
import { listGroups } from '../live-groups.ts';

/** A group asks the first for the setting once a second. */
const confirmationMsMax = 5000;
const pollMs = 100;

export type ReachedNode = { readonly id: string; readonly name: string; readonly endpoint: string };

export type GroupNodes = {
  /** Empty in a cluster of one group. */
  readonly name: string;
  readonly nodes: readonly ReachedNode[];
  /** The names of those that do not respond. */
  readonly silent: readonly string[];
  readonly backup: BackupStatus | undefined;
  /** The node that has applied the most. `backup` is from its status. */
  readonly newest: Pick<NodeStatus, 'nodeId' | 'clusterId'> | undefined;
};

export async function findNodes(context: BackupContext): Promise<readonly GroupNodes[]> {
  const endpoints = new Map<string, string>();
  const status: typeof context.client.status = async (endpoint) => {
    const found = await context.client.status(endpoint);
    endpoints.set(found.nodeId, endpoint);
    return found;
  };
  const describe = (group: string, { members }: ClusterView): GroupNodes => {
    const nodes: ReachedNode[] = [];
    const silent = members.length === 0 ? [`group ${group}`] : [];
    for (const { name: plain, standing, status: own } of members) {
      const name = group === '' ? plain : `${group}/${plain}`;
      const endpoint = own && endpoints.get(own.nodeId);
      if (own === undefined || endpoint === undefined) silent.push(name);
      else if (standing !== undefined) nodes.push({ id: own.nodeId, name, endpoint });
    }
    const [newest] = members
      .flatMap((member) => member.status ?? [])
      .toSorted(
        (a, b) =>
          b.appliedIndex - a.appliedIndex ||
          Number(b.role === 'leader') - Number(a.role === 'leader'),
      );
    return { name: group, nodes, silent, backup: newest?.backup, newest };
  };
  const view = await findCluster({ ...context, client: { status } });
  const groups = view.members.some((member) => member.status?.group)
    ? await listGroups(context)
    : [];
  if (groups.length < 2) return [describe('', view)];
  return await Promise.all(
    groups.map(async (group) =>
      describe(group.name, await viewCluster({ status }, group.endpoints)),
    ),
  );
}

/** Waits for the other groups to take the first one's setting, and names those that were not seen to. */
export async function confirmSetting(
  { client, clock, io }: BackupContext,
  groups: readonly GroupNodes[],
  isSet: (backup: BackupStatus | undefined) => boolean,
): Promise<{ readonly unconfirmedGroups?: readonly string[] }> {
  if (groups.length < 2) return {};
  const deadline = clock.monotonic() + confirmationMsMax;
  const confirm = async ({ name, nodes }: GroupNodes): Promise<readonly string[]> => {
    while (nodes.length > 0 && clock.monotonic() < deadline) {
      const found = await Promise.allSettled(
        nodes.map(async ({ endpoint }) => await client.status(endpoint)),
      );
      if (
        found.some(
          (each) =>
            each.status === 'fulfilled' && each.value.role === 'leader' && isSet(each.value.backup),
        )
      )
        return [];
      await pause(clock, pollMs);
    }
    io.writeError(
      `warning: group ${name} has not confirmed the change; it takes it when it reaches g1\n`,
    );
    return [name];
  };
  return { unconfirmedGroups: (await Promise.all(groups.slice(1).map(confirm))).flat() };
}
