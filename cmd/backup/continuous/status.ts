/** Shows the state of continuous backup, for people and as JSON. */
import { hardwareKeysProblem, hasOnlyHardwareKeys, type BackupStatus } from '../../../api/index.ts';
import { formatVersionstamp, versionstampAt, type BackupPoint } from '../../../api/model/index.ts';
import { asLogIndex } from '../../../base/brand.ts';
import { formatBytes } from '../../../base/format.ts';
import { describeShare } from '../describe.ts';

const units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
] as const;

/** Returns the lines for `kvorum status`; none while continuous backup is off. */
export function describeBackup(backup: BackupStatus | undefined): readonly string[] {
  if (backup === undefined) return [];
  const { restorable, lastFull, problem, gaps, history, running } = backup;
  const full = lastFull === undefined ? '' : `; last full backup at ${timeOf(lastFull)}`;
  return [
    `backup to ${describeSetting(backup)}`,
    restorable === undefined
      ? '  nothing can be restored until a full backup has finished'
      : `  restores up to ${describePoint(restorable)}${full}; uploaded, not test-restored`,
    ...(running === undefined
      ? []
      : [
          `  full backup running: ${formatBytes(running.storedBytes)} stored, ${describeShare(running.doneBytes, running.totalBytes, running.remainingMs)}`,
        ]),
    ...(history === undefined
      ? []
      : [
          `  history ${history}: the cluster was put back to an earlier state; backup list shows what it abandoned`,
        ]),
    ...gaps.map(({ after, until }) => {
      const start = after.index === 0 ? 'the beginning' : timeOf(after);
      const end = until === undefined ? 'until a full backup has finished' : `to ${timeOf(until)}`;
      return `  gap from ${start} ${end}`;
    }),
    ...(hasOnlyHardwareKeys(backup.recipients) ? [`WARNING ${hardwareKeysProblem}`] : []),
    ...(problem === undefined
      ? []
      : [`WARNING backup fails since ${timeOf({ timeMs: problem.sinceMs })}: ${problem.message}`]),
  ];
}

export function describeSetting(
  setting: Pick<BackupStatus, 'target' | 'everyMs' | 'keepMs' | 'isEncrypted'>,
): string {
  const { target, everyMs, keepMs, isEncrypted } = setting;
  const periods = `full backup every ${formatPeriod(everyMs)}, kept for ${formatPeriod(keepMs)}`;
  return `${target} (${periods}${isEncrypted ? ', encrypted' : ''})`;
}

export function describePoint(point: BackupPoint): string {
  return `${timeOf(point)}, versionstamp ${versionstampOf(point)}`;
}

export function backupToJson(backup: BackupStatus | undefined): unknown {
  if (backup === undefined) return null;
  const { target, everyMs, keepMs, isEncrypted, restorable, lastFull, problem, gaps } = backup;
  return {
    target,
    everyMs,
    keepMs,
    encrypted: isEncrypted,
    history: backup.history ?? 1,
    restorable: pointToJson(restorable),
    lastFull: pointToJson(lastFull),
    running: backup.running
      ? { ...backup.running, remainingMs: backup.running.remainingMs ?? null }
      : null,
    error: problem
      ? { message: problem.message, since: timeOf({ timeMs: problem.sinceMs }) }
      : null,
    gaps: gaps.map(({ after, until }) => ({
      after: pointToJson(after),
      until: pointToJson(until),
    })),
  };
}

export function pointToJson(point: BackupPoint | undefined): unknown {
  if (point === undefined || point.index === 0) return null;
  return { time: timeOf(point), versionstamp: versionstampOf(point), index: point.index };
}

/** With milliseconds, so that `restore --at` with this time includes the point. */
function timeOf({ timeMs }: Pick<BackupPoint, 'timeMs'>): string {
  return new Date(timeMs).toISOString();
}

function versionstampOf({ index, stamp = index }: BackupPoint): string {
  return formatVersionstamp(versionstampAt(asLogIndex(stamp)));
}

function formatPeriod(ms: number): string {
  const [name, unitMs] = units.find(([, each]) => ms % each === 0) ?? ['ms', 1];
  return `${ms / unitMs}${name}`;
}
