/**
 * Online migration from state format 4 to 5: rewrites every record with a checksum, and large values as raw bytes.
 *
 * Each step rewrites some records in one batch, with a marker from which a restart resumes. No other write may
 * interleave with a step. Values keep their meaning, so views, caches and the state hash are unaffected.
 */
import type { EngineWrite } from '../engine/engine.ts';
import type { TablesCheck } from '../engine/table-check.ts';
import type { CheckedEngine } from './checked-engine.ts';
import { changeValuesPrefix, lookupMarkerKey, migrationMarkerKey } from './model/keyspace.ts';
import { inRawForm } from './model/record.ts';

/** Records read per turn of the event loop. */
const recordsPerTurn = 500;
/** Approximate memory per record besides its text. */
const recordOverheadBytes = 100;

/** Switches to format 5. Returns the writes that must accompany the next checkpoint mark. */
export function beginMigration(engine: CheckedEngine): readonly EngineWrite[] {
  engine.advanceTo('migrating');
  return [
    { kind: 'put', key: migrationMarkerKey, value: '' },
    { kind: 'delete', key: lookupMarkerKey },
  ];
}

export class FormatMigration {
  readonly #engine: CheckedEngine;
  readonly #checkTables: () => TablesCheck;
  #tables: TablesCheck | undefined;

  constructor(engine: CheckedEngine, checkTables: () => TablesCheck) {
    this.#engine = engine;
    this.#checkTables = checkTables;
  }

  /** Migrates about `bytes`. The format must be `migrating`. A failure is fatal. */
  async step(bytes: number): Promise<void> {
    const engine = this.#engine;
    const start = engine.get(migrationMarkerKey) ?? '';
    if (start === '') {
      // Check the tables first, so that existing damage does not get a valid checksum.
      this.#tables ??= this.#checkTables();
      if (!(await this.#tables.advance(bytes))) return;
    }
    const { puts, next } = await this.#read(start, bytes);
    if (next !== undefined) {
      await engine.write([...puts, { kind: 'put', key: migrationMarkerKey, value: next }]);
      return;
    }
    await engine.write([...puts, { kind: 'delete', key: migrationMarkerKey }]);
    engine.advanceTo('checked');
  }

  /** Must not be called during a step. */
  async close(): Promise<void> {
    await this.#tables?.close();
  }

  /** `next` is undefined if no record is left. */
  async #read(
    start: string,
    bytes: number,
  ): Promise<{ readonly puts: readonly EngineWrite[]; readonly next: string | undefined }> {
    const snapshot = this.#engine.snapshot();
    const iterator = snapshot.iterate({ start, end: changeValuesPrefix, reverse: false });
    const puts: EngineWrite[] = [];
    try {
      for (let left = bytes; ;) {
        const pairs = await iterator.next(recordsPerTurn);
        if (pairs.length === 0) return { puts, next: undefined };
        for (const [key, value] of pairs) {
          puts.push({ kind: 'put', key, value: inRawForm(key, value) });
          left -= key.length + value.length + recordOverheadBytes;
          if (left <= 0) return { puts, next: `${key}\0` };
        }
      }
    } finally {
      await iterator.close();
      snapshot.close();
    }
  }
}
