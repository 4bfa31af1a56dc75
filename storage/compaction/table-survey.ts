/**
 * Estimates how much of each LevelDB table is garbage, by looking up a sample of its records. It needs no bookkeeping
 * on the write path, sees every cause of garbage alike, and has nothing to lose in a restart.
 *
 * An overwritten record counts only by as much as its key has shrunk. LevelDB keeps up with steady overwrites itself.
 */
import type { Disk } from '../disk/disk.ts';
import type { Engine, EngineFile } from '../engine/engine.ts';
import { sampleTable } from '../engine/table-sample.ts';
import type { TableSample } from '../engine/table-sample.ts';

/** Gives a standard error of at most 9 percentage points. */
const recordsPerTable = 32;

/** Both ends are inclusive. */
export type KeyRange = { readonly first: string; readonly last: string };

export type SurveyedTable = EngineFile &
  TableSample & {
    /** From 0 to 1. */
    readonly garbageShare: number;
  };

type Deps = {
  readonly disk: Pick<Disk, 'open'>;
  /** Lets other work run. Throws to end the survey. */
  readonly breathe: () => Promise<void>;
};

export class TableSurvey {
  readonly #engine: Engine;
  readonly #deps: Deps;
  /** By path; a table never changes. */
  #known = new Map<string, SurveyedTable>();

  constructor(engine: Engine, deps: Deps) {
    this.#engine = engine;
    this.#deps = deps;
  }

  /** Returns the current tables with new estimates. */
  async estimate(): Promise<readonly SurveyedTable[]> {
    return await this.#survey({ isFresh: true });
  }

  /** Returns the current tables, and estimates only the new ones. */
  async list(): Promise<readonly SurveyedTable[]> {
    return await this.#survey({ isFresh: false });
  }

  async #survey({ isFresh }: { readonly isFresh: boolean }): Promise<readonly SurveyedTable[]> {
    const { disk, breathe } = this.#deps;
    const tables = new Map<string, SurveyedTable>();
    await breathe();
    for (const file of this.#engine.tables?.() ?? []) {
      const known = this.#known.get(file.path);
      const sample = known ?? (await sampleTable(file.path, recordsPerTable, { disk, breathe }));
      if (sample === undefined) continue;
      const garbageShare =
        known === undefined || isFresh ? await this.#garbageShare(sample) : known.garbageShare;
      tables.set(file.path, { ...sample, ...file, garbageShare });
    }
    this.#known = tables;
    return [...tables.values()];
  }

  async #garbageShare({ records }: TableSample): Promise<number> {
    let sum = 0;
    for (const { key, valueLength } of records) {
      await this.#deps.breathe();
      const current = valueLength === undefined ? undefined : this.#engine.get(key);
      // Growth offsets shrinkage, so that values of varying size do not look like garbage.
      sum +=
        current === undefined || valueLength === undefined
          ? 1
          : Math.max(-1, (valueLength - current.length) / (key.length + valueLength));
    }
    return Math.max(0, sum / records.length);
  }
}
