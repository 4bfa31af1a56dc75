/** Converts the runs of a schedule to and from their wire form, and puts them into words. */
import type * as wire from '../protos/gen/queue.ts';
import { noRunReasons, runOutcomes } from './model/index.ts';
import type { NoRunReason, ScheduleRun } from './model/index.ts';

export function encodeRun({ outcome, reason, ...fields }: ScheduleRun): wire.IRun {
  return {
    outcome: runOutcomes.indexOf(outcome),
    reason: reason && noRunReasons.indexOf(reason),
    ...fields,
  };
}

/** An outcome or a reason of a later release is unknown. */
export function decodeRun(run: wire.Run): ScheduleRun {
  const { tickMs, isManual, count, endedMs, attempt, startedMs, error, isRetried } = run;
  const outcome = runOutcomes[run.outcome] ?? 'unknown';
  return {
    outcome,
    tickMs,
    isManual,
    count,
    endedMs,
    ...(attempt > 0 && { attempt }),
    ...(startedMs !== undefined && { startedMs }),
    ...(outcome === 'failed' && { error, isRetried }),
    ...(outcome === 'skipped' && { reason: noRunReasonOf(run.reason) }),
  };
}

export type RunRequested =
  | { readonly ok: true; readonly tickMs: number; readonly isBehind: boolean }
  | { readonly ok: false; readonly reason: NoRunReason };

export function decodeRunRequested(response: wire.RunScheduleResponse): RunRequested {
  const { tickMs, isBehind, reason } = response;
  return tickMs === undefined
    ? { ok: false, reason: noRunReasonOf(reason) }
    : { ok: true, tickMs, isBehind };
}

function noRunReasonOf(number: number): NoRunReason {
  return noRunReasons[number] ?? 'unknown';
}

export const noRunTexts: Readonly<Record<NoRunReason, string>> = {
  unknown: 'for a reason that this release does not know',
  overlap: 'an earlier run is waiting or running',
  heldBack: 'this restored copy holds its jobs back',
  paused: 'this database has the old data of a replacement',
  full: 'the database is at its limit on size',
  notFound: 'there is no such schedule',
};

/** `failed (attempt 2, retried)`, `skipped (3 ticks)` */
export function describeOutcome(run: ScheduleRun): string {
  const { outcome, isManual, count, attempt = 1, isRetried = false } = run;
  const details = [
    isManual && 'manual',
    count > 1 && `${count} ticks`,
    attempt > 1 && `attempt ${attempt}`,
    isRetried && 'retried',
  ].filter((detail) => detail !== false);
  return details.length === 0 ? outcome : `${outcome} (${details.join(', ')})`;
}

/** Returns what a queued run waits for, if that is known to be more than a moment. */
export function describeWait(isBehind: boolean, hasConsumer: boolean | null): string | undefined {
  if (hasConsumer === false) return 'no program listens to its queue';
  return isBehind ? 'an earlier message with its ordering key has not ended' : undefined;
}
