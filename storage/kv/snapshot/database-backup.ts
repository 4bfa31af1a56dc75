/** Chooses the records for a backup of one database, so that they make a valid state by themselves. */
import { chunkKey, findBlobRecord, idOfBlobKey } from '../blobs/blob-record.ts';
import { decodeToken, encodeAssignment, encodeCounter } from '../catalog/catalog-record.ts';
import type { Slots } from '../catalog/slots.ts';
import { slotKey } from '../model/keyspace.ts';
import { recordExpiresAt } from '../model/record.ts';
import { spanOfPrefix, type Span } from '../read/range-scan.ts';
import { prefixOf, recordKinds, type ByKind, type RecordKind } from '../records/kinds.ts';
import { belongsTo, prefixIn } from '../records/owners.ts';
import { decodeAccount, encodeAccount, newAccount, unmeasuredSize } from '../usage/account.ts';
import type { SnapshotRecord } from './snapshot-format.ts';
import { encodeSpace, firstNewSpace, plainSpace, spaceKey } from '../results/spaces.ts';

type Batch = readonly SnapshotRecord[];
type Keep = (record: SnapshotRecord) => boolean;
export type Batches = AsyncGenerator<Batch, void>;
export type Scan = (span: Span, keep?: Keep) => Batches;

/** Yields the records in key order. Admin tokens, and blobs that no key owns, belong to the old cluster. */
export async function* databaseRecords(database: number, slots: Slots, scan: Scan): Batches {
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
    scan(spanOfPrefix(prefixOf('blob')), ([key, record]) => {
      const blob = findBlobRecord(idOfBlobKey(key), () => record);
      return blob?.database === slot && blob.state === 'owned';
    });
  const newest = Math.max(database, slot, ...spaces.filter((each) => each < firstNewSpace));
  // A count sorts after the records that it counts.
  let blobCount = 0;
  let expiringCount = 0;
  let resultCount = 0;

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
      async *entry(kind) {
        for await (const batch of own(kind)) {
          for (const [, record] of batch)
            if (recordExpiresAt(record) !== undefined) expiringCount += 1;
          yield batch;
        }
      },
      async *idempotency(kind) {
        for await (const batch of own(kind)) {
          resultCount += batch.length;
          yield batch;
        }
      },
      idempotencyCount: (kind) => counted(kind, resultCount),
      blobCount: (kind) => counted(kind, blobCount),
      newestDatabase: (kind) => counted(kind, newest, encodeCounter),
      expiringCount: (kind) => counted(kind, expiringCount),
      // They keep a token file from reviving a revoked token, and token files are for the default database.
      retiredToken: (kind) => (database === 0 ? all(kind) : []),
      async *slot(kind) {
        // The default database exists in every state, and needs another slot if this one has taken its first.
        if (slot === 0 && database > 0)
          yield [[slotKey(0), encodeAssignment({ slot: database, since: slots.replacedAt(0) })]];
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
      token: (kind) =>
        all(kind, (stored) => isOwn(stored) && decodeToken(...stored).tokenKind !== 'admin'),
      async *usage(kind) {
        for await (const batch of own(kind))
          yield batch.flatMap((each) => onlyQuota(database, each));
      },
    };

  for (const kind of recordKinds) {
    if (kind.backupOfOne === 'own') yield* own(kind);
    else if (kind.backupOfOne === 'all') yield* all(kind);
    else if (kind.backupOfOne === 'custom') yield* custom[kind.name](kind);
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
