/**
 * What KV Connect costs its servers beside gRPC: three nodes on this machine at default settings, 64 callers, the same keys and
 * values over both. In turns, for some rounds:
 *
 *   one connection   all requests on it, as Deno (HTTP/2) and gRPC clients send them
 *   64 connections   one request at a time on each: HTTP/1.1, as `@deno/kv` sends them, beside gRPC on as many
 *
 * Server CPU is user and system time of all three nodes per request. The table counts all rounds together.
 *
 *     npm run build && node dist/scripts/bench-kv-connect.js [--rounds 5] [--seconds 2] [--only 'get, KV']
 *
 * Exit codes: 0 the bars are met, 10 one is not, 1 anything else.
 */
import { Command } from 'commander';

import { SystemClock, SystemRandom } from '../base/system.ts';
import type { Run } from './bench/comparison.ts';
import { MeasuredCluster, type Connections } from './bench/measured-cluster.ts';
import { Processes } from './bench/nodes.ts';
import { runCommand } from './bench/run-command.ts';

const callers = 64;
const keys = 10_000;
/** About the time between two checkpoints: measured sooner, writes would be spared their share of those. */
const warmupMs = 2000;
const missedExitCode = 10;
const deps = { clock: new SystemClock(), random: new SystemRandom() };

type Options = { readonly rounds: string; readonly seconds: string; readonly only: string };
type ApiCase = {
  readonly name: string;
  readonly api: 'kvorum' | 'connect';
  readonly workload: 'put' | 'get';
  readonly connections: Connections;
};

/** Strong reads and writes of one key each, over each protocol. */
const allCases: readonly ApiCase[] = [1, callers].flatMap((count) =>
  (['put', 'get'] as const).flatMap((workload) =>
    (['kvorum', 'connect'] as const).map((api) => {
      const shape = count === 1 ? 'one connection' : `${count} connections`;
      const protocol = api === 'connect' && count > 1 ? 'http1' : 'http2';
      const name = `${workload}, ${api === 'kvorum' ? 'gRPC' : 'KV Connect'}, ${shape}`;
      return { name, api, workload, connections: { count, protocol } } as const;
    }),
  ),
);

/** Over all rounds together: checkpoints and compactions fall into some of them only. */
function total(runs: readonly Run[]): { perSecond: number; cpu: number } {
  const sum = (pick: (run: Run) => number): number =>
    runs.reduce((before, run) => before + pick(run), 0);
  const answered = sum(({ operations }) => operations);
  return {
    perSecond: (answered * 1000) / sum(({ elapsedMs }) => elapsedMs),
    cpu: sum(({ operations, serverCpuUs }) => operations * serverCpuUs) / answered,
  };
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** The cost of each case; whether KV Connect costs no more than gRPC in any. */
function report(results: ReadonlyMap<ApiCase, readonly Run[]>): boolean {
  print('| request | /s | server CPU µs | to gRPC |');
  print('| --- | --- | --- | --- |');
  let areBarsMet = true;
  let grpcCpu = Number.NaN;
  for (const [{ name, api }, runs] of results) {
    const { perSecond, cpu } = total(runs);
    if (api === 'kvorum') grpcCpu = cpu;
    const ratio = cpu / grpcCpu;
    if (ratio > 1) areBarsMet = false;
    const figures = `${Math.round(perSecond)} | ${cpu.toFixed(1)}`;
    print(`| ${name} | ${figures} | ${api === 'kvorum' ? '' : ratio.toFixed(2)} |`);
  }
  return areBarsMet;
}

async function main(options: Options): Promise<void> {
  const rounds = Number(options.rounds);
  const time = { warmupMs, durationMs: Number(options.seconds) * 1000 };
  const processes = new Processes();
  try {
    const cluster = await MeasuredCluster.start('kvorum', { ...deps, processes, keys });
    const cases = allCases.filter(({ name }) => name.includes(options.only));
    const results = new Map<ApiCase, Run[]>(cases.map((one) => [one, []]));
    for (let round = 0; round < rounds; round += 1) {
      // Writes leave work behind (checkpoints, compaction, garbage): each case has its turn at following them.
      for (const one of round % 2 === 0 ? cases : cases.toReversed()) {
        const { api, workload, connections } = one;
        const run = await cluster.measure(
          api,
          { workload, concurrency: callers },
          time,
          connections,
        );
        const errors = Object.keys(run.errors);
        if (errors.length > 0) throw new Error(`${one.name}: ${errors.join(', ')}`);
        results.get(one)?.push(run);
      }
    }
    if (!report(results)) process.exitCode = missedExitCode;
  } finally {
    await processes.stop();
  }
}

const command = new Command('bench-kv-connect')
  .description('measure what KV Connect costs its servers beside gRPC')
  .option('--rounds <n>', 'times that each case is measured', '5')
  .option('--only <text>', 'only the cases whose names have it', '')
  .option('--seconds <n>', 'length of each measurement', '2')
  .action(async (options: Options) => await main(options));

await runCommand(command);
