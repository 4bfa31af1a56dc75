/** What an operator can ask of a node. */
import type {
  AdminChange,
  ChangeRequest,
  ChangeResult,
  CompactionStatus,
  ScrubStatus,
} from '../../api/index.ts';
import type { BackupProbe, ClusterMembers, PlacementChange, ProbeResult } from '../../api/index.ts';
import type { BackupPoint, BackupSetting } from '../../api/model/index.ts';
import type { MonotonicMs, NodeId } from '../../base/brand.ts';

/** Every method throws `KvorumError`, whose `outcome` says whether the change may still have happened. */
export interface AdminPort {
  members(): ClusterMembers;
  change(
    request: ChangeRequest<AdminChange | PlacementChange>,
    options: { readonly deadline: MonotonicMs },
  ): Promise<ChangeResult>;
  /** Resolves to the new leader. The default target is the voter with the longest log. */
  transfer(
    target: string | undefined,
    options: { readonly deadline: MonotonicMs },
  ): Promise<NodeId>;
}

export interface ScrubPort {
  /** Starts a pass without pauses, unless one is running. */
  request(): void;
  readonly progress: ScrubStatus;
  /** The damaged records that wait for a copy now. */
  readonly pendingCount: number;
}

export interface CompactionPort {
  /** Starts a compaction of this node's state, unless one is running. */
  request(): void;
  readonly progress: CompactionStatus;
}

/** Every method throws `KvorumError`. */
export interface ContinuousBackupPort {
  /** Writes this node's probe. */
  probe(probe: BackupProbe, deadline: MonotonicMs): Promise<ProbeResult>;
  /** Tries the target from this node, then commits the setting. Only `noEncrypt` lets clear backups follow encrypted ones. */
  start(
    setting: BackupSetting,
    deadline: MonotonicMs,
    groups?: BackupGroups,
    options?: { readonly noEncrypt: boolean },
  ): Promise<void>;
  /** Returns the newest acknowledged change that the target cannot restore yet. */
  findUnshipped(deadline: MonotonicMs): Promise<BackupPoint | undefined>;
  /** Unless `atOnce`, first waits for the last commits, and leaves the backup on if they are not shipped. */
  stop(
    deadline: MonotonicMs,
    groups?: BackupGroups,
    options?: { readonly atOnce: boolean },
  ): Promise<void>;
}

export type BackupGroups = {
  /** Waits until the backups of the other groups have their last commits. Returns why some have not. */
  awaitShipped(deadline: MonotonicMs): Promise<readonly string[]>;
  /** Commits the setting in the first group, which the others follow. */
  write(
    command: { readonly kind: 'setBackup'; readonly setting: BackupSetting | undefined },
    deadline: MonotonicMs,
  ): Promise<unknown>;
};
