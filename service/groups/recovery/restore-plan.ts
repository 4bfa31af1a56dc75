/** Chooses the group for a restore, and refuses a restore that could not finish. Pure. */
import { GroupConflictError, GroupNotFoundError, NoLeaderError } from '../../../api/index.ts';
import { withFacts } from '../../../base/errors.ts';
import { isError } from '../../../base/realms.ts';
import { awaitsRestore, findLoadShortage } from '../../../storage/index.ts';
import { isInRegion } from '../context.ts';
import { clusterVersionOf, type SurveyedGroup } from '../balancing/fitness.ts';
import { chooseGroup } from '../balancing/plan.ts';
import type { Survey } from '../balancing/projection.ts';
import { findOwnerless } from '../balancing/survey.ts';

/** See `PlanRestoreRequest` and its response in admin.proto. */
type RestoreNeeds = {
  readonly database: number | undefined;
  readonly replaces: boolean;
  readonly group: string;
  readonly region: string;
  readonly bytes: number;
  readonly force: boolean;
};

type RestorePlan = {
  readonly group: string;
  readonly region: string;
  /** Without this, the command of release 0.6.0 would load the data into the first group. */
  readonly isDirect: true;
  readonly isLost: boolean;
  readonly clusterVersion: number;
};

/** Throws a `KvorumError` with the obstacle of the best group, if no group will do. */
export function planRestore(survey: Survey, needs: RestoreNeeds): RestorePlan {
  const location = survey.locations.find(needs.database);
  const replaced = needs.replaces ? location : undefined;
  const isLost = location !== undefined && findOwnerless(survey).includes(location.database);
  const present = survey.groups.find(({ number }) => number === location?.group);
  const named = survey.groups.find(({ name }) => name === needs.group);
  if (needs.group !== '' && named === undefined)
    throw new GroupNotFoundError(`there is no group "${needs.group}"; see "kvorum group list"`);
  if (survey.groups.some(({ number }) => number === replaced?.target))
    throw new GroupConflictError('the database is moving; wait for the move, or cancel the move');
  const owner = replaced === undefined || isLost ? undefined : present;
  if (owner !== undefined && (named ?? owner) !== owner)
    throw new GroupConflictError(
      `the database is in group ${owner.name}, and is replaced there; omit --to`,
    );
  const region = replaced?.region || needs.region;
  const assigned = replaced !== undefined && awaitsRestore(replaced) ? present : undefined;
  const required = owner ?? named ?? assigned;
  const best = chooseGroup(survey, region, { bytes: needs.bytes });
  const candidates = (required ? [required] : [present, best, ...survey.groups])
    .filter((group) => group !== undefined)
    .toSorted((a, b) => Number(isInRegion(b, region)) - Number(isInRegion(a, region)));
  const plans = candidates.map((group) =>
    planIn(group, survey.groups[0] ?? group, { ...needs, isLost, boundTo: replaced?.region }),
  );
  const plan = plans.find((each) => !isError(each)) ?? plans[0] ?? new NoLeaderError();
  if (isError(plan)) throw plan;
  return plan;
}

/** `boundTo` is the region of the replaced database, which `force` does not override. */
type Needs = RestoreNeeds & { readonly isLost: boolean; readonly boundTo: string | undefined };

function planIn(group: SurveyedGroup, first: SurveyedGroup, needs: Needs): RestorePlan | Error {
  const { boundTo, isLost } = needs;
  if (first.report === undefined) return new NoLeaderError(first.problem);
  if (group.report === undefined)
    return new NoLeaderError(
      `${group.problem}. If the group is lost for good, first run "kvorum group remove ${group.name} --force"`,
    );
  const state = findStateObstacle(group, boundTo);
  if (state) return new GroupConflictError(`group ${group.name} ${state}`);
  const region = boundTo ?? (isInRegion(group, needs.region) ? needs.region : '');
  const clusterVersion = Math.min(clusterVersionOf(first), clusterVersionOf(group));
  return (
    findRefusal(group, needs) ?? {
      group: group.name,
      isDirect: true,
      isLost,
      region,
      clusterVersion,
    }
  );
}

function findStateObstacle(group: SurveyedGroup, region = ''): string | undefined {
  if (group.isDraining || group.isJoining)
    return `is ${group.isDraining ? 'draining' : 'still joining'}, and takes no databases`;
  if (!isInRegion(group, region))
    return `has a node outside region ${region}, in which the database must stay`;
  return group.report?.directoryProblem || undefined;
}

function findRefusal(
  group: SurveyedGroup,
  { bytes, region, boundTo = '', force }: Needs,
): Error | undefined {
  const left = [region, boundTo].find((each) => !isInRegion(group, each));
  if (left !== undefined && !force) {
    const message = `group ${group.name} has a node outside region ${left}, in which the database must stay. To accept that, pass --force`;
    return withFacts(new GroupConflictError(message), { reason: 'OUTSIDE_REGION' });
  }
  const { diskBytes = 0, diskFreeBytes = 0 } = group.report ?? {};
  const shortage = diskBytes === 0 ? undefined : findLoadShortage(bytes, diskFreeBytes, diskBytes);
  return shortage === undefined
    ? undefined
    : new GroupConflictError(`group ${group.name} ${shortage}`);
}
