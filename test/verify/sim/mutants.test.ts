/** Every mutant of the simulator still applies to the sources. `mutants.long.test.ts` runs some of them. */
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findSeed } from '../../support/sim/find-seed.ts';
import { knownSeedsPath, readKnownSeeds } from '../../support/sim/known-seeds.ts';
import { simMutants } from '../../support/sim/mutants.ts';

const root = join(import.meta.dirname, '../../..');

it.each(simMutants)('$rule: matches the source exactly once', (mutant) => {
  for (const { file, find } of mutant.also ? [mutant, mutant.also] : [mutant]) {
    expect(readFileSync(join(root, `${file}.ts`), 'utf8').split(find)).toHaveLength(2);
    // The compiler moves the body of a one-line `if` to its own line, so such a text would not match the build.
    expect(find).not.toMatch(/\) (return|throw|continue|break)\b/);
  }
});

it('each mutant has a known seed of its own', () => {
  const known = Object.keys(readKnownSeeds(join(root, knownSeedsPath)));
  expect(known.toSorted(), 'run: npm run mutants -- sim --refresh --only NAME').toEqual(
    simMutants.map(({ rule }) => rule).toSorted(),
  );
});

it('a search names the seed of a crash, and of an unhandled rejection', async () => {
  const events = new EventEmitter();
  const simulate = ({ seed }) => {
    if (seed === 2) process.nextTick(() => events.emit('unhandledRejection', 'lost'));
    return seed === 4 ? Promise.reject(new Error('crash')) : Promise.resolve({});
  };
  await expect(findSeed({}, [1, 2, 3], simulate, events)).rejects.toThrow(
    'seed 2: unhandled rejection: lost',
  );
  await expect(findSeed({}, [3, 4], simulate, events)).rejects.toThrow('seed 4: Error: crash');
  expect(events.eventNames()).toEqual([]);
});
