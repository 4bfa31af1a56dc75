/**
 * Shares a limit among owners, such as databases, without knowing how many there are. An owner may hold at most four times
 * what remains free (the dynamic threshold of Choudhury and Hahne, 1998). The capacity is a quarter above the limit, so
 * one owner alone reaches exactly the limit, and leaves a quarter of it for the others.
 */

const heldPerFree = 4;

/** The most that all owners together can hold. */
export function capacityOf(limit: number): number {
  return limit + limit / heldPerFree;
}

/** The inverse of `capacityOf`, for a resource whose total is fixed. */
export function limitWithin(capacity: number): number {
  return (capacity * heldPerFree) / (heldPerFree + 1);
}

/** The most that an owner may hold while the others together hold `others`. */
export function shareBeside(limit: number, others: number): number {
  return Math.floor(limit - limitWithin(others));
}

/** True if an owner may hold `held`, when all together then hold `total`. */
export function isWithinShare(limit: number, held: number, total: number): boolean {
  return held <= heldPerFree * (capacityOf(limit) - total);
}

export class FairShare<Owner = number> {
  readonly limit: number;
  /** Has no zeros, so its size is bounded by the capacity. */
  readonly #held = new Map<Owner, number>();
  #total = 0;

  constructor(limit: number) {
    this.limit = limit;
  }

  get total(): number {
    return this.#total;
  }

  heldBy(owner: Owner): number {
    return this.#held.get(owner) ?? 0;
  }

  hasRoom(owner: Owner, amount = 1): boolean {
    return isWithinShare(this.limit, this.heldBy(owner) + amount, this.#total + amount);
  }

  /** Does not check for room. A negative amount gives it back. */
  add(owner: Owner, amount: number): void {
    const held = this.heldBy(owner) + amount;
    if (held === 0) this.#held.delete(owner);
    else this.#held.set(owner, held);
    this.#total += amount;
  }
}
