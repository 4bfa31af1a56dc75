/**
 * Online migration from state format 4 to 5: gives a checksum to each record that lacks one, and stores large values as
 * raw bytes. A new state needs no migration: it changes its format within one checkpoint.
 *
 * Each step rewrites some records in one batch, with a marker from which a restart resumes. No other write may
 * interleave with a step. Values keep their meaning, so views, caches and the state hash are unaffected.
 */
import { isVerifiedHead } from '../../engine/engine.ts';
import type { Engine, EngineWrite } from '../../engine/engine.ts';
import type { TablesCheck } from '../../engine/table-check.ts';
import type { CheckedEngine } from '../checked-engine.ts';
import { changeValuesPrefix, lookupMarkerKey, migrationMarkerKey } from '../model/keyspace.ts';
import { inRawForm } from '../model/record.ts';
import { hasEnvelope } from '../record-checksum.ts';
import { batchesOf } from '../scan/engine-scan.ts';

/** Records read per turn of the event loop. */
const recordsPerTurn = 500;
/** Approximate memory per record besides its text. */
const recordOverheadBytes = 100;

type Deps = {
  readonly engine: CheckedEngine;
  /** The engine below `engine`, whose records still have their envelopes. */
  readonly stored: Engine;
  readonly checkTables: () => TablesCheck;
};

export class FormatMigration {
  readonly #deps: Deps;
  #tables: TablesCheck | undefined;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /**
   * Writes the first checkpoint in format 5. Its batch also takes up to `bytes` of older records, if no table has to be
   * checked first. If those are all, the migration is over. A failure is fatal.
   */
  async begin(checkpoint: Iterable<EngineWrite>, bytes: number): Promise<void> {
    const { engine } = this.#deps;
    const isNew = bytes > 0 && engine.tables().length === 0;
    const older = isNew ? await this.#read('', bytes) : undefined;
    const isWhole = older !== undefined && older.next === undefined;
    engine.advanceTo('migrating');
    await engine.write({
      *[Symbol.iterator](): Generator<EngineWrite> {
        if (isWhole) yield* older.puts;
        else yield { kind: 'put', key: migrationMarkerKey, value: '' };
        // Its first entries were applied at cluster version 1.
        for (const write of checkpoint) yield withRawValue(write);
        yield { kind: 'delete', key: lookupMarkerKey };
      },
    });
    if (isWhole) engine.advanceTo('checked');
  }

  /** Migrates about `bytes`. The format must be `migrating`. A failure is fatal. */
  async step(bytes: number): Promise<void> {
    const { engine, checkTables } = this.#deps;
    const start = engine.get(migrationMarkerKey) ?? '';
    if (start === '') {
      // Check the tables first, so that existing damage does not get a valid checksum.
      this.#tables ??= checkTables();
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
    // Only records of format 5 are in the value log, so their values need not be read.
    const range = { start, end: changeValuesPrefix, omitsValue: () => true };
    const puts: EngineWrite[] = [];
    let left = bytes;
    for await (const pairs of batchesOf(this.#deps.stored, range, recordsPerTurn)) {
      for (const pair of pairs) {
        const [key, value] = pair;
        if (!isVerifiedHead(pair) && !hasEnvelope(value))
          puts.push({ kind: 'put', key, value: inRawForm(key, value) });
        left -= key.length + value.length + recordOverheadBytes;
        if (left <= 0) return { puts, next: `${key}\0` };
      }
    }
    return { puts, next: undefined };
  }
}

function withRawValue(write: EngineWrite): EngineWrite {
  if (write.kind === 'delete') return write;
  const { key, value } = write;
  const raw = hasEnvelope(value) ? value : inRawForm(key, value);
  return raw === value ? write : { kind: 'put', key, value: raw };
}
