/** Decides whether writes go on if one member stops. */
import { countTolerated, explainMissingLeader, isVoter } from './cluster-view.ts';
import type { ClusterView, MemberView } from './cluster-view.ts';

export type StopVerdict = { readonly isSafe: boolean; readonly reason: string };

/**
 * Only voters that respond to the caller count. With `agoMs`, a voter must also have synced a write and been current
 * within that time, because a fault takes seconds to become an impairment.
 */
export function checkStop(view: ClusterView, name: string, agoMs?: number): StopVerdict {
  const { leader, members } = view;
  if (leader === undefined) return { isSafe: false, reason: explainMissingLeader(view) };
  if (leader.membership?.isJoint === true) {
    return { isSafe: false, reason: 'the voters are changing' };
  }
  const voters = members.filter(isVoter);
  const others = voters.filter((voter) => voter.name !== name);
  if (others.length === voters.length) return { isSafe: true, reason: 'it does not vote' };
  const faults = others.flatMap((voter) => {
    const fault = findFault(voter, agoMs);
    return fault === undefined ? [] : [`${voter.name}: ${fault}`];
  });
  const remains = (voter: MemberView): boolean =>
    voter.name !== name && findFault(voter, agoMs) === undefined;
  const count = `${others.length - faults.length} of ${voters.length} voters can commit without it`;
  const reason = faults.length === 0 ? count : `${count} (${faults.join('; ')})`;
  return countTolerated(members, remains) >= 0
    ? { isSafe: true, reason }
    : { isSafe: false, reason: `only ${reason}` };
}

function findFault(
  { status, impairment }: MemberView,
  agoMs: number | undefined,
): string | undefined {
  if (status === undefined) return 'unreachable';
  const { health, diskRoom, divergence } = status;
  if (health === undefined) return 'too old to report its health';
  if (divergence.fence !== undefined) return 'diverged';
  if (diskRoom?.isLow === true) return 'disk nearly full';
  const cause = health.unready?.cause;
  // A node of a detached group votes and commits as usual.
  const fault = impairment ?? (cause === 'detached' ? undefined : cause);
  if (fault !== undefined || agoMs === undefined) return fault;
  if (health.disk.syncAgeMs > agoMs) return 'no write has been synced';
  return (health.lagMs ?? Infinity) > agoMs ? 'catching up' : undefined;
}
