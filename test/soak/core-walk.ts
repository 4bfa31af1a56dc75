/** Drives the Raft core with random events, seed after seed, and checks every invariant after every step. */
import { Command } from 'commander';
import { walk, walkSteps } from '../support/raft/walk.ts';
import { elapsedSince, fail, print } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

type Options = {
  readonly from: number;
  readonly seeds: number;
  readonly steps: number;
  readonly readLeases: boolean;
};

export const command = new Command()
  .option('--from <seed>', 'first seed', integer(), 1)
  .option('--seeds <n>', 'number of seeds', integer(), 1000)
  .option('--steps <n>', 'steps per seed', integer(), walkSteps)
  .option('--read-leases', 'turn read leases on', false)
  .action(({ from, seeds, steps, readLeases }: Options) => {
    const startedAt = performance.now();
    try {
      for (let seed = from; seed < from + seeds; seed += 1) {
        walk({ seed, steps, hasReadLeases: readLeases });
      }
      print(
        `seeds ${from} to ${from + seeds - 1}, ${steps} steps each: no violation, ${elapsedSince(startedAt)}`,
      );
    } catch (error) {
      fail(error instanceof Error ? error.message : String(error));
    }
  });
