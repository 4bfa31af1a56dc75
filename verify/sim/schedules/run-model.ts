/**
 * Reference model of a schedule's last runs (N-12). It keeps every run that has ended, with the index of its entry, and
 * works out what a listing shows only when it is asked.
 */
import type { ScheduleRun } from '../../../api/model/index.ts';

const attemptsMax = 20;
const rowsMax = 40;

export class RunModel {
  /** Without a run, the schedule was deleted. */
  readonly #events: { readonly index: number; readonly run?: ScheduleRun }[] = [];

  add(index: number, run: ScheduleRun): void {
    this.#events.push({ index, run });
  }

  clear(index: number): void {
    this.#events.push({ index });
  }

  /** Returns each list of runs that the schedule has had from entry `floor` on. */
  listsFrom(floor: number): readonly (readonly ScheduleRun[])[] {
    const later = this.#events.map(({ index }) => index).filter((index) => index > floor);
    return [floor, ...later].map((index) => this.#listAt(index));
  }

  #listAt(index: number): readonly ScheduleRun[] {
    const rows: ScheduleRun[] = [];
    let attempts = 0;
    for (const { run } of this.#events.filter((event) => event.index <= index).toReversed()) {
      if (run === undefined) break;
      const isAttempt = run.outcome === 'succeeded' || run.outcome === 'failed';
      const newer = rows.at(-1);
      if (!isAttempt && newer?.outcome === run.outcome && newer.isManual === run.isManual) {
        rows[rows.length - 1] = { ...newer, count: newer.count + 1 };
        continue;
      }
      if (isAttempt) attempts += 1;
      if (attempts > attemptsMax || rows.length === rowsMax) break;
      rows.push(run);
    }
    return rows;
  }
}
