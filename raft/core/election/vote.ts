/** Pure rules for granting votes. A promise blocks the grant itself, whatever raised the voter's term (E-11). */
import type { NodeId, Term } from '../../../base/brand.ts';
import type { EntryId } from '../types.ts';

export type Voter = {
  readonly term: Term;
  readonly votedFor: NodeId | undefined;
  readonly last: EntryId;
  /** A vote promise, to a leader or from start-up, is still running (E-10, E-12). */
  readonly isPromised: boolean;
};

/** Compares last terms, then lengths (E-6, Raft §5.4.1). */
export function isUpToDate(candidate: EntryId, own: EntryId): boolean {
  if (candidate.term !== own.term) return candidate.term > own.term;
  return candidate.index >= own.index;
}

/** `term` is the term in which the candidate would campaign (E-2). */
export function grantsPreVote(
  voter: Voter,
  request: { readonly term: Term; readonly last: EntryId },
): boolean {
  return !voter.isPromised && request.term > voter.term && isUpToDate(request.last, voter.last);
}

/** True if the only reason to reject the pre-vote is that the voter's log is more up to date. */
export function outranks(
  voter: Voter,
  request: { readonly term: Term; readonly last: EntryId },
): boolean {
  return !voter.isPromised && request.term > voter.term && !isUpToDate(request.last, voter.last);
}

/**
 * Decides a request in the voter's own term (E-6). The voter need not be a member (E-9). A transfer overrides the
 * promise, because the leader that holds it requested this election.
 */
export function grantsVote(
  voter: Voter,
  request: { readonly candidate: NodeId; readonly last: EntryId; readonly transfer: boolean },
): boolean {
  const isFree = voter.votedFor === undefined || voter.votedFor === request.candidate;
  const mayVote = request.transfer || !voter.isPromised;
  return mayVote && isFree && isUpToDate(request.last, voter.last);
}
