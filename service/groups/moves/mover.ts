/** The leader's work on moves. Each database has its own worker, so one that waits for a group delays no other. */
import { GroupConflictError } from '../../../api/index.ts';
import { asSlot, type DatabaseNumber, type Slot, type Term } from '../../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../../base/errors.ts';
import { invariant } from '../../../base/invariant.ts';
import { acquiredIn, toStoredRecords, type groupWire as wire } from '../../../storage/index.ts';
import { Attempt, batchBytesMax, isTransient, stepMsMax } from './attempt.ts';
import { ignoreUnlessDamage, isInRegion, type GroupContext } from '../context.ts';
import { findNextStep, type NextStep } from './next-step.ts';
import { findObstacle } from '../balancing/fitness.ts';
import { decideOnCopy, staysAside } from './kept-copy.ts';
import type { GroupLinks } from '../links.ts';
import { Sender } from './sender.ts';
import { asSource, surveyGroup } from '../balancing/survey.ts';

/** The workers of one kind of step at a time. A group that is down holds only its share of the senders. */
const workersMax: Partial<Record<NextStep, number>> = { send: 8, clear: 4 };
const otherWorkersMax = 16;
const sendersPerTargetMax = 4;

/** A move that has not advanced for this long has a problem. */
const stalledMsMin = 10_000;

/** How long a move waits for a new measurement of its database. */
const measureMsMax = 1000;

/** For a call that is repeated anyway, after another look at the directory. */
const askMsMax = 5000;
const retryMs = 250;

/** The pause after a failed copy doubles up to this. */
const backoffMsMax = 60_000;

type Failure = {
  readonly nextStep: NextStep;
  readonly problem: string;
  readonly copies: number;
  readonly retryAt: number;
  /** The problem is over once another sender has advanced for a while. */
  readonly isTransient: boolean;
  /** An attempt that must not be resumed. */
  readonly failedEpoch: number | undefined;
};

type Worker = {
  readonly nextStep: NextStep;
  readonly target: number | undefined;
  readonly startedAt: number;
};

export class Mover {
  readonly #context: GroupContext;
  readonly #links: GroupLinks;
  readonly #onIdle: () => void;
  /** These three are by database. */
  readonly #workers = new Map<number, Worker>();
  readonly #senders = new Map<number, Sender>();
  readonly #failures = new Map<number, Failure>();

  constructor(context: GroupContext, links: GroupLinks, onIdle: () => void) {
    this.#context = context;
    this.#links = links;
    this.#onIdle = onIdle;
  }

  get workerCount(): number {
    return this.#workers.size;
  }

  holdsWrites(database: DatabaseNumber): boolean {
    const { directory } = this.#context;
    return (
      this.#senders.get(database)?.holdsWrites === true ||
      (directory.identity !== undefined && findNextStep(directory, database, true) === 'surrender')
    );
  }

  progressOf(database: DatabaseNumber): wire.IMoveProgress {
    const { state } = this.#context.directory.ownershipOf(database);
    const idlePhase = state === 'sealed' || state === 'departed' ? 'switching' : 'waiting';
    const sender = this.#senders.get(database);
    const now = this.#context.deps.clock.monotonic();
    const startedAt = this.#workers.get(database)?.startedAt ?? now;
    const advancedAt = sender?.advancedAt ?? startedAt;
    const last = this.#failures.get(database);
    const isOver = last?.isTransient === true && advancedAt - startedAt > stalledMsMin;
    const failure = isOver ? undefined : last?.problem;
    const isStalled = now - advancedAt > stalledMsMin;
    const cause = sender?.hindrance ?? failure ?? 'a group does not respond';
    return {
      database,
      phase: sender?.phase ?? idlePhase,
      entries: sender?.position.entries,
      remainingMs: isStalled ? undefined : sender?.remainingMs,
      isPaused: sender === undefined && this.#mayResume(database),
      problem: isStalled ? cause : failure,
    };
  }

  findNextSteps(): ReadonlyMap<number, NextStep> {
    const { catalog } = this.#context.deps.machine;
    const { directory } = catalog;
    const nextSteps = new Map<number, NextStep>();
    for (const database of this.#context.unsettled) {
      const nextStep = findNextStep(directory, database, catalog.isLive(database));
      // A copy that is set aside cannot be released for a long time. Enough such copies would occupy every worker,
      // and the copies that are due would stay on the disk.
      if (nextStep === 'release' && staysAside(this.#context, database)) continue;
      // A surrender starts the time for which a copy is kept aside. Nobody sees the copies of a removed group, so that
      // time could pass before an operator brings the group back to recover them.
      if (nextStep === 'surrender' && directory.groups.get(directory.ownNumber)?.isRemoved === true)
        continue;
      const isOver = nextStep === 'send' && this.#hasLeft(database) && !this.#mayResume(database);
      if (nextStep !== undefined) nextSteps.set(database, isOver ? 'resolve' : nextStep);
    }
    return nextSteps;
  }

  /** Starts the workers that are due. Returns the time until it should be called again, unless the directory changes. */
  startWorkers(term: Term): number {
    const { clock, onFatal } = this.#context.deps;
    const nextSteps = this.findNextSteps();
    for (const database of this.#failures.keys())
      if (!nextSteps.has(database)) this.#failures.delete(database);
    // An interrupted move comes first, and the one that has failed last comes last.
    const rankOf = (database: DatabaseNumber): number =>
      this.#failures.get(database)?.retryAt ?? (this.#hasLeft(database) ? -1 : 0);
    for (const [database, nextStep] of [...nextSteps].toSorted(
      ([a], [b]) => rankOf(a) - rankOf(b),
    )) {
      const failure = this.#failures.get(database);
      const mustWait =
        failure?.nextStep === nextStep &&
        clock.monotonic() < failure.retryAt &&
        !this.#isCalledOff(database, nextStep);
      if (nextStep === 'missing' || mustWait || this.#workers.has(database)) continue;
      const { target } = this.#context.directory.locationOf(database);
      if (!this.#hasWorkerFor(nextStep, target)) continue;
      this.#workers.set(database, { nextStep, target, startedAt: clock.monotonic() });
      this.#work(term, database, nextStep).catch(onFatal);
    }
    return nextSteps.size > 0 ? retryMs : askMsMax;
  }

  #hasLeft(database: DatabaseNumber): boolean {
    return this.#context.directory.ownershipOf(database).state === 'leaving';
  }

  #mayResume(database: DatabaseNumber): boolean {
    const { directory } = this.#context;
    return (
      this.#hasLeft(database) &&
      this.#failures.get(database)?.failedEpoch !== directory.ownershipOf(database).epoch
    );
  }

  #hasWorkerFor(nextStep: NextStep, target: number | undefined): boolean {
    const busy = [...this.#workers.values()].filter((each) => each.nextStep === nextStep);
    if (busy.length >= (workersMax[nextStep] ?? otherWorkersMax)) return false;
    return (
      nextStep !== 'send' ||
      busy.filter((each) => each.target === target).length < sendersPerTargetMax
    );
  }

  async #work(
    term: Term,
    database: DatabaseNumber,
    nextStep: Exclude<NextStep, 'missing'>,
  ): Promise<void> {
    const context = this.#context;
    const before = context.directory.changeCount;
    try {
      await this.#perform(term, database, nextStep);
    } catch (error) {
      if (context.isStopped) return;
      ignoreUnlessDamage(error);
      this.#recordFailure(database, nextStep, error);
    } finally {
      this.#senders.delete(database);
      this.#workers.delete(database);
    }
    if (context.directory.changeCount !== before) this.#onIdle();
  }

  #recordFailure(database: DatabaseNumber, nextStep: NextStep, error: unknown): void {
    const problem = reasonOf(error);
    const { epoch } = this.#context.directory.ownershipOf(database);
    const { clock, logger } = this.#context.deps;
    const last = this.#failures.get(database);
    const hasCopied = this.#senders.has(database);
    const copies = (last?.copies ?? 0) + Number(hasCopied);
    const waitMs = hasCopied ? Math.min(retryMs * 2 ** copies, backoffMsMax) : retryMs;
    this.#failures.set(database, {
      nextStep,
      problem,
      copies,
      retryAt: clock.monotonic() + waitMs,
      isTransient: isTransient(error),
      failedEpoch: isTransient(error) ? last?.failedEpoch : epoch,
    });
    if (problem !== last?.problem)
      logger.warn(
        { database: this.#context.nameOfDatabase(database), step: nextStep, problem },
        'a move is delayed',
      );
  }

  async #perform(
    term: Term,
    database: DatabaseNumber,
    nextStep: Exclude<NextStep, 'missing'>,
  ): Promise<void> {
    const context = this.#context;
    const held = context.directory.ownershipOf(database);
    const location = context.directory.locationOf(database);
    const { epoch } = held;
    const commit = async (step: wire.IMoveStep): Promise<void> => {
      await context.change(term, { step: { database, epoch, ...step } });
    };
    switch (nextStep) {
      case 'send':
        return await this.#send(term, location);
      case 'resolve': {
        const { identity, groups } = context.directory;
        // Staying after the target has activated the database would give it two owners. The target activates only after
        // the seal, so without a seal its response is not needed. But a restore may have undone this group's seal.
        const mayLackSeal =
          identity?.wasDetached === true && groups.get(held.peer)?.isRemoved !== true;
        const mustAsk = held.state === 'sealed' || mayLackSeal;
        const asked = this.#links.call(
          held.peer,
          { step: { database, epoch, abort: true } },
          context.deadlineIn(mustAsk ? stepMsMax : retryMs),
        );
        const response = mustAsk ? await asked : await asked.catch(ignoreFailure);
        if (response?.outcome === 'exists')
          await commit(held.state === 'sealed' ? { depart: true } : { surrender: held.peer });
        else if (response?.outcome === 'done' || held.state === 'leaving')
          await commit({ stay: true });
        return;
      }
      case 'settle':
        await this.#links.call(
          0,
          { settle: { database, epoch, isMoved: held.state === 'departed' } },
          context.deadlineIn(stepMsMax),
        );
        return;
      case 'release': {
        invariant(held.state === 'departed', 'a copy is released before its database has left');
        const step = await decideOnCopy(context, this.#links, location, held);
        if (step !== undefined) await commit(step);
        return;
      }
      case 'contest': {
        const contest = {
          database,
          epoch,
          group: context.directory.ownNumber,
          ownedEpoch: acquiredIn(held),
        };
        await this.#links.call(0, { contest }, context.deadlineIn(askMsMax));
        return;
      }
      case 'discard':
        return await commit({ discard: true });
      case 'clear':
        invariant(held.state === 'stale', 'a copy is deleted before it was given up');
        return await this.#clear(database, commit);
      case 'claim':
        return await commit({ epoch: location.epoch, claim: true });
      case 'surrender':
        return await commit({ surrender: location.group });
    }
  }

  #isCalledOff(database: DatabaseNumber, nextStep: NextStep): boolean {
    return nextStep === 'send' && this.#context.directory.locationOf(database).isCancelled;
  }

  async #send(term: Term, location: wire.Residence): Promise<void> {
    const context = this.#context;
    const { machine, logger } = context.deps;
    const { database, epoch, target, isCancelled } = location;
    invariant(target !== undefined, 'a database is sent without a target');
    invariant(!this.#senders.has(database), 'a database has two senders');
    const records = context.recordsOf(database);
    const hasLeft = this.#hasLeft(database);
    const arrival = isCancelled ? undefined : await this.#arrive(location, records.slot);
    const step = { database, epoch, leave: target };
    if (!hasLeft && (await context.change(term, { step })).outcome !== 'done') return;
    // A cancelled attempt is now `leaving`, so the step `resolve` aborts it on the target, and ends it.
    if (arrival === undefined) return;
    const { outcome, slot = records.slot, received } = arrival;
    if (
      outcome !== 'done' ||
      (hasLeft && received === undefined) ||
      machine.catalog.slots.of(database) !== records.slot
    )
      throw new GroupConflictError('the attempt cannot go on, so the copy begins again');
    const slots = { from: records.slot, to: asSlot(slot) };
    await machine.followChanges(records, async (changed) => {
      const facts = { term, epoch, target, records, changed, slots, received };
      const sender = new Sender(context, new Attempt(context, this.#links, facts));
      this.#senders.set(database, sender);
      await sender.run();
    });
    this.#failures.delete(database);
    await context.change(term, { step: { database, epoch, depart: true } });
    logger.info(
      { database: context.nameOfDatabase(database), to: context.nameOfGroup(target) },
      'a database has moved',
    );
  }

  async #arrive(
    { database, epoch, target = 0, region }: wire.Residence,
    slot: Slot,
  ): Promise<wire.GroupResponse> {
    const context = this.#context;
    const group = context.directory.groups.get(target);
    if (group === undefined || !isInRegion(group, region))
      throw new GroupConflictError(`the target has a node outside region ${region}`);
    // The target of an interrupted move already holds a part of the database. A new check of its free space would
    // count that part twice, and could refuse a move that fits.
    if (!this.#hasLeft(database)) await this.#requireFit(group, database);
    const response = await this.#links.call(
      target,
      // A target of release 0.6.0 chooses a free slot only with `takesAnySlot`.
      { step: { database, epoch, arrive: slot }, takesAnySlot: true },
      context.deadlineIn(askMsMax),
    );
    if (response.outcome === 'limit')
      throw new GroupConflictError('the target still has an earlier copy of the database');
    return response;
  }

  async #requireFit(group: wire.Group, database: DatabaseNumber): Promise<void> {
    const context = this.#context;
    const { usage, disk } = context.deps;
    const target = await surveyGroup(context, this.#links, group, {
      deadline: context.deadlineIn(askMsMax),
      isBrief: true,
    });
    const { totalBytes, freeBytes } = disk();
    // An old measurement could let the database fill the target's disk. That cannot happen if all of this disk fits.
    if ((target.report?.diskFreeBytes ?? Infinity) < totalBytes - freeBytes)
      await usage.refresh([database], measureMsMax);
    const bytes = usage.usageOf(database).size?.bytes;
    const obstacle = findObstacle(target, { source: asSource(context), bytes });
    if (obstacle !== undefined) throw new GroupConflictError(obstacle.text);
  }

  async #clear(
    database: DatabaseNumber,
    commit: (step: wire.IMoveStep) => Promise<void>,
  ): Promise<void> {
    const context = this.#context;
    const { limits, clock } = context.deps;
    const records = context.recordsOf(database);
    let after = '';
    do {
      const startedAt = clock.monotonic();
      const request = {
        after,
        countMax: limits.batchRecords,
        bytesMax: batchBytesMax,
        headsOnly: true,
      };
      const page = await context.read(async (view) => await records.readPage(view, request));
      const deletions = new Map([...page.records.keys()].map((key) => [key, undefined]));
      if (deletions.size > 0) await commit({ clear: { records: toStoredRecords(deletions) } });
      after = page.last;
      // Like other background work, it rests for as long as it works.
      await context.pause(Math.min(clock.monotonic() - startedAt, 100));
    } while (after !== '');
    await commit({ clear: {} });
  }
}
