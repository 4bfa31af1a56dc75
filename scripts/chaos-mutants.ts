/**
 * Plants faults into copies of the build, and runs chaos on real nodes of each until a check fails.
 *
 *   npm run chaos:mutants
 *
 * Exit codes: 0 every fault was found, 10 one was not, 1 anything else. Ctrl-C ends the run of chaos in order, and then this.
 */
import { spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { simMutants } from '../test/support/sim/mutants.ts';
import { plantInto } from '../test/support/sim/planting.ts';

const build = join(import.meta.dirname, '..');
/** Beside the build, so that packages are found. */
const temporary = join(build, '..', '.tmp');
const minutes = '0.67';
const seedsMax = 5;
const violationCode = 10;

/** What `test/support/sim/mutants.ts` calls it, and the faults under which it shows. */
const planted = [
  { rule: 'Q-6: a leader serves reads without asking for its lease', faults: 'pause,isolation' },
  { rule: 'P-3: an acknowledgement leaves before the entry is durable', faults: 'power-cut' },
  { rule: 'W-1: a batch counts as durable when it is written', faults: 'power-cut' },
];

/** A terminal sends the signal to the run of chaos, too: its nodes end first, and then the copies can go. */
let isInterrupted = false;
process.on('SIGINT', () => {
  isInterrupted = true;
});

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Runs chaos from the build in `folder`. Gives the checks that failed. */
async function findFailedChecks(folder: string, options: readonly string[]): Promise<string[]> {
  const program = join(folder, 'cmd/kvorum.js');
  const child = spawn(process.execPath, [program, 'chaos', ...options], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  const code = await new Promise((resolve) => child.once('close', resolve));
  if (isInterrupted) throw new Error('interrupted');
  if (code !== 0 && code !== violationCode) throw new Error(`chaos ended with ${String(code)}`);
  return output.split('\n').filter((line) => line.includes('✘'));
}

/** The options with which a check failed first, and what failed; undefined if none did. */
async function search({ rule, faults }: (typeof planted)[number]): Promise<string | undefined> {
  const mutant = simMutants.find((each) => each.rule === rule);
  if (mutant === undefined) throw new Error(`there is no planted fault "${rule}"`);
  mkdirSync(temporary, { recursive: true });
  const folder = mkdtempSync(join(temporary, 'chaos-mutants-'));
  try {
    const copy = join(folder, 'dist');
    cpSync(build, copy, { recursive: true });
    plantInto(mutant, { folder: copy, ending: '.js' });
    for (let seed = 1; seed <= seedsMax; seed += 1) {
      const options = `--seed ${seed} --minutes ${minutes} --faults ${faults}`;
      const directory = join(folder, `run-${seed}`);
      const failed = await findFailedChecks(copy, [...options.split(' '), '--dir', directory]);
      if (failed.length > 0) return [`\`${options}\``, ...failed].join('\n');
    }
    return undefined;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

for (const each of planted) {
  const found = await search(each);
  print(`${each.rule}: ${found ?? `not found with ${seedsMax} seeds`}`);
  if (found === undefined) process.exitCode = violationCode;
}
