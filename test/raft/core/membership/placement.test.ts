import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  decodeMembership,
  encodeMembership,
  MembershipDecodeError,
} from '../../../../raft/core/membership/membership.ts';
import {
  isInForce,
  leaveJoint,
  planChange,
} from '../../../../raft/core/membership/membership-change.ts';
import type { MembershipChange } from '../../../../raft/core/membership/membership-change.ts';
import type { Member, Membership } from '../../../../raft/core/types.ts';
import { idOf, memberOf } from '../../../support/raft/core-cluster.ts';

function cluster(voters: number, details: readonly Partial<Member>[]): Membership {
  const members = new Map(
    details.map((own, at) => [idOf(at + 1), { ...memberOf(at + 1), ...own }]),
  );
  const ids = [...members.keys()];
  return { voters: ids.slice(0, voters), learners: ids.slice(voters), members };
}

/** Returns the memberships that the change appends, as another node decodes them. */
function stepsOf(current: Membership, change: MembershipChange): readonly Membership[] {
  const plan = planChange(current, change);
  if (plan.kind !== 'next') throw new Error(JSON.stringify(plan));
  const { membership } = plan;
  const steps = membership.votersOld ? [membership, leaveJoint(membership)] : [membership];
  return steps.map((step) => decodeMembership(encodeMembership(step)));
}

function adding(number: number, own: Partial<Member>): MembershipChange {
  return {
    kind: 'addLearners',
    learners: new Map([[idOf(number), { ...memberOf(number), ...own }]]),
  };
}

const replica = { staysLearner: true, isReplica: true } as const;
const placement = { leaderRegions: ['us', 'eu'], readLeaseRegions: ['asia', 'eu'] };
const plain = cluster(3, [{}, {}, {}]);
const placed: Membership = {
  ...cluster(3, [
    { region: 'us', zone: 'a' },
    { region: 'us', zone: 'b' },
    { region: 'eu' },
    { region: 'eu', zone: 'c', replaces: idOf(3) },
    { region: 'eu', zone: 'd', replaces: idOf(3) },
    { region: 'asia', ...replica },
  ]),
  placement,
};

it.each<MembershipChange>([
  adding(7, {}),
  { kind: 'remove', nodes: [idOf(2)] },
  { kind: 'remove', nodes: [idOf(6)] },
  { kind: 'promote', nodes: [idOf(4)] },
  { kind: 'demote', nodes: [idOf(1)] },
  { kind: 'replace', dead: idOf(3), replacement: idOf(4) },
  { kind: 'updateAddresses', node: idOf(6), peerAddress: 'x:1', grpcAddress: 'x:2' },
])('every step of $kind keeps locations, replicas and the placement', (change) => {
  for (const step of stepsOf(placed, change)) {
    expect(step.placement).toEqual(placement);
    for (const [id, { region, zone, isReplica }] of step.members) {
      const before = placed.members.get(id);
      expect([region, zone, isReplica]).toEqual([before?.region, before?.zone, before?.isReplica]);
    }
  }
});

describe('setting the placement', () => {
  it('keeps the order of leader regions, sorts the others, and drops repeats', () => {
    const change = {
      kind: 'setPlacement',
      leaderRegions: ['us', 'eu', 'us'],
      readLeaseRegions: ['eu', 'asia', 'eu'],
    } as const;
    expect(stepsOf(plain, change)).toEqual([{ ...plain, placement }]);
    expect([isInForce(plain, change), isInForce(placed, change)]).toEqual([false, true]);
    expect(planChange(placed, change)).toEqual({ kind: 'unchanged' });
  });

  it('leaves an absent list as it is', () => {
    const [next] = stepsOf(placed, { kind: 'setPlacement', leaderRegions: ['eu', 'us'] });
    expect(next?.placement).toEqual({ ...placement, leaderRegions: ['eu', 'us'] });
  });

  it('to nothing gives the membership of a cluster that never had one', () => {
    const change = { kind: 'setPlacement', leaderRegions: [], readLeaseRegions: [] } as const;
    expect(stepsOf({ ...plain, placement }, change)).toStrictEqual([plain]);
  });
});

it('setting locations replaces those of the named members', () => {
  const locations = new Map([
    [idOf(1), {}],
    [idOf(2), { region: 'eu' }],
  ]);
  const change = { kind: 'setLocations', locations } as const;
  const [next = placed] = stepsOf(placed, change);
  expect([1, 2, 3].map((number) => next.members.get(idOf(number)))).toStrictEqual([
    memberOf(1),
    { ...memberOf(2), region: 'eu' },
    { ...memberOf(3), region: 'eu' },
  ]);
  expect([isInForce(placed, change), isInForce(next, change)]).toEqual([false, true]);
});

it.each<[MembershipChange, string]>([
  [{ kind: 'promote', nodes: [idOf(6)] }, 'is a read replica'],
  [{ kind: 'replace', dead: idOf(3), replacement: idOf(6) }, 'is a read replica'],
  [adding(7, { isReplica: true }), 'must be a permanent learner'],
  [adding(7, { region: 'US' }), 'invalid name'],
  [{ kind: 'setLocations', locations: new Map([[idOf(9), {}]]) }, 'is not a member'],
  [{ kind: 'setPlacement', leaderRegions: [''] }, 'invalid name'],
  [
    { kind: 'setPlacement', readLeaseRegions: Array.from({ length: 33 }, (_, at) => `r${at}`) },
    'at most 32 regions',
  ],
])('invalid change %# is refused', (change, problem) => {
  expect(planChange(placed, change)).toEqual({
    kind: 'invalid',
    problem: expect.stringContaining(problem) as unknown,
  });
});

it('any regions survive encoding', async () => {
  const name = fc.stringMatching(/^[a-z0-9-]{1,63}$/);
  const location = fc.record({ region: name, zone: name }, { requiredKeys: [] });
  const regions = fc.uniqueArray(name, { minLength: 1, maxLength: 32 });
  await fc.assert(
    fc.property(location, location, regions, (first, second, list) => {
      const membership = {
        ...cluster(1, [first, { ...second, ...replica }]),
        placement: { leaderRegions: list, readLeaseRegions: list.slice(1).toSorted() },
      };
      expect(decodeMembership(encodeMembership(membership))).toEqual(membership);
    }),
    { seed: 1, numRuns: 50 },
  );
});

it.each([
  ['"region":"asia"', '"region":7'],
  ['"region":"asia"', '"region":"a b"'],
  ['"zone":"a"', '"zone":""'],
  ['"isReplica":true', '"isReplica":false'],
  [',"staysLearner":true', ''],
  ['["us","eu"]', '["us","us"]'],
  ['["us","eu"]', '"us"'],
  ['["asia","eu"]', '["eu","asia"]'],
  ['["us","eu"],"readLeaseRegions":["asia","eu"]', '[],"readLeaseRegions":[]'],
  ['"leaderRegions"', '"more":1,"leaderRegions"'],
])('a membership with %s changed to %s is rejected', (from, to) => {
  const text = Buffer.from(encodeMembership(placed)).toString().replace(from, to);
  expect(() => decodeMembership(Buffer.from(text))).toThrow(MembershipDecodeError);
});
