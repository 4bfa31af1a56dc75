import { expect, test } from 'vitest';
import { isReached, reach } from '../../support/sim/scenario.ts';
import { scenarios } from '../../support/sim/scenarios.ts';

test.each(scenarios.map((scenario) => [scenario.name, scenario]))('%s', async (_, scenario) => {
  expect(await reach(scenario), 'no run reached the scenario').toBeDefined();
});

test('a run that passes without its scenario does not count', async () => {
  const scenario = {
    name: 'the backup has a gap, without any fault',
    seconds: 1,
    play: async (_, { line }) => await line(/the backup has a gap/).then(() => true),
  };
  expect(await isReached(scenario, 1)).toBe(false);
});
