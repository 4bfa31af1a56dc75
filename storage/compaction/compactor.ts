/**
 * Gives disk space back. LevelDB compacts only when writes push it to, so deleted data would stay on disk for good, and
 * every scan would wade through its deletion markers. Each node surveys its own tables after writes, and compacts those
 * that are largely garbage, one at a time. It does the same for the files of the value log.
 */
import type { Clock, Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import type { DiskRoom } from '../disk-room.ts';
import type { Engine } from '../engine/engine.ts';
import { checkTable } from '../engine/table-check.ts';
import { ValueLogEngine } from '../engine/value-log/value-log-engine.ts';
import { planStep } from './step-plan.ts';
import { TableSurvey } from './table-survey.ts';
import type { SurveyedTable } from './table-survey.ts';
import { cheapShare, collectValueGarbage } from './value-garbage.ts';
import { ValueSurvey } from './value-survey.ts';
import type { SurveyedValueFile } from './value-survey.ts';

const mib = 1024 * 1024;
const tickMs = 3000;
/** Surveys take at most one part in this many of the time. */
const surveyRestFactor = 20;
const dueShare = 0.25;
/** A compactor that closes before this many ticks may never have seen a pause in the writes. */
const shortLifeTicks = 3;
/** Garbage that is compacted at once. */
const urgentBytes = 32 * mib;
/** Less waits until writes pause, or this long, so that a busy queue does not keep the node compacting. */
const patienceMs = 10 * 60 * 1000;
const worthBytes = mib;
/** The longest that the compactor keeps the event loop. */
const turnMs = 1;
const checkChunkBytes = 128 * 1024;
/** A range that holds no key. Compacting it flushes the memtable and deletes obsolete tables. */
const noKeys = { first: '\u0100', last: '\u0100' };

/** The progress of the last requested compaction. Sizes are those of the state directory. */
type CompactionProgress = {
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
  /** Is told the size of the tables and value files, at every tick. */
  readonly onTableBytes: (bytes: number) => Promise<void>;
  readonly measureState: () => Promise<number>;
  readonly room: Pick<DiskRoom, 'disk' | 'hasRoom'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called on damage or a read error (S-12). The node must stop. */
  readonly onFatal: (error: unknown) => void;
};

type Survey = { readonly tables: TableSurvey; readonly values?: ValueSurvey };
/** What a round compacts. */
type Due = {
  readonly tables: readonly SurveyedTable[];
  readonly files: readonly SurveyedValueFile[];
};
type Outcome = { readonly isChanged: boolean; readonly lacksSpace: boolean };

/** Ends the work on an engine that was replaced or is about to close. */
class Interrupted extends Error {}

export class Compactor {
  readonly #deps: CompactorDeps;
  #engine: Engine;
  #survey: Survey;
  #progress = { isRunning: false, beforeBytes: 0, afterBytes: 0, lacksSpace: false };
  /** The write marks at the last tick, and at the last survey that left nothing to do. */
  #tickMark: number | undefined;
  #settledMark: number | undefined;
  #tickCount = 0;
  #nextSurveyAt = 0;
  #compactedAt: number;
  /** Views may still pin tables that were compacted. */
  #mayHaveLeftovers = false;
  #turnEndsAt = 0;
  #timer: Timer | undefined;
  #wake: () => void = () => undefined;
  #isClosed = false;
  /** Never rejects. */
  readonly #running: Promise<void>;

  /** Runs until closed. */
  constructor(deps: CompactorDeps) {
    this.#deps = deps;
    this.#engine = deps.engine();
    this.#survey = this.#newSurvey();
    this.#compactedAt = deps.clock.monotonic();
    this.#running = this.#canCompact ? this.#run() : Promise.resolve();
  }

  get progress(): CompactionProgress {
    return this.#progress;
  }

  /** Starts compacting every table, unless that is in progress. */
  request(): void {
    if (this.#progress.isRunning || !this.#canCompact) return;
    this.#progress = { isRunning: true, beforeBytes: 0, afterBytes: 0, lacksSpace: false };
    this.#wake();
  }

  /** Resolves when the current step has ended. Idempotent. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    await this.#running;
  }

  /** False in memory, and during a salvage. */
  get #canCompact(): boolean {
    return this.#engine.compact !== undefined && this.#engine.tables !== undefined;
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      await this.#sleep(tickMs);
      if (this.#engine !== this.#deps.engine()) {
        this.#engine = this.#deps.engine();
        this.#survey = this.#newSurvey();
      }
      try {
        await (this.#progress.isRunning ? this.#compactAll() : this.#tick());
      } catch (error) {
        if (error instanceof Interrupted) continue;
        this.#deps.onFatal(error);
        return;
      }
    }
    await this.#collectBeforeClose().catch(this.#deps.onFatal);
  }

  /** A program that opens an embedded database for a moment at a time must not pile up garbage. */
  async #collectBeforeClose(): Promise<void> {
    const { engine, room, writeMark } = this.#deps;
    if (this.#tickCount >= shortLifeTicks || (engine().valueBytes ?? 0) === 0) return;
    if (!(await room.hasRoom(urgentBytes))) return;
    // The two newest files, and another one each time.
    await collectValueGarbage(engine(), (files) =>
      files.filter((_, at) => at >= files.length - 2 || at === writeMark() % files.length),
    );
  }

  async #tick(): Promise<void> {
    const { clock, writeMark } = this.#deps;
    await this.#tidy();
    this.#tickCount += 1;
    const mark = writeMark();
    const isQuiet = mark === this.#tickMark;
    this.#tickMark = mark;
    const startedAt = clock.monotonic();
    if (mark === this.#settledMark || startedAt < this.#nextSurveyAt) return;
    const found = await this.#estimate();
    const now = clock.monotonic();
    const isTime = isQuiet || now - this.#compactedAt >= patienceMs;
    const tables = withGarbage(found.tables, dueShare);
    const files = withGarbage(found.files, dueShare);
    const due = { tables, files: isTime ? files : withGarbage(files, cheapShare) };
    if (garbageBytesOf(due) >= (isTime ? worthBytes : urgentBytes)) {
      const { isChanged, lacksSpace } = await this.#compact(due);
      if (isChanged) return;
      if (!lacksSpace) this.#settledMark = mark;
    } else if (garbageBytesOf({ tables, files }) < worthBytes) this.#settledMark = mark;
    this.#nextSurveyAt = now + Math.min(surveyRestFactor * (now - startedAt), this.#restMsMax);
  }

  /** On a busy machine a survey is slow although it costs little, so the size of the state bounds the rest too. */
  get #restMsMax(): number {
    const restMsPerTable = 200;
    const fileCount = this.#valueLog?.fileLengths.size ?? 0;
    return restMsPerTable * ((this.#engine.tables?.().length ?? 0) + fileCount);
  }

  get #valueLog(): ValueLogEngine | undefined {
    return this.#engine instanceof ValueLogEngine ? this.#engine : undefined;
  }

  async #estimate(): Promise<Due> {
    const { tables, values } = this.#survey;
    return { tables: await tables.estimate(), files: (await values?.estimate()) ?? [] };
  }

  async #compactAll(): Promise<void> {
    const { measureState, room } = this.#deps;
    const beforeBytes = await measureState();
    await this.#breathe();
    const canFlush = await room.hasRoom(0);
    if (canFlush) await this.#engine.compact?.(noKeys);
    const { tables, files } = await this.#estimate();
    const { lacksSpace } = await this.#compact({
      tables,
      files: withGarbage(files, Number.MIN_VALUE),
    });
    await this.#tidy();
    const afterBytes = await measureState();
    this.#progress = {
      isRunning: false,
      beforeBytes,
      afterBytes,
      lacksSpace: lacksSpace || !canFlush,
    };
  }

  async #compact({ tables, files }: Due): Promise<Outcome> {
    const { clock, logger } = this.#deps;
    const beforeBytes = this.#stateBytes;
    const outcomes = [await this.#collectValues(files), await this.#compactTables(tables)];
    const isChanged = outcomes.some((each) => each.isChanged);
    this.#compactedAt = clock.monotonic();
    if (isChanged)
      logger.info({ beforeBytes, afterBytes: this.#stateBytes }, 'compacted the state');
    return { isChanged, lacksSpace: outcomes.some((each) => each.lacksSpace) };
  }

  /** Starts with the files that free the most space for the least. */
  async #collectValues(due: readonly SurveyedValueFile[]): Promise<Outcome> {
    const outcome = { isChanged: false, lacksSpace: false };
    const log = this.#valueLog;
    if (log === undefined) return outcome;
    for (const file of due.toSorted((a, b) => b.garbageShare - a.garbageShare)) {
      if (!(await this.#deps.room.hasRoom(file.sizeBytes * (1 - file.garbageShare)))) {
        outcome.lacksSpace = true;
        continue;
      }
      await this.#breathe();
      const isCollected = await log.collect(file.number, this.#breathe);
      outcome[isCollected ? 'isChanged' : 'lacksSpace'] = true;
      await log.removeObsolete();
    }
    return outcome;
  }

  /** Starts with the deepest tables: they are narrow, and take the markers above them along. */
  async #compactTables(due: readonly SurveyedTable[]): Promise<Outcome> {
    const { clock, room } = this.#deps;
    const verified = new Set<string>();
    let lacksSpace = false;
    for (const { path } of due.toSorted((a, b) => b.level - a.level)) {
      const tables = await this.#survey.tables.list();
      const table = tables.find((each) => each.path === path);
      if (table === undefined) continue;
      const { range, inputs } = planStep(table, tables);
      if (
        !(await room.hasRoom(sumOf(inputs, (each) => each.sizeBytes * (1 - each.garbageShare))))
      ) {
        lacksSpace = true;
        continue;
      }
      // A compaction would give a damaged block a valid checksum.
      for (const input of inputs) if (!verified.has(input.path)) await this.#verify(input.path);
      for (const input of inputs) verified.add(input.path);
      const startedAt = clock.monotonic();
      await this.#engine.compact?.(range);
      this.#mayHaveLeftovers = true;
      // Leaves LevelDB's one background thread, and the disk, to the writes for half of the time.
      await this.#sleep(clock.monotonic() - startedAt);
    }
    await this.#breathe();
    const left = new Set(this.#engine.tables?.().map(({ path }) => path));
    return { isChanged: due.some(({ path }) => !left.has(path)), lacksSpace };
  }

  async #verify(path: string): Promise<void> {
    const chunks = checkTable(path, { disk: this.#deps.room.disk, chunkBytes: checkChunkBytes });
    for await (const _ of chunks) await this.#breathe();
  }

  /** LevelDB deletes a table that a view has pinned only at its next flush, which an idle node never reaches. */
  async #tidy(): Promise<void> {
    const { room, onTableBytes } = this.#deps;
    await this.#breathe();
    await this.#valueLog?.removeObsolete();
    await this.#breathe();
    await onTableBytes(this.#stateBytes);
    if (!this.#mayHaveLeftovers || !(await room.hasRoom(0))) return;
    await this.#breathe();
    this.#mayHaveLeftovers = (await this.#engine.hasObsoleteTables?.()) ?? false;
    if (this.#mayHaveLeftovers) await this.#engine.compact?.(noKeys);
  }

  get #stateBytes(): number {
    const tableBytes = sumOf(this.#engine.tables?.() ?? [], ({ sizeBytes }) => sizeBytes);
    return tableBytes + (this.#engine.valueBytes ?? 0);
  }

  #newSurvey(): Survey {
    const log = this.#valueLog;
    const deps = { disk: this.#deps.room.disk, breathe: this.#breathe };
    const tables = new TableSurvey(log?.host ?? this.#engine, deps);
    return { tables, ...(log && { values: new ValueSurvey(log, this.#breathe) }) };
  }

  /** Yields to the event loop if the turn is used up. Throws `Interrupted` unless the engine may still be used. */
  readonly #breathe = async (): Promise<void> => {
    const { clock, engine } = this.#deps;
    if (clock.monotonic() >= this.#turnEndsAt) {
      await new Promise<void>((resolve) => clock.soon(resolve));
      this.#turnEndsAt = clock.monotonic() + turnMs;
    }
    if (this.#isClosed || engine() !== this.#engine) throw new Interrupted();
  };

  async #sleep(ms: number): Promise<void> {
    if (this.#isClosed) return;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      this.#timer = this.#deps.clock.after(ms, resolve);
    });
    this.#timer?.cancel();
  }
}

function withGarbage<Item extends { readonly garbageShare: number }>(
  items: readonly Item[],
  shareMin: number,
): readonly Item[] {
  return items.filter(({ garbageShare }) => garbageShare >= shareMin);
}

function garbageBytesOf({ tables, files }: Due): number {
  return sumOf([...tables, ...files], (each) => each.sizeBytes * each.garbageShare);
}

function sumOf<Item>(items: readonly Item[], valueOf: (item: Item) => number): number {
  return items.reduce((sum, item) => sum + valueOf(item), 0);
}
