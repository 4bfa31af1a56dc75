/** Resumes change feeds from random versionstamps on random nodes while leaders are killed, and compares the changes with the commits. */
import { Command } from 'commander';
import { resumeOften } from '../support/cluster/changes-readers.ts';
import { TestCluster } from '../support/cluster/cluster-process.ts';
import { elapsedSince, fail, print } from '../../scripts/lib/report.ts';
import { integer } from '../../scripts/lib/runner.ts';

type Options = { readonly resumes: number; readonly kills: number; readonly seed: number };

export const command = new Command()
  .option('--resumes <n>', 'feeds resumed from a random versionstamp', integer(), 1000)
  .option('--kills <n>', 'kills of the leader', integer(0), 5)
  .option('--seed <n>', 'random seed', integer(0), 1)
  .action(async ({ resumes, kills, seed }: Options) => {
    await using cluster = await TestCluster.start();
    const startedAt = performance.now();
    const { faults, commits } = await resumeOften({ cluster, resumeCount: resumes, kills, seed });
    print(
      `${resumes} resumed feeds and 3 full ones over ${kills} kills of the leader, in ${elapsedSince(startedAt)}; ` +
        `${commits} commits under the prefix`,
    );
    if (faults.length === 0) print('every feed matched the commits');
    else fail(`${faults.length} feeds differed: ${faults.slice(0, 20).join('; ')}`);
  });
