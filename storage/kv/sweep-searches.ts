/** Finds the next command of each sweeper (sweepers.ts) in the applied state. A search changes nothing. */
import type { Term, WallMs } from '../../base/brand.ts';
import { ViewEndedError } from '../errors.ts';
import type { AppliedState } from './applied-state.ts';
import { laterOf } from './applied-state.ts';
import type { ClearingStep } from './catalog/database-clearing.ts';
import { DatabaseClearing } from './catalog/database-clearing.ts';
import { wireOfExpiryKey } from './expiry/expiry-key.ts';
import type { InternalCommand } from './model/command.ts';
import { findDueTimers, wireOfTimerKey } from './queue/queue-timers.ts';
import { findReclaimSteps } from './ranges/reclaim.ts';
import type { StateView } from './read/reader.ts';

type Deps = {
  /** Returns the current state, which installing a snapshot replaces. */
  readonly state: () => AppliedState;
  /** Returns true while the state is being replaced or closed. */
  readonly isEnding: () => boolean;
};

export class SweepSearches {
  readonly #reclaimKeysMax: number;
  readonly #deps: Deps;
  readonly #databaseClearing = new DatabaseClearing();

  constructor(options: { readonly reclaimKeysMax: number }, deps: Deps) {
    this.#reclaimKeysMax = options.reclaimKeysMax;
    this.#deps = deps;
  }

  /** Returns a sweep command if one proposed at `wall` would remove a session. */
  findSessionSweep(wall: WallMs, term: Term): InternalCommand | undefined {
    const isDue = this.#executor.sessions.isDue(this.#logTimeAt(wall));
    return isDue ? { kind: 'sweepSessions', term } : undefined;
  }

  /** Returns a command that deletes the next keys expired at `wall` (N-3), if any. Calls must not overlap. */
  async findExpiry(wall: WallMs, term: Term): Promise<InternalCommand | undefined> {
    const now = this.#logTimeAt(wall);
    const { expiries } = this.#executor;
    if (!expiries.isDue(now)) return undefined;
    const due = await this.#search(
      async (view) => await expiries.findDue(now, (start) => view.scanExpiries(start)),
    );
    return isSome(due)
      ? { kind: 'expireEntries', term, indexKeys: due.map(wireOfExpiryKey) }
      : undefined;
  }

  /** Returns a command that fires the next queue timers due at `wall`, if any. */
  async findQueueTimers(wall: WallMs, term: Term): Promise<InternalCommand | undefined> {
    const due = await this.#search(
      async (view) => await findDueTimers(this.#logTimeAt(wall), view),
    );
    return isSome(due)
      ? { kind: 'endQueueTimers', term, timers: due.map(wireOfTimerKey) }
      : undefined;
  }

  /** Returns a command that removes the next blobs due at `wall`, if any. */
  async findBlobRemoval(wall: WallMs, term: Term): Promise<InternalCommand | undefined> {
    const { blobs } = this.#executor;
    if (blobs.count === 0) return undefined;
    const due = await this.#search(
      async (view) => await blobs.findDue(this.#logTimeAt(wall), view),
    );
    return isSome(due) ? { kind: 'removeBlobs', term, blobs: due } : undefined;
  }

  /** Returns a command that deletes the next records of deleted ranges, if any. */
  async findReclaim(term: Term): Promise<InternalCommand | undefined> {
    const { tombstones } = this.#executor.deletedRanges;
    if (tombstones.length === 0) return undefined;
    const steps = await this.#search(
      async (view) => await findReclaimSteps(tombstones, view, this.#reclaimKeysMax),
    );
    return isSome(steps) ? { kind: 'reclaimRanges', term, steps } : undefined;
  }

  /** Returns the next keys to delete from a dropped database, if there is one. */
  async findClearingStep(): Promise<ClearingStep | undefined> {
    const dropped = this.#executor.catalog.findDropped();
    if (dropped === undefined) return undefined;
    return await this.#search(
      async (view) =>
        await this.#databaseClearing.findStep(dropped, {
          view,
          tokenKeysOf: (countMax) => this.#executor.catalog.tokenKeysOf(dropped, countMax),
          find: this.#deps.state().find,
        }),
    );
  }

  /** Returns that step as a command. */
  async findClearing(term: Term): Promise<InternalCommand | undefined> {
    const step = await this.findClearingStep();
    return step === undefined ? undefined : { kind: 'clearDatabase', term, ...step };
  }

  /** Returns a command that drops a staged database whose loader is silent at `wall`, if there is one. */
  findAbandonedLoad(wall: WallMs, term: Term): InternalCommand | undefined {
    const database = this.#executor.catalog.findAbandoned(this.#logTimeAt(wall));
    if (database === undefined) return undefined;
    return { kind: 'clearDatabase', term, database, keys: [], isLast: false };
  }

  get #executor(): AppliedState['executor'] {
    return this.#deps.state().executor;
  }

  /** Returns the log time of an entry that is proposed at `wall` (N-2). */
  #logTimeAt(wall: WallMs): WallMs {
    return laterOf(wall, this.#deps.state().applied.now);
  }

  /** Runs a search on a view. It finds nothing if the state is replaced or closed; the next sweep retries. */
  async #search<Found>(search: (view: StateView) => Promise<Found>): Promise<Found | undefined> {
    if (this.#deps.isEnding()) return undefined;
    const view = this.#deps.state().openView();
    try {
      return await search(view);
    } catch (error) {
      if (error instanceof ViewEndedError || view.hasEnded) return undefined;
      throw error;
    } finally {
      view.close();
    }
  }
}

function isSome<Item>(found: readonly Item[] | undefined): found is readonly Item[] {
  return found !== undefined && found.length > 0;
}
