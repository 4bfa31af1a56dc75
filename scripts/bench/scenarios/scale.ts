/** Measures what ten times the keys cost. Each size gets a new cluster, with values of 100 bytes. */
import { Command } from 'commander';

import { median, passOrMiss, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { MeasuredCluster } from '../measured-cluster.ts';
import { Processes, residentMiB } from '../processes.ts';

const growth = 10;
/** In the first round V8 compiles the workload's code. */
const warmupMs = { first: 15_000, later: 2000 };
const callers = 64;

/** Each with the bounds of its growth. */
const measures = [
  { name: 'gets', label: 'strong gets per second', atLeast: 2 / 3 },
  { name: 'puts', label: 'puts per second', atLeast: 2 / 3 },
  { name: 'memoryMiB', label: 'MiB of the largest node, without mapped files', atMost: 1.5 },
  { name: 'restartMs', label: 'ms until a restarted follower serves', atMost: growth },
  { name: 'joinMs', label: 'ms until a new node serves', atMost: growth },
] as const;

type Figures = Readonly<Record<(typeof measures)[number]['name'], number>>;
type Options = { readonly rounds: number; readonly duration: number; readonly keys: number };

async function measureScale(options: Options): Promise<void> {
  const sizes = [options.keys, growth * options.keys] as const;
  const [before, after] = [await measure(sizes[0], options), await measure(sizes[1], options)];
  const rows = measures.map((one) => {
    const ratio = after[one.name] / before[one.name];
    const [target, isMet] =
      'atLeast' in one
        ? [`≥ ${one.atLeast.toFixed(2)}`, ratio >= one.atLeast]
        : [`≤ ${one.atMost}`, ratio <= one.atMost];
    const figures = [before, after].map((each) => Math.round(each[one.name]));
    return [one.label, ...figures, ratio.toFixed(2), target, passOrMiss(isMet)];
  });
  print(table(['', ...sizes.map((keys) => `${keys} keys`), 'growth', 'target', ''], rows));
}

async function measure(keys: number, options: Options): Promise<Figures> {
  await using processes = new Processes();
  progress(`filling ${keys} keys`);
  // By default the log might keep the whole fill, and the new node would get that instead of a snapshot.
  const flags = ['--compact-after=5000'];
  const cluster = await MeasuredCluster.start('kvorum', { processes, keys, flags, isSpread: true });
  await cluster.quiesce();
  const time = { warmupMs: warmupMs.later, durationMs: options.duration };
  const rateOf = async (workload: 'get' | 'put'): Promise<number> => {
    const rates: number[] = [];
    for (let round = 0; round < options.rounds; round += 1) {
      const warmed = round === 0 ? { ...time, warmupMs: warmupMs.first } : time;
      const run = await cluster.measure('kvorum', { workload, concurrency: callers }, warmed);
      progress(`${workload}: ${run.perSecond}/s, errors: ${JSON.stringify(run.errors)}`);
      rates.push(run.perSecond);
    }
    return median(rates) ?? 0;
  };
  const [gets, puts] = [await rateOf('get'), await rateOf('put')];
  const memoryMiB = Math.max(...cluster.pids.map((pid) => residentMiB(pid, 'RssAnon')));
  await cluster.quiesce();
  const restart = await cluster.measure('kvorum', { workload: 'restart', concurrency: 1 }, time);
  const joinMs = (await cluster.measureJoin()).elapsedMs;
  return { gets, puts, memoryMiB, restartMs: restart.elapsedMs, joinMs };
}

export const command = new Command()
  .option('--rounds <n>', 'runs of each workload at each size', integer(), 3)
  .option('--duration <time>', 'measured time of each run', duration, 5000)
  .option('--keys <n>', 'the smaller size', integer(1000), 1_000_000)
  .action(measureScale);
