/** Reads the replicated records of one view for a backup: all of them, or a valid state with only one database. */
import type { TablesCheck } from '../../engine/table-check.ts';
import { ViewEndedError } from '../../errors.ts';
import { blobKey, chunkKey, findBlobRecord, idOfTimerKey, ownerKey } from '../blobs/blob-record.ts';
import { decodeToken, encodeAssignment, encodeCounter } from '../catalog/catalog-record.ts';
import type { Slots } from '../catalog/slots.ts';
import { decodeExpiryKey } from '../expiry/expiry-key.ts';
import type { CheckpointMark } from '../memtable/checkpoint-mark.ts';
import {
  changeLogPrefix,
  databaseKey,
  expiryPrefix,
  indexesPrefix,
  isReplicatedKey,
  metaBlobsKey,
  metaCatalogKey,
  metaExpiringKey,
  metaIndexesKey,
  metaVersionKey,
  pointersPrefix,
  queuesPrefix,
  queueTimersPrefix,
  retiredTokenKey,
  slotKey,
  textOfWord,
  tokensPrefix,
  tombstonesPrefix,
  userDataPrefix,
} from '../model/keyspace.ts';
import { inRawForm, recordExpiresAt } from '../model/record.ts';
import { decodeTimerKey } from '../queue/queue-timers.ts';
import { spanOfPrefix, type Span } from '../read/range-scan.ts';
import type { StateView } from '../read/reader.ts';
import type { SnapshotRecord } from './snapshot-format.ts';

type Batches = AsyncGenerator<readonly SnapshotRecord[], void>;
type Scan = (span: Span, keep?: (record: SnapshotRecord) => boolean) => Batches;

/** Table bytes verified per byte read. Tables also hold overwritten records. */
const tableCheckRatio = 2;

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
  async *read(options: {
    readonly database?: number | undefined;
    readonly batchBytes: number;
  }): Batches {
    const { database, batchBytes } = options;
    const scan: Scan = (span, keep) => this.#scan(span, keep, batchBytes);
    yield* database === undefined
      ? scan({ start: '\0', end: changeLogPrefix }, ([key]) => isReplicatedKey(key))
      : databaseRecords(database, this.#slots, scan);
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

/** Leaves out sessions, idempotency keys, admin tokens, and blobs that no key owns: they belong to the old cluster. */
async function* databaseRecords(database: number, slots: Slots, scan: Scan): Batches {
  const slot = slots.of(database);
  const dataPrefix = userDataPrefix(slot);
  const blobs = (): Batches =>
    scan(spanOfPrefix(blobKey(0).slice(0, -8)), ([key, record]) => {
      const blob = findBlobRecord(idOfTimerKey(key), () => record);
      return blob?.database === slot && blob.state === 'owned';
    });
  yield* blobs();
  let blobCount = 0;
  for await (const batch of blobs()) {
    blobCount += batch.length;
    for (const [key] of batch)
      yield* scan(spanOfPrefix(chunkKey(idOfTimerKey(key), 0).slice(0, -4)));
  }
  yield* scan(spanOfPrefix(ownerKey(dataPrefix)));

  let expiringCount = 0;
  for await (const batch of scan(spanOfPrefix(dataPrefix))) {
    for (const [, record] of batch) if (recordExpiresAt(record) !== undefined) expiringCount += 1;
    yield batch;
  }
  yield* scan(spanOfPrefix(expiryPrefix), ([key]) =>
    decodeExpiryKey(key).dataKey.startsWith(dataPrefix),
  );

  if (blobCount > 0) yield [[metaBlobsKey, String(blobCount)]];
  const newest = Math.max(database, slot);
  if (newest > 0) yield [[metaCatalogKey, encodeCounter(newest)]];
  yield* scan(spanOfPrefix(databaseKey(database)));
  if (expiringCount > 0) yield [[metaExpiringKey, String(expiringCount)]];
  yield* scan(spanOfPrefix(metaIndexesKey));
  // They keep a token file from reviving a revoked token, and token files are for the default database.
  if (database === 0) yield* scan(spanOfPrefix(retiredTokenKey('')));
  // The default database exists in every state, and needs another slot if this one has taken its first.
  if (slot === 0 && database > 0)
    yield [[slotKey(0), encodeAssignment({ slot: database, since: slots.replacedAt(0) })]];
  yield* scan(spanOfPrefix(slotKey(database)));
  yield* scan(spanOfPrefix(tokensPrefix), ([key, record]) => {
    const token = decodeToken(key, record);
    return token.database === database && token.tokenKind !== 'admin';
  });
  yield* scan(spanOfPrefix(metaVersionKey));

  yield* scan(spanOfPrefix(indexesPrefix + textOfWord(slot)));
  yield* scan(spanOfPrefix(pointersPrefix + textOfWord(slot)));

  const queues = queuesPrefix(slot);
  yield* scan(spanOfPrefix(queues));
  yield* scan(spanOfPrefix(tombstonesPrefix + textOfWord(slot)));
  yield* scan(spanOfPrefix(queueTimersPrefix), ([key]) =>
    decodeTimerKey(key).key.startsWith(queues),
  );
}
