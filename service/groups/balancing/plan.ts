/** The balancer's decisions, as pure functions of a survey. */
import type { groupWire as wire } from '../../../storage/index.ts';
import { isInRegion } from '../context.ts';
import {
  canSend,
  findConcerns,
  findObstacle,
  isActive,
  keepsAside,
  type Arrival,
  type Concern,
  type SurveyedGroup,
} from './fitness.ts';
import type { Residents } from '../directory/locations.ts';
import {
  amountIn,
  countDatabases,
  floors,
  leastOf,
  Projection,
  type Measure,
  type PlannedMove,
  type ProjectedGroup,
  type Survey,
} from './projection.ts';
import { evenOut, relieveDisks } from './relief.ts';

/** The required moves of one group and region in one plan. The next plan follows at once. */
const requiredMax = 200;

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
  survey: Survey,
  region: string,
  arrival: Arrival = {},
): SurveyedGroup | undefined {
  const chosen = chooseAmong(countDatabases(survey), region, arrival);
  return survey.groups.find(({ number }) => number === chosen?.number);
}

function chooseAmong(
  groups: readonly ProjectedGroup[],
  region: string,
  { source, bytes }: Arrival,
): ProjectedGroup | undefined {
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
  const count = groups.reduce((sum, { databaseCount }) => sum + databaseCount, 0);
  const shareOf = (group: SurveyedGroup, measure: Measure): number => {
    const total = groups.reduce((sum, each) => sum + amountIn(each, measure), 0);
    return total < floors[measure] ? 0 : amountIn(group, measure) / total;
  };
  // The count spreads databases that are created together, before any has a load.
  const scoreOf = (group: ProjectedGroup): number =>
    penaltyOf(group) +
    shareOf(group, 'writesPerSecond') +
    shareOf(group, 'bytes') +
    (2 * group.databaseCount) / Math.max(1, count);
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

/** Returns the next set of moves, for the most urgent reason. With the balancer off, only a draining group has any. */
export function planMoves(survey: Survey, isOn: boolean): readonly PlannedMove[] {
  const plan = new Projection(survey);
  for (const residents of survey.locations.residents) addRequired(plan, residents, isOn);
  if (!isOn) return plan.moves;
  if (plan.moves.length === 0) relieveDisks(plan);
  if (plan.moves.length === 0) evenOut(plan, 'writes');
  if (plan.moves.length === 0) evenOut(plan, 'size');
  return plan.moves;
}

function addRequired(
  plan: Projection,
  { group, region, locations }: Residents,
  isOn: boolean,
): void {
  const source = plan.find(group);
  if (source === undefined || !canSend(source)) return;
  if (!source.isDraining && (!isOn || isInRegion(source, region))) return;
  const reason = source.isDraining ? 'drain' : 'region';
  // An operator has asked for a drain, so a weaker group will do.
  const findFit = (arrival: Arrival): readonly ProjectedGroup[] =>
    plan.groups.filter(
      (target) =>
        isActive(target) &&
        isInRegion(target, region) &&
        findObstacle(target, arrival) === undefined &&
        (source.isDraining || !weakens(target, arrival)),
    );
  if (findFit({ source, region }).length === 0) return;
  const missing = new Set(source.report?.missing);
  const countMax = plan.moves.length + requiredMax;
  for (const [database, location] of locations) {
    if (location.target !== undefined || missing.has(database)) continue;
    const arrival = { source, region, bytes: plan.loadOf(location).bytes };
    const fit = findFit(arrival);
    const preferred = fit.filter((target) => !keepsAside(target, database));
    const to = chooseAmong(preferred.length > 0 ? preferred : fit, region, arrival)?.number;
    if (to !== undefined) plan.add({ location, to, reason });
    if (plan.moves.length === countMax) return;
  }
}

function weakens(target: SurveyedGroup, arrival: Arrival): boolean {
  return findConcerns(target, arrival).some(({ kind }) => kind === 'redundancy');
}
