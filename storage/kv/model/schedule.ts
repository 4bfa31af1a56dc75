/** Schedules, which enqueue a message for each tick of a cron expression (N-8), and their commands. */
import type { DatabaseNumber, Term } from '../../../base/brand.ts';
import type { Origin } from './origin.ts';

export type Timing = { readonly cron: string; readonly timeZone: string };

export type Schedule = Timing & {
  readonly name: string;
  readonly payload: Uint8Array;
  readonly topic: string;
  readonly backoffMs: readonly number[];
  readonly skipIfQueued: boolean;
  readonly orderingKey?: string | undefined;
};

export type ScheduleCommand = { readonly database: DatabaseNumber; readonly origin?: Origin } & (
  | ({ readonly kind: 'setSchedule' } & Schedule)
  | { readonly kind: 'deleteSchedule'; readonly name: string }
  | { readonly kind: 'runSchedule'; readonly name: string }
);

/** protos/storage.proto explains the fields. */
export type EnqueueTicksCommand = Timing & {
  readonly kind: 'enqueueTicks';
  readonly term: Term;
  readonly timer: Uint8Array;
  readonly ticksMs: readonly number[];
  readonly nextMs: number;
  /** Never forwarded. */
  readonly origin?: never;
};

export type ScheduleResult =
  | { readonly kind: 'scheduleChanged'; readonly existed: boolean; readonly fromMs: number }
  | {
      readonly kind: 'runRequested';
      /** Undefined if no message was enqueued. */
      readonly tickMs: number | undefined;
      readonly isBehind: boolean;
      /** A position in `noRunReasons`. */
      readonly reason: number;
    };
