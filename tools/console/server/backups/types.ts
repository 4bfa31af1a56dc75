/**
 *   GET  /api/backups              -> Backups
 *   GET  /api/backups/repository   -> Repository
 *   POST /api/backups/restore      RestoreRequest; its progress is in `Backups.restore`
 *   GET  /api/backups/restore      -> Restore | null, without asking the cluster
 *   DELETE /api/backups/restore    forgets a restore that has ended
 */

export type Backups = {
  /** What restores read: `--backup-source`, or else the latest known target of continuous backup. */
  readonly source: string | null;
  /** Of the first group whose backup fails, or else of the first that has a backup. */
  readonly continuous: Continuous | null;
  readonly groups: readonly GroupBackup[];
  /** The latest restore by this console. */
  readonly restore: Restore | null;
};

export type GroupBackup = {
  /** Null in a cluster of one group. */
  readonly name: string | null;
  /** False if no leader responded. Only the leader ships the log, and knows whether that fails. */
  readonly hasLeader: boolean;
  readonly continuous: Continuous | null;
};

export type Continuous = {
  readonly target: string;
  readonly everyMs: number;
  readonly keepMs: number;
  readonly isEncrypted: boolean;
  readonly newestMs: number | null;
  readonly lastFullMs: number | null;
  readonly problem: string | null;
};

/** As `kvorum backup list` prints it. Times are in ISO 8601. */
export type Repository = { readonly clusters: readonly ClusterBackups[] };

export type ClusterBackups = {
  readonly clusterId: string;
  /** These two are absent in a cluster of one group. `rootId` is the same in all groups of a cluster. */
  readonly group?: string;
  readonly rootId?: string;
  readonly fulls: readonly FullBackup[];
  readonly restorable: readonly Span[];
  readonly gaps: readonly Span[];
};

export type FullBackup = {
  readonly name: string;
  readonly bytes: number;
  readonly savedAt: string;
  readonly versionstamp: string;
  readonly encrypted: boolean;
  /** Null if it holds every database of its group. */
  readonly database: string | null;
};

export type Span = { readonly from: Point; readonly to: Point };
type Point = { readonly time: string; readonly versionstamp: string };

export type RestoreRequest = {
  readonly clusterId: string;
  readonly database: string;
  readonly name: string;
  /** A time in ISO 8601 or a versionstamp. Null: the newest point. */
  readonly at: string | null;
};

export type Restore = { readonly name: string; readonly startedMs: number } & RestoreState;

export type RestoreState =
  | { readonly state: 'running' }
  | {
      readonly state: 'done';
      readonly entries: number;
      readonly time: string;
      readonly messages: number;
      readonly schedules: number;
      readonly isHeldBack: boolean;
      /** The end of the backup, if the chosen moment is later. */
      readonly completeUntil?: string;
    }
  | { readonly state: 'failed' | 'unknown'; readonly message: string };
