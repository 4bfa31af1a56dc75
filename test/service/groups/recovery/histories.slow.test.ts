/** Groups that are put back from copies, replaced, given up and brought back (Z-13 to Z-16). */
import { describe, expect, test } from 'vitest';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { key } from '../../kv/indexed-users.ts';
import { asideMs, GroupWorld, uuidOf } from '../group-world.ts';

function put(group, database, name) {
  return group.apply(atomic({ database, mutations: [setOf([name], bytesValue(1))] })).kind;
}

const has = (group, database, name) => group.machine.get(database, key(name)) !== undefined;
const namesIn = ({ machine }) => machine.catalog.databasesAfter('', 100).map(({ name }) => name);
const isolationOf = ({ groups }) => groups.context.isolation;
const drop = (name) => ({ kind: 'dropDatabase', id: uuidOf(name) });

function tokenOf(number, database = 0) {
  const id = String(number).padStart(16, '0');
  return { kind: 'createToken', id, hash: id.repeat(4), tokenKind: 'full', database, label: '' };
}

function reconnect(first, addresses = {}) {
  const groups = Object.entries(addresses).map(([name, address]) => ({
    name,
    peerAddresses: [address],
  }));
  return first.administer({ reconnect: { groups } });
}

function upgrade(...groups) {
  for (const group of groups)
    group.apply({ kind: 'raiseClusterVersion', term: group.driven.term, version: 6 });
}

describe('a first group that is put back', () => {
  test('holds writes, stops, and after a reconnection has what the others know', async () => {
    const world = await GroupWorld.open();
    const moved = await world.create('moved', 'g1');
    await world.create('gone', 'g1');
    const putBack = await world.g1.copy();
    const later = await world.create('later', 'g2');
    put(world.g2, later, 'a');
    await world.move(moved, 'g2');
    await world.g1.write(drop('gone'));
    const g1 = await putBack();
    expect(g1.groups.holdsWrites(moved)).toBe(true);
    await world.until(() => isolationOf(g1) === 'stale', 200);
    await g1.restart();
    expect([put(g1, moved, 'b'), g1.groups.routing.locate(0).kind]).toEqual(['notOwner', 'fenced']);
    await expect(world.create('new')).rejects.toThrow('has lost changes');
    expect((await world.g2.overview()).groups[0].problem).toContain('kvorum group reconnect');
    await reconnect(g1);
    expect([namesIn(g1), world.ownersOf(moved)]).toEqual([['later', 'moved'], ['g2']]);
    expect([has(world.g2, later, 'a'), put(g1, 0, 'a')]).toEqual([true, 'committed']);
  });

  test('keeps both histories if it went on before it found out', async () => {
    const world = await GroupWorld.open();
    const { g2 } = world;
    for (const number of [1, 2]) await world.g1.write(tokenOf(number));
    const putBack = await world.g1.copy();
    const old = await world.create('shop', 'g2');
    put(g2, old, 'old');
    await world.g1.write(tokenOf(3, old));
    await world.g1.write({ kind: 'revokeToken', id: tokenOf(1).id });
    g2.isDown = true;
    const g1 = await putBack();
    await g1.administer({ create: { id: uuidOf('again'), name: 'shop', group: 'g2' } });
    const { number } = g1.machine.catalog.findByName('shop');
    await g1.write({ kind: 'revokeToken', id: tokenOf(2).id });
    for (let token = 4; token < 9; token += 1) await g1.write(tokenOf(token));
    g2.isDown = false;
    await world.until(() => isolationOf(g1) === 'stale', 2000);
    await reconnect(g1);
    for (const group of [g1, g2]) {
      expect(namesIn(group)).toEqual(['shop', 'shop-6f700000']);
      expect(group.machine.catalog.tokensAfter('', 9).map(({ id }) => Number(id))).toEqual([
        3, 4, 5, 6, 7, 8,
      ]);
    }
    expect([has(g2, old, 'old'), has(g2, number, 'old')]).toEqual([true, false]);
  });

  test('and is stale already tells an old group of a successor that calls later', async () => {
    const world = await GroupWorld.open();
    const { g2 } = world;
    const putBack = await world.g1.copy();
    const database = await world.create('app', 'g2');
    const restore = await g2.copy();
    g2.isDown = true;
    const successor = await restore({ address: 'new', isRestored: true });
    await reconnect(world.g1, { g2: 'new' });
    successor.isDown = true;
    const g1 = await putBack();
    g2.isDown = false;
    await world.until(() => isolationOf(g1) === 'stale', 10_000);
    successor.isDown = false;
    await world.until(() => !g2.directory.serves(database), 10_000);
    expect([isolationOf(g2), put(successor, database, 'a')]).toEqual(['replaced', 'committed']);
  });

  test('from before its second group finds the others again', async () => {
    const world = await GroupWorld.open(1);
    const putBack = await world.g1.copy();
    for (const name of ['g2', 'g3']) await world.add((await world.start(name)).name);
    const database = await world.create('app', 'g3');
    const g1 = await putBack();
    await world.until(() => isolationOf(g1) === 'stale', 2000);
    await reconnect(g1);
    expect([namesIn(g1), world.ownersOf(database)]).toEqual([['app'], ['g3']]);
  });

  test('gives no order by abandoning a load that was published since', async () => {
    const world = await GroupWorld.open();
    const load = { kind: 'loadDatabase', id: uuidOf('app') };
    await world.g1.write({ ...load, step: 0, action: { kind: 'begin', name: 'app' } });
    const putBack = await world.g1.copy();
    await world.g1.write({ ...load, step: 1, action: { kind: 'publish' } });
    const { number } = world.g1.machine.catalog.findByName('app');
    await world.move(number, 'g2');
    put(world.g2, number, 'a');
    world.g2.isDown = true;
    const g1 = await putBack();
    world.clock.jump(asideMs);
    g1.apply({
      kind: 'clearDatabase',
      term: g1.driven.term,
      database: number,
      keys: [],
      isLast: false,
    });
    expect(g1.machine.catalog.staged.size).toBe(0);
    world.g2.isDown = false;
    await world.until(() => isolationOf(g1) === 'stale');
    await g1.driven.cleanUp();
    await reconnect(g1);
    expect([namesIn(world.g2), has(world.g2, number, 'a')]).toEqual([['app'], true]);
  });

  test('and has reused a number at version 3 shows nobody the other data, and can be repaired', async () => {
    const world = await GroupWorld.open(2, 3);
    const { g2 } = world;
    const putBack = await world.g1.copy();
    const old = await world.create('old', 'g2');
    put(g2, old, 'a');
    g2.isDown = true;
    const g1 = await putBack();
    expect(await world.create('new', 'g2')).toBe(old);
    upgrade(g1, g2);
    await g1.restart();
    g2.isDown = false;
    await expect(reconnect(g1)).rejects.toThrow('g2');
    expect(namesIn(g2)).toEqual(['old']);
    g1.apply(drop('new'));
    await g1.driven.cleanUp();
    await world.until(() => g2.directory.version === g1.directory.version);
    expect([namesIn(g1), has(g2, old, 'a')]).toEqual([['old'], true]);
  });
});

describe('another group that is put back', () => {
  test.each([
    [6, []],
    [3, ['app']],
  ])('deletes a database only if the drop, at version %i, left an order', async (version, left) => {
    const world = await GroupWorld.open(2, version);
    const database = await world.create('app', 'g2');
    put(world.g2, database, 'a');
    const putBack = await world.g2.copy();
    world.g2.isDown = true;
    world.g1.apply(drop('app'));
    await world.g1.driven.cleanUp();
    upgrade(world.g1);
    await world.g1.restart();
    const g2 = await putBack();
    await world.until(() => g2.directory.version === world.g1.directory.version);
    await g2.driven.cleanUp();
    expect([namesIn(world.g1), namesIn(g2)]).toEqual([left, left]);
    expect(await g2.driven.storedKeys('d')).toHaveLength(left.length);
  });

  test('dates the copy that it sets aside by its last write, not by the later move', async () => {
    const world = await GroupWorld.open();
    const database = await world.create('app', 'g2');
    put(world.g2, database, 'kept');
    const servedUntilMs = world.clock.wall();
    const putBack = await world.g2.copy();
    await world.pass(1000);
    put(world.g2, database, 'lost');
    await world.move(database, 'g1');
    await putBack();
    await world.pass(3000);
    expect((await world.g1.overview()).copies).toMatchObject([{ group: 'g2', servedUntilMs }]);
  });

  test('takes no write for a database that has left it', async () => {
    const world = await GroupWorld.open();
    const database = await world.create('app', 'g2');
    const putBack = await world.g2.copy();
    await world.move(database, 'g1');
    world.beforeCall = async ({ pull }) => pull && (await world.g1.groups.context.pause(300));
    const g2 = await putBack();
    await world.until(() => !g2.groups.holdsWrites(database));
    expect(put(g2, database, 'a')).toBe('notOwner');
  });

  test('does not take back what its target has activated, although it could not ask', async () => {
    const world = await GroupWorld.open(3);
    const { g1, g3 } = world;
    const database = await world.create('app', 'g2');
    put(world.g2, database, 'a');
    let putBack;
    world.beforeCall = async ({ step }) => step?.copy && (putBack ??= await world.g2.copy());
    world.afterCall = ({ step }) => (world.g2.isDown ||= step?.action === 'activate');
    await g1.administer({ move: { database, group: 'g3' } });
    await world.until(() => g3.directory.serves(database));
    put(g3, database, 'later');
    g3.isDown = true;
    await putBack();
    await world.move(database, 'g2');
    g3.isDown = false;
    await world.pass(5000);
    expect([world.ownersOf(database), has(g3, database, 'later')]).toEqual([['g3'], true]);
  });

  test('learns from a third group what has left it while the first is down', async () => {
    const world = await GroupWorld.open(3);
    const [left, stayed] = [await world.create('left', 'g2'), await world.create('stay', 'g2')];
    const putBack = await world.g2.copy();
    await world.move(left, 'g3');
    await world.pass(1000);
    world.g1.isDown = true;
    const g2 = await putBack();
    await world.until(() => !g2.groups.holdsWrites(stayed), 2000);
    expect([world.ownersOf(left), world.ownersOf(stayed)]).toEqual([['g3'], ['g2']]);
  });

  test('together with the first learns from a successor that it does not know', async () => {
    const world = await GroupWorld.open(3);
    const database = await world.create('app', 'g3');
    const copies = [await world.g1.copy(), await world.g3.copy()];
    await world.move(database, 'g2');
    await replace(world, 'g2');
    for (const putBack of copies) await putBack();
    await world.pass(16_000);
    expect(world.g3.directory.serves(database)).toBe(false);
  });

  test('serves within a second if no other group responds (Z-2)', async () => {
    const world = await GroupWorld.open();
    world.g1.isDown = true;
    await world.g2.restart();
    await world.pass(1400);
    expect(world.g2.groups.holdsWrites(0)).toBe(false);
  });
});

/** Replaces a group by a restore at the address `next`. */
async function replace(world, name) {
  const restore = await world[name].copy();
  world[name].isDown = true;
  const next = await restore({ address: 'next', isRestored: true });
  await world.pass(11_000);
  await (name === 'g1' ? reconnect(next) : reconnect(world.g1, { [name]: 'next' }));
}

describe('a replaced group', () => {
  test.each([
    ['g2', 'g1', 'g3'],
    ['g2', 'g3', 'g1'],
    ['g1', 'g3', 'g2'],
  ])('%s stops for good once %s tells it', async (name, _, silent) => {
    const world = await GroupWorld.open(3);
    const database = await world.create('app', name);
    await replace(world, name);
    const old = world[name];
    await old.restart();
    [old.isDown, world[silent].isDown] = [false, true];
    await world.until(() => !old.groups.holdsWrites(database));
    await world.pass(50);
    old.isDown = true;
    await old.restart();
    expect([isolationOf(old), world.ownersOf(database)]).toEqual(['replaced', ['next']]);
    expect(old.groups.routing.locate(database).reason).toContain('stop the old nodes');
  });

  test('is noticed by a node without a leader', async () => {
    const world = await GroupWorld.open();
    await replace(world, 'g2');
    world.g2.groups.context.deps.node.leaderTerm = undefined;
    world.g2.isDown = false;
    await world.pass(6000);
    expect(world.g2.groups.routing.locate(0).kind).toBe('fenced');
  });

  test('is told by a group that was itself restored since', async () => {
    const world = await GroupWorld.open();
    await replace(world, 'g2');
    const g1 = await (await world.g1.copy())({ isRestored: true });
    await world.pass(11_000);
    await reconnect(g1);
    world.g2.isDown = false;
    await world.pass(10_000);
    expect(isolationOf(world.g2)).toBe('replaced');
  });

  test('takes its place back if an operator names it', async () => {
    const world = await GroupWorld.open();
    const database = await world.create('app', 'g2');
    await replace(world, 'g2');
    world.g2.isDown = false;
    await world.until(() => world.ownersOf(database).length === 1);
    await expect(reconnect(world.g1, { g2: 'g2' })).rejects.toThrow('still responds');
    world.next.isDown = true;
    await reconnect(world.g1, { g2: 'g2' });
    world.next.isDown = false;
    await world.pass(2000);
    expect(world.ownersOf(database)).toEqual(['g2']);
  });
});

test('clients see a new cluster only if every group was restored, and a rehearsal stops nobody', async () => {
  const world = await GroupWorld.open();
  for (const name of ['g1', 'g2'])
    await (
      await world[name].copy()
    )({ address: `copy of ${name}`, isRestored: true });
  await reconnect(world['copy of g1'], { g2: 'copy of g2' });
  await replace(world, 'g1');
  const ids = world.all.map(({ groups }) => groups.routing.publicClusterId);
  expect(ids).toEqual(['g1', 'g1', 'copy of g1-restored', 'copy of g1-restored', 'g1']);
  expect(world.all.filter((group) => isolationOf(group))).toEqual([]);
});

/** Production's g2 is stopped, and a restored copy of g2 has its address. */
async function rehearseInPlace() {
  const world = await GroupWorld.open();
  const [first, second] = [await world.g1.copy(), await world.g2.copy()];
  const copy = await first({ address: 'copy', isRestored: true });
  await second({ isRestored: true });
  await reconnect(copy);
  return { world, endRehearsal: second };
}

describe('a rehearsal', () => {
  test('at the address of a stopped group fences nobody', async () => {
    const { world, endRehearsal } = await rehearseInPlace();
    world.copy.isDown = true;
    await world.pass(20_000);
    expect([isolationOf(world.g1), put(world.g1, 0, 'a')]).toEqual([undefined, 'committed']);
    await endRehearsal();
    expect(put(world.g2, await world.create('app', 'g2'), 'a')).toBe('committed');
  });

  test('is not taken into production by a reconnection', async () => {
    const { world } = await rehearseInPlace();
    world.copy.isDown = true;
    await world.pass(11_000);
    await expect(reconnect(world.g1)).rejects.toThrow('a restored copy of this cluster');
    expect(world.g1.directory.groups.get(1).clusterId).toBe('g2');
  });

  test.each(['g1', 'g2'])('takes over no group that it omits, while %s runs', async (running) => {
    const world = await GroupWorld.open(3);
    for (const name of ['g1', 'g2']) {
      const restore = await world[name].copy();
      await restore({ address: `copy of ${name}`, isRestored: true });
      world[name].isDown = name !== running;
    }
    world.g3.isDeaf = true;
    await world.pass(11_000);
    await expect(reconnect(world['copy of g1'], { g2: 'copy of g2' })).rejects.toThrow(
      `the original group ${running} still responds`,
    );
    expect(world.g3.directory.groups.get(0).clusterId).toBe('g1');
  });
});

/** The database has gone from g1 to g2 to g3, which all keep their data, and g3 is given up. */
async function loseOwner() {
  const world = await GroupWorld.open(4);
  const database = await world.create('app', 'g1');
  const setting = { target: '/backups', everyMs: 1000, keepMs: 1000, recipients: [] };
  await world.g1.write({ kind: 'setBackup', setting });
  for (const name of ['g1', 'g2', 'g3']) {
    await world.move(database, name);
    put(world[name], database, name);
  }
  world.g3.isDown = true;
  await world.g1.administer({ remove: { name: 'g3', force: true } });
  await world.g1.write({ kind: 'setBackup', setting: undefined });
  const force = async (group, takesCopy = false) => {
    await world.g1.administer({ move: { database, group, force: true, takesCopy } });
    await world.pass(5000);
  };
  return { world, database, force };
}

describe('after a group is given up', () => {
  test('a forced move takes the newest copy, and the older is kept for a time', async () => {
    const { world, database, force } = await loseOwner();
    expect((await world.g1.overview()).copies).toMatchObject([{ group: 'g2' }, { group: 'g1' }]);
    for (const group of ['g4', 'g1'])
      await expect(force(group)).rejects.toThrow(/g2 has a complete copy, from \d{4}-/);
    await force('g2');
    expect([has(world.g2, database, 'g2'), has(world.g1, database, 'g1')]).toEqual([true, true]);
    world.clock.jump(asideMs);
    await world.pass(6000);
    expect(await world.g1.driven.storedKeys('d')).toEqual([]);
  });

  test('the last copies are kept however long no group owns the database', async () => {
    const { world } = await loseOwner();
    world.clock.jump(2 * asideMs);
    await world.pass(6000);
    expect((await world.g1.overview()).copies).toHaveLength(2);
  });

  test('bringing it back neither stops the first group in vain nor repeats a drop that a restore undid', async () => {
    const world = await GroupWorld.open(3);
    const { g2, g3 } = world;
    const database = await world.create('app', 'g1');
    const restore = await world.g1.copy();
    g2.isDown = true;
    await world.g1.write(drop('app'));
    await g3.driven.cleanUp();
    const g1 = await restore({ isRestored: true });
    [g2.isDown, g3.isDown] = [false, true];
    await world.pass(11_000);
    await g1.administer({ remove: { name: 'g3', force: true } });
    await reconnect(g1);
    [g2.isDown, g3.isDown] = [true, false];
    await expect(reconnect(g1, { g3: 'g3' })).rejects.toThrow('g2 is unavailable');
    expect(put(g1, database, 'a')).toBe('committed');
    g2.isDown = false;
    await reconnect(g1, { g3: 'g3' });
    expect([namesIn(g3), has(g1, database, 'a')]).toEqual([['app'], true]);
  });

  test('its late response to an earlier call does not stop the first group', async () => {
    const world = await GroupWorld.open();
    const putBack = await world.g1.copy();
    await world.create('later', 'g2');
    world.g2.isDown = true;
    const g1 = await putBack();
    const asked = g1.groups.links.call(1, { hello: true }, world.deadline);
    await g1.administer({ remove: { name: 'g2', force: true } });
    world.g2.isDown = false;
    await expect(world.finish(asked)).rejects.toThrow('g2 was removed');
    expect(put(g1, 0, 'a')).toBe('committed');
  });

  test('the group can be brought back with its databases', async () => {
    const { world, database } = await loseOwner();
    world.g3.isDown = false;
    await world.until(() => world.ownersOf(database).length === 0);
    await reconnect(world.g1, { g3: 'g3' });
    expect([world.ownersOf(database), has(world.g3, database, 'g3')]).toEqual([['g3'], true]);
  });

  test('its copy is set aside if the database has gone on without it, and can be taken', async () => {
    const { world, database, force } = await loseOwner();
    await force('g2');
    const lackedWriteMs = world.clock.wall();
    world.g3.isDown = false;
    await world.pass(5000);
    world.clock.jump(2 * asideMs);
    await reconnect(world.g1, { g3: 'g3' });
    await world.pass(5000);
    expect(world.ownersOf(database)).toEqual(['g2']);
    const { copies } = await world.g1.overview();
    expect(copies.find(({ group }) => group === 'g3').servedUntilMs).toBeLessThan(lackedWriteMs);
    await expect(force('g4', true)).rejects.toThrow('keeps no copy');
    await force('g3', true);
    expect([world.ownersOf(database), has(world.g3, database, 'g3')]).toEqual([['g3'], true]);
    expect(has(world.g2, database, 'g2')).toBe(true);
  });
});
