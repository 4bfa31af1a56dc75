/** `Deno.cron` under a preload: a job runs once across all instances if the program has a cluster, and is Deno's own if not. */
import { cronWith, handlerAndOptions } from '../deno-kv/cron.ts';
import type { Cron, CronSchedule, Handler, Options } from '../deno-kv/cron.ts';
import type { ReadVariable } from '../internal/environment.ts';
import type { Kv } from '../kv.ts';
import { OtherServerError } from '../open-kv.ts';
import { addAdvice } from './advice.ts';

const advice = 'for a job in every instance, set KVORUM_CRON_ONCE=false';

type PreloadedCron = {
  readonly cron: Cron;
  /** Moves the jobs to the cluster that `open` opens, unless they have one. */
  readonly useCluster: (open: () => Promise<Kv>) => void;
};

/** `own` is undefined without `--unstable-cron`. */
export function preloadedCron(own: Cron | undefined, env: ReadVariable): PreloadedCron {
  let shared: Cron | undefined;
  /** Aborts when the jobs must move. A program may declare its jobs before it opens its database. */
  let stay = new AbortController();

  function move(next: Cron | undefined): void {
    const before = stay;
    shared = next;
    stay = new AbortController();
    before.abort();
  }

  function useCluster(open: () => Promise<Kv>): void {
    const openOrLeave = (): Promise<Kv> =>
      open().catch((error: unknown) => {
        // Only a response proves that there is no cluster. In an outage, the jobs wait.
        if (error instanceof OtherServerError && own) move(undefined);
        throw error;
      });
    if (shared === undefined) move(cronWith({ open: openOrLeave, env }));
  }

  // Not an async function: Deno throws for its arguments.
  function cron(
    name: string,
    schedule: string | CronSchedule,
    third?: Options | Handler,
    fourth?: Handler,
  ): Promise<void> {
    const { handler, options } = handlerAndOptions(third, fourth);
    const given = options.signal ?? undefined;
    const moved = stay.signal;
    const signal = given ? AbortSignal.any([given, moved]) : moved;
    const job = [name, schedule, { ...options, signal }, handler] as const;
    const running =
      shared?.(...job).catch((error: unknown) => addAdvice(error, advice)) ?? own?.(...job);
    return Promise.resolve(running).then(() =>
      moved.aborted && given?.aborted !== true ? cron(name, schedule, options, handler) : undefined,
    );
  }

  return { cron, useCluster };
}
