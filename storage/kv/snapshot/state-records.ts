/** Reads the replicated records of one view for a backup: all of them, or a valid state with only one database. */
import type { TablesCheck } from '../../engine/table-check.ts';
import { ViewEndedError } from '../../errors.ts';
import type { Slots } from '../catalog/slots.ts';
import type { CheckpointMark } from '../memtable/checkpoint-mark.ts';
import { changeLogPrefix, isReplicatedKey } from '../model/keyspace.ts';
import { inRawForm } from '../model/record.ts';
import type { Span } from '../scan/range-scan.ts';
import type { StateView } from '../read/reader.ts';
import {
  databaseRecords,
  firstCursor,
  type BackupCursor,
  type Batches,
  type Scan,
} from './database-backup.ts';
import type { SnapshotRecord } from './snapshot-format.ts';

/** Table bytes verified per byte read. Tables also hold overwritten records. */
const tableCheckRatio = 2;

export type RecordSelection = {
  readonly database?: number | undefined;
  readonly batchBytes: number;
  readonly from?: BackupCursor;
};

export function backupRecords(
  { database, from = firstCursor }: RecordSelection,
  slots: Slots,
  scan: Scan,
): Batches {
  return database === undefined
    ? scan({ start: `${from.after}\0`, end: changeLogPrefix }, ([key]) => isReplicatedKey(key))
    : databaseRecords(database, slots, scan, from);
}

export class StateRecords {
  readonly mark: CheckpointMark;
  readonly #view: StateView;
  readonly #tables: TablesCheck;
  readonly #isRaw: boolean;
  readonly #slots: Slots;

  /** Takes ownership of `view` and `tables`. */
  constructor(
    view: StateView,
    state: {
      readonly mark: CheckpointMark;
      readonly hasFormat5: boolean;
      readonly tables: TablesCheck;
      readonly slots: Slots;
    },
  ) {
    this.mark = state.mark;
    this.#view = view;
    this.#slots = state.slots;
    this.#tables = state.tables;
    this.#isRaw = state.hasFormat5;
  }

  /**
   * Yields the records in key order, as a snapshot has them. Batches may be empty. Record checksums cannot reveal a
   * record that damage hides, so it ends only after the tables' block checksums are verified too.
   */
  async *read(selection: RecordSelection): Batches {
    const { batchBytes } = selection;
    yield* backupRecords(selection, this.#slots, (span, keep) =>
      this.#scan(span, keep, batchBytes),
    );
    while (!(await this.#tables.advance(tableCheckRatio * batchBytes))) yield [];
    this.#requireOpen();
  }

  /** Safe to call twice. A read in progress throws `ViewEndedError`. */
  close(): void {
    this.#view.end('the backup was closed');
    this.#view.close();
    void this.#tables.close();
  }

  async *#scan(span: Span, keep: Parameters<Scan>[1], bytesMax: number): Batches {
    const scan = this.#view.scanStored(span);
    try {
      for (;;) {
        const entries = await scan.next({ countMax: Number.MAX_SAFE_INTEGER, bytesMax });
        if (entries.length === 0) return;
        await this.#tables.advance(tableCheckRatio * bytesMax);
        const records = entries.map(
          // The migration may not have reached every record yet.
          ({ key, record }): SnapshotRecord => [key, this.#isRaw ? inRawForm(key, record) : record],
        );
        yield keep === undefined ? records : records.filter((record) => keep(record));
      }
    } catch (error) {
      // The engine's iterator fails in its own way if it is closed during a read.
      this.#requireOpen();
      throw error;
    } finally {
      await scan.close();
    }
  }

  #requireOpen(): void {
    if (this.#view.hasEnded) throw new ViewEndedError('the view ended before the backup did');
  }
}
