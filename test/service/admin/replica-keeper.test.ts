import { expect, test } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { PeerRefusedError, PeerUnreachableError } from '../../../api/index.ts';
import type { CoreStatus } from '../../../raft/index.ts';
import { ReplicaChurn, ReplicaKeeper } from '../../../service/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { clusterA, clusterB, nodeId } from '../../support/rpc/peer-nodes.ts';
import { FakeAdminNode, member, membership } from './fake-admin-node.ts';

const replica = { staysLearner: true, isReplica: true } as const;
const learner = { staysLearner: true } as const;
const busy = { kind: 'refused', reason: 'configBusy' } as const;

/** n1 leads n2, the learner n3, and the replicas n4 and n5. A removal leaves no replica. */
function startKeeper() {
  const clock = new ManualClock();
  const node = new FakeAdminNode(
    membership({ voters: [1, 2], learners: { 3: learner, 4: replica, 5: replica } }),
  );
  node.next = membership({ voters: [1, 2], learners: { 3: learner } });
  const world = {
    isConfirmed: true,
    /** Who responds at each address. */
    hosts: new Map<string, { readonly number: number }>(),
  };
  const ticket = { kind: 'readIndex', term: asTerm(3), readIndex: asLogIndex(100) } as const;
  const keeper = new ReplicaKeeper(
    { nodeId: nodeId(1), clusterId: clusterA, electionTimeoutMs: 500, replicaTimeoutMs: 5000 },
    {
      node: () =>
        Object.assign(node, {
          requestRead: (settle: (given?: typeof ticket) => void) =>
            settle(world.isConfirmed ? ticket : undefined),
        }),
      hello: async (address) => {
        const host = await Promise.resolve(world.hosts.get(address));
        if (host === undefined) throw new PeerUnreachableError('no response');
        return { nodeId: nodeId(host.number) };
      },
      clock,
      audit: { record: () => undefined },
      onFatal: (error) => expect.unreachable(String(error)),
    },
  );
  keeper.wake();
  const hear = (...numbers: number[]): void => {
    const peers = numbers.map((number) => ({ peer: nodeId(number), silentMs: 10 }));
    node.set({ peers: peers as unknown as CoreStatus['peers'] });
  };
  const removals = () => node.changes.map(({ change }) => change.kind === 'remove' && change.nodes);
  const report = async (number: number, isLeaving: boolean) =>
    await keeper.report({ clusterId: clusterA, nodeId: nodeId(number), isLeaving });
  /** A new replica, n9, with the addresses of node `number`. */
  const join = async (number: number) =>
    await keeper.prepareJoin({
      ...member(number),
      name: 'n9',
      nodeId: nodeId(9),
      staysLearner: true,
      replaces: undefined,
      electionTimeoutMs: 0,
      maxClusterVersion: 2,
      replica: {},
    });
  return { clock, node, world, keeper, hear, removals, report, join };
}

test('removes a silent replica after the timeout, and no other member', async () => {
  const { clock, hear, removals } = startKeeper();
  hear(5);
  await clock.advance(5000);
  expect(removals()).toEqual([]);
  await clock.advance(10_000);
  expect(removals()).toEqual([[nodeId(4)]]);
});

test('contact, a new term and a pause of the leader do not count towards the timeout', async () => {
  const { clock, node, hear, removals } = startKeeper();
  await clock.advance(4000);
  hear(4, 5);
  await clock.advance(500);
  hear();
  await clock.advance(4000);
  node.set({ term: asTerm(4) });
  await clock.advance(4000);
  clock.jump(60_000);
  await clock.advance(0);
  expect(removals()).toEqual([]);
});

test('replicas that leave during another change are removed together afterwards', async () => {
  const { clock, node, hear, removals, report } = startKeeper();
  hear(4, 5);
  node.outcome = busy;
  expect([await report(4, true), await report(5, true)]).toEqual([
    { kind: 'member' },
    { kind: 'member' },
  ]);
  node.outcome = undefined;
  await clock.advance(500);
  expect(removals().at(-1)).toEqual([nodeId(4), nodeId(5)]);
  expect(await report(4, true)).toEqual({ kind: 'removed' });
});

test('only a replica can leave, and only its own cluster', async () => {
  const { keeper, removals, report, hear } = startKeeper();
  hear(2, 3);
  await report(2, true);
  await report(3, true);
  const stray = keeper.report({ clusterId: clusterB, nodeId: nodeId(4), isLeaving: true });
  await expect(stray).rejects.toThrow(PeerRefusedError);
  expect(removals()).toEqual([]);
});

test('only a confirmed leader says that a replica was removed', async () => {
  const { node, world, report } = startKeeper();
  world.isConfirmed = false;
  await expect(report(9, false)).rejects.toThrow(PeerUnreachableError);
  node.set({ role: 'follower', leader: nodeId(2) });
  expect(await report(9, false)).toEqual({ kind: 'redirect', leader: 'h2:4514' });
});

test('a new node displaces a dead replica, but neither a live one nor a learner', async () => {
  const { world, hear, removals, join } = startKeeper();
  hear(4, 5);
  await expect(join(5)).rejects.toThrow('is still in contact');
  world.hosts.set('h5:4514', { number: 5 }).set('h3:4514', { number: 9 });
  await join(5);
  await join(3);
  expect(removals()).toEqual([]);
  world.hosts.set('h4:4514', { number: 9 });
  await join(4);
  expect(removals()).toEqual([[nodeId(4)]]);
});

test("replicas that come and go do not outdate an operator's view of the membership", () => {
  const churn = new ReplicaChurn([]);
  const update = (index: number, learners: Record<number, typeof learner>): void =>
    churn.update({ index: asLogIndex(index), membership: membership({ voters: [1], learners }) });
  const rebased = () => [5, 10, 20, 30, 99].map((index) => churn.rebase(asLogIndex(index)));
  update(10, {});
  update(20, { 4: replica });
  update(30, { 5: replica });
  expect(rebased()).toEqual([5, 30, 30, 30, 99]);
  update(40, { 3: learner, 5: replica });
  expect(rebased()).toEqual([5, 10, 20, 30, 99]);
});
