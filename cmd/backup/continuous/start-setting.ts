/** Decides the setting of `backup start`. Only an explicit option shortens the retention or ends encryption. */
import { backupLimits } from '../../../api/index.ts';
import type { BackupStatus, TargetReport } from '../../../api/index.ts';
import type { BackupSetting } from '../../../api/model/index.ts';
import { parseDuration } from '../../input/duration.ts';
import { valuesOf } from '../../input/parsed.ts';
import type { Parsed } from '../../input/parsed.ts';
import type { CommandIo } from '../../common/command-io.ts';
import { UsageError } from '../../common/errors.ts';
import { readRecipients } from '../inputs.ts';

const dayMs = 86_400_000;
const defaults = { everyMs: dayMs, keepMs: 7 * dayMs };

export type SettingOptions = {
  readonly every?: string;
  readonly keep?: string;
  readonly encryptTo?: readonly string[];
  /** False with `--no-encrypt`. */
  readonly encrypt: boolean;
};

type Setting = Omit<BackupSetting, 'target'>;
type Given = { readonly [Name in keyof Setting]: Setting[Name] | undefined };

export async function readGiven(raw: SettingOptions, io: CommandIo): Promise<Given> {
  const { every, keep } = valuesOf({ every: parsePeriod(raw.every), keep: parsePeriod(raw.keep) });
  if (!raw.encrypt && raw.encryptTo !== undefined)
    throw new UsageError('--encrypt-to and --no-encrypt exclude each other');
  const recipients = raw.encrypt ? raw.encryptTo && (await readRecipients(raw.encryptTo, io)) : [];
  return { everyMs: every, keepMs: keep, recipients };
}

/**
 * Fills in what is omitted, and names the options whose earlier value is unknown. `backup stop` forgets the setting,
 * so then the target is the only evidence of it.
 */
export function completeSetting(
  given: Given,
  before: BackupStatus | undefined,
  found: TargetReport | undefined,
): { readonly setting: Setting; readonly missing: readonly string[] } {
  const everyMs = given.everyMs ?? (before ?? defaults).everyMs;
  const keepMs = given.keepMs ?? (before ?? defaults).keepMs;
  const recipients = given.recipients ?? before?.recipients ?? [];
  const missing: string[] = [];
  if (given.keepMs === undefined && found !== undefined && found.keptMs > keepMs) {
    missing.push(
      'backups in the target were kept for longer, and the older ones would be removed; pass --keep',
    );
  }
  const wasEncrypted = before?.isEncrypted === true || found?.isEncrypted === true;
  if (given.recipients === undefined && recipients.length === 0 && wasEncrypted) {
    missing.push(
      'backups were encrypted, to keys that the cluster does not report; pass --encrypt-to or --no-encrypt',
    );
  }
  return { setting: { everyMs, keepMs, recipients }, missing };
}

function parsePeriod(text: string | undefined): Parsed<number | undefined> {
  if (text === undefined) return { value: undefined };
  return parseDuration(text, { min: backupLimits.periodMsMin });
}
