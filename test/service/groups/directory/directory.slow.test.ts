import { expect, test } from 'vitest';
import { directoryPrefixes } from '../../../../storage/index.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { key } from '../../kv/indexed-users.ts';
import { GroupWorld, uuidOf } from '../group-world.ts';

const set = (database) => atomic({ database, mutations: [setOf(['a'], bytesValue(1))] });

function tokenOf(number, database = 0, tokenKind = 'full') {
  const id = number.toString(16).padStart(16, '0');
  return { kind: 'createToken', id, hash: id.repeat(4), tokenKind, database, label: '' };
}

const revocationOf = (number) => ({ kind: 'revokeToken', id: tokenOf(number).id });

async function directoryOf(group) {
  await group.driven.cleanUp();
  return [...(await group.records('m'))].filter(([stored]) =>
    directoryPrefixes.some((prefix) => stored.startsWith(prefix)),
  );
}

test.each([3, 2500])(
  'a group that missed %i changes gets the same directory (Z-2)',
  async (count) => {
    const world = await GroupWorld.open();
    const { g1, g2 } = world;
    const old = await world.create('app', 'g2');
    g2.apply(set(old));
    await g2.write(tokenOf(1));
    g2.isDown = true;
    g1.apply(revocationOf(1));
    g1.apply({ kind: 'dropDatabase', id: uuidOf('app') });
    await g1.driven.cleanUp();
    g1.apply({ kind: 'createDatabase', id: uuidOf('new'), name: 'app' });
    for (let number = 2; number < count; number += 1) g1.apply(tokenOf(number));
    g2.isDown = false;
    await world.until(() => g2.directory.version === g1.directory.version);
    expect(await directoryOf(g2)).toEqual(await directoryOf(g1));
    expect(g2.machine.catalog.findByName('app').id).toBe(uuidOf('new'));
    expect(await g2.driven.storedKeys('d')).toEqual([]);
  },
);

test('a group finds the first group again after all the members it knew are gone', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  await world.finish(g1.groups.stop());
  Object.assign(world, { g1: undefined, elsewhere: g1 });
  g1.name = 'elsewhere';
  g1.start();
  await world.until(() => g2.directory.groups.get(0).members[0].peerAddress === 'elsewhere');
  expect(g2.directory.version).toBe(g1.directory.version);
});

test('a leader that is deposed during a revocation still waits for the owner (Z-12)', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const token = tokenOf(1, await world.create('app', 'g2'));
  await g1.write(token);
  const { gateway, node } = g1.groups.context.deps;
  // The next leader commits the write, and responds before this node has applied it.
  gateway.write = (command) => {
    node.leaderTerm = g1.driven.term += 1;
    gateway.readBarrier = () => Promise.resolve(g1.apply(command));
    return Promise.resolve({ kind: 'catalog', outcome: 'done', id: token.id });
  };
  await g1.write(revocationOf(1));
  expect(g2.machine.catalog.findTokenById(token.id)).toBeUndefined();
});

test('a revocation names the groups that could still accept the token (Z-12)', async () => {
  const world = await GroupWorld.open(3);
  const { g1, g2, g3 } = world;
  await g1.write(tokenOf(1, await world.create('two', 'g2')));
  await g1.write(tokenOf(2, await world.create('three', 'g3')));
  g3.isDown = true;
  await g1.write(revocationOf(1));
  expect(g2.machine.catalog.findToken(tokenOf(1).hash)).toBeUndefined();
  for (const group of [g1, g2])
    await expect(group.write(revocationOf(2))).rejects.toMatchObject({
      message: expect.stringContaining('have not applied it: g3') as unknown,
      reason: 'PARTLY_DONE',
    });
  g3.isDown = false;
  await g1.write(revocationOf(2));
  expect(g3.machine.catalog.findToken(tokenOf(2).hash)).toBeUndefined();
});

test('a group that has missed the revocation of an admin token administers nothing', async () => {
  const { g1, g2 } = await GroupWorld.open();
  await g1.write(tokenOf(1, 0, 'admin'));
  g1.apply(revocationOf(1));
  await expect(g2.write(tokenOf(2, 0, 'admin'))).rejects.toMatchObject({ code: 'TOO_STALE' });
  expect(g2.apply(tokenOf(2, 0, 'admin'))).toEqual({ kind: 'notOwner' });
});

test('only an empty cluster under a free name is added', async () => {
  const world = await GroupWorld.open();
  (await world.start('used')).apply(set(0));
  await world.start('empty');
  await expect(world.add('g3', 'used')).rejects.toThrow('a new group must be empty');
  await expect(world.add('g2', 'empty')).rejects.toThrow('there is another group "g2"');
  await expect(world.add('g3', 'g1')).rejects.toThrow('already group g1');
  await expect(world.add('g3', 'nowhere')).rejects.toThrow('group g3 is unavailable');
  await world.add('g2');
  expect((await world.g2.overview()).groups).toMatchObject([
    { name: 'g1' },
    { name: 'g2', state: 'active' },
  ]);
});

test('a configured group serves nothing until it has joined', async () => {
  const world = await GroupWorld.open(1);
  world.g1.isDown = true;
  const g2 = await world.start('g2');
  await g2.restart({ name: 'g2', peerAddresses: ['g1'] });
  expect(g2.groups.routing.locate(0).kind).toBe('waiting');
  world.g1.isDown = false;
  await world.until(() => g2.directory.groups.get(1)?.isJoining === false);
  expect(g2.groups.routing.locate(0).group.name).toBe('g1');
});

test('new databases are spread, and a drained group is removed', async () => {
  const world = await GroupWorld.open(3);
  const counts = async () => (await world.g1.overview()).groups.map(({ databases }) => databases);
  for (const name of 'abcde') await world.create(name);
  expect(await counts()).toEqual([2, 2, 2]);
  await expect(world.g1.administer({ remove: { name: 'g1' } })).rejects.toThrow(
    'holds the directory',
  );
  await expect(world.g1.administer({ remove: { name: 'g3', force: true } })).rejects.toThrow(
    'still responds',
  );
  await world.g2.administer({ setBalancer: false });
  await world.g3.administer({ remove: { name: 'g3' } });
  await world.until(() => world.g3.directory.groups.get(2).isRemoved);
  expect(await counts()).toEqual([3, 3]);
});

test('a database stays in its region', async () => {
  const world = await GroupWorld.open();
  await expect(world.create('app', '', 'eu')).rejects.toThrow(
    'no group that takes databases has all its nodes in region eu',
  );
  world.g2.region = 'eu';
  await world.pass(2000);
  const database = await world.create('app', '', 'eu');
  expect(world.ownersOf(database)).toEqual(['g2']);
  await expect(world.move(database, 'g1')).rejects.toThrow('must stay in region eu');
  await expect(world.g1.administer({ remove: { name: 'g2' } })).rejects.toThrow(
    'has no other group',
  );
  world.g2.region = 'us';
  await world.pass(2000);
  expect((await world.g1.overview()).misplaced).toEqual(['app']);
});

test('the balancer fills a new group, and then stops', async () => {
  const world = await GroupWorld.open(1);
  const databases = [];
  for (const name of 'abcd') databases.push(await world.create(name));
  await world.start('g2');
  await world.add('g2');
  const mutations = Array.from({ length: 100 }, () => setOf(['a'], bytesValue(1)));
  for (let second = 0; second < 120; second += 1) {
    for (const group of world.all)
      for (const database of databases) group.apply(atomic({ database, mutations }));
    await world.clock.advance(1000);
  }
  // A move changes the record twice.
  expect(
    databases.map((each) => world.g1.directory.locationOf(each).revision).toSorted((a, b) => a - b),
  ).toEqual([1, 1, 3, 3]);
  expect(await world.g2.overview()).toMatchObject({ plan: [], moves: [] });
});

test('a restored first group takes the newest directory, and gives up what has moved', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const moved = await world.create('moved', 'g1');
  const restore = await g1.backUp();
  const later = await world.create('later', 'g2');
  g2.apply(set(later));
  await world.move(moved, 'g2');
  await restore();
  await expect(world.create('clash')).rejects.toThrow('kvorum group reconnect');
  await expect(g1.administer({ reconnect: {} })).rejects.toThrow(
    'still follows another first group',
  );
  await world.pass(10_000);
  await g1.administer({ reconnect: {} });
  await world.until(
    () => g2.directory.version === g1.directory.version && !g1.directory.serves(moved),
  );
  expect(await directoryOf(g2)).toEqual(await directoryOf(g1));
  expect(g2.machine.get(later, key('a'))).toBeDefined();
  expect([moved, later]).not.toContain(await world.create('next'));
});

test('a restored group that lacks a database says so, and serves no empty one', async () => {
  const world = await GroupWorld.open();
  const database = await world.create('app', 'g1');
  const restore = await world.g2.backUp();
  await world.move(database, 'g2');
  await world.pass(3000);
  await restore();
  await world.g1.administer({ reconnect: {} });
  expect([(await world.g1.overview()).ownerless, world.ownersOf(database)]).toEqual([['app'], []]);
  await world.g1.administer({ move: { database, group: 'g2', force: true, startsEmpty: true } });
  await world.until(() => world.g2.apply(set(database)).kind === 'committed');
});

test('a restored cluster of one group needs no reconnection', async () => {
  const world = await GroupWorld.open(1);
  await world.create('app', '', 'default');
  await (
    await world.g1.backUp()
  )();
  await world.until(() => world.g1.directory.isAuthority, 1000);
  expect(world.g1.groups.routing.publicClusterId).toBe('g1-restored');
  world.g1.region = 'eu';
  await world.create('next', 'g1', 'eu');
});

test('a reconnection ends only when a restored group has given up what has moved', async () => {
  const world = await GroupWorld.open();
  const database = await world.create('app', 'g2');
  const restore = await world.g2.backUp();
  await world.move(database, 'g1');
  await restore();
  await world.g1.write(tokenOf(1));
  world.beforeCall = async ({ pull }) => pull && (await world.g2.groups.context.pause(300));
  await world.g1.administer({ reconnect: {} });
  expect(world.ownersOf(database)).toEqual(['g1']);
});

test('a first group from before the second says that it cannot be reconnected', async () => {
  const { g1 } = await GroupWorld.open(1);
  const reconnect = { groups: [{ name: 'g2', peerAddresses: ['g2'] }] };
  await expect(g1.administer({ reconnect })).rejects.toThrow('knows no other group');
});

test('a detached group confirms no revocation, and keeps a load that may have been published', async () => {
  const { g1 } = await GroupWorld.open();
  g1.apply({
    kind: 'loadDatabase',
    id: uuidOf('app'),
    step: 0,
    action: { kind: 'begin', name: 'app' },
  });
  await (
    await g1.backUp()
  )();
  expect(g1.machine.sweeps.findAbandonedLoad(2 ** 50, 1)).toBeUndefined();
  expect(() => g1.groups.catalog.requireRevokedEverywhere()).toThrow('g2');
});

test('a new token waits for the slow group of its database', async () => {
  const world = await GroupWorld.open();
  const database = await world.create('app', 'g2');
  world.g2.isDown = true;
  world.clock.after(1500, () => (world.g2.isDown = false));
  await world.g1.write(tokenOf(1, database));
  expect(world.g2.machine.catalog.findToken(tokenOf(1).hash)).toBeDefined();
});

test('a group that is silent for an election is not removed by force', async () => {
  const { g1, g2, clock } = await GroupWorld.open();
  g2.isDown = true;
  clock.after(1500, () => (g2.isDown = false));
  await expect(g1.administer({ remove: { name: 'g2', force: true } })).rejects.toThrow(
    'still responds',
  );
});

test('a move that keeps failing does not hold up a drain', async () => {
  const world = await GroupWorld.open(3);
  const database = await world.create('app', 'g3');
  world.g2.isDiskTight = true;
  await world.g1.administer({ move: { database: 0, group: 'g2' } });
  await world.g1.administer({ remove: { name: 'g3' } });
  await world.until(() => world.g1.directory.groups.get(2).isRemoved, 20_000);
  expect(world.ownersOf(database)).toEqual(['g1']);
});
