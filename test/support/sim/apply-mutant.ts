/**
 * Applies a mutant to a copy of the tree, and simulates the copy. A mutant replaces a text that occurs exactly once in one
 * file and survives compilation unchanged, so it applies to the sources and to a build alike.
 */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RunChoice, RunResult, simulate } from '../../../verify/sim/index.ts';

export type SimMutant = {
  /** The rule that is broken, and how. */
  readonly rule: string;
  /** Path from the root, without the extension. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  /** A second replacement, for a rule with two guards that each hide the loss of the other. */
  readonly also?: Pick<SimMutant, 'file' | 'find' | 'replace'>;
  /** Only runs with regions reach the mutated code. */
  readonly regions?: true;
  /** Only runs with groups do. */
  readonly groups?: true;
  /** Every run has the index workload. Otherwise none has, which saves time. */
  readonly indexes?: true;
  /** The seeds from 1 to this must catch the mutant. At most 4000. */
  readonly seedsMax: number;
  /** A seed that catches it, until the simulator's draws change. `npm run mutants -- sim` prints the current one. */
  readonly knownSeed?: number;
};

/** The known seed comes first. If it is outdated, the search costs more time but still succeeds. */
export function seedsOf({ knownSeed = 1, seedsMax }: SimMutant): readonly number[] {
  return [...new Set([knownSeed, ...Array.from({ length: seedsMax }, (_, at) => at + 1)])];
}

export type Simulate = (choice: RunChoice) => Promise<RunResult>;

/** What a mutant throws when a rename has outdated its `replace`. That is a defect of the mutant, not a detection. */
const brokenMutantPattern = /\b(?:Reference|Syntax|Type)Error\b/;

const parts = [
  'base',
  'raft',
  'storage',
  'api',
  'net',
  'service',
  'rpc',
  'node',
  'client',
  'protos',
  'verify/sim',
];

/**
 * Copies the tree at `root` (sources or build) to `folder`, applies the mutant, and loads the simulator from there. The
 * returned function rejects if the mutated code crashes with a programming error.
 */
export async function loadSimMutant(
  mutant: SimMutant,
  place: { readonly root: string; readonly folder: string },
): Promise<Simulate> {
  const { root, folder } = place;
  const ending = existsSync(join(root, 'verify/sim/index.ts')) ? '.ts' : '.js';
  mkdirSync(folder, { recursive: true });
  for (const part of parts) cpSync(join(root, part), join(folder, part), { recursive: true });
  applyMutant(mutant, { folder, ending });
  const loaded = (await import(join(folder, `verify/sim/index${ending}`))) as {
    readonly simulate: typeof simulate;
  };
  const overrides = mutant.indexes ? { indexes: true, upgradeAtMs: 0 } : { indexes: false };
  return async (choice) => {
    const result = await loaded.simulate({ ...choice, ...overrides, groups: mutant.groups });
    const message = result.finding?.message ?? '';
    if (brokenMutantPattern.test(message)) throw new Error(`seed ${choice.seed}: ${message}`);
    return result;
  };
}

/** Applies the mutant to the tree in `folder`. Throws unless its text occurs exactly once. */
export function applyMutant(
  mutant: SimMutant,
  { folder, ending }: { readonly folder: string; readonly ending: '.ts' | '.js' },
): void {
  for (const { file, find, replace } of mutant.also ? [mutant, mutant.also] : [mutant]) {
    const path = join(folder, `${file}${ending}`);
    const around = readFileSync(path, 'utf8').split(find);
    if (around.length !== 2)
      throw new Error(`${mutant.rule}: ${around.length - 1} matches in ${file}`);
    writeFileSync(path, around.join(replace));
  }
}
