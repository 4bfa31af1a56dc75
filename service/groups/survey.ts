/** Asks every group for its report, and describes the cluster from them. Any node can. */
import type { MonotonicMs } from '../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import type { GroupsOverview } from '../../api/index.ts';
import { isInRegion, regionOfGroup, type GroupContext } from './context.ts';
import type { GroupLinks } from './links.ts';
import { planMove, type Survey, type SurveyedGroup } from './plan.ts';

export const surveyMsMax = 2000;

export async function takeSurvey(
  context: GroupContext,
  links: GroupLinks,
  deadline: MonotonicMs,
): Promise<Survey> {
  const groups = await Promise.all(
    context.groups.map(async (group): Promise<SurveyedGroup> => {
      try {
        const { report } = await links.call(group.number, { report: true }, deadline);
        return { report, problem: '', ...group };
      } catch (error) {
        ignoreFailure(error);
        return { report: undefined, problem: reasonOf(error), ...group };
      }
    }),
  );
  return withDirectory(context, groups);
}

/** Joins earlier reports to the directory as it is now. */
export function withDirectory(context: GroupContext, surveyed: readonly SurveyedGroup[]): Survey {
  const groups = context.groups.map((group) => {
    const { report, problem = 'it was just added' } =
      surveyed.find(({ number }) => number === group.number) ?? {};
    return {
      report,
      problem,
      ...(group.number === context.directory.ownNumber ? context.own : group),
    };
  });
  return { groups, residences: context.residences, nowMs: context.deps.clock.wall() };
}

export function findOwnerless({ groups, residences }: Survey): readonly number[] {
  const missing = new Map(groups.map(({ number, report }) => [number, new Set(report?.missing)]));
  // The target of a removed source may own the database.
  return residences
    .filter(
      ({ database, group, target }) => missing.get(group)?.has(database) ?? target === undefined,
    )
    .map(({ database }) => database);
}

type Copy = { readonly ownedEpoch?: number | undefined; readonly sealedMs?: number };

/** A restored group serves old data until it is reconnected, so the time alone says little. */
export function byNewestCopy(a: Copy, b: Copy): number {
  return (b.ownedEpoch ?? 0) - (a.ownedEpoch ?? 0) || (b.sealedMs ?? 0) - (a.sealedMs ?? 0);
}

export function describeGroups(context: GroupContext, survey: Survey): GroupsOverview {
  const { groups, residences } = survey;
  const byNumber = new Map(groups.map((group) => [group.number, group]));
  const balancerOn = groups[0]?.isBalancerOff !== true;
  const planned = planMove(survey, balancerOn);
  const named = (
    database: number,
    from: number,
    to: number,
  ): Record<'database' | 'from' | 'to', string> => ({
    database: context.nameOfDatabase(database),
    from: context.nameOfGroup(from),
    to: context.nameOfGroup(to),
  });
  return {
    groups: groups.map((group) =>
      describeGroup(group, residences.filter((each) => each.group === group.number).length),
    ),
    moves: residences.flatMap(({ database, group, target, isCancelled }) => {
      if (target === undefined) return [];
      const report = byNumber.get(group)?.report;
      const progress = report?.moves.find((move) => move.database === database);
      const {
        phase = report ? 'waiting' : 'unknown',
        entries = 0,
        totalEntries = 0,
        problem = byNumber.get(group)?.problem ?? '',
      } = progress ?? {};
      return [
        {
          phase: isCancelled ? 'cancelling' : phase,
          entries,
          totalEntries,
          problem,
          ...named(database, group, target),
        },
      ];
    }),
    balancerOn,
    plan:
      planned === undefined
        ? []
        : [{ reason: planned.reason, ...named(planned.database, planned.from, planned.to) }],
    ownGroup: context.own.name,
    detached: context.isIsolated,
    detachedReason: context.isolationReason,
    copies: groups
      .flatMap(({ name, report }) => (report?.kept ?? []).map((copy) => ({ name, copy })))
      .toSorted((a, b) => byNewestCopy(a.copy, b.copy))
      .map(({ name, copy }) => ({
        database: context.nameOfDatabase(copy.database),
        group: name,
        servedUntilMs: copy.sealedMs,
        keptUntilMs: copy.keptUntilMs,
      })),
    ownerless: findOwnerless(survey).map((database) => context.nameOfDatabase(database)),
    misplaced: residences.flatMap(({ database, group, region }) => {
      const owner = byNumber.get(group);
      return owner === undefined || isInRegion(owner, region)
        ? []
        : [context.nameOfDatabase(database)];
    }),
  };
}

function describeGroup(group: SurveyedGroup, databases: number): GroupsOverview['groups'][number] {
  const { name, clusterId, members: nodes, problem, isJoining, isDraining } = group;
  const { leader = '', writesPerSecond = 0, bytes = 0, copies = 0 } = group.report ?? {};
  const undrained = isJoining ? 'joining' : 'active';
  return {
    name,
    state: isDraining ? 'draining' : undrained,
    clusterId,
    nodes,
    region: regionOfGroup(group),
    databases,
    problem,
    leader,
    writesPerSecond,
    bytes,
    copies,
  };
}
