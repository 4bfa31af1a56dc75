/** Like `StateRecords`, for a checkpoint in a frozen engine whose records all have checksums. */
import type { FrozenEngine } from '../../engine/frozen/frozen-engine.ts';
import { MemoryEngine } from '../../engine/memory-engine.ts';
import { damage } from '../../errors.ts';
import { Catalog, type CatalogReads } from '../catalog/catalog.ts';
import { ClusterVersion } from '../cluster-version.ts';
import { decodeCheckpointMark, type CheckpointMark } from '../memtable/checkpoint-mark.ts';
import { bytesOfText, metaAppliedKey } from '../model/keyspace.ts';
import { inRawForm } from '../model/record.ts';
import { spanOfPrefix, type Span } from '../scan/range-scan.ts';
import { areIntact, envelopeLength } from '../record-checksum.ts';
import { recordKinds } from '../records/kinds.ts';
import { prefixIn } from '../catalog/owners.ts';
import type { Batches, Scan } from './database-backup.ts';
import type { SnapshotRecord } from './snapshot-format.ts';
import { backupRecords, type RecordSelection } from './state-records.ts';

export type FrozenRecords = {
  readonly mark: CheckpointMark;
  readonly clusterVersion: number;
  readonly catalog: CatalogReads;
  /** Estimates a database's part of the state, from 0 to 1. */
  shareOf(database: number): number;
  read(selection: RecordSelection): Batches;
};

/** Has the catalog and the mark. A node holds the same in memory. */
const metadata = spanOfPrefix(metaAppliedKey.charAt(0));
const metadataPageBytes = 64 * 1024;

export async function openFrozenRecords(engine: FrozenEngine): Promise<FrozenRecords> {
  const current = new Map<string, string>();
  for await (const batch of scanOf(engine, metadataPageBytes)(metadata))
    for (const [key, record] of batch) current.set(key, record);
  const catalog = await Catalog.read(new MemoryEngine({ current }));
  const { slots } = catalog;
  const spansOf = (database: number): readonly Span[] =>
    recordKinds
      .filter(({ owner }) => owner === 'slot')
      .map((kind) => spanOfPrefix(prefixIn(slots.addressOf(database), kind)));
  return {
    mark: decodeCheckpointMark(bytesOfText(current.get(metaAppliedKey) ?? '')),
    clusterVersion: new ClusterVersion((key) => current.get(key)).current,
    catalog,
    shareOf: (database) => engine.shareOf(spansOf(database)),
    read: (selection) => backupRecords(selection, slots, scanOf(engine, selection.batchBytes)),
  };
}

function scanOf(engine: FrozenEngine, batchBytes: number): Scan {
  return async function* (span, keep) {
    for await (const pairs of engine.scan(span, batchBytes)) {
      if (!areIntact(pairs)) throw damage('a record does not match its checksum');
      const records = pairs.map(([key, stored]): SnapshotRecord => [
        key,
        inRawForm(key, stored.slice(envelopeLength)),
      ]);
      yield keep === undefined ? records : records.filter((record) => keep(record));
    }
  };
}
