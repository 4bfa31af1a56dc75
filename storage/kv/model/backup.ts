/** The replicated state of continuous backup, and the commands that change it. They need cluster version 2. */
import type {
  BackupGap,
  BackupPoint,
  BackupProblem,
  BackupSetting,
} from '../../../api/model/index.ts';
import type { LogIndex, Term } from '../../../base/brand.ts';
import type { Origin } from './origin.ts';

/** What the target is known to hold. It may hold more. */
export type BackupProgress = {
  /** The cluster that made this progress. A recovered cluster has another id, and starts afresh. */
  readonly clusterId: string;
  /** The history in the target that the rest describes. Absent for the first; others need cluster version 3. */
  readonly history?: number;
  /** The end of an unbroken log that starts at a full backup. Undefined before the first one, and during a gap. */
  readonly shipped: BackupPoint | undefined;
  /** The first index of the segment that ends at `shipped`, where a new leader starts its listing. */
  readonly segmentStart: number;
  /** The newest full backup. */
  readonly full: BackupPoint | undefined;
  /** The wall time at which it began, which on an idle cluster is later than its log time. 0 if another is due. */
  readonly fullTakenAtMs: number;
  /** Oldest first. Only the last may be open. */
  readonly gaps: readonly BackupGap[];
  /** The last gap is closed, but its record is not in the target yet. */
  readonly hasUnstoredGap: boolean;
  readonly problem: BackupProblem | undefined;
  /** Needs cluster version 5. */
  readonly running?: RunningFull | undefined;
};

/** A full backup that a node keeps and uploads, whichever node leads. */
type RunningFull = {
  /** Begins with the id of that node. */
  readonly id: string;
  readonly point: BackupPoint;
  readonly takenAtMs: number;
  /** If this backup starts a new log: how far that log is shipped, as in `BackupProgress`. */
  readonly shipped: BackupPoint | undefined;
  readonly segmentStart: number;
};

export type BackupState = {
  readonly setting: BackupSetting;
  /** The index of the entry that made the setting. */
  readonly setAt: LogIndex;
  readonly progress: BackupProgress | undefined;
};

/** Turns continuous backup on, changes its setting, or turns it off. */
export type SetBackupCommand = {
  readonly kind: 'setBackup';
  readonly setting: BackupSetting | undefined;
  readonly origin?: Origin;
};

/** Proposed by the leader of `term`; ignored in an entry of another term, or if the setting has changed. */
export type RecordBackupCommand = {
  readonly kind: 'recordBackup';
  readonly term: Term;
  readonly setAt: LogIndex;
  readonly progress: BackupProgress;
  /** Never forwarded. */
  readonly origin?: never;
};
