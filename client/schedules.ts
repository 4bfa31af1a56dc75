/** Implements the methods of `Kv` for schedules. The node checks the fields. */
import { QueueCalls } from './core/queue/queue-calls.ts';
import type { Calls } from './internal/calls.ts';
import { cronOf, type KvCronSchedule } from './internal/cron-object.ts';
import { checkOrderingKey, planEnqueue } from './internal/enqueue.ts';
import { checkStrings } from './internal/keys.ts';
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
};

export async function setSchedule(
  calls: Calls,
  given: Pick<KvSchedule, 'name' | 'value'> & { readonly cron: string | KvCronSchedule },
  options: KvScheduleOptions & KvCallOptions,
): Promise<Pick<KvSchedule, 'nextTick'>> {
  const { name, value } = given;
  const cron = cronOf(given.cron);
  const { timeZone = '', topic = '', skipIfQueued, backoffSchedule: intervalsMs } = options;
  checkStrings('name, cron, timeZone and topic', name, cron, timeZone, topic);
  // Other cron libraries spell it so, and the schedule would silently run in UTC.
  if ('timezone' in options || 'tz' in options) throw new TypeError('The option is timeZone');
  const { orderingKey } = options;
  checkOrderingKey(orderingKey);
  const { payload } = planEnqueue(calls.codec, value, options);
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
  return {
    nextTick: new Date(await run(calls, options, (queues) => queues.setSchedule(schedule))),
  };
}

export async function deleteSchedule(
  calls: Calls,
  name: string,
  options: KvCallOptions,
): Promise<boolean> {
  checkStrings('names', name);
  return await run(calls, options, (queues) => queues.deleteSchedule(name));
}

export async function listSchedules(calls: Calls, options: KvCallOptions): Promise<KvSchedule[]> {
  const all = await run(calls, options, (queues) => queues.schedules(), false);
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
  }));
}

/** Returns the `tick` of a message, to be spread into it. */
export function tickOf(tickMs: number | undefined): { readonly tick?: Date } {
  return tickMs === undefined ? {} : { tick: new Date(tickMs) };
}

function run<T>(
  calls: Calls,
  options: KvCallOptions,
  work: (queues: QueueCalls) => Promise<T>,
  isWrite = true,
): Promise<T> {
  return calls.withClient(options, (client) => work(new QueueCalls(client)), isWrite);
}
