/** Chooses the records for a backup of one database, so that they make a valid state by themselves. */
import { chunkKey, findBlobRecord, idOfBlobKey } from '../blobs/blob-record.ts';
import { closesPort } from '../catalog/node-tokens.ts';
import { decodeToken, encodeAssignment, encodeCounter } from '../catalog/catalog-record.ts';
import { firstSlotOf, type Slots } from '../catalog/slots.ts';
import { slotKey } from '../model/keyspace.ts';
import { recordExpiresAt } from '../model/record.ts';
import { spanOfPrefix, type Span } from '../scan/range-scan.ts';
import { kindOf, prefixOf, recordKinds, type ByKind, type RecordKind } from '../records/kinds.ts';
import { belongsTo, prefixIn } from '../catalog/owners.ts';
import { decodeAccount, encodeAccount, newAccount, unmeasuredSize } from '../usage/account.ts';
import type { SnapshotRecord } from './snapshot-format.ts';
import { encodeSpace, firstNewSpace, plainSpace, spaceKey } from '../catalog/result-spaces.ts';

type Batch = readonly SnapshotRecord[];
type Keep = (record: SnapshotRecord) => boolean;
export type Batches = AsyncGenerator<Batch, void>;
export type Scan = (span: Span, keep?: Keep) => Batches;

/** Where the reading of a backup stands: its last key, and the counts that the backup of one database stores later. */
export type BackupCursor = {
  readonly after: string;
  readonly expiring: number;
  readonly results: number;
};

export const firstCursor: BackupCursor = { after: '', expiring: 0, results: 0 };

export function cursorAfter(cursor: BackupCursor, batch: Batch): BackupCursor {
  let { expiring, results } = cursor;
  for (const [key, record] of batch) {
    const name = kindOf(key)?.name;
    if (name === 'idempotency') results += 1;
    else if (name === 'entry' && recordExpiresAt(record) !== undefined) expiring += 1;
  }
  return { after: batch.at(-1)?.[0] ?? cursor.after, expiring, results };
}

/** Yields the records after `from` in key order. Admin tokens, the port's lock and blobs that no key owns belong to the old cluster. */
export async function* databaseRecords(
  database: number,
  slots: Slots,
  scanWhole: Scan,
  from: BackupCursor,
): Batches {
  const next = `${from.after}\0`;
  const scan: Scan = async function* ({ start, end }, keep) {
    if (next < end) yield* scanWhole({ start: start < next ? next : start, end }, keep);
  };
  const address = slots.addressOf(database);
  const { slot, space } = address;
  // The results in the earlier spaces keep a repeat from being applied twice.
  const spaces = [space, ...slots.results.of(database).earlier].toSorted((a, b) => a - b);
  const addresses = spaces.map((each) => ({ ...address, space: each }));
  const isOwn: Keep = ([key, record]) =>
    addresses.some((each) => belongsTo(each, key, () => record));
  const all = ({ prefix }: RecordKind, keep?: Keep): Batches => scan(spanOfPrefix(prefix), keep);
  async function* own(kind: RecordKind): Batches {
    for (const prefix of new Set(addresses.map((each) => prefixIn(each, kind))))
      yield* scan(spanOfPrefix(prefix), kind.owner === 'content' ? isOwn : undefined);
  }
  const blobs = (): Batches =>
    scanWhole(spanOfPrefix(prefixOf('blob')), ([key, record]) => {
      const blob = findBlobRecord(idOfBlobKey(key), () => record);
      return blob?.slot === slot && blob.state === 'owned';
    });
  const newest = Math.max(database, slot, ...spaces.filter((each) => each < firstNewSpace));
  // A count sorts after the records that it counts.
  let blobCount = 0;
  let cursor = from;

  const custom: ByKind<'backupOfOne', 'custom', (kind: RecordKind) => Batches | readonly Batch[]> =
    {
      blob: blobs,
      async *blobChunk() {
        for await (const batch of blobs()) {
          blobCount += batch.length;
          for (const [key] of batch)
            yield* scan(spanOfPrefix(chunkKey(idOfBlobKey(key), 0).slice(0, -4)));
        }
      },
      entry: own,
      idempotency: own,
      idempotencyCount: (kind) => counted(kind, cursor.results),
      blobCount: (kind) => counted(kind, blobCount),
      newestDatabase: (kind) => counted(kind, newest, encodeCounter),
      expiringCount: (kind) => counted(kind, cursor.expiring),
      // They keep a token file from reviving a revoked token, and token files are for the default database.
      retiredToken: (kind) => (database === 0 ? all(kind) : []),
      async *slot(kind) {
        // The default database exists in every state, and needs another slot if this one has taken its first.
        if (slot === 0 && database > 0)
          yield [
            [
              slotKey(0),
              encodeAssignment({ slot: firstSlotOf(database), since: slots.replacedAt(0) }),
            ],
          ];
        yield* own(kind);
      },
      async *resultSpace(kind) {
        const unused = spaces.includes(database)
          ? Math.max(firstNewSpace, ...spaces) + 1
          : database;
        if (spaces.includes(0) && database > 0)
          yield [[spaceKey(0), encodeSpace(plainSpace(unused))]];
        yield* own(kind);
      },
      token: (kind) => all(kind, (stored) => isOwn(stored) && !closesPort(decodeToken(...stored))),
      async *usage(kind) {
        for await (const batch of own(kind))
          yield batch.flatMap((each) => onlyQuota(database, each));
      },
    };

  for (const kind of recordKinds) {
    if (kind.backupOfOne === 'omit') continue;
    const read = kind.backupOfOne === 'custom' ? custom[kind.name] : { own, all }[kind.backupOfOne];
    for await (const whole of read(kind)) {
      const batch = whole.filter(([key]) => key >= next);
      cursor = cursorAfter(cursor, batch);
      yield batch;
    }
  }
}

/** The counters belong to the old cluster, and the new cluster measures the size. */
function onlyQuota(database: number, [key, record]: SnapshotRecord): Batch {
  const { quota } = decodeAccount(database, record);
  if (Object.values(quota).every((limit) => limit === 0)) return [];
  const size = quota.bytes === 0 ? undefined : unmeasuredSize(1);
  return [[key, encodeAccount({ ...newAccount(database), quota, size })]];
}

/** A count of 0 is not stored. */
function counted(
  { prefix }: RecordKind,
  count: number,
  encode: (count: number) => string = String,
): readonly Batch[] {
  return count === 0 ? [] : [[[prefix, encode(count)]]];
}
