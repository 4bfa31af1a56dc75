/** The balancer's decisions, as pure functions of a survey. */
import type { groupWire as wire } from '../../storage/index.ts';
import { isInRegion } from './context.ts';

export type SurveyedGroup = wire.Group & {
  /** Undefined if its leader did not respond, and `problem` says why. */
  readonly report: wire.GroupReport | undefined;
  readonly problem: string;
};

export type Survey = {
  readonly groups: readonly SurveyedGroup[];
  readonly residences: readonly wire.Residence[];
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

/** A group with less of its disk free gives databases away, to groups that then still have more than the second. */
const freeShareMin = 0.2;
const targetFreeShareMin = 0.3;

/** Returns the least loaded group that can take a database: one that responds and has room, if there is such. */
export function chooseGroup(
  { groups, residences }: Survey,
  region: string,
  bytes = 0,
): SurveyedGroup | undefined {
  const counts = new Map<number, number>();
  for (const { group } of residences) counts.set(group, (counts.get(group) ?? 0) + 1);
  const shareOf = (group: SurveyedGroup, measure: Measure): number => {
    const total = totalOf(groups, measure);
    return total < floors[measure] ? 0 : loadOf(group, measure) / total;
  };
  // The count spreads databases that are created together, before any has a load.
  const scoreOf = (group: SurveyedGroup): number =>
    (group.report === undefined ? 100 : 0) +
    (hasRoom(group, bytes) ? 0 : 10) +
    shareOf(group, 'writesPerSecond') +
    shareOf(group, 'bytes') +
    (2 * (counts.get(group.number) ?? 0)) / residences.length;
  return leastOf(
    groups.filter((group) => isActive(group) && isInRegion(group, region)),
    scoreOf,
  );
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
  for (const { database, group: from, target, region } of survey.residences) {
    const source = byNumber.get(from);
    if (source?.report === undefined || target !== undefined || hopeless.has(region)) continue;
    if (!source.isDraining && (!isOn || isInRegion(source, region))) continue;
    if (source.report.missing.includes(database)) continue;
    const bytes = source.report.databases.find((each) => each.database === database)?.bytes;
    const groups = survey.groups.filter(
      (group) => group.report !== undefined && !keepsAside(group, database),
    );
    const chosen =
      chooseGroup({ ...survey, groups }, region, bytes) ?? chooseGroup(survey, region, bytes);
    if (chosen?.report !== undefined && !chosen.report.isDiskTight)
      return { database, from, to: chosen.number, reason: source.isDraining ? 'drain' : 'region' };
    hopeless.add(region);
  }
  return undefined;
}

function findRelief(survey: Survey, reason: 'disk' | 'writes' | 'size'): PlannedMove | undefined {
  const measure = reason === 'writes' ? 'writesPerSecond' : 'bytes';
  const groups = survey.groups.filter((group) => isActive(group) && group.report !== undefined);
  // A group that has just taken a database would look as empty as before, and get the next one too.
  if (reason === 'size' && groups.some(({ report }) => report?.lacksSizes === true))
    return undefined;
  const limitOf = (of: Measure): number =>
    Math.max(floors[of], (excess * totalOf(groups, of)) / groups.length);
  const [limit, writesMax] = [limitOf(measure), limitOf('writesPerSecond')];
  const residences = new Map(survey.residences.map((each) => [each.database, each]));
  const sources = groups.filter((group) =>
    reason === 'disk' ? !hasRoom(group, 0, freeShareMin) : loadOf(group, measure) > limit,
  );
  for (const source of sources.toSorted((a, b) => loadOf(b, measure) - loadOf(a, measure))) {
    const options: (PlannedMove & { readonly gain: number })[] = [];
    for (const load of source.report?.databases ?? []) {
      const { database } = load;
      const residence = residences.get(database);
      if (residence?.group !== source.number || residence.target !== undefined) continue;
      if (residence.movedMs > 0 && survey.nowMs < residence.movedMs + settlingMs) continue;
      for (const target of groups) {
        if (
          target === source ||
          keepsAside(target, database) ||
          !isInRegion(target, residence.region) ||
          !hasRoom(target, load.bytes)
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

/** Data takes about twice its size on disk. */
function hasRoom({ report }: SurveyedGroup, bytes: number, share = targetFreeShareMin): boolean {
  if (report?.isDiskTight === true) return false;
  if (report === undefined || report.diskBytes === 0) return true;
  return (
    report.diskFreeBytes - 2 * bytes >= share * Math.min(report.diskBytes, countedDiskBytesMax)
  );
}

/** A larger disk needs no more free space than one of this size. */
const countedDiskBytesMax = 50 * 1024 ** 3;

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
