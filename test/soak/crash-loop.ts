/** Kills, restarts and pauses single nodes of a cluster under load. No acknowledged write may be lost, and no strong read may be stale. */
import { Command } from 'commander';
import { runCrashLoop } from '../support/cluster/cluster-crash-loop.ts';
import { TestCluster } from '../support/cluster/cluster-process.ts';
import { elapsedSince, fail, print } from '../../scripts/lib/report.ts';
import { integer, randomSeed } from '../../scripts/lib/runner.ts';

export const command = new Command()
  .option('--rounds <n>', 'faults to inject', integer(), 500)
  .option('--seed <n>', 'random seed', integer(0), randomSeed())
  .action(async ({ rounds, seed }: { readonly rounds: number; readonly seed: number }) => {
    print(`seed ${seed}, ${rounds} rounds`);
    const startedAt = performance.now();
    await using cluster = await TestCluster.start();
    const result = await runCrashLoop({ cluster, rounds, seed, report: print });
    print(
      `seed ${seed}: ${result.rounds} rounds in ${elapsedSince(startedAt)}, ${result.acknowledgedWrites} writes acknowledged, ` +
        `${result.unknownWrites} of unknown outcome, ${result.strongReads} strong reads`,
    );
    if (result.violation === undefined)
      print('no acknowledged write was lost and no strong read was stale');
    else fail(`${result.violation}\n${cluster.logs()}`);
  });
