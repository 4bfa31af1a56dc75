/**
 * Each route takes the query parameter `db`. The topic of Deno's unnamed queue is empty.
 *
 *   GET    /api/queues?after&search          -> Queues
 *   GET    /api/queues/messages?topic=       -> Messages
 *   POST   /api/queues/messages              SendRequest
 *   POST   /api/queues/delete                Deletion -> Changed
 *   POST   /api/queues/dead-letters          DeadLetterChange -> Changed
 *   GET    /api/schedules                    -> Schedule[]
 *   POST   /api/schedules                    ScheduleRequest, with `replaces` if the name may be taken
 *   POST   /api/schedules/run                { name } -> RunResult
 *   POST   /api/schedules/delete             { name }
 */
import type { MessageState } from '../../../../api/index.ts';
import type { ScheduleRun } from '../../../../api/model/index.ts';
import type { ValueNode } from '../data/types.ts';

export type Queues = { readonly queues: readonly Queue[]; readonly hasMore: boolean };

export type Queue = {
  readonly topic: string;
  readonly messages: number;
  /** Includes those that are running. */
  readonly due: number;
  readonly delayed: number;
  /** False if the count ended early, so that some of `delayed` may be due. */
  readonly isExact: boolean;
  readonly held: number;
  readonly deadLetters: number;
  readonly firstDueMs: number | null;
  /** Null if that is unknown. */
  readonly hasConsumer: boolean | null;
};

/** The first of each kind. */
export type Messages = {
  readonly waiting: readonly Message[];
  readonly deadLetters: readonly DeadLetter[];
  readonly hasConsumer: Queue['hasConsumer'];
};

export type Message = {
  readonly id: string;
  readonly attempt: number;
  readonly dueMs: number;
  readonly state: MessageState;
  readonly orderingKey: string | undefined;
  readonly tickMs: number | undefined;
  readonly value: ValueNode;
};

export type DeadLetter = {
  readonly number: number;
  readonly id: string;
  readonly attempts: number;
  readonly diedMs: number;
  readonly orderingKey: string | undefined;
  readonly tickMs: number | undefined;
  readonly error: string;
  readonly value: ValueNode;
};

/** `text` is tagged JSON. */
export type SendRequest = {
  readonly topic: string;
  readonly text: string;
  readonly delayMs: number;
  readonly orderingKey?: string;
};

export type DeadLetterChange = {
  readonly change: 'retry' | 'purge';
  readonly topic: string;
  readonly numbers: readonly number[];
  readonly ids: readonly string[];
};

/** Cancels one message, or purges the queue. */
export type Deletion = { readonly topic: string } & (
  | { readonly id: string }
  | { readonly all: true }
);

export type Changed = { readonly count: number };

type ScheduleTexts = Readonly<Record<'name' | 'cron' | 'timeZone' | 'topic', string>>;

export type Schedule = ScheduleTexts & {
  readonly nextTickMs: number;
  readonly value: ValueNode;
  /** Newest first. Null if the cluster's version keeps none. */
  readonly runs: readonly Run[] | null;
};

/** `label` is the outcome with its details. `note` is the error, or why the ticks were skipped. */
export type Run = Pick<ScheduleRun, 'outcome' | 'tickMs' | 'startedMs' | 'endedMs'> & {
  readonly label: string;
  readonly note: string;
};

/** `cause` says why the run was not queued, or what a queued run waits for. */
export type RunResult = { readonly isQueued: boolean; readonly cause?: string | undefined };

export type ScheduleRequest = ScheduleTexts & {
  readonly text: string;
  readonly skipIfQueued: boolean;
};
