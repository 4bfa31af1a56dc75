import { describe, expect, it } from 'vitest';
import { between, chance } from '../../../verify/sim/seeded-random.ts';
import type { Mutant } from '../../support/rpc/forwarding-world.ts';
import { ForwardingWorld } from '../../support/rpc/forwarding-world.ts';

const seeds = Array.from({ length: 60 }, (_, position) => position + 1);
const writesPerRun = 50;

type Run = { readonly hasElections?: boolean; readonly fault?: Mutant };

/** Runs one seed and returns its violations. */
async function run(seed: number, { hasElections = false, fault }: Run): Promise<readonly string[]> {
  const world = new ForwardingWorld(seed, fault);
  const { clock, random } = world.schedule;
  for (let count = 0; count < writesPerRun; count++) {
    void world.write();
    await clock.advance(between(random, 0, 60));
    if (chance(random, 0.12)) world.breakStreams();
    if (hasElections && chance(random, 0.06)) world.leader.stepDown();
    if (seed % 2 === 0 && chance(random, 0.05)) world.moveLeader(`h:${count}`);
  }
  world.schedule.isHealed = true;
  // Long enough to detect the last broken stream and to fetch the leader's log end.
  await clock.advance(8000);
  return world.violations().map((violation) => `seed ${seed}: ${violation}`);
}

describe('a forwarded write executes at most once, and its client gets the correct outcome in time', () => {
  it.each([
    ['while connections break', false],
    ['while connections break and leaders change', true],
  ])('%s', async (_, hasElections) => {
    const violations: string[] = [];
    for (const seed of seeds) violations.push(...(await run(seed, { hasElections })));
    expect(violations).toEqual([]);
  });

  it.each<Mutant>(['older streams stay open', 'the reported log end is too early'])(
    'the model catches the mutant "%s"',
    async (fault) => {
      const violations: string[] = [];
      for (const seed of seeds) {
        if (violations.length === 0) violations.push(...(await run(seed, { fault })));
      }
      expect(violations.join('\n')).toContain('executed 2 times');
    },
  );
});
