/**
 * Live lists with the same query.
 *
 *   the page changes                  its lists become due, once the group's pause is over (list-pace.ts)
 *   a due list has a ready reader     it waits in the fair queue (wait-queue.ts), and joins the next round
 *   a round                           reads the page once, and sends it to each list whose last page differs
 *
 * As with a watch, a list is a flag: a slow reader skips pages. No page is kept between rounds, so an idle list needs
 * little memory. A new list gets a round at once, which starts after its read barrier.
 */
import { DivergedError, TooStaleError } from '../../api/index.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { nextTurn } from '../../base/waits.ts';
import type { CatalogReads, PageWatch, WatchedPages } from '../../storage/index.ts';
import { requireServed } from '../kv/served-state.ts';
import type { Gateway } from '../ports/gateway.ts';
import type { ListQuery, ListUpdate, LiveListParams } from '../ports/lists.ts';
import type { Receiver } from '../ports/watch.ts';
import { costOfMessage, costOfUpdate, severalUsers, type ListPace } from './list-pace.ts';
import type { ListRounds } from './list-rounds.ts';
import { bytesOfEntries, readPage } from './read-page.ts';
import type { Waiter, WaitQueue } from './wait-queue.ts';
import type { WatchHub } from './watch-hub.ts';

/** A round yields to the event loop after messages of this cost: about a hundred small pages, or 2 MiB. */
const costPerTurn = 128;

export type LiveList = {
  readonly params: LiveListParams;
  readonly waiter: Waiter;
  readonly receiver: Receiver<ListUpdate>;
  readonly close: () => void;
  /** Of its last page. */
  digest: string | undefined;
};

export type ListDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'state' | 'isDiverged' | 'lacksState' | 'reads'>;
  readonly watchedPages: WatchedPages;
  /** See `ListPace`. */
  readonly activeMs?: (() => number) | undefined;
  readonly watches: Pick<WatchHub, 'reserve'>;
  readonly catalog: () => Pick<CatalogReads, 'version' | 'slots'>;
};

export type ListGroupDeps = ListDeps & {
  readonly queue: WaitQueue;
  readonly pace: ListPace;
  /** For groups with a new list, whose client waits only briefly for the first page. */
  readonly firstRounds: ListRounds;
  /** One starts in each turn, so the busier the event loop is, the fewer updates it makes. */
  readonly laterRounds: ListRounds;
};

export class ListGroup {
  readonly query: ListQuery;
  readonly lists = new Set<LiveList>();
  /** The number of lists of each user, or of the backend. Has no zeros. */
  readonly users = new Map<string | undefined, number>();
  /** Whose lane the current round uses (U-4). */
  user: string | undefined = undefined;
  readonly #deps: ListGroupDeps;
  /** The lists of the next round. */
  readonly #ready = new Set<LiveList>();
  #marks: PageWatch | undefined = undefined;
  /** Of the page that was read last. */
  #digest: string | undefined = undefined;
  /** The page has changed, and the lists are not due yet. */
  #isChanged = false;
  /** Where the next round waits. */
  #queuedIn: ListRounds | undefined = undefined;
  #isRunning = false;
  /** Of the updates since the last pause began. */
  #cost = 0;
  #pause: Timer | undefined = undefined;

  constructor(query: ListQuery, deps: ListGroupDeps) {
    this.query = query;
    this.#deps = deps;
  }

  readonly onChanged = (): void => {
    this.#isChanged = true;
    this.#deps.clock.soon(() => this.#wakeIfChanged());
  };

  /** See `Source.pull`. */
  pull(list: LiveList): void {
    this.#deps.queue.wait(list.waiter, {
      onCalled: (isActive) => {
        if (isActive) this.#onCalled(list);
        else this.#end(list);
        return 1;
      },
    });
  }

  add(list: LiveList): void {
    const { user } = list.params;
    const isSecondUser = this.users.size === 1 && !this.users.has(user);
    this.lists.add(list);
    this.#count(user, 1);
    if (!isSecondUser) return;
    // The first user's other lists may have made the pause long.
    this.#pause?.cancel();
    this.#pause = undefined;
    this.#wakeIfChanged();
  }

  /** Returns false if the list has already left. */
  remove(list: LiveList): boolean {
    if (!this.lists.delete(list)) return false;
    this.#ready.delete(list);
    this.#count(list.params.user, -1);
    if (this.lists.size === 0) {
      this.#marks?.close();
      this.#pause?.cancel();
      this.#queuedIn?.delete(this);
    }
    return true;
  }

  endAll(error?: unknown): void {
    for (const list of this.lists) this.#end(list, error);
  }

  async runRound(): Promise<void> {
    this.#queuedIn = undefined;
    this.#isRunning = true;
    const lists = [...this.#ready].filter((list) => this.#passes(list, list.params.checkRange));
    this.#ready.clear();
    // Cleared in the turn that opens the view, so that any later write makes the lists due again.
    for (const { waiter } of lists) waiter.isDue = false;
    const isWhole = lists.length === this.lists.size;
    if (isWhole) this.#isChanged = false;
    try {
      if (lists.length > 0) await this.#send(await this.#read(isWhole), lists);
    } catch (error) {
      for (const list of lists) this.#end(list, error);
      // The failed read has replaced the marks on which the other lists depend.
      this.#isChanged = true;
    }
    this.#isRunning = false;
    if (this.lists.size === 0) return;
    this.#pauseIfNeeded();
    this.#wakeIfChanged();
    for (const list of this.#ready) this.#joinRound(list);
  }

  #count(user: string | undefined, sign: 1 | -1): void {
    const count = (this.users.get(user) ?? 0) + sign;
    if (count === 0) this.users.delete(user);
    else this.users.set(user, count);
  }

  #findPayer(): string | undefined {
    const [first] = this.users.keys();
    return this.users.size > 1 ? severalUsers : first;
  }

  #onCalled(list: LiveList): void {
    if (!this.#hasAccess(list)) return;
    if (list.waiter.isDue) this.#joinRound(list);
    else this.pull(list);
  }

  #joinRound(list: LiveList): void {
    const { firstRounds, laterRounds } = this.#deps;
    const rounds = list.digest === undefined ? firstRounds : laterRounds;
    this.#ready.add(list);
    if (this.#isRunning || this.#queuedIn === rounds || this.#queuedIn === firstRounds) return;
    this.#queuedIn?.delete(this);
    this.user = this.#findPayer();
    this.#queuedIn = rounds;
    rounds.add(this);
  }

  /** `isWhole`: every list is in the round. */
  async #read(isWhole: boolean): Promise<ListUpdate> {
    const { gateway, watchedPages, catalog } = this.#deps;
    const { query } = this;
    if (gateway.isDiverged) throw new DivergedError();
    if (gateway.lacksState) throw TooStaleError.stateIsLost();
    requireServed(gateway.state, query.database);
    const index = gateway.state.indexOfRange(query);
    const isBuilding = index?.state === 'building';
    const slot = catalog().slots.of(query.database);
    const marks = watchedPages.watch(query, slot, isBuilding ? undefined : index, this.onChanged);
    this.#marks?.close();
    this.#marks = marks;
    if (isBuilding) return 'building';
    const page = await readPage(gateway.state, query, this.user);
    marks.onRead(page.entries, page.entries.length === query.limit);
    // An expiry changes the page before any write does, and the new marks may not cover the old page.
    if (!isWhole && page.digest !== (this.#digest ?? page.digest)) this.#isChanged = true;
    this.#digest = page.digest;
    return page;
  }

  async #send(update: ListUpdate, lists: readonly LiveList[]): Promise<void> {
    const { clock, gateway } = this.#deps;
    const page = update === 'building' ? undefined : update;
    const entries = page?.entries ?? [];
    const size = { entries: entries.length, bytes: bytesOfEntries(entries) };
    // A first page is like any list call, and must not delay the first change.
    const updated = lists.filter(({ digest }) => digest !== undefined);
    const messages = updated.filter(({ digest }) => digest !== page?.digest).length;
    if (updated.length > 0) this.#cost += costOfUpdate(size, messages);
    const listsPerTurn = Math.ceil(costPerTurn / costOfMessage(size));
    for (const [position, list] of lists.entries()) {
      if (position > 0 && position % listsPerTurn === 0) await nextTurn(clock);
      gateway.reads.add(list.waiter, Math.max(1, entries.length));
      if (!this.#hasAccess(list)) continue;
      const isRepeated = page !== undefined && page.digest === list.digest;
      list.digest = page?.digest ?? list.digest;
      if (isRepeated) this.pull(list);
      else list.receiver.onNext(update);
    }
  }

  #pauseIfNeeded(): void {
    if (this.#cost === 0 || this.#pause !== undefined) return;
    const update = { cost: this.#cost, readers: this.lists.size };
    this.#pause = this.#deps.pace.pause(this.query.database, this.#findPayer(), update, () => {
      this.#pause = undefined;
      if (!this.#isChanged) this.#cost = 0;
      this.#wakeIfChanged();
    });
    this.#cost = 0;
  }

  #wakeIfChanged(): void {
    const hasRound = this.#isRunning || this.#queuedIn !== undefined;
    if (!this.#isChanged || this.#pause !== undefined || hasRound) return;
    this.#isChanged = false;
    for (const { waiter } of this.lists) this.#deps.queue.makeDue(waiter);
  }

  /** Returns false if the list has ended. */
  #hasAccess(list: LiveList): boolean {
    if (!list.waiter.needsAccessCheck) return this.lists.has(list);
    list.waiter.needsAccessCheck = false;
    return this.#passes(list, () => {
      list.params.checkAccess?.();
      requireServed(this.#deps.gateway.state, this.query.database);
    });
  }

  /** Ends the list with the error of `check`. Returns false if the list has ended. */
  #passes(list: LiveList, check: (() => void) | undefined): boolean {
    try {
      check?.();
    } catch (error) {
      this.#end(list, error);
    }
    return this.lists.has(list);
  }

  #end(list: LiveList, error?: unknown): void {
    if (!this.lists.has(list)) return;
    list.close();
    list.receiver.onEnd(error);
  }
}
