/** Estimates how much of each value file is garbage, by looking up a sample of its values. */
import type { Engine } from '../engine.ts';
import { samplePositions } from '../table-sample.ts';
import { findLiveAlias, findValueAt, isLive } from './value-index.ts';
import type { PlacedValue } from './value-index.ts';

const valuesPerFile = 32;

/** Garbage never becomes live again, so it is not kept. */
type Sample = {
  readonly sizeBytes: number;
  readonly live: readonly PlacedValue[];
  /** Kept only by their aliases. */
  readonly history: readonly Required<PlacedValue>[];
};

export class ValueSurvey {
  readonly #host: Engine;
  /** By file. A sample holds until its file grows. */
  readonly #samples = new Map<number, Sample>();

  constructor(host: Engine) {
    this.#host = host;
  }

  /** As of the file's last `update`; 0 before the first. */
  garbageBytesOf(file: number): number {
    const sample = this.#samples.get(file);
    return sample === undefined
      ? 0
      : sample.sizeBytes * (1 - (sample.live.length + sample.history.length) / valuesPerFile);
  }

  /** Like `garbageBytesOf`, for the values that only an alias keeps. */
  historyBytesOf(file: number): number {
    const sample = this.#samples.get(file);
    return sample === undefined ? 0 : (sample.sizeBytes * sample.history.length) / valuesPerFile;
  }

  /** The file with the lowest alias that alone keeps a value. Aliases are deleted in ascending order. */
  get expiringFile(): number | undefined {
    let first: Required<PlacedValue> | undefined;
    for (const { history } of this.#samples.values())
      for (const value of history)
        if (first === undefined || value.alias < first.alias) first = value;
    return first?.file;
  }

  covers(file: number, sizeBytes: number): boolean {
    return this.#samples.get(file)?.sizeBytes === sizeBytes;
  }

  async update(file: number, sizeBytes: number): Promise<void> {
    const known = this.#samples.get(file);
    const before =
      known?.sizeBytes === sizeBytes
        ? known
        : { live: await this.#draw(file, sizeBytes), history: [] };
    const areLive = await Promise.all(before.live.map((each) => isLive(this.#host, each)));
    const live = before.live.filter((_, at) => areLive[at] === true);
    const replaced = [...before.history, ...before.live.filter((each) => !live.includes(each))];
    const aliases = await Promise.all(replaced.map((each) => findLiveAlias(this.#host, each)));
    const history = replaced.filter(
      (_, at): _ is Required<PlacedValue> => aliases[at] !== undefined,
    );
    this.#samples.set(file, { sizeBytes, live, history });
  }

  forget(file: number): void {
    this.#samples.delete(file);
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
