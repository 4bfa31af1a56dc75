/** Signing keys in the directory (U-2). */
import { expect, test } from 'vitest';
import { term } from '../../support/storage/driven-machine.ts';
import { signingKeyOf } from '../../support/storage/every-record.ts';
import { GroupWorld } from './group-world.ts';

const removalOf = (number, database) => ({
  kind: 'removeSigningKey',
  database,
  id: `key${number}`,
  requestId: `removal ${number}`,
});
const idsIn = ({ machine }, database) =>
  machine.catalog.signingKeysOf(database).map(({ id }) => id);
const upgrade = (group) => group.apply({ kind: 'raiseClusterVersion', term, version: 6 });

test('a change is acknowledged once the owner has it, and a later owner takes it first (Z-12)', async () => {
  const world = await GroupWorld.open(3);
  const { g1, g2, g3 } = world;
  const shop = await world.create('shop', 'g2');
  await g2.write(signingKeyOf(1, shop));
  g3.isDown = true;
  await g2.write(signingKeyOf(2, shop));
  expect(idsIn(g2, shop)).toEqual(['key1', 'key2']);
  g2.isDown = true;
  await expect(g1.write(removalOf(1, shop))).rejects.toThrow('have not applied it: g2');
  g2.isDown = false;
  await g1.write(removalOf(1, shop));
  expect([idsIn(g2, shop), idsIn(g3, shop)]).toEqual([['key2'], ['key1']]);
  g3.isDown = false;
  await world.move(shop, 'g3');
  expect(idsIn(g3, shop)).toEqual(['key2']);
});

test('a group that passed over keys at cluster version 3 gets them after its upgrade', async () => {
  const world = await GroupWorld.open(2, 3);
  const { g1, g2 } = world;
  const shop = await world.create('shop', 'g1');
  upgrade(g1);
  g1.apply(signingKeyOf(1, shop));
  world.afterCall = (_, { pulled }) => pulled && (pulled.keyRingCount = undefined);
  await world.until(() => g2.directory.version === g1.directory.version);
  expect(idsIn(g2, shop)).toEqual([]);
  world.afterCall = undefined;
  upgrade(g2);
  await world.pass(2000);
  expect(idsIn(g2, shop)).toEqual(['key1']);
});

test('after two histories, the additions and removals of both hold (Z-15)', async () => {
  const world = await GroupWorld.open();
  const { g2 } = world;
  for (const number of [1, 2, 3]) await world.g1.write(signingKeyOf(number, 0));
  const putBack = await world.g1.copy();
  for (const change of [removalOf(1, 0), signingKeyOf(4, 0)]) await world.g1.write(change);
  g2.isDown = true;
  const g1 = await putBack();
  for (const change of [removalOf(2, 0), signingKeyOf(5, 0)]) await g1.write(change);
  g2.isDown = false;
  await g1.administer({ reconnect: {} });
  for (const group of [g1, g2]) expect(idsIn(group, 0)).toEqual(['key3', 'key4', 'key5']);
});

test('a detached group removes a key alone, says so, and agrees with the first after reconnecting', async () => {
  const world = await GroupWorld.open();
  const { g1, g2 } = world;
  const shop = await world.create('shop', 'g2');
  await g2.write(signingKeyOf(1, shop));
  await (
    await g2.backUp()
  )();
  await expect(g2.write(removalOf(1, shop))).rejects.toThrow('removed only in this detached group');
  expect([idsIn(g1, shop), idsIn(g2, shop)]).toEqual([['key1'], []]);
  await g1.administer({ reconnect: {} });
  await world.pass(3000);
  expect(idsIn(g2, shop)).toEqual(idsIn(g1, shop));
});
