/** Checks that the faults took effect, because one that did not proves nothing. */
import { mustComplete } from '../faults/catalog.ts';
import type { CheckResult, FaultSpan } from '../record.ts';
import { formatCount } from './format.ts';

/** Fails if one of the selected `kinds` always ended early, or the cluster ever failed to heal by itself. A kind that the run had no time for is only reported. */
export function checkFaults(
  kinds: readonly string[],
  faults: readonly FaultSpan[],
  installs: number,
): CheckResult {
  const tried = kinds.filter((kind) => faults.some((fault) => fault.kind === kind));
  const missed = kinds.filter((kind) => !tried.includes(kind));
  const failed = tried.filter((kind) =>
    faults.every((fault) => fault.kind !== kind || fault.endedEarly === true),
  );
  const early = faults.filter(({ endedEarly }) => endedEarly === true).length;
  const unhealed = faults.find(({ kind, endedEarly }) => mustComplete(kind) && endedEarly === true);
  const text =
    `${formatCount(early)} of ${formatCount(faults.length)} faults ended early, and ${formatCount(installs)} snapshots were installed` +
    (failed.length === 0 ? '' : `; never completed: ${failed.join(', ')}`) +
    (unhealed === undefined ? '' : `; ${unhealed.text}`) +
    (missed.length === 0 ? '' : `; the run was too short for ${missed.join(', ')}`);
  return { name: 'faults', passed: failed.length === 0 && unhealed === undefined, text };
}
