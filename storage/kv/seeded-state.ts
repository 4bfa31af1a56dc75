/** Edits of a state that no node has open, which turn it into the first state of a new cluster. */
import { type LogIndex, asLogIndex } from '../../base/brand.ts';
import { invariant } from '../../base/invariant.ts';
import type { Membership } from '../../raft/index.ts';
import type { Engine, EngineWrite } from '../engine/engine.ts';
import { CorruptionError } from '../errors.ts';
import { decodeBackupState, encodeStoppedBackup } from './backup/backup-codec.ts';
import { keyOfKeptSetting } from './backup/backup-record.ts';
import { CheckedEngine } from './checked-engine.ts';
import { putLookupMarker } from './migrations/lookup-marker.ts';
import { journalOfSnapshot } from './memtable/apply-journal.ts';
import type { CheckpointMark } from './memtable/checkpoint-mark.ts';
import { decodeCheckpointMark, encodeCheckpointMark } from './memtable/checkpoint-mark.ts';
import {
  bytesOfText,
  mismatchMarkerKey,
  metaAppliedKey,
  metaBackupKey,
  metaJumpsKey,
  slotsPrefix,
  snapshotMarkerKey,
  textOfBytes,
} from './model/keyspace.ts';
import { forEachRecord } from './scan/engine-scan.ts';
import { recordKinds } from './records/kinds.ts';
import { noTotals } from './snapshot/snapshot-format.ts';
import type { SnapshotRecord } from './snapshot/snapshot-format.ts';
import { putSnapshotMarker } from './snapshot/snapshot-marker.ts';
import { detachGroup } from './groups/detach.ts';
import { decodeAssignment, encodeAssignment } from './catalog/catalog-record.ts';
import { ClusterVersion } from './cluster-version.ts';
import { decodeJumps, encodeJumps, jump, noJumps, offsetAt } from './jumps.ts';
import { oldVersions } from './model/old-versions.ts';

/** Returns true once `writeState` has ended. */
export function hasState(stored: Engine): boolean {
  return stored.get(metaAppliedKey) !== undefined;
}

/** Fills an engine with the replicated records of a state. Until it resolves, the engine holds no valid state. */
export async function writeState(
  stored: Engine,
  { mark, clusterVersion }: { readonly mark: CheckpointMark; readonly clusterVersion: number },
  batches: AsyncIterable<readonly SnapshotRecord[]>,
): Promise<void> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  if (clusterVersion >= oldVersions.stateFormat5) engine.advanceTo('checked');
  for await (const records of batches) {
    if (records.length === 0) continue;
    await engine.write(records.map(([key, value]) => ({ kind: 'put', key, value })));
  }
  await engine.write(putMark(engine, mark));
}

type DetachOptions = {
  /** Returns the stamp that follows the old cluster's. */
  readonly indexAfter: (last: LogIndex) => LogIndex;
  readonly stopsBackup: boolean;
  /** Default: the state's log time. */
  readonly clockMs?: number;
};

/** Moves the state to a log index above its versionstamps, and drops what belongs to the old cluster. */
export async function detachState(stored: Engine, options: DetachOptions): Promise<LogIndex> {
  const engine = new CheckedEngine(stored, metaAppliedKey);
  const mark = markOf(engine);
  const { index, writes } = await restartStamps(engine, mark, options);
  const keys = [mismatchMarkerKey, snapshotMarkerKey];
  for (const { prefix, restore } of recordKinds) {
    if (restore === 'delete') await forEachRecord(engine, prefix, (key) => keys.push(key));
  }
  const deletes = keys.map((key) => ({ kind: 'delete', key }) as const);
  // The new index may be one at which nodes compare hashes. A node that joins later knows only `compared` for it.
  const hash = { chain: mark.hash.chain, compared: mark.hash.chain };
  const stopped = options.stopsBackup ? stopBackup(engine) : [];
  const detached = [...writes, ...stopped, ...detachGroup(engine, index)];
  await engine.write([...deletes, ...detached, ...putMark(engine, { ...mark, index, hash })]);
  return index;
}

/** Keeps the setting at any cluster version. */
function stopBackup(engine: Engine): readonly EngineWrite[] {
  const deletion = { kind: 'delete', key: metaBackupKey } as const;
  try {
    const record = engine.get(metaBackupKey);
    if (record === undefined) return [];
    const value = encodeStoppedBackup(decodeBackupState(record).setting);
    const version = new ClusterVersion((key) => engine.get(key)).current;
    return [deletion, { kind: 'put', key: keyOfKeptSetting(version), value }];
  } catch (error) {
    // A damaged setting must not prevent a salvage.
    if (error instanceof CorruptionError) return [deletion];
    throw error;
  }
}

/** Folds the group's offset into the log index. A database keeps only the lead that it still needs (N-10). */
async function restartStamps(
  engine: Engine,
  mark: CheckpointMark,
  { indexAfter, clockMs = mark.now }: DetachOptions,
): Promise<{ readonly index: LogIndex; readonly writes: readonly EngineWrite[] }> {
  const hasJumps =
    new ClusterVersion((key) => engine.get(key)).current >= oldVersions.versionstampJumps;
  const stored = engine.get(metaJumpsKey);
  const before = stored === undefined ? noJumps(mark.index, mark.now) : decodeJumps(stored);
  // The old cluster may have had elections until now.
  const steps = hasJumps ? jump(before, mark.index, { clockMs, random: 0 }).steps : [];
  const last = mark.index + offsetAt(steps, mark.index);
  const index = indexAfter(asLogIndex(last));
  const writes: EngineWrite[] = [];
  if (hasJumps)
    writes.push({ kind: 'put', key: metaJumpsKey, value: encodeJumps(noJumps(index, clockMs)) });
  await forEachRecord(engine, slotsPrefix, (key, record) => {
    const [, { slot, since, offset: lead = 0 }] = decodeAssignment(key, record);
    const offset = indexAfter(asLogIndex(last + lead)) - index;
    if (lead > 0)
      writes.push({ kind: 'put', key, value: encodeAssignment({ slot, since, offset }) });
  });
  return { index, writes };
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
