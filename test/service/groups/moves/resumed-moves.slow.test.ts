/** A move keeps its progress (Z-21). */
import { expect, test } from 'vitest';
import { pause } from '../../../../base/clock.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { key } from '../../kv/indexed-users.ts';
import { GroupWorld } from '../group-world.ts';

const count = 800;
const put = (group, name, byte = 1) =>
  group.apply(atomic({ mutations: [setOf([name], bytesValue(byte))] }));

/** Returns a world whose link carries 80 records a second, in the middle of a move. */
async function halfway() {
  const world = Object.assign(await GroupWorld.open(), { sentCount: 0 });
  const { g1, clock } = world;
  for (let number = 0; number < count; number += 1) put(g1, number);
  g1.size = { entries: count, bytes: count * (key(0).length + 1) };
  let freeAt = 0;
  world.beforeCall = async ({ step }) => {
    if (!step?.copy) return;
    freeAt = Math.max(freeAt, clock.monotonic()) + 12.5 * step.copy.records.length;
    await pause(clock, freeAt - clock.monotonic());
  };
  world.afterCall = ({ step }) => (world.sentCount += step?.copy?.records.length ?? 0);
  await g1.administer({ move: { database: 0, group: 'g2' } });
  await world.until(() => world.sentCount >= count / 2);
  return world;
}

async function expectMoved(world, attempts = 1) {
  await world.whenSettled(0);
  expect(world.ownersOf(0)).toEqual(['g2']);
  expect(world.g1.directory.locationOf(0).revision).toBe(1 + attempts);
  expect(await world.g2.records('d')).toEqual(await world.g1.records('d'));
}

async function cutLink(world, ms) {
  world.g2.isDown = true;
  await world.pass(45_000);
  world.clock.jump(ms);
  await world.pass(15_000);
  world.g2.isDown = false;
}

test.each([
  ['a restart of the source', ({ g1 }) => g1.restart()],
  ['a restart of the target', ({ g2 }) => g2.restart()],
  ['a restart of both', ({ g1, g2 }) => g2.restart().then(() => g1.restart())],
  ['an hour without a link', (world) => cutLink(world, 3_600_000)],
])('after %s, little is sent twice', async (_, interrupt) => {
  const world = await halfway();
  put(world.g1, 3, 2);
  await interrupt(world);
  await expectMoved(world);
  expect(world.sentCount).toBeLessThan(1.1 * count);
});

test('a move that has been interrupted for a day is cancelled, and its part is deleted', async () => {
  const world = await halfway();
  await cutLink(world, 24 * 3_600_000);
  await world.until(() => world.g2.directory.ownershipOf(0).state === 'absent');
  expect([world.ownersOf(0), await world.g2.driven.storedKeys('d')]).toEqual([['g1'], []]);
});

test('many deletions that no sender has seen reach the target', async () => {
  const world = await halfway();
  await world.finish(world.g1.groups.stop());
  for (let number = 20; number < count; number += 1)
    if (number !== 200)
      world.g1.apply(atomic({ mutations: [{ kind: 'delete', key: key(number) }] }));
  await world.g1.restart();
  await expectMoved(world);
  expect(await world.g2.driven.storedKeys('d')).toHaveLength(21);
});

test("an earlier sender's late batch does not cost the copy", async () => {
  const world = await halfway();
  const { epoch, batches } = world.g2.directory.ownershipOf(0);
  const step = { database: 0, epoch, copy: { number: batches + 1 } };
  await world.g2.groups.context.change(world.g2.driven.term, { step });
  await expectMoved(world);
  expect(world.sentCount).toBeLessThan(1.1 * count);
});

test.each([
  ['updates', (number) => (number * 7919) % count],
  ['appends', (number) => count + number],
])('%s at three quarters of the link are never held, and the seal is short', async (_, nameOf) => {
  const world = await halfway();
  const { g1, g2 } = world;
  let [written, waitedMs] = [0, 0];
  await world.until(() => {
    if (g1.groups.holdsWrites(0) || !g1.directory.serves(0)) waitedMs += 50;
    else for (let each = 0; each < 3; each += 1) put(g1, nameOf((written += 1)), 2);
    return g2.directory.serves(0);
  });
  await expectMoved(world);
  expect(waitedMs).toBeLessThanOrEqual(400);
});

test('a move shows its progress and the time left, also after a restart', async () => {
  const world = await halfway();
  await world.g1.restart();
  await world.pass(2000);
  const [{ phase, entries, remainingMs }] = (await world.g1.overview()).moves;
  expect([phase, entries > 0.6 * count]).toEqual(['copying', true]);
  expect(remainingMs / (12.5 * (count - entries))).toBeCloseTo(1, 0);
});
