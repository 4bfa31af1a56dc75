/** For each mutant, a seed that catches it until the simulator's draws change. `npm run mutants -- sim --refresh` writes them. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { simMutants } from './mutants.ts';

/** From the root of the repository. */
export const knownSeedsPath = 'test/support/sim/known-seeds.json';

export function readKnownSeeds(path: string): Readonly<Record<string, number>> {
  return JSON.parse(readFileSync(path, 'utf8'));
}

/** Keeps the order of the mutants, and drops the seeds of mutants that no longer exist. */
export function saveKnownSeed(path: string, mutantRule: string, seed: number): void {
  const seeds = { ...readKnownSeeds(path), [mutantRule]: seed };
  const rules = simMutants.map(({ rule }) => rule);
  // A worker may be reading the file.
  writeFileSync(`${path}.tmp`, `${JSON.stringify(seeds, rules, 2)}\n`);
  renameSync(`${path}.tmp`, path);
}
