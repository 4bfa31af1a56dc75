/**
 * The encoding and the history of memberships. A `config` entry holds JSON with sorted keys, so equal memberships are
 * equal bytes on every node. The history lets log truncation roll back to the previous membership (M-1, L-2.6).
 */
import { asLogIndex, asNodeId, asTerm, isNodeId } from '../../../base/brand.ts';
import type { LogIndex, NodeId, WallMs } from '../../../base/brand.ts';
import { defineError } from '../../../base/errors.ts';
import { invariant } from '../../../base/invariant.ts';
import { allVoters } from '../quorum.ts';
import { findPlacementProblems } from './placement.ts';
import { removedMax } from '../types.ts';
import type { Entry, EntryChecksum, Member, Membership } from '../types.ts';
import type { Placement } from '../../../base/region.ts';

/** A `config` entry is malformed. From a peer, the message is dropped; from disk, it is corruption. */
export class MembershipDecodeError extends defineError(
  'MembershipDecodeError',
  'MEMBERSHIP_UNDECODABLE',
) {}

/** A membership with the index of the entry that holds it. */
export type IndexedMembership = { readonly index: LogIndex; readonly membership: Membership };

/** Returns one sentence per problem. */
function validateMembership(membership: Membership): readonly string[] {
  const { voters, votersOld, learners, members, removed } = membership;
  const problems: string[] = [];
  if (voters.length === 0) problems.push('there must be at least one voter');
  if (votersOld?.length === 0) problems.push('votersOld must be absent or have a voter');
  for (const [name, ids] of Object.entries({ voters, votersOld: votersOld ?? [], learners })) {
    const isAscending = ids.every(
      (id, position) => position === 0 || (ids[position - 1] ?? '') < id,
    );
    if (!isAscending) problems.push(`${name} must be sorted and without duplicates`);
  }
  if (learners.some((id) => voters.includes(id)))
    problems.push('a node cannot be both voter and learner');
  const listed = new Set([...allVoters(membership), ...learners]);
  if (listed.size !== members.size || [...listed].some((id) => !members.has(id))) {
    problems.push('members must have exactly the listed ids');
  }
  if (removed?.size === 0) problems.push('removed must be absent or name a node');
  if ([...(removed?.keys() ?? [])].some((id) => members.has(id))) {
    problems.push('a member cannot also be listed as removed');
  }
  if ((removed?.size ?? 0) > removedMax) problems.push('removed names too many nodes');
  if (new Set([...members.values()].map(({ name }) => name)).size !== members.size) {
    problems.push('member names must be unique');
  }
  return [...problems, ...findPlacementProblems(membership)];
}

export function encodeMembership(membership: Membership): Uint8Array {
  const problems = validateMembership(membership);
  invariant(problems.length === 0, () => `invalid membership: ${problems.join('; ')}`);
  const { voters, votersOld, learners, members, removed, placement } = membership;
  const ids = [...members.keys()].toSorted();
  const sorted = {
    learners,
    members: Object.fromEntries(
      ids.flatMap((id) => {
        const member = members.get(id);
        if (member === undefined) return [];
        const { grpcAddress, isReplica, name, peerAddress } = member;
        const { region, replaces, staysLearner, zone } = member;
        // JSON omits undefined fields.
        return [
          [id, { grpcAddress, isReplica, name, peerAddress, region, replaces, staysLearner, zone }],
        ];
      }),
    ),
    placement: placement && {
      leaderRegions: placement.leaderRegions,
      readLeaseRegions: placement.readLeaseRegions,
    },
    // An array, because the order matters.
    ...(removed === undefined ? {} : { removed: [...removed] }),
    voters,
    ...(votersOld === undefined ? {} : { votersOld }),
  };
  return new TextEncoder().encode(JSON.stringify(sorted));
}

/** Throws `MembershipDecodeError` for anything that `encodeMembership` would not produce. */
export function decodeMembership(bytes: Uint8Array): Membership {
  const value = parseObject(bytes);
  const { learners, members, placement, removed, voters, votersOld, ...rest } = value;
  ensure(Object.keys(rest).length === 0, 'unknown field');
  ensure(isObject(members), 'members must be an object');
  const membership: Membership = {
    voters: decodeIds(voters),
    ...(votersOld === undefined ? {} : { votersOld: decodeIds(votersOld) }),
    learners: decodeIds(learners),
    members: new Map(
      Object.entries(members).map(([id, member]) => {
        ensure(isNodeId(id), 'a member has no node id');
        return [id, decodeMember(member)] as const;
      }),
    ),
    ...(removed === undefined ? {} : { removed: decodeRemoved(removed) }),
    ...(placement === undefined ? {} : { placement: decodePlacement(placement) }),
  };
  const problems = validateMembership(membership);
  ensure(problems.length === 0, problems.join('; '));
  return membership;
}

/** Returns log entry 1, which is identical on every initial node and committed from the start. */
export function bootstrapEntry(options: {
  readonly membership: Membership;
  readonly stampedAt: WallMs;
  readonly checksum: EntryChecksum;
}): Entry {
  const fields = {
    index: asLogIndex(1),
    term: asTerm(1),
    kind: 'config',
    stampedAt: options.stampedAt,
    command: encodeMembership(options.membership),
  } as const;
  return { ...fields, crc: options.checksum(fields) };
}

/** The membership of a node with an empty log, which only waits for a leader. */
const emptyMembership: IndexedMembership = {
  index: asLogIndex(0),
  membership: { voters: [], learners: [], members: new Map() },
};

/** Every membership in the log, oldest first. The latest is in force, committed or not (M-1). */
export class MembershipHistory {
  #all: IndexedMembership[];

  /** Empty on a joining node. The oldest membership is never truncated. */
  constructor(memberships: readonly IndexedMembership[]) {
    this.#all = [...memberships];
  }

  get latest(): IndexedMembership {
    return this.#all.at(-1) ?? emptyMembership;
  }

  append(next: IndexedMembership): void {
    invariant(next.index > this.latest.index, 'memberships are appended in index order');
    this.#all.push(next);
  }

  /** Drops the memberships from index `from` on. Returns true if the one in force changed. */
  truncate(from: LogIndex): boolean {
    const kept = this.#all.filter(({ index }) => index < from);
    const isChanged = kept.length < this.#all.length;
    this.#all = kept;
    invariant(!isChanged || kept.length > 0, 'the first membership is never truncated');
    return isChanged;
  }

  /** `index` must not precede the oldest known membership. */
  inForceAt(index: LogIndex): IndexedMembership {
    const found = this.#all.findLast((known) => known.index <= index);
    invariant(found !== undefined, 'no membership is requested for a compacted index');
    return found;
  }

  /** Drops the memberships that precede the one in force at `index`. */
  compact(index: LogIndex): void {
    const first = this.#all.findLastIndex((known) => known.index <= index);
    if (first > 0) this.#all = this.#all.slice(first);
  }

  /** A snapshot replaced the log. */
  replace(only: IndexedMembership): void {
    this.#all = [only];
  }

  /** True for a voter in the last committed membership or any later one (E-15). */
  mayCampaign(node: NodeId, commitIndex: LogIndex): boolean {
    return this.#since(commitIndex).some(({ membership }) => allVoters(membership).includes(node));
  }

  /**
   * Returns the sorted nodes to replicate to, including those whose removal is uncommitted, so that they learn of it.
   */
  recipients(commitIndex: LogIndex): readonly NodeId[] {
    const ids = this.#since(commitIndex).flatMap(({ membership }) => [
      ...membership.members.keys(),
    ]);
    return [...new Set(ids)].toSorted();
  }

  /** True if `node` is the only voter of a committed latest membership (E-12, E-17). */
  isSoleCommittedVoter(node: NodeId, commitIndex: LogIndex): boolean {
    const { index, membership } = this.latest;
    return index <= commitIndex && isSoleVoter(membership, node);
  }

  /** The last committed membership and all that follow it. */
  #since(commitIndex: LogIndex): readonly IndexedMembership[] {
    const lastCommitted = this.#all.findLastIndex(({ index }) => index <= commitIndex);
    return this.#all.slice(Math.max(0, lastCommitted));
  }
}

export function isSoleVoter(membership: Membership, node: NodeId): boolean {
  const voters = allVoters(membership);
  return voters.length === 1 && voters[0] === node;
}

function parseObject(bytes: Uint8Array): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch (error) {
    throw new MembershipDecodeError('a membership is not JSON', { cause: error });
  }
  ensure(isObject(value), 'a membership must be an object');
  return value;
}

function decodeIds(value: unknown): readonly NodeId[] {
  ensure(Array.isArray(value), 'a list of node ids must be an array');
  return value.map(decodeId);
}

function decodeId(value: unknown): NodeId {
  ensure(typeof value === 'string' && isNodeId(value), 'a node id was expected');
  return asNodeId(value);
}

function decodeRemoved(value: unknown): ReadonlyMap<NodeId, string> {
  ensure(Array.isArray(value), 'the removed nodes must be an array');
  const removed = new Map(
    value.map((pair: unknown) => {
      ensure(Array.isArray(pair) && pair.length === 2, 'a removed node has an id and a name');
      const id: unknown = pair[0];
      const name: unknown = pair[1];
      ensure(typeof name === 'string' && name !== '', 'a removed node needs a name');
      return [decodeId(id), name] as const;
    }),
  );
  ensure(removed.size === value.length, 'removed lists a node twice');
  return removed;
}

function decodePlacement(value: unknown): Placement {
  ensure(isObject(value), 'the placement must be an object');
  const { leaderRegions, readLeaseRegions, ...rest } = value;
  ensure(Object.keys(rest).length === 0, 'the placement has an unknown field');
  ensure(Array.isArray(leaderRegions), 'leaderRegions must be an array');
  ensure(Array.isArray(readLeaseRegions), 'readLeaseRegions must be an array');
  return {
    leaderRegions: leaderRegions.map(decodeName),
    readLeaseRegions: readLeaseRegions.map(decodeName),
  };
}

function decodeName(value: unknown): string {
  ensure(typeof value === 'string', 'a region or zone must be a string');
  return value;
}

function decodeMember(value: unknown): Member {
  ensure(isObject(value), 'a member must be an object');
  const { grpcAddress, name, peerAddress, replaces, staysLearner, ...others } = value;
  const { isReplica, region, zone, ...rest } = others;
  ensure(Object.keys(rest).length === 0, 'a member has an unknown field');
  ensure(typeof name === 'string' && name !== '', 'a member needs a name');
  ensure(typeof peerAddress === 'string', 'a member needs a peerAddress');
  ensure(typeof grpcAddress === 'string', 'a member needs a grpcAddress');
  ensure(staysLearner === undefined || staysLearner === true, 'staysLearner is true or absent');
  ensure(isReplica === undefined || isReplica === true, 'isReplica is true or absent');
  return {
    name,
    peerAddress,
    grpcAddress,
    ...(staysLearner === undefined ? {} : { staysLearner }),
    ...(replaces === undefined ? {} : { replaces: decodeId(replaces) }),
    ...(isReplica === undefined ? {} : { isReplica }),
    ...(region === undefined ? {} : { region: decodeName(region) }),
    ...(zone === undefined ? {} : { zone: decodeName(zone) }),
  };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function ensure(holds: boolean, problem: string): asserts holds {
  if (!holds) throw new MembershipDecodeError(problem);
}
