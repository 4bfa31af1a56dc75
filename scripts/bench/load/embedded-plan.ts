import type { WorkloadName } from '../../../cmd/bench/index.ts';

/** What embedded-main.ts measures, in order. */
export type EmbeddedPlan = {
  readonly keys: number;
  readonly durationMs: number;
  readonly cases: readonly {
    readonly label: string;
    readonly workload: WorkloadName;
    readonly concurrency: number;
    /** Of the values that it writes. */
    readonly valueBytes: number;
  }[];
};
