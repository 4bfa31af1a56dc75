/** The workload of one database, its calls, and the times at which the faults left that database no quorum. */
import { defaultDatabaseName } from '../../storage/index.ts';
import { CallLog } from './call-log.ts';
import { LiveReport } from './live-report.ts';
import type { Interval } from './outages.ts';
import type { CheckResult, PackedHistory } from './record.ts';
import type { Stall } from './stalls.ts';
import { Loops } from './workload/pacing.ts';
import { startWorkload } from './workload/workload.ts';
import type { Workload, WorkloadOptions } from './workload/workload.ts';

const quorumPollMs = 50;
const flushMs = 250;

type Options = Omit<WorkloadOptions, 'onCall'> & {
  readonly name: string;
  readonly report: (line: string) => void;
  readonly stalls: readonly Stall[];
};

export class DatabaseLoad extends Loops {
  readonly name: string;
  readonly calls = new CallLog();
  /** Complete once `stop` has resolved. */
  readonly noQuorum: Interval[] = [];
  readonly #options: Options;
  readonly #live: LiveReport;
  readonly #reporting = new Loops();
  #workload: Workload | undefined;
  #lostQuorumAt: number | undefined;

  constructor(options: Options) {
    super();
    this.name = options.name;
    this.#options = options;
    this.#live = new LiveReport((line) => options.report(this.#labelled(line)), options.stalls);
  }

  /** Complete after `check`. */
  get histories(): readonly PackedHistory[] {
    const prefix = this.name === defaultDatabaseName ? '' : `${this.name}-`;
    return (this.#workload?.histories ?? []).map(({ space, history }) => ({
      space: prefix + space,
      history,
    }));
  }

  async start(): Promise<void> {
    const { now, hasQuorum } = this.#options;
    const workload = await startWorkload({
      ...this.#options,
      onCall: (call) => {
        this.calls.add(call);
        this.#live.onCall(call);
      },
    });
    this.#workload = workload;
    this.repeat(() => this.#onQuorum(hasQuorum()), quorumPollMs);
    this.#reporting.repeat(() => this.#live.flush(now(), workload.violations()), flushMs);
  }

  override async stop(): Promise<void> {
    // The last calls may take seconds to end, which is no outage.
    await Promise.all([this.#reporting.stop(), this.#workload?.stop()]);
    await super.stop();
    this.#onQuorum(true);
  }

  /** See `Workload.check`. */
  async check(): Promise<readonly CheckResult[]> {
    return ((await this.#workload?.check()) ?? []).map((result) => this.label(result));
  }

  /** Adds the name of any database but the default to the name of a check. */
  label(result: CheckResult): CheckResult {
    return { ...result, name: this.#labelled(result.name) };
  }

  #labelled(text: string): string {
    return this.name === defaultDatabaseName ? text : `${text} (${this.name})`;
  }

  #onQuorum(hasQuorum: boolean): void {
    const now = this.#options.now();
    if (!hasQuorum) {
      this.#lostQuorumAt ??= now;
      this.#live.onNoQuorum(now);
    } else if (this.#lostQuorumAt !== undefined) {
      this.noQuorum.push({ from: this.#lostQuorumAt, to: now });
      this.#lostQuorumAt = undefined;
    }
  }
}
