/**
 * Sends a snapshot by splitting a view into chunks on demand (S-4). It remembers only where each chunk starts; the view
 * is immutable, so rereading a chunk gives the same bytes (S-5). Several receivers may read concurrently.
 *
 * Record checksums cannot reveal a record that damage hides. So the source also verifies the tables' block checksums as
 * it goes, and withholds the last chunk until that is done.
 */
import type { SnapshotChunk, SnapshotMeta, SnapshotSource } from '../../../raft/index.ts';
import { invariant } from '../../../base/invariant.ts';
import type { TablesCheck } from '../../engine/table-check.ts';
import { ViewEndedError } from '../../errors.ts';
import type { KeyText } from '../model/keyspace.ts';
import { isReplicatedKey } from '../model/keyspace.ts';
import type { StateView } from '../read/reader.ts';
import { inRawForm } from '../model/record.ts';
import {
  addToTotals,
  encodeEnd,
  encodeHeader,
  encodeRecords,
  noTotals,
  sealChunk,
} from './snapshot-format.ts';
import type { SnapshotHeader, SnapshotRecord, SnapshotTotals } from './snapshot-format.ts';
import type { RangeScan } from '../scan/range-scan.ts';

/** A chunk exceeds this by less than its last record. */
const chunkBytesDefault = 512 * 1024;
/** Scans kept open between reads: one per concurrent receiver (S-4). */
const scansMax = 2;
/** Table bytes verified per chunk byte. Tables also hold overwritten records. */
const tableCheckRatio = 2;

/** Where a chunk starts, and the totals of the chunks before it. */
type ChunkStart = { readonly after: KeyText; readonly totals: SnapshotTotals };

type OpenScan = { readonly scan: RangeScan; readonly next: number };

/** A chunk's records and the last key scanned, which may be a local key. `after` is undefined at the end. */
type FoundRecords = {
  readonly records: readonly SnapshotRecord[];
  readonly after: KeyText | undefined;
};

export class ViewSnapshotSource implements SnapshotSource {
  readonly meta: SnapshotMeta;
  readonly #header: SnapshotHeader;
  readonly #tables: TablesCheck | undefined;
  readonly #view: StateView;
  readonly #chunkBytes: number;
  /** Indexed by chunk number minus 1, since chunk 0 is the header. */
  readonly #starts: ChunkStart[] = [{ after: '', totals: noTotals }];
  /** Number of the last chunk, once it is known. */
  #endNumber: number | undefined;
  #scans: OpenScan[] = [];
  /** Reads in progress. If the source is closed meanwhile, the last one closes the view. */
  #readCount = 0;
  #isOpen = true;

  /** Takes ownership of `view` and `options.tables`. */
  constructor(
    options: SnapshotHeader & {
      readonly tables?: TablesCheck;
      readonly chunkBytes?: number | undefined;
    },
    view: StateView,
  ) {
    this.meta = options.meta;
    this.#header = options;
    this.#tables = options.tables;
    this.#view = view;
    this.#chunkBytes = options.chunkBytes ?? chunkBytesDefault;
  }

  get hasEnded(): boolean {
    return this.#view.hasEnded;
  }

  async read(number: number): Promise<SnapshotChunk | undefined> {
    this.#assertOpen();
    const { id } = this.meta;
    if (number === 0) {
      return sealChunk(id, 0, encodeHeader(this.#header));
    }
    this.#readCount += 1;
    try {
      // A resuming receiver may be ahead of the chunks that this source has built.
      while (number > this.#starts.length && this.#endNumber === undefined) {
        await this.#buildChunk(this.#starts.length);
      }
      if (this.#endNumber !== undefined && number > this.#endNumber) return undefined;
      return sealChunk(id, number, await this.#buildChunk(number));
    } finally {
      this.#readCount -= 1;
      this.#closeIfIdle();
    }
  }

  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#closeIfIdle();
  }

  #closeIfIdle(): void {
    if (this.#isOpen || this.#readCount > 0) return;
    for (const { scan } of this.#scans) void scan.close();
    this.#scans = [];
    this.#view.close();
    void this.#tables?.close();
  }

  #assertOpen(): void {
    if (this.#isOpen) return;
    throw new ViewEndedError(`the snapshot ${this.meta.id} was closed`);
  }

  /** Builds chunk `number`, whose start must be known. */
  async #buildChunk(number: number): Promise<Uint8Array> {
    const start = this.#starts[number - 1];
    invariant(start !== undefined, () => `the start of chunk ${number} is unknown`);
    const scan = this.#takeScan(number, start.after);
    let found: FoundRecords;
    try {
      found = await this.#readRecords(scan);
      await this.#tables?.advance(
        found.after === undefined ? Infinity : tableCheckRatio * this.#chunkBytes,
      );
      this.#assertOpen();
    } catch (error) {
      await scan.close();
      throw error;
    }
    const { records, after } = found;
    if (after === undefined) {
      await scan.close();
      this.#endNumber = number;
      return encodeEnd(start.totals);
    }
    this.#keepScan({ scan, next: number + 1 });
    const bytes = encodeRecords(records);
    this.#starts[number] ??= {
      after,
      totals: addToTotals(start.totals, { count: records.length, bytes }),
    };
    return bytes;
  }

  /** Returns at least one replicated record, unless none is left. */
  async #readRecords(scan: RangeScan): Promise<FoundRecords> {
    // The migration may not have reached every record yet.
    const isRaw = this.#header.hasFormat5 === true;
    for (;;) {
      const entries = await scan.next({
        countMax: Number.MAX_SAFE_INTEGER,
        bytesMax: this.#chunkBytes,
      });
      const records = entries
        .filter(({ key }) => isReplicatedKey(key))
        .map(({ key, record }) => [key, isRaw ? inRawForm(key, record) : record] as const);
      const after = entries.at(-1)?.key;
      if (records.length > 0 || after === undefined) return { records, after };
    }
  }

  #takeScan(number: number, after: KeyText): RangeScan {
    const at = this.#scans.findIndex(({ next }) => next === number);
    const [taken] = at === -1 ? [] : this.#scans.splice(at, 1);
    return taken?.scan ?? this.#view.scanAll(after);
  }

  #keepScan(open: OpenScan): void {
    this.#scans.push(open);
    if (this.#scans.length > scansMax) void this.#scans.shift()?.scan.close();
  }
}
