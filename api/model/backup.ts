/** The setting of continuous backup, and the points that it can restore. */
import type { LogIndex } from '../../base/brand.ts';

/** Holds no secret: each node takes the store's credentials from its own environment. */
export type BackupSetting = {
  /** An absolute directory or an s3:// URL. */
  readonly target: string;
  /** The time between two full backups. */
  readonly everyMs: number;
  /** How far back a restore can go. */
  readonly keepMs: number;
  /** Public age keys. If there are none, backups are not encrypted. */
  readonly recipients: readonly string[];
};

/** The state after a log entry, and its log time. */
export type BackupPoint = {
  readonly index: LogIndex;
  readonly timeMs: number;
  /** Only in a status: the index in its versionstamp, if that differs (N-10). */
  readonly stamp?: number | undefined;
};

/** The points between `after` and `until` cannot be restored. `until` is the full backup that closed the gap. */
export type BackupGap = { readonly after: BackupPoint; readonly until: BackupPoint | undefined };

/** Why the leader cannot use the target, and since when. */
export type BackupProblem = { readonly message: string; readonly sinceMs: number };
