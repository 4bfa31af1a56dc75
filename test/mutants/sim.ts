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
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { noChoice, secondsDefault, simulate as simulateIntact } from '../../verify/sim/index.ts';
import { simMutants } from '../support/sim/mutants.ts';
import { loadSimMutant, runOf, seedsOf } from '../support/sim/apply-mutant.ts';
import type { SimMutant } from '../support/sim/apply-mutant.ts';
import { execArgv } from '../../scripts/sim-flags.ts';
import { share, shareOf } from '../support/share.ts';

const root = join(import.meta.dirname, '../..');

const usage = `usage: npm run mutants -- sim [--only TEXT]... [--first SEED] [--seeds N] [--workers N] [--share]
Runs the mutants whose name contains a TEXT (default: all), each with up to N seeds (default: its budget)
from SEED on (default: its known seed, then 1), on N processes (default: 2).
--share runs up to six, chosen by the number in TEST_SHARE.`;

const { values } = parseArgs({
  options: {
    only: { type: 'string', multiple: true, default: [''] },
    first: { type: 'string' },
    share: { type: 'boolean', default: false },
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
      const [output] = await Promise.all([child.stdout && text(child.stdout), once(child, 'exit')]);
      children.delete(child);
      rmSync(copy, { recursive: true, force: true });
      if (interrupted !== undefined) return;
      if (child.exitCode === 0) caught += 1;
      const cells = output?.trim() || `BROKEN | | ended with ${child.signalCode ?? child.exitCode}`;
      print(`| ${mutant.rule} | ${mutant.seedsMax} | ${cells} |`);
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
  const seeds =
    values.first === undefined
      ? seedsOf({ ...mutant, seedsMax: length })
      : Array.from({ length }, (_, at) => Number(values.first) + at);
  try {
    const simulate = await loadSimMutant(mutant, { root, folder: values.folder });
    for (const seed of seeds) {
      const choice = { seed, seconds: secondsDefault, faults: noChoice, regions: mutant.regions };
      const { finding } = await simulate(choice);
      if (finding !== undefined && finding.rule === (mutant.foundAs ?? finding.rule)) {
        // No sweep has shown that the intact code passes a stage.
        if (mutant.stage && (await simulateIntact(runOf(mutant, choice))).finding)
          throw new Error(`seed ${seed} fails without the mutant too`);
        print(`caught | ${seed} | ${finding.rule}: ${finding.message.split('\n')[0]}`);
        return 0;
      }
      // A run never yields to the event loop.
      await nextTurn();
    }
    print(`SURVIVED | ${seeds.length} seeds |`);
  } catch (error) {
    print(`BROKEN | | ${String(error).split('\n')[0]}`);
  }
  return 10;
}

process.exitCode = await main();
