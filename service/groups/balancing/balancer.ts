/** The first group's leader surveys the groups, runs the planned moves, and removes the drained groups. */
import type { Term } from '../../../base/brand.ts';
import type { groupWire as wire } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import type { DatabaseAdmin } from '../directory/database-admin.ts';
import type { DirectoryWriter } from '../directory/directory-writer.ts';
import { canSend, findConcerns, findObstacle } from './fitness.ts';
import { MoveQueue } from './move-queue.ts';
import { arrivalOf, chooseGroup, planMoves } from './plan.ts';
import type { PlannedMove, Survey } from './projection.ts';
import { findOwnerless, progressOf, surveyMsMax } from './survey.ts';

/** A group must be above the others for this many surveys. Rates need about as long to follow a move. */
const confirmingSurveys = 3;

/** A move that has kept failing for this long is cancelled, so that another can be planned. */
const failingMsMax = 10 * 60_000;
/** The same for a move that would lose what it has copied. */
const pausedMsMax = 24 * 3_600_000;

/** The loads may have changed, so what has not begun by then is planned again. */
const planMsMax = 2 * 60_000;

const drainPollMs = 250;

/** A plan holds only while its `basis` does. */
type Round = { readonly basis: string; readonly queue: MoveQueue; readonly endsAt: number };

export class Balancer {
  readonly #context: GroupContext;
  readonly #writer: DirectoryWriter;
  readonly #databases: DatabaseAdmin;
  /** Since when every survey of one term has led to a plan, while no move has ended. */
  #planned: { readonly term: Term; readonly movedMs: number; readonly since: number } | undefined;
  #round: Round | undefined;
  #surveyedAt = -Infinity;
  /** The databases whose moves did not advance at the last survey. */
  readonly #stalled = new Set<number>();
  /** The draining groups that had no database at the last survey. */
  readonly #wasEmpty = new Set<number>();
  /** By database. */
  #failingSince = new Map<number, number>();

  constructor(context: GroupContext, writer: DirectoryWriter, databases: DatabaseAdmin) {
    this.#context = context;
    this.#writer = writer;
    this.#databases = databases;
  }

  /** While true, each change of the directory should cause a `step`. */
  get hasWaitingMoves(): boolean {
    return (this.#round?.queue.waiting.length ?? 0) > 0;
  }

  /** Returns the time until the next step. */
  async step(term: Term): Promise<number> {
    const context = this.#context;
    const { clock, limits } = context.deps;
    const { version } = context.directory;
    await this.#writer.found(term);
    this.#dropOutdatedRound(term);
    let isDraining = false;
    if (!this.hasWaitingMoves || clock.monotonic() >= this.#surveyedAt + limits.surveyMs) {
      const survey = await this.#databases.survey();
      if (context.isIsolated) return 0;
      this.#surveyedAt = clock.monotonic();
      this.#plan(term, survey);
      await this.#tendMoves(term, survey);
      await this.#removeDrained(term, survey);
      isDraining = survey.groups.some((group) => group.isDraining && group.report !== undefined);
      this.#dropOutdatedRound(term);
    }
    const due = this.#round?.queue.take(context.locations, this.#stalled) ?? [];
    await Promise.all(due.map(async (move) => await this.#begin(term, move)));
    if (context.directory.version !== version)
      await this.#writer.publish(context.deadlineIn(surveyMsMax));
    return isDraining
      ? drainPollMs
      : Math.max(0, this.#surveyedAt + limits.surveyMs - clock.monotonic());
  }

  /** A group's record changes with its members, a drain, and the balancer's switch. */
  #basisOf(term: Term): string {
    return [term, ...this.#context.groups.map(({ revision }) => revision)].join(' ');
  }

  #dropOutdatedRound(term: Term): void {
    const round = this.#round;
    if (
      round?.basis !== this.#basisOf(term) ||
      this.#context.deps.clock.monotonic() >= round.endsAt
    )
      this.#round = undefined;
  }

  #plan(term: Term, survey: Survey): void {
    if (
      this.hasWaitingMoves &&
      this.#round?.queue.waiting.every((move) => mayBegin(survey, move)) === true
    )
      return;
    const { clock, limits } = this.#context.deps;
    const now = clock.monotonic();
    const planned = planMoves(survey, !this.#context.own.isBalancerOff);
    const movedMs = survey.locations.lastMovedMs;
    const last = this.#planned;
    const since = last?.term === term && last.movedMs === movedMs ? last.since : now;
    const isConfirmed = now - since >= confirmingSurveys * limits.surveyMs;
    this.#planned = planned.length === 0 || isConfirmed ? undefined : { term, movedMs, since };
    const moves = planned.filter(({ reason }) => isConfirmed || reason === 'drain');
    this.#round =
      moves.length === 0
        ? undefined
        : {
            basis: this.#basisOf(term),
            queue: new MoveQueue(survey, moves),
            endsAt: now + planMsMax,
          };
  }

  async #removeDrained(term: Term, survey: Survey): Promise<void> {
    for (const group of survey.groups.filter(({ isDraining }) => isDraining)) {
      const { locations } = this.#context;
      const isEmpty =
        locations.countIn(group.number) === 0 &&
        locations.moving.every(({ target }) => target !== group.number);
      const ownerless = new Set(findOwnerless(survey));
      const hasLastCopy = group.report?.kept.some(({ database }) => ownerless.has(database));
      // A report from before the last move's end would miss its copy.
      if (isEmpty && !hasLastCopy && group.report?.copies === 0 && this.#wasEmpty.has(group.number))
        await this.#writer.updateGroup(term, group, { isRemoved: true });
      if (isEmpty) this.#wasEmpty.add(group.number);
      else this.#wasEmpty.delete(group.number);
    }
  }

  /** Cancels the moves that cannot end. */
  async #tendMoves(term: Term, survey: Survey): Promise<void> {
    const { groups, locations } = survey;
    const now = this.#context.deps.clock.monotonic();
    const failingSince = new Map<number, number>();
    this.#stalled.clear();
    for (const location of locations.moving) {
      const { database, isCancelled } = location;
      const [source, target] = [location.group, location.target].map((number) =>
        groups.find((group) => group.number === number),
      );
      const { phase, problem, isPaused } = progressOf(survey, location);
      const isStalled = phase === 'waiting' && problem !== '';
      const since = this.#failingSince.get(database) ?? now;
      if (problem !== '' && phase !== 'unknown') failingSince.set(database, since);
      const hasNoSource =
        source === undefined ||
        (target !== undefined && source.report?.missing.includes(database) === true);
      const isHopeless =
        hasNoSource ||
        target === undefined ||
        (isStalled && now - since >= (isPaused === true ? pausedMsMax : failingMsMax));
      const mayDivert = isStalled && isPaused !== true && hasOtherWayOut(survey, location);
      if ((isHopeless || mayDivert) && !isCancelled) await this.#cancel(term, location);
      if (hasNoSource) await this.#databases.settleWithoutSource(location, term);
      if (isStalled || source?.report === undefined || target?.report === undefined)
        this.#stalled.add(database);
    }
    this.#failingSince = failingSince;
  }

  async #cancel(term: Term, location: wire.Residence): Promise<void> {
    await this.#writer.updateLocation(term, location, { isCancelled: true });
    this.#context.deps.logger.warn(
      { database: this.#context.nameOfDatabase(location.database) },
      'cancelled a move that cannot end',
    );
  }

  async #begin(term: Term, { location, to, reason }: PlannedMove): Promise<void> {
    const context = this.#context;
    const { database, group: from } = location;
    await this.#writer.beginMove(term, location, to);
    context.deps.logger.info(
      {
        database: context.nameOfDatabase(database),
        from: context.nameOfGroup(from),
        to: context.nameOfGroup(to),
        reason,
      },
      'the balancer began a move',
    );
  }
}

/** A drain does not wait for an unfit target while another group is fit. */
function hasOtherWayOut(survey: Survey, location: wire.Residence): boolean {
  const arrival = arrivalOf(survey, location);
  const isFit = (number: number | undefined): boolean =>
    survey.groups.some(
      (group) => group.number === number && findObstacle(group, arrival) === undefined,
    );
  return (
    arrival.source?.isDraining === true &&
    !isFit(location.target) &&
    isFit(chooseGroup(survey, location.region, arrival)?.number)
  );
}

function mayBegin({ groups }: Survey, { location, to, reason }: PlannedMove): boolean {
  const [source, target] = [location.group, to].map((number) =>
    groups.find((group) => group.number === number),
  );
  if (source === undefined || target === undefined || !canSend(source)) return false;
  const arrival = { source, region: location.region };
  // A drain is planned again at each survey, since another target may have become better.
  return (
    reason !== 'drain' &&
    (reason === 'region' ? findObstacle(target, arrival) : findConcerns(target, arrival)[0]) ===
      undefined
  );
}
