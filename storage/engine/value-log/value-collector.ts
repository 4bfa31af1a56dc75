/**
 * Collects the garbage of the value log by file: its live values are written again, byte for byte and so with their
 * checksums, and it is removed when no snapshot can read it. The file with the largest share of garbage goes first.
 *
 * A value that only its alias keeps is history. It moves like a live one, so no history holds a file on disk.
 *
 * Background work normally does that. Over the limit, each write also collects in proportion to its size, so no load
 * outruns the collection, whether on a leader, on a follower or in a restore.
 *
 * Asynchronous calls, except `estimate`, must overlap neither each other nor a write, so that no step moves a value that was replaced.
 */
import type { Clock } from '../../../base/clock.ts';
import { TimeSlice } from '../../../base/time-slice.ts';
import { CorruptionError, IoError } from '../../errors.ts';
import { fetchesAtOnceMax, lookUp } from '../engine.ts';
import type { Engine, EngineWrite } from '../engine.ts';
import type { FindValues } from '../level-probe.ts';
import { AliasPut } from './alias-put.ts';
import type { ValueFiles } from './value-files.ts';
import type { ValuePut } from './value-head.ts';
import {
  deleteRecords,
  findLiveAlias,
  isLive,
  keyOfHeadRecord,
  readValues,
} from './value-index.ts';
import type { PlacedValue } from './value-index.ts';
import type { ValueReaders } from './value-readers.ts';
import type { ValueSpace } from './value-space.ts';
import { ValueSurvey } from './value-survey.ts';
import type { ValueSample } from './value-survey.ts';

const mib = 1024 * 1024;
/** The limits of one step, for which a checkpoint may have to wait. */
const stepBytesMax = 4 * mib;
const stepValuesMax = 4096;
const turnMs = 2;
/** Smaller writes add up to this before they do their part. */
const unpaidBytesMax = mib;
/** Bytes of files per written byte. The estimate then lags by at most a sixteenth of the log. */
const surveyFactor = 16;
/**
 * Bytes that a write frees per byte that it adds. Apply may be waiting for the write, so a backlog, as after a full
 * backup, is left to the background work.
 */
const freeFactor = 1.2;
/** The most that a write passes per byte. Over the limit some file is at least a fifth garbage, so this frees enough. */
const passFactor = 6;
/** A file that could not be read is left alone for this long. A repair may replace its damaged value meanwhile. */
const damageRestMs = 60_000;
const listedFilesMax = 256;
const recentFilesMax = 16;

export type SurveyedValueFile = {
  readonly number: number;
  readonly sizeBytes: number;
  /** From 0 to 1. */
  readonly garbageShare: number;
};

/** An estimate. It leaves out the files that are damaged, or that a held snapshot keeps on disk anyway. */
export type ValueGarbage = {
  readonly bytes: number;
  readonly limitBytes: number;
  /** Those with the most garbage, in the order in which to collect them. */
  readonly files: readonly SurveyedValueFile[];
  /** The file of the oldest history, which is not counted above: under writes, what it holds expires before a move pays. */
  readonly expiring: readonly SurveyedValueFile[];
};

export type StepOutcome = 'moved' | 'collected' | 'lacksSpace' | 'damaged';

type Deps = {
  readonly host: Engine;
  readonly files: ValueFiles;
  readonly readers: ValueReaders;
  readonly space: ValueSpace;
  readonly clock: Clock;
  /** See `ValueFiles.readToMove`. */
  readonly readToMove: (value: PlacedValue) => Promise<string>;
  /** Returns false on a full disk. */
  readonly commit: (writes: Iterable<EngineWrite>) => Promise<boolean>;
  readonly onDamage: (error: Error) => void;
};

type Job = { readonly file: number; readonly values: readonly PlacedValue[]; next: number };

export class ValueCollector {
  readonly #deps: Deps;
  readonly #survey: ValueSurvey;
  readonly #slice: TimeSlice;
  readonly #restsUntil = new Map<number, number>();
  #job: Job | undefined;
  #unpaidBytes = 0;
  /** The size of all values that steps have moved or dropped. */
  #passedBytes = 0;
  #droppedBytes = 0;
  /** The rest of the round that writes make over the files. */
  #round: Iterator<readonly [file: number, sizeBytes: number]> | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
    this.#survey = new ValueSurvey(deps.host, () => deps.files.lengths);
    this.#slice = new TimeSlice(deps.clock, turnMs);
  }

  get garbage(): ValueGarbage {
    const { files, readers } = this.#deps;
    const { lastHeldFile } = readers;
    if (lastHeldFile > 0) return this.garbageIn(files.listAfter(lastHeldFile));
    const survey = this.#survey;
    const special = [this.#job?.file ?? 0, survey.expiringFile ?? 0, ...this.#restsUntil.keys()];
    const listed = new Set([...special, ...survey.listWorst(listedFilesMax + special.length)]);
    const others = { bytes: survey.total.garbageBytes, liveBytes: this.liveBytes };
    for (const file of listed) {
      others.bytes -= survey.estimateOf(file).garbageBytes;
      others.liveBytes -= this.#liveBytesOf(file);
    }
    return this.garbageIn(listed, others);
  }

  /** Lists only these files. `others` has the sums of any further files. */
  garbageIn(numbers: Iterable<number>, others = { bytes: 0, liveBytes: 0 }): ValueGarbage {
    const { lastHeldFile } = this.#deps.readers;
    const now = this.#deps.clock.monotonic();
    const files: SurveyedValueFile[] = [];
    const expiring: SurveyedValueFile[] = [];
    const spared = this.#deps.space.pressure === 'none' ? this.#survey.expiringFile : undefined;
    let { bytes, liveBytes } = others;
    for (const number of numbers) {
      const sizeBytes = this.#deps.files.lengths.get(number);
      if (sizeBytes === undefined) continue;
      if (number <= lastHeldFile || now < (this.#restsUntil.get(number) ?? now)) continue;
      const { garbageBytes } = this.#survey.estimateOf(number);
      liveBytes += this.#liveBytesOf(number);
      if (garbageBytes === 0) continue;
      const isSpared = number === spared && number !== this.#job?.file;
      if (!isSpared) bytes += garbageBytes;
      (isSpared ? expiring : files).push({
        number,
        sizeBytes,
        garbageShare: garbageBytes / sizeBytes,
      });
    }
    // A file that is partly moved takes space twice, so only one with nothing to move goes before it.
    const rank = ({ number, garbageShare }: SurveyedValueFile): number =>
      number === this.#job?.file ? Math.max(garbageShare, 0.99) : garbageShare;
    files.sort((a, b) => rank(b) - rank(a) || a.number - b.number);
    return { bytes, limitBytes: this.#deps.space.garbageLimitFor(liveBytes), files, expiring };
  }

  /** The recent files that are new or have grown since their last survey. */
  get unsurveyed(): readonly number[] {
    const { files } = this.#deps;
    const { lengths, newest } = files;
    const recent =
      lengths.size > recentFilesMax
        ? files.listAfter(newest - recentFilesMax)
        : [...lengths.keys()];
    return recent.filter((file) => this.#survey.estimateOf(file).sizeBytes !== lengths.get(file));
  }

  get liveBytes(): number {
    const { garbageBytes, historyBytes } = this.#survey.total;
    return this.#deps.files.sizeBytes - garbageBytes - historyBytes;
  }

  #liveBytesOf(file: number): number {
    const { garbageBytes, historyBytes } = this.#survey.estimateOf(file);
    return (this.#deps.files.lengths.get(file) ?? 0) - garbageBytes - historyBytes;
  }

  onReloaded(): void {
    this.#survey.forgetMissing();
  }

  /** Must follow a failed write, after which the file of the current job may take values again. */
  abandonJob(): void {
    this.#job = undefined;
  }

  /** Does the part of a write that has appended `bytes`. On a full disk, space comes before latency. */
  async keepUp(bytes: number): Promise<void> {
    this.#unpaidBytes += bytes;
    const dueBytes = this.#unpaidBytes;
    if (dueBytes < unpaidBytesMax) return;
    this.#unpaidBytes = 0;
    await this.removeObsolete();
    await this.estimate(
      await this.sample(this.#nextToSurvey(surveyFactor * dueBytes)),
      this.#lookUpAll,
    );
    const isFull = this.#deps.space.pressure === 'full';
    const droppedGoal = isFull ? Infinity : this.#droppedBytes + freeFactor * dueBytes;
    const passedMax = this.#passedBytes + passFactor * dueBytes;
    while (this.#droppedBytes < droppedGoal && this.#passedBytes < passedMax) {
      const { garbage } = this;
      const [file] = garbage.files;
      if (file === undefined || garbage.bytes <= garbage.limitBytes) return;
      const outcome = await this.step(file.number);
      if (outcome === 'lacksSpace' || outcome === 'damaged') return;
    }
  }

  async sample(numbers: Iterable<number>): Promise<readonly ValueSample[]> {
    await this.#deps.space.measure();
    const samples: ValueSample[] = [];
    for (const file of numbers) {
      const sizeBytes = this.#deps.files.lengths.get(file);
      if (sizeBytes === undefined) continue;
      const sample = await this.#unlessDamaged(file, this.#survey.sample(file, sizeBytes));
      if (sample !== undefined) samples.push(sample);
    }
    return samples;
  }

  async estimate(samples: readonly ValueSample[], find: FindValues): Promise<void> {
    for (const sample of samples)
      await this.#unlessDamaged(sample.file, this.#survey.update(sample, find));
  }

  /** A write cannot wait for a probe, whose time has no bound. */
  readonly #lookUpAll: FindValues = async (keys) => {
    await this.#slice.yieldIfOver();
    const found = new Map<string, string>();
    const lookups = keys.map(async (key) => {
      const value = await lookUp(this.#deps.host, key);
      if (value !== undefined) found.set(key, value);
    });
    await Promise.all(lookups);
    return found;
  };

  /** Moves some live values out of a file, and drops the file after the last. */
  async step(file: number): Promise<StepOutcome> {
    const { files, readers, space, commit } = this.#deps;
    const sizeBytes = files.lengths.get(file);
    if (sizeBytes === undefined) return 'collected';
    let job = this.#job;
    if (job?.file !== file) {
      await space.measure();
      if (!space.canMove(sizeBytes - this.#survey.estimateOf(file).garbageBytes))
        return 'lacksSpace';
      job = await this.#unlessDamaged(file, this.#begin(file, sizeBytes));
    }
    this.#job = undefined;
    const puts = job && (await this.#unlessDamaged(file, this.#takeLive(job)));
    if (job === undefined || puts === undefined) return 'damaged';
    const isLast = job.next === job.values.length;
    const writes = isLast ? [...puts, ...deleteRecords(file, job.values)] : puts;
    if (writes.length > 0 && !(await commit(writes))) return 'lacksSpace';
    if (!isLast) {
      this.#job = job;
      return 'moved';
    }
    files.forget(file);
    this.#survey.forget(file);
    this.#restsUntil.delete(file);
    readers.onCollected(file);
    await this.removeObsolete();
    return 'collected';
  }

  async removeObsolete(): Promise<void> {
    for (const file of this.#deps.readers.takeUnread()) await this.#deps.files.remove(file);
  }

  /** Goes round the files, at most once. */
  *#nextToSurvey(bytes: number): Generator<number> {
    const { lengths } = this.#deps.files;
    for (let [leftBytes, leftCount] = [bytes, lengths.size]; leftBytes > 0 && leftCount > 0;) {
      const next = this.#round?.next();
      if (next === undefined || next.done === true) {
        this.#round = lengths.entries();
        continue;
      }
      const [file, sizeBytes] = next.value;
      leftBytes -= sizeBytes;
      leftCount -= 1;
      yield file;
    }
  }

  async #begin(file: number, sizeBytes: number): Promise<Job> {
    this.#deps.files.seal(file);
    return { file, values: await readValues(this.#deps.host, file, sizeBytes), next: 0 };
  }

  async #takeLive(job: Job): Promise<readonly EngineWrite[]> {
    const puts: ValuePut[] = [];
    const end = Math.min(job.values.length, job.next + stepValuesMax);
    let bytes = 0;
    while (job.next < end && bytes < stepBytesMax) {
      await this.#slice.yieldIfOver();
      const count = this.#deps.host.mayBlock() ? 1 : fetchesAtOnceMax;
      const values = job.values.slice(job.next, Math.min(end, job.next + count));
      job.next += values.length;
      const moves = await Promise.all(values.map((value) => this.#putsToMove(value)));
      for (const [at, { length }] of values.entries()) {
        this.#passedBytes += length;
        if (moves[at]?.length === 0) this.#droppedBytes += length;
        else bytes += length;
      }
      puts.push(...moves.flat());
    }
    return puts;
  }

  /** Returns none for garbage. */
  async #putsToMove(value: PlacedValue): Promise<readonly ValuePut[]> {
    const { host, readToMove } = this.#deps;
    const isCurrent = await isLive(host, value);
    const alias = await findLiveAlias(host, value);
    if (!isCurrent && alias === undefined) return [];
    const put: ValuePut = {
      kind: 'put',
      key: value.key,
      value: await readToMove(value),
      isRaw: true,
      headCheck: (await lookUp(host, keyOfHeadRecord(value))) ?? '',
    };
    const puts = isCurrent ? [put] : [];
    if (alias !== undefined) puts.push(new AliasPut(alias, put));
    return puts;
  }

  async #unlessDamaged<Result>(
    file: number,
    reading: Promise<Result>,
  ): Promise<Result | undefined> {
    try {
      return await reading;
    } catch (error) {
      if (!(error instanceof CorruptionError || error instanceof IoError)) throw error;
      if (!this.#restsUntil.has(file)) this.#deps.onDamage(error);
      this.#restsUntil.set(file, this.#deps.clock.monotonic() + damageRestMs);
      return undefined;
    }
  }
}
