import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { asNodeId, asTerm } from '../../../base/brand.ts';
import type { Term } from '../../../base/brand.ts';
import { silentLogger } from '../../../base/logger.ts';
import { PeerUnreachableError } from '../../../api/peer-errors.ts';
import { VersionKeeper } from '../../../service/admin/version-keeper.ts';
import type { VersionKeeperDeps } from '../../../service/admin/version-keeper.ts';
import { decodeCommand } from '../../../storage/index.ts';
import { ManualClock } from '../../support/manual-clock.ts';

const idOf = (name: string) => asNodeId(name.repeat(16));

/** The leader `a` with the members `b` and `c`, whose peer addresses are their names. */
function leader() {
  const clock = new ManualClock();
  const world = {
    term: asTerm(1) as Term | undefined,
    current: 6,
    allowed: 7,
    ceiling: 7,
    membershipIndex: 1,
    peers: new Map(['b', 'c'].map((name) => [name, { nodeId: idOf(name), maxClusterVersion: 7 }])),
    duringHello: (): void => undefined,
    helloCount: 0,
    audited: [] as unknown[],
    proposals: [] as { command: unknown; settle: (outcome: { kind: string }) => void }[],
  };
  const members = new Map(['a', 'b', 'c'].map((name) => [idOf(name), { peerAddress: name }]));
  const node = () => ({
    leaderTerm: world.term,
    status: () => ({ membership: { members }, membershipIndex: world.membershipIndex }),
    proposeInternal: (_: Term, bytes: Uint8Array, settle: (outcome: { kind: string }) => void) => {
      world.proposals.push({ command: decodeCommand(bytes), settle });
    },
  });
  const keeper = new VersionKeeper({
    nodeId: idOf('a'),
    node: node as unknown as VersionKeeperDeps['node'],
    current: () => world.current,
    allowed: () => world.allowed,
    ceiling: () => Promise.resolve(world.ceiling),
    hello: async (address) => {
      world.helloCount += 1;
      world.duringHello();
      const peer = await Promise.resolve(world.peers.get(address));
      if (peer === undefined) throw new PeerUnreachableError('no response');
      return peer;
    },
    clock,
    logger: silentLogger,
    audit: { record: (action, end) => world.audited.push({ ...action, ...end }) },
    onFatal: (error) => expect.unreachable(String(error)),
  });
  keeper.wake();
  const round = async () => {
    await clock.advance(1000);
    await nextTurn();
  };
  return { world, keeper, round, members, clock };
}

type World = ReturnType<typeof leader>['world'];

test('a read replica that does not respond holds nothing back', async () => {
  const { world, round, members } = leader();
  const replica = { peerAddress: 'd', isReplica: true };
  members.set(idOf('d'), replica);
  await round();
  expect(world.proposals).toHaveLength(1);
});

test('the version is raised once when all members support it, and polling then stops', async () => {
  const { world, keeper, round } = leader();
  await round();
  await round();
  expect(world.proposals.map(({ command }) => command)).toEqual([
    { kind: 'raiseClusterVersion', term: 1, version: 7 },
  ]);
  // An old build must not join while the entry is being committed.
  expect(keeper.required).toBe(7);
  world.current = 7;
  world.proposals[0]?.settle({ kind: 'committed' });
  await round();
  expect(world).toMatchObject({ helloCount: 2, proposals: { length: 1 } });
  expect(world.audited).toEqual([
    {
      action: 'version.raise',
      actor: { kind: 'node' },
      arguments: { version: 7 },
      outcome: 'done',
    },
  ]);
});

test.each<[string, (world: World) => unknown]>([
  [
    'a member runs an old build',
    (w) => w.peers.set('c', { nodeId: idOf('c'), maxClusterVersion: 6 }),
  ],
  ['a member does not respond', (w) => w.peers.delete('c')],
  [
    'another node responds for a member',
    (w) => w.peers.set('c', { nodeId: idOf('d'), maxClusterVersion: 7 }),
  ],
  ['the leader is held back', (w) => (w.allowed = 6)],
  [
    'the membership changes meanwhile',
    (w) => (w.duringHello = () => void (w.membershipIndex += 1)),
  ],
  [
    'the term changes meanwhile',
    (w) => (w.duringHello = () => void (w.term = asTerm((w.term ?? 0) + 1))),
  ],
])('the version stays while %s, and rises afterwards', async (_, obstruct) => {
  const { world, keeper, round } = leader();
  const before = { ...world, peers: new Map(world.peers) };
  obstruct(world);
  await round();
  await round();
  expect(world.proposals).toEqual([]);
  expect(keeper.required).toBe(6);
  Object.assign(world, before);
  await round();
  expect(world.proposals).toHaveLength(1);
});

test('below version 6 the leader rises at once, whatever the members and the ceiling say', async () => {
  const { world, round } = leader();
  Object.assign(world, { current: 3, ceiling: 3 });
  world.peers.clear();
  await round();
  expect(world).toMatchObject({ helloCount: 0, proposals: [{ command: { version: 6 } }] });
});

test('the rise to version 7 follows the rise to 6 without a pause', async () => {
  const { world, round, clock } = leader();
  world.current = 1;
  await round();
  world.current = 6;
  world.proposals[0]?.settle({ kind: 'committed' });
  await clock.advance(0);
  expect(world.proposals).toMatchObject([{ command: { version: 6 } }, { command: { version: 7 } }]);
});

test.each([6, 7])('a sole member rises to its ceiling %i with one entry', async (ceiling) => {
  const { world, round, members } = leader();
  Object.assign(world, { current: 1, ceiling });
  for (const name of ['b', 'c']) members.delete(idOf(name));
  await round();
  expect(world.proposals).toMatchObject([{ command: { version: ceiling } }]);
});

test('a proposal that was not applied is repeated', async () => {
  const { world, round } = leader();
  await round();
  world.proposals[0]?.settle({ kind: 'lost' });
  await round();
  expect(world.proposals).toHaveLength(2);
  expect(world.audited).toMatchObject([{ outcome: 'failed' }]);
});

test('a follower does not poll until it becomes the leader', async () => {
  const { world, keeper, round } = leader();
  world.term = undefined;
  await round();
  expect(world.helloCount).toBe(0);
  world.term = asTerm(2);
  keeper.wake();
  await round();
  expect(world.proposals).toMatchObject([{ command: { term: 2 } }]);
});

test('the version stays at its ceiling, and follows the ceiling', async () => {
  const { world, round } = leader();
  world.ceiling = 6;
  await round();
  expect(world.proposals).toEqual([]);
  world.ceiling = 7;
  await round();
  expect(world.proposals).toMatchObject([{ command: { version: 7 } }]);
});
