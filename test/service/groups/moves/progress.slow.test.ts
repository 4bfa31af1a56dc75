/** A move has a fit target, fills its link, takes its turn, and says when it does not advance. */
import { expect, test } from 'vitest';
import { pause } from '../../../../base/clock.ts';
import { seededRandom } from '../../../support/seeded-random.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { GroupWorld } from '../group-world.ts';

const put = (group, name) => group.apply(atomic({ mutations: [setOf([name], bytesValue(1))] }));
const begin = (world, database, group) => world.g1.administer({ move: { database, group } });
const problemsOf = async (world) => (await world.g1.overview()).moves.map(({ problem }) => problem);

/** A batch has 8 entries. */
async function filled(count) {
  const world = await GroupWorld.open();
  for (let number = 0; number < count; number += 1) put(world.g1, number);
  return world;
}

/** Writes that must wait come later, as those of real clients do. */
function keepWriting({ clock, g1 }, perSecond) {
  let [due, written] = [0, 0];
  const write = () => {
    due += perSecond / 20;
    if (!g1.groups.holdsWrites(0)) while (written < due) put(g1, -(written += 1));
    clock.after(50, write);
  };
  write();
}

function jumpAhead({ driven, world }, ms) {
  driven.now = world.clock.wall() + ms;
  driven.apply({ kind: 'addReads', reads: [] });
}

test('over a long link, a move ends under more writes than one batch a round trip carries', async () => {
  const world = await filled(1600);
  world.beforeCall = () => pause(world.clock, 100);
  keepWriting(world, 400);
  await begin(world, 0, 'g2');
  // One call at a time would need 400 round trips without any writes.
  await world.until(() => world.g2.directory.serves(0), 8000);
  expect(await world.g2.records('d')).toEqual(await world.g1.records('d'));
});

test('a slow target has few batches waiting', async () => {
  const world = await filled(400);
  let [freeAt, longestMs] = [0, 0];
  world.beforeCall = async ({ step }) => {
    const now = world.clock.monotonic();
    if (!step?.copy) return;
    freeAt = Math.max(freeAt, now) + 50;
    longestMs = Math.max(longestMs, freeAt - now);
    await pause(world.clock, freeAt - now);
  };
  await world.move(0, 'g2');
  expect(longestMs).toBeLessThanOrEqual(150);
});

test.each([1, 2])(
  'seed %i: calls that overtake each other do not fail the attempt',
  async (seed) => {
    const [world, random] = [await filled(300), seededRandom(seed)];
    world.beforeCall = () => pause(world.clock, 20 + 20 * random.next());
    keepWriting(world, 40);
    await world.move(0, 'g2');
    expect(world.g1.directory.locationOf(0).revision).toBe(2);
    expect(await world.g2.records('d')).toEqual(await world.g1.records('d'));
  },
);

test('a move that writes outrun says so, and its sender gives up its worker', async () => {
  const world = await filled(40);
  let [freeAt, senderCount] = [0, 0];
  world.beforeCall = async ({ step }) => {
    const now = world.clock.monotonic();
    if (step?.action === 'arrive') senderCount += 1;
    if (step?.copy) await pause(world.clock, (freeAt = Math.max(freeAt, now) + 500) - now);
  };
  keepWriting(world, 30);
  await begin(world, 0, 'g2');
  await world.pass(15_000);
  expect(await problemsOf(world)).toEqual(['the database changes faster than the target takes it']);
  expect(senderCount).toBe(1);
  await world.until(() => senderCount > 1, 60_000);
});

test('a move whose target stops responding says so before its call times out', async () => {
  const world = await filled(40);
  world.beforeCall = ({ step }) => step?.copy && pause(world.clock, 20_000);
  await begin(world, 0, 'g2');
  await world.pass(11_000);
  expect(await problemsOf(world)).toEqual(['group g2 is slow to respond']);
});

test.each([
  ['before the move', () => true],
  ['during the copy', ({ step }) => step?.copy],
  ['after the seal', ({ step }) => step?.activate],
])("a target's log clock that jumps ahead %s delays the move (Z-7)", async (_, isDue) => {
  const world = await filled(1);
  world.beforeCall = (request) => isDue(request) && jumpAhead(world.g2, 120_000);
  await begin(world, 0, 'g2');
  await world.pass(3000);
  const { moves, groups } = await world.g1.overview();
  expect(moves[0].problem).toMatch(/g2 has a log clock that is 120.* ahead of that of g1/);
  expect([world.ownersOf(0), groups[1].concerns[0].kind]).toEqual([['g1'], 'clock']);
  world.beforeCall = undefined;
  world.clock.jump(120_000);
  await world.whenSettled(0);
  expect(world.ownersOf(0)).toEqual(['g2']);
});

test('nothing is copied to a group that lacks the space', async () => {
  const world = await filled(1);
  [world.g1.size, world.g2.freeBytes] = [{ entries: 1, bytes: 2000 }, 1000];
  expect((await world.g1.overview('default')).groups[1].concerns).toMatchObject([
    { kind: 'space' },
  ]);
  await begin(world, 0, 'g2');
  await world.pass(1000);
  expect(await problemsOf(world)).toEqual([expect.stringContaining('short of disk space')]);
  expect(world.g2.directory.ownershipOf(0).state).toBe('absent');
});

test('a group that cannot copy the directory is reported and avoided, and holds up no drain', async () => {
  const world = await GroupWorld.open(3);
  const [shop, blog] = [await world.create('shop', 'g2'), await world.create('blog', 'g3')];
  await world.create('other', 'g1');
  world.g2.isDeaf = true;
  await begin(world, shop, 'g1');
  await world.g1.administer({ remove: { name: 'g3' } });
  await world.pass(8000);
  expect(await problemsOf(world)).toEqual([
    expect.stringContaining('g2 cannot copy the directory'),
  ]);
  expect([blog, await world.create('fresh')].flatMap((each) => world.ownersOf(each))).toEqual([
    'g1',
    'g1',
  ]);
  world.g2.isDeaf = false;
  await world.whenSettled(shop);
  expect((await world.g1.overview()).groups[1].concerns).toEqual([]);
});

test('moves to groups that are down leave another move its turn', async () => {
  const world = await GroupWorld.open(4);
  const databases = [];
  for (const name of 'abcdefghij') databases.push(await world.create(name, 'g1'));
  const urgent = await world.create('urgent', 'g1');
  world.g2.isDown = world.g3.isDown = true;
  for (const [at, database] of databases.entries())
    await begin(world, database, `g${2 + (at % 2)}`);
  await begin(world, urgent, 'g4');
  await world.until(() => world.g4.directory.serves(urgent), 12_000);
  await world.whenSettled(urgent);
  expect(await problemsOf(world)).toEqual(
    databases.map(() => expect.stringContaining('unavailable')),
  );
});
