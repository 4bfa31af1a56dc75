/** Decides the setting of `backup start`. Only an explicit option shortens the retention or ends encryption. */
import { backupLimits, hardwareKeysProblem, hasOnlyHardwareKeys } from '../../../api/index.ts';
import type { BackupStatus, TargetReport } from '../../../api/index.ts';
import type { BackupSetting } from '../../../api/model/index.ts';
import { parseDuration } from '../../input/duration.ts';
import { valuesOf } from '../../input/parsed.ts';
import type { Parsed } from '../../input/parsed.ts';
import type { CommandIo } from '../../common/command-io.ts';
import { readEncryption, type EncryptionOptions } from '../inputs.ts';

const dayMs = 86_400_000;
const defaults = { everyMs: dayMs, keepMs: 7 * dayMs };

export type SettingOptions = EncryptionOptions & {
  readonly every?: string;
  readonly keep?: string;
};

type Setting = Omit<BackupSetting, 'target'>;
type Given = { readonly [Name in keyof Setting]: Setting[Name] | undefined };

export async function readGiven(raw: SettingOptions, io: CommandIo): Promise<Given> {
  const { every, keep } = valuesOf({ every: parsePeriod(raw.every), keep: parsePeriod(raw.keep) });
  return { everyMs: every, keepMs: keep, recipients: await readEncryption(raw, io) };
}

/** What the cluster knows of earlier backups. */
type Earlier = {
  readonly running: BackupStatus | undefined;
  /** The setting before a stop or a restore. */
  readonly stopped: BackupSetting | undefined;
  /** In place of `stopped`, a setting that may be outdated. Its keys may have been replaced, so they are never used. */
  readonly restored: BackupSetting | undefined;
  /** Undefined if the running backup uses the target already. */
  readonly found: TargetReport | undefined;
};

/** Fills in what is omitted, and names the options that the backups in the target contradict. */
export function completeSetting(
  target: string,
  given: Given,
  { running, stopped, restored, found }: Earlier,
): { readonly setting: Setting; readonly missing: readonly string[] } {
  const before = running ?? stopped;
  const everyMs = given.everyMs ?? (before ?? restored ?? defaults).everyMs;
  const keepMs = given.keepMs ?? (before ?? restored ?? defaults).keepMs;
  const recipients = given.recipients ?? before?.recipients ?? [];
  const missing: string[] = [];
  // After idle times, retention keeps backups beyond its period. That says nothing against a known setting.
  const isKeepKnown =
    given.keepMs !== undefined || (running === undefined && stopped?.target === target);
  if (!isKeepKnown && found !== undefined && found.keptMs > keepMs) {
    missing.push(
      'backups in the target were kept for longer, and the older ones would be removed; pass --keep',
    );
  }
  const wasEncrypted =
    running?.isEncrypted === true ||
    found?.isEncrypted === true ||
    (restored?.recipients.length ?? 0) > 0;
  if (given.recipients === undefined && recipients.length === 0 && wasEncrypted) {
    missing.push(
      'earlier backups are encrypted, and these would not be; pass --encrypt-to or --no-encrypt',
    );
  }
  if (hasOnlyHardwareKeys(recipients))
    missing.push(`${hardwareKeysProblem}; pass --encrypt-to with a key from kvorum backup keygen`);
  return { setting: { everyMs, keepMs, recipients }, missing };
}

function parsePeriod(text: string | undefined): Parsed<number | undefined> {
  if (text === undefined) return { value: undefined };
  return parseDuration(text, { min: backupLimits.periodMsMin });
}
