/** Serves live lists from this node's state. Equal lists form a group, and groups read through a fair queue. */
import { DivergedError } from '../../api/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import type { CatalogReads } from '../../storage/index.ts';
import type { ListQuery, ListsPort, ListUpdate, LiveListParams } from '../ports/lists.ts';
import type { Receiver, Source } from '../ports/watch.ts';
import { ListGroup, type ListDeps, type ListGroupDeps, type LiveList } from './list-group.ts';
import { ListPace } from './list-pace.ts';
import { ListRounds } from './list-rounds.ts';
import { WaitQueue } from './wait-queue.ts';

export class ListHub implements ListsPort {
  readonly #deps: ListGroupDeps;
  readonly #groups = new Map<string, ListGroup>();
  /** Those under which the pages are marked. */
  #slots: CatalogReads['slots'];

  constructor(deps: ListDeps) {
    const { clock, catalog, gateway } = deps;
    this.#slots = catalog().slots;
    this.#deps = {
      ...deps,
      queue: new WaitQueue({ clock, catalog, reads: gateway.reads, onTurn: () => undefined }),
      pace: new ListPace(clock, deps.activeMs),
      firstRounds: new ListRounds(clock),
      laterRounds: new ListRounds(clock, 1),
    };
  }

  get listCount(): number {
    return this.#deps.queue.size;
  }

  watch(params: LiveListParams, receiver: Receiver<ListUpdate>): Source {
    const { queue, watches } = this.#deps;
    const { query, user } = params;
    const { database } = query;
    params.checkRange?.();
    const release = watches.reserve(database, [query.start, query.end], user);
    const name = this.#groupNameOf(params);
    const group = this.#groups.getOrInsertComputed(name, () => new ListGroup(query, this.#deps));
    const waiter = queue.join({ database, user }, 0);
    const close = (): void => {
      if (!group.remove(list)) return;
      release();
      queue.leave(waiter);
      if (group.lists.size === 0) this.#groups.delete(name);
    };
    const list: LiveList = { params, waiter, receiver, close, digest: undefined };
    group.add(list);
    return { pull: () => group.pull(list), close };
  }

  /** See `WatchHub.onDiverged`. */
  onDiverged(): void {
    if (!this.#deps.gateway.isDiverged) return;
    for (const group of this.#groups.values()) group.endAll(new DivergedError());
  }

  /** See `WatchHub.onApplied`. */
  onApplied(): void {
    this.#deps.queue.onApplied();
    const before = this.#slots;
    this.#slots = this.#deps.catalog().slots;
    if (this.#slots === before) return;
    for (const { query, onChanged } of this.#groups.values())
      if (this.#slots.replacedAt(query.database) !== before.replacedAt(query.database)) onChanged();
  }

  /** See `WatchHub.stop`. */
  stop(): void {
    this.#deps.queue.stop();
    for (const group of this.#groups.values()) group.endAll();
  }

  /** A group's pause grows with its lists. So the backend has its own group, and so have a user's further copies (U-4). */
  #groupNameOf({ query, user }: LiveListParams): string {
    if (user === undefined) return nameOf(query);
    const shared = `${nameOf(query)} users`;
    return this.#groups.get(shared)?.users.has(user) === true ? `${shared} ${user}` : shared;
  }
}

function nameOf({ database, start, end, reverse, limit }: ListQuery): string {
  return `${database} ${hexOf(start)} ${hexOf(end)} ${reverse} ${limit}`;
}
