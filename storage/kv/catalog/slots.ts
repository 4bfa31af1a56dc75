/**
 * Says where each database's data is stored. Tokens, sessions and clients' commands name a database by its number, while
 * the storage keys of its entries, blobs and queues carry its *slot*. The two are equal until a replacement
 * (model/catalog-command.ts) moves slots between databases. A command finds its slot when it is applied, and a read in
 * the state that it reads, so neither can reach replaced data.
 *
 * It also maps log indexes to *stamps*, the indexes in versionstamps. A stamp is the log index, plus the group's offset
 * (N-10), plus the database's own offset (Z-6).
 */
import { asSlot, type DatabaseNumber, type Slot } from '../../../base/brand.ts';
import { importJumpsMax, offsetAt, type Jumps, type Step } from '../jumps.ts';
import { ResultSpaces, type SpaceChanges } from './result-spaces.ts';
import { SortedMap } from '../sorted-map.ts';

/** `since` is the log index of the replacement, or of the arrival from another group. */
export type Assignment = {
  readonly slot: Slot;
  readonly since: number;
  readonly offset?: number;
  /** The latest values of `offset`, if imports have raised it since. */
  readonly steps?: readonly Step[];
};

/** The ways in which a stored record can name its database. */
export type DatabaseAddress = {
  readonly database: DatabaseNumber;
  readonly slot: Slot;
  readonly space: number;
};

/** Never assigned, as a slot or as a number. */
const none = 0xff_ff_ff_fe;

/** Returns the slot that a database has until a replacement or a move. Only `Slots.of` knows the present slot. */
export function firstSlotOf(database: DatabaseNumber): Slot {
  return asSlot(database);
}

/** The inverse of `firstSlotOf`. */
function firstOwnerOf(slot: Slot): number {
  return slot;
}

/** Immutable, so a view can keep it. It has at most one assignment per database of the catalog. */
export class Slots {
  readonly results: ResultSpaces;
  #assignments = new SortedMap<DatabaseNumber, Assignment>();
  #owners = new SortedMap<Slot, DatabaseNumber>();
  /** The number of assignments with each `since`. */
  #countsSince = new SortedMap<number, number>();
  /** Undefined until the group's first jump. */
  readonly jumps: Jumps | undefined;
  readonly groupOffset: number;

  constructor(
    assignments: ReadonlyMap<number, Assignment | undefined> = new Map(),
    jumps?: Jumps,
    results = new ResultSpaces(),
  ) {
    this.results = results;
    this.jumps = jumps;
    this.groupOffset = jumps?.steps.at(-1)?.offset ?? 0;
    this.#assign(assignments);
  }

  /** The databases that have an assignment, in ascending order. */
  get assigned(): readonly number[] {
    return Array.from(this.#assignments.entries(), ({ key }) => key);
  }

  /** Returns true if another database got its slot in the same entry, which only a replacement does. */
  isSwapped(database: DatabaseNumber): boolean {
    return (this.#countsSince.get(this.replacedAt(database)) ?? 0) > 1;
  }

  /** A database that no longer exists gets an empty slot, since another may hold its first one. */
  of(database: DatabaseNumber): Slot {
    const first = firstSlotOf(database);
    return (
      this.#assignments.get(database)?.slot ?? (this.#owners.has(first) ? asSlot(none) : first)
    );
  }

  addressOf(database: DatabaseNumber): DatabaseAddress {
    return {
      database,
      slot: this.of(database),
      space: this.results.of(database).space,
    };
  }

  ownerOf(slot: Slot): DatabaseNumber {
    const first = firstOwnerOf(slot);
    return this.#owners.get(slot) ?? (this.#assignments.has(first) ? none : first);
  }

  /** Returns the log index at which the database last got other data; 0 if it never did. */
  replacedAt(database: DatabaseNumber): number {
    return this.#assignments.get(database)?.since ?? 0;
  }

  /** Returns what is added to the applied index to get the database's stamp. Never negative. */
  offsetOf(database: DatabaseNumber): number {
    return this.groupOffset + this.ownOffsetOf(database);
  }

  ownOffsetOf(database: DatabaseNumber): number {
    return this.#assignments.get(database)?.offset ?? 0;
  }

  /** Returns an entry's stamp in the database, or else in the group. Exact from `knownFrom` and `replacedAt` on. */
  stampAt(database: DatabaseNumber | undefined, index: number): number {
    const { steps, offset = 0 } = this.#assignments.get(database ?? none) ?? {};
    const own = steps === undefined ? offset : offsetAt(steps, index);
    return index + own + (this.jumps === undefined ? 0 : offsetAt(this.jumps.steps, index));
  }

  /** Returns the last log index whose stamp is at most `stamp`, or else 0. */
  indexAt(database: DatabaseNumber | undefined, stamp: number): number {
    let [low, high] = [Math.max(0, stamp - this.offsetOf(database ?? none)), stamp];
    while (low < high && this.stampAt(database, low) < stamp) {
      const middle = high - Math.floor((high - low) / 2);
      if (this.stampAt(database, middle) <= stamp) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Returns the log index before which jumps are forgotten. */
  knownFrom(database: DatabaseNumber | undefined): number {
    const own = this.#assignments.get(database ?? none)?.steps?.[0]?.index ?? 0;
    return Math.max(own, this.jumps?.steps[0]?.index ?? 0);
  }

  /** Returns the database's assignment if the entry at `index` jumps to `stamp`. */
  raised(database: DatabaseNumber, index: number, stamp: number): Assignment {
    const offset = stamp - index - this.groupOffset;
    const { steps = [{ index: 0, offset: this.ownOffsetOf(database) }] } =
      this.#assignments.get(database) ?? {};
    return {
      slot: this.of(database),
      since: this.replacedAt(database),
      offset,
      steps: [...steps.slice(-importJumpsMax), { index, offset }],
    };
  }

  /** Undefined removes an assignment. */
  with(changes: ReadonlyMap<number, Assignment | undefined>): Slots {
    const changed = this.#copy(this.jumps, this.results);
    changed.#assign(changes);
    return changed;
  }

  withResults(changes: SpaceChanges): Slots {
    return this.#copy(this.jumps, this.results.with(changes));
  }

  withJumps(jumps: Jumps): Slots {
    return this.#copy(jumps, this.results);
  }

  #copy(jumps: Jumps | undefined, results: ResultSpaces): Slots {
    const copy = new Slots(undefined, jumps, results);
    copy.#assignments = this.#assignments;
    copy.#owners = this.#owners;
    copy.#countsSince = this.#countsSince;
    return copy;
  }

  #assign(changes: ReadonlyMap<number, Assignment | undefined>): void {
    for (const [database, assignment] of changes) {
      const before = this.#assignments.get(database);
      this.#assignments = this.#assignments.with(database, assignment);
      if (before !== undefined) {
        // In a swap, another database may have taken the slot already.
        if (this.#owners.get(before.slot) === database)
          this.#owners = this.#owners.with(before.slot, undefined);
        this.#count(before, -1);
      }
      if (assignment === undefined) continue;
      this.#owners = this.#owners.with(assignment.slot, database);
      this.#count(assignment, 1);
    }
  }

  #count({ since }: Assignment, change: 1 | -1): void {
    const count = (this.#countsSince.get(since) ?? 0) + change;
    this.#countsSince = this.#countsSince.with(since, count || undefined);
  }
}
