/** The Raft groups of the running cluster. */
import type { GroupsOverview } from '../../api/index.ts';
import { locateMember } from '../../net/index.ts';
import type { BackupContext } from './context.ts';

export type LiveGroup = GroupsOverview['groups'][number] & {
  readonly endpoints: readonly string[];
};

/** The first group comes first. A detached group is alone: the others that it lists may belong to the original. */
export async function listGroups({
  client,
  options: { endpoints },
}: BackupContext): Promise<readonly LiveGroup[]> {
  const { groups, detached, ownGroup } = await client.groups.list();
  const places = { namedBy: endpoints[0] ?? '', endpoints };
  return groups
    .filter(({ name, state }) => (detached ? name === ownGroup : state !== 'joining'))
    .map((group) => ({
      endpoints: group.nodes.map(({ grpcAddress }) => locateMember(grpcAddress, places)),
      ...group,
    }));
}
