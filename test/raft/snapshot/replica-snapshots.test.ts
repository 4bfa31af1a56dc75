import { expect, it } from 'vitest';
import { asLogIndex, asTerm } from '../../../base/brand.ts';
import { planChange } from '../../../raft/core/membership/membership-change.ts';
import { Divergence } from '../../../raft/core/health/divergence.ts';
import { untilDiverged } from '../../../raft/snapshot/shared-state.ts';
import { chunkOf } from '../../support/raft/list-machine.ts';
import { alone, other, startNode, third } from '../../support/raft/lone-node.ts';
import { snapshotMeta, sourceOf } from '../../support/raft/snapshot-fixtures.ts';

const term = asTerm(3);
const learner = { name: 'r', peerAddress: 'r:1', grpcAddress: 'r:2', staysLearner: true } as const;
const replica = { ...learner, isReplica: true } as const;

/** A follower of `other` in term 3 that has deferred its offer. */
async function startDeferring() {
  const started = startNode([alone, other, third]);
  const { node, clock, machine } = started;
  const offer = { from: other, term, meta: snapshotMeta(40) };
  expect(await node.offerSnapshot(offer, () => true)).toEqual({ kind: 'deferred' });
  await clock.run();
  expect(machine.calls).toEqual([]);
  return started;
}

it('installs a snapshot from a follower, and acknowledges it to the leader', async () => {
  const { node, clock, machine, sent } = await startDeferring();
  const result = await node.offerFetchedSnapshot({ from: third, term, meta: snapshotMeta(45) });
  if (result.kind !== 'wanted') throw new Error(result.kind);
  await result.snapshot.write(chunkOf(0, 'x'));
  await Promise.all([result.snapshot.finish(), clock.run()]);
  await clock.run();
  expect(machine.applied).toEqual(['x']);
  expect(node.status()).toMatchObject({ leader: other, lastApplied: 45 });
  expect(sent.at(-1)).toMatchObject({ to: other, message: { matchIndex: 45 } });
  const again = await node.offerSnapshot({ from: other, term, meta: snapshotMeta(40) }, () => true);
  expect(again).toEqual({ kind: 'held' });
});

it('refuses a snapshot from a member with a later term (S-13)', async () => {
  const { node } = await startDeferring();
  const offer = { from: third, term: asTerm(4), meta: snapshotMeta(45) };
  expect(await node.offerFetchedSnapshot(offer)).toEqual({ kind: 'refused', term });
});

it('shares only a state that is new enough, and none once it has stopped', async () => {
  const { node } = await startDeferring();
  expect(node.shareSnapshot(asLogIndex(2))).toBeUndefined();
  const shared = node.shareSnapshot(asLogIndex(1));
  expect(shared).toMatchObject({ term, source: { meta: { last: { index: 1 } } } });
  await node.stop();
  expect(node.shareSnapshot(asLogIndex(1))).toBeUndefined();
});

it('stops sending when the sender is fenced', async () => {
  const node = { isDiverged: false };
  const source = untilDiverged(sourceOf(['a', 'b']), node);
  expect(await source.read(0)).toEqual(chunkOf(0, 'a'));
  node.isDiverged = true;
  await expect(source.read(1)).rejects.toMatchObject({ code: 'DIVERGED' });
});

it.each([
  ['replica', replica, true],
  ['learner', learner, false],
])(
  'an empty %s is offered a snapshot although the log is whole: %j',
  async (_, member, isOffered) => {
    const offered: string[] = [];
    const { node, clock, sent } = startNode([alone], {
      snapshots: {
        send: async ({ peer }) => {
          offered.push(peer);
          return await Promise.resolve({ kind: 'deferred' });
        },
      },
    });
    await clock.advance(2000);
    const change = { kind: 'addLearners', learners: new Map([[other, member]]) } as const;
    await Promise.all([
      node.changeMembership({ basedOn: asLogIndex(1), change }),
      clock.advance(10),
    ]);
    const probe = sent.find(({ message }) => message.kind === 'append');
    if (probe?.message.kind !== 'append') throw new Error('there was no probe');
    const { prev, round } = probe.message;
    const hint = { index: asLogIndex(0), term: asTerm(0) };
    const rejection = { rejectedIndex: prev.index, hint, lastIndex: hint.index, round };
    const message = { kind: 'appendRejected', ...rejection } as const;
    node.receive([{ from: other, to: alone, term: probe.term, message }]);
    await clock.advance(10);
    const isReplayed = sent.some(
      (one) => one.message.kind === 'append' && one.message.prev.index === 0,
    );
    expect({ offered, isReplayed }).toEqual({
      offered: isOffered ? [other] : [],
      isReplayed: !isOffered,
    });
  },
);

it('a removed replica is not listed as removed (M-12)', () => {
  const { membership } = startNode([alone]);
  const members = new Map(membership.members).set(other, replica);
  const removed = new Map([[third, 'n3']]);
  const before = { ...membership, learners: [other], members, removed };
  const plan = planChange(before, { kind: 'remove', nodes: [other] });
  expect(plan).toEqual({ kind: 'next', membership: { ...membership, removed } });
});

it('the leader forgets a diverged replica that has gone', () => {
  const divergence = new Divergence(alone, []);
  const index = asLogIndex(256);
  divergence.onReport(alone, { index, hash: 'a' }, { voters: [alone] });
  divergence.onReport(other, { index, hash: 'b' }, { voters: [alone] });
  expect(divergence.status.diverged).toEqual([other]);
  divergence.keepOnly([alone, third]);
  divergence.onReport(third, { index, hash: 'a' }, { voters: [alone] });
  expect(divergence.status.diverged).toEqual([]);
});
