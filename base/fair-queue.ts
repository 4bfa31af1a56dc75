/**
 * Queued work of several owners, such as databases. Owners are served round-robin, and each one's items in FIFO order. The
 * users of an owner together have one more lane, so their number delays neither the backend nor another owner (U-4).
 */

/** An owner yields to the next after this part of a run. Less would break up items that share work. */
const partOfRun = 1 / 4;

/** The items of an owner's backend, or of all its users. Whoever iterates deletes each item that it gets. */
export interface Lane<Item> extends Iterable<Item> {
  readonly size: number;
  add(item: Item, user: string | undefined): this;
  delete(item: Item): boolean;
  clear(): void;
}

/** Owners are integers. */
export function laneKeyOf(owner: number, user: string | undefined): number {
  return user === undefined ? owner : owner + 0.5;
}

export function newLane<Item>(user: string | undefined): Lane<Item> {
  return user === undefined ? new Set<Item>() : new UsersLane<Item>();
}

/** Yields one item of each user, round-robin. */
class UsersLane<Item> implements Lane<Item> {
  readonly #users = new Map<Item, string>();
  /** The next user comes first. Has no empty queues. */
  readonly #queues = new Map<string, Set<Item>>();

  get size(): number {
    return this.#users.size;
  }

  add(item: Item, user = ''): this {
    if (this.#users.has(item)) return this;
    this.#users.set(item, user);
    this.#queues.set(user, (this.#queues.get(user) ?? new Set<Item>()).add(item));
    return this;
  }

  delete(item: Item): boolean {
    const user = this.#users.get(item) ?? '';
    const queue = this.#queues.get(user);
    if (queue?.delete(item) === true && queue.size === 0) this.#queues.delete(user);
    return this.#users.delete(item);
  }

  clear(): void {
    this.#users.clear();
    this.#queues.clear();
  }

  *[Symbol.iterator](): Iterator<Item> {
    for (const [user, queue] of this.#queues) {
      for (const item of queue) {
        const hasRivals = this.#queues.size > 1;
        if (hasRivals && this.#queues.delete(user)) this.#queues.set(user, queue);
        yield item;
        if (hasRivals) break;
      }
    }
  }
}

export class FairQueue<Item> {
  /** The next owner comes first. Has no empty queues, except during `run`. */
  readonly #queues = new Map<number, Lane<Item>>();

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** An item that is already queued keeps its place. */
  add(owner: number, item: Item, user: string | undefined): void {
    const key = laneKeyOf(owner, user);
    const queue = this.#queues.get(key);
    if (queue === undefined) this.#queues.set(key, newLane<Item>(user).add(item, user));
    else queue.add(item, user);
  }

  delete(owner: number, item: Item, user: string | undefined): void {
    const key = laneKeyOf(owner, user);
    const queue = this.#queues.get(key);
    if (queue?.delete(item) === true && queue.size === 0) this.#queues.delete(key);
  }

  clear(): void {
    for (const queue of this.#queues.values()) queue.clear();
    this.#queues.clear();
  }

  /** Removes and serves items until their work, which `serve` returns, reaches `workMax`. It may add and delete items. */
  run(workMax: number, serve: (item: Item, workLeft: number) => number): void {
    let work = 0;
    for (const [owner, queue] of this.#queues) {
      const until = Math.min(workMax, work + partOfRun * workMax);
      for (const item of queue) {
        queue.delete(item);
        work += serve(item, workMax - work);
        if (work >= until) break;
      }
      if (this.#queues.get(owner) === queue) this.#queues.delete(owner);
      // At the end of the map, where this loop visits it again.
      if (queue.size > 0) this.#queues.set(owner, queue);
      if (work >= workMax) return;
    }
  }
}
