/**
 * Simulates a range of seeds on several processes. Stops at the first violation, or reports all of them with
 * --keep-going.
 *   npm run sim -- --seeds 10000 --first-seed 1
 *
 * Exit codes: 0 no violation, 2 wrong usage, 10 a violation, 1 any other error, 130 and 143 interrupted.
 */
import { execFileSync, fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { performance } from 'node:perf_hooks';
import { setImmediate as turn } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { describeBuild } from '../cmd/version.ts';
import {
  addStats,
  describeFailure,
  describeStats,
  noChoice,
  replayLine,
  zeroStats,
  secondsDefault,
  simulate,
  statsFrom,
} from '../verify/sim/index.ts';
import type { RunResult, RunStats } from '../verify/sim/index.ts';
import { execArgv } from './sim-flags.ts';

const workersDefault = '2';
const progressMs = 5000;

type Slice = {
  readonly first: number;
  readonly end: number;
  readonly step: number;
  readonly seconds: number;
  readonly regions: boolean;
  readonly groups: boolean;
  readonly transfers: boolean;
  readonly mixed: boolean;
};

const usage =
  'usage: npm run sim -- [--seeds N] [--first-seed S] [--seconds N] [--workers N] [--regions | --groups | --transfers | --mixed] [--keep-going]\n' +
  `Simulates N seeds (1000) from S (1001), with N simulated seconds of faults each (${secondsDefault}), on N processes (${workersDefault}).\n` +
  'With --regions, each cluster spans regions and has read leases on.\n' +
  'With --groups, databases move between Raft groups, and in even seeds an operator restores and removes groups.\n' +
  'With --transfers, a node joins for hours, with interruptions.\n' +
  'With --mixed, a third of the seeds have regions, a seventh of the others groups, and one in 42 a long transfer.';

/** A worker's message about one seed, sent as JSON. */
type SeedResult =
  | {
      readonly kind: 'passed';
      readonly seed: number;
      readonly stats: RunStats;
      readonly counts: RunResult['counts'];
    }
  | { readonly kind: 'failed'; readonly seed: number; readonly report: string };

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seeds: { type: 'string', default: '1000' },
      'first-seed': { type: 'string', default: '1001' },
      seconds: { type: 'string', default: String(secondsDefault) },
      workers: { type: 'string', default: workersDefault },
      regions: { type: 'boolean', default: false },
      groups: { type: 'boolean', default: false },
      transfers: { type: 'boolean', default: false },
      mixed: { type: 'boolean', default: false },
      'keep-going': { type: 'boolean', default: false },
      worker: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    print(usage);
    return 0;
  }
  const [seeds, first, seconds, workers] = [
    Number(values.seeds),
    Number(values['first-seed']),
    Number(values.seconds),
    Number(values.workers),
  ];
  const areCounts = [seeds, first, workers].every(
    (value) => Number.isSafeInteger(value) && value > 0,
  );
  const modes = [values.regions, values.groups, values.transfers, values.mixed].filter(Boolean);
  if (!areCounts || !(seconds > 0) || modes.length > 1) {
    print(usage);
    return 2;
  }
  const runs = {
    first,
    end: first + seeds,
    seconds,
    regions: values.regions,
    groups: values.groups,
    transfers: values.transfers,
    mixed: values.mixed,
  };
  if (values.worker) return await work({ ...runs, step: workers });
  return await new Soak({ ...runs, workers, keepsGoing: values['keep-going'] }).run();
}

type SoakOptions = Omit<Slice, 'step'> & {
  readonly workers: number;
  /** Print and count violations instead of stopping at the first. */
  readonly keepsGoing: boolean;
};

/** Distributes the seeds among worker processes and sums their results. */
class Soak {
  readonly #options: SoakOptions;
  readonly #startedAt = performance.now();
  #printedAt = 0;
  #passed = 0;
  #stats = zeroStats;
  readonly #counts: Record<string, number> = {};
  #failure: string | undefined;
  #failed = 0;
  #children: readonly ChildProcess[] = [];
  /** The exit code, once a signal has arrived. */
  #interrupted: number | undefined;

  constructor(options: SoakOptions) {
    this.#options = options;
  }

  async run(): Promise<number> {
    const { first, end, seconds, regions, groups, transfers, mixed, workers } = this.#options;
    const ends: Promise<void>[] = [];
    this.#children = Array.from({ length: Math.min(workers, end - first) }, (_, position) => {
      const numbers = {
        'first-seed': first + position,
        seeds: end - first - position,
        seconds,
        workers,
      };
      const args = Object.entries(numbers).map(([name, value]) => `--${name}=${value}`);
      if (regions) args.push('--regions');
      if (groups) args.push('--groups');
      if (transfers) args.push('--transfers');
      if (mixed) args.push('--mixed');
      const child = fork(fileURLToPath(import.meta.url), ['--worker', ...args], { execArgv });
      child.on('message', (message) => this.#onResult(parseResult(message)));
      ends.push(
        new Promise((resolve) => {
          child.once('exit', (code, signal) => {
            const isExpected = this.#failure !== undefined || this.#interrupted !== undefined;
            if (code !== 0 && !isExpected) {
              this.#fail(`a worker ended with ${signal ?? code}`);
            }
            resolve();
          });
        }),
      );
      return child;
    });
    process.once('SIGINT', () => this.#interrupt(130));
    process.once('SIGTERM', () => this.#interrupt(143));
    await Promise.all(ends);
    const counts = groups ? this.#counts : undefined;
    print(
      `${this.#passed} seeds passed in ${this.#seconds()} s. ${describeStats(this.#stats, counts)}`,
    );
    if (this.#failure !== undefined) print(this.#failure);
    else if (this.#failed > 0) print(`${this.#failed} seeds failed`);
    if (this.#failure !== undefined || this.#failed > 0) return 10;
    return this.#interrupted ?? 0;
  }

  #interrupt(exitCode: number): void {
    this.#interrupted = exitCode;
    for (const child of this.#children) child.kill();
  }

  #onResult(outcome: SeedResult): void {
    if (outcome.kind === 'failed') {
      this.#failed += 1;
      if (this.#options.keepsGoing) print(outcome.report);
      else this.#fail(outcome.report);
      return;
    }
    this.#passed += 1;
    this.#stats = addStats(this.#stats, outcome.stats);
    for (const [name, count] of Object.entries(outcome.counts ?? {}))
      this.#counts[name] = (this.#counts[name] ?? 0) + count;
    if (performance.now() - this.#printedAt < progressMs) return;
    this.#printedAt = performance.now();
    const { first, end } = this.#options;
    const failed = this.#failed === 0 ? '' : `, ${this.#failed} failed`;
    print(`${this.#passed} of ${end - first} seeds${failed}, ${this.#seconds()} s`);
  }

  #fail(report: string): void {
    this.#failure ??= report;
    for (const child of this.#children) child.kill();
  }

  #seconds(): string {
    return ((performance.now() - this.#startedAt) / 1000).toFixed(1);
  }
}

function parseResult(message: unknown): SeedResult {
  const outcome: unknown = typeof message === 'string' ? JSON.parse(message) : undefined;
  if (typeof outcome !== 'object' || outcome === null || !('seed' in outcome)) {
    throw new Error('malformed message from a worker');
  }
  const seed = Number(outcome.seed);
  if ('report' in outcome) return { kind: 'failed', seed, report: String(outcome.report) };
  const stats = numbersOf('stats' in outcome ? outcome.stats : {});
  const counts = numbersOf('counts' in outcome ? outcome.counts : {});
  return { kind: 'passed', seed, stats: statsFrom((name) => stats[name] ?? 0), counts };
}

function numbersOf(fields: unknown): Record<string, number> {
  return Object.fromEntries(
    Object.entries(fields ?? {}).map(([name, value]) => [name, Number(value)]),
  );
}

/** Exits when the parent process has gone. */
function leave(): void {
  process.exit();
}

/** The worker: runs and reports every seed of its slice. */
async function work(slice: Slice): Promise<number> {
  const { first, end, step, seconds, mixed } = slice;
  process.once('disconnect', leave);
  const rejections: unknown[] = [];
  process.on('unhandledRejection', (error) => rejections.push(error));
  for (let seed = first; seed < end; seed += step) {
    const regions = mixed ? seed % 3 === 0 : slice.regions;
    const groups = mixed ? !regions && seed % 7 === 0 : slice.groups;
    const transfers = mixed ? seed % 42 === 1 : slice.transfers;
    const choice = { seed, seconds, faults: noChoice, regions, groups, transfers };
    let outcome: SeedResult;
    rejections.length = 0;
    try {
      const result = await simulate(choice);
      const { finding, stats, counts } = result;
      // Node.js reports a run's unhandled rejections only when the event loop runs again.
      await turn();
      if (finding === undefined && rejections.length > 0) throw rejections[0];
      outcome =
        finding === undefined
          ? { kind: 'passed', seed, stats, counts }
          : { kind: 'failed', seed, report: describeFailure(result, findBuild()) };
    } catch (error) {
      const reason = error instanceof Error ? (error.stack ?? error.message) : String(error);
      const report = `seed ${seed}: the simulator crashed: ${reason}\nReplay: ${replayLine(choice)}`;
      outcome = { kind: 'failed', seed, report };
    }
    process.send?.(JSON.stringify(outcome), undefined, undefined, (error) => {
      if (error !== null) leave();
    });
    // The message is sent only when the event loop runs.
    await turn();
  }
  process.off('disconnect', leave);
  process.disconnect?.();
  return 0;
}

/** Returns the version, with the commit if this is a git checkout. */
function findBuild(): string {
  const version = describeBuild();
  try {
    const commit = execFileSync('git', ['rev-parse', '--short', 'HEAD'], { encoding: 'utf8' });
    return `${version}, commit ${commit.trim()}`;
  } catch {
    return version;
  }
}

process.exitCode = await main();
