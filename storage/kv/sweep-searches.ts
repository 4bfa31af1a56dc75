/** Finds the next work of each sweeper (sweepers.ts) in the applied state. A search changes nothing. */
import { featureVersions, uploadedBlob } from '../../api/model/index.ts';
import type { Slot, Term, WallMs } from '../../base/brand.ts';
import type { Logger } from '../../base/logger.ts';
import { isUnderRepair, ViewEndedError } from '../errors.ts';
import type { AppliedState } from './applied-state.ts';
import { laterOf } from './applied-state.ts';
import type { ClearingStep } from './catalog/database-clearing.ts';
import { DatabaseClearing } from './catalog/database-clearing.ts';
import { deadlineOfExpiryKey, wireOfExpiryKey, decodeExpiryKey } from './expiry/expiry-key.ts';
import { isMaintained, type StoredIndex } from './indexes/index-record.ts';
import { findIndexStep } from './indexes/index-steps.ts';
import type { InternalCommand } from './model/command.ts';
import { type KeyText } from './model/keyspace.ts';
import { decodeTimerKey, findDueTimers, wireOfTimerKey } from './queue/queue-timers.ts';
import { findReclaimSteps } from './ranges/reclaim.ts';
import type { StateView } from './read/reader.ts';
import { planTicks } from './schedule/due-ticks.ts';
import { isScheduleKey } from './queue/schedule-record.ts';
import { sweptMax } from './session/sessions.ts';
import type { SweepWork } from './sweeper.ts';
import { isFrozenKey, isFrozenSlot } from './groups/owned-commands.ts';
import { skipping, type RangeScan } from './scan/range-scan.ts';
import { dueTimers } from './blobs/blob-record.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { removedBlobsMax } from './blobs/blobs.ts';
import { Miss } from './read/cold-reads.ts';

/** Each takes a command, and evaluating it blocks the event loop. */
const schedulesPerStepMax = 16;
/** One step advances this many indexes, or dropped databases, so that small ones do not queue up. */
export const indexesPerStepMax = 256;
const droppedPerStepMax = 32;
/** A scan spends most turns of a busy event loop waiting, and clients create indexes concurrently. */
const indexScansAtOnceMax = 64;
/** Indexes share the keys of a step, but each may list this many. */
const indexKeysMin = 16;
/** A step takes no further dropped database once it has this many keys. */
const clearedKeysEnough = 256;
const warningIntervalMs = 60_000;

type Deps = {
  readonly logger: Logger;
  /** Returns the current state, which installing a snapshot replaces. */
  readonly state: () => AppliedState;
  /** Returns true while the state is being replaced or closed. */
  readonly isEnding: () => boolean;
};

export class SweepSearches {
  readonly #reclaimKeysMax: number;
  readonly #deps: Deps;
  readonly #databaseClearing = new DatabaseClearing();
  /** Who had the last turn. */
  #lastRange: KeyText = '';
  #lastDropped = 0;
  #warnedAt = -Infinity;

  constructor(options: { readonly reclaimKeysMax: number }, deps: Deps) {
    this.#reclaimKeysMax = options.reclaimKeysMax;
    this.#deps = deps;
  }

  get releasedBlobBytes(): number {
    return this.#executor.blobs.releasedBytes;
  }

  get removedBlobBytes(): number {
    return this.#executor.blobs.removedBytes;
  }

  get unfinishedIndexCount(): number {
    return this.#executor.indexes.unfinished.size;
  }

  /** Finds the sessions that have expired at `wall`. */
  findSessionSweep(wall: WallMs, term: Term): SweepWork | undefined {
    const count = this.#executor.sessions.countDue(this.#logTimeAt(wall));
    if (count === 0) return undefined;
    return { commands: [{ kind: 'sweepSessions', term }], count, isLast: count < sweptMax };
  }

  /** Finds the next keys that have expired at `wall` (N-3), and keeps them in `proposed` until they settle. Calls must not overlap. */
  async findExpiry(
    wall: WallMs,
    term: Term,
    pace = 1,
    proposed = new Set<KeyText>(),
  ): Promise<SweepWork | undefined> {
    const now = this.#logTimeAt(wall);
    const { expiries } = this.#executor;
    if (!expiries.isDue(now)) return undefined;
    // A copy, because the view keeps the keys that settle during the search.
    const options = { pace, proposed: new Set(proposed) };
    const due = await this.#search(
      async (view) =>
        await expiries.findDue(
          now,
          (start) =>
            this.#unfrozen(
              view.scanExpiries(start),
              (key) => decodeExpiryKey(key).dataKey,
              (key) => deadlineOfExpiryKey(key) <= now,
            ),
          options,
        ),
    );
    const oldest = due?.batches[0]?.[0];
    if (due === undefined || oldest === undefined) return undefined;
    const all = due.batches.flat();
    for (const key of all) proposed.add(key);
    return {
      commands: due.batches.map((keys) => ({
        kind: 'expireEntries',
        term,
        indexKeys: keys.map(wireOfExpiryKey),
      })),
      count: all.length,
      onSettled: () => {
        for (const key of all) proposed.delete(key);
      },
      isLast: due.isLast,
      lateMs: now - deadlineOfExpiryKey(oldest),
    };
  }

  /** Finds the next queue timers that are due at `wall`. Schedules wait while `isDiskFull`. */
  async findQueueTimers(
    wall: WallMs,
    term: Term,
    isDiskFull = false,
  ): Promise<SweepWork | undefined> {
    const now = this.#logTimeAt(wall);
    return await this.#search(async (view) => {
      // A page may hold only schedules that must wait.
      for await (const due of findDueTimers(now, view)) {
        const commands: InternalCommand[] = [];
        const ended: KeyText[] = [];
        for (const timer of due) {
          if (isFrozenKey(this.#executor.catalog, decodeTimerKey(timer).key)) continue;
          if (!isScheduleKey(decodeTimerKey(timer).key)) ended.push(timer);
          else if (!isDiskFull && commands.length < schedulesPerStepMax) {
            const ticks = await this.#lookUp(view, () =>
              planTicks(timer, { now, term }, this.#executor),
            );
            if (typeof ticks === 'string') this.#warnOfSchedule(ticks, now);
            else if (ticks !== undefined) commands.push(ticks);
          }
        }
        const count = commands.length + ended.length;
        if (count === 0) continue;
        // Late ticks do not count, because slowing enqueues would not help them.
        const lateMs = ended[0] === undefined ? 0 : now - decodeTimerKey(ended[0]).time;
        const isLast = commands.length === 0 && latenessOf(lateMs).isLast;
        if (ended.length > 0)
          commands.push({ kind: 'endQueueTimers', term, timers: ended.map(wireOfTimerKey) });
        return { commands, count, lateMs, isLast };
      }
      return undefined;
    });
  }

  /** Finds the first time after `afterMs`, up to `untilMs`, at which a schedule is due. */
  async findNextTick(afterMs: number, untilMs: number): Promise<number | undefined> {
    return await this.#search(async (view) => {
      for await (const due of findDueTimers(untilMs, view)) {
        for (const { time, key } of due.map((timer) => decodeTimerKey(timer)))
          if (time > afterMs && isScheduleKey(key)) return time;
      }
      return undefined;
    });
  }

  #warnOfSchedule(problem: string, now: number): void {
    if (now < this.#warnedAt + warningIntervalMs) return;
    this.#warnedAt = now;
    this.#deps.logger.warn({ problem }, 'a schedule cannot tick on this leader');
  }

  /** Finds the next blobs that are due for removal at `wall`. Their count is in bytes. At a close, no reader remains. */
  async findBlobRemoval(
    wall: WallMs,
    term: Term,
    isClosing = false,
  ): Promise<SweepWork | undefined> {
    const { blobs, catalog, version } = this.#executor;
    const endsGrace = isClosing && version.current >= featureVersions.smallBlobs;
    const now = this.#logTimeAt(wall) + (endsGrace ? uploadedBlob.graceMs : 0);
    if (blobs.count === 0) return undefined;
    const isFrozen = (slot: Slot): boolean => isFrozenSlot(catalog, slot);
    const due = await this.#search(async (view) => {
      const scan = view.scanStored(dueTimers(now));
      try {
        // A page may hold only the blobs of frozen databases.
        for (;;) {
          const page = await scan.next({ countMax: removedBlobsMax, bytesMax: Infinity });
          const timers = page.map(({ key }) => key);
          const found = await this.#lookUp(view, () => blobs.findDue(timers, isFrozen));
          if (found.length > 0 || page.length === 0) return found;
        }
      } finally {
        await scan.close();
      }
    });
    if (due?.[0] === undefined) return undefined;
    return {
      commands: [
        {
          kind: 'removeBlobs',
          term,
          blobs: due.map(({ id }) => id),
          ...(endsGrace && { endsGrace }),
        },
      ],
      count: due.reduce((sum, { bytes }) => sum + bytes, 0),
      ...(endsGrace ? { isLast: false } : latenessOf(now - due[0].removeAt)),
    };
  }

  /** Finds the next records of deleted ranges. */
  async findReclaim(term: Term, pace = 1): Promise<SweepWork | undefined> {
    const { catalog, deletedRanges } = this.#executor;
    const tombstones = deletedRanges.tombstones.filter(({ start }) => !isFrozenKey(catalog, start));
    if (tombstones.length === 0) return undefined;
    const turn = { after: this.#lastRange, keysMax: pace * this.#reclaimKeysMax };
    const found = await this.#search(
      async (view) => await findReclaimSteps(tombstones, view, turn),
    );
    if (found === undefined) return undefined;
    const { steps, count, isLast, after } = found;
    this.#lastRange = after;
    return { commands: [{ kind: 'reclaimRanges', term, steps }], count, isLast };
  }

  /** Finds the next steps of builds and removals. Builds wait while `isDiskFull`, and for the end of a load. */
  async findIndexing(term: Term, isDiskFull = false): Promise<SweepWork | undefined> {
    const { indexes, catalog } = this.#executor;
    const due: StoredIndex[] = [];
    for (const index of indexes.unfinished.values()) {
      const mayBuild = !isDiskFull && catalog.isLive(catalog.slots.ownerOf(index.slot));
      if (!isFrozenSlot(catalog, index.slot) && (mayBuild || !isMaintained(index))) due.push(index);
      if (due.length === indexesPerStepMax) break;
    }
    if (due.length === 0) return undefined;
    const share = Math.max(
      Math.ceil(this.#reclaimKeysMax / due.length),
      Math.min(this.#reclaimKeysMax, indexKeysMin),
    );
    const found = await mapConcurrently(due, indexScansAtOnceMax, async (index) => {
      const source = this.#executor.sourceAt(this.#deps.state().applied.now);
      // A removal needs no lookups.
      const keysMax = share * (isMaintained(index) ? 1 : 4);
      const step = await this.#search(
        async (view) => await findIndexStep(index, view, { ...source, keysMax }),
      );
      return (
        step && ({ kind: 'advanceIndex', term, id: index.id, from: index.next, ...step } as const)
      );
    });
    const commands = found.filter((command) => command !== undefined);
    if (commands.length === 0) return undefined;
    const count = commands.reduce((sum, { keys }) => sum + keys.length, 0);
    // Never late, so a long build keeps resting for as long as it works.
    return { commands, count, isLast: false, lateMs: 0 };
  }

  /** Returns the next keys to delete from a dropped database, if there is one. */
  async findClearingStep(): Promise<ClearingStep | undefined> {
    const dropped = this.#executor.catalog.findDropped(this.#lastDropped);
    if (dropped === undefined) return undefined;
    this.#lastDropped = dropped;
    return await this.#search(
      async (view) =>
        await this.#databaseClearing.findStep(dropped, {
          slot: this.#executor.catalog.slots.of(dropped),
          view,
          tokenKeysOf: (countMax) => this.#executor.catalog.tokenKeysOf(dropped, countMax),
          find: this.#deps.state().find,
        }),
    );
  }

  /** Returns such steps as commands, at most one for each database. */
  async findClearing(term: Term): Promise<SweepWork | undefined> {
    const commands = new Map<number, InternalCommand>();
    let count = 0;
    while (commands.size < droppedPerStepMax && count < clearedKeysEnough) {
      if (commands.has(this.#executor.catalog.findDropped(this.#lastDropped) ?? 0)) break;
      const step = await this.findClearingStep();
      if (step === undefined) break;
      commands.set(step.database, { kind: 'clearDatabase', term, ...step });
      count += step.keys.length;
    }
    return commands.size === 0
      ? undefined
      : { commands: [...commands.values()], count, isLast: false };
  }

  /** Returns a command that drops a staged database whose loader is silent at `wall`, if there is one. */
  findAbandonedLoad(wall: WallMs, term: Term): SweepWork | undefined {
    const database = this.#executor.catalog.findAbandoned(this.#logTimeAt(wall));
    if (database === undefined) return undefined;
    return {
      commands: [{ kind: 'clearDatabase', term, database, keys: [], isLast: false }],
      count: 0,
      isLast: false,
    };
  }

  /** Runs lookups without waiting for the disk on the main thread (D-10). */
  async #lookUp<Found>(view: StateView, read: () => Found): Promise<Found> {
    if (view.hasEnded) throw new ViewEndedError('the state was replaced during a search');
    const found = this.#deps.state().coldReads.attempt(read);
    if (!(found instanceof Miss)) return found;
    return await found.retry(
      { database: 0, user: undefined },
      async () => await this.#lookUp(view, read),
    );
  }

  /** Leaves out the due timers of frozen databases, which would hold up the others. */
  #unfrozen(
    scan: RangeScan,
    targetOf: (timer: KeyText) => KeyText,
    isDue: (timer: KeyText) => boolean,
  ): RangeScan {
    const { catalog } = this.#executor;
    if (catalog.directory.ownerships.size === 0) return scan;
    return skipping(scan, (timer) => isDue(timer) && isFrozenKey(catalog, targetOf(timer)));
  }

  get #executor(): AppliedState['executor'] {
    return this.#deps.state().executor;
  }

  /** Returns the log time of an entry that is proposed at `wall` (N-2). */
  #logTimeAt(wall: WallMs): WallMs {
    return laterOf(wall, this.#deps.state().applied.now);
  }

  /** Runs a search on a view. It finds nothing if the state is replaced, closed or under repair; the next sweep retries. */
  async #search<Found>(search: (view: StateView) => Promise<Found>): Promise<Found | undefined> {
    if (this.#deps.isEnding()) return undefined;
    const view = this.#deps.state().openView();
    try {
      return await search(view);
    } catch (error) {
      if (error instanceof ViewEndedError || view.hasEnded || isUnderRepair(error))
        return undefined;
      throw error;
    } finally {
      view.close();
    }
  }
}

/** Timers that fell due a moment ago can wait for the next poll, so a steady stream of them takes few entries. */
function latenessOf(lateMs: number): Pick<SweepWork, 'isLast' | 'lateMs'> {
  return { lateMs, isLast: lateMs < 100 };
}
