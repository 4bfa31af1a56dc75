/**
 * The last runs of a schedule (N-12), in one queue record. It needs cluster version 7. After `queuesPrefix`, its key has:
 *
 *     19 name   row [row ...]
 *
 * The rows are in the order of their ends, newest first. Each is a comma-separated list, with "-" for an absent field:
 *
 *     outcome,tick,isManual,count,ended,reason,attempt,started,isRetried,error
 *
 * The error is base64url. Changing a limit below changes the log format (N-6).
 */
import { noRunReasons, runOutcomes, type ScheduleRun } from '../../../api/model/index.ts';
import type { Slot } from '../../../base/brand.ts';
import type { FindRecord } from '../effects.ts';
import { queuesPrefix, queuesPrefixBytes, type KeyText } from '../model/keyspace.ts';
import type { RecordText } from '../model/record.ts';
import type { ReadView } from '../read/reader.ts';
import { firstPageOf } from '../scan/range-scan.ts';
import { decodeNumber, malformed } from './queued-message.ts';

/** Attempts that succeeded or failed. Skipped ticks do not count, or a slow job would lose its history to them. */
const runsMax = 20;
export const runRowsMax = 40;
export const runErrorBytesMax = 200;

const runsType = '\u0013';
const none = '-';
const fieldCount = 10;

export function runsKey(slot: Slot, name: string): KeyText {
  return queuesPrefix(slot) + runsType + Buffer.from(name).toString('latin1');
}

/** `key` must be in the queue key space. */
export function isRunsKey(key: KeyText): boolean {
  return key.charAt(queuesPrefixBytes) === runsType;
}

/** Returns the record with one more run. It decodes only the newest row, because one entry may end 1,000 runs. */
export function withRun(key: KeyText, run: ScheduleRun, find: FindRecord): RecordText {
  const rows = find(key)?.split(' ') ?? [];
  const newest = rows[0] === undefined ? undefined : decodeRow(rows[0]);
  if (newest !== undefined && repeats(run, newest))
    rows[0] = encodeRow({ ...run, count: newest.count + run.count });
  else rows.unshift(encodeRow(run));
  const attempts = rows.flatMap((row, at) => (/^(?:succeeded|failed),/.test(row) ? [at] : []));
  return rows.slice(0, Math.min(runRowsMax, attempts[runsMax] ?? Infinity)).join(' ');
}

function repeats(run: ScheduleRun, newest: ScheduleRun): boolean {
  return (
    run.attempt === undefined &&
    run.outcome === newest.outcome &&
    run.reason === newest.reason &&
    run.isManual === newest.isManual
  );
}

function encodeRow(run: ScheduleRun): string {
  const { outcome, tickMs, isManual, count, endedMs, reason, attempt, startedMs } = run;
  const isRetried = run.isRetried === undefined ? undefined : Number(run.isRetried);
  const error = run.error === undefined ? undefined : encodeFirstLine(run.error);
  const optional = [reason, attempt, startedMs, isRetried, error].map((field) => field ?? none);
  return [outcome, tickMs, Number(isManual), count, endedMs, ...optional].join(',');
}

/** Cuts between characters. */
function encodeFirstLine(error: string): string {
  const bytes = Buffer.alloc(runErrorBytesMax);
  return bytes.toString('base64url', 0, bytes.write(/[^\r\n]+/.exec(error)?.[0] ?? ''));
}

function decodeRow(row: string): ScheduleRun {
  const fields = row.split(',');
  const [name, tick = '', isManual, count = '', ended = '', ...optional] = fields;
  const [why, attempt, started, isRetried, error] = optional.map((field) =>
    field === none ? undefined : field,
  );
  const outcome = runOutcomes.find((each) => each === name);
  const reason = noRunReasons.find((each) => each === why);
  if (fields.length !== fieldCount || outcome === undefined || reason !== why) throw malformed();
  return {
    outcome,
    tickMs: decodeNumber(tick),
    isManual: isManual === '1',
    count: decodeNumber(count),
    endedMs: decodeNumber(ended),
    ...(reason !== undefined && { reason }),
    ...(attempt !== undefined && { attempt: decodeNumber(attempt) }),
    ...(started !== undefined && { startedMs: decodeNumber(started) }),
    ...(isRetried !== undefined && { isRetried: isRetried === '1' }),
    ...(error !== undefined && { error: Buffer.from(error, 'base64url').toString() }),
  };
}

/** Throws `CorruptionError` if the record is malformed. */
export function decodeRuns(record: RecordText): readonly ScheduleRun[] {
  return record.split(' ').map((row) => decodeRow(row));
}

export async function readRuns(
  view: Pick<ReadView, 'scanStored'>,
  slot: Slot,
  name: string,
): Promise<readonly ScheduleRun[]> {
  const start = runsKey(slot, name);
  const scan = view.scanStored({ start, end: `${start}\0` });
  const [found] = await firstPageOf(scan, { countMax: 1, bytesMax: Infinity });
  return found === undefined ? [] : decodeRuns(found.record);
}
