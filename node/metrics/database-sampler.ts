/** Finds the databases that a scrape names. A scrape reads only those, and the databases that have changed or are in use. */
import { Ranking } from '../../base/ranking.ts';
import { ChangeCursor, type CatalogReads } from '../../storage/index.ts';
import { databaseValues, namedMax } from './database-metrics.ts';
import type { DatabaseSample } from './node-sample.ts';

type Deps = {
  readonly catalog: () => Pick<CatalogReads, 'usageChanges' | 'numbers'>;
  /** Returns undefined unless this group serves the database. */
  readonly sampleOf: (database: number, isLeader: boolean) => DatabaseSample | undefined;
  /** The databases with streams or refusals on this node, which the catalog does not know. */
  readonly inUse: () => readonly number[];
};

export class DatabaseSampler {
  readonly #deps: Deps;
  readonly #cursor = new ChangeCursor();
  readonly #served = new Set<number>();
  readonly #rankings = Object.values(databaseValues).map((read) => ({
    read,
    ranking: new Ranking<number>(namedMax),
  }));
  #wasInUse: readonly number[] = [];
  #wasLeader = false;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  sample(isLeader: boolean): {
    readonly databases: readonly DatabaseSample[];
    readonly databaseCount: number;
  } {
    const { catalog, sampleOf } = this.#deps;
    const changed = this.#cursor.take(catalog().usageChanges);
    const inUse = this.#deps.inUse();
    const stale =
      changed === undefined || isLeader !== this.#wasLeader
        ? [...this.#served, ...catalog().numbers]
        : [...changed, ...inUse, ...this.#wasInUse];
    this.#wasInUse = inUse;
    this.#wasLeader = isLeader;
    for (const database of new Set(stale)) {
      const sample = sampleOf(database, isLeader);
      if (sample === undefined) this.#served.delete(database);
      else this.#served.add(database);
      for (const { read, ranking } of this.#rankings) ranking.set(database, sample && read(sample));
    }
    const named = new Set(this.#rankings.flatMap(({ ranking }) => ranking.highest()));
    return {
      databases: [...named].flatMap((database) => sampleOf(database, isLeader) ?? []),
      databaseCount: this.#served.size,
    };
  }
}
