/** The `bench` command: runs a workload against a cluster and reports throughput, latency and cost. */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { ClusterClient, ClusterPin } from '../../client/core/index.ts';
import { LoadClient } from '../../net/index.ts';
import type { Field } from '../../net/index.ts';
import { withOwnKeys } from './bench-keys.ts';
import { ClusterMonitor, cpuUsBetween, type NodeSample } from './cluster-monitor.ts';
import {
  kvorumDialect,
  listEntries,
  runLoad,
  startFill,
  startWorkload,
  workloadNames,
  type Dialect,
  type LoadResult,
  type LoadShape,
  type WorkloadName,
} from './index.ts';
import { formatRegions, measureRegions, regionKeysMax } from './region-latency.ts';
import type { RegionLatency } from './region-latency.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { requireTlsForCa } from '../common/unused-options.ts';
import { readTlsTrust } from '../config/tls-files.ts';
import { parseChoice } from '../input/choice.ts';
import { dayMs, parseDuration } from '../input/duration.ts';
import { parseInteger } from '../input/number.ts';
import { valuesOf } from '../input/parsed.ts';
import { parseSize } from '../input/size.ts';
import { benchTargets } from './bench-options.ts';
import type { RawBenchOptions } from './bench-options.ts';
import { findClientToken } from '../common/client-token.ts';
import type { CommandIo } from '../common/command-io.ts';
import { CommandError } from '../common/errors.ts';
import type { GlobalOptions } from '../common/global-options.ts';

type BenchOptions = LoadShape & {
  readonly workload: WorkloadName;
  readonly concurrency: number;
  readonly durationMs: number;
  readonly warmupMs: number;
  readonly connections: number;
  readonly target: 'leader' | 'spread';
};

type BenchContext = {
  readonly io: CommandIo;
  readonly global: GlobalOptions;
  readonly clock: Clock;
  readonly random: Random;
};

type Connected = BenchContext & {
  readonly client: LoadClient;
  readonly dialect: Dialect;
  readonly monitor: ClusterMonitor;
  /** Opens one more connection, to a single node. */
  readonly connect: (endpoint: string) => Promise<LoadClient>;
  readonly signal: AbortSignal;
};

const concurrencyMax = 10_000;
const keysMax = 100_000_000;
const connectionsMax = 100;
const valueBytesMax = 65_536;
const fillConcurrency = 8;
/** For batches of small values, which would otherwise spend most of the fill waiting on long links. */
const smallFill = { valueBytesMax: 1024, concurrency: 32 };
const fillMsMax = 600_000;
/** A write that is still in flight when the run's keys are deleted would stay. */
const drainMs = 30_000;

/** Fills the key space if the workload reads, runs it, prints the results and deletes the keys. Ctrl-C prints the results so far. */
export async function runBench(raw: RawBenchOptions, context: BenchContext): Promise<ExitCode> {
  const options = readBenchOptions(raw);
  const interrupt = new AbortController();
  const stopListening = context.io.onInterrupt(() => interrupt.abort());
  const { io, global, clock, random } = context;
  const token = await findClientToken(global.tokenFile, io);
  requireTlsForCa(global, token, io);
  const fields = requestHeaders(token, global);
  const tls = await readTlsTrust(global.caFile, io);
  const deps = { clock, pin: new ClusterPin(global.endpoints) };
  const monitor = await ClusterMonitor.open(global.endpoints, { ...deps, fields, tls });
  const { timeoutMs, database } = global;
  const cleaner = new ClusterClient(
    { endpoints: global.endpoints, timeoutMs, database, token, tls },
    deps,
  );
  try {
    const endpoints = await findTargets(monitor, options, global);
    const open = (at: readonly string[], connectionsPerEndpoint: number): Promise<LoadClient> =>
      LoadClient.open({ endpoints: at, connectionsPerEndpoint, fields, tls }, deps);
    const connect = (endpoint: string): Promise<LoadClient> => open([endpoint], 1);
    const { signal } = interrupt;
    const run = async (prefix: Uint8Array): Promise<void> => {
      using client = await open(endpoints, options.connections);
      const dialect = kvorumDialect(options.valueBytes, prefix);
      await measure(options, { ...context, client, dialect, monitor, connect, signal });
    };
    await withOwnKeys(run, { client: cleaner, random, database });
    return signal.aborted ? exitCodes.interrupted : exitCodes.done;
  } finally {
    cleaner.close();
    monitor.close();
    stopListening();
  }
}

/** Returns the request headers that carry the token and the database name. */
function requestHeaders(token: string | undefined, global: GlobalOptions): readonly Field[] {
  const fields: Field[] = token === undefined ? [] : [['authorization', `Bearer ${token}`]];
  if (global.database !== undefined) fields.push(['kvorum-database', global.database]);
  return fields;
}

/** Throws one `UsageError` that lists every invalid option. */
function readBenchOptions(raw: RawBenchOptions): BenchOptions {
  const {
    'value-size': valueBytes,
    duration,
    warmup,
    ...others
  } = valuesOf({
    workload: parseChoice(raw.workload, workloadNames),
    target: parseChoice(raw.target, benchTargets),
    concurrency: parseInteger(raw.concurrency, { min: 1, max: concurrencyMax }),
    'value-size': parseSize(raw.valueSize, { min: 1, max: valueBytesMax }),
    keys: parseInteger(raw.keys, { min: listEntries, max: keysMax }),
    connections: parseInteger(raw.connections, { min: 1, max: connectionsMax }),
    duration: parseDuration(raw.duration, { min: 1, max: dayMs }),
    warmup: parseDuration(raw.warmup, { max: dayMs }),
  });
  return { ...others, valueBytes, durationMs: duration, warmupMs: warmup };
}

async function findTargets(
  monitor: ClusterMonitor,
  options: BenchOptions,
  global: GlobalOptions,
): Promise<readonly string[]> {
  if (options.target === 'spread') return global.endpoints;
  const nodes = await monitor.sample();
  // If the leader is unreachable from here, a follower forwards the requests.
  const target = nodes.find(({ isLeader }) => isLeader) ?? nodes.find((node) => node.knowsLeader);
  if (target !== undefined) return [target.grpcAddress];
  throw new CommandError('the cluster has no leader; try again later, or use --target spread', {
    exitCode: exitCodes.unavailable,
    code: 'NO_LEADER',
  });
}

async function measure(options: BenchOptions, context: Connected): Promise<void> {
  const { io, global, monitor, signal } = context;
  if (readsKeys(options)) await fill(options, context);
  let before: Promise<readonly NodeSample[]> = Promise.resolve([]);
  const showsProgress = io.stdoutIsTerminal && !global.quiet && global.format === 'table';
  const startedMs = context.clock.monotonic() + options.warmupMs;
  const result = await runLoad(
    startWorkload(options.workload, options, context),
    {
      ...options,
      signal,
      drainMs,
      onMeasure: () => {
        before = monitor.sample();
      },
      onProgress: (operations) => {
        if (!showsProgress) return;
        const seconds = Math.max(1, (context.clock.monotonic() - startedMs) / 1000);
        const rate = Math.round(operations / seconds);
        io.writeError(`\r${Math.round(seconds)} s  ${operations} done  ${rate}/s   `);
      },
    },
    context,
  );
  if (showsProgress) io.writeError('\r\u001b[K');
  const after = await monitor.sample();
  const hasRegions = monitor.regions.length > 0 && !signal.aborted;
  const cpuUs = cpuUsBetween(await before, after);
  const report = {
    ...options,
    ...result,
    serverCpuUs: result.operations === 0 ? 0 : Math.round((cpuUs / result.operations) * 10) / 10,
    nodes: after.map(({ name, isLeader, memoryBytes }) => ({ name, isLeader, memoryBytes })),
  };
  const isText = global.format === 'table' || global.format === 'raw';
  if (isText) await io.writeOut(formatTable(report));
  const regions = hasRegions ? await measureByRegion(options, after, context) : undefined;
  if (!isText) await io.writeOut(`${JSON.stringify({ ...report, regions })}\n`);
  else if (regions !== undefined) await io.writeOut(`\n${formatRegions(regions)}`);
}

function readsKeys({ workload }: BenchOptions): boolean {
  return workload !== 'put' && workload !== 'atomic';
}

async function fill(shape: LoadShape, context: Connected): Promise<void> {
  const { signal } = context;
  const isSmall = shape.valueBytes <= smallFill.valueBytesMax;
  const concurrency = isSmall ? smallFill.concurrency : fillConcurrency;
  const filled = await runLoad(
    startFill(shape, context),
    { concurrency, warmupMs: 0, durationMs: fillMsMax, drainMs, signal },
    context,
  );
  if (Object.keys(filled.errors).length === 0) return;
  throw new CommandError(`failed to write the initial keys: ${formatErrors(filled)}`, {
    exitCode: exitCodes.otherError,
    code: 'FILL_FAILED',
  });
}

/** Uses only the first keys, so that a workload that did not fill the key space need not do so now. */
async function measureByRegion(
  options: BenchOptions,
  nodes: readonly NodeSample[],
  context: Connected,
): Promise<readonly RegionLatency[]> {
  const shape = { keys: Math.min(options.keys, regionKeysMax), valueBytes: options.valueBytes };
  if (!readsKeys(options)) await fill(shape, context);
  const { regions } = context.monitor;
  return await measureRegions(
    { ...shape, durationMs: options.durationMs, regions, nodes },
    context,
  );
}

function formatTable(
  report: BenchOptions &
    LoadResult & {
      readonly serverCpuUs: number;
      readonly nodes: readonly Pick<NodeSample, 'name' | 'isLeader' | 'memoryBytes'>[];
    },
): string {
  const { latency } = report;
  const memory = report.nodes.map(
    ({ name, isLeader, memoryBytes }) =>
      `${name}${isLeader ? ' (leader)' : ''} ${Math.round(memoryBytes / 2 ** 20)} MiB`,
  );
  const rows = [
    ['workload', `${report.workload}, ${report.concurrency} callers, ${report.valueBytes} bytes`],
    [
      'throughput',
      `${report.perSecond} per second (${report.operations} in ${report.elapsedMs} ms)`,
    ],
    [
      'latency',
      `p50 ${ms(latency.p50Us)}  p99 ${ms(latency.p99Us)}  p99.9 ${ms(latency.p999Us)}  max ${ms(latency.maxUs)}`,
    ],
    ['errors', formatErrors(report)],
    ['server CPU', `${report.serverCpuUs} µs per operation, all nodes`],
    ['generator CPU', `${report.generatorCpuUs} µs per operation`],
    ['memory', memory.join('  ')],
  ] as const;
  return rows.map(([label, text]) => `${label.padEnd(15)}${text}\n`).join('');
}

function ms(us: number): string {
  return `${(us / 1000).toFixed(2)} ms`;
}

function formatErrors({ errors }: Pick<LoadResult, 'errors'>): string {
  const counts = Object.entries(errors).map(([code, count]) => `${code} ${count}`);
  return counts.length === 0 ? 'none' : counts.join(', ');
}
