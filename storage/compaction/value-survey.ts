/** Estimates how much of each value file is garbage, by looking up a sample of its values, like `TableSurvey`. */
import { samplePositions } from '../engine/table-sample.ts';
import type { PlacedValue } from '../engine/value-log/value-index.ts';
import type { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';

const valuesPerFile = 32;

export type SurveyedValueFile = {
  readonly number: number;
  readonly sizeBytes: number;
  /** From 0 to 1. */
  readonly garbageShare: number;
};

type Sample = { readonly sizeBytes: number; readonly values: readonly PlacedValue[] };

export class ValueSurvey {
  readonly #engine: ValueLogEngine;
  readonly #breathe: () => Promise<void>;
  /** By file. A sample holds until its file grows. */
  #samples = new Map<number, Sample>();

  /** `breathe` lets other work run, and throws to end the survey. */
  constructor(engine: ValueLogEngine, breathe: () => Promise<void>) {
    this.#engine = engine;
    this.#breathe = breathe;
  }

  async estimate(
    numbers: readonly number[] = [...this.#engine.fileLengths.keys()],
  ): Promise<readonly SurveyedValueFile[]> {
    const samples = new Map<number, Sample>();
    const files: SurveyedValueFile[] = [];
    for (const number of numbers) {
      const sizeBytes = this.#engine.fileLengths.get(number) ?? 0;
      const known = this.#samples.get(number);
      const sample = known?.sizeBytes === sizeBytes ? known : await this.#sample(number, sizeBytes);
      let garbageCount = 0;
      for (const value of sample.values) {
        await this.#breathe();
        if (this.#engine.isGarbage(value)) garbageCount += 1;
      }
      samples.set(number, sample);
      files.push({ number, sizeBytes, garbageShare: garbageCount / valuesPerFile });
    }
    this.#samples = samples;
    return files;
  }

  async #sample(file: number, sizeBytes: number): Promise<Sample> {
    const positions = samplePositions(valuesPerFile, sizeBytes);
    return { sizeBytes, values: await this.#engine.sample(file, positions) };
  }
}
