/** The balancer's decisions, as pure functions of a survey. */
import type { groupWire as wire } from '../../storage/index.ts';
import { isInRegion } from './context.ts';
import {
  findConcerns,
  findObstacle,
  hasRoom,
  type Arrival,
  type Concern,
  type SurveyedGroup,
} from './fitness.ts';

export type Survey = {
  readonly groups: readonly SurveyedGroup[];
  readonly locations: readonly wire.Residence[];
  readonly nowMs: number;
};

export type PlannedMove = {
  readonly database: number;
  readonly from: number;
  readonly to: number;
  readonly reason: 'drain' | 'region' | 'disk' | 'writes' | 'size';
};

type Measure = 'writesPerSecond' | 'bytes';

/** Less than this in a group is not worth a move. */
const floors = { writesPerSecond: 100, bytes: 256 * 1024 * 1024 };

/** A group above this many times the mean gives a database away. */
const excess = 1.2;

/** A database's share of the difference between two groups. Near 1, its move would only reverse the difference. */
const gapShareMin = 0.01;
const gapShareMax = 0.7;

/** A database that has moved stays for this long, unless it must leave. */
const settlingMs = 30 * 60_000;

/** A group with less of its disk free gives databases away. */
const freeShareMin = 0.2;

/** Each outweighs any difference in load. */
const penalties: Readonly<Record<Concern['kind'], number>> = {
  down: 1000,
  directory: 1000,
  space: 400,
  clock: 200,
  redundancy: 40,
  room: 20,
  reads: 10,
  version: 10,
};

/** Returns the least loaded of the fittest groups. */
export function chooseGroup(
  { groups, locations }: Survey,
  region: string,
  { source, bytes }: Arrival = {},
): SurveyedGroup | undefined {
  const candidates = groups.filter((group) => isActive(group) && isInRegion(group, region));
  const penaltyOf = (group: SurveyedGroup): number => {
    const concerns = findConcerns(group, { source, bytes, region });
    // A new database has no group to compare with, except the other choices.
    const isWeak =
      source === undefined && candidates.some((other) => weakens(group, { source: other, region }));
    return concerns.reduce(
      (sum, { kind }) => sum + penalties[kind],
      isWeak ? penalties.redundancy : 0,
    );
  };
  const counts = new Map<number, number>();
  for (const { group } of locations) counts.set(group, (counts.get(group) ?? 0) + 1);
  const shareOf = (group: SurveyedGroup, measure: Measure): number => {
    const total = totalOf(groups, measure);
    return total < floors[measure] ? 0 : loadOf(group, measure) / total;
  };
  // The count spreads databases that are created together, before any has a load.
  const scoreOf = (group: SurveyedGroup): number =>
    penaltyOf(group) +
    shareOf(group, 'writesPerSecond') +
    shareOf(group, 'bytes') +
    (2 * (counts.get(group.number) ?? 0)) / locations.length;
  return leastOf(candidates, scoreOf);
}

/** Describes a move of the database for `findConcerns`. */
export function arrivalOf(
  { groups }: Survey,
  { database, group, region }: wire.Residence,
): Arrival {
  const source = groups.find(({ number }) => number === group);
  const bytes = source?.report?.databases.find((each) => each.database === database)?.bytes;
  return { source, bytes, region };
}

/** Returns the next move. With the balancer off, only a draining group gives databases away. */
export function planMove(survey: Survey, isOn: boolean): PlannedMove | undefined {
  const required = findRequired(survey, isOn);
  if (required !== undefined || !isOn) return required;
  return findRelief(survey, 'disk') ?? findRelief(survey, 'writes') ?? findRelief(survey, 'size');
}

function findRequired(survey: Survey, isOn: boolean): PlannedMove | undefined {
  const byNumber = new Map(survey.groups.map((group) => [group.number, group]));
  const hopeless = new Set<string>();
  for (const location of survey.locations) {
    const { database, group: from, target, region } = location;
    const source = byNumber.get(from);
    if (source?.report === undefined || target !== undefined || !canSend(source)) continue;
    if (!source.isDraining && (!isOn || isInRegion(source, region))) continue;
    const arrival = arrivalOf(survey, location);
    const need = `${from} ${region} ${arrival.bytes}`;
    if (source.report.missing.includes(database) || hopeless.has(need)) continue;
    // An operator has asked for a drain, so a weaker group will do.
    const fit = survey.groups.filter(
      (group) =>
        findObstacle(group, arrival) === undefined &&
        (source.isDraining || !weakens(group, arrival)),
    );
    const choose = (groups: readonly SurveyedGroup[]): SurveyedGroup | undefined =>
      chooseGroup({ ...survey, groups }, region, arrival);
    const chosen = choose(fit.filter((group) => !keepsAside(group, database))) ?? choose(fit);
    if (chosen !== undefined)
      return { database, from, to: chosen.number, reason: source.isDraining ? 'drain' : 'region' };
    hopeless.add(need);
  }
  return undefined;
}

function findRelief(survey: Survey, reason: 'disk' | 'writes' | 'size'): PlannedMove | undefined {
  const measure = reason === 'writes' ? 'writesPerSecond' : 'bytes';
  const groups = survey.groups.filter((group) => isActive(group) && canSend(group));
  // A group that has just taken a database would look as empty as before, and get the next one too.
  if (reason === 'size' && groups.some(({ report }) => report?.lacksSizes === true))
    return undefined;
  const limitOf = (of: Measure): number =>
    Math.max(floors[of], (excess * totalOf(groups, of)) / groups.length);
  const [limit, writesMax] = [limitOf(measure), limitOf('writesPerSecond')];
  const locations = new Map(survey.locations.map((each) => [each.database, each]));
  const sources = groups.filter((group) =>
    reason === 'disk' ? !hasRoom(group, 0, freeShareMin) : loadOf(group, measure) > limit,
  );
  for (const source of sources.toSorted((a, b) => loadOf(b, measure) - loadOf(a, measure))) {
    const options: (PlannedMove & { readonly gain: number })[] = [];
    for (const load of source.report?.databases ?? []) {
      const { database } = load;
      const location = locations.get(database);
      if (location?.group !== source.number || location.target !== undefined) continue;
      if (location.movedMs > 0 && survey.nowMs < location.movedMs + settlingMs) continue;
      for (const target of groups) {
        if (
          target === source ||
          keepsAside(target, database) ||
          !isInRegion(target, location.region) ||
          findConcerns(target, { source, bytes: load.bytes, region: location.region }).length > 0
        )
          continue;
        // The target would give a database back.
        if (
          reason === 'size' &&
          load.writesPerSecond > 0 &&
          loadOf(target, 'writesPerSecond') + load.writesPerSecond > writesMax
        )
          continue;
        const gain =
          reason === 'disk'
            ? reliefOf(source, load.bytes)
            : gainOf(load[measure], loadOf(source, measure) - loadOf(target, measure));
        if (gain > 0)
          options.push({ database, from: source.number, to: target.number, reason, gain });
      }
    }
    const best = leastOf(options, ({ gain }) => -gain);
    if (best !== undefined)
      return { database: best.database, from: best.from, to: best.to, reason };
  }
  return undefined;
}

/** A move to the group would delete that copy. */
function keepsAside({ report }: SurveyedGroup, database: number): boolean {
  return report?.kept.some((copy) => copy.database === database && copy.keptUntilMs > 0) === true;
}

/** Highest for half of the gap, which makes the two groups equal. */
function gainOf(amount: number, gap: number): number {
  return amount >= gapShareMin * gap && amount <= gapShareMax * gap ? amount * (gap - amount) : 0;
}

/** Something else may fill the disk, and small databases would leave in vain. */
function reliefOf({ report }: SurveyedGroup, bytes: number): number {
  return bytes >= (report?.diskBytes ?? 0) / 10_000 ? bytes : 0;
}

function weakens(target: SurveyedGroup, arrival: Arrival): boolean {
  return findConcerns(target, arrival).some(({ kind }) => kind === 'redundancy');
}

/** A group learns of its moves from the directory. */
function canSend({ report }: SurveyedGroup): boolean {
  return report !== undefined && !report.directoryProblem;
}

function isActive({ isJoining, isDraining, isRemoved }: wire.Group): boolean {
  return !isJoining && !isDraining && !isRemoved;
}

function loadOf({ report }: SurveyedGroup, measure: Measure): number {
  return report?.[measure] ?? 0;
}

function totalOf(groups: readonly SurveyedGroup[], measure: Measure): number {
  return groups.reduce((sum, group) => sum + loadOf(group, measure), 0);
}

function leastOf<Item>(items: readonly Item[], scoreOf: (item: Item) => number): Item | undefined {
  return items
    .map((item) => ({ item, score: scoreOf(item) }))
    .toSorted((a, b) => a.score - b.score)[0]?.item;
}
