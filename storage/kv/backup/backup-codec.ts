/** Encodes the setting, progress and stored record of continuous backup as protos/storage.proto. */
import { asLogIndex } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/storage.ts';
import { CorruptionError } from '../../errors.ts';
import { decodeCount, emptyBytes, encodeCount } from '../codec-fields.ts';
import type { BackupPoint, BackupSetting } from '../../../api/model/index.ts';
import type { BackupProgress, BackupState } from '../model/backup.ts';
import { metaBackupKey } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';

export function encodeBackupState(state: BackupState): RecordText {
  const bytes = wire.BackupState.encode(state).finish();
  return Buffer.from(bytes).toString('base64url');
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeBackupState(record: RecordText): BackupState {
  try {
    const { setting, setAt, progress } = wire.BackupState.decode(Buffer.from(record, 'base64url'));
    if (!setting) throw new Error('it has no setting');
    return {
      setting: decodeSetting(setting),
      setAt: asLogIndex(decodeCount(setAt)),
      progress: progress && decodeProgress(progress),
    };
  } catch (error) {
    throw new CorruptionError('the stored state of continuous backup is malformed', {
      cause: error,
    });
  }
}

/** Returns the record that remains of a backup that is turned off. It decodes as a `BackupState`. */
export function encodeStoppedBackup(setting: BackupSetting): RecordText {
  return encodeBackupState({ setting, setAt: asLogIndex(0), progress: undefined });
}

/** Returns how far the cluster had shipped its log, if these records of its state say so. */
export function shippedIndexIn(
  records: readonly (readonly [string, RecordText])[],
  clusterId: string,
): number | undefined {
  const record = records.find(([key]) => key === metaBackupKey)?.[1];
  const progress = record === undefined ? undefined : decodeBackupState(record).progress;
  return progress?.clusterId === clusterId ? progress.shipped?.index : undefined;
}

export function encodeSetting(setting: BackupSetting): wire.IBackupSetting {
  return { ...setting, everyMs: encodeCount(setting.everyMs), keepMs: encodeCount(setting.keepMs) };
}

export function decodeSetting(setting: wire.BackupSetting): BackupSetting {
  return { ...setting, everyMs: decodeCount(setting.everyMs), keepMs: decodeCount(setting.keepMs) };
}

export function decodeProgress(
  { history, running, ...progress } = wire.BackupProgress.decode(emptyBytes),
): BackupProgress {
  const { shipped, full, gaps, problem } = progress;
  return {
    ...progress,
    // A zero would be written to the stored record.
    ...(history > 0 && { history: decodeCount(history) }),
    shipped: shipped && decodePoint(shipped),
    segmentStart: decodeCount(progress.segmentStart),
    full: full && decodePoint(full),
    fullTakenAtMs: decodeCount(progress.fullTakenAtMs),
    gaps: gaps.map(({ after, until }) => ({
      after: decodePoint(after),
      until: until && decodePoint(until),
    })),
    problem: problem && { ...problem, sinceMs: decodeCount(problem.sinceMs) },
    ...(running && {
      running: {
        id: running.id,
        point: decodePoint(running.point),
        takenAtMs: decodeCount(running.takenAtMs),
        shipped: running.shipped && decodePoint(running.shipped),
        segmentStart: decodeCount(running.segmentStart),
      },
    }),
  };
}

function decodePoint({ index, timeMs }: wire.BackupPoint = { index: 0, timeMs: 0 }): BackupPoint {
  return { index: asLogIndex(decodeCount(index)), timeMs: decodeCount(timeMs) };
}
