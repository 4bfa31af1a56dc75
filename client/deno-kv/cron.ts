/** Implements `Deno.cron` with schedules, so that a job runs once across all instances of a program. */
import { isTopic } from '../../api/model/index.ts';
import type { Clock } from '../../base/clock.ts';
import { SystemClock } from '../../base/system.ts';
import type { ReadVariable } from '../internal/environment.ts';
import { badArgument } from '../internal/keys.ts';
import type { Kv } from '../kv.ts';
import { expressionOf } from './cron-expression.ts';
import { runJob, type Job } from './cron-job.ts';

/** As on Deno Deploy. */
const nameLengthMax = 256;
/** With the hash, these fit the 100 bytes of a schedule's name. */
const prefixLengthMax = 32;
const slugLengthMax = 40;
/** Deno's limits. */
const jobsMax = 100;
const intervalsMax = 5;
const intervalMsMax = 3_600_000;

/** The values of one unit of a schedule: a number, a list in `exact`, or a range. */
type CronScheduleExpression =
  | number
  | { exact: number | number[] }
  | { start?: number; end?: number; every?: number };

/** A schedule as an object, such as `{ hour: 6, minute: 30 }`, in UTC. */
export interface CronSchedule {
  /** From 0 to 59. */
  minute?: CronScheduleExpression;
  /** From 0 to 23. */
  hour?: CronScheduleExpression;
  /** From 1 to 31. */
  dayOfMonth?: CronScheduleExpression;
  /** From 1 to 12. */
  month?: CronScheduleExpression;
  /** From 1 for Sunday to 7. */
  dayOfWeek?: CronScheduleExpression;
}

/** The type of `Deno.cron`. */
export interface Cron {
  /** Runs `handler` at each tick of `schedule`, in one instance of the program. A failed run is not retried. */
  (
    name: string,
    schedule: string | CronSchedule,
    handler: () => Promise<void> | void,
  ): Promise<void>;
  /** `backoffSchedule` has the milliseconds before each retry. `signal` stops the job in this instance. */
  (
    name: string,
    schedule: string | CronSchedule,
    options: { backoffSchedule?: number[]; signal?: AbortSignal },
    handler: () => Promise<void> | void,
  ): Promise<void>;
}

type CronDeps = {
  /** Opens a new client. The jobs share one, which is closed when the last of them ends. */
  readonly open: () => Promise<Kv>;
  readonly env: ReadVariable;
  readonly clock?: Clock;
};

export type Handler = Job['handler'];
export type Options = { readonly backoffSchedule?: number[]; readonly signal?: AbortSignal | null };

export function cronWith({ open, env, clock = new SystemClock() }: CronDeps): Cron {
  const names = new Set<string>();
  let opening: Promise<Kv> | undefined;
  let jobCount = 0;

  const client = (): Promise<Kv> =>
    (opening ??= open().catch((error: unknown) => {
      opening = undefined;
      throw error;
    }));

  async function run(job: Job, given: AbortSignal | undefined, stop: () => void): Promise<void> {
    const end = (): void => {
      // After an abort, the name may belong to another job.
      if (!job.signal.aborted) names.delete(job.name);
      given?.removeEventListener('abort', end);
      stop();
    };
    given?.addEventListener('abort', end);
    names.add(job.name);
    jobCount += 1;
    try {
      await runJob(job, { client, clock });
    } finally {
      end();
      jobCount -= 1;
      if (jobCount === 0) {
        const last = opening;
        opening = undefined;
        await (await last)?.[Symbol.asyncDispose]();
      }
    }
  }

  // Not an async function: Deno throws for its arguments.
  return function cron(
    name: string | undefined,
    schedule: string | CronSchedule | undefined,
    third?: Options | Handler | null,
    fourth?: Handler,
  ): Promise<void> {
    if (name === undefined)
      throw new TypeError(
        `Cannot create cron job, a unique name is required: received 'undefined'`,
      );
    if (schedule === undefined)
      throw new TypeError(`Cannot create cron job, a schedule is required: received 'undefined'`);
    const { handler, options } = handlerAndOptions(third, fourth);
    checkName(name);
    if (names.has(name)) throw new TypeError('Cron with this name already exists');
    if (names.size >= jobsMax) throw new TypeError('Too many crons');
    const stop = new AbortController();
    const job = {
      name,
      id: idOf(name, env),
      expression: expressionOf(schedule),
      backoffSchedule: backoffOf(options.backoffSchedule ?? []),
      signal: stop.signal,
      handler,
    };
    const given = options.signal ?? undefined;
    if (given !== undefined && typeof given.addEventListener !== 'function')
      throw badArgument('signal must be an AbortSignal', given);
    return given?.aborted === true ? Promise.resolve() : run(job, given, () => stop.abort());
  };
}

export function handlerAndOptions(
  third: Options | Handler | null | undefined,
  fourth: Handler | undefined,
): { readonly handler: Handler; readonly options: Options } {
  if (typeof third !== 'function') {
    if (typeof fourth === 'function') return { handler: fourth, options: third ?? {} };
    throw new TypeError('Cannot create cron job: a handler is required');
  }
  if (fourth === undefined) return { handler: third, options: {} };
  throw new TypeError(
    'Cannot create cron job, a single handler is required: two handlers were specified',
  );
}

function checkName(name: unknown): void {
  if (typeof name !== 'string') throw badArgument('Cron name must be a string', name);
  if (name.length <= nameLengthMax) return;
  throw new TypeError(
    `Cron name cannot exceed ${nameLengthMax} characters: current length ${name.length}`,
  );
}

/** Deno takes a negative interval and NaN as 0. */
function backoffOf(given: unknown): number[] {
  const isValid =
    Array.isArray(given) &&
    given.length <= intervalsMax &&
    given.every((ms) => typeof ms === 'number' && !(ms > intervalMsMax));
  if (!isValid) throw new TypeError('Invalid backoff schedule');
  return given.map((ms: number) => Math.max(0, Math.trunc(ms) || 0));
}

/** Returns a name that suits a schedule and a queue. It must never change: two releases would each run the job. */
function idOf(name: string, env: ReadVariable): string {
  const prefix = env('KVORUM_CRON_PREFIX') ?? '';
  if (prefix.length > prefixLengthMax || !isTopic(prefix)) {
    const rule = `at most ${prefixLengthMax} ASCII letters, digits and "._:/-"`;
    throw badArgument(`KVORUM_CRON_PREFIX must be ${rule}`, prefix);
  }
  const slug = name.replaceAll(/\W+/g, '-').slice(0, slugLengthMax);
  return ['cron', ...(prefix === '' ? [] : [prefix]), `${slug}.${hashOf(name)}`].join('/');
}

/** FNV-1a with 64 bits, over UTF-16 code units. */
function hashOf(text: string): string {
  let hash = 0xcb_f2_9c_e4_84_22_23_25n;
  for (let at = 0; at < text.length; at += 1)
    hash = BigInt.asUintN(64, (hash ^ BigInt(text.charCodeAt(at))) * 0x1_00_00_00_01_b3n);
  return hash.toString(16).padStart(16, '0');
}
