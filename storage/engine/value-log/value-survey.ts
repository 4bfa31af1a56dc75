/**
 * Estimates how much of each value file is garbage, by looking up a sample of its values. It keeps sums and a ranking,
 * so that no question takes time in proportion to the number of files. A file counts as live until it is surveyed.
 */
import { RecentCache } from '../../../base/recent-cache.ts';
import type { Engine } from '../engine.ts';
import type { FindValues } from '../level-probe.ts';
import { samplePositions } from '../table-sample.ts';
import { findValueAt, pointsAt } from './value-index.ts';
import type { PlacedValue } from './value-index.ts';

const valuesPerFile = 32;
/** The samples of a few hundred files. A sample that is drawn again has the same values. */
const cacheBytes = 4 * 1024 * 1024;
const valueOverheadBytes = 200;

/** It holds until its file grows. */
export type ValueSample = {
  readonly file: number;
  readonly sizeBytes: number;
  /** Garbage never becomes live again, so it is dropped. */
  values: readonly PlacedValue[];
};

/** History is the values that only their aliases keep. */
type DeadBytes = { garbageBytes: number; historyBytes: number };
type Estimate = DeadBytes & { readonly sizeBytes: number; readonly keptCount: number };

const allLive: Estimate = {
  garbageBytes: 0,
  historyBytes: 0,
  sizeBytes: 0,
  keptCount: valuesPerFile,
};

export class ValueSurvey {
  /** Of all files. */
  readonly total: DeadBytes = { garbageBytes: 0, historyBytes: 0 };
  readonly #host: Engine;
  readonly #lengths: () => ReadonlyMap<number, number>;
  readonly #samples = new RecentCache<ValueSample & { key: string; bytes: number }>(cacheBytes);
  readonly #estimates = new Map<number, Estimate>();
  /** The files with garbage, by the number of their sampled values that are kept. */
  readonly #ranks = Array.from({ length: valuesPerFile }, () => new Set<number>());
  /** For each file with history, its lowest alias. */
  readonly #firstAliases = new Map<number, string>();

  constructor(host: Engine, lengths: () => ReadonlyMap<number, number>) {
    this.#host = host;
    this.#lengths = lengths;
  }

  /** As of the file's last `update`. */
  estimateOf(file: number): Readonly<Estimate> {
    return this.#estimates.get(file) ?? allLive;
  }

  /** Lists the files with the largest shares of garbage. */
  listWorst(countMax: number): readonly number[] {
    const files: number[] = [];
    for (const rank of this.#ranks)
      for (const file of rank) if (files.push(file) === countMax) return files;
    return files;
  }

  /** The file with the lowest alias that alone keeps a value. Aliases are deleted in ascending order. */
  get expiringFile(): number | undefined {
    let first: readonly [file: number, alias: string] | undefined;
    for (const each of this.#firstAliases)
      if (first === undefined || each[1] < first[1]) first = each;
    return first?.[0];
  }

  async sample(file: number, sizeBytes: number): Promise<ValueSample> {
    const key = String(file);
    const known = this.#samples.get(key);
    if (known?.sizeBytes === sizeBytes) return known;
    const values = await this.#draw(file, sizeBytes);
    const bytes = values.reduce((sum, each) => sum + each.key.length + valueOverheadBytes, 0);
    const sample = { key, bytes, file, sizeBytes, values };
    this.#samples.add(sample);
    return sample;
  }

  /** May overlap writes, a collection and other updates. */
  async update(sample: ValueSample, find: FindValues): Promise<void> {
    const { file, sizeBytes, values } = sample;
    const byKey = await find(values.map(({ key }) => key));
    const live = values.filter((each) => pointsAt(byKey.get(each.key), each));
    const replaced = values.filter(
      (each): each is Required<PlacedValue> => each.alias !== undefined && !live.includes(each),
    );
    const byAlias = await find(replaced.map(({ alias }) => alias));
    const history = replaced.filter((each) => pointsAt(byAlias.get(each.alias), each));
    if (!this.#lengths().has(file) || sizeBytes < this.estimateOf(file).sizeBytes) return;
    sample.values = [...live, ...history];
    const keptCount = sample.values.length;
    const garbageBytes = sizeBytes * (1 - keptCount / valuesPerFile);
    const historyBytes = (sizeBytes * history.length) / valuesPerFile;
    this.forget(file);
    this.#estimates.set(file, { garbageBytes, historyBytes, sizeBytes, keptCount });
    this.total.garbageBytes += garbageBytes;
    this.total.historyBytes += historyBytes;
    this.#ranks[keptCount]?.add(file);
    const [firstAlias] = history.map(({ alias }) => alias).toSorted();
    if (firstAlias !== undefined) this.#firstAliases.set(file, firstAlias);
  }

  forget(file: number): void {
    const { garbageBytes, historyBytes, keptCount } = this.estimateOf(file);
    this.total.garbageBytes -= garbageBytes;
    this.total.historyBytes -= historyBytes;
    this.#ranks[keptCount]?.delete(file);
    this.#firstAliases.delete(file);
    this.#estimates.delete(file);
  }

  /** Forgets the files that are gone although the batch that dropped them had failed. */
  forgetMissing(): void {
    for (const file of this.#estimates.keys()) if (!this.#lengths().has(file)) this.forget(file);
  }

  async #draw(file: number, sizeBytes: number): Promise<readonly PlacedValue[]> {
    const snapshot = this.#host.snapshot();
    // All at once, because each would wait for a turn of a busy event loop.
    const reads = samplePositions(valuesPerFile, sizeBytes, file).map(
      async (position) => await findValueAt(snapshot, { file, position }),
    );
    await Promise.allSettled(reads);
    snapshot.close();
    return (await Promise.all(reads)).filter((value) => value !== undefined);
  }
}
