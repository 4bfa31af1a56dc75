/** Asks every group for its report, and describes the cluster from them. Any node can. */
import type { DatabaseNumber, MonotonicMs } from '../../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../../base/errors.ts';
import type { GroupsOverview } from '../../../api/index.ts';
import { awaitsRestore, type groupWire as wire } from '../../../storage/index.ts';
import { isInRegion, regionOfGroup, type GroupContext } from '../context.ts';
import {
  findConcerns,
  findObstacle,
  type Arrival,
  type ClockOffset,
  type SurveyedGroup,
} from './fitness.ts';
import type { GroupLinks } from '../links.ts';
import { arrivalOf, planMoves } from './plan.ts';
import type { Survey } from './projection.ts';

export const surveyMsMax = 2000;

export async function takeSurvey(
  context: GroupContext,
  links: GroupLinks,
  deadline: MonotonicMs,
): Promise<Survey> {
  const groups = await Promise.all(
    context.groups.map(async (group) => await surveyGroup(context, links, group, { deadline })),
  );
  return withDirectory(context, groups);
}

export async function surveyGroup(
  context: GroupContext,
  links: GroupLinks,
  group: wire.Group,
  { deadline, isBrief }: { readonly deadline: MonotonicMs; readonly isBrief?: boolean },
): Promise<SurveyedGroup> {
  const askedMs = context.deps.clock.wall();
  try {
    const { report } = await links.call(group.number, { report: true, isBrief }, deadline);
    return { report, problem: '', clock: offsetOf(context, report?.nowMs, askedMs), ...group };
  } catch (error) {
    ignoreFailure(error);
    return { report: undefined, problem: reasonOf(error), ...group };
  }
}

/** For a log time that was read between the wall time `askedMs` and now. */
export function offsetOf(
  { deps: { clock } }: GroupContext,
  nowMs: number | undefined,
  askedMs: number = clock.wall(),
): ClockOffset | undefined {
  return nowMs === undefined ? undefined : { minMs: nowMs - clock.wall(), maxMs: nowMs - askedMs };
}

/** This group as the source of a move, without a report. */
export function asSource(context: GroupContext): SurveyedGroup {
  return {
    report: undefined,
    problem: '',
    clock: offsetOf(context, context.logTime),
    ...context.own,
  };
}

/** Joins earlier reports to the directory as it is now. */
export function withDirectory(context: GroupContext, surveyed: readonly SurveyedGroup[]): Survey {
  const groups = context.groups.map((group) => {
    const {
      report,
      clock,
      problem = 'it was just added',
    } = surveyed.find(({ number }) => number === group.number) ?? {};
    return {
      report,
      clock,
      problem,
      ...(group.number === context.directory.ownNumber ? context.own : group),
    };
  });
  return { groups, locations: context.locations, nowMs: context.deps.clock.wall() };
}

export function findOwnerless({ groups, locations }: Survey): readonly number[] {
  const missing = groups.flatMap(
    ({ number, report }) =>
      report?.missing.filter((each) => locations.find(each)?.group === number) ?? [],
  );
  // The target of a removed source may own the database.
  const abandoned = locations
    .where(({ group }) => !groups.some(({ number }) => number === group))
    .filter(({ target }) => target === undefined);
  return [...missing, ...abandoned.map(({ database }) => database)];
}

/** Joins the source's report of a move to what the survey shows of both groups. */
export function progressOf(survey: Survey, location: wire.Residence): wire.MoveProgress {
  const { database } = location;
  const arrival = arrivalOf(survey, location);
  const { source } = arrival;
  const unbegun = {
    database,
    phase: 'waiting',
    entries: 0,
    totalEntries: 0,
    problem: '',
    remainingMs: undefined,
    isPaused: false,
  };
  if (source?.report === undefined)
    return { ...unbegun, phase: 'unknown', problem: source?.problem ?? '' };
  const progress = source.report.moves.find((move) => move.database === database) ?? unbegun;
  if (progress.problem !== '' || progress.phase !== 'waiting') return progress;
  const target = survey.groups.find(({ number }) => number === location.target);
  const cause =
    findConcerns(source).find(({ kind }) => kind === 'directory') ??
    (target && findObstacle(target, arrival));
  return { ...progress, problem: cause?.text ?? '' };
}

type Copy = { readonly ownedEpoch?: number | undefined; readonly sealedMs?: number };

/** A restored group serves old data until it is reconnected, so the time alone says little. */
export function byNewestCopy(a: Copy, b: Copy): number {
  return (b.ownedEpoch ?? 0) - (a.ownedEpoch ?? 0) || (b.sealedMs ?? 0) - (a.sealedMs ?? 0);
}

export function describeGroups(
  context: GroupContext,
  survey: Survey,
  moved: string,
): GroupsOverview {
  const { groups, locations } = survey;
  const asked = locations.find(
    moved === context.nameOfDatabase(0)
      ? 0
      : context.deps.machine.catalog.findByName(moved)?.number,
  );
  const arrival = asked && arrivalOf(survey, asked);
  const byNumber = new Map(groups.map((group) => [group.number, group]));
  const balancerOn = groups[0]?.isBalancerOff !== true;
  const namesOf = (found: readonly { readonly database: DatabaseNumber }[]): string[] =>
    found.map(({ database }) => context.nameOfDatabase(database)).toSorted();
  const ownerless = findOwnerless(survey).map((each) => context.directory.locationOf(each));
  const named = (
    database: DatabaseNumber,
    from: number,
    to: number,
  ): Record<'database' | 'from' | 'to', string> => ({
    database: context.nameOfDatabase(database),
    from: context.nameOfGroup(from),
    to: context.nameOfGroup(to),
  });
  return {
    groups: groups.map((group) =>
      describeGroup(
        group,
        locations.countIn(group.number),
        group === arrival?.source ? undefined : arrival,
      ),
    ),
    moves: locations.moving.flatMap((location) => {
      const { database, group, target, isCancelled } = location;
      if (target === undefined) return [];
      const { phase, entries, totalEntries, remainingMs, problem } = progressOf(survey, location);
      return [
        {
          phase: isCancelled ? 'cancelling' : phase,
          entries,
          totalEntries,
          remainingMs,
          problem,
          ...named(database, group, target),
        },
      ];
    }),
    balancerOn,
    plan: planMoves(survey, balancerOn).map(({ location, to, reason }) => ({
      reason,
      ...named(location.database, location.group, to),
    })),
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
    ownerless: namesOf(ownerless),
    awaitingRestore: namesOf(
      ownerless.filter((each) => awaitsRestore(each) && byNumber.has(each.group)),
    ),
    misplaced: namesOf(
      locations.where(({ group, region }) => {
        const owner = byNumber.get(group);
        return owner !== undefined && !isInRegion(owner, region);
      }),
    ),
  };
}

function describeGroup(
  group: SurveyedGroup,
  databases: number,
  arrival: Arrival | undefined,
): GroupsOverview['groups'][number] {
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
    concerns: findConcerns(group, arrival),
  };
}
