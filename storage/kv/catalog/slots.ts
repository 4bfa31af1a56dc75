/**
 * Says where each database's data is stored. Tokens, sessions and clients' commands name a database by its number, while
 * the storage keys of its entries, blobs and queues carry its *slot*. The two are equal until a replacement
 * (model/catalog-command.ts) moves slots between databases. A command finds its slot when it is applied, and a read in
 * the state that it reads, so neither can reach replaced data.
 */
import { asDatabaseNumber, asSlot, type DatabaseNumber, type Slot } from '../../../base/brand.ts';

/** `since` is the log index of the replacement, or of the arrival from another group. */
export type Assignment = {
  readonly slot: number;
  readonly since: number;
  readonly offset?: number;
};

/** Both ways in which a stored record can name its database. */
export type DatabaseAddress = { readonly database: DatabaseNumber; readonly slot: Slot };

/** Never assigned, as a slot or as a number. */
const none = 0xff_ff_ff_fe;

/** Immutable, so a view can keep it. It has at most one assignment per database of the catalog. */
export class Slots {
  readonly #assignments = new Map<number, Assignment>();
  readonly #owners = new Map<number, number>();

  constructor(assignments: ReadonlyMap<number, Assignment | undefined> = new Map()) {
    for (const [database, assignment] of assignments) {
      if (assignment === undefined) continue;
      this.#assignments.set(database, assignment);
      this.#owners.set(assignment.slot, database);
    }
  }

  /** A database that no longer exists gets an empty slot, since another may hold its first one. */
  of(database: number): Slot {
    if (this.#owners.size === 0) return asSlot(database);
    return asSlot(
      this.#assignments.get(database)?.slot ?? (this.#owners.has(database) ? none : database),
    );
  }

  addressOf(database: number): DatabaseAddress {
    return { database: asDatabaseNumber(database), slot: this.of(database) };
  }

  ownerOf(slot: number): DatabaseNumber {
    return asDatabaseNumber(this.#owners.get(slot) ?? (this.#assignments.has(slot) ? none : slot));
  }

  /** Returns the log index at which the database last got other data; 0 if it never did. */
  replacedAt(database: number): number {
    return this.#assignments.get(database)?.since ?? 0;
  }

  /** Returns what is added to a log index to get the index in the database's versionstamps (Z-6). Never negative. */
  offsetOf(database: number): number {
    return this.#assignments.size === 0 ? 0 : (this.#assignments.get(database)?.offset ?? 0);
  }

  /** Returns a command or range with the slot in place of the database's number. */
  resolve<Target extends { readonly database: number }>(target: Target): Target {
    const slot = this.of(target.database);
    return slot === target.database ? target : { ...target, database: slot };
  }

  /** Undefined removes an assignment. */
  with(changes: ReadonlyMap<number, Assignment | undefined>): Slots {
    return new Slots(new Map([...this.#assignments, ...changes]));
  }
}
