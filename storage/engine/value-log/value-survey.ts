/** Estimates how much of each value file is garbage, by looking up a sample of its values. */
import type { Engine } from '../engine.ts';
import { samplePositions } from '../table-sample.ts';
import { findValueAt, isLive } from './value-index.ts';
import type { PlacedValue } from './value-index.ts';

const valuesPerFile = 32;

/** Garbage never becomes live again, so only the live values are kept. */
type Sample = { readonly sizeBytes: number; readonly live: readonly PlacedValue[] };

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
    return sample === undefined ? 0 : sample.sizeBytes * (1 - sample.live.length / valuesPerFile);
  }

  async update(file: number, sizeBytes: number): Promise<void> {
    const known = this.#samples.get(file);
    const values = known?.sizeBytes === sizeBytes ? known.live : await this.#draw(file, sizeBytes);
    this.#samples.set(file, { sizeBytes, live: values.filter((each) => isLive(this.#host, each)) });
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
