/** Compares Deno's own database with a local cluster: concurrent streams of random operations, each with its own seed and database. */
import { Command } from 'commander';
import { runStreams } from '../system/clients/differential/streams.ts';
import { slowElections, startKvCluster } from '../support/cluster/kv-cluster.ts';
import { elapsedSince, fail, print } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

type Options = { readonly streams: number; readonly steps: number; readonly seed: number };

export const command = new Command()
  .option('--streams <n>', 'concurrent streams', integer(1, 64), 8)
  .option('--steps <n>', 'operations per stream', integer(), 25_000)
  .option('--seed <n>', 'seed of the first stream', integer(), 1)
  .action(async ({ streams, steps, seed }: Options) => {
    await using cluster = await startKvCluster(slowElections);
    const startedAt = performance.now();
    const results = await runStreams(cluster, { streams, steps, firstSeed: seed });
    for (const { output } of results) print(output);
    const rate = Math.round((streams * steps * 1000) / (performance.now() - startedAt));
    print(`${streams} x ${steps} steps in ${elapsedSince(startedAt)}: ${rate} per second`);
    const failed = results.filter(({ exitCode }) => exitCode !== 0);
    print(`${failed.length} of ${streams} streams found a difference`);
    if (failed.length > 0) fail(cluster.logs());
  });
