/** The load generator behind `kvorum bench`. The benchmark scripts reuse it to measure other databases. */
export { kvorumDialect } from './kvorum-dialect.ts';
export { callOnce, runLoad, type LoadTarget } from './load-run.ts';
export { measure, Tally, type LoadResult, type MeasuredTime } from './tally.ts';
export {
  encodeBenchKey,
  listEntries,
  makeValues,
  mixedGetRatio,
  startFill,
  startWorkload,
  Template,
  workloadNames,
  type Dialect,
  type LoadShape,
  type NextOperation,
  type Operation,
  type WorkloadName,
} from './workload.ts';
