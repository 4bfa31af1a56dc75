/** Executes the commands of continuous backup, and mirrors the record of the running backup in memory. */
import { featureVersions, type BackupSetting } from '../../../api/model/index.ts';
import type { LogIndex } from '../../../base/brand.ts';
import type { Effects, FindRecord, Writes } from '../effects.ts';
import { noWrites } from '../effects.ts';
import type { BackupState, RecordBackupCommand, SetBackupCommand } from '../model/backup.ts';
import {
  metaBackupKey,
  metaRestoredBackupKey,
  metaStoppedBackupKey,
  type KeyText,
} from '../model/keyspace.ts';
import type { ApplyPosition } from '../session/sessions.ts';
import { decodeBackupState, encodeBackupState, encodeStoppedBackup } from './backup-codec.ts';

export class BackupRecord {
  readonly #find: FindRecord;
  /** Loaded on first use, so that a damaged record does not prevent salvaging. */
  #loaded: { readonly state: BackupState | undefined } | undefined;

  constructor(find: FindRecord) {
    this.#find = find;
  }

  /** Undefined while continuous backup is off. */
  get state(): BackupState | undefined {
    if (this.#loaded === undefined) {
      const record = this.#find(metaBackupKey);
      this.#loaded = { state: record === undefined ? undefined : decodeBackupState(record) };
    }
    return this.#loaded.state;
  }

  /** The last setting, while continuous backup is off. Without it, the next start would drop the encryption. */
  get stopped(): BackupSetting | undefined {
    const record = this.state === undefined ? this.#find(metaStoppedBackupKey) : undefined;
    return record === undefined ? undefined : decodeBackupState(record).setting;
  }

  /** The setting before a restore below cluster version 7, unless a later one is known. It may be outdated. */
  get restored(): BackupSetting | undefined {
    const record = (this.state ?? this.stopped) ? undefined : this.#find(metaRestoredBackupKey);
    return record === undefined ? undefined : decodeBackupState(record).setting;
  }

  set(command: SetBackupCommand, { index }: ApplyPosition, clusterVersion: number): Effects {
    const before = this.state;
    const writes = new Map(this.#store(stateAfter(before, command, index)));
    const isSwitched = (before === undefined) !== (command.setting === undefined);
    if (isSwitched && clusterVersion >= featureVersions.stoppedBackup)
      writes.set(metaStoppedBackupKey, before && encodeStoppedBackup(before.setting));
    return { result: { kind: 'backupSet' }, writes };
  }

  record({ term, setAt, progress }: RecordBackupCommand, at: ApplyPosition): Effects {
    const { state } = this;
    const isCurrent = term === at.term && state?.setAt === setAt;
    return {
      result: undefined,
      writes: isCurrent ? this.#store({ ...state, progress }) : noWrites,
    };
  }

  #store(state: BackupState | undefined): Writes {
    if (state === this.state) return noWrites;
    this.#loaded = { state };
    return new Map([[metaBackupKey, state && encodeBackupState(state)]]);
  }
}

/**
 * Returns the key under which a restore keeps the setting. Below `stoppedBackup`, a start and a stop leave no record, so
 * the setting must never pass for the last one: it could bring back a key that the operator has replaced.
 */
export function keyOfKeptSetting(clusterVersion: number): KeyText {
  return clusterVersion >= featureVersions.stoppedBackup
    ? metaStoppedBackupKey
    : metaRestoredBackupKey;
}

/** In the same target the log goes on without a gap. New recipients get a full backup that they can read. */
function stateAfter(
  before: BackupState | undefined,
  { setting }: SetBackupCommand,
  setAt: LogIndex,
): BackupState | undefined {
  if (setting === undefined) return undefined;
  if (before?.setting.target !== setting.target) return { setting, setAt, progress: undefined };
  const { setting: old, progress } = before;
  if (old.recipients.join() !== setting.recipients.join()) {
    return {
      setting,
      setAt,
      progress: progress && { ...progress, fullTakenAtMs: 0, running: undefined },
    };
  }
  const isSame = old.everyMs === setting.everyMs && old.keepMs === setting.keepMs;
  return isSame ? before : { setting, setAt, progress };
}
