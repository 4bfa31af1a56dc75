/**
 * Decides where a compaction would speed up reads. A LevelDB iterator passes every dead record on its way: deletion
 * markers, and the versions that were deleted or overwritten. They may be far too small to matter for disk space.
 *
 * The node samples reads. That needs no stored statistics, and so works after a restart and on tables of any release.
 * Time only picks the read to examine. The decision rests on counts, so a slow disk or machine causes no compaction.
 */
import type { Disk } from '../disk/disk.ts';
import type { Engine, EngineRange } from '../engine/engine.ts';
import type { LevelEngine } from '../engine/level-engine.ts';
import type { SampledRead } from '../engine/level-samples.ts';
import { countRecords } from '../engine/table-sample.ts';
import type { KeyRange, Table, TableSet } from '../engine/table-set.ts';
import { bytesOf, worthBytes } from './garbage-share.ts';
import { planStep } from './step-plan.ts';

/** A read is slowed if it passes this many dead records, and this many more for each live record. */
const deadMin = 128;
const deadPerLive = 4;
/** Passing a dead record costs about as much as rewriting this many bytes. */
const bytesPerPass = 32;
/** Limit on the bytes that are rewritten for each dead record, however often it is read. */
const bytesPerDeadMax = 16 * 1024;
/** Above all keys, which are latin1. */
const keysEnd = '\u0100';

type Deps = {
  readonly disk: Pick<Disk, 'open' | 'fetch'>;
  /** Lets other work run. Throws to end the search. */
  readonly breathe: () => Promise<void>;
  /** Flushes LevelDB's memtable if the disk has room. */
  readonly flush: () => Promise<void>;
};

/** The keys [start, end) that LevelDB passes for a read. */
type Passed = { readonly start: string; readonly end: string; readonly liveCount: number };

/** The tables to rewrite, and the keys that matter in them. */
type Rewrite = { readonly due: readonly Table[]; readonly within: KeyRange };

export class DeadRecords {
  /** What dead records have cost reads since the last compaction, as bytes that could have been rewritten instead. */
  #wastedBytes = 0;

  /** Returns a rewrite if dead records slow `read`, and have cost reads as much as the rewrite will. */
  async plan(engine: LevelEngine, read: SampledRead, deps: Deps): Promise<Rewrite | undefined> {
    let found = await examine(engine, read, deps);
    const unflushedCount = engine.writeSample.countIn(found.passed);
    const count = found.storedCount + unflushedCount;
    if (!isSlowed(found.passed, count)) return undefined;
    this.#wastedBytes += read.weight * (count - found.passed.liveCount) * bytesPerPass;
    // A flush helps by itself: a step backwards costs a whole search in LevelDB's memtable.
    const isWorthFlush = isSlowed(found.passed, unflushedCount) && this.#wastedBytes >= worthBytes;
    if (!isWorthFlush && !this.#isWorthRewrite(found, count)) return undefined;
    await deps.flush();
    // The memtable's share was an estimate. In a table it can be counted.
    found = await examine(engine, read, deps);
    const isDue = this.#isWorthRewrite(found, found.storedCount);
    this.#wastedBytes = isDue ? 0 : this.#wastedBytes - worthBytes;
    return isDue ? found : undefined;
  }

  #isWorthRewrite({ passed, tables, due, within }: Examined, recordCount: number): boolean {
    const inputs = new Set(due.flatMap((table) => planStep(table, tables, within).inputs));
    const bytesMax = Math.min(
      this.#wastedBytes,
      (recordCount - passed.liveCount) * bytesPerDeadMax,
    );
    return isSlowed(passed, recordCount) && worthBytes + bytesOf([...inputs]) <= bytesMax;
  }
}

function isSlowed({ liveCount }: Passed, recordCount: number): boolean {
  return recordCount - liveCount >= deadMin + deadPerLive * liveCount;
}

type Examined = Rewrite & {
  readonly passed: Passed;
  readonly tables: TableSet;
  /** The records of all tables among the passed keys. */
  readonly storedCount: number;
};

async function examine(engine: LevelEngine, read: SampledRead, deps: Deps): Promise<Examined> {
  // Later tables are left out, so that records that are written meanwhile do not look dead.
  const { newestNumber } = engine.tableSet;
  const passed = await repeatRead(engine, read, deps);
  const [tables, within] = [engine.tableSet, { first: passed.start, last: passed.end }];
  const due: Table[] = [];
  let storedCount = 0;
  for (const table of tables.overlapping(within)) {
    if (table.number > newestNumber || table.first >= passed.end) continue;
    const count = await countRecords(tables.pathOf(table), passed, deps);
    if (count > 0) due.push(table);
    storedCount += count;
  }
  return { passed, tables, due, within, storedCount };
}

/** An iterator knows no bounds, and stops only at a live key. In reverse it goes on to such a key on both sides. */
async function repeatRead(
  engine: Engine,
  { range, countMax }: SampledRead,
  { breathe }: Deps,
): Promise<Passed> {
  const keysIn = async (part: EngineRange, count = 1): Promise<readonly string[]> => {
    await breathe();
    return await readKeys(engine, part, count);
  };
  const firstFrom = async (start: string): Promise<string> =>
    (await keysIn({ start, end: keysEnd, reverse: false }))[0] ?? keysEnd;
  const keys = await keysIn(range, countMax);
  const [last, liveCount] = [keys.at(-1), keys.length];
  if (range.reverse) {
    const [below = ''] = await keysIn({ start: '', end: last ?? range.end, reverse: true });
    return { start: `${below}\0`, end: await firstFrom(range.end), liveCount };
  }
  const { start } = range;
  if (last === undefined) return { start, end: await firstFrom(start), liveCount };
  return { start, end: liveCount < countMax ? await firstFrom(`${last}\0`) : last, liveCount };
}

/** The engine was closed or reopened during a read, or is damaged. Its other readers and the scrub report damage. */
export class RepeatFailed extends Error {}

async function readKeys(
  engine: Engine,
  range: EngineRange,
  countMax: number,
): Promise<readonly string[]> {
  const snapshot = engine.snapshot();
  const iterator = snapshot.iterate(range);
  try {
    return (await iterator.next(countMax)).map(([key]) => key);
  } catch (cause) {
    throw new RepeatFailed('a sampled read could not be repeated', { cause });
  } finally {
    await iterator.close();
    snapshot.close();
  }
}
