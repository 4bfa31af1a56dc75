import { expect, test } from 'vitest';
import { asMonotonicMs } from '../../../base/brand.ts';
import { GroupWorld } from './group-world.ts';

test('a node learns which other groups have not shipped their last commits', async () => {
  const world = await GroupWorld.open(3);
  const ask = async () => {
    const reasons = world.g2.groups.catalog.awaitShipped(
      asMonotonicMs(world.clock.monotonic() + 1000),
    );
    await world.pass(2000);
    return await reasons;
  };
  expect(await ask()).toEqual([]);
  world.g1.unshipped = 'access denied';
  world.g3.isDown = true;
  expect(await ask()).toEqual(['group g1: access denied', expect.stringContaining('g3 is down')]);
});
