/** The locations of all databases, indexed so that no job must visit all. Each update costs only what has changed. */
import { ChangeCursor, type CatalogReads, type groupWire as wire } from '../../../storage/index.ts';
import { findNextStep } from '../moves/next-step.ts';

/** The databases of one group that are bound to one region, or to none. */
export type Residents = {
  readonly group: number;
  readonly region: string;
  readonly locations: ReadonlyMap<number, wire.Residence>;
};

/** Of the live databases. */
export class Locations {
  readonly #all = new Map<number, wire.Residence>();
  readonly #moving = new Map<number, wire.Residence>();
  readonly #residents = new Map<string, Residents & { locations: Map<number, wire.Residence> }>();
  #lastMovedMs = 0;

  get moving(): readonly wire.Residence[] {
    return [...this.#moving.values()];
  }

  /** None is empty. */
  get residents(): readonly Residents[] {
    return [...this.#residents.values()].filter(({ locations }) => locations.size > 0);
  }

  get lastMovedMs(): number {
    return this.#lastMovedMs;
  }

  find(database: number | undefined): wire.Residence | undefined {
    return database === undefined ? undefined : this.#all.get(database);
  }

  countIn(number: number): number {
    return this.residents.reduce(
      (sum, { group, locations }) => sum + (group === number ? locations.size : 0),
      0,
    );
  }

  /** Visits only the databases that it returns. */
  where(isWanted: (residents: Residents) => boolean): readonly wire.Residence[] {
    return this.residents.flatMap((each) => (isWanted(each) ? [...each.locations.values()] : []));
  }

  /** Undefined removes the database. */
  put(database: number, location: wire.Residence | undefined): void {
    const before = this.#all.get(database);
    if (before !== undefined) this.#neighborsOf(before).delete(database);
    if (location?.target === undefined) this.#moving.delete(database);
    else this.#moving.set(database, location);
    if (location === undefined) {
      this.#all.delete(database);
      return;
    }
    this.#all.set(database, location);
    this.#neighborsOf(location).set(database, location);
    this.#lastMovedMs = Math.max(this.#lastMovedMs, location.movedMs);
  }

  #neighborsOf({ group, region }: wire.Residence): Map<number, wire.Residence> {
    const empty = { group, region, locations: new Map() };
    return this.#residents.getOrInsert(`${group} ${region}`, empty).locations;
  }
}

/** Follows the applied catalog. */
export class LocationIndex {
  locations = new Locations();
  /** The databases, also dropped ones, that have a next step in this group, or whose ownership and location differ. */
  readonly unsettled = new Set<number>();
  readonly #cursor = new ChangeCursor();
  #ownNumber = 0;

  update(catalog: CatalogReads): this {
    const { directory } = catalog;
    let changed: Iterable<number> | undefined = this.#cursor.take(directory.changes);
    if (changed === undefined || directory.ownNumber !== this.#ownNumber) {
      const named = catalog.databasesAfter('', Infinity).map(({ number }) => number);
      changed = new Set([0, ...named, ...directory.ownerships.keys()]);
      this.locations = new Locations();
      this.unsettled.clear();
      this.#ownNumber = directory.ownNumber;
    }
    for (const database of changed) {
      const isLive = catalog.isLive(database);
      this.locations.put(database, isLive ? directory.locationOf(database) : undefined);
      const { state } = directory.ownershipOf(database);
      const isHere = directory.locationOf(database).group === directory.ownNumber;
      const isAtRest = isLive
        ? state === (isHere ? 'owned' : 'absent')
        : !directory.isFrozen(database);
      if (isAtRest && findNextStep(directory, database, isLive) === undefined)
        this.unsettled.delete(database);
      else this.unsettled.add(database);
    }
    return this;
  }
}
