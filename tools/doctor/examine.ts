/** The one source of what `kvorum doctor`, `kvorum status` and the console know about all groups. */
import type { GroupsOverview } from '../../api/index.ts';
import { ignoreFailure } from '../../base/errors.ts';
import { checkEndpoints, checkWaiting } from './checks/quorum.ts';
import { isSameNode, waitingNodesOf } from './cluster-view.ts';
import { diagnoseGroups } from './diagnose-groups.ts';
import { bySeverity, diagnose } from './diagnose.ts';
import type { Diagnosis } from './finding.ts';
import { isRetired, type GroupView, type GroupViews } from './group-views.ts';

export type Examination = GroupViews & {
  /** See `bestInformed`. */
  readonly overview: GroupsOverview | undefined;
  readonly diagnosis: Diagnosis;
};

/** Asks a node of `group`. */
export type ListGroups = (group: GroupView) => Promise<GroupsOverview | undefined>;

/** Asks each group what it hears from the others, so that the result does not depend on the caller's endpoints. */
export async function examine(
  { view, groups: viewed }: GroupViews,
  list: ListGroups,
): Promise<Examination> {
  if (viewed.length === 0)
    return { view, groups: [], overview: undefined, diagnosis: diagnose(view) };
  const asked = chooseAsked(viewed);
  const withOverview = async (group: GroupView): Promise<GroupView> =>
    asked.includes(group) ? { ...group, overview: await list(group).catch(ignoreFailure) } : group;
  const groups = await Promise.all(viewed.map(withOverview));
  const overview = bestInformed(groups.filter((group) => group.overview !== undefined))?.overview;
  const { findings, unexamined } = diagnoseGroups(groups, overview);
  const all = [...findings, ...checkUnlisted({ view, groups })].toSorted(bySeverity);
  return { view, groups, overview, diagnosis: { findings: all, unexamined } };
}

/** The first group that can give an overview, because the first group of all has the newest directory. */
export function bestInformed(groups: readonly GroupView[]): GroupView | undefined {
  const asked = chooseAsked(groups);
  return asked.find((group) => !isRetired(group) && group.state !== 'stale') ?? asked[0];
}

/** A group that is joining or has no leader may hold the call until it times out, so it is the last choice. */
function chooseAsked(groups: readonly GroupView[]): readonly GroupView[] {
  const led = groups.filter(({ view, state }) => view.leader !== undefined && state !== 'joining');
  return led.length > 0 ? led : groups.filter(({ view }) => view.members.length > 0);
}

/** Checks the caller's endpoints that no group lists. */
function checkUnlisted({ view, groups }: GroupViews): Diagnosis['findings'] {
  const listed = groups.flatMap((group) => waitingNodesOf(group.view));
  const waiting = waitingNodesOf(view).filter(
    (node) => !listed.some((each) => isSameNode(each, node)),
  );
  const foreign = (view.foreign ?? []).filter(
    (reason) => !groups.some((group) => group.view.foreign?.includes(reason) === true),
  );
  const rest = { ...view, members: [], waiting, foreign };
  return [...checkWaiting(rest), ...checkEndpoints(rest)];
}
