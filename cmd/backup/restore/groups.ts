/** Where a restore of one database loads its data (Z-19). Everything but the move fails before anything is written. */
import { featureVersions, oldestClusterVersion } from '../../../api/model/index.ts';
import { UpgradeRequiredError } from '../../../api/index.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import type { ClusterClient } from '../../../client/core/index.ts';
import { versionToLoad, type LoadPart } from '../../../storage/index.ts';
import { UsageError } from '../../common/errors.ts';
import { followMove } from '../../group/moves.ts';
import type { BackupContext } from '../context.ts';
import { listGroups } from '../live-groups.ts';
import type { StoredLoad } from './journal.ts';
import type { OwnerSearch } from './owner.ts';
import { findStatus } from '../../common/find-status.ts';
import type { DatabaseTarget } from './target.ts';

export type LoadPlan = Awaited<ReturnType<ClusterClient['catalog']['planRestore']>>;

/** Of the database in the backup. */
type Content = { readonly name: string; readonly bytes?: number; readonly region?: string };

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

/** `isLost` is about the replaced database, or else the database with the name of the content. */
export async function planLoad(
  context: BackupContext,
  target: DatabaseTarget,
  content: Content,
): Promise<LoadPlan> {
  const { name, bytes = 0, region = '' } = content;
  const { catalog } = context.client;
  const { replaces, to, force } = target;
  const databases = await catalog.databases();
  const live = databases.find((each) => each.name === (replaces?.name ?? name));
  const databaseId = replaces?.id ?? live?.id;
  const needs = { databaseId, replaces: replaces !== undefined, group: to, bytes, region, force };
  const plan = await catalog.planRestore(needs).catch((error: unknown) => {
    throw isOutsideRegion(error) ? new UsageError(error.message) : error;
  });
  if (plan.clusterVersion < oldestClusterVersion)
    throw new UpgradeRequiredError(oldestClusterVersion, plan.clusterVersion);
  return await limitToEndpoint(context, plan);
}

/** A node of release 0.6.0 passes on the plan of a newer group, but refuses the record of a hold. */
async function limitToEndpoint(context: BackupContext, plan: LoadPlan): Promise<LoadPlan> {
  const needed = featureVersions.heldCopies;
  if (plan.clusterVersion < needed) return plan;
  const { clusterVersion = 1 } = await findStatus(context);
  return clusterVersion < needed ? { ...plan, clusterVersion: needed - 1 } : plan;
}

function isOutsideRegion(error: unknown): error is Error {
  return error instanceof Error && 'reason' in error && error.reason === 'OUTSIDE_REGION';
}

/** A backup of a later cluster version may have records that the group cannot apply yet. */
export async function requireLoadable(
  parts: AsyncIterable<LoadPart>,
  { clusterVersion }: LoadPlan,
  signal: AbortSignal,
): Promise<void> {
  for await (const { action } of parts) {
    signal.throwIfAborted();
    const needed = versionToLoad(action);
    if (needed > clusterVersion) throw new UpgradeRequiredError(needed, clusterVersion);
  }
}

/** Frees the space of an earlier command's load sooner than the leader would. A load that was published stays. */
export async function abortLoad(
  { client: { catalog } }: BackupContext,
  { id, group }: Pick<StoredLoad, 'id' | 'group'>,
): Promise<void> {
  if ((await catalog.databases()).some((each) => each.id === id)) return;
  const aborting =
    group === 'g1' ? catalog.dropDatabase(id) : catalog.abortLoad(id, { group, region: '' });
  await aborting.catch(ignoreFailure);
}

/** A replacement needs both databases in one group, and the original may have moved during the restore. */
export async function moveCopy(
  copy: { readonly id: string; readonly name: string },
  { group: from }: LoadPlan,
  group: string,
  context: BackupContext,
): Promise<void> {
  const { client, output } = context;
  if (from === group) return;
  output.note(`moving the copy to group ${group}`);
  await client.groups.move(copy.id, group);
  await followMove(context, { ...copy, createdMs: 0, group: from }, group);
  context.onSending('catalog');
}
