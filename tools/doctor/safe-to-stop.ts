/** Decides whether writes go on if one member stops. */
import { countTolerated, explainMissingLeader, isVoter } from './cluster-view.ts';
import type { ClusterView, MemberView } from './cluster-view.ts';

export type StopVerdict = { readonly isSafe: boolean; readonly reason: string };

/** A recent moment, and the leader's commit index then. */
type Since = { readonly agoMs: number; readonly commitIndex: number };

/**
 * Only voters that respond to the caller count. With `since`, a voter must also have synced a write and been current
 * after that moment, because a fault takes seconds to become an impairment.
 */
export function checkStop(view: ClusterView, name: string, since?: Since): StopVerdict {
  const { leader, members } = view;
  if (leader === undefined) return { isSafe: false, reason: explainMissingLeader(view) };
  if (leader.membership?.isJoint === true) {
    return { isSafe: false, reason: 'the voters are changing' };
  }
  const voters = members.filter(isVoter);
  const others = voters.filter((voter) => voter.name !== name);
  if (others.length === voters.length) return { isSafe: true, reason: 'it does not vote' };
  const faults = others.flatMap((voter) => {
    const fault = findFault(voter, since);
    return fault === undefined ? [] : [`${voter.name}: ${fault}`];
  });
  const remains = (voter: MemberView): boolean =>
    voter.name !== name && findFault(voter, since) === undefined;
  const count = `${others.length - faults.length} of ${voters.length} voters can commit without it`;
  const reason = faults.length === 0 ? count : `${count} (${faults.join('; ')})`;
  return countTolerated(members, remains) >= 0
    ? { isSafe: true, reason }
    : { isSafe: false, reason: `only ${reason}` };
}

function findFault(
  { status, impairment }: MemberView,
  since: Since | undefined,
): string | undefined {
  if (status === undefined) return 'unreachable';
  const { health, appliedIndex, diskRoom, divergence } = status;
  // Releases before 0.3.0 report only these.
  if (divergence.fence !== undefined) return 'diverged';
  if (diskRoom?.isLow === true) return 'disk nearly full';
  const cause = health?.unready?.cause;
  // A node of a detached group votes and commits as usual.
  const fault = impairment ?? (cause === 'detached' ? undefined : cause);
  if (fault !== undefined || since === undefined) return fault;
  if (health === undefined) return appliedIndex < since.commitIndex ? 'catching up' : undefined;
  if (health.disk.syncAgeMs > since.agoMs) return 'no write has been synced';
  return (health.lagMs ?? Infinity) > since.agoMs ? 'catching up' : undefined;
}
