/**
 * Adds this node's counts of reads to the replicated totals. A report whose outcome is unknown is dropped, so a total
 * is never too high.
 */
import { asMonotonicMs, type DatabaseNumber } from '../../base/brand.ts';
import type { Clock, Timer } from '../../base/clock.ts';
import { KvorumError } from '../../base/errors.ts';
import type { Gateway, KvReads } from '../ports/gateway.ts';

export const readReportMs = 10_000;
/** The databases of one log entry. */
const reportedMax = 1000;
const outcomeMsMax = 5000;
/** The longest that the last report delays a stop. */
const stopMsMax = 500;

type ReadReporterDeps = {
  readonly clock: Clock;
  readonly gateway: Pick<Gateway, 'write' | 'leaderAddress'> & {
    readonly state: Pick<KvReads, 'isLive'>;
    readonly reads: { readonly unreported: Map<number, number> };
  };
  readonly onFatal: (error: unknown) => void;
};

export class ReadReporter {
  readonly #deps: ReadReporterDeps;
  #timer: Timer | undefined;

  /** Reports nothing if `intervalMs` is 0. */
  constructor(intervalMs: number, deps: ReadReporterDeps) {
    this.#deps = deps;
    const reportLater = (): void => {
      this.#timer = deps.clock.after(intervalMs, () => {
        reportLater();
        void this.#report(outcomeMsMax);
      });
    };
    if (intervalMs > 0) reportLater();
  }

  /** Sends a last report. Never rejects. */
  async stop(): Promise<void> {
    if (this.#timer === undefined) return;
    this.#timer.cancel();
    this.#timer = undefined;
    await this.#report(stopMsMax);
  }

  async #report(waitMs: number): Promise<void> {
    const { gateway, onFatal } = this.#deps;
    const { reads } = gateway;
    if (gateway.leaderAddress === undefined) return;
    const counts = Array.from(reads.unreported, ([database, count]) => ({ database, count }));
    reads.unreported.clear();
    const reports: Promise<void>[] = [];
    while (counts.length > 0) reports.push(this.#send(counts.splice(0, reportedMax), waitMs));
    await Promise.all(reports).catch(onFatal);
  }

  async #send(
    reads: readonly { readonly database: DatabaseNumber; readonly count: number }[],
    waitMs: number,
  ): Promise<void> {
    const { clock, gateway } = this.#deps;
    const deadline = asMonotonicMs(clock.monotonic() + waitMs);
    try {
      await gateway.write({ kind: 'addReads', reads }, { deadline, user: undefined });
    } catch (error) {
      if (!(error instanceof KvorumError)) throw error;
      if (error.outcome !== 'not-applied') return;
      const { unreported } = gateway.reads;
      for (const { database, count } of reads) {
        if (gateway.state.isLive(database))
          unreported.set(database, (unreported.get(database) ?? 0) + count);
      }
    }
  }
}
