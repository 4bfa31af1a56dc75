/**
 * Measures what it costs a loaded cluster to send its whole state to a fourth node. Prints the install time, the share of write throughput
 * that remains meanwhile, and the memory growth of the leader and the new node. The speed of a shared machine drifts, so the usual
 * throughput is the mean of before and after.
 */
import { setTimeout as sleep } from 'node:timers/promises';

import { Command } from 'commander';

import type { NodeStatus } from '../../../api/index.ts';
import { kvorumDialect, startWorkload } from '../../../cmd/bench/index.ts';
import type { NextOperation } from '../../../cmd/bench/index.ts';
import { waitFor } from '../../../tools/launcher/index.ts';
import { passOrMiss, print, progress, table } from '../../lib/report.ts';
import { duration, integer } from '../../lib/runner.ts';
import { BenchCluster } from '../cluster.ts';
import { loadAt, random } from '../load/grpc-load.ts';
import { valueBytes } from '../load/workloads.ts';
import { Processes, residentMiB } from '../processes.ts';

/** The writers overwrite few keys, so that the state keeps its size. */
const writtenKeys = 1000;
/** Polling faster would slow the writers. */
const intervalMs = 250;
const memorySampleMs = 100;
const installMsMax = 120_000;
const installMsTarget = 30_000;
const shareTarget = 0.7;
const growthMiBTarget = 100;

type Options = { readonly keys: number; readonly callers: number; readonly baseline: number };

/** Callers that write until stopped, and count their writes. */
class Writers {
  readonly #stop = new AbortController();
  readonly #done: Promise<unknown>;
  #operations = 0;

  constructor(endpoint: string, callers: number) {
    const shape = { keys: writtenKeys, valueBytes };
    const next = startWorkload('put', shape, { dialect: kvorumDialect(valueBytes), random });
    const counted: NextOperation = () => {
      this.#operations += 1;
      return next();
    };
    const options = { concurrency: callers, warmupMs: 0, durationMs: 600_000 };
    this.#done = loadAt(endpoint, counted, { ...options, signal: this.#stop.signal });
  }

  /** Runs `task`, and returns its result, its duration and the write rate meanwhile. */
  async during<T>(task: () => Promise<T>): Promise<{ perSecond: number; ms: number; value: T }> {
    const [startedAt, before] = [performance.now(), this.#operations];
    const value = await task();
    const ms = performance.now() - startedAt;
    return { perSecond: ((this.#operations - before) * 1000) / ms, ms, value };
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    await this.#done;
  }
}

/** In MiB: anonymous memory, and mapped files, which the kernel can reclaim. */
type Memory = { readonly own: number; readonly files: number };

function memoryOf(pid: number): Memory {
  return { own: residentMiB(pid, 'RssAnon'), files: residentMiB(pid, 'RssFile') };
}

/** Tracks the peak memory of a process since the last `take`. */
class MemoryWatch {
  readonly #pid: number;
  readonly #timer: NodeJS.Timeout;
  #peak: Memory = { own: 0, files: 0 };

  constructor(pid: number) {
    this.#pid = pid;
    this.#timer = setInterval(() => this.#sample(), memorySampleMs);
  }

  take(): Memory {
    this.#sample();
    const peak = this.#peak;
    this.#peak = { own: 0, files: 0 };
    return peak;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #sample(): void {
    const { own, files } = memoryOf(this.#pid);
    this.#peak = { own: Math.max(own, this.#peak.own), files: Math.max(files, this.#peak.files) };
  }
}

function growthRow(node: string, before: Memory, after: Memory): readonly string[] {
  const own = after.own - before.own;
  const seen = `${Math.round(own)} MiB, and ${Math.round(after.files - before.files)} MiB of mapped files`;
  return [`${node} grows by`, seen, `< ${growthMiBTarget} MiB`, passOrMiss(own < growthMiBTarget)];
}

async function main({ keys, callers, baseline: baselineMs }: Options): Promise<void> {
  await using processes = new Processes();
  // By default the log would keep all entries of this run, and the new node would get those instead of a snapshot.
  const cluster = new BenchCluster('kvorum', { processes, flags: ['--compact-after=5000'] });
  progress('filling');
  await cluster.fill(keys);
  const leader = await cluster.findLeader();
  const writers = new Writers(leader, callers);
  const leaderMemory = new MemoryWatch(cluster.pids[cluster.endpoints.indexOf(leader)] ?? 0);
  await sleep(baselineMs / 2);
  leaderMemory.take();
  progress('measuring without the new node');
  const before = await writers.during(async () => await sleep(baselineMs));
  const leaderBefore = leaderMemory.take();
  const goal = (await cluster.statusOf(leader))?.commitIndex ?? 0;
  progress('a new node joins');
  const { endpoint, child } = cluster.join();
  await waitFor('the new node', async () => await cluster.statusOf(endpoint), { intervalMs });
  const newBefore = memoryOf(child.pid ?? 0);
  const newMemory = new MemoryWatch(child.pid ?? 0);
  const caughtUp = async (): Promise<NodeStatus | undefined> => {
    const status = await cluster.statusOf(endpoint);
    return status !== undefined && status.appliedIndex >= goal ? status : undefined;
  };
  const install = await writers.during(
    async () => await waitFor('the install', caughtUp, { timeoutMs: installMsMax, intervalMs }),
  );
  const growth = [
    growthRow('leader', leaderBefore, leaderMemory.take()),
    growthRow('new node', newBefore, newMemory.take()),
  ];
  leaderMemory.stop();
  newMemory.stop();
  child.signal('SIGKILL');
  progress('measuring without it again');
  await sleep(baselineMs / 2);
  const members = (await cluster.statusOf(leader))?.members ?? [];
  if (members.filter(({ voter }) => voter).length !== 3) {
    throw new Error(
      'the new node became a voter, so throughput before and after is not comparable',
    );
  }
  const after = await writers.during(async () => await sleep(baselineMs));
  await writers.stop();
  if ((install.value.logBaseIndex ?? 0) === 0) throw new Error('the log was sent, not a snapshot');
  const usual = (before.perSecond + after.perSecond) / 2;
  const share = install.perSecond / usual;
  const writes =
    `${Math.round(install.perSecond)} of ${Math.round(usual)} ` +
    `(${Math.round(before.perSecond)} before, ${Math.round(after.perSecond)} after): ${share.toFixed(2)}`;
  const rows = [
    [
      'install',
      `${(install.ms / 1000).toFixed(1)} s`,
      '< 30 s',
      passOrMiss(install.ms < installMsTarget),
    ],
    ['writes per second', writes, `>= ${shareTarget}`, passOrMiss(share >= shareTarget)],
  ];
  print(table([`${keys} keys, ${callers} writers`, 'seen', 'target', ''], [...rows, ...growth]));
}

export const command = new Command()
  .option('--keys <n>', 'keys in the state', integer(100), 1_000_000)
  .option('--callers <n>', 'writers, each with one call at a time', integer(), 64)
  .option('--baseline <time>', 'measured time before and after the install', duration, 10_000)
  .action(main);
