/**
 * Sums whose responses are lost after the commit. A proxy in front of each node passes requests, but closes the
 * connection instead of forwarding about every second commit response. The versionstamp in the dropped response proves
 * each fault.
 */
import { openKv } from '../../../client/index.ts';
import { KvorumCallError } from '../../../client/core/errors.ts';
import { encodeKey } from '../../../api/model/index.ts';
import { AcknowledgementReader } from './acknowledgement-reader.ts';
import type { TestCluster } from './cluster-process.ts';
import { waitFor } from './cluster-process.ts';
import { DroppingProxy } from '../net/dropping-proxy.ts';
import type { MayPass } from '../net/dropping-proxy.ts';
import { u64 } from '../storage/kv-fixture.ts';
import { systemClock } from '../rpc/peer-nodes.ts';
import { seededRandom } from '../seeded-random.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

/** The host of the nodes' gRPC listeners. The proxies listen on the addresses that the nodes advertise. */
export const hiddenHost = '127.0.0.2';

const clientCount = 16;
/** Concurrent commits per client, so that one closed connection may also lose other responses and requests. */
const writersOfClient = 2;
const losingShare = 0.5;
/** Long enough that every commit gets its result. */
const timeoutMs = 60_000;
const progressEvery = 1000;

export type LostRepliesOptions = {
  /** The run ends when at least this many commits have lost a response. */
  readonly trials: number;
  readonly seed: number;
  /** `blindly` retries without a session, which the check must catch as double counting. */
  readonly commits: 'inSessions' | 'blindly';
  readonly report?: (line: string) => void;
};

export type LostRepliesResult = {
  /** Commits whose response was lost at least once. */
  readonly trials: number;
  readonly lostResponses: number;
  readonly acknowledged: number;
  /** The sum of the counters. */
  readonly counted: number;
  readonly violations: readonly string[];
};

/** Adds 1 to the counter, retrying until that is acknowledged. Returns the versionstamp in hex. */
type Add = (counter: string) => Promise<string>;

/** `cluster` must have been started with `grpcHost: hiddenHost`. */
export async function loseReplies(
  cluster: TestCluster,
  options: LostRepliesOptions,
): Promise<LostRepliesResult> {
  const { trials, seed, commits, report = () => undefined } = options;
  const random = seededRandom(seed);
  const lost = new Map<string, number>();
  const isDone = (): boolean => lost.size >= trials;
  const makeFilter = (): MayPass => {
    const reader = new AcknowledgementReader();
    return (bytes) => {
      const versionstamps = reader.read(bytes);
      if (versionstamps.length === 0 || isDone() || random.next() >= losingShare) return true;
      for (const stamp of versionstamps) {
        lost.set(stamp, (lost.get(stamp) ?? 0) + 1);
        if (lost.get(stamp) === 1 && lost.size % progressEvery === 0) {
          report(`${lost.size} commits have lost their response`);
        }
      }
      return false;
    };
  };
  const ports = cluster.nodes.map(({ endpoint }) => Number(endpoint.split(':')[1]));
  const proxies = await Promise.all(
    ports.map(
      async (port) =>
        await DroppingProxy.open({ host: hiddenHost, port }, { port, filter: makeFilter }),
    ),
  );
  const acknowledged = new Map<string, string[]>();
  try {
    await Promise.all(
      Array.from({ length: clientCount }, async (_, number) => {
        const first = number % ports.length;
        const endpoints = [...ports.slice(first), ...ports.slice(0, first)].map(
          (port) => `127.0.0.1:${port}`,
        );
        const counter = `${commits} ${number}`;
        const stamps: string[] = [];
        acknowledged.set(counter, stamps);
        const { add, close } = await openAdder(commits, endpoints);
        const write = async (): Promise<void> => {
          while (!isDone()) stamps.push(await add(counter));
        };
        await Promise.all(Array.from({ length: writersOfClient }, write));
        close();
      }),
    );
  } finally {
    for (const proxy of proxies) await proxy[Symbol.asyncDispose]();
  }
  const counts = await readCounts(cluster, [...acknowledged.keys()]);
  const known = new Set([...acknowledged.values()].flat());
  const miscounted = [...acknowledged].flatMap(([counter, stamps], at) =>
    counts[at] === stamps.length
      ? []
      : [`${counter}: ${stamps.length} acknowledged, ${counts[at]} counted`],
  );
  // A retried commit must get its original result.
  const unknown = [...lost.keys()].filter((stamp) => !known.has(stamp));
  return {
    trials: lost.size,
    lostResponses: [...lost.values()].reduce((sum, times) => sum + times, 0),
    acknowledged: known.size,
    counted: counts.reduce((sum, count) => sum + count, 0),
    violations: [
      ...miscounted,
      ...unknown.map(
        (stamp) => `${stamp}: committed, but never acknowledged with that versionstamp`,
      ),
    ],
  };
}

async function openAdder(
  commits: LostRepliesOptions['commits'],
  endpoints: readonly string[],
): Promise<{ readonly add: Add; readonly close: () => void }> {
  if (commits === 'inSessions') {
    const kv = await openKv({ endpoints, timeoutMs });
    const add: Add = async (counter) => {
      const result = await kv.atomic().sum([counter], 1n).commit();
      if (!result.ok) throw new Error('a commit without checks had a conflict');
      return result.versionstamp;
    };
    return { add, close: () => kv.close() };
  }
  const client = new KvorumClient({ endpoints, timeoutMs }, { clock: systemClock });
  const none = new Uint8Array();
  const add: Add = async (counter) => {
    const key = encodeKey([counter]);
    const sum = { kind: 'sum', key, value: u64(1n), min: none, max: none, clamp: false } as const;
    for (;;) {
      try {
        const outcome = await client.atomic({ checks: [], mutations: [sum] });
        if (outcome.kind === 'committed') {
          return Buffer.from(outcome.versionstamp).toString('hex');
        }
      } catch (error) {
        if (!(error instanceof KvorumCallError) || error.outcome !== 'unknown') throw error;
      }
    }
  };
  return { add, close: () => client.close() };
}

async function readCounts(
  cluster: TestCluster,
  counters: readonly string[],
): Promise<readonly number[]> {
  const keys = counters.map((counter) => encodeKey([counter]));
  const entries = await waitFor('the counters', async () => {
    const read = await cluster.nodes[0]?.client.get(keys);
    return read?.kind === 'read' ? read.entries : undefined;
  });
  return entries.map(({ value }) =>
    value === null ? 0 : Number(Buffer.from(value.data).readBigUInt64LE()),
  );
}
