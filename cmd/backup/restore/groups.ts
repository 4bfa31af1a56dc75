/** Where a restore of one database loads its data (Z-19). Everything but the move fails before anything is written. */
import { featureVersions, versionFor } from '../../../api/model/index.ts';
import { UpgradeRequiredError, type NodeStatus } from '../../../api/index.ts';
import { ignoreFailure } from '../../../base/errors.ts';
import type { ClusterClient } from '../../../client/core/index.ts';
import { loadingGroupOf } from '../../../storage/backup/restore/index.ts';
import { findLoadShortage, featuresToLoad, type LoadPart } from '../../../storage/index.ts';
import { CommandError, UsageError } from '../../common/errors.ts';
import { exitCodes } from '../../exit-codes.ts';
import { followMove } from '../../group/moves.ts';
import type { BackupContext } from '../context.ts';
import { listGroups, type LiveGroup } from '../live-groups.ts';
import type { StoredLoad } from './journal.ts';
import type { OwnerSearch } from './owner.ts';
import { findStatus } from '../../common/find-status.ts';
import type { DatabaseTarget } from './target.ts';

export type LoadPlan = NonNullable<Awaited<ReturnType<ClusterClient['catalog']['planRestore']>>>;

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
  if (plan !== undefined) return await limitToEndpoint(context, plan);
  const replaced = replaces && live;
  const regions = force ? [] : [region, replaced?.region ?? ''].filter((each) => each !== '');
  const group = replaced?.group ?? to ?? 'g1';
  const hasGroups = group !== 'g1' || regions.length > 0 || databases.some((each) => each.group);
  const statuses = hasGroups
    ? await checkOlderGroups(context, { group, regions, replaced: replaces?.name })
    : [await findStatus(context)];
  for (const status of statuses) requireSpace(status, bytes);
  const loading = Math.min(...statuses.map((each) => each.clusterVersion ?? 1));
  // The older node checks each record before it passes the record on.
  const { clusterVersion: passing = 1 } = await findStatus(context);
  const clusterVersion = Math.min(loading, passing);
  if (clusterVersion < loading && content.bytes !== undefined)
    context.output.note(
      `the endpoint runs an older release, and passes on only what cluster version ${passing} has, which excludes stored results; to restore everything, use a node of g1`,
    );
  return { group, region: replaced?.region ?? '', isDirect: false, isLost: false, clusterVersion };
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

/** A node of an older release makes no plan. Returns the status of the nodes that the data passes through. */
async function checkOlderGroups(
  context: BackupContext,
  {
    group,
    regions,
    replaced,
  }: {
    readonly group: string;
    readonly regions: readonly string[];
    readonly replaced: string | undefined;
  },
): Promise<readonly NodeStatus[]> {
  const groups = await listGroups(context);
  if (replaced !== undefined && (await context.client.groups.list()).ownerless.includes(replaced))
    throw conflict(
      `no group owns ${replaced}, and the node runs an older release. Finish the upgrade, or first run "kvorum db move ${replaced} --to GROUP --empty"`,
    );
  const statuses: NodeStatus[] = [];
  for (const name of new Set(['g1', group])) {
    const found = groups.find((each) => each.name === name);
    const left = regions.find((region) => region !== found?.region);
    if (left !== undefined)
      throw new UsageError(
        `the database must stay in region ${left}, but the restore loads it into group ${name}, which has a node outside. Nothing was written. To accept that, pass --force`,
      );
    if (found?.state !== 'active' || found.problem !== '')
      throw conflict(found?.problem || `group ${name} takes no databases`);
    statuses.push(...(await askNodes(context, found)));
  }
  return statuses;
}

/** An older node would pass on records that the group cannot apply, so the group's version must be known. */
async function askNodes(
  context: BackupContext,
  { name, endpoints }: LiveGroup,
): Promise<readonly NodeStatus[]> {
  const asked = [...new Set([...endpoints, ...context.options.endpoints])].map(
    async (each) => await context.client.status(each).catch(ignoreFailure),
  );
  const statuses = (await Promise.all(asked))
    .filter((status) => status !== undefined)
    .filter(({ group }) => (group || 'g1') === name);
  if (statuses.length > 0) return statuses;
  throw conflict(
    `the space and version of group ${name} cannot be checked; add a node of ${name} to --endpoint`,
  );
}

/** A status lacks the size of the disk, which is taken to be half full. */
function requireSpace({ name, diskRoom }: NodeStatus, bytes: number): void {
  const free = diskRoom?.freeBytes;
  const shortage = free === undefined ? undefined : findLoadShortage(bytes, free, 2 * free);
  if (shortage !== undefined)
    throw conflict(`the restore loads into node ${name}, which ${shortage}`);
}

function conflict(message: string): CommandError {
  return new CommandError(message, { exitCode: exitCodes.otherError, code: 'GROUP_CONFLICT' });
}

export async function requireLoadable(
  parts: AsyncIterable<LoadPart>,
  { clusterVersion }: LoadPlan,
  signal: AbortSignal,
): Promise<void> {
  for await (const { action } of parts) {
    signal.throwIfAborted();
    const needed = versionFor(featuresToLoad(action));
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

/** Only for a copy that was loaded into the first group below cluster version 5, or whose original has moved since. */
export async function moveCopy(
  copy: { readonly id: string; readonly name: string },
  plan: LoadPlan,
  group: string,
  context: BackupContext,
): Promise<void> {
  const { client, output } = context;
  const from = loadingGroupOf(plan);
  if (from === group) return;
  output.note(`moving the copy to group ${group}`);
  await client.groups.move(copy.id, group);
  await followMove(context, { ...copy, createdMs: 0, group: from }, group);
  context.onSending('catalog');
}
