/**
 * Estimates how much of each LevelDB table is garbage, by looking up a sample of its records. It sees every cause of
 * garbage alike, and stores nothing. It looks where writes went, and around the tables in which it has found garbage.
 *
 * An overwritten record counts only by as much as its key has shrunk. LevelDB keeps up with steady overwrites itself.
 */
import type { Clock } from '../../base/clock.ts';
import { RecentCache } from '../../base/recent-cache.ts';
import type { Disk } from '../disk/disk.ts';
import type { LevelEngine } from '../engine/level-engine.ts';
import { sampleTable } from '../engine/table-sample.ts';
import type { TableSample } from '../engine/table-sample.ts';
import type { Table, TableSet } from '../engine/table-set.ts';
import { SurveyQueue } from './survey-queue.ts';

/** Gives a standard error of at most 9 percentage points. */
const recordsPerTable = 32;
const dueShare = 0.25;
/** The survey waits for the compactions when it has found this many tables. */
const dueCountMax = 1024;
/** Less garbage says nothing about other tables. */
const findBytesMin = 16 * 1024;
/** On each side. With a single neighbor, one low estimate would end the search. */
const neighborCount = 2;
/** The samples of a few hundred tables. */
const cacheBytes = 2 * 1024 * 1024;
const recordOverheadBytes = 100;

type SurveyedTable = Table & {
  /** From 0 to 1. */
  readonly garbageShare: number;
};

type Sample = TableSample & {
  readonly key: string;
  readonly bytes: number;
  /** It holds until the next write. */
  estimate?: { readonly writeCount: number; readonly garbageShare: number };
};

type Deps = {
  readonly disk: Pick<Disk, 'open' | 'fetch'>;
  readonly clock: Clock;
  /** Lets other work run. Throws to end the survey. */
  readonly breathe: () => Promise<void>;
};

export class TableSurvey {
  readonly #engine: LevelEngine;
  readonly #deps: Deps;
  readonly #queue: SurveyQueue;
  readonly #samples = new RecentCache<Sample>(cacheBytes);
  /** By number, like `#due`. LevelDB may replace these tables at any time, and their keys then lead to the new tables. */
  readonly #suspects = new Map<number, Table>();
  readonly #due = new Map<number, SurveyedTable>();
  #writeCount = 0;

  constructor(engine: LevelEngine, deps: Deps) {
    this.#engine = engine;
    this.#deps = deps;
    this.#queue = new SurveyQueue(() => this.tables.byNumber, deps.clock);
  }

  get tables(): TableSet {
    return this.#engine.tableSet;
  }

  /** Lists the tables that are known to be worth a rewrite. */
  listDue(): readonly SurveyedTable[] {
    const { byNumber } = this.tables;
    for (const { number, first, last } of this.#due.values()) {
      if (byNumber.has(number)) continue;
      this.#due.delete(number);
      this.#suspectAt([first, last]);
    }
    return [...this.#due.values()];
  }

  /** Forgets the due tables, because compactions did not change them. */
  giveUp(): void {
    this.#due.clear();
  }

  /** Must follow writes and compactions. `credit` is a number of further tables to survey. */
  onWrite(credit = 0): void {
    this.#writeCount += 1;
    this.#queue.onWrite(credit);
    this.#suspectAt(this.#engine.writeSample.takeHints());
    for (const number of this.tables.takeFlushed()) this.#queue.suspect(number);
  }

  /** Surveys the next table. Returns false if there is none. */
  async advance(): Promise<boolean> {
    const number = this.#due.size < dueCountMax ? this.#queue.take() : undefined;
    if (number === undefined) return false;
    const [table, suspect] = [this.tables.byNumber.get(number), this.#suspects.get(number)];
    this.#suspects.delete(number);
    if (table !== undefined) await this.estimate(table);
    else if (suspect !== undefined) this.#suspectAt([suspect.first, suspect.last]);
    return true;
  }

  /** Returns the bytes of garbage. */
  async estimate(table: Table): Promise<number> {
    await this.#deps.breathe();
    const sample = await this.#sample(table);
    if (sample === undefined) return 0;
    if (sample.estimate?.writeCount !== this.#writeCount) {
      sample.estimate = {
        writeCount: this.#writeCount,
        garbageShare: await this.#garbageShare(sample),
      };
      this.#record({ ...table, garbageShare: sample.estimate.garbageShare }, sample);
    }
    return table.sizeBytes * sample.estimate.garbageShare;
  }

  #record(table: SurveyedTable, { records }: TableSample): void {
    const { number, level, sizeBytes, garbageShare } = table;
    const wasDue = this.#due.delete(number);
    if (garbageShare < dueShare) return;
    this.#due.set(number, table);
    if (wasDue || sizeBytes * garbageShare < findBytesMin) return;
    this.#queue.onFind();
    this.#suspect(this.tables.inLevel(level, table, neighborCount));
    // Deletion markers are small, and what they hide may be large.
    this.#suspectAt(records.filter((each) => each.valueLength === undefined).map(({ key }) => key));
  }

  #suspectAt(keys: readonly string[]): void {
    const { tables } = this;
    for (const key of keys) this.#suspect(tables.overlapping({ first: key, last: key }));
  }

  #suspect(tables: readonly Table[]): void {
    for (const table of tables)
      if (this.#queue.suspect(table.number)) this.#suspects.set(table.number, table);
  }

  async #sample(table: Table): Promise<Sample | undefined> {
    const key = this.tables.pathOf(table);
    const known = this.#samples.get(key);
    if (known !== undefined) return known;
    const records = (await sampleTable(key, recordsPerTable, this.#deps))?.records;
    if (records === undefined) return undefined;
    const bytes = records.reduce((sum, each) => sum + each.key.length + recordOverheadBytes, 0);
    const sample = { key, bytes, records };
    this.#samples.add(sample);
    return sample;
  }

  async #garbageShare({ records }: TableSample): Promise<number> {
    const puts = records.filter(({ valueLength }) => valueLength !== undefined);
    const values = await this.#engine.probe(puts.map(({ key }) => key));
    let sum = 0;
    for (const { key, valueLength } of records) {
      const current = values.get(key);
      // Growth offsets shrinkage, so that values of varying size do not look like garbage.
      sum +=
        current === undefined || valueLength === undefined
          ? 1
          : Math.max(-1, (valueLength - current.length) / (key.length + valueLength));
    }
    return Math.max(0, sum / records.length);
  }
}
