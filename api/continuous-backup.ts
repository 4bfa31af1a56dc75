/** Continuous backup: the operator's calls, and what a node reports about it. */
import type { BackupGap, BackupPoint, BackupProblem } from './model/index.ts';

export const backupLimits = {
  targetCharactersMax: 1024,
  recipientsMax: 16,
  /** For the time between full backups, and for the retention. */
  periodMsMin: 1000,
} as const;

/** As of this node's applied state. */
export type BackupStatus = {
  readonly target: string;
  readonly everyMs: number;
  readonly keepMs: number;
  readonly isEncrypted: boolean;
  /** Release 0.2.0 does not report them. */
  readonly recipients?: readonly string[];
  /** The newest point that the target is known to hold. */
  readonly restorable: BackupPoint | undefined;
  readonly lastFull: BackupPoint | undefined;
  readonly problem: BackupProblem | undefined;
  readonly gaps: readonly BackupGap[];
  /** The number of the history that the cluster writes. Absent for the first. */
  readonly history?: number;
};

/** A small object that a node writes to a target. Nodes that see each other's probes share the target. */
export type BackupProbe = {
  readonly target: string;
  /** 16 hex digits, the same for all nodes of one trial. */
  readonly id: string;
  /** Removes the node's probe afterwards. */
  readonly removes: boolean;
};

/** What a node finds in a target. */
export type TargetReport = {
  readonly warnings: readonly string[];
  /** The cluster's continuous backups there were kept for at least this long. */
  readonly keptMs: number;
  /** The newest of them is encrypted. */
  readonly isEncrypted: boolean;
};

export type ProbeResult = {
  /** The nodes whose probes this node sees. */
  readonly nodeIds: readonly string[];
  /** Absent if the probe is removed, and from release 0.2.0. */
  readonly report?: TargetReport | undefined;
};
