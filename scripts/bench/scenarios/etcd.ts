/**
 * Compares Kvorum with etcd: three nodes of each on this machine, real fsync, default settings. One generator sends the
 * same load to each cluster in turn, for several rounds, and the medians are compared. Only ratios within one run are
 * meaningful.
 */
import { writeFileSync } from 'node:fs';

import { Command, Option } from 'commander';

import { print, progress } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import {
  byDataSet,
  cases as allCases,
  chooseCases,
  dataSets,
  inRounds,
  isCold,
  isReadOnly,
} from '../cases.ts';
import type { DataSet, ListedCase, Step, Subject } from '../cases.ts';
import { checkRatios, formatComparison, type Run } from '../comparison.ts';
import { etcdVersion } from '../etcd-nodes.ts';
import { MeasuredCluster } from '../measured-cluster.ts';
import { Processes } from '../processes.ts';
import { comparePeerTls } from '../peer-tls.ts';
import { plotRatios, rowsOf } from '../ratio-plot.ts';
import { Scraper } from '../scraper.ts';
import type { ClusterName } from '../cluster.ts';

/**
 * Warm-up before each run, the same for both databases. Three nodes on two cores need 15 s or more to compile a workload's code, and compile
 * some of it again later. `first-second` and the `cold` cases measure nodes that have just started.
 * Writes warm up for about a checkpoint interval, so that they pay their share of checkpoints. The first reads of a freshly filled queue
 * trigger seconds of LevelDB compaction, so dequeues always get the longest warm-up. So does `list`, which measures
 * the list cache: the writes of each round empty that cache, and each node needs about 2,000 misses to fill it again.
 */
const warmupMs = { first: 15_000, later: 2000, laterOfManyReaders: 500, laterSlice: 300 };

/** From the ports of this build to those of the baseline. */
const baselinePortOffset = -100;

type Side = ClusterName | 'baseline';

type Options = {
  rounds: number;
  duration: number;
  writeDuration: number;
  keys?: number;
  target: 'spread' | 'leader';
  grpcOnly?: true;
  program?: string;
  baseline?: string;
  baselineNode?: string;
  basePort: number;
  only?: ClusterName;
  cases?: readonly ListedCase[];
  plot?: string;
  output?: string;
  peerTls?: true;
  scrape?: true;
};

/** Reports after each data set, so that a failure or an interruption loses little. */
export async function compareWithEtcd(options: Options): Promise<void> {
  const { output, plot } = options;
  const runs: Run[] = [];
  print(sidesOf(options).map(describe).join(', '));
  for (const { data, cases } of byDataSet(options.cases ?? allCases, options.keys)) {
    const first = runs.length;
    try {
      const starts = data.isNew === true ? options.rounds : 1;
      for (let start = 0; start < starts; start += 1)
        await measureOn(data, cases, { options, runs });
    } finally {
      if (runs.length > first) {
        print(`\n${formatComparison(runs.slice(first))}`);
        if (output !== undefined) writeFileSync(output, JSON.stringify(runs, null, 1));
        if (plot !== undefined) writeFileSync(plot, plotRatios(rowsOf(checkRatios(runs))));
      }
    }
  }
}

async function main(options: Options): Promise<void> {
  const { rounds, writeDuration: durationMs, keys = dataSets.small.keys, basePort } = options;
  if (options.peerTls) {
    const plan = { cases: options.cases ?? chooseCases('put:64'), rounds, durationMs };
    print(await comparePeerTls(plan, { keys, basePort }));
    return;
  }
  await compareWithEtcd(options);
}

/** Starts clusters with `data`, and adds to `runs` as it goes. */
async function measureOn(
  data: DataSet,
  chosen: readonly ListedCase[],
  { options, runs }: { readonly options: Options; readonly runs: Run[] },
): Promise<void> {
  const { rounds, duration: otherMs, writeDuration: writeMs, basePort } = options;
  await using processes = new Processes();
  const scraper = options.scrape && new Scraper(processes.folder('metrics-token'));
  const flags = scraper?.flags ?? [];
  const launch = {
    ...options,
    ...data,
    processes,
    basePort,
    flags,
    isSpread: options.target === 'spread',
  };
  try {
    const clusters = new Map<Side, MeasuredCluster>();
    for (const side of sidesOf(options)) {
      progress(`starting and filling ${describe(side)} with ${data.keys} keys`);
      const other = {
        program: options.baseline,
        runtime: options.baselineNode,
        basePort: basePort + baselinePortOffset,
      };
      const cluster = await (side === 'baseline'
        ? MeasuredCluster.start('kvorum', { ...launch, ...other })
        : MeasuredCluster.start(side, launch));
      clusters.set(side, cluster);
    }
    scraper?.start([...clusters.values()].flatMap(({ httpUrls }) => httpUrls));
    // These have no long warm-up, in which the other clusters would come to rest.
    if (chosen.some(({ workload }) => isCold(workload)))
      await Promise.all([...clusters.values()].map((cluster) => cluster.quiesce()));
    const hasOneRound = data.isMissed === true || data.isNew === true;
    const plan = inRounds(chosen, hasOneRound ? 1 : rounds).flatMap((step) =>
      step.one.subjects.flatMap((subject) => {
        const cluster = clusters.get(sideOf(subject));
        const isSkipped = options.grpcOnly === true && subject !== sideOf(subject);
        return cluster === undefined || isSkipped ? [] : [{ step, subject, cluster }];
      }),
    );
    for (const [at, { step, subject, cluster }] of plan.entries()) {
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
      progress(
        `${at + 1} of ${plan.length}  ${subject} ${workload} ${concurrency}: ` +
          `${run.perSecond}/s, p50 ${(run.latency.p50Us / 1000).toFixed(1)} ms, ${run.serverCpuUs} µs CPU`,
      );
      const isUsedAgain = plan.slice(at + 1).some((later) => later.cluster === cluster);
      await (isUsedAgain || scraper !== undefined ? cluster.quiesce() : cluster.kill());
    }
  } finally {
    if (scraper !== undefined) print(scraper.stop());
  }
}

function sidesOf({ only, baseline, baselineNode }: Options): readonly Side[] {
  return (['etcd', 'baseline', 'kvorum'] as const).filter((side) =>
    side === 'baseline' ? (baseline ?? baselineNode) !== undefined : side === (only ?? side),
  );
}

function warmupMsOf({ one, round, slice }: Step): number {
  if (slice > 0) return warmupMs.laterSlice;
  if (isCold(one.workload)) return warmupMs.later;
  if (round === 0 || one.workload === 'dequeue' || one.workload === 'list') return warmupMs.first;
  const areManyReaders = one.concurrency > 1 && isReadOnly(one.workload);
  return areManyReaders ? warmupMs.laterOfManyReaders : warmupMs.later;
}

function describe(side: Side): string {
  if (side === 'baseline') return 'the baseline';
  return side === 'etcd' ? `etcd ${etcdVersion()}` : `Kvorum on Node.js ${process.versions.node}`;
}

function sideOf(subject: Subject): Side {
  return subject === 'etcd' || subject === 'baseline' ? subject : 'kvorum';
}

export const command = new Command()
  .option('--rounds <n>', 'runs of each workload on each cluster', integer(), 3)
  .option('--duration <time>', 'measured time of a read or queue run', duration, 2000)
  .option('--write-duration <time>', 'measured time of a write run', duration, 10_000)
  .option('--keys <n>', 'size of every data set, instead of its own', integer(1000))
  .addOption(
    new Option('--target <which>', 'nodes that get the calls')
      .choices(['spread', 'leader'])
      .default('spread'),
  )
  .option('--base-port <port>', 'start of the range of about 750 ports to use', integer(), 23_790)
  .addOption(new Option('--only <cluster>', 'measure only one').choices(['etcd', 'kvorum']))
  .option('--cases <list>', 'measure only these, such as put:1,list:64, or headline', chooseCases)
  .option('--grpc-only', 'leave out the runs over KV Connect, the client library and one follower')
  .option('--program <file>', 'measure another build: its bin/kvorum.js')
  .option('--baseline <file>', 'also measure another build, in turn: its bin/kvorum.js')
  .option('--baseline-node <file>', 'run the baseline, by default this build, on another Node.js')
  .option('--peer-tls', 'compare Kvorum with and without a cluster secret instead (put:64)')
  .option('--scrape', 'scrape the metrics of each Kvorum node every second')
  .option('--plot <file>', 'draw the ratios to etcd as SVG')
  .option('--output <file>', 'write every run as JSON')
  .action(main);
