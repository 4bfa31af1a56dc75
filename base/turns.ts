/** Queued work of several owners, such as databases. Owners take turns, and each one's items run in FIFO order. */

/** An owner yields to the next after this part of a run. Less would break up items that share work. */
const partOfRun = 1 / 4;

export class Turns<Item> {
  /** The next owner comes first. Has no empty queues, except during `run`. */
  readonly #queues = new Map<number, Set<Item>>();

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  /** An item that is already queued keeps its place. */
  add(owner: number, item: Item): void {
    const queue = this.#queues.get(owner);
    if (queue === undefined) this.#queues.set(owner, new Set<Item>().add(item));
    else queue.add(item);
  }

  delete(owner: number, item: Item): void {
    const queue = this.#queues.get(owner);
    if (queue?.delete(item) === true && queue.size === 0) this.#queues.delete(owner);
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
