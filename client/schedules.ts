/** Implements the methods of `Kv` for schedules. The node checks the fields. */
import type { NoRunReason, RunOutcome, ScheduleRun } from '../api/model/index.ts';
import { decodeRun } from '../api/schedule-runs.ts';
import type { Calls } from './internal/calls.ts';
import { cronOf, type KvCronSchedule } from './internal/cron-object.ts';
import { checkOrderingKey } from './internal/enqueue.ts';
import { checkStrings } from './internal/keys.ts';
import { withQueueCalls } from './with-queue-calls.ts';
import type { KvCallOptions } from './types.ts';

/** The options of `schedule`. */
export type KvScheduleOptions = {
  /** The time zone of the cron expression, as an IANA name such as `Europe/Berlin`. Default: `UTC`. */
  readonly timeZone?: string | undefined;
  /** The queue that gets the messages. Default: the unnamed one. */
  readonly topic?: string | undefined;
  /** Milliseconds before each retry of a message, as in `enqueue`. */
  readonly backoffSchedule?: number[] | undefined;
  /** Skips a tick while an earlier message of the schedule is waiting or being handled. */
  readonly skipIfQueued?: boolean | undefined;
  /** The ordering key of each message, as in `enqueue`. Two ticks then never run at once, even through a change of leader. */
  readonly orderingKey?: string | undefined;
};

/** A schedule as `schedules` lists it, with the value of each of its options. */
export type KvSchedule = {
  [Name in Exclude<keyof KvScheduleOptions, 'orderingKey'>]-?: NonNullable<KvScheduleOptions[Name]>;
} & {
  /** The ordering key of its messages, if they have one. */
  readonly orderingKey?: string;
  /** The schedule's name. */
  readonly name: string;
  /** The cron expression. */
  readonly cron: string;
  /** The value that each tick enqueues. */
  readonly value: unknown;
  /** When the next message will be enqueued. */
  readonly nextTick: Date;
  /** The last 20 runs that have ended, and the skipped ticks among them, newest first. Empty below cluster version 7. */
  readonly runs: KvScheduleRun[];
};

/** An attempt at a schedule's message that has ended, or consecutive ticks that were skipped or cancelled. */
export type KvScheduleRun = {
  /** `succeeded`, `failed`, `cancelled` or `skipped`. */
  readonly outcome: RunOutcome;
  /** The `tick` of the message. Of several ticks, the last. */
  readonly tick: Date;
  /** True if `runSchedule` enqueued the message. */
  readonly isManual: boolean;
  /** How many ticks were skipped or cancelled. 1 for an attempt. */
  readonly count: number;
  /** The number of the attempt, starting at 1. */
  readonly attempt?: number | undefined;
  /** When a consumer was given the message, if that is known. */
  readonly started?: Date;
  /** The milliseconds from `started` until the cluster stored the outcome. */
  readonly durationMs?: number;
  /** The first line of a failure's error. */
  readonly error?: string | undefined;
  /** True if the failed attempt was not the message's last. */
  readonly isRetried?: boolean | undefined;
  /** Why the ticks were skipped. */
  readonly reason?: NoRunReason | undefined;
};

/** The result of `runSchedule`. */
export type KvRunResult =
  | {
      /** The message is in the queue. */
      readonly ok: true;
      /** The `tick` of the message, which is the time of the call. */
      readonly tick: Date;
      /** True if the message waits for an earlier one with its ordering key. */
      readonly isBehind: boolean;
    }
  | {
      /** Nothing was enqueued. */
      readonly ok: false;
      /** `overlap`, `heldBack`, `paused`, `full` or `notFound`. */
      readonly reason: NoRunReason;
    };

export async function setSchedule(
  calls: Calls,
  given: {
    readonly name: string;
    readonly cron: string | KvCronSchedule;
    readonly payload: Uint8Array;
  },
  options: KvScheduleOptions & KvCallOptions,
): Promise<Pick<KvSchedule, 'nextTick'>> {
  const { name, payload } = given;
  const cron = cronOf(given.cron);
  const { timeZone = '', topic = '', skipIfQueued, backoffSchedule: intervalsMs } = options;
  checkStrings('name, cron, timeZone and topic', name, cron, timeZone, topic);
  // Other cron libraries spell it so, and the schedule would silently run in UTC.
  if ('timezone' in options || 'tz' in options) throw new TypeError('The option is timeZone');
  const { orderingKey } = options;
  checkOrderingKey(orderingKey);
  const backoffSchedule = intervalsMs && { intervalsMs };
  const schedule = {
    name,
    cron,
    timeZone,
    topic,
    skipIfQueued,
    orderingKey,
    payload,
    backoffSchedule,
  };
  const tickMs = await withQueueCalls(calls, options, (all) => all.setSchedule(schedule), true);
  return { nextTick: new Date(tickMs) };
}

export async function deleteSchedule(
  calls: Calls,
  name: string,
  options: KvCallOptions,
): Promise<boolean> {
  checkStrings('names', name);
  return await withQueueCalls(calls, options, (queues) => queues.deleteSchedule(name), true);
}

export async function runSchedule(
  calls: Calls,
  name: string,
  options: KvCallOptions,
): Promise<KvRunResult> {
  checkStrings('names', name);
  const result = await withQueueCalls(calls, options, (queues) => queues.runSchedule(name), true);
  return result.ok
    ? { ok: true, tick: new Date(result.tickMs), isBehind: result.isBehind }
    : result;
}

export async function listSchedules(calls: Calls, options: KvCallOptions): Promise<KvSchedule[]> {
  const all = await withQueueCalls(calls, options, (queues) =>
    queues.schedules({ withRuns: true }),
  );
  return all.map((each) => ({
    name: each.name,
    cron: each.cron,
    value: calls.codec.deserialize(each.payload),
    timeZone: each.timeZone,
    topic: each.topic,
    backoffSchedule: [...(each.backoffSchedule?.intervalsMs ?? [])],
    skipIfQueued: each.skipIfQueued,
    ...(each.orderingKey !== '' && { orderingKey: each.orderingKey }),
    nextTick: new Date(each.nextTickMs),
    runs: each.lastRuns?.runs.map((run) => runOf(decodeRun(run))) ?? [],
  }));
}

function runOf({ tickMs, startedMs, endedMs, ...run }: ScheduleRun): KvScheduleRun {
  const times = startedMs !== undefined && {
    started: new Date(startedMs),
    durationMs: endedMs - startedMs,
  };
  return { tick: new Date(tickMs), ...times, ...run };
}
