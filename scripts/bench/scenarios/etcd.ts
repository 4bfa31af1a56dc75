/**
 * Compares Kvorum with etcd: three nodes of each on this machine, real fsync, default settings. One generator sends the same load to each
 * leader in turn, for several rounds, and the medians are compared. Only ratios within one run are meaningful.
 */
import { writeFileSync } from 'node:fs';

import { Command, Option } from 'commander';

import { print, progress } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import {
  chooseCases,
  formatComparison,
  inRounds,
  isReadOnly,
  checkRatios,
  type Run,
  type Step,
} from '../comparison.ts';
import { etcdVersion } from '../etcd-nodes.ts';
import { MeasuredCluster } from '../measured-cluster.ts';
import { Processes } from '../processes.ts';
import { comparePeerTls } from '../peer-tls.ts';
import { plotRatios } from '../ratio-plot.ts';
import { Scraper } from '../scraper.ts';
import type { ClusterName } from '../cluster.ts';

/**
 * Warm-up before each run. V8 compiles the workload's code in the first round and some of it again later; with one caller that takes longer.
 * Writes warm up for about a checkpoint interval, so that they pay their share of checkpoints. The first reads of a freshly filled queue
 * trigger seconds of LevelDB compaction, so dequeues always get the longest warm-up.
 */
const warmupMs = { first: 5000, later: 2000, laterOfManyReaders: 500, laterSlice: 300 };

type Options = {
  rounds: number;
  duration: number;
  writeDuration: number;
  keys: number;
  basePort: number;
  only?: ClusterName;
  cases?: string;
  plot?: string;
  output?: string;
  peerTls?: true;
  scrape?: true;
};

async function main(options: Options): Promise<void> {
  const { rounds, duration: otherMs, writeDuration: writeMs, keys, basePort } = options;
  if (options.peerTls) {
    const plan = { cases: chooseCases(options.cases ?? 'put:64'), rounds, durationMs: writeMs };
    print(await comparePeerTls(plan, { keys, basePort }));
    return;
  }
  const chosen = chooseCases(options.cases);
  const names = (['etcd', 'kvorum'] as const).filter((name) => name === (options.only ?? name));
  await using processes = new Processes();
  const scraper = options.scrape && new Scraper(processes.folder('metrics-token'));
  const flags = scraper?.flags ?? [];
  const runs: Run[] = [];
  try {
    const clusters: MeasuredCluster[] = [];
    for (const name of names) {
      progress(`starting and filling ${describe(name)}`);
      clusters.push(await MeasuredCluster.start(name, { processes, keys, basePort, flags }));
    }
    scraper?.start(clusters.flatMap(({ httpUrls }) => httpUrls));
    const plan = inRounds(chosen, rounds).flatMap((step) =>
      step.one.subjects.flatMap((subject) => {
        const cluster = clusters.find(({ name }) => name === clusterOf(subject));
        return cluster === undefined ? [] : [{ step, subject, cluster }];
      }),
    );
    for (const { step, subject, cluster } of plan) {
      const { workload, concurrency, subjects, slices = 1 } = step.one;
      // Checkpoints and compactions make the cost of writes vary over several seconds, so writes need a longer run.
      const roundMs = subjects.includes('etcd') && !isReadOnly(workload) ? writeMs : otherMs;
      const run = await cluster.measure(
        subject,
        { workload, concurrency },
        {
          warmupMs: warmupMsOf(step),
          durationMs: roundMs / slices,
          isContinuation: step.slice > 0,
        },
      );
      runs.push(run);
      await cluster.quiesce();
      progress(
        `${runs.length} of ${plan.length}  ${subject} ${workload} ${concurrency}: ` +
          `${run.perSecond}/s, ${run.serverCpuUs} µs CPU`,
      );
    }
  } finally {
    if (scraper !== undefined) print(scraper.stop());
    if (runs.length > 0) {
      print(`${names.map(describe).join(', ')}\n\n${formatComparison(runs)}`);
      if (options.plot !== undefined) writeFileSync(options.plot, plotRatios(checkRatios(runs)));
      if (options.output !== undefined)
        writeFileSync(options.output, JSON.stringify(runs, null, 1));
    }
  }
}

function warmupMsOf({ one, round, slice }: Step): number {
  if (slice > 0) return warmupMs.laterSlice;
  if (round === 0 || one.workload === 'dequeue') return warmupMs.first;
  const areManyReaders = one.concurrency > 1 && isReadOnly(one.workload);
  return areManyReaders ? warmupMs.laterOfManyReaders : warmupMs.later;
}

function describe(name: ClusterName): string {
  return name === 'etcd' ? `etcd ${etcdVersion()}` : `Kvorum on Node.js ${process.versions.node}`;
}

function clusterOf(subject: Run['cluster']): ClusterName {
  return subject === 'etcd' ? 'etcd' : 'kvorum';
}

export const command = new Command()
  .option('--rounds <n>', 'runs of each workload on each cluster', integer(), 3)
  .option('--duration <time>', 'measured time of a read or queue run', duration, 2000)
  .option('--write-duration <time>', 'measured time of a write run', duration, 10_000)
  .option('--keys <n>', 'keys that are preloaded, read and written', integer(1000), 100_000)
  .option('--base-port <port>', 'start of the range of about 750 ports to use', integer(), 23_790)
  .addOption(new Option('--only <cluster>', 'measure only one').choices(['etcd', 'kvorum']))
  .option('--cases <list>', 'measure only these, such as put:1,list:64')
  .option('--peer-tls', 'compare Kvorum with and without a cluster secret instead (put:64)')
  .option('--scrape', 'scrape the metrics of each Kvorum node every second')
  .option('--plot <file>', 'draw the ratios to etcd as SVG')
  .option('--output <file>', 'write every run as JSON')
  .action(main);
