import type { Injection } from './faults/schedule.ts';
import type { RunChoice } from './options.ts';
import type { RunStats } from './stats.ts';
import type { Finding } from './world/findings.ts';

export type RunResult = {
  readonly options: RunChoice;
  readonly finding: Finding | undefined;
  readonly injections: readonly Injection[];
  readonly stats: RunStats;
  /** What only a run with groups counts, by name. */
  readonly counts?: Readonly<Record<string, number>>;
  /** The last events, for a report. */
  readonly lastLines: readonly string[];
};
