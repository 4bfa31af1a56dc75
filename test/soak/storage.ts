/** Runs the state machine on LevelDB against a model, seed after seed, until the time is up or a result is wrong. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { fail, print } from '../../scripts/lib/report.ts';
import { integer, positiveNumber, randomSeed } from '../../scripts/lib/runner.ts';
import { Violation } from './storage/model.ts';
import { noTotals, runSoak } from './storage/run.ts';
import type { SoakTotals } from './storage/run.ts';
import { runValueHistory } from './storage/value-history.ts';

const mib = 1024 * 1024;
/** Each seed writes about this many times the size of its live data. */
const roundsPerMiB = 8;
/** One seed in this many runs with the table sizes of production, and a value log. */
const productionEvery = 4;
/** Each seed first runs the value log and the change log through this many crashes of a simulated disk. */
const simulatedCrashes = 100;

type Options = {
  readonly minutes: number;
  readonly seed: number;
  readonly seeds: number;
  readonly dataMib: number;
};

function describe(totals: SoakTotals): string {
  return (
    `${Math.round(totals.writtenBytes / mib)} MiB in ${totals.commits} commits, ${totals.rounds} checkpoints, ` +
    `${totals.checks} checks, ${totals.gets} gets, ${totals.expired} entries expired, ${totals.slowLists} slow lists, ` +
    `${totals.listedEntries} entries listed, ${totals.snapshots} snapshots installed (${totals.fileSnapshots} of files), ${totals.restarts} restarts, ` +
    `${totals.crashes} crashes, ${totals.powerCuts} power cuts, ${totals.migrations} format migrations, ${totals.collectedFiles} value files collected, ` +
    `tables down to level ${totals.deepestLevel}`
  );
}

async function main(options: Options): Promise<void> {
  const { minutes, dataMib: dataMiB } = options;
  let endsAt = performance.now() + minutes * 60_000;
  process.once('SIGINT', () => (endsAt = 0));
  const shouldStop = (): boolean => performance.now() >= endsAt;
  const totals = noTotals();
  for (let seed = options.seed; seed < options.seed + options.seeds && !shouldStop(); seed += 1) {
    const directory = mkdtempSync(join(tmpdir(), 'kvorum-soak-'));
    const hasSmallTables = seed % productionEvery !== 0;
    print(`seed ${seed}: ${dataMiB} MiB in ${hasSmallTables ? 'small' : 'full-size'} tables`);
    try {
      totals.collectedFiles += await runValueHistory(seed, simulatedCrashes);
      const rounds = roundsPerMiB * dataMiB;
      await runSoak({ seed, directory, dataMiB, rounds, hasSmallTables, shouldStop }, totals);
    } catch (error) {
      print(`total: ${describe(totals)}`);
      print(`the data is kept in ${directory}`);
      print(
        `replay: npm run soak -- storage --seed ${seed} --seeds 1 --data-mib ${dataMiB} --minutes ${minutes}`,
      );
      if (!(error instanceof Violation)) throw error;
      fail(`violation: ${error.message}`);
      return;
    }
    rmSync(directory, { recursive: true });
    print(`total: ${describe(totals)}`);
  }
  print(`no violation; peak memory ${Math.round(process.resourceUsage().maxRSS / 1024)} MiB`);
}

export const command = new Command()
  .option('--minutes <n>', 'time limit', positiveNumber, 10)
  .option('--seed <n>', 'first seed', integer(0), randomSeed())
  .option('--seeds <n>', 'number of seeds', integer(), 2 ** 31)
  .option('--data-mib <n>', 'size of the live data', integer(), 250)
  .action(main);
