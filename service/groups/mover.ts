/** The leader's work on moves. Each database has its own worker, so one that waits for a group delays no other. */
import { GroupConflictError } from '../../api/index.ts';
import type { Term } from '../../base/brand.ts';
import { ignoreFailure, reasonOf } from '../../base/errors.ts';
import {
  acquiredIn,
  DatabaseRecords,
  toStoredRecords,
  type groupWire as wire,
} from '../../storage/index.ts';
import { ignoreUnlessDamage, isInRegion, type GroupContext } from './context.ts';
import { findNextStep, type NextStep } from './next-step.ts';
import { clusterVersionOf, findObstacle } from './fitness.ts';
import { decideOnCopy, staysAside } from './kept-copy.ts';
import type { GroupLinks } from './links.ts';
import { batchBytesMax, Sender, stepMsMax } from './sender.ts';
import { asSource, surveyGroup } from './survey.ts';

/** The workers of one kind of step at a time. A group that is down holds only its share of the senders. */
const workersMax: Partial<Record<NextStep, number>> = { send: 4, clear: 2 };
const otherWorkersMax = 16;
const sendersPerTargetMax = 2;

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

  holdsWrites(database: number): boolean {
    const { directory } = this.#context;
    return (
      this.#senders.get(database)?.holdsWrites === true ||
      (directory.identity !== undefined && findNextStep(directory, database, true) === 'surrender')
    );
  }

  progressOf(database: number): wire.IMoveProgress {
    const { state } = this.#context.directory.ownershipOf(database);
    const idle = {
      phase: state === 'sealed' || state === 'departed' ? 'switching' : 'waiting',
      entries: 0,
    };
    const sender = this.#senders.get(database);
    const { phase, entries } = sender ?? idle;
    const advancedAt = sender?.advancedAt ?? this.#workers.get(database)?.startedAt ?? Infinity;
    const failure = this.#failures.get(database)?.problem;
    const isStalled = this.#context.deps.clock.monotonic() - advancedAt > stalledMsMin;
    const cause = sender?.hindrance ?? failure ?? 'a group does not respond';
    return { database, phase, entries, problem: isStalled ? cause : failure };
  }

  findNextSteps(): ReadonlyMap<number, NextStep> {
    const { catalog } = this.#context.deps.machine;
    const { directory } = catalog;
    const nextSteps = new Map<number, NextStep>();
    for (const database of [...directory.locations.keys(), ...directory.ownerships.keys()]) {
      const nextStep = findNextStep(directory, database, catalog.isLive(database));
      // It would take a worker from the copies that can go.
      if (nextStep === 'release' && staysAside(this.#context, database)) continue;
      // Nobody sees the copies of a removed group, so their time aside begins when the group is brought back.
      if (nextStep === 'surrender' && directory.groups.get(directory.ownNumber)?.isRemoved === true)
        continue;
      if (nextStep !== undefined) nextSteps.set(database, nextStep);
    }
    return nextSteps;
  }

  /** Starts the workers that are due. Returns the time until it should be called again, unless the directory changes. */
  startWorkers(term: Term): number {
    const { clock, onFatal } = this.#context.deps;
    const nextSteps = this.findNextSteps();
    for (const database of this.#failures.keys())
      if (!nextSteps.has(database)) this.#failures.delete(database);
    // Databases take turns: the one that has failed last comes last.
    const turnOf = (database: number): number => this.#failures.get(database)?.retryAt ?? 0;
    for (const [database, nextStep] of [...nextSteps].toSorted(
      ([a], [b]) => turnOf(a) - turnOf(b),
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

  #hasWorkerFor(nextStep: NextStep, target: number | undefined): boolean {
    const busy = [...this.#workers.values()].filter((each) => each.nextStep === nextStep);
    if (busy.length >= (workersMax[nextStep] ?? otherWorkersMax)) return false;
    return (
      nextStep !== 'send' ||
      busy.filter((each) => each.target === target).length < sendersPerTargetMax
    );
  }

  async #work(term: Term, database: number, nextStep: Exclude<NextStep, 'missing'>): Promise<void> {
    const context = this.#context;
    const before = context.directory.changeCount;
    try {
      await this.#perform(term, database, nextStep);
    } catch (error) {
      if (context.isStopped) return;
      ignoreUnlessDamage(error);
      this.#recordFailure(database, nextStep, reasonOf(error));
    } finally {
      this.#senders.delete(database);
      this.#workers.delete(database);
    }
    if (context.directory.changeCount !== before) this.#onIdle();
  }

  #recordFailure(database: number, nextStep: NextStep, problem: string): void {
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
    });
    if (problem !== last?.problem)
      logger.warn(
        { database: this.#context.nameOfDatabase(database), step: nextStep, problem },
        'a move is delayed',
      );
  }

  async #perform(
    term: Term,
    database: number,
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
        // Without a seal the target has not activated it, unless this group was restored to an earlier time.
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
        return await this.#clear(database, commit);
      case 'claim':
        return await commit({ epoch: location.epoch, claim: true });
      case 'surrender':
        return await commit({ surrender: location.group });
    }
  }

  #isCalledOff(database: number, nextStep: NextStep): boolean {
    return nextStep === 'send' && this.#context.directory.locationOf(database).isCancelled;
  }

  async #send(
    term: Term,
    { database, epoch, target = 0, isCancelled, region }: wire.Residence,
  ): Promise<void> {
    const context = this.#context;
    const { machine, logger } = context.deps;
    const records = new DatabaseRecords(machine.catalog.slots.addressOf(database));
    const group = context.directory.groups.get(target);
    if (!isCancelled && (group === undefined || !isInRegion(group, region)))
      throw new GroupConflictError(`the target has a node outside region ${region}`);
    const targetVersion =
      isCancelled || group === undefined ? 0 : await this.#requireFit(group, database);
    const arrival = isCancelled
      ? undefined
      : await this.#links.call(
          target,
          { step: { database, epoch, arrive: records.slot }, takesAnySlot: context.hasHistories },
          context.deadlineIn(askMsMax),
        );
    if (arrival?.outcome === 'limit')
      throw new GroupConflictError('the target still has an earlier copy of the database');
    const left = await context.change(term, { step: { database, epoch, leave: target } });
    // The next step ends such an attempt.
    if (
      left.outcome !== 'done' ||
      arrival?.outcome !== 'done' ||
      machine.catalog.slots.of(database) !== records.slot
    )
      return;
    const slots = { from: records.slot, to: arrival.slot ?? records.slot };
    await machine.followChanges(records, async (changed) => {
      const sender = new Sender(context, this.#links, {
        term,
        epoch,
        target,
        records,
        changed,
        slots,
        targetVersion,
      });
      this.#senders.set(database, sender);
      await sender.run();
    });
    this.#failures.delete(database);
    await context.change(term, { step: { database, epoch, depart: true } });
    logger.info(
      { database: context.nameOfDatabase(database), to: group?.name },
      'a database has moved',
    );
  }

  /** Returns the group's cluster version. */
  async #requireFit(group: wire.Group, database: number): Promise<number> {
    const context = this.#context;
    const { usage, disk } = context.deps;
    const target = await surveyGroup(context, this.#links, group, context.deadlineIn(askMsMax));
    const { totalBytes, freeBytes } = disk();
    // Otherwise all that is on this disk would fit.
    if ((target.report?.diskFreeBytes ?? Infinity) < totalBytes - freeBytes)
      await usage.refresh([database], measureMsMax);
    const bytes = usage.usageOf(database).size?.bytes;
    const obstacle = findObstacle(target, { source: asSource(context), bytes });
    if (obstacle !== undefined) throw new GroupConflictError(obstacle.text);
    return clusterVersionOf(target);
  }

  async #clear(database: number, commit: (step: wire.IMoveStep) => Promise<void>): Promise<void> {
    const context = this.#context;
    const { machine, limits, clock } = context.deps;
    const records = new DatabaseRecords(machine.catalog.slots.addressOf(database));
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
