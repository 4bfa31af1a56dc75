/** The write rate and the size of each database that this group serves. It visits only the databases that change. */
import { ChangeCursor, type groupWire as wire } from '../../../storage/index.ts';
import type { GroupContext } from '../context.ts';
import { floors, secondsPerHour, type Measure } from './projection.ts';
import { staysUntilMs } from './relief.ts';

/** A report lists this many of the busiest databases, and of the largest. */
const listedMax = 100;
/** A group that may have to give databases away also lists this many that are free to move, for each region. */
const candidatesMax = 1000;
/** The lists are kept this long for each database, so sorting takes the same share of the time at any number. */
const listMsPerDatabase = 0.4;

/** Rates are averages over about this long. */
const smoothingMs = 10_000;
const sampleMsMin = 1000;

type Row = Record<Measure, number> & {
  readonly database: number;
  /** The writes at the last sample. */
  count: number;
  sampleCount: number;
};

export class LoadTable {
  readonly totals: Record<Measure, number> = { writesPerSecond: 0, bytes: 0 };
  readonly #context: GroupContext;
  readonly #cursor = new ChangeCursor();
  readonly #rows = new Map<number, Row>();
  /** Those whose rate may be above 0. */
  readonly #active = new Set<Row>();
  readonly #unmeasured = new Set<number>();
  #sampledAt = -Infinity;
  #listed: readonly number[] = [];
  #listedAt = -Infinity;
  /** The wall time from which the lists are out of date. */
  #outdatedMs = 0;

  constructor(context: GroupContext) {
    this.#context = context;
  }

  get lacksSizes(): boolean {
    return this.#unmeasured.size > 0;
  }

  update(): void {
    const { locations, deps } = this.#context;
    const changed = this.#cursor.take(deps.machine.catalog.usageChanges) ?? [
      ...this.#rows.keys(),
      ...locations.where(() => true).map(({ database }) => database),
    ];
    for (const database of new Set([...changed, ...this.#unmeasured])) this.#updateRow(database);
    // The balancer waits for these. `refresh` never rejects.
    void deps.usage.refresh([...this.#unmeasured], 0);
    this.#sample();
  }

  /** Returns the loads that a plan may need, and those of the `wanted` databases. */
  list(wanted: readonly number[]): readonly wire.DatabaseLoad[] {
    const { clock } = this.#context.deps;
    const mayList = clock.monotonic() >= this.#listedAt + listMsPerDatabase * this.#rows.size;
    if (mayList && clock.wall() >= this.#outdatedMs) {
      this.#listedAt = clock.monotonic();
      this.#outdatedMs = Infinity;
      this.#listed = [...this.#choose('writesPerSecond'), ...this.#choose('bytes')];
    }
    return [...new Set([...this.#listed, ...wanted])]
      .flatMap((database) => this.#rows.get(database) ?? [])
      .map(({ database, writesPerSecond, bytes }) => ({
        database,
        writesPerSecond: Math.round(writesPerSecond),
        writesPerHour: Math.round(writesPerSecond * secondsPerHour),
        bytes,
      }));
  }

  #choose(measure: Measure): readonly number[] {
    const { locations, deps } = this.#context;
    const nowMs = deps.clock.wall();
    const countMax = this.totals[measure] > floors[measure] / 2 ? candidatesMax : listedMax;
    const counts = new Map<string, number>();
    const isChosen = (database: number, rank: number): boolean => {
      const location = locations.find(database);
      if (location === undefined) return false;
      if (nowMs < staysUntilMs(location)) {
        this.#outdatedMs = Math.min(this.#outdatedMs, staysUntilMs(location));
        return rank < listedMax;
      }
      const count = counts.get(location.region) ?? 0;
      counts.set(location.region, count + 1);
      return count < countMax;
    };
    return [...this.#rows.values()]
      .filter((row) => row[measure] > 0)
      .toSorted((a, b) => b[measure] - a[measure])
      .map(({ database }) => database)
      .filter((database, rank) => isChosen(database, rank));
  }

  #updateRow(database: number): void {
    const { machine, usage } = this.#context.deps;
    const row = this.#rows.get(database) ?? {
      database,
      writesPerSecond: 0,
      bytes: 0,
      count: 0,
      sampleCount: 0,
    };
    const isServed = machine.catalog.isLive(database) && machine.catalog.directory.serves(database);
    const bytes = isServed ? usage.usageOf(database).size?.bytes : 0;
    if (bytes === undefined) this.#unmeasured.add(database);
    else this.#unmeasured.delete(database);
    this.#set(row, 'bytes', bytes ?? 0);
    if (isServed) {
      this.#rows.set(database, row);
      this.#active.add(row);
      return;
    }
    this.#set(row, 'writesPerSecond', 0);
    this.#rows.delete(database);
    this.#active.delete(row);
  }

  #sample(): void {
    const { clock, machine } = this.#context.deps;
    const elapsedMs = clock.monotonic() - this.#sampledAt;
    if (elapsedMs < sampleMsMin) return;
    this.#sampledAt = clock.monotonic();
    const usualWeight = 1 - Math.exp(-elapsedMs / smoothingMs);
    for (const row of this.#active) {
      const { writes, messages } = machine.usage.countsOf(row.database);
      const latest = (Math.max(0, writes + messages - row.count) * 1000) / elapsedMs;
      // The first sample of a database is only a baseline, and the second has no earlier rate.
      const weight = row.sampleCount < 2 ? row.sampleCount : usualWeight;
      const rate = weight * latest + (1 - weight) * row.writesPerSecond;
      const isIdle = row.sampleCount > 0 && rate * secondsPerHour < 1;
      this.#set(row, 'writesPerSecond', isIdle ? 0 : rate);
      if (isIdle) this.#active.delete(row);
      row.count = writes + messages;
      row.sampleCount += 1;
    }
  }

  #set(row: Row, measure: Measure, amount: number): void {
    if (row[measure] === amount) return;
    this.totals[measure] = Math.max(0, this.totals[measure] + amount - row[measure]);
    row[measure] = amount;
    this.#outdatedMs = 0;
  }
}
