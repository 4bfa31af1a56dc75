/** Sample runs of the comparison. */
import type { Case, Subject } from '../../../scripts/bench/cases.ts';
import type { Run } from '../../../scripts/bench/comparison.ts';

export function makeRun(
  cluster: Subject,
  one: Case,
  stats: { readonly perSecond?: number; readonly p50Us?: number },
): Run {
  const { perSecond = 1000, p50Us = 100 } = stats;
  return {
    cluster,
    ...one,
    operations: perSecond,
    elapsedMs: 1000,
    perSecond,
    latency: { meanUs: p50Us, p50Us, p99Us: p50Us, p999Us: p50Us, maxUs: p50Us },
    errors: {},
    generatorCpuUs: 5,
    serverCpuUs: 50,
    memoryMiB: 100,
  };
}
