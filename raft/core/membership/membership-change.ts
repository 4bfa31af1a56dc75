/**
 * Validates a requested membership change and computes the entry to append. Pure. Any change of voters, even of one,
 * goes through joint consensus (M-3):
 *
 *   voters old  ->  voters new, votersOld old (joint)  ->  voters new
 *
 * `Reconfiguration` decides whether the leader may start a change.
 */
import type { NodeId } from '../../../base/brand.ts';
import { assertNever } from '../../../base/invariant.ts';
import {
  changePlacement,
  findPlacementProblems,
  isSameLocation,
  isSamePlacement,
  locationOf,
  withLocation,
} from './placement.ts';
import { removedMax, type Location, type Member, type Membership } from '../types.ts';
import type { Placement } from '../../../base/region.ts';

export type MembershipChange =
  /** Each id must never have been used (M-11). */
  | { readonly kind: 'addLearners'; readonly learners: ReadonlyMap<NodeId, Member> }
  | { readonly kind: 'remove'; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'promote'; readonly nodes: readonly NodeId[] }
  /** The voters become permanent learners; they keep voting until the joint membership ends (M-9). */
  | { readonly kind: 'demote'; readonly nodes: readonly NodeId[] }
  /** Promotes a learner and removes a voter in one change. */
  | { readonly kind: 'replace'; readonly dead: NodeId; readonly replacement: NodeId }
  /** Like `replace`, but the dead member stays, as a permanent learner. */
  | { readonly kind: 'swap'; readonly dead: NodeId; readonly replacement: NodeId }
  /** Removes a member and adds a learner in one change. The learner may have its name and addresses. */
  | {
      readonly kind: 'succeed';
      readonly old: NodeId;
      readonly node: NodeId;
      readonly member: Member;
    }
  | {
      readonly kind: 'updateAddresses';
      readonly node: NodeId;
      readonly peerAddress: string;
      readonly grpcAddress: string;
    }
  | { readonly kind: 'setLocations'; readonly locations: ReadonlyMap<NodeId, Location> }
  /** An absent list stays as it is. */
  | ({ readonly kind: 'setPlacement' } & Partial<Placement>);

export type MembershipPlan =
  | { readonly kind: 'next'; readonly membership: Membership }
  | { readonly kind: 'unchanged' }
  /** `problem` is a sentence for the operator. */
  | { readonly kind: 'invalid'; readonly problem: string };

/** More voters would only make each commit wait for more disks. */
export const votersMax = 7;
/** Bounded because the leader replicates to every member, and any client of the peer port may ask to join. */
const membersMax = 32;
/** Counted apart, so that replicas never take the place of a voter's replacement. */
const replicasMax = 32;

/** Returns the membership to append after `current`, which must not be joint. */
export function planChange(current: Membership, change: MembershipChange): MembershipPlan {
  const problem = findProblem(current, change);
  if (problem !== undefined) return { kind: 'invalid', problem };
  const target = withPlacement(apply(current, change), placementAfter(current, change));
  const broken =
    checkResult(target) ?? checkMemberLimit(current, target) ?? findPlacementProblems(target)[0];
  if (broken !== undefined) return { kind: 'invalid', problem: broken };
  if (isSame(current, target)) return { kind: 'unchanged' };
  if (isSameList(current.voters, target.voters)) {
    return { kind: 'next', membership: withRemoved(target, current) };
  }
  const votersOld = current.voters;
  const joint = withMembers({ ...target, votersOld }, withNameFreed(current, change));
  return { kind: 'next', membership: withRemoved(joint, current) };
}

/** A joint membership lists a voter beside its successor, and names must be unique. */
function withNameFreed({ members }: Membership, change: MembershipChange): Membership['members'] {
  if (change.kind !== 'succeed') return members;
  const old = members.get(change.old);
  if (old?.name !== change.member.name) return members;
  return new Map(members).set(change.old, { ...old, name: `${old.name}~${change.old}` });
}

/** Returns the final membership that follows a joint one. */
export function leaveJoint(joint: Membership): Membership {
  const { voters, learners, members, placement } = joint;
  const final = withPlacement({ voters, learners, members }, placement);
  return withRemoved(withMembers(final, members), joint);
}

/** True if `current` already reflects `change`, so that a retry succeeds (M-7). */
export function isInForce(current: Membership, change: MembershipChange): boolean {
  const { voters, learners, members } = current;
  switch (change.kind) {
    case 'addLearners':
      return [...change.learners].every(([id, member]) => isSameMember(members.get(id), member));
    case 'remove':
      return change.nodes.every((id) => !members.has(id));
    case 'promote':
      return change.nodes.every((id) => voters.includes(id));
    case 'demote':
      return change.nodes.every((id) => learners.includes(id));
    case 'replace':
      return !members.has(change.dead) && voters.includes(change.replacement);
    case 'swap':
      return learners.includes(change.dead) && voters.includes(change.replacement);
    case 'succeed':
      return !members.has(change.old) && members.has(change.node);
    case 'updateAddresses': {
      const { peerAddress, grpcAddress } = members.get(change.node) ?? {};
      return peerAddress === change.peerAddress && grpcAddress === change.grpcAddress;
    }
    case 'setLocations':
      return [...change.locations].every(
        ([id, location]) => members.has(id) && isSameLocation(members.get(id), location),
      );
    case 'setPlacement':
      return isSamePlacement(current.placement, placementAfter(current, change));
    default:
      return assertNever(change);
  }
}

/** Learners that `change` would make voters. */
export function promotedBy(current: Membership, change: MembershipChange): readonly NodeId[] {
  const requested =
    change.kind === 'promote'
      ? change.nodes
      : change.kind === 'replace' || change.kind === 'swap'
        ? [change.replacement]
        : [];
  return requested.filter((id) => current.learners.includes(id));
}

/** Returns why `change` does not apply to `current`. */
function findProblem(current: Membership, change: MembershipChange): string | undefined {
  const { voters, learners, members } = current;
  const findNonMember = (ids: readonly NodeId[]): string | undefined => {
    const unknown = ids.find((id) => !members.has(id));
    return unknown === undefined ? undefined : `${unknown} is not a member`;
  };
  const replica = promotedBy(current, change).find((id) => members.get(id)?.isReplica === true);
  if (replica !== undefined) return `${replica} is a read replica, which cannot become a voter`;
  switch (change.kind) {
    case 'addLearners':
      for (const [id, member] of change.learners) {
        if (current.removed?.has(id)) {
          return `${id} was removed and cannot rejoin under the same id`;
        }
        const known = members.get(id);
        if (known !== undefined && !isSameMember(known, member)) {
          return `${id} is already a member, with a different name, address or role`;
        }
        const { replaces } = member;
        if (known === undefined && replaces !== undefined && !voters.includes(replaces)) {
          return `cannot replace ${replaces}: it is not a voter`;
        }
      }
      return undefined;
    case 'remove':
    case 'promote':
    case 'demote':
      return findNonMember(change.nodes);
    case 'replace':
      if (isInForce(current, change)) return undefined;
      if (!voters.includes(change.dead)) return `${change.dead} is not a voter`;
      if (!learners.includes(change.replacement)) return `${change.replacement} is not a learner`;
      return undefined;
    case 'swap':
      if (!learners.includes(change.replacement)) return `${change.replacement} is not a learner`;
      return findNonMember([change.dead]);
    case 'succeed':
      if (members.has(change.node) || current.removed?.has(change.node) === true) {
        return `${change.node} is or was a member, and cannot join again under the same id`;
      }
      return findNonMember([change.old]);
    case 'updateAddresses':
      return findNonMember([change.node]);
    case 'setLocations':
      return findNonMember([...change.locations.keys()]);
    case 'setPlacement':
      return undefined;
    default:
      return assertNever(change);
  }
}

/** Returns the final membership, skipping the joint phase. */
function apply(current: Membership, change: MembershipChange): Membership {
  const voters = new Set(current.voters);
  const learners = new Set(current.learners);
  const members = new Map(current.members);
  const keepAsLearners = (isMeant: (id: NodeId, member: Member) => boolean): void => {
    for (const [id, member] of members) {
      if (!isMeant(id, member) || !learners.has(id)) continue;
      members.set(id, { ...withoutLearnerFlags(member), staysLearner: true });
    }
  };
  switch (change.kind) {
    case 'addLearners':
      for (const [id, member] of change.learners) {
        if (members.has(id)) continue;
        learners.add(id);
        members.set(id, member);
      }
      break;
    case 'remove':
      for (const id of change.nodes) {
        voters.delete(id);
        learners.delete(id);
      }
      break;
    case 'promote':
      for (const id of change.nodes) {
        learners.delete(id);
        voters.add(id);
      }
      break;
    case 'demote':
      for (const id of change.nodes) {
        voters.delete(id);
        learners.add(id);
      }
      break;
    case 'swap':
    case 'replace':
      voters.delete(change.dead);
      if (change.kind === 'swap') learners.add(change.dead);
      learners.delete(change.replacement);
      voters.add(change.replacement);
      // Other learners that were to replace the same voter must not be promoted as well.
      keepAsLearners((id, { replaces }) => replaces === change.dead || id === change.dead);
      break;
    case 'succeed':
      voters.delete(change.old);
      learners.delete(change.old);
      learners.add(change.node);
      members.set(change.node, change.member);
      keepAsLearners((_, { replaces }) => replaces === change.old);
      break;
    case 'updateAddresses': {
      const member = members.get(change.node);
      const { peerAddress, grpcAddress } = change;
      if (member !== undefined) members.set(change.node, { ...member, peerAddress, grpcAddress });
      break;
    }
    case 'setLocations':
      for (const [id, member] of members) {
        members.set(id, withLocation(member, change.locations.get(id) ?? member));
      }
      break;
    case 'setPlacement':
      break;
    default:
      assertNever(change);
  }
  const listed = {
    voters: [...voters].toSorted(),
    learners: [...learners].toSorted(),
    members: withLearnerFlags(members, { voters, demoted: demotedBy(current, learners) }),
  };
  return withMembers(listed, listed.members);
}

/** Clears the learner flags of voters, and marks demoted nodes so that they are not promoted again at once. */
function withLearnerFlags(
  members: ReadonlyMap<NodeId, Member>,
  roles: { readonly voters: ReadonlySet<NodeId>; readonly demoted: readonly NodeId[] },
): ReadonlyMap<NodeId, Member> {
  return new Map(
    [...members].map(([id, member]) => {
      const plain = withoutLearnerFlags(member);
      if (roles.voters.has(id)) return [id, plain];
      return [id, roles.demoted.includes(id) ? { ...plain, staysLearner: true } : member];
    }),
  );
}

function withoutLearnerFlags(member: Member): Member {
  const { name, peerAddress, grpcAddress } = member;
  return { name, peerAddress, grpcAddress, ...locationOf(member) };
}

function placementAfter(current: Membership, change: MembershipChange): Placement | undefined {
  return changePlacement(current.placement, change.kind === 'setPlacement' ? change : {});
}

function withPlacement(membership: Membership, placement: Placement | undefined): Membership {
  return placement === undefined ? membership : { ...membership, placement };
}

function demotedBy(current: Membership, learners: ReadonlySet<NodeId>): readonly NodeId[] {
  return current.voters.filter((id) => learners.has(id));
}

/** Returns why the resulting membership is not allowed. */
function checkResult({ voters, members }: Membership): string | undefined {
  if (voters.length === 0) return 'cannot remove or demote the last voter';
  if (voters.length > votersMax) {
    return `there can be at most ${votersMax} voters; remove one first, or let the node replace one`;
  }
  const names = findRepeated([...members.values()].map(({ name }) => name));
  if (names !== undefined) return `two members cannot both be named ${names}`;
  const addresses = findRepeated(
    [...members.values()].flatMap(({ peerAddress, grpcAddress }) => [
      ...new Set([peerAddress, grpcAddress]),
    ]),
  );
  return addresses === undefined ? undefined : `two members cannot share the address ${addresses}`;
}

/** A membership that is already over the limit may still shrink. */
function checkMemberLimit(current: Membership, next: Membership): string | undefined {
  if (next.members.size <= current.members.size) return undefined;
  const replicas = [...next.members.values()].filter(({ isReplica }) => isReplica).length;
  if (replicas > replicasMax) return `there can be at most ${replicasMax} read replicas`;
  const isTooMany = next.members.size - replicas > membersMax;
  return isTooMany ? `there can be at most ${membersMax} members; remove one first` : undefined;
}

function findRepeated(texts: readonly string[]): string | undefined {
  return texts.find((text, position) => texts.indexOf(text) !== position);
}

/** Restricts `members` to the listed ids. Details of nodes that are only in `votersOld` come from `known`. */
function withMembers(membership: Membership, known: ReadonlyMap<NodeId, Member>): Membership {
  const { voters, votersOld = [], learners } = membership;
  const ids = [...new Set([...voters, ...votersOld, ...learners])].toSorted();
  const members = new Map(
    ids.flatMap((id) => {
      const member = membership.members.get(id) ?? known.get(id);
      return member === undefined ? [] : [[id, member] as const];
    }),
  );
  return { ...membership, members };
}

/**
 * Records the nodes that `next` drops, because the log entries that show it will be compacted (M-11). Replicas
 * would soon push the others out, and never come back (M-12).
 */
function withRemoved(next: Membership, before: Membership): Membership {
  const gone = [...before.members].flatMap(([id, { name, isReplica }]) =>
    next.members.has(id) || isReplica === true ? [] : [[id, name] as const],
  );
  const removed = [...(before.removed ?? []), ...gone].slice(-removedMax);
  return removed.length === 0 ? next : { ...next, removed: new Map(removed) };
}

function isSame(left: Membership, right: Membership): boolean {
  return (
    isSameList(left.voters, right.voters) &&
    isSameList(left.learners, right.learners) &&
    isSamePlacement(left.placement, right.placement) &&
    [...right.members].every(([id, member]) => isSameMember(left.members.get(id), member))
  );
}

function isSameList(left: readonly NodeId[], right: readonly NodeId[]): boolean {
  return left.length === right.length && left.every((id, position) => id === right[position]);
}

function isSameMember(left: Member | undefined, right: Member): boolean {
  return (
    left?.name === right.name &&
    left.peerAddress === right.peerAddress &&
    left.grpcAddress === right.grpcAddress &&
    left.staysLearner === right.staysLearner &&
    left.replaces === right.replaces &&
    left.isReplica === right.isReplica &&
    isSameLocation(left, right)
  );
}
