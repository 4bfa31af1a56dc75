/**
 * Looks for garbage in the value files. A write does not know which file held the old value, so writes give credit for
 * a round over the files. Values that were written together tend to die together, so a find leads to the next files.
 */
import type { Clock } from '../../base/clock.ts';
import type { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { SurveyQueue } from './survey-queue.ts';

export const filesPerStep = 16;
/** The records that earn the survey of one file. A put of a large value also surveys by itself. */
const recordsPerFile = { deleted: 4, put: 512 };
/** About what a checkpoint writes for its own bookkeeping. */
const recordsPerBatch = { deleted: 2, put: 8 };
/** A file is a find if its share of garbage has grown by this much. */
const findShare = 0.25;
const neighbors = [-2, -1, 1, 2];
/** After a step without a find. */
const restMsPerFile = { quiet: 50, busy: 200 };

export class ValueSearch {
  readonly log: ValueLogEngine;
  readonly #clock: Clock;
  readonly #queue: SurveyQueue;
  #credited = { writeCount: 0, deleteCount: 0, putCount: 0 };
  #restsUntil = 0;

  constructor(log: ValueLogEngine, clock: Clock) {
    this.log = log;
    this.#clock = clock;
    this.#queue = new SurveyQueue(() => log.fileLengths, clock);
  }

  /** Surveys some files if any are due. Returns true after a find, when the next step should follow at once. */
  async step(load: keyof typeof restMsPerFile, isSpaceShort: boolean): Promise<boolean> {
    const { log } = this;
    if (this.#clock.monotonic() < this.#restsUntil) return false;
    this.#creditWrites(isSpaceShort);
    const files = new Set<number>();
    while (files.size < filesPerStep) {
      const file = this.#queue.take();
      if (file === undefined) break;
      if (log.fileLengths.has(file)) files.add(file);
    }
    const before = new Map(log.garbageIn(files).map((each) => [each.number, each.garbageShare]));
    await log.survey([...files]);
    const finds = log
      .garbageIn(files)
      .filter(({ number, garbageShare }) => garbageShare - (before.get(number) ?? 0) >= findShare);
    for (const { number } of finds) {
      this.#queue.onFind();
      for (const step of neighbors)
        if (!files.has(number + step)) this.#queue.suspect(number + step);
    }
    if (finds.length > 0 && log.fileLengths.size > files.size) return true;
    const restMs = files.size * restMsPerFile[isSpaceShort ? 'quiet' : load];
    this.#restsUntil = this.#clock.monotonic() + restMs;
    return false;
  }

  #creditWrites(isSpaceShort: boolean): void {
    const { writeCount, host } = this.log;
    const { deleteCount, putCount } = host.writeSample;
    const before = this.#credited;
    this.#credited = { writeCount, deleteCount, putCount };
    const batchCount = writeCount - before.writeCount;
    if (batchCount === 0) return;
    const creditFor = (kind: keyof typeof recordsPerFile, count: number): number =>
      Math.max(0, count - batchCount * recordsPerBatch[kind]) / recordsPerFile[kind];
    const credit =
      creditFor('deleted', deleteCount - before.deleteCount) +
      creditFor('put', putCount - before.putCount);
    this.#queue.onWrite(isSpaceShort ? Infinity : credit);
  }
}
