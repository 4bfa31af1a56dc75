/** The balancer with many databases, from the counted writes to the finished moves. */
import { expect, test, vi } from 'vitest';
import { pause } from '../../../../base/clock.ts';
import { pick, seededRandom } from '../../../support/seeded-random.ts';
import { atomic, bytesValue, setOf } from '../../../support/storage/kv-fixture.ts';
import { GroupWorld, uuidOf } from '../group-world.ts';

async function withTenants(count, groupCount = 2, group = 0) {
  const world = await GroupWorld.open(groupCount, 5);
  const { g1 } = world;
  for (const each of world.all) each.size = { entries: 1, bytes: 10 };
  const tenants = [];
  for (let number = 0; number < count; number += 1) {
    const create = { id: uuidOf(`t${number}`), name: `t${number}`, group };
    await g1.groups.context.change(g1.driven.term, { create });
    tenants.push(g1.machine.catalog.findByName(create.name).number);
  }
  await world.pass(2000);
  return Object.assign(world, { tenants });
}

/** Each write goes to a random tenant, so the rate of one tenant is mostly noise. */
function keepWriting({ all, clock, tenants }, perSecond) {
  const random = seededRandom(1);
  const mutations = [setOf(['a'], bytesValue(1))];
  const write = () => {
    for (let count = 0; count < perSecond / 2; count += 1) {
      const database = pick(random, tenants);
      all
        .find(({ directory }) => directory.serves(database))
        ?.apply(atomic({ database, mutations }));
    }
    clock.after(500, write);
  };
  write();
}

const countIn = ({ tenants }, { directory }) =>
  tenants.filter((each) => directory.serves(each)).length;

test.each([
  [300, 2, 140],
  [150, 3, 240],
])(
  '%i tenants spread over %i groups at %i writes a second, and none moves twice',
  async (count, groupCount, rate) => {
    const world = await withTenants(count, groupCount);
    keepWriting(world, rate);
    await world.pass(80_000);
    for (const group of world.all)
      expect(Math.abs((groupCount * countIn(world, group)) / count - 1)).toBeLessThan(0.2);
    const revisions = world.tenants.map((each) => world.g1.directory.locationOf(each).revision);
    expect(Math.max(...revisions)).toBe(3);
  },
);

test('a drain runs several moves at once, also over a long link', async () => {
  const world = await withTenants(60, 3, 2);
  world.beforeCall = () => pause(world.clock, 100);
  await world.g1.administer({ remove: { name: 'g3' } });
  // One move takes eight round trips.
  await world.until(() => world.g1.directory.groups.get(2).isRemoved, 15_000);
  expect(countIn(world, world.g2)).toBeCloseTo(30, -1);
});

test('the balancer drops its plan when it is switched off', async () => {
  const world = await withTenants(100);
  world.beforeCall = () => pause(world.clock, 100);
  keepWriting(world, 140);
  await world.until(() => countIn(world, world.g2) > 0);
  await world.g1.administer({ setBalancer: false });
  await world.pass(10_000);
  expect(countIn(world, world.g2)).toBeLessThanOrEqual(12);
});

test('neither idle groups, nor a creation, nor a move visit the other databases', async () => {
  const world = await withTenants(400);
  const [moved, bystander] = [world.tenants[0], world.tenants[399]];
  for (const database of world.tenants)
    world.g1.apply({ kind: 'openSession', database, ttlMs: 600_000 });
  await world.pass(15_000);
  const spies = world.all.flatMap(({ directory, machine }) => [
    vi.spyOn(directory, 'locationOf'),
    vi.spyOn(directory, 'ownershipOf'),
    vi.spyOn(machine.usage, 'countsOf'),
  ]);
  let comparisons = 0;
  world.beforeCall = ({ compare }) => void (comparisons += Number(compare !== undefined));
  await world.create('fresh');
  await world.move(moved, 'g2');
  await world.g2.overview('fresh');
  await world.pass(20_000);
  const visited = spies.flatMap(({ mock }) => mock.calls.flat());
  expect([visited.includes(moved), visited.includes(bystander), comparisons]).toEqual([
    true,
    false,
    1,
  ]);
});
