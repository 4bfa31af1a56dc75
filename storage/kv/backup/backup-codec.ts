/** Encodes the setting, progress and stored record of continuous backup as protos/storage.proto. */
import { asLogIndex } from '../../../base/brand.ts';
import * as wire from '../../../protos/gen/storage.ts';
import { CorruptionError } from '../../errors.ts';
import { decodeCount, encodeCount } from '../codec-fields.ts';
import type { BackupPoint, BackupSetting } from '../../../api/model/index.ts';
import type { BackupProgress, BackupState } from '../model/backup.ts';
import { metaBackupKey } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';

export function encodeBackupState({ setting, setAt, progress }: BackupState): RecordText {
  const bytes = wire.BackupState.encode({
    setting: encodeSetting(setting),
    setAt,
    progress: progress ? encodeProgress(progress) : undefined,
  }).finish();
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
      progress: progress ? decodeProgress(progress) : undefined,
    };
  } catch (error) {
    throw new CorruptionError('the stored state of continuous backup is malformed', {
      cause: error,
    });
  }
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
  return {
    target: setting.target,
    everyMs: encodeCount(setting.everyMs),
    keepMs: encodeCount(setting.keepMs),
    recipients: [...setting.recipients],
  };
}

export function decodeSetting(setting: wire.IBackupSetting): BackupSetting {
  return {
    target: setting.target ?? '',
    everyMs: decodeCount(setting.everyMs),
    keepMs: decodeCount(setting.keepMs),
    recipients: setting.recipients ?? [],
  };
}

export function encodeProgress(progress: BackupProgress): wire.IBackupProgress {
  const { shipped, full, gaps, problem, ...same } = progress;
  return {
    ...same,
    shipped,
    full,
    gaps: gaps.map(({ after, until }) => ({ after, until })),
    problem,
  };
}

export function decodeProgress(progress: wire.IBackupProgress): BackupProgress {
  const { shipped, full, gaps, problem } = progress;
  const history = decodeCount(progress.history);
  return {
    clusterId: progress.clusterId ?? '',
    ...(history > 0 && { history }),
    shipped: shipped ? decodePoint(shipped) : undefined,
    segmentStart: decodeCount(progress.segmentStart),
    full: full ? decodePoint(full) : undefined,
    fullTakenAtMs: decodeCount(progress.fullTakenAtMs),
    gaps: (gaps ?? []).map(({ after, until }) => ({
      after: decodePoint(after ?? {}),
      until: until ? decodePoint(until) : undefined,
    })),
    hasUnstoredGap: progress.hasUnstoredGap ?? false,
    problem: problem
      ? { message: problem.message ?? '', sinceMs: decodeCount(problem.sinceMs) }
      : undefined,
  };
}

function decodePoint({ index, timeMs }: wire.IBackupPoint): BackupPoint {
  return { index: asLogIndex(decodeCount(index)), timeMs: decodeCount(timeMs) };
}
