/** Plans the moves that free a full disk, or that make the groups even. The largest loads go first, so few must move. */
import type { groupWire as wire } from '../../../storage/index.ts';
import { isInRegion } from '../context.ts';
import {
  canSend,
  countedDiskBytesOf,
  findConcerns,
  hasRoom,
  isActive,
  keepsAside,
} from './fitness.ts';
import {
  amountIn,
  floors,
  leastOf,
  type Load,
  type Measure,
  type ProjectedGroup,
  type Projection,
} from './projection.ts';

/** Two groups are uneven if one has less than this share of the other's load. */
const evenShareMin = 0.75;
/** Rates are estimates, so a plan may fall short. For a while after a move, a smaller difference counts too. */
const correcting = { ms: 60_000, evenShareMin: 0.85, floorShare: 0.5 };
/** A plan ends at this share. */
const plannedShare = 0.98;

/** A database's share of the difference between two groups. Near 1, its move would only reverse the difference. */
const gapShareMax = 0.7;
/** The share of that difference that all movable databases must have together. */
const gapShareMin = 0.01;

/** A database that has moved stays for this long, unless it must leave. */
const settlingMs = 30 * 60_000;

/** A group with less of its disk free gives databases away, until it has the margin too. */
const freeShareMin = 0.2;
const freeShareMargin = 0.05;

type Candidate = { readonly location: wire.Residence; readonly load: Load };

/** `candidates` ascend, and `rest` is their sum. */
type Offer = { readonly source: ProjectedGroup; readonly candidates: Candidate[]; rest: number };

export function staysUntilMs({ movedMs }: wire.Residence): number {
  return movedMs > 0 ? movedMs + settlingMs : 0;
}

export function relieveDisks(plan: Projection): void {
  const groups = groupsOf(plan);
  for (const source of groups.filter((group) => !hasRoom(group, 0, freeShareMin))) {
    const { report, number } = source;
    // The space of earlier moves is not free yet.
    if (report === undefined || report.copies > 0) continue;
    if (plan.survey.locations.moving.some(({ group }) => group === number)) continue;
    const { candidates, rest } = offerOf(plan, source, 'bytes');
    // Something else fills the disk, and the databases would leave in vain.
    if (rest < report.diskBytes / 10_000) continue;
    const counted = countedDiskBytesOf(report);
    const wanted =
      Math.max(report.diskFreeBytes, freeShareMin * counted) + freeShareMargin * counted;
    for (const candidate of candidates.toReversed()) {
      const fit = groups.filter((target) => mayTake(target, source, candidate));
      const to = leastOf(fit, (target) => amountIn(target, 'bytes'))?.number;
      if (to !== undefined) plan.add({ location: candidate.location, to, reason: 'disk' });
      if ((source.report?.diskFreeBytes ?? 0) > wanted) break;
    }
  }
}

/** The group with the most load gives the next database to the group with the least. */
export function evenOut(plan: Projection, reason: 'writes' | 'size'): void {
  const measure = reason === 'writes' ? 'writesPerSecond' : 'bytes';
  const groups = groupsOf(plan);
  // A group that has just taken a database would look as empty as before, and get the next one too.
  if (reason === 'size' && groups.some(({ report }) => report?.lacksSizes === true)) return;
  const amountOf = (group: ProjectedGroup): number => amountIn(group, measure);
  const { nowMs, locations } = plan.survey;
  const isCorrecting = Math.abs(nowMs - locations.lastMovedMs) < correcting.ms;
  const offers = groups.flatMap((source) => {
    const targets = groups.filter(
      (target) =>
        isUneven(amountOf(source), amountOf(target), measure, isCorrecting) &&
        findConcerns(target).every(({ kind }) => kind === 'clock'),
    );
    return targets.length === 0
      ? []
      : [{ targets, hasGiven: false, ...offerOf(plan, source, measure) }];
  });
  for (;;) {
    const open = offers.filter(({ candidates }) => candidates.length > 0);
    const offer = leastOf(open, ({ source }) => -amountOf(source));
    const candidate = offer?.candidates.pop();
    if (offer === undefined || candidate === undefined) return;
    const { source, targets } = offer;
    const amount = candidate.load[measure];
    const helps = (target: ProjectedGroup): boolean => {
      const gap = amountOf(source) - amountOf(target);
      return (
        amountOf(target) < plannedShare * amountOf(source) &&
        (offer.hasGiven || offer.rest >= gapShareMin * gap) &&
        // Above half of the gap a database overshoots, so the smaller databases may do better.
        amount <= (offer.rest > gap ? 0.5 : gapShareMax) * gap &&
        mayTake(target, source, candidate) &&
        (reason === 'writes' || keepsWritesEven(groups, source, target, candidate.load))
      );
    };
    const to = leastOf(targets.filter(helps), amountOf)?.number;
    offer.rest -= amount;
    if (to === undefined) continue;
    offer.hasGiven = true;
    plan.add({ location: candidate.location, to, reason });
  }
}

function groupsOf({ groups }: Projection): readonly ProjectedGroup[] {
  return groups.filter((group) => isActive(group) && canSend(group));
}

function offerOf(plan: Projection, source: ProjectedGroup, measure: Measure): Offer {
  const { locations, nowMs } = plan.survey;
  const candidates = (source.report?.databases ?? [])
    .flatMap(({ database }) => locations.find(database) ?? [])
    .filter(
      (each) =>
        each.group === source.number && each.target === undefined && nowMs >= staysUntilMs(each),
    )
    .map((location) => ({ location, load: plan.loadOf(location) }))
    .filter(({ load }) => load[measure] > 0)
    .toSorted((a, b) => b.load[measure] - a.load[measure])
    .toReversed();
  return { source, candidates, rest: candidates.reduce((sum, { load }) => sum + load[measure], 0) };
}

function isUneven(more: number, less: number, measure: Measure, isCorrecting: boolean): boolean {
  return isCorrecting
    ? more > correcting.floorShare * floors[measure] && less < correcting.evenShareMin * more
    : more > floors[measure] && less < evenShareMin * more;
}

function mayTake(
  target: ProjectedGroup,
  source: ProjectedGroup,
  { location, load }: Candidate,
): boolean {
  const { database, region } = location;
  return (
    target !== source &&
    !keepsAside(target, database) &&
    isInRegion(target, region) &&
    findConcerns(target, { source, bytes: load.bytes, region }).length === 0
  );
}

/** Otherwise a move for size would be answered by a move for writes. */
function keepsWritesEven(
  groups: readonly ProjectedGroup[],
  source: ProjectedGroup,
  target: ProjectedGroup,
  { writesPerSecond }: Load,
): boolean {
  if (writesPerSecond === 0) return true;
  const measure = 'writesPerSecond';
  const after = (group: ProjectedGroup): number =>
    amountIn(group, measure) +
    writesPerSecond * (Number(group === target) - Number(group === source));
  const willDiffer = (more: ProjectedGroup, less: ProjectedGroup): boolean =>
    isUneven(after(more), after(less), measure, true);
  const comesToDiffer = (more: ProjectedGroup, less: ProjectedGroup): boolean =>
    willDiffer(more, less) &&
    !isUneven(amountIn(more, measure), amountIn(less, measure), measure, false);
  return (
    !willDiffer(target, source) &&
    !groups.some(
      (other) =>
        other !== source &&
        other !== target &&
        (comesToDiffer(target, other) || comesToDiffer(other, source)),
    )
  );
}
