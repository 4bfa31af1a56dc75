/** Enqueues and handles messages while leaders and consumer processes are killed. Each message must take effect exactly once. */
import { Command } from 'commander';
import { TestCluster } from '../support/cluster/cluster-process.ts';
import { runQueueLoop } from '../support/cluster/queue-loop.ts';
import { elapsedSince, fail, print } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

export const command = new Command()
  .option('--messages <n>', 'messages to enqueue', integer(), 100_000)
  .option('--kills <n>', 'kills of the leader, and as many of consumers', integer(0), 20)
  .action(async ({ messages, kills }: { readonly messages: number; readonly kills: number }) => {
    const startedAt = performance.now();
    await using cluster = await TestCluster.start();
    const result = await runQueueLoop(cluster, { messages, batch: 50, kills, report: print });
    const { wrong, heldByKilled, doneLater, deadLetters } = result;
    print(
      `${messages} messages in ${elapsedSince(startedAt)}, over ${kills} kills of the leader and ${kills} of consumers, which held ` +
        `${heldByKilled}; ${doneLater} were handled on redelivery`,
    );
    if (wrong.length + deadLetters === 0) print('each message took effect once');
    else
      fail(
        `${deadLetters} dead letters; not handled exactly once: ${wrong.slice(0, 20).join(', ')}\n${cluster.logs()}`,
      );
  });
