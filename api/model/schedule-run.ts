/** The runs of a schedule (N-12). A name's position is its number in the enum of queue.proto, which defines the names. */
export const runOutcomes = ['unknown', 'succeeded', 'failed', 'cancelled', 'skipped'] as const;

export const noRunReasons = [
  'unknown',
  'overlap',
  'heldBack',
  'paused',
  'full',
  'notFound',
] as const;

/** How a run of a schedule ended. */
export type RunOutcome = (typeof runOutcomes)[number];

/**
 * Why a schedule enqueued no message:
 * - `overlap`: the schedule has `skipIfQueued`, and an earlier run waits or has not ended.
 * - `heldBack`: the database is a restored copy that has not been released.
 * - `paused`: the database has the old data of a replaced one.
 * - `full`: the database is at its limit on size.
 * - `notFound`: there is no such schedule.
 */
export type NoRunReason = (typeof noRunReasons)[number];

/** `Run` of queue.proto explains the fields. */
export type ScheduleRun = {
  readonly outcome: RunOutcome;
  readonly tickMs: number;
  readonly isManual: boolean;
  readonly count: number;
  readonly endedMs: number;
  readonly attempt?: number | undefined;
  readonly startedMs?: number | undefined;
  readonly error?: string | undefined;
  readonly isRetried?: boolean | undefined;
  readonly reason?: NoRunReason | undefined;
};
