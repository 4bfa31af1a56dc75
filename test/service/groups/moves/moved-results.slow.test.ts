import { expect, test } from 'vitest';
import { countOf, pay, raise, replaced } from '../../../storage/kv/results/results-fixture.ts';
import { GroupWorld, uuidOf } from '../group-world.ts';

const replacement = (copy, keptName) => ({
  kind: 'replaceDatabase',
  id: uuidOf('app'),
  copyId: uuidOf(copy),
  keptId: uuidOf(keptName),
  keptName,
});
const countsOf = async (group) =>
  [...(await group.records('u')).values()].toSorted((a, b) => a.localeCompare(b));

async function open() {
  const world = await GroupWorld.open();
  const app = await world.create('app', 'g1');
  await world.create('copy', 'g1');
  const first = world.g1.apply(pay('old', app, 'ada'));
  return { world, app, first, g1: world.g1, g2: world.g2 };
}

test('both halves of a replacement move with their results and counts, and the undo works there', async () => {
  const { world, app, first, g1, g2 } = await open();
  const { session: id } = g1.apply({ kind: 'openSession', database: app, ttlMs: 3_600_000 });
  const inSession = {
    ...pay('s', app),
    idempotency: undefined,
    session: { id, seq: 1, ackedUpTo: 0 },
  };
  g1.apply(inSession);
  await g1.write(replacement('copy', 'kept'));
  const payments = Array.from({ length: 40 }, (_, number) => pay(`p${number}`, app, 'bob'));
  const results = payments.map((each) => g1.apply(each));
  const counts = await countsOf(g1);
  for (const group of ['g2', 'g1', 'g2']) await world.move(app, group);
  await world.move(g1.machine.catalog.findByName('kept').number, 'g2');
  await world.pass(3000);
  await g2.restart();
  expect([await g1.driven.storedKeys('eiu'), await countsOf(g2)]).toEqual([[], counts]);
  expect([inSession, ...payments].map((each) => g2.apply(each))).toEqual([replaced, ...results]);
  await g1.write(replacement('kept', 'undone'));
  g2.apply(pay('p0', app));
  expect([g2.apply(pay('old', app)), countOf(g2.driven, 'p0', app)]).toEqual([first, 1]);
});

test('a result that cluster version 4 left behind is still refused after a move', async () => {
  const world = await GroupWorld.open(1, 4);
  const { g1 } = world;
  for (const name of ['app', 'copy']) g1.apply({ kind: 'createDatabase', id: uuidOf(name), name });
  const app = g1.machine.catalog.findByName('app').number;
  g1.apply(pay('old', app, 'ada'));
  g1.apply(replacement('copy', 'kept'));
  const second = g1.apply(pay('new', app));
  raise(g1.driven, (world.version = 6));
  const g2 = await world.start('g2');
  await world.add('g2');
  await world.move(app, 'g2');
  expect(['old', 'new'].map((name) => g2.apply(pay(name, app)))).toEqual([replaced, second]);
});

test.each(['app', 'kept', 'kept app'])(
  'after a copy without results, an earlier commit is still refused once these have moved: %s',
  async (names) => {
    const { world, app, g1, g2 } = await open();
    await g1.write(replacement('copy', 'kept'));
    const numberOf = (name) => g1.machine.catalog.findByName(name).number;
    g1.apply(pay('later', numberOf('kept')));
    for (const name of names.split(' ')) {
      await world.move(numberOf(name), 'g2');
      await world.pass(3000);
    }
    const owner = names === 'kept' ? g1 : g2;
    await owner.restart();
    expect(owner.apply(pay('old', app))).toEqual(replaced);
    expect(owner.apply(pay('later', app)).kind).toBe('committed');
    const { size } = await owner.records('i');
    expect(owner.machine.findStored('midempotency')).toBe(String(size));
  },
);
