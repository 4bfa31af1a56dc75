/** Applies mutants to copies of the build, and runs `kvorum chaos` from each copy until it finds a breach of safety. Fails if a mutant survives. */
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { simMutants } from '../support/sim/mutants.ts';
import { applyMutant } from '../support/sim/apply-mutant.ts';
import { fail, failedExitCode, print } from '../../scripts/lib/report.ts';
import { showsBreach } from './safety.ts';

const build = join(import.meta.dirname, '../..');
/** Inside the checkout, so that the copies find node_modules. */
const temporary = join(build, '..', '.tmp');
const minutes = '0.67';
const seedsMax = 5;

/** Each mutant by its name in test/support/sim/mutants.ts, with the faults that expose it. */
const mutants = [
  { rule: 'Q-6: a leader serves reads without asking for its lease', faults: 'pause,isolation' },
  { rule: 'P-3: an acknowledgement leaves before the entry is durable', faults: 'power-cut' },
  { rule: 'W-1: a batch counts as durable when it is written', faults: 'power-cut' },
  { rule: 'G-4: the commit index does not wait for holders', faults: 'holder-slow --regions' },
];

/** Ctrl-C also reaches the chaos run. It stops its nodes first, and only then are the copies removed. */
let isInterrupted = false;
process.on('SIGINT', () => {
  isInterrupted = true;
});

/** Runs chaos from the build in `folder`. Returns the failed checks. */
async function findFailedChecks(folder: string, options: readonly string[]): Promise<string[]> {
  const program = join(folder, 'bundle/kvorum.js');
  const child = spawn(process.execPath, [program, 'chaos', ...options], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  const code = await new Promise((resolve) => child.once('close', resolve));
  if (isInterrupted) throw new Error('interrupted');
  if (code !== 0 && code !== failedExitCode) throw new Error(`chaos ended with ${String(code)}`);
  return output.split('\n').filter((line) => line.includes('✘'));
}

/** Returns the options of the first run with a breach of safety, and its failed checks; undefined if no run had a breach. */
async function search({ rule, faults }: (typeof mutants)[number]): Promise<string | undefined> {
  const mutant = simMutants.find((each) => each.rule === rule);
  if (mutant === undefined) throw new Error(`there is no mutant "${rule}"`);
  mkdirSync(temporary, { recursive: true });
  const folder = mkdtempSync(join(temporary, 'chaos-mutants-'));
  try {
    const copy = join(folder, 'dist');
    cpSync(build, copy, { recursive: true });
    applyMutant(mutant, { folder: copy, ending: '.js' });
    // The nodes run the bundle, which does not have the mutant yet.
    execFileSync(process.execPath, [join(build, '..', 'scripts', 'bundle.mjs'), copy]);
    for (let seed = 1; seed <= seedsMax; seed += 1) {
      const options = `--seed ${seed} --minutes ${minutes} --faults ${faults}`;
      const directory = join(folder, `run-${seed}`);
      const failed = await findFailedChecks(copy, [...options.split(' '), '--dir', directory]);
      const report = [`\`${options}\``, ...failed].join('\n');
      if (showsBreach(report)) return report;
      if (failed.length > 0) print(`${rule}: failed checks, but no breach of safety: ${report}`);
    }
    return undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const command = new Command().action(async () => {
  for (const each of mutants) {
    const found = await search(each);
    if (found === undefined) fail(`${each.rule}: not caught within ${seedsMax} seeds`);
    else print(`${each.rule}: ${found}`);
  }
});
