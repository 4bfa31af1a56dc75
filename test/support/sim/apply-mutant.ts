/**
 * Applies a mutant to a copy of the code, and simulates the copy. A mutant replaces a text that occurs exactly once in one
 * file and survives compilation unchanged, so it applies to the sources and to a build alike.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { build } from 'esbuild';
import type { RunChoice, RunResult, simulate } from '../../../verify/sim/index.ts';
import type { RunOptions } from '../../../verify/sim/run.ts';
import { isWorkloadEnabled } from '../../../verify/sim/seeded-random.ts';
import type { Stage } from '../../../verify/sim/stage.ts';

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
  /** Only runs with a long transfer do. */
  readonly transfers?: true;
  /** Every run with groups has an operator's recoveries. Otherwise none has. */
  readonly recoveries?: true;
  /** Every run has the index workload. Otherwise none has, which saves time. */
  readonly indexes?: true | 'selective' | 'leading';
  /** Every run changes signing keys. Otherwise none does. */
  readonly signingKeys?: true;
  /** Queue messages have ordering keys. Otherwise none has. */
  readonly ordering?: true;
  /** Every run has the booking workload. Otherwise none has. */
  readonly bookings?: true;
  /** In every run, programs save keys without waiting. Otherwise in none. */
  readonly savers?: true;
  /** Every run restores copies with queued jobs. */
  readonly copies?: true;
  /** Every run has live lists. Otherwise none has. */
  readonly liveLists?: true;
  /** Brings about the scenario that shows the mutant, if few seeds reach it by chance. */
  readonly stage?: Stage;
  /** The search leaves out the seeds that lack one of these optional workloads. */
  readonly workloads?: readonly string[];
  /** It also leaves out the seeds for which this is false. */
  readonly suits?: (seed: number) => boolean;
  /** The search goes on past findings of any other rule. */
  readonly foundAs?: string;
  /** The seeds from 1 to this must catch the mutant. At most 4000. */
  readonly seedsMax: number;
};

/** The known seed comes first. If it is outdated, the search costs more time but still succeeds. */
export function seedsOf(
  { seedsMax, suits, workloads = [] }: SimMutant,
  knownSeed = 1,
): readonly number[] {
  return [...new Set([knownSeed, ...Array.from({ length: seedsMax }, (_, at) => at + 1)])].filter(
    (seed) => suits?.(seed) !== false && workloads.every((name) => isWorkloadEnabled(seed, name)),
  );
}

export function runOf(
  {
    indexes,
    bookings,
    groups,
    liveLists,
    ordering,
    recoveries,
    savers,
    copies,
    signingKeys,
    stage,
    transfers,
  }: SimMutant,
  choice: RunChoice,
): RunOptions {
  return {
    ...choice,
    groups,
    transfers,
    recoveries: recoveries === true,
    liveLists: liveLists === true,
    stage,
    indexes: indexes !== undefined,
    selectiveIndexes: indexes === 'leading' ? indexes : indexes === 'selective',
    signingKeys: signingKeys === true,
    ordering: ordering === true,
    bookings: bookings === true,
    copies: copies === true,
    savers: savers === true,
  };
}

export type Simulate = (choice: RunChoice) => Promise<RunResult>;

/** What a mutant throws when a rename has outdated its `replace`. That is a defect of the mutant, not a detection. */
const brokenMutantPattern = /\b(?:Reference|Syntax|Type)Error\b/;

/**
 * Bundles the simulator at `root` (sources or build) with the mutant into `folder`, and loads it. The
 * returned function rejects if the mutated code crashes with a programming error.
 */
export async function loadSimMutant(
  mutant: SimMutant,
  place: { readonly root: string; readonly folder: string },
): Promise<Simulate> {
  const { root, folder } = place;
  const ending = existsSync(join(root, 'verify/sim/index.ts')) ? '.ts' : '.js';
  const mutated = mutatedFiles(mutant, root, ending);
  const outfile = join(folder, 'sim.mjs');
  await build({
    entryPoints: [join(root, `verify/sim/index${ending}`)],
    outfile,
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    target: 'node26',
    logLevel: 'error',
    plugins: [
      {
        name: 'mutant',
        setup: (bundler) => {
          for (const [path, contents] of mutated) {
            const filter = new RegExp(`${relative(root, path)}$`);
            bundler.onLoad({ filter }, () => ({ contents, loader: 'default' }));
          }
        },
      },
    ],
  });
  const loaded = (await import(outfile)) as {
    readonly simulate: typeof simulate;
  };
  return async (choice) => {
    const result = await loaded.simulate(runOf(mutant, choice));
    const message = result.finding?.message ?? '';
    if (brokenMutantPattern.test(message)) throw new Error(message);
    return result;
  };
}

/** Applies the mutant to the tree in `folder`. Throws unless its text occurs exactly once. */
export function applyMutant(
  mutant: SimMutant,
  { folder, ending }: { readonly folder: string; readonly ending: '.ts' | '.js' },
): void {
  for (const [path, text] of mutatedFiles(mutant, folder, ending)) writeFileSync(path, text);
}

function mutatedFiles(mutant: SimMutant, root: string, ending: string): Map<string, string> {
  const texts = new Map<string, string>();
  for (const { file, find, replace } of mutant.also ? [mutant, mutant.also] : [mutant]) {
    const path = join(root, `${file}${ending}`);
    const around = (texts.get(path) ?? readFileSync(path, 'utf8')).split(find);
    if (around.length !== 2)
      throw new Error(`${mutant.rule}: ${around.length - 1} matches in ${file}`);
    texts.set(path, around.join(replace));
  }
  return texts;
}
