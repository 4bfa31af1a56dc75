/**
 * Applies each mutant to a copy of the build and runs seeds until the simulator catches it. Prints one table row per mutant.
 *
 * Exit codes: 0 all were caught, 2 wrong usage, 10 a mutant survived or is broken, 130 and 143 interrupted.
 */
import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { parseArgs } from 'node:util';
import { simulate as simulateIntact } from '../../verify/sim/index.ts';
import { simMutants } from '../support/sim/mutants.ts';
import { loadSimMutant, runOf, seedsOf } from '../support/sim/apply-mutant.ts';
import type { SimMutant, Simulate } from '../support/sim/apply-mutant.ts';
import { findSeed } from '../support/sim/find-seed.ts';
import { knownSeedsPath, readKnownSeeds, saveKnownSeed } from '../support/sim/known-seeds.ts';
import { execArgv } from '../../scripts/sim-flags.ts';
import { share, shareOf } from '../support/share.ts';

const root = join(import.meta.dirname, '../..');

const usage = `usage: npm run mutants -- sim [--only TEXT]... [--first SEED] [--seeds N] [--workers N] [--share] [--refresh] [--known FILE]
Runs the mutants whose name contains a TEXT (default: all), each with up to N seeds (default: its budget)
from SEED on (default: its known seed, then 1), on N processes (default: 2).
--share runs up to six, chosen by the number in TEST_SHARE.
--refresh stores each catching seed at once as the known seed, in FILE (default: ${knownSeedsPath}).`;

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true, default: [''] },
    first: { type: 'string' },
    share: { type: 'boolean', default: false },
    refresh: { type: 'boolean', default: false },
    known: { type: 'string', default: join(root, '..', knownSeedsPath) },
    seeds: { type: 'string' },
    workers: { type: 'string', default: '2' },
    help: { type: 'boolean', default: false },
    // For a worker: the index of its mutant, and the folder for its copy of the build.
    mutant: { type: 'string' },
    folder: { type: 'string', default: '' },
  },
});

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function main(): Promise<number> {
  const counts = [values.first ?? 1, values.seeds ?? 1, values.workers].map(Number);
  const named = simMutants.filter(({ rule }) => values.only.some((part) => rule.includes(part)));
  const chosen = values.share ? shareOf(named, 6) : named;
  if (
    values.help ||
    chosen.length === 0 ||
    !counts.every((n) => Number.isSafeInteger(n) && n > 0)
  ) {
    print(usage);
    return values.help ? 0 : 2;
  }
  const mutant = simMutants[Number(values.mutant)];
  return mutant === undefined ? await runAll(chosen) : await search(mutant);
}

/** Runs each mutant in a process of its own, because loaded code cannot be unloaded. */
async function runAll(mutants: readonly SimMutant[]): Promise<number> {
  const folder = mkdtempSync(join(root, 'mutants-'));
  const queue = [...mutants];
  const children = new Set<ChildProcess>();
  let interrupted: number | undefined;
  let caught = 0;
  for (const [signal, code] of [['SIGINT', 130] as const, ['SIGTERM', 143] as const]) {
    process.once(signal, () => {
      interrupted = code;
      queue.length = 0;
      for (const child of children) child.kill();
    });
  }
  const work = async (): Promise<void> => {
    for (let mutant = queue.shift(); mutant !== undefined; mutant = queue.shift()) {
      const index = simMutants.indexOf(mutant);
      const copy = join(folder, String(index));
      const args = [...process.argv.slice(2), `--mutant=${index}`, `--folder=${copy}`];
      const child = fork(import.meta.filename, args, {
        execArgv,
        stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
      });
      children.add(child);
      const { rule } = mutant;
      if (values.refresh)
        child.once('message', (seed) => saveKnownSeed(values.known, rule, Number(seed)));
      const [output] = await Promise.all([child.stdout && text(child.stdout), once(child, 'exit')]);
      children.delete(child);
      rmSync(copy, { recursive: true, force: true });
      if (interrupted !== undefined) return;
      if (child.exitCode === 0) caught += 1;
      const cells = output?.trim() || `BROKEN | | ended with ${child.signalCode ?? child.exitCode}`;
      print(`| ${rule} | ${mutant.seedsMax} | ${cells} |`);
    }
  };
  print('| Mutant | Budget | Result | Seed | Violation |\n| --- | --- | --- | --- | --- |');
  try {
    await Promise.all(Array.from({ length: Number(values.workers) }, work));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  print(`${caught} of ${mutants.length} mutants caught`);
  if (values.share) print(`Repeat: TEST_SHARE=${share ?? 0} npm run mutants -- sim --share`);
  return interrupted ?? (caught === mutants.length ? 0 : 10);
}

/** The worker: prints the last three cells of the mutant's row, and returns 0 only if the mutant was caught. */
async function search(mutant: SimMutant): Promise<number> {
  const length = Number(values.seeds ?? mutant.seedsMax);
  const knownSeed = readKnownSeeds(values.known)[mutant.rule];
  const seeds =
    values.first === undefined
      ? seedsOf({ ...mutant, seedsMax: length }, knownSeed)
      : Array.from({ length }, (_, at) => Number(values.first) + at);
  try {
    const simulate = await loadSimMutant(mutant, { root, folder: values.folder });
    const found = await findSeed(mutant, seeds, simulate);
    if (found !== undefined) {
      const { choice, finding } = found;
      const intact: Simulate = (run) => simulateIntact(runOf(mutant, run));
      // No sweep has shown that the intact code passes a stage, or a seed that is about to be stored.
      const isUnproven =
        mutant.stage !== undefined || (values.refresh && choice.seed !== knownSeed);
      if (isUnproven && (await findSeed({ regions: mutant.regions }, [choice.seed], intact)))
        throw new Error(`seed ${choice.seed} fails without the mutant too`);
      print(`caught | ${choice.seed} | ${finding.rule}: ${finding.message.split('\n')[0]}`);
      process.send?.(choice.seed);
      return 0;
    }
    print(`SURVIVED | ${seeds.length} seeds |`);
  } catch (error) {
    print(`BROKEN | | ${String(error).split('\n')[0]}`);
  }
  return 10;
}

process.exitCode = await main();
