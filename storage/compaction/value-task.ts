/** Collects value garbage in the background, so that writes rarely have to, and when there are none. */
import type { Clock } from '../../base/clock.ts';
import type { Backlog, Step, Task } from '../../base/scheduler.ts';
import type { DiskRoom } from '../disk-room.ts';
import type { Engine } from '../engine/engine.ts';
import type { SurveyedValueFile } from '../engine/value-log/value-collector.ts';
import { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { cheapShare, garbageBytesOf, withGarbage, worthBytes } from './garbage-share.ts';

const idleMs = 1000;
/** Writes have paused after this long. */
const quietMs = 3000;
const filesPerStep = 16;
const surveyRestMsPerFile = 50;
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
  /** `files` are yet to be surveyed. */
  #pass: { log: ValueLogEngine; mark: number; files: number[]; restsUntil: number } | undefined;
  /** Later files are left out, so that the request ends although writes go on. */
  #request: (ValueRequest & { lastFile?: number }) | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** Later steps update the result. */
  request(): Readonly<ValueRequest> {
    this.#pass = undefined;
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
    if (request !== undefined) request.lastFile ??= [...log.fileLengths.keys()].at(-1) ?? 0;
    log.setPressure(this.#deps.room.budget.pressure);
    const isSurveyed = await this.#surveySome(log);
    const due = this.#findDue(log, request?.lastFile ?? 0);
    const done = await collectSome(log, due);
    if (done !== undefined || !isSurveyed) return { done: done ?? 0 };
    await log.removeObsolete();
    if (request !== undefined) Object.assign(request, { isDone: true, lacksSpace: due.length > 0 });
    return { done: 0, idleMs };
  }

  /** Returns true unless a pass is unfinished. */
  async #surveySome(log: ValueLogEngine): Promise<boolean> {
    const [written, now] = [this.#deps.writeMark(), this.#deps.clock.monotonic()];
    if (written !== this.#lastWrite.mark) this.#lastWrite = { mark: written, seenAt: now };
    // Trimming the change log makes garbage without a checkpoint.
    const mark = written + log.writeCount;
    let pass = this.#pass;
    if (
      pass?.log !== log ||
      (pass.files.length === 0 && pass.mark !== mark && now >= pass.restsUntil)
    ) {
      const files = [...log.fileLengths.keys()];
      pass = { log, mark, files, restsUntil: now + idleMs + surveyRestMsPerFile * files.length };
      this.#pass = pass;
    }
    if (pass.files.length > 0) await log.survey(pass.files.splice(0, filesPerStep));
    return pass.files.length === 0;
  }

  #findDue(log: ValueLogEngine, lastRequested: number): readonly SurveyedValueFile[] {
    const { room, clock } = this.#deps;
    const { bytes, limitBytes, files, expiring } = log.garbage;
    // At `limitBytes` the writes pay their own way, so the task is behind only well above it.
    this.#backlog = { amount: Math.round(bytes), ratio: bytes / (2 * limitBytes) };
    if (lastRequested > 0)
      return [...files, ...expiring].filter(({ number }) => number <= lastRequested);
    if (bytes > leadFraction * limitBytes) return files;
    const load = clock.monotonic() - this.#lastWrite.seenAt >= quietMs ? 'quiet' : 'busy';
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
