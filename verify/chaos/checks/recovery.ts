/** Checks that every node recovers once the faults are healed, and that none detected corruption. */
import { formatSeconds } from '../../../base/format.ts';
import type { CheckResult } from '../record.ts';
import { summarize } from './format.ts';

/** Time for the nodes to start, and perhaps receive a snapshot, on a busy machine. */
export const recoveryMsMax = 60_000;

type RecoveryFacts = {
  /** Nodes that exited or rebuilt their state because of corruption or lost committed data. */
  readonly damaged: readonly string[];
  /** Descriptions of node exits that indicate a bug. */
  readonly bugs: readonly string[];
  /** The timeout message, if the cluster did not recover. */
  readonly failure: string | undefined;
  /** Measured from the end of the last fault. */
  readonly tookMs: number;
};

export function checkRecovery({ damaged, bugs, failure, tookMs }: RecoveryFacts): CheckResult {
  const name = 'recovery';
  if (damaged.length > 0) {
    const names = [...new Set(damaged)].toSorted().join(', ');
    const text = `${names} found committed data corrupted or missing; see the node logs`;
    return { name, passed: false, text };
  }
  if (bugs.length > 0) return { name, passed: false, text: summarize(bugs) };
  if (failure !== undefined) return { name, passed: false, text: failure };
  return {
    name,
    passed: tookMs <= recoveryMsMax,
    text: `all nodes recovered and caught up within ${formatSeconds(tookMs)} of the last fault (limit ${formatSeconds(recoveryMsMax)})`,
  };
}
