/** Continuous backup: the operator's calls. */
import type { BackupSetting } from './model/index.ts';

export const backupLimits = {
  targetCharactersMax: 1024,
  recipientsMax: 16,
  /** For the time between full backups, and for the retention. */
  periodMsMin: 1000,
} as const;

/** True if all are hardware keys of age. Their private keys need a plugin, so no command could read the backup. */
export function hasOnlyHardwareKeys(recipients: readonly string[] = []): boolean {
  return recipients.length > 0 && recipients.every((key) => /^age1tag(?:pq)?1/.test(key));
}

export const hardwareKeysProblem =
  'Kvorum cannot read a backup that is encrypted only to hardware keys';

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
  /** The target holds an encrypted backup, of any cluster. */
  readonly isEncrypted: boolean;
};

export type ProbeResult = {
  /** The nodes whose probes this node sees. */
  readonly nodeIds: readonly string[];
  /** Absent if the probe is removed. */
  readonly report?: TargetReport | undefined;
  /** The setting that continuous backup had last, while it is off. */
  readonly stopped?: BackupSetting | undefined;
  /** In place of `stopped`: the setting before a restore below cluster version 7, which may be outdated. */
  readonly restored?: BackupSetting | undefined;
};
