/** One deadline in log time for each item. A check takes constant time while nothing is due. */

const none: readonly never[] = [];

export class Deadlines<Item> {
  readonly #byItem = new Map<Item, number>();
  /** A lower bound on the deadlines. */
  #earliest = Infinity;

  /** Infinity removes the item. */
  set(item: Item, deadline: number): void {
    if (deadline === Infinity) this.#byItem.delete(item);
    else this.#byItem.set(item, deadline);
    this.#earliest = Math.min(this.#earliest, deadline);
  }

  /** Removes and returns the items whose deadline is at or before `now`. */
  takeDue(now: number): readonly Item[] {
    if (now < this.#earliest) return none;
    const due: Item[] = [];
    this.#earliest = Infinity;
    for (const [item, deadline] of this.#byItem) {
      if (deadline <= now) due.push(item);
      else this.#earliest = Math.min(this.#earliest, deadline);
    }
    for (const item of due) this.#byItem.delete(item);
    return due;
  }
}
