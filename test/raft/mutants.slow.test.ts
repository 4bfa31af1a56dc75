/**
 * Each mutant must fail the random walk or change its script's transcript. A survivor means that a rule is untested.
 * The full tier runs a sample, and `npm run mutants -- core` all of them.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { loadMutant, scriptMutants, walkMutants } from '../support/raft/mutants.ts';
import type { CoreClass, WalkMutant } from '../support/raft/mutants.ts';
import {
  membershipScriptMutants,
  membershipWalkMutants,
} from '../support/raft/mutants-of-membership.ts';
import {
  readLeaseScriptMutants,
  readLeaseWalkMutants,
} from '../support/raft/mutants-of-read-leases.ts';
import { runScript } from '../support/raft/script.ts';
import { ScriptWorld } from '../support/raft/script-world.ts';
import { walk, walkSteps } from '../support/raft/walk.ts';
import { scaled, shareOf } from '../support/share.ts';

/** Inside the tree, so that a mutant's imports resolve as usual. */
const temporary = join(import.meta.dirname, '../../.tmp');
let folder = '';
beforeAll(() => {
  mkdirSync(temporary, { recursive: true });
  folder = mkdtempSync(join(temporary, 'mutants-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

function chosen<Mutant>(mutants: readonly Mutant[]): readonly Mutant[] {
  // oxlint-disable-next-line node/no-process-env -- set by test/mutants/main.ts
  return process.env['ALL_MUTANTS'] === '1'
    ? mutants
    : shareOf(mutants, scaled(mutants.length / 5));
}

/** Returns the error of the first failing seed up to `seedsMax`. */
function firstFailure(
  coreClass: CoreClass,
  { seedsMax, hasReadLeases }: WalkMutant,
): string | undefined {
  for (let seed = 1; seed <= seedsMax; seed += 1) {
    try {
      walk({ seed, steps: walkSteps, hasReadLeases, coreClass });
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }
  return undefined;
}

/** Returns undefined if the script throws. */
function transcriptOf(text: string, coreClass?: CoreClass): string | undefined {
  const world = new ScriptWorld(coreClass);
  try {
    return runScript(text, (command) => world.execute(command));
  } catch {
    return undefined;
  }
}

describe('the walk catches', () => {
  it.each(chosen([...walkMutants, ...membershipWalkMutants, ...readLeaseWalkMutants]))(
    '$rule',
    async (mutant) => {
      const coreClass = await loadMutant(mutant, folder);
      expect(firstFailure(coreClass, mutant)).toMatch(mutant.caughtBy);
    },
  );
});

describe('a script catches', () => {
  it.each(chosen([...scriptMutants, ...membershipScriptMutants, ...readLeaseScriptMutants]))(
    '$rule',
    async (mutant) => {
      const path = join(import.meta.dirname, 'scripts', `${mutant.script}.txt`);
      const text = readFileSync(path, 'utf8');
      expect(transcriptOf(text)).toBe(text);
      expect(transcriptOf(text, await loadMutant(mutant, folder))).not.toBe(text);
    },
  );
});
