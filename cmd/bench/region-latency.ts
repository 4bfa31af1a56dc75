/** The latency of each kind of operation through a node of each region, under a light load. */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { ConnectError } from '../../net/index.ts';
import type { LoadClient } from '../../net/index.ts';
import { formatTable } from '../common/output.ts';
import type { NodeSample } from './cluster-monitor.ts';
import { callOnce } from './load-run.ts';
import { pace } from './pace.ts';
import { Tally } from './tally.ts';
import type { LoadResult } from './tally.ts';
import { startWorkload } from './workload.ts';
import type { Dialect, LoadShape, WorkloadName } from './workload.ts';

export const regionKeysMax = 1000;
/** Between the calls of one region. */
const intervalMs = 25;
/** Each kind gets an equal share of the benchmark's duration, up to this. */
const kindMsMax = 2000;

/** Reads come first, so that they meet no write in flight. */
const kinds = [
  ['get', 'STRONG GET'],
  ['get-eventual', 'EVENTUAL GET'],
  ['list', 'LIST'],
  ['put', 'PUT'],
  ['atomic', 'ATOMIC'],
] as const satisfies readonly (readonly [WorkloadName, string])[];

type KindResult = Pick<LoadResult, 'operations' | 'latency' | 'errors'>;

export type RegionLatency = {
  readonly region: string;
  /** The node that served the calls. Null if no node of the region responds. */
  readonly node: Pick<NodeSample, 'name' | 'isLeader' | 'holdsReadLease'> | null;
  /** By workload. Kinds that were not measured are absent. */
  readonly workloads: Partial<Record<(typeof kinds)[number][0], KindResult>>;
};

type RegionsOptions = LoadShape & {
  readonly durationMs: number;
  readonly regions: readonly string[];
  readonly nodes: readonly NodeSample[];
};

type RegionsDeps = {
  readonly dialect: Dialect;
  readonly connect: (endpoint: string) => Promise<Pick<LoadClient, 'call' | 'close'>>;
  readonly clock: Clock;
  readonly random: Random;
  readonly signal: AbortSignal;
};

/** Measures one kind after the other, in all regions at once. The keys must exist. */
export async function measureRegions(
  options: RegionsOptions,
  deps: RegionsDeps,
): Promise<readonly RegionLatency[]> {
  const { clock, dialect, random, signal } = deps;
  const durationMs = Math.min(kindMsMax, options.durationMs / kinds.length);
  const probes = await Promise.all(
    options.regions.toSorted().map(async (region) => await connectIn(region, options.nodes, deps)),
  );
  try {
    for (const [kind] of kinds) {
      const next = startWorkload(kind, options, { dialect, random });
      const measure = async ({ client, result }: Probe): Promise<void> => {
        if (client === undefined || signal.aborted) return;
        const tally = new Tally(clock);
        const call = async (): Promise<void> => {
          const [operation, sentMs] = [next(), clock.monotonic()];
          const failure = operation && (await callOnce(client, operation));
          if (failure === undefined) tally.succeed(sentMs);
          else tally.fail(failure);
        };
        // The tally ignores this call, which meets cold code.
        await call();
        tally.begin();
        await pace(call, { intervalMs, durationMs, signal }, clock);
        const { operations, latency, errors } = tally.result();
        result.workloads[kind] = { operations, latency, errors };
      };
      await Promise.all(probes.map(measure));
    }
  } finally {
    for (const { client } of probes) client?.close();
  }
  return probes.map(({ result }) => result);
}

type Probe = {
  readonly client?: Awaited<ReturnType<RegionsDeps['connect']>>;
  readonly result: RegionLatency;
};

const rank = (node: NodeSample): number => Number(node.isLeader) + Number(node.knowsLeader);

/** Prefers the leader, and then a node that knows one. */
async function connectIn(
  region: string,
  nodes: readonly NodeSample[],
  { connect }: RegionsDeps,
): Promise<Probe> {
  const own = nodes.filter((node) => node.region === region).toSorted((a, b) => rank(b) - rank(a));
  for (const { grpcAddress, name, isLeader, holdsReadLease = false } of own) {
    try {
      const node = { name, isLeader, holdsReadLease };
      return { client: await connect(grpcAddress), result: { region, node, workloads: {} } };
    } catch (error) {
      if (!(error instanceof ConnectError)) throw error;
    }
  }
  return { result: { region, node: null, workloads: {} } };
}

export function formatRegions(regions: readonly RegionLatency[]): string {
  const header = ['REGION', 'THROUGH', ...kinds.map(([, title]) => title)];
  const rows = regions.map(({ region, node, workloads }) => [
    region,
    describeNode(node),
    ...kinds.map(([kind]) => describeResult(workloads[kind])),
  ]);
  const title = 'latency by region in ms, median / p99, including the way from here to the node';
  return `${title}\n${formatTable(header, rows, { color: false })}\n`;
}

function describeNode(node: RegionLatency['node']): string {
  if (node === null) return 'no node responds';
  if (node.isLeader) return `${node.name} (leader)`;
  return node.holdsReadLease === true ? `${node.name} (read lease)` : node.name;
}

function describeResult(result: KindResult | undefined): string {
  if (result === undefined) return '–';
  const { operations, latency, errors } = result;
  const failed = Object.values(errors).reduce((sum, count) => sum + count, 0);
  if (operations === 0) return Object.keys(errors).join(', ') || '–';
  const times = `${formatMs(latency.p50Us)} / ${formatMs(latency.p99Us)}`;
  return failed === 0 ? times : `${times} (${failed} failed)`;
}

function formatMs(us: number): string {
  return (us / 1000).toFixed(us < 9950 ? 1 : 0);
}
