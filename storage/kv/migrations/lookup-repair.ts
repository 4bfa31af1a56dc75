/**
 * Repairs a LevelDB in which a build that held snapshots across writes may have left an older version of a key above a
 * newer one (engine/level-snapshot.ts). An iterator merges all levels and sees the newest version, but a lookup stops at the
 * first. The repair rewrites the newest version on top. It changes no contents and is safe to interrupt and repeat.
 *
 * It rewrites a key if:
 * - a lookup and the iterator disagree on its value;
 * - it is deleted but a lookup finds it. Iterators skip deleted keys, so these come from the tables' tombstones;
 * - it is the first key of a table: its versions may span two adjacent tables, which a compaction could separate.
 */
import type { EngineDirectory } from '../../engine/engine-directory.ts';
import type { Engine, EngineIterator, EngineSnapshot, EngineWrite } from '../../engine/engine.ts';
import { readTableKeys } from '../../engine/table-check.ts';
import { levelOf } from '../../engine/value-log/value-log-engine.ts';

const recordsPerTurn = 500;
const batchWritesMax = 1000;
const batchCharactersMax = 1024 * 1024;

/**
 * Returns the number of keys whose lookup was wrong. Needs exclusive write access. Throws `CorruptionError` for a
 * damaged table.
 */
export async function repairLookups({ engine, files }: EngineDirectory): Promise<number> {
  const snapshot = engine.snapshot();
  const { iterator, paths } = await pinTables(engine, snapshot);
  const rewrites = new Rewrites(engine);
  try {
    for (const path of paths) await repairKeysOfTable(path, { engine, snapshot, files, rewrites });
    for (;;) {
      const pairs = await iterator.next(recordsPerTurn);
      if (pairs.length === 0) break;
      for (const [key, value] of pairs)
        if (engine.get(key) !== value) await rewrites.add(key, value);
    }
    await rewrites.flush();
    return rewrites.wrongCount;
  } finally {
    await iterator.close();
    snapshot.close();
  }
}

/** Returns an iterator over all keys and the tables that it pins. */
async function pinTables(
  engine: Engine,
  snapshot: EngineSnapshot,
): Promise<{ readonly iterator: EngineIterator; readonly paths: readonly string[] }> {
  const listTables = (): readonly string[] => levelOf(engine)?.listPinnablePaths() ?? [];
  for (;;) {
    const paths = listTables();
    const iterator = snapshot.iterate({ start: '', end: '\u0100', reverse: false });
    if (listTables().join() === paths.join()) return { iterator, paths };
    // A compaction finished in between.
    await iterator.close();
  }
}

async function repairKeysOfTable(
  path: string,
  deps: {
    readonly engine: Engine;
    readonly snapshot: EngineSnapshot;
    readonly files: EngineDirectory['files'];
    readonly rewrites: Rewrites;
  },
): Promise<void> {
  const { engine, snapshot, files, rewrites } = deps;
  for await (const { key, isFirst } of readTableKeys(path, files.disk)) {
    if (!isFirst && engine.get(key) === undefined) continue;
    const iterator = snapshot.iterate({ start: key, end: `${key}\0`, reverse: false });
    try {
      const [pair] = await iterator.next(1);
      if (isFirst || pair === undefined) await rewrites.add(key, pair?.[1]);
    } finally {
      await iterator.close();
    }
  }
}

class Rewrites {
  wrongCount = 0;
  readonly #engine: Engine;
  readonly #writes = new Map<string, EngineWrite>();
  #characters = 0;

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** `value` is undefined for a deleted key. */
  async add(key: string, value: string | undefined): Promise<void> {
    if (this.#writes.has(key)) return;
    if (this.#engine.get(key) !== value) this.wrongCount += 1;
    this.#writes.set(
      key,
      value === undefined ? { kind: 'delete', key } : { kind: 'put', key, value },
    );
    this.#characters += key.length + (value?.length ?? 0);
    if (this.#writes.size >= batchWritesMax || this.#characters >= batchCharactersMax)
      await this.flush();
  }

  async flush(): Promise<void> {
    if (this.#writes.size > 0) await this.#engine.write(this.#writes.values());
    this.#writes.clear();
    this.#characters = 0;
  }
}
