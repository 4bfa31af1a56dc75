/** Adds to counters while connections are closed between a commit and its response, and compares the counters with the acknowledged commits. */
import { Command } from 'commander';
import { TestCluster } from '../support/cluster/cluster-process.ts';
import { hiddenHost, loseReplies } from '../support/cluster/lost-replies.ts';
import { elapsedSince, fail, print } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

type Options = { readonly trials: number; readonly seed: number; readonly blindly?: true };

export const command = new Command()
  .option('--trials <n>', 'commits that lose their response', integer(), 10_000)
  .option('--seed <n>', 'random seed', integer(0), 1)
  .option('--blindly', 'retry without a session, to show that the check catches duplicates')
  .action(async ({ trials, seed, blindly }: Options) => {
    await using cluster = await TestCluster.start(3, { grpcHost: hiddenHost });
    const startedAt = performance.now();
    const commits = blindly ? 'blindly' : 'inSessions';
    const result = await loseReplies(cluster, { trials, seed, commits, report: print });
    const { lostResponses, acknowledged, counted, violations } = result;
    print(
      `${result.trials} commits lost ${lostResponses} responses in ${elapsedSince(startedAt)}; ` +
        `${acknowledged} commits acknowledged, ${counted} counted`,
    );
    if (violations.length === 0) print('each commit counted once');
    else fail(`${violations.length} violations: ${violations.slice(0, 20).join('; ')}`);
  });
