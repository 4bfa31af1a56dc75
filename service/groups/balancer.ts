/** The first group's leader surveys the groups, begins one planned move at a time, and removes the drained groups. */
import type { Term } from '../../base/brand.ts';
import type { groupWire as wire } from '../../storage/index.ts';
import type { GroupContext } from './context.ts';
import type { DatabaseAdmin } from './database-admin.ts';
import type { DirectoryWriter } from './directory-writer.ts';
import { planMove, type Survey } from './plan.ts';
import { findOwnerless, progressOf, surveyMsMax } from './survey.ts';

/** A group must be above the others for this many surveys. Rates need about as long to follow a move. */
const confirmingSurveys = 3;

/** A move that has kept failing for this long is cancelled, so that another can be planned. */
const failingMsMax = 10 * 60_000;

const drainPollMs = 250;

export class Balancer {
  readonly #context: GroupContext;
  readonly #writer: DirectoryWriter;
  readonly #databases: DatabaseAdmin;
  /** Since when a move has been planned at every survey of one term. */
  #planned: { readonly term: Term; readonly since: number } | undefined;
  /** The draining groups that had no database at the last survey. */
  readonly #wasEmpty = new Set<number>();
  /** By database. */
  #failingSince = new Map<number, number>();

  constructor(context: GroupContext, writer: DirectoryWriter, databases: DatabaseAdmin) {
    this.#context = context;
    this.#writer = writer;
    this.#databases = databases;
  }

  /** Returns the time until the next step. */
  async step(term: Term): Promise<number> {
    const context = this.#context;
    const { version } = context.directory;
    await this.#writer.found(term);
    const survey = await this.#databases.survey();
    if (context.isIsolated) return 0;
    const isBusy = await this.#tendMoves(term, survey);
    if (isBusy) this.#planned = undefined;
    else await this.#beginMove(term, survey);
    const draining = survey.groups.filter(({ isDraining }) => isDraining);
    for (const group of draining) {
      const isEmpty = survey.locations.every(
        (each) => each.group !== group.number && each.target !== group.number,
      );
      const hasLastCopy = group.report?.kept.some(({ database }) =>
        findOwnerless(survey).includes(database),
      );
      // A report from before the last move's end would miss its copy.
      if (isEmpty && !hasLastCopy && group.report?.copies === 0 && this.#wasEmpty.has(group.number))
        await this.#writer.updateGroup(term, group, { isRemoved: true });
      if (isEmpty) this.#wasEmpty.add(group.number);
      else this.#wasEmpty.delete(group.number);
    }
    if (context.directory.version !== version)
      await this.#writer.publish(context.deadlineIn(surveyMsMax));
    return draining.some(({ report }) => report !== undefined)
      ? drainPollMs
      : context.deps.limits.surveyMs;
  }

  /** Cancels the moves that cannot end. Returns true if a move is under way between two groups that respond. */
  async #tendMoves(term: Term, survey: Survey): Promise<boolean> {
    const { groups, locations } = survey;
    const now = this.#context.deps.clock.monotonic();
    const failingSince = new Map<number, number>();
    let isBusy = false;
    for (const location of locations.filter(({ target }) => target !== undefined)) {
      const { database, isCancelled } = location;
      const [source, target] = [location.group, location.target].map((number) =>
        groups.find((group) => group.number === number),
      );
      const { phase, problem } = progressOf(survey, location);
      const isStalled = phase === 'waiting' && problem !== '';
      const since = this.#failingSince.get(database) ?? now;
      if (problem !== '' && phase !== 'unknown') failingSince.set(database, since);
      const hasNoSource =
        source === undefined ||
        (target !== undefined && source.report?.missing.includes(database) === true);
      const isHopeless =
        hasNoSource || target === undefined || (isStalled && now - since >= failingMsMax);
      if (isHopeless && !isCancelled) await this.#cancel(term, location);
      if (hasNoSource) await this.#databases.settleWithoutSource(location, term);
      isBusy ||= !isStalled && source?.report !== undefined && target?.report !== undefined;
    }
    this.#failingSince = failingSince;
    return isBusy;
  }

  async #cancel(term: Term, location: wire.Residence): Promise<void> {
    await this.#writer.updateLocation(term, location, { isCancelled: true });
    this.#context.deps.logger.warn(
      { database: this.#context.nameOfDatabase(location.database) },
      'cancelled a move that cannot end',
    );
  }

  async #beginMove(term: Term, survey: Survey): Promise<void> {
    const context = this.#context;
    const { clock, limits, logger } = context.deps;
    const move = planMove(survey, !context.own.isBalancerOff);
    const since = this.#planned?.term === term ? this.#planned.since : clock.monotonic();
    this.#planned = move && { term, since };
    const location = survey.locations.find(({ database }) => database === move?.database);
    if (move === undefined || location === undefined) return;
    const { database, from, to, reason } = move;
    if (reason !== 'drain' && clock.monotonic() - since < confirmingSurveys * limits.surveyMs)
      return;
    this.#planned = undefined;
    await this.#writer.beginMove(term, location, to);
    logger.info(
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
