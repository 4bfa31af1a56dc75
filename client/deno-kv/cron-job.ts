/** Runs one job of `cron`: keeps its schedule declared, and consumes the schedule's queue. */
import { Backoff } from '../../base/backoff.ts';
import type { Clock } from '../../base/clock.ts';
import type { ErrorCode } from '../../base/error-codes.ts';
import { KvorumError } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { pauseUntilAborted } from '../../base/waits.ts';
import type { Kv } from '../kv.ts';
import { handlerNameOption, type ListenerOptions } from '../queue-listener.ts';

/** A restore can lose a schedule, and an instance of an older version can have been the last to declare it. */
const redeclareMs = 60_000;
/** The client's calls have no time limit, and a job that waits must say so. */
const declareMsMax = 30_000;
const retryMs = { first: 1000, max: 60_000 };

/** Waiting does not help against these. */
const mistakes: ReadonlySet<string> = new Set<ErrorCode>([
  'DATABASE_NOT_FOUND',
  'INVALID_REQUEST',
  'LIMIT_EXCEEDED',
  'MUTATION_REJECTED',
  'PERMISSION_DENIED',
  'UNAUTHENTICATED',
]);

export type Job = {
  readonly name: string;
  /** The name of its schedule and of its queue. */
  readonly id: string;
  readonly expression: string;
  readonly backoffSchedule: number[];
  readonly signal: AbortSignal;
  readonly handler: () => Promise<void> | void;
};

type JobDeps = {
  /** Returns the client that all jobs share. */
  readonly client: () => Promise<Kv>;
  /** Its timers must keep the process alive. */
  readonly clock: Clock;
};

/**
 * Resolves once the signal has aborted and the last run has ended. Rejects only for a mistake that keeps the job from
 * starting. Later failures are printed and retried, because a rejection would end a program that is serving.
 */
export async function runJob(job: Job, { client, clock }: JobDeps): Promise<void> {
  const { name, id, expression, backoffSchedule, signal, handler } = job;
  let hasStarted = false;

  /** Returns undefined if the signal aborts first. */
  async function persist<T>(what: string, step: (kv: Kv) => Promise<T>): Promise<T | undefined> {
    const backoff = new Backoff(retryMs);
    for (;;) {
      if (signal.aborted) return undefined;
      try {
        return await step(await client());
      } catch (error) {
        if (job.signal.aborted) return undefined;
        const reason = isError(error) ? error.message : String(error);
        if (!hasStarted && isMistake(error)) {
          // The error does not name the job, and a program may ignore rejections.
          print(job, `cannot start: ${reason}`);
          throw error;
        }
        print(job, `cannot ${what}, and tries again in ${backoff.ms / 1000} s: ${reason}`);
        await pauseUntilAborted(clock, backoff.next(), signal);
      }
    }
  }

  const declare = (kv: Kv): Promise<{ readonly nextTick: Date }> =>
    kv.schedule(id, expression, name, {
      topic: id,
      skipIfQueued: true,
      // Only an ordered message has its lease in the log, so that a new leader does not deliver it again.
      orderingKey: 'run',
      backoffSchedule,
      signal,
      timeoutMs: declareMsMax,
    });

  async function keepDeclared(): Promise<void> {
    while (!signal.aborted) {
      await pauseUntilAborted(clock, redeclareMs, signal);
      await persist('confirm its schedule', declare);
    }
  }

  const declared = await persist('start', declare);
  if (declared === undefined) return;
  hasStarted = true;
  print(job, `has its next tick at ${declared.nextTick.toUTCString()} (schedule ${id})`);
  const options: ListenerOptions = {
    topic: id,
    concurrency: 1,
    signal,
    [handlerNameOption]: `cron handler ${name}`,
  };
  await Promise.all([
    keepDeclared(),
    persist('receive its ticks', (kv) => kv.listenQueue(() => handler(), options)),
  ]);
}

function isMistake(error: unknown): boolean {
  return !(error instanceof KvorumError) || mistakes.has(error.code);
}

function print({ name }: Job, text: string): void {
  // oxlint-disable-next-line no-console -- there is no logger in a user's program
  console.error(`kvorum: the cron job ${JSON.stringify(name)} ${text}`);
}
