import { describe, expect, test } from 'vitest';
import type { PlacementChange } from '../../../api/index.ts';
import { asLogIndex, asMonotonicMs, asTerm } from '../../../base/brand.ts';
import type { Term } from '../../../base/brand.ts';
import type { Member, Membership } from '../../../raft/index.ts';
import { ClusterAdmin } from '../../../service/admin/cluster-admin.ts';
import { LocationKeeper } from '../../../service/admin/location-keeper.ts';
import { describeMembers, describeMembership } from '../../../service/admin/member-status.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { clusterA, nodeId } from '../../support/rpc/peer-nodes.ts';
import { FakeAdminNode, member, membership } from './fake-admin-node.ts';

const details: readonly Partial<Member>[] = [
  { region: 'us', zone: 'a' },
  { region: 'eu' },
  {},
  { region: 'asia', staysLearner: true, isReplica: true },
];
const unplaced = membership({ voters: [1, 2, 3], learners: { 4: {} } });
const placed: Membership = {
  ...unplaced,
  members: new Map(details.map((own, at) => [nodeId(at + 1), member(at + 1, own)])),
  placement: { leaderRegions: ['gone'], readLeaseRegions: [] },
};

function setUpAdmin(current = placed) {
  const clock = new ManualClock();
  const node = new FakeAdminNode(current);
  const admin = new ClusterAdmin(
    { nodeId: nodeId(1), clusterId: clusterA, electionTimeoutMs: 500 },
    {
      node,
      clock,
      hello: async () => await Promise.reject(new Error('not called')),
      requiredVersion: () => 2,
    },
  );
  /** Resolves to the result or the error. */
  const set = async (lists: Omit<PlacementChange, 'kind'>, force = false): Promise<unknown> => {
    const change = { kind: 'setPlacement', ...lists } as const;
    const deadline = asMonotonicMs(60_000);
    const end = admin
      .change({ change, basedOn: asLogIndex(0), force }, { deadline })
      .catch((error: unknown) => error);
    await clock.advance(2000);
    return await end;
  };
  return { clock, node, set };
}

describe('setting the placement', () => {
  test.each([
    { leaderRegions: ['eu', 'default'] },
    { leaderRegions: ['us', 'gone'] },
    { readLeaseRegions: ['asia'] },
    { leaderRegions: [], readLeaseRegions: [] },
  ])('proposes %j', async (lists) => {
    const { node, set } = setUpAdmin();
    expect(await set(lists)).toMatchObject({ membershipIndex: 9, waitsFor: undefined });
    expect(node.changes).toMatchObject([
      { basedOn: 8, change: { kind: 'setPlacement', ...lists } },
    ]);
  });

  test.each([
    [{ leaderRegions: ['us', 'eur'] }, 'region eur; the regions are asia, default, eu, us.'],
    [{ readLeaseRegions: ['gone'] }, 'No member is in the region gone'],
    [{ leaderRegions: ['asia'] }, 'no voter that could lead; the voters are in default, eu, us.'],
  ])('refuses %j unless it is forced', async (lists, text) => {
    const { node, set } = setUpAdmin();
    const message: unknown = expect.stringContaining(text);
    expect(await set(lists)).toMatchObject({ code: 'INVALID_REQUEST', message });
    expect(node.changes).toEqual([]);
    expect(await set(lists, true)).toMatchObject({ membershipIndex: 9 });
  });

  test('waits for a new cluster to record its regions', async () => {
    const { clock, node, set } = setUpAdmin(unplaced);
    clock.after(1200, () => node.set({ membership: placed }));
    expect(await set({ leaderRegions: ['us'] })).toMatchObject({ membershipIndex: 9 });
  });

  test('sends the caller to the leader first', async () => {
    const { node, set } = setUpAdmin();
    node.set({ role: 'follower' });
    expect(await set({ leaderRegions: ['us'] })).toMatchObject({ code: 'NOT_LEADER' });
  });
});

function setUpKeeper() {
  const role: { leaderTerm: Term | undefined } = { leaderTerm: asTerm(3) };
  const node = Object.assign(new FakeAdminNode(placed), role);
  const audited: unknown[] = [];
  const keeper = new LocationKeeper({
    node: () => node,
    membership: () => node.status().membership,
    audit: { record: (action) => void audited.push(action.arguments) },
    onFatal: (error) => {
      throw error;
    },
  });
  return { node, audited, keeper };
}

const settle = async (): Promise<void> => await new ManualClock().run();

describe('an announced location', () => {
  test('is recorded if it differs, and those that arrive meanwhile share an entry', async () => {
    const { node, audited, keeper } = setUpKeeper();
    keeper.onAnnounced(nodeId(1), { region: 'us', zone: 'b' });
    keeper.onAnnounced(nodeId(2), {});
    keeper.onAnnounced(nodeId(3), { region: 'eu' });
    keeper.onAnnounced(nodeId(4), { region: 'asia' });
    await settle();
    const second = new Map([
      [nodeId(2), {}],
      [nodeId(3), { region: 'eu' }],
    ]);
    expect(node.changes.map(({ change }) => change)).toEqual([
      { kind: 'setLocations', locations: new Map([[nodeId(1), { region: 'us', zone: 'b' }]]) },
      { kind: 'setLocations', locations: second },
    ]);
    expect(audited).toEqual([
      { name: 'n1', region: 'us', zone: 'b' },
      { name: 'n2' },
      { name: 'n3', region: 'eu' },
    ]);
  });

  test('is ignored from a non-member, and on a follower', async () => {
    const { node, keeper } = setUpKeeper();
    keeper.onAnnounced(nodeId(9), { region: 'eu' });
    node.leaderTerm = undefined;
    keeper.onAnnounced(nodeId(3), { region: 'eu' });
    await settle();
    expect(node.changes).toEqual([]);
  });

  test('is proposed again with the next announcement if the change was refused', async () => {
    const { node, audited, keeper } = setUpKeeper();
    node.outcome = { kind: 'refused', reason: 'configBusy' };
    for (const count of [1, 2]) {
      keeper.onAnnounced(nodeId(3), { region: 'eu' });
      await settle();
      expect([node.changes.length, audited]).toEqual([count, []]);
    }
  });
});

test('the status has locations, replicas, round trips and the placement', () => {
  const status = new FakeAdminNode(placed).status();
  const members = describeMembers(status, nodeId(1), (id) => (id === nodeId(2) ? 90 : undefined));
  expect(members).toMatchObject([
    { region: 'us', zone: 'a' },
    { region: 'eu', roundTripMs: 90 },
    {},
    { region: 'asia', isReplica: true },
  ]);
  expect(members[2]).not.toHaveProperty('region');
  expect(describeMembership(status).placement).toEqual(placed.placement);
});
