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
import { findDuty, type Duty } from './duties.ts';
import { clusterVersionOf, findObstacle } from './fitness.ts';
import { decideOnCopy, staysAside } from './kept-copy.ts';
import type { GroupLinks } from './links.ts';
import { batchBytesMax, Sender, stepMsMax } from './sender.ts';
import { asSource, surveyGroup } from './survey.ts';

/** The workers of one duty at a time. A group that is down holds only its share of the senders. */
const workersMax: Partial<Record<Duty, number>> = { send: 4, clear: 2 };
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

type Setback = {
  readonly duty: Duty;
  readonly problem: string;
  readonly copies: number;
  readonly retryAt: number;
};

type Worker = {
  readonly duty: Duty;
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
  readonly #setbacks = new Map<number, Setback>();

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
      (directory.identity !== undefined && findDuty(directory, database, true) === 'surrender')
    );
  }

  progressOf(database: number): wire.IMoveProgress {
    const { state } = this.#context.directory.holdingOf(database);
    const idle = {
      phase: state === 'sealed' || state === 'departed' ? 'switching' : 'waiting',
      entries: 0,
    };
    const sender = this.#senders.get(database);
    const { phase, entries } = sender ?? idle;
    const advancedAt = sender?.advancedAt ?? this.#workers.get(database)?.startedAt ?? Infinity;
    const setback = this.#setbacks.get(database)?.problem;
    const isStalled = this.#context.deps.clock.monotonic() - advancedAt > stalledMsMin;
    const cause = sender?.hindrance ?? setback ?? 'a group does not respond';
    return { database, phase, entries, problem: isStalled ? cause : setback };
  }

  findDuties(): ReadonlyMap<number, Duty> {
    const { catalog } = this.#context.deps.machine;
    const { directory } = catalog;
    const duties = new Map<number, Duty>();
    for (const database of [...directory.residences.keys(), ...directory.holdings.keys()]) {
      const duty = findDuty(directory, database, catalog.isLive(database));
      // It would take a worker from the copies that can go.
      if (duty === 'release' && staysAside(this.#context, database)) continue;
      // Nobody sees the copies of a removed group, so their time aside begins when the group is brought back.
      if (duty === 'surrender' && directory.groups.get(directory.ownNumber)?.isRemoved === true)
        continue;
      if (duty !== undefined) duties.set(database, duty);
    }
    return duties;
  }

  /** Starts the workers that are due. Returns the time until it should be called again, unless the directory changes. */
  startWorkers(term: Term): number {
    const { clock, onFatal } = this.#context.deps;
    const duties = this.findDuties();
    for (const database of this.#setbacks.keys())
      if (!duties.has(database)) this.#setbacks.delete(database);
    // Databases take turns: the one that has failed last comes last.
    const turnOf = (database: number): number => this.#setbacks.get(database)?.retryAt ?? 0;
    for (const [database, duty] of [...duties].toSorted(([a], [b]) => turnOf(a) - turnOf(b))) {
      const setback = this.#setbacks.get(database);
      const mustWait =
        setback?.duty === duty &&
        clock.monotonic() < setback.retryAt &&
        !this.#isCalledOff(database, duty);
      if (duty === 'missing' || mustWait || this.#workers.has(database)) continue;
      const { target } = this.#context.directory.residenceOf(database);
      if (!this.#hasWorkerFor(duty, target)) continue;
      this.#workers.set(database, { duty, target, startedAt: clock.monotonic() });
      this.#work(term, database, duty).catch(onFatal);
    }
    return duties.size > 0 ? retryMs : askMsMax;
  }

  #hasWorkerFor(duty: Duty, target: number | undefined): boolean {
    const busy = [...this.#workers.values()].filter((each) => each.duty === duty);
    if (busy.length >= (workersMax[duty] ?? otherWorkersMax)) return false;
    return (
      duty !== 'send' || busy.filter((each) => each.target === target).length < sendersPerTargetMax
    );
  }

  async #work(term: Term, database: number, duty: Exclude<Duty, 'missing'>): Promise<void> {
    const context = this.#context;
    const before = context.directory.changeCount;
    try {
      await this.#perform(term, database, duty);
    } catch (error) {
      if (context.isStopped) return;
      ignoreUnlessDamage(error);
      this.#recordSetback(database, duty, reasonOf(error));
    } finally {
      this.#senders.delete(database);
      this.#workers.delete(database);
    }
    if (context.directory.changeCount !== before) this.#onIdle();
  }

  #recordSetback(database: number, duty: Duty, problem: string): void {
    const { clock, logger } = this.#context.deps;
    const last = this.#setbacks.get(database);
    const hasCopied = this.#senders.has(database);
    const copies = (last?.copies ?? 0) + Number(hasCopied);
    const waitMs = hasCopied ? Math.min(retryMs * 2 ** copies, backoffMsMax) : retryMs;
    this.#setbacks.set(database, { duty, problem, copies, retryAt: clock.monotonic() + waitMs });
    if (problem !== last?.problem)
      logger.warn(
        { database: this.#context.nameOfDatabase(database), step: duty, problem },
        'a move is delayed',
      );
  }

  async #perform(term: Term, database: number, duty: Exclude<Duty, 'missing'>): Promise<void> {
    const context = this.#context;
    const held = context.directory.holdingOf(database);
    const residence = context.directory.residenceOf(database);
    const { epoch } = held;
    const commit = async (step: wire.IMoveStep): Promise<void> => {
      await context.change(term, { step: { database, epoch, ...step } });
    };
    switch (duty) {
      case 'send':
        return await this.#send(term, residence);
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
        const step = await decideOnCopy(context, this.#links, residence, held);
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
        return await commit({ epoch: residence.epoch, claim: true });
      case 'surrender':
        return await commit({ surrender: residence.group });
    }
  }

  #isCalledOff(database: number, duty: Duty): boolean {
    return duty === 'send' && this.#context.directory.residenceOf(database).isCancelled;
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
    // The next duty ends such an attempt.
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
    this.#setbacks.delete(database);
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
