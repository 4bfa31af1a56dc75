/**
 * The views that this node keeps between the reads of a transaction. A view is named by its applied index, so the
 * transactions of one caller share it, and any node that has exactly that state can serve it.
 */
import { limits, OverloadedError, ViewNotFoundError } from '../../api/index.ts';
import { identityOfIndex } from '../../api/model/index.ts';
import type { DatabaseNumber, LogIndex } from '../../base/brand.ts';
import type { Clock } from '../../base/clock.ts';
import { FairShare, partyKeyOf, type Party } from '../../base/fair-share.ts';
import { ViewEndedError, type ReadView } from '../../storage/index.ts';
import type { KvReads } from '../ports/gateway.ts';
import { stampedIndexOf } from './served-state.ts';

const sweepIntervalMs = 1000;

/** The caller must close the view, which the node then still keeps. */
export type LentView<Reads extends keyof ReadView = 'get' | 'scan'> = {
  readonly view: Pick<ReadView, Reads | 'close'>;
  /** With the database's offset. */
  readonly appliedIndex: LogIndex;
};

type Kept = {
  readonly party: Party;
  readonly appliedIndex: LogIndex;
  readonly view: ReadView;
  readonly endsAt: number;
  usedAt: number;
  /** The reads in progress, and 1 more while the view is kept. */
  holderCount: number;
  /** The transactions that have opened the view, and have not released it. */
  openerCount: number;
};

export class KeptViews {
  readonly #state: KvReads;
  readonly #clock: Clock;
  /** By party, and by applied index; the least recently used first. No map is empty. */
  readonly #views = new Map<number | string, Map<LogIndex, Kept>>();
  readonly #shares = new FairShare(limits.keptViewsMax);
  #isSweepDue = false;

  constructor(state: KvReads, clock: Clock) {
    this.#state = state;
    this.#clock = clock;
  }

  /** Returns the view at `wanted`, or else of the current state. Throws `ViewNotFoundError` or `OverloadedError`. */
  lend(party: Party, wanted: LogIndex | undefined): LentView<'get' | 'scan' | 'scanStored'> {
    const current = stampedIndexOf(this.#state, party.database);
    const appliedIndex = wanted ?? current;
    const kept =
      this.#find(party, appliedIndex) ??
      (appliedIndex === current ? this.#open(party, appliedIndex) : undefined);
    if (kept === undefined) throw new ViewNotFoundError();
    const own = this.#viewsOf(party) ?? new Map<LogIndex, Kept>();
    own.delete(appliedIndex);
    this.#views.set(partyKeyOf(party.database, party.user), own.set(appliedIndex, kept));
    kept.usedAt = this.#clock.monotonic();
    kept.holderCount += 1;
    if (wanted === undefined) kept.openerCount += 1;
    kept.view.setIdleSince?.(undefined);
    let isOpen = true;
    const close = (): void => {
      if (!isOpen) return;
      isOpen = false;
      // A client may not release the view of a transaction that has ended. Such a view must not evict a long read.
      if (kept.holderCount === 2) kept.view.setIdleSince?.(this.#clock.monotonic());
      letGo(kept);
    };
    const { view } = kept;
    return {
      view: {
        get: (...read) => view.get(...read),
        scan: (range) => view.scan(range),
        scanStored: (span) => view.scanStored(span),
        close,
      },
      appliedIndex,
    };
  }

  /** Ends the view with the last of its transactions. Otherwise the view would pin memtables until it is idle. */
  release(party: Party, appliedIndex: LogIndex): void {
    const kept = this.#viewsOf(party)?.get(appliedIndex);
    if (kept !== undefined && --kept.openerCount === 0) this.#drop(kept);
  }

  #viewsOf({ database, user }: Party): Map<LogIndex, Kept> | undefined {
    return this.#views.get(partyKeyOf(database, user));
  }

  #find(party: Party, appliedIndex: LogIndex): Kept | undefined {
    const kept = this.#viewsOf(party)?.get(appliedIndex);
    if (kept === undefined || this.#isUsable(kept)) return kept;
    this.#drop(kept);
    return undefined;
  }

  /** A user's reads are authorized by the current indexes (Y-10), so the view must have the same. */
  #isUsable({ view, party: { database, user } }: Kept): boolean {
    const current = user === undefined ? undefined : this.#state.view(undefined);
    try {
      const indexes = describeIndexes(view, database);
      return current === undefined || indexes === describeIndexes(current, database);
    } catch (error) {
      if (error instanceof ViewEndedError) return false;
      throw error;
    } finally {
      current?.close();
    }
  }

  #open({ database, user }: Party, appliedIndex: LogIndex): Kept {
    const party = { database, user };
    if (!this.#shares.hasRoom(database, 1, user)) {
      const [oldest] = this.#viewsOf(party)?.values() ?? [];
      if (oldest === undefined) throw new OverloadedError('too many views are open on this node');
      this.#drop(oldest);
    }
    this.#shares.add(database, 1, user);
    this.#sweepLater();
    const usedAt = this.#clock.monotonic();
    const endsAt = usedAt + limits.streamedReadMsMax;
    return {
      party,
      appliedIndex,
      view: this.#state.view(user),
      endsAt,
      usedAt,
      holderCount: 1,
      openerCount: 0,
    };
  }

  #sweepLater(): void {
    if (!this.#isSweepDue) this.#clock.after(sweepIntervalMs, () => this.#dropExpired());
    this.#isSweepDue = true;
  }

  #dropExpired(): void {
    this.#isSweepDue = false;
    const now = this.#clock.monotonic();
    for (const own of this.#views.values()) {
      for (const kept of own.values()) {
        if (kept.holderCount > 1) kept.usedAt = now;
        if (now >= Math.min(kept.endsAt, kept.usedAt + limits.viewIdleMsMax)) this.#drop(kept);
      }
    }
    if (this.#views.size > 0) this.#sweepLater();
  }

  #drop(kept: Kept): void {
    const { database, user } = kept.party;
    const own = this.#viewsOf(kept.party);
    own?.delete(kept.appliedIndex);
    if (own?.size === 0) this.#views.delete(partyKeyOf(database, user));
    this.#shares.add(database, -1, user);
    letGo(kept);
  }
}

function letGo(kept: Kept): void {
  kept.holderCount -= 1;
  if (kept.holderCount === 0) kept.view.close();
}

/** Throws `ViewEndedError`. */
function describeIndexes(view: ReadView, database: DatabaseNumber): string {
  return view
    .indexesOf(database)
    .map((index) => `${identityOfIndex(index)} ${index.state}`)
    .join();
}
