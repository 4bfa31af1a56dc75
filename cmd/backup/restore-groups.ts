/** What a restore of one database must do in a cluster of several groups. A load always lands in the first. */
import type { RestoredState } from '../../storage/backup/restore/index.ts';
import { UsageError } from '../common/errors.ts';
import { followMove } from '../group/moves.ts';
import type { BackupContext } from './context.ts';
import { listGroups } from './live-groups.ts';
import type { OwnerSearch } from './restore-owner.ts';

export async function findLiveGroups(
  context: BackupContext,
  database: string,
): Promise<OwnerSearch['live']> {
  const databases = await context.client.catalog.databases();
  const groups = databases.some(({ group }) => group) ? await listGroups(context) : [];
  const owner = databases.find(({ name }) => name === database)?.group;
  return {
    all: groups.map(({ clusterId }) => clusterId),
    owner: groups.find(({ name }) => name === owner)?.clusterId,
  };
}

/** Throws if the load would take the data out of its region, or of that of the database that it replaces. */
export async function checkRegion(
  context: BackupContext,
  { machine, header }: RestoredState,
  {
    database,
    replacedId,
    force,
  }: {
    readonly database: number;
    readonly replacedId: string | undefined;
    readonly force: boolean;
  },
): Promise<void> {
  const { client, io } = context;
  const replaced =
    replacedId === undefined
      ? undefined
      : (await client.catalog.databases()).find(({ id }) => id === replacedId);
  const own = header.region ?? machine.catalog.directory.locationOf(database).region;
  for (const region of new Set([own, replaced?.region ?? ''])) {
    if (region === '') continue;
    const [first] = await listGroups(context);
    if (first?.region !== region && !force)
      throw new UsageError(
        `the database must stay in region ${region}, but a restore loads it into group g1, which has a node outside. Nothing was written. To accept that, pass --force`,
      );
    if (replaced?.region !== region)
      io.writeError(`warning: the restored data is not bound to region ${region}\n`);
  }
}

/** A replacement needs both databases in one group. */
export async function moveBeside(
  copy: { readonly id: string; readonly name: string },
  replacedId: string,
  context: BackupContext,
): Promise<void> {
  const { client, output } = context;
  const group = (await client.catalog.databases()).find(({ id }) => id === replacedId)?.group;
  if (!group || group === 'g1') return;
  output.note(`moving the copy to group ${group}`);
  await client.groups.move(copy.id, group);
  await followMove(context, { ...copy, createdMs: 0, group: 'g1' }, group);
  context.onSending('catalog');
}
