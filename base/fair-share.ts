/**
 * Shares a limit among owners, such as databases, without knowing how many there are. An owner may hold at most four times
 * what remains free (the dynamic threshold of Choudhury and Hahne, 1998). The capacity is a quarter above the limit, so
 * one owner alone reaches exactly the limit, and leaves a quarter of it for the others.
 *
 * The same rule divides an owner's share between its backend and its users, and again among the users (U-4).
 * Apply divides stored results by that rule, so changing `userShareBeside` changes the log format (N-6).
 */
import type { DatabaseNumber } from './brand.ts';

const heldPerFree = 4;
/** Beyond that rule each user may hold a small part, until the users together hold `usersPartMax`. */
const smallPart = 1 / 500;
const usersPartMax = 0.9;

/** Whose shares a call uses: those of one user of a database, or those of its backend if `user` is undefined. */
export type Party = { readonly database: DatabaseNumber; readonly user: string | undefined };

/** The party of administration and monitoring, so that no database can lock the operator out. */
export const administration: Party = { database: -1, user: undefined };

export function partyKeyOf(owner: number, user: string | undefined): number | string {
  return user === undefined ? owner : `${owner} ${user}`;
}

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

/** The most that a user may hold of the `room` that the backend leaves, while the other users hold `others`. */
export function userShareBeside(room: number, others: number): number {
  const small = Math.min(Math.ceil(smallPart * room), usersPartMax * room - others);
  return Math.floor(Math.max(limitWithin(limitWithin(room) - others), small));
}

export class FairShare<Owner = number> {
  readonly limit: number;
  /** Has no zeros, so its size is bounded by the capacity. */
  readonly #held = new Map<Owner, number>();
  /** The part of `#held` that users hold. Has no zeros either. */
  readonly #users = new Map<Owner, FairShare<string>>();
  #total = 0;

  constructor(limit: number) {
    this.limit = limit;
  }

  get total(): number {
    return this.#total;
  }

  /** Those that hold anything. */
  get owners(): Iterable<Owner> {
    return this.#held.keys();
  }

  /** If `user` is undefined: by the backend and all users together. */
  heldBy(owner: Owner, user: string | undefined): number {
    return (
      (user === undefined
        ? this.#held.get(owner)
        : this.#users.get(owner)?.heldBy(user, undefined)) ?? 0
    );
  }

  heldByUsersOf(owner: Owner): number {
    return this.#users.get(owner)?.total ?? 0;
  }

  hasRoom(owner: Owner, amount: number, user: string | undefined): boolean {
    const held = this.heldBy(owner, undefined);
    if (user === undefined) return isWithinShare(this.limit, held + amount, this.total + amount);
    const byUsers = this.heldByUsersOf(owner);
    const own = this.heldBy(owner, user);
    const room = shareBeside(this.limit, this.total - held) - (held - byUsers);
    return own + amount <= userShareBeside(room, byUsers - own);
  }

  /** Does not check for room. A negative amount gives it back. */
  add(owner: Owner, amount: number, user: string | undefined): void {
    if (user !== undefined) {
      const users = this.#users.get(owner) ?? new FairShare<string>(this.limit);
      users.add(user, amount, undefined);
      if (users.total === 0) this.#users.delete(owner);
      else this.#users.set(owner, users);
    }
    const held = this.heldBy(owner, undefined) + amount;
    if (held === 0) this.#held.delete(owner);
    else this.#held.set(owner, held);
    this.#total += amount;
  }
}
