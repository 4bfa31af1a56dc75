/** Collects value garbage in the background, so that writes rarely have to, and when there are none. */
import type { Clock } from '../../base/clock.ts';
import type { Backlog, Step, Task } from '../../base/scheduler.ts';
import type { DiskRoom } from '../space/disk-room.ts';
import type { Engine } from '../engine/engine.ts';
import type { SurveyedValueFile } from '../engine/value-log/value-collector.ts';
import { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { cheapShare, garbageBytesOf, withGarbage, worthBytes } from './garbage-share.ts';
import { filesPerStep, ValueSearch } from './value-search.ts';

const idleMs = 1000;
/** Writes have paused after this long. */
const quietMs = 3000;
/** The share of garbage from which a file is collected. While writes go on, waiting makes it cheaper. */
const dueShares = { busy: 0.75, quiet: 0.25, full: 1 / 16 };
/** From this part of the limit at which writes collect, any file is due. */
const leadFraction = 0.75;

type Deps = {
  readonly engine: () => Engine;
  readonly writeMark: () => number;
  readonly room: Pick<DiskRoom, 'budget'>;
  readonly clock: Clock;
};

/** A request for all garbage. */
type ValueRequest = { isDone: boolean; lacksSpace: boolean };

export class ValueTask implements Task {
  readonly name = 'values';
  readonly #deps: Deps;
  #backlog: Backlog = { amount: 0, ratio: 0 };
  #lastWrite = { mark: -1, seenAt: 0 };
  #search: ValueSearch | undefined;
  /** Later files are left out, so that the request ends although writes go on. */
  #request: (ValueRequest & { lastFile?: number; unsurveyed?: number[] }) | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Later steps update the result. */
  request(): Readonly<ValueRequest> {
    this.#request = { isDone: false, lacksSpace: false };
    return this.#request;
  }

  backlog(): Backlog {
    return this.#backlog;
  }

  async step(): Promise<Step> {
    const log = this.#deps.engine();
    const request = this.#request?.isDone === false ? this.#request : undefined;
    if (!(log instanceof ValueLogEngine)) {
      if (request !== undefined) request.isDone = true;
      return { done: 0, idleMs };
    }
    if (request !== undefined) {
      request.unsurveyed ??= [...log.fileLengths.keys()];
      request.lastFile ??= request.unsurveyed.at(-1) ?? 0;
    }
    log.setPressure(this.#deps.room.budget.pressure);
    const isSurveyed = await this.#surveySome(log, request?.unsurveyed);
    const due = this.#findDue(log, request?.lastFile ?? 0);
    const done = await collectSome(log, due);
    if (done !== undefined || !isSurveyed) return { done: done ?? 0 };
    await log.removeObsolete();
    if (request !== undefined) Object.assign(request, { isDone: true, lacksSpace: due.length > 0 });
    return { done: 0, idleMs };
  }

  /** Returns true unless more files are due at once. */
  async #surveySome(log: ValueLogEngine, requested: number[] | undefined): Promise<boolean> {
    const [written, now] = [this.#deps.writeMark(), this.#deps.clock.monotonic()];
    if (written !== this.#lastWrite.mark) this.#lastWrite = { mark: written, seenAt: now };
    if (requested !== undefined) {
      await log.survey(requested.splice(0, filesPerStep));
      return requested.length === 0;
    }
    if (this.#search?.log !== log) this.#search = new ValueSearch(log, this.#deps.clock);
    return !(await this.#search.step(this.#load, this.#deps.room.budget.pressure !== 'none'));
  }

  get #load(): 'quiet' | 'busy' {
    return this.#deps.clock.monotonic() - this.#lastWrite.seenAt >= quietMs ? 'quiet' : 'busy';
  }

  #findDue(log: ValueLogEngine, lastRequested: number): readonly SurveyedValueFile[] {
    const { room } = this.#deps;
    const { bytes, limitBytes, files, expiring } = log.garbage;
    // At `limitBytes` the writes pay their own way, so the task is behind only well above it.
    this.#backlog = { amount: Math.round(bytes), ratio: bytes / (2 * limitBytes) };
    if (lastRequested > 0)
      return [...files, ...expiring].filter(({ number }) => number <= lastRequested);
    if (bytes > leadFraction * limitBytes) return files;
    const load = this.#load;
    const due = withGarbage(files, dueShares[room.budget.pressure === 'full' ? 'full' : load]);
    // A small database has a single file, whose history never expires as a whole.
    const sparedBytesMax = Math.max(room.budget.garbageBytes, cheapShare * log.valueBytes);
    if (load === 'quiet' || garbageBytesOf(expiring) > sparedBytesMax)
      return [...due, ...withGarbage(expiring, cheapShare)];
    return garbageBytesOf(due) >= worthBytes ? due : [];
  }
}

/** Returns the bytes freed, or undefined if no step was possible. Without room for the first file, tries the smallest. */
async function collectSome(
  log: ValueLogEngine,
  due: readonly SurveyedValueFile[],
): Promise<number | undefined> {
  const smallest = due.toSorted((a, b) => liveBytesOf(a) - liveBytesOf(b));
  for (const file of [...due.slice(0, 1), ...smallest.slice(0, 1)]) {
    const outcome = await log.collectSome(file.number);
    if (outcome !== 'lacksSpace') return outcome === 'collected' ? garbageBytesOf([file]) : 0;
  }
  return undefined;
}

function liveBytesOf({ sizeBytes, garbageShare }: SurveyedValueFile): number {
  return sizeBytes * (1 - garbageShare);
}
