import { describe, expect, test } from 'vitest';
import { asLogIndex, asMonotonicMs } from '../../../base/brand.ts';
import { ClusterAdmin } from '../../../service/admin/cluster-admin.ts';
import type { AdminChange } from '../../../api/admin.ts';
import {
  PeerProtocolError,
  PeerRefusedError,
  PeerUnreachableError,
} from '../../../api/peer-errors.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { clusterA, clusterB, nodeId } from '../../support/rpc/peer-nodes.ts';
import { FakeAdminNode, member, membership } from './fake-admin-node.ts';
import type { JoinRequest, PeerInfo } from '../../../service/index.ts';

const deadline = asMonotonicMs(6_000);
const three = membership({ voters: [1, 2, 3] });
const withLearner = membership({ voters: [1, 2, 3], learners: { 4: {} } });

/** Sets up the leader n1. `nodes` maps peer addresses to their Hello responses. */
function setUp(
  current = three,
  nodes: Readonly<Record<string, PeerInfo | Error>> = {
    'h4:4514': peerInfo(4),
  },
) {
  const clock = new ManualClock();
  const node = new FakeAdminNode(current);
  const helloCalls: string[] = [];
  const admin = new ClusterAdmin(
    { nodeId: nodeId(1), clusterId: clusterA, electionTimeoutMs: 500 },
    {
      node,
      clock,
      requiredVersion: () => 2,
      hello: async (address) => {
        await Promise.resolve();
        helloCalls.push(address);
        const response = nodes[address] ?? new PeerUnreachableError('refused');
        if (response instanceof Error) throw response;
        return response;
      },
    },
  );
  const change = async (
    requested: AdminChange,
    options: { readonly basedOn?: number; readonly force?: boolean } = {},
  ) =>
    await admin.change(
      {
        change: requested,
        basedOn: asLogIndex(options.basedOn ?? 0),
        force: options.force ?? false,
      },
      { deadline },
    );
  return { clock, node, helloCalls, admin, change };
}

function peerInfo(number: number, own: Partial<PeerInfo> = {}): PeerInfo {
  const { name, grpcAddress } = member(number);
  const electionTimeoutMs = 500;
  return {
    name,
    nodeId: nodeId(number),
    grpcAddress,
    clusterId: undefined,
    electionTimeoutMs,
    maxClusterVersion: 2,
    ...own,
  };
}

function add(requested: { readonly staysLearner?: boolean; readonly replaces?: string } = {}) {
  const { staysLearner = false, replaces } = requested;
  return { kind: 'add', peerAddress: 'h4:4514', staysLearner, replaces } as const;
}

function replace(replacement: string) {
  return { kind: 'replace', dead: 'n3', replacement } as const;
}

/** Returns the leader's view of a learner that has caught up. */
function caughtUp(number: number) {
  const learner = { lagEntries: 0, unappliedEntries: 0, obstacle: undefined };
  const [matchIndex, nextIndex] = [asLogIndex(100), asLogIndex(101)];
  const state = 'replicate' as const;
  const contact = { silentMs: 7, holdsReadLease: false };
  return { peer: nodeId(number), matchIndex, nextIndex, state, ...contact, learner };
}

describe('a new node that asks to join', () => {
  const request: JoinRequest = {
    ...member(4),
    nodeId: nodeId(4),
    staysLearner: false,
    replaces: undefined,
    electionTimeoutMs: 500,
    maxClusterVersion: 2,
  };

  test('becomes a learner, and receives a membership that includes it', async () => {
    const { node, admin } = setUp();
    node.next = withLearner;
    expect(await admin.join(request)).toEqual({
      kind: 'joined',
      clusterId: clusterA,
      membership: { index: 9, membership: withLearner },
      electionTimeoutMs: 500,
    });
    expect(node.changes).toEqual([
      {
        basedOn: 8,
        change: { kind: 'addLearners', learners: new Map([[nodeId(4), member(4)]]) },
      },
    ]);
  });

  test('is redirected to the leader by a follower, and must retry if there is none', async () => {
    const { node, admin } = setUp();
    node.set({ role: 'follower', leader: nodeId(2) });
    expect(await admin.join(request)).toEqual({ kind: 'redirect', leader: 'h2:4514' });
    node.set({ leader: undefined });
    await expect(admin.join(request)).rejects.toThrow(PeerUnreachableError);
    expect(node.changes).toEqual([]);
  });

  test('succeeds without a change if it is already a member', async () => {
    const { node, admin } = setUp(withLearner);
    expect(await admin.join(request)).toMatchObject({ kind: 'joined', membership: { index: 8 } });
    expect(node.changes).toEqual([]);
  });

  test.each([
    ['votes', membership({ voters: [1, 2, 4] }), []],
    [
      'votes in the old half of a joint membership',
      membership({ voters: [1, 2], votersOld: [1, 2, 4] }),
      [],
    ],
    ['has responded as a learner', withLearner, [caughtUp(4)]],
  ])(
    'is refused if it %s, because it has lost its votes and entries',
    async (_, current, peers) => {
      const { node, admin } = setUp(current);
      node.set({ peers });
      const refusal = admin.join(request);
      await expect(refusal).rejects.toThrow(PeerRefusedError);
      await expect(refusal).rejects.toThrow('kvorum cluster remove 0000000000000004');
      expect(node.changes).toEqual([]);
    },
  );

  test('never receives an uncommitted membership (M-1)', async () => {
    const { node, admin } = setUp(withLearner);
    node.set({ isMembershipCommitted: false });
    await expect(admin.join(request)).rejects.toThrow(PeerUnreachableError);
  });

  test.each([
    ['name', { ...request, name: 'n3' }, 'the name n3 is used by the member 0000000000000003'],
    ['address', { ...request, peerAddress: 'h3:4514' }, 'the address h3:4514 is used by'],
  ])('is refused with a remedy if its %s is taken', async (_, taken, message) => {
    const { node, admin } = setUp();
    const refusal = admin.join(taken);
    await expect(refusal).rejects.toThrow(PeerRefusedError);
    await expect(refusal).rejects.toThrow(message);
    await expect(refusal).rejects.toThrow('kvorum cluster remove 0000000000000003');
    expect(node.changes).toEqual([]);
  });

  test.each(['n3', nodeId(3)])('replaces %s in one change', async (replaces) => {
    const { node, admin } = setUp();
    node.next = withLearner;
    await admin.join({ ...request, replaces });
    expect(node.changes[0]?.change).toEqual({
      kind: 'addLearners',
      learners: new Map([[nodeId(4), member(4, { replaces: nodeId(3) })]]),
    });
  });

  test('may have another election timeout (Q-13)', async () => {
    const joined = await setUp(withLearner).admin.join({ ...request, electionTimeoutMs: 900 });
    expect(joined.kind).toBe('joined');
  });

  test('is refused if it does not support the cluster version', async () => {
    const { node, admin } = setUp();
    const refusal = admin.join({ ...request, maxClusterVersion: 1 });
    await expect(refusal).rejects.toThrow('version is 2, and the node supports at most 1');
    expect(node.changes).toEqual([]);
  });

  test('is refused at the voter limit, unless it replaces a voter or stays a learner', async () => {
    for (const voters of [
      [1, 2, 3, 5, 6, 7, 8],
      [1, 2, 3, 5, 6, 7],
    ]) {
      const current = membership({ voters, learners: voters.length < 7 ? { 9: {} } : {} });
      const { node, admin } = setUp(current);
      await expect(admin.join(request)).rejects.toThrow(PeerRefusedError);
      await expect(admin.join(request)).rejects.toThrow(
        '7 members vote or will vote, and there can be at most 7 voters: remove one first',
      );
      expect(node.changes).toEqual([]);
      for (const requested of [{ staysLearner: true }, { replaces: 'n3' }]) {
        const other = setUp(current);
        other.node.next = membership({ voters, learners: { 4: {} } });
        expect(await other.admin.join({ ...request, ...requested })).toMatchObject({
          kind: 'joined',
        });
      }
    }
  });

  test.each(['n1', 'n3'])('is refused if it would replace %s, which is alive', async (replaces) => {
    // The leader has just been elected, and has heard from no peer.
    const { admin, node } = setUp(three, { 'h3:4514': peerInfo(3) });
    const refusal = admin.join({ ...request, replaces });
    await expect(refusal).rejects.toThrow(PeerRefusedError);
    await expect(refusal).rejects.toThrow(`${replaces} (--replace), which is alive`);
    expect(node.changes).toEqual([]);
  });

  test('must retry while the voter that it would replace has responded recently', async () => {
    // Another node at the old address is not the member.
    const { admin, node } = setUp(three, { 'h3:4514': peerInfo(7) });
    node.set({ peers: [caughtUp(3)] });
    await expect(admin.join({ ...request, replaces: 'n3' })).rejects.toThrow(PeerUnreachableError);
    node.set({ peers: [{ ...caughtUp(3), silentMs: 501 }] });
    node.next = withLearner;
    await admin.join({ ...request, replaces: 'n3' });
    expect(node.changes.map(({ replacesLive }) => replacesLive)).toEqual([undefined]);
  });

  test('is refused with the list of members if it would replace an unknown node', async () => {
    const { node, admin } = setUp();
    const refusal = admin.join({ ...request, replaces: 'n9' });
    await expect(refusal).rejects.toThrow(PeerRefusedError);
    await expect(refusal).rejects.toThrow('"n9" is not a member; the members are n1, n2, n3');
    expect(node.changes).toEqual([]);
  });

  test('joins if the node that it would replace was already demoted or removed', async () => {
    const removed = new Map([[nodeId(9), 'n9']]);
    for (const replaces of ['n3', 'n9', nodeId(9)]) {
      const current = membership({ voters: [1, 2], learners: { 3: {} } });
      const { node, admin } = setUp({ ...current, removed });
      node.next = withLearner;
      await admin.join({ ...request, replaces });
      expect(node.changes[0]?.change).toMatchObject({
        learners: new Map([[nodeId(4), member(4)]]),
      });
    }
  });

  test.each([
    [{ kind: 'refused', reason: 'configBusy' }, PeerUnreachableError],
    [{ kind: 'refused', reason: 'notReady' }, PeerUnreachableError],
    [{ kind: 'refused', reason: 'staleBase', latest: asLogIndex(9) }, PeerUnreachableError],
    [{ kind: 'refused', reason: 'transferring' }, PeerUnreachableError],
    [{ kind: 'refused', reason: 'notLeader' }, PeerUnreachableError],
    [{ kind: 'lost' }, PeerUnreachableError],
    [{ kind: 'unknown' }, PeerUnreachableError],
    [{ kind: 'refused', reason: 'invalid', problem: 'it was removed' }, PeerRefusedError],
  ] as const)('learns after %j whether to retry', async (outcome, error) => {
    const { node, admin } = setUp();
    node.outcome = outcome;
    await expect(admin.join(request)).rejects.toThrow(error);
  });

  test('must retry during another membership change (M-7)', async () => {
    const { admin } = setUp(membership({ voters: [1, 2], votersOld: [1, 2, 3] }));
    await expect(admin.join(request)).rejects.toThrow(PeerUnreachableError);
  });
});

describe('adding a node', () => {
  test('identifies the node, and adds it as a learner to be promoted', async () => {
    const { node, helloCalls, change } = setUp();
    node.next = withLearner;
    node.obstruct(4, 'is 60 entries behind');
    expect(await change(add())).toEqual({
      membershipIndex: 9,
      nodeId: nodeId(4),
      waitsFor: 'is 60 entries behind',
    });
    expect(helloCalls).toEqual(['h4:4514']);
    expect(node.changes[0]).toMatchObject({
      basedOn: 8,
      force: false,
      change: { learners: new Map([[nodeId(4), member(4)]]) },
    });
  });

  test('again reports its progress until it votes', async () => {
    const { node, change } = setUp(withLearner);
    node.obstruct(4, 'is 60 entries behind');
    expect(await change(add())).toMatchObject({ waitsFor: 'is 60 entries behind' });
    node.set({ peers: [] });
    expect(await change(add())).toMatchObject({ waitsFor: 'is about to vote' });
    node.set({ membership: membership({ voters: [1, 2, 4] }) });
    expect(await change(add())).toMatchObject({ waitsFor: undefined });
    // It has already replaced n3.
    expect(await change(add({ replaces: 'n3' }))).toMatchObject({ waitsFor: undefined });
    expect(node.changes).toEqual([]);
  });

  test('that is a member with a new gRPC address updates that address', async () => {
    const { node, change } = setUp(withLearner, {
      'h4:4514': peerInfo(4, { grpcAddress: 'h4:1' }),
    });
    await change(add());
    expect(node.changes).toMatchObject([
      { change: { kind: 'updateAddresses', grpcAddress: 'h4:1' } },
    ]);
  });

  test('that is a member at a new peer address updates its addresses', async () => {
    const moved = peerInfo(3, { clusterId: clusterA, grpcAddress: 'h4:4513' });
    const { node, change } = setUp(three, { 'h4:4514': moved });
    await expect(change(add({ staysLearner: true }))).rejects.toThrow('n3 is already a member');
    expect(await change(add())).toMatchObject({ nodeId: nodeId(3), waitsFor: undefined });
    expect(node.changes.map((request) => request.change)).toEqual([
      {
        kind: 'updateAddresses',
        node: nodeId(3),
        peerAddress: 'h4:4514',
        grpcAddress: 'h4:4513',
      },
    ]);
  });

  test.each([
    ['an address that is taken', { grpcAddress: 'h2:4513' }, 'the address h2:4513 is used by'],
    [
      'the id of a member, in another cluster',
      { clusterId: clusterB },
      'n3 belongs to the cluster',
    ],
  ])('is refused if the node reports %s', async (_, own, message) => {
    const moved = peerInfo(3, { clusterId: clusterA, ...own });
    const { node, change } = setUp(three, { 'h4:4514': moved });
    await expect(change(add())).rejects.toThrow(message);
    expect(node.changes).toEqual([]);
  });

  test('as a permanent learner leaves nothing to wait for', async () => {
    const { node, change } = setUp();
    node.next = membership({ voters: [1, 2, 3], learners: { 4: { staysLearner: true } } });
    expect(await change(add({ staysLearner: true }))).toMatchObject({ waitsFor: undefined });
    expect(node.changes[0]?.change).toMatchObject({
      learners: new Map([[nodeId(4), member(4, { staysLearner: true })]]),
    });
  });

  test.each([
    ['no node', new PeerUnreachableError('x'), 'NODE_UNREACHABLE', 'no node responds at'],
    [
      'another program',
      new PeerProtocolError('x'),
      'INVALID_REQUEST',
      'not the peer port of a node',
    ],
    [
      'a node of an old build',
      peerInfo(4, { maxClusterVersion: 1 }),
      'INVALID_REQUEST',
      'n4: the cluster version is 2, and the node supports at most 1',
    ],
    [
      'a node of another cluster',
      peerInfo(4, { clusterId: clusterB }),
      'INVALID_REQUEST',
      'n4 belongs to the cluster bbbb',
    ],
    [
      'a node that was removed',
      peerInfo(4, { clusterId: clusterA }),
      'INVALID_REQUEST',
      'n4 was removed from this cluster',
    ],
    [
      'a node with a name that is taken',
      peerInfo(4, { name: 'n2' }),
      'INVALID_REQUEST',
      'the name n2 is used by',
    ],
  ])('is refused if %s is at the address', async (_, response, code, message) => {
    const { node, change } = setUp(three, { 'h4:4514': response });
    await expect(change(add())).rejects.toMatchObject({ code, outcome: 'not-applied' });
    await expect(change(add())).rejects.toThrow(message);
    expect(node.changes).toEqual([]);
  });

  test.each([
    [add({ replaces: 'n9' }), three, '"n9" is not a member; the members are n1, n2, n3'],
    [
      add({ replaces: 'n5' }),
      membership({ voters: [1], learners: { 5: {} } }),
      'n5 is not a voter',
    ],
    [add({ replaces: 'n3' }), withLearner, 'kvorum cluster replace n3 n4'],
    [
      add(),
      membership({ voters: [1, 2, 3, 5, 6, 7, 8] }),
      '7 members vote or will vote, and there can be at most 7 voters: remove one first',
    ],
    [add({ staysLearner: true }), withLearner, 'not a permanent learner'],
    [
      add(),
      membership({ voters: [1], learners: { 4: { staysLearner: true } } }),
      'kvorum cluster promote n4',
    ],
  ])('%j is refused with the reason', async (requested, current, message) => {
    const { change } = setUp(current);
    await expect(change(requested)).rejects.toMatchObject({
      code: message.includes('not a member;') ? 'MEMBER_NOT_FOUND' : 'INVALID_REQUEST',
    });
    await expect(change(requested)).rejects.toThrow(message);
  });
});

describe('replacing a dead node', () => {
  test('with a node that is waiting to join adds it, to be swapped in once it has caught up', async () => {
    const { node, change } = setUp();
    node.next = membership({ voters: [1, 2, 3], learners: { 4: { replaces: nodeId(3) } } });
    node.obstruct(4, 'has not caught up once');
    expect(await change(replace('h4:4514'))).toMatchObject({ waitsFor: 'has not caught up once' });
    expect(node.changes[0]?.change).toMatchObject({
      learners: new Map([[nodeId(4), member(4, { replaces: nodeId(3) })]]),
    });
    // A retry only reports the progress.
    expect(await change(replace('n4'))).toMatchObject({ waitsFor: 'has not caught up once' });
    expect(node.changes).toHaveLength(1);
  });

  test('with a learner that has caught up takes one change', async () => {
    const { node, change } = setUp(withLearner);
    await change(replace('n4'));
    expect(node.changes[0]?.change).toEqual({
      kind: 'replace',
      dead: nodeId(3),
      replacement: nodeId(4),
    });
  });

  test('with a lagging learner fails with a retryable error', async () => {
    const { node, change } = setUp(withLearner);
    node.obstruct(4, 'is 60 entries behind');
    await expect(change(replace('n4'))).rejects.toMatchObject({
      code: 'LEARNER_BEHIND',
      message: 'n4 is 60 entries behind',
      retryable: true,
    });
  });

  test('with a voter removes the dead node, and is then idempotent', async () => {
    const { node, change } = setUp(membership({ voters: [1, 3, 4] }));
    await change(replace('n4'));
    expect(node.changes[0]?.change).toEqual({ kind: 'remove', nodes: [nodeId(3)] });
    const removed = new Map([[nodeId(3), 'n3']]);
    node.set({ membership: { ...membership({ voters: [1, 4] }), removed } });
    expect(await change(replace('n4'))).toEqual({
      membershipIndex: 9,
      nodeId: nodeId(4),
      waitsFor: undefined,
    });
    expect(node.changes).toHaveLength(1);
  });

  test.each([
    [replace('n3'), 'A node cannot replace itself.'],
    [{ ...replace('n2'), dead: 'n9' }, '"n9" is not a member; the members are'],
    [replace('n9'), '"n9" is not a member; the members are'],
    [{ ...replace('h4:4514'), dead: 'n9' }, '"n9" is not a member; the members are'],
  ])('%j is refused', async (requested, message) => {
    await expect(setUp().change(requested)).rejects.toThrow(message);
  });
});

describe('other changes', () => {
  test.each([
    [
      { kind: 'remove', member: 'n3' },
      { kind: 'remove', nodes: [nodeId(3)] },
    ],
    [
      { kind: 'demote', member: nodeId(3) },
      { kind: 'demote', nodes: [nodeId(3)] },
    ],
    [
      { kind: 'promote', member: 'n4' },
      { kind: 'promote', nodes: [nodeId(4)] },
    ],
    [
      { kind: 'updateAddresses', member: 'n2', peerAddress: 'x:1', grpcAddress: 'x:2' },
      { kind: 'updateAddresses', node: nodeId(2), peerAddress: 'x:1', grpcAddress: 'x:2' },
    ],
  ] as const)('%j goes to the core as one change', async (requested, expected) => {
    const { node, change } = setUp(withLearner);
    await change(requested, { basedOn: 5, force: true });
    expect(node.changes).toEqual([{ basedOn: 5, change: expected, force: true }]);
  });

  test('promoting a voter does nothing, and promoting a lagging learner is refused', async () => {
    const { node, change } = setUp(withLearner);
    node.obstruct(4, 'is not in contact');
    await change({ kind: 'promote', member: 'n2' });
    await expect(change({ kind: 'promote', member: 'n4' })).rejects.toMatchObject({
      code: 'LEARNER_BEHIND',
    });
    expect(node.changes).toEqual([]);
  });

  test('are refused while another change is in progress (M-7)', async () => {
    const { node, change } = setUp(membership({ voters: [1, 2], votersOld: [1, 2, 3] }));
    const busy = { code: 'MEMBERSHIP_BUSY', retryable: true, outcome: 'not-applied' };
    await expect(change({ kind: 'remove', member: 'n2' })).rejects.toMatchObject(busy);
    node.set({ membership: three, isMembershipCommitted: false });
    await expect(change({ kind: 'remove', member: 'n2' })).rejects.toMatchObject(busy);
    expect(node.changes).toEqual([]);
  });

  test('are served only by the leader', async () => {
    const { node, admin, change } = setUp();
    node.set({ role: 'follower' });
    const notLeader = { code: 'NOT_LEADER', retryable: true };
    await expect(change({ kind: 'remove', member: 'n2' })).rejects.toMatchObject(notLeader);
    await expect(admin.transfer(undefined, { deadline })).rejects.toMatchObject(notLeader);
    expect(() => admin.members()).toThrow('this node is not the leader');
    node.set({ leader: undefined });
    expect(() => admin.members()).toThrow('no leader is known');
  });

  test('have an unknown outcome if the deadline passes first', async () => {
    const { clock, node, change } = setUp();
    node.hangs = true;
    const failure = change({ kind: 'remove', member: 'n2' }).catch((error: unknown) => error);
    await clock.advance(5_000);
    expect(await failure).toMatchObject({ code: 'DEADLINE_EXCEEDED', outcome: 'unknown' });
  });
});

describe('a leadership transfer', () => {
  test('goes to the named voter, or to any voter', async () => {
    const { node, admin } = setUp();
    node.transferOutcome = { kind: 'transferred', leader: nodeId(2) };
    expect(await admin.transfer('n2', { deadline })).toBe(nodeId(2));
    expect(await admin.transfer(undefined, { deadline })).toBe(nodeId(2));
    expect(node.transfers).toEqual([nodeId(2), undefined]);
  });

  test('to the current leader does nothing', async () => {
    const { node, admin } = setUp();
    expect(await admin.transfer('n1', { deadline })).toBe(nodeId(1));
    expect(node.transfers).toEqual([]);
  });

  test('fails if a node other than the target becomes the leader', async () => {
    const { node, admin } = setUp();
    node.transferOutcome = { kind: 'transferred', leader: nodeId(3) };
    await expect(admin.transfer('n2', { deadline })).rejects.toMatchObject({
      code: 'TRANSFER_FAILED',
      message: 'n3 became the leader instead',
    });
  });
});

test('the leader reports all members', () => {
  const { node, admin } = setUp(withLearner);
  node.obstruct(4, 'is 60 entries behind');
  expect(admin.members()).toMatchObject({
    clusterId: clusterA,
    leaderId: nodeId(1),
    term: 3,
    lastIndex: 100,
    membership: { index: 8, isCommitted: true, isJoint: false, transferTarget: undefined },
    members: [
      { name: 'n1', standing: 'voter', matchIndex: 99, silentMs: 0 },
      { name: 'n2', standing: 'voter' },
      { name: 'n3', standing: 'voter' },
      { name: 'n4', standing: 'learner', learner: { lagEntries: 60 }, isReceivingSnapshot: true },
    ],
  });
});

test('an operator may have a live voter replaced, also after a change of leader', async () => {
  const { change, node } = setUp();
  node.next = membership({ voters: [1, 2, 3], learners: { 4: { replaces: nodeId(3) } } });
  await change(add({ replaces: 'n3' }));
  expect(node.changes).toMatchObject([{ replacesLive: nodeId(3) }]);
  node.set({ peers: [caughtUp(3), caughtUp(4)] });
  await change(add({ replaces: 'n3' }));
  expect(node.changes[1]?.change).toEqual({
    kind: 'replace',
    dead: nodeId(3),
    replacement: nodeId(4),
  });
});
