/**
 * Gives disk space back. LevelDB compacts only when writes push it to, so deleted data would stay on disk for good, and
 * every scan would wade through its deletion markers. Each node surveys its own tables after writes, and compacts those
 * that are largely garbage, one at a time. `ValueTask` does the same for the files of the value log.
 * `DeadRecords` adds the tables whose garbage is small, but slows reads.
 */
import { crc32 } from 'node:zlib';
import type { Clock } from '../../base/clock.ts';
import { invariant } from '../../base/invariant.ts';
import type { Logger } from '../../base/logger.ts';
import type { Backlog, RunningTask, Scheduler, Step } from '../../base/scheduler.ts';
import { nextTurn } from '../../base/waits.ts';
import type { DiskRoom } from '../space/disk-room.ts';
import type { Engine } from '../engine/engine.ts';
import { checkTable } from '../engine/table-check.ts';
import type { KeyRange, Table } from '../engine/table-set.ts';
import { levelOf, ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { ViewEndedError } from '../errors.ts';
import { DeadRecords, RepeatFailed } from './dead-records.ts';
import { bytesOf, garbageBytesOf, worthBytes } from './garbage-share.ts';
import { planStep } from './step-plan.ts';
import { TableSurvey } from './table-survey.ts';
import { collectValueGarbage } from './value-garbage.ts';
import { ValueTask } from './value-task.ts';

const mib = 1024 * 1024;
const tickMs = 3000;
/** Surveys take at most one part in this many of the time. */
const surveyRestFactor = 20;
/** After examining a read, the compactor leaves reads alone for this many times as long, but at most for a tick. */
const examineRestFactor = 100;
/** Compactions for reads take at most one part in this many of the time. */
const rewriteRestFactor = 10;
/** On a busy machine a survey is slow although it costs little, so the number of its tables bounds the rest too. */
const surveyRestMsPerTable = 200;
const surveyedPerTickMax = 128;
/** Between two attempts to delete pinned tables. LevelDB lists its whole directory for each. */
const tidyRestMsPerTable = 5;
/** A compactor that closes before this many ticks may never have seen a pause in the writes. */
const shortLifeTicks = 3;
/** It then compacts tables up to this size before it closes. Beyond it, LevelDB's own compactions have to do. */
const shortLifeBytesMax = 64 * mib;
/** Garbage that is compacted at once, unless the budget is smaller. */
const urgentBytesMax = 32 * mib;
/** Less waits until writes pause, or this long, so that a busy queue does not keep the node compacting. */
const patienceMs = 10 * 60 * 1000;
/** The task is behind when the garbage exceeds the live data by this many times its budget. */
const behindFactor = 4;
const requestPollMs = 50;
/** The longest that the compactor keeps the event loop. */
const turnMs = 1;
const checkChunkBytes = 128 * 1024;
/** A range that holds no key. Compacting it flushes the memtable and deletes obsolete tables. */
const noKeys = { first: '\u0100', last: '\u0100' };

/** The status of the last requested compaction. Sizes are those of the state directory. */
type CompactionStatus = {
  readonly isRunning: boolean;
  readonly beforeBytes: number;
  readonly afterBytes: number;
  /** Some tables were left as they are, because the disk has no room to rewrite them. */
  readonly lacksSpace: boolean;
};

type CompactorDeps = {
  /** Returns the current engine, which a snapshot install replaces. */
  readonly engine: () => Engine;
  /** Returns a number that changes with every write to the engine. */
  readonly writeMark: () => number;
  /** Is told the size of the tables and the live values, and `TableSet.youngBytes`, at every tick. */
  readonly onTableBytes: (bytes: number, youngBytes: number) => Promise<void>;
  /** The first step of a requested compaction. */
  readonly cutLogs?: () => Promise<void>;
  readonly measureState: () => Promise<number>;
  readonly room: Pick<DiskRoom, 'disk' | 'hasRoom' | 'budget'>;
  readonly scheduler: Pick<Scheduler, 'start'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called on damage or a read error (S-12). The node must stop. */
  readonly onFatal: (error: unknown) => void;
};

type Steps<Result = void> = AsyncGenerator<Step, Result, undefined>;
type Outcome = { readonly isChanged: boolean; readonly lacksSpace: boolean };

/** Ends the work on an engine that was replaced or is about to close. */
class Interrupted extends Error {}

export class Compactor {
  readonly #deps: CompactorDeps;
  #engine: Engine;
  #surveyOfEngine: TableSurvey | undefined;
  readonly #values: ValueTask;
  readonly #tasks: readonly RunningTask[];
  #sizes = { garbageBytes: 0, liveBytes: 0 };
  #progress = { isRunning: false, beforeBytes: 0, afterBytes: 0, lacksSpace: false };
  /** The write marks at the last tick, and at the last survey. */
  #tickMark: string | undefined;
  #surveyedMark: string | undefined;
  #tickCount = 0;
  #nextSurveyAt = 0;
  readonly #deadRecords = new DeadRecords();
  #nextExamineAt = 0;
  /** Present between ticks, while a read may wake the task. */
  #rest: { isCutShort: boolean } | undefined;
  #compactedAt: number;
  /** Views may still pin tables that were compacted. */
  #mayHaveLeftovers = false;
  #nextTidyAt = 0;
  #mergedAt = -Infinity;
  #turnEndsAt = 0;
  #isInterrupted = false;
  #hasFailed = false;
  #closing: Promise<void> | undefined;

  /** Runs until closed. */
  constructor(deps: CompactorDeps) {
    this.#deps = deps;
    this.#engine = deps.engine();
    this.#compactedAt = deps.clock.monotonic();
    this.#values = new ValueTask(deps);
    const steps = this.#run();
    const tables = {
      name: 'tables',
      backlog: () => this.#backlog,
      step: async () => (await steps.next()).value ?? { done: 0, idleMs: tickMs },
    } as const;
    this.#tasks = this.#canCompact
      ? [this.#values, tables].map((task) => deps.scheduler.start(task))
      : [];
    this.#followReads();
  }

  get progress(): CompactionStatus {
    return this.#progress;
  }

  /** Starts compacting every table, unless that is in progress. */
  request(): void {
    if (this.#progress.isRunning || !this.#canCompact) return;
    this.#progress = { isRunning: true, beforeBytes: 0, afterBytes: 0, lacksSpace: false };
    this.#wake();
  }

  /** Resolves when the current step has ended. A thorough close also flushes and compacts the tables. Idempotent. */
  async close({ isThorough = false } = {}): Promise<void> {
    this.#closing ??= this.#close(isThorough).catch(this.#deps.onFatal);
    await this.#closing;
  }

  /** False in memory, and during a salvage. */
  get #canCompact(): boolean {
    return levelOf(this.#engine) !== undefined && this.#engine.tables !== undefined;
  }

  get #backlog(): Backlog {
    const { garbageBytes, liveBytes } = this.#sizes;
    const limitBytes = liveBytes + behindFactor * this.#deps.room.budget.garbageBytes;
    return { amount: Math.round(garbageBytes), ratio: garbageBytes / limitBytes };
  }

  #wake(): void {
    for (const task of this.#tasks) task.wake();
  }

  async *#run(): Steps {
    let idleMs = tickMs;
    while (!this.#hasFailed) {
      const rest = { isCutShort: false };
      const tickAt = this.#deps.clock.monotonic() + idleMs;
      this.#rest = rest;
      yield { done: 0, idleMs: this.#progress.isRunning ? 0 : idleMs };
      this.#rest = undefined;
      // An early tick would mistake the time between two checkpoints for a pause in the writes.
      const earlyMs = rest.isCutShort ? tickAt - this.#deps.clock.monotonic() : 0;
      idleMs = earlyMs > 0 ? earlyMs : tickMs;
      this.#followEngine();
      try {
        if (this.#progress.isRunning) yield* this.#compactAll();
        else if (earlyMs <= 0) yield* this.#tick();
        yield* this.#speedUpReads();
      } catch (error) {
        if ([Interrupted, RepeatFailed, ViewEndedError].some((kind) => error instanceof kind))
          continue;
        this.#hasFailed = true;
        this.#deps.onFatal(error);
      }
    }
  }

  #followEngine(): void {
    if (this.#engine === this.#deps.engine()) return;
    this.#engine = this.#deps.engine();
    this.#surveyOfEngine = undefined;
    this.#followReads();
  }

  #followReads(): void {
    const host = levelOf(this.#engine);
    if (host === undefined) return;
    host.readSample.onReady = () => {
      if (this.#rest?.isCutShort !== false || this.#deps.clock.monotonic() < this.#nextExamineAt)
        return;
      this.#rest.isCutShort = true;
      this.#tasks.at(-1)?.wake();
    };
  }

  async *#speedUpReads(): Steps {
    const { clock, room, logger } = this.#deps;
    const host = levelOf(this.#engine);
    const startedAt = clock.monotonic();
    if (host === undefined || startedAt < this.#nextExamineAt) return;
    const read = host.readSample.ready;
    if (read === undefined) return;
    const flush = async (): Promise<void> => {
      if (await room.hasRoom(0)) await host.compact(noKeys);
    };
    const deps = { disk: room.disk, breathe: this.#breathe, flush };
    let restMs = tickMs;
    try {
      const rewrite = await this.#deadRecords.plan(host, read, deps);
      const plannedAt = clock.monotonic();
      restMs = Math.min(tickMs, examineRestFactor * (plannedAt - startedAt));
      if (rewrite === undefined) return;
      const outcome = yield* this.#rewrite(rewrite.due, rewrite.within);
      restMs = Math.max(restMs, rewriteRestFactor * (clock.monotonic() - plannedAt));
      logger.debug(outcome, 'compacted dead records that slowed reads');
    } finally {
      // The examination's own reads must not cause the next.
      host.readSample.clear();
      this.#nextExamineAt = clock.monotonic() + restMs;
    }
  }

  async #close(isThorough: boolean): Promise<void> {
    this.#isInterrupted = true;
    await Promise.all(this.#tasks.map(async (task) => await task.stop()));
    if (!this.#canCompact || this.#hasFailed) return;
    if (!isThorough && this.#tickCount >= shortLifeTicks) return;
    this.#isInterrupted = false;
    this.#followEngine();
    if (isThorough) await this.#engine.compact?.(noKeys);
    await this.#compactBeforeClose().catch((error: unknown) => {
      if (!(error instanceof Interrupted || error instanceof ViewEndedError)) throw error;
    });
  }

  /** A program that opens an embedded database for a moment at a time must not pile up garbage. */
  async #compactBeforeClose(): Promise<void> {
    // The two newest files, and two others each time.
    const draw = crc32(String(this.#deps.writeMark()));
    await collectValueGarbage(this.#engine, (files) =>
      files.filter((_, at) => at >= files.length - 2 || (at + draw) % files.length < 2),
    );
    await this.#breathe();
    if (this.#tableBytes < worthBytes || this.#tableBytes > shortLifeBytesMax) return;
    this.#survey.onWrite();
    for (const table of this.#listTables()) await this.#survey.estimate(table);
    const due = this.#survey.listDue();
    if (garbageBytesOf(due) < worthBytes) return;
    for await (const _ of this.#compact(due)) await this.#breathe();
  }

  async *#tick(): Steps {
    const { clock, writeMark, room } = this.#deps;
    // A collection of values writes too.
    const mark = `${writeMark()} ${this.#engine.valueBytes ?? 0}`;
    const isQuiet = mark === this.#tickMark;
    this.#tickMark = mark;
    await this.#tidy({ isQuiet });
    this.#tickCount += 1;
    if (room.budget.pressure === 'full') yield* this.#mergeLevels();
    const startedAt = clock.monotonic();
    if (startedAt < this.#nextSurveyAt) return;
    const survey = this.#survey;
    // Where space is short, garbage is worth a wider search.
    const credit = room.budget.pressure === 'none' ? 0 : surveyedPerTickMax;
    if (mark !== this.#surveyedMark) survey.onWrite(credit);
    this.#surveyedMark = mark;
    let count = 0;
    while (count < surveyedPerTickMax && (await survey.advance())) count += 1;
    this.#measure();
    const now = clock.monotonic();
    const isTime = isQuiet || now - this.#compactedAt >= patienceMs;
    const due = survey.listDue();
    const urgentBytes = isTime ? 0 : Math.min(urgentBytesMax, room.budget.garbageBytes);
    if (garbageBytesOf(due) >= Math.max(worthBytes, urgentBytes)) {
      const { isChanged, lacksSpace } = yield* this.#compact(due);
      if (isChanged) return;
      if (!lacksSpace) survey.giveUp();
    }
    this.#nextSurveyAt =
      now + Math.min(surveyRestFactor * (now - startedAt), surveyRestMsPerTable * count);
  }

  /** Drops overwritten records. A survey leaves them to later writes, which a full disk does not get. */
  async *#mergeLevels(): Steps {
    const now = this.#deps.clock.monotonic();
    if (now < this.#mergedAt + patienceMs || !(await this.#deps.room.hasRoom(0))) return;
    this.#mergedAt = now;
    await this.#breathe();
    await this.#engine.compact?.(noKeys);
    const tables = this.#listTables();
    const deepest = tables.reduce((max, { level }) => Math.max(max, level), 1);
    yield* this.#compact(tables.filter(({ level }) => level < deepest));
  }

  #measure(): void {
    const garbageBytes = garbageBytesOf(this.#survey.listDue());
    this.#sizes = { garbageBytes, liveBytes: this.#tableBytes - garbageBytes };
  }

  #listTables(): readonly Table[] {
    return [...this.#survey.tables.byNumber.values()];
  }

  async *#compactAll(): Steps {
    const { measureState, room } = this.#deps;
    const beforeBytes = await measureState();
    await this.#deps.cutLogs?.();
    // Values go first, because collecting them leaves garbage in the tables.
    const values = this.#values.request();
    this.#wake();
    while (!values.isDone) yield { done: 0, idleMs: requestPollMs };
    const canFlush = await room.hasRoom(0);
    await this.#breathe();
    if (canFlush) await this.#engine.compact?.(noKeys);
    this.#survey.onWrite();
    const { lacksSpace } = yield* this.#compact(this.#listTables());
    this.#nextTidyAt = 0;
    await this.#tidy({ isQuiet: true });
    const afterBytes = await measureState();
    this.#progress = {
      isRunning: false,
      beforeBytes,
      afterBytes,
      lacksSpace: lacksSpace || values.lacksSpace || !canFlush,
    };
  }

  async *#compact(due: readonly Table[]): Steps<Outcome> {
    const { clock, logger } = this.#deps;
    const beforeBytes = this.#stateBytes;
    const outcome = yield* this.#rewrite(due);
    this.#compactedAt = clock.monotonic();
    await this.#breathe();
    if (outcome.isChanged)
      logger.info({ beforeBytes, afterBytes: this.#stateBytes }, 'compacted the state');
    return outcome;
  }

  /** Starts with the deepest tables: they are narrow, and take the markers above them along. */
  async *#rewrite(due: readonly Table[], within?: KeyRange): Steps<Outcome> {
    const verified = new Set<number>();
    let lacksSpace = false;
    for (const { number } of due.toSorted((a, b) => b.level - a.level)) {
      await this.#breathe();
      const { tables } = this.#survey;
      const table = tables.byNumber.get(number);
      if (table === undefined) continue;
      const { range, inputs } = planStep(table, tables, within);
      if (!(await this.#hasRoomFor(inputs))) {
        lacksSpace = true;
        continue;
      }
      // A compaction would give a damaged block a valid checksum.
      for (const input of inputs)
        if (!verified.has(input.number)) await this.#verify(tables.pathOf(input));
      for (const input of inputs) verified.add(input.number);
      const beforeBytes = this.#tableBytes;
      await this.#engine.compact?.(range);
      this.#mayHaveLeftovers = true;
      this.#measure();
      yield { done: Math.max(0, beforeBytes - this.#tableBytes) };
    }
    const left = this.#survey.tables.byNumber;
    const isChanged = due.some(({ number }) => !left.has(number));
    if (isChanged) this.#surveyedMark = undefined;
    return { isChanged, lacksSpace };
  }

  /** Surveys the tables only if their garbage decides. */
  async #hasRoomFor(inputs: readonly Table[]): Promise<boolean> {
    const { room } = this.#deps;
    let bytes = bytesOf(inputs);
    if (await room.hasRoom(bytes)) return true;
    if (!(await room.hasRoom(0))) return false;
    for (const input of inputs) bytes -= await this.#survey.estimate(input);
    return await room.hasRoom(bytes);
  }

  async #verify(path: string): Promise<void> {
    const chunks = checkTable(path, { disk: this.#deps.room.disk, chunkBytes: checkChunkBytes });
    for await (const _ of chunks) await this.#breathe();
  }

  /**
   * LevelDB deletes a table that a read has pinned only at its next flush, which an idle node never reaches. It also
   * compacts on its own, even after mere lookups.
   */
  async #tidy({ isQuiet }: { readonly isQuiet: boolean }): Promise<void> {
    const { room, onTableBytes, clock } = this.#deps;
    await this.#breathe();
    const engine = this.#engine;
    const valueBytes =
      engine instanceof ValueLogEngine ? await engine.measureLive(this.#breathe) : 0;
    await this.#breathe();
    const { tables } = this.#survey;
    await onTableBytes(tables.sizeBytes + valueBytes, tables.youngBytes);
    const hasObsolete = await tables.hasObsoleteFiles();
    this.#mayHaveLeftovers = hasObsolete && (isQuiet || this.#mayHaveLeftovers);
    if (!this.#mayHaveLeftovers || clock.monotonic() < this.#nextTidyAt) return;
    if (!(await room.hasRoom(0))) return;
    await this.#breathe();
    await this.#engine.compact?.(noKeys);
    this.#nextTidyAt = clock.monotonic() + tidyRestMsPerTable * tables.byNumber.size;
  }

  get #tableBytes(): number {
    return this.#engine.tableBytes ?? 0;
  }

  get #stateBytes(): number {
    return this.#tableBytes + (this.#engine.valueBytes ?? 0);
  }

  get #survey(): TableSurvey {
    const { room, clock } = this.#deps;
    const host = levelOf(this.#engine);
    invariant(host !== undefined, 'surveying an engine without tables');
    this.#surveyOfEngine ??= new TableSurvey(host, {
      disk: room.disk,
      clock,
      breathe: this.#breathe,
    });
    return this.#surveyOfEngine;
  }

  /** Yields to the event loop if the turn is used up. Throws `Interrupted` unless the engine may still be used. */
  readonly #breathe = async (): Promise<void> => {
    const { clock, engine } = this.#deps;
    if (clock.monotonic() >= this.#turnEndsAt) {
      await nextTurn(clock);
      this.#turnEndsAt = clock.monotonic() + turnMs;
    }
    if (this.#isInterrupted || engine() !== this.#engine) throw new Interrupted();
  };
}
