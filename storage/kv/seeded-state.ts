/** Edits of a state that no node has open, which turn it into the first state of a new cluster. */
import { featureVersions } from '../../api/model/index.ts';
import { type LogIndex, asLogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { Membership } from '../../raft/index.ts';
import type { Engine, EngineWrite } from '../engine/engine.ts';
import { CheckedEngine } from './checked-engine.ts';
import { putLookupMarker } from './lookup-marker.ts';
import { journalOfSnapshot } from './memtable/apply-journal.ts';
import type { CheckpointMark } from './memtable/checkpoint-mark.ts';
import { decodeCheckpointMark, encodeCheckpointMark } from './memtable/checkpoint-mark.ts';
import {
  bytesOfText,
  fenceMarkerKey,
  metaAppliedKey,
  metaBackupKey,
  snapshotMarkerKey,
  textOfBytes,
} from './model/keyspace.ts';
import { forEachRecord } from './read/engine-scan.ts';
import { recordKinds } from './records/kinds.ts';
import { noTotals } from './snapshot/snapshot-format.ts';
import type { SnapshotRecord } from './snapshot/snapshot-format.ts';
import { putSnapshotMarker } from './snapshot/snapshot-marker.ts';
import { detachGroup, removeOffsets } from './groups/detach.ts';

/** Fills an empty engine with the replicated records of a state. Until it resolves, the engine holds no valid state. */
export async function writeState(
  stored: Engine,
  { mark, clusterVersion }: { readonly mark: CheckpointMark; readonly clusterVersion: number },
  batches: AsyncIterable<readonly SnapshotRecord[]>,
): Promise<void> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  if (clusterVersion >= featureVersions.stateFormat5) engine.advanceTo('checked');
  for await (const records of batches) {
    if (records.length === 0) continue;
    await engine.write(records.map(([key, value]) => ({ kind: 'put', key, value })));
  }
  await engine.write(putMark(engine, mark));
}

/** Moves the state to the log index that `indexAfter` gives for its own, and drops what belongs to the old cluster. */
export async function detachState(
  stored: Engine,
  options: { readonly indexAfter: (last: LogIndex) => LogIndex; readonly stopsBackup: boolean },
): Promise<LogIndex> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  const mark = markOf(engine);
  const offsets = await removeOffsets(engine);
  const index = options.indexAfter(asLogIndex(mark.index + offsets.highest));
  const keys = [fenceMarkerKey, snapshotMarkerKey, ...(options.stopsBackup ? [metaBackupKey] : [])];
  for (const { prefix, restore } of recordKinds) {
    if (restore === 'delete') await forEachRecord(engine, prefix, (key) => keys.push(key));
  }
  const deletes = keys.map((key) => ({ kind: 'delete', key }) as const);
  // The new index may be one at which nodes compare hashes. A node that joins later knows only `compared` for it.
  const hash = { chain: mark.hash.chain, compared: mark.hash.chain };
  const detached = [...offsets.writes, ...detachGroup(engine, index)];
  await engine.write([...deletes, ...detached, ...putMark(engine, { ...mark, index, hash })]);
  return index;
}

/** Makes the state an installed snapshot with `membership`, so that an empty log is rebased to it (reconcile.ts). */
export async function foundState(stored: Engine, membership: Membership): Promise<void> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  const mark = markOf(engine);
  const { index, term } = mark;
  const meta = { id: 'seed', last: { index, term }, membership: { index, membership } };
  const progress = { next: 0, lastKey: '', totals: noTotals, stage: 'whole' } as const;
  await engine.write([putSnapshotMarker({ header: { meta, mark }, ...progress })]);
}

/** Returns the local records of a state that begins at `mark`. */
function putMark(engine: CheckedEngine, mark: CheckpointMark): readonly EngineWrite[] {
  return [
    { kind: 'put', key: metaAppliedKey, value: textOfBytes(encodeCheckpointMark(mark)) },
    journalOfSnapshot(mark.index),
    ...(engine.format === 'plain' ? [putLookupMarker(mark.index)] : []),
  ];
}

function markOf(engine: Engine): CheckpointMark {
  const text = engine.get(metaAppliedKey);
  invariant(text !== undefined, 'a seeded state has applied at least one entry');
  return decodeCheckpointMark(bytesOfText(text));
}
