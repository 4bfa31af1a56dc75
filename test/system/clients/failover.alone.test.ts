/**
 * Runs both real clients, with every kind of operation in a loop, while the nodes of a three-node cluster crash or
 * restart. No acknowledged write may be lost, no read may be stale, and clients may see only unavoidable errors.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFailed, test } from 'vitest';
import { decodeKey, encodeKey } from '../../../api/model/index.ts';
import { BalancingProxy } from '../../support/net/balancing-proxy.ts';
import { waitFor } from '../../support/cluster/cluster-process.ts';
import type { TestCluster, TestNode } from '../../support/cluster/cluster-process.ts';
import { systemClock } from '../../support/rpc/peer-nodes.ts';
import { clusterToken, startKvCluster } from '../../support/cluster/kv-cluster.ts';
import type { Client } from './case.ts';
import { clients } from './case.ts';
import type { Target } from './client-process.ts';
import { findViolations, summarize } from './failover/checker.ts';
import type { EndState } from './failover/checker.ts';
import { isWatch, operationKinds } from './failover/operation.ts';
import type { OperationKind, OperationRecord } from './failover/operation.ts';
import { RegisterWriter } from './failover/register-writer.ts';
import { RunningClient } from './failover/running-client.ts';
import { Stopwatch } from '../../support/stopwatch.ts';
import { KvorumClient } from '../../../client/transport/client.ts';

/** The longest allowed latency: one election, plus slack for a busy machine. */
const waitMsMax = 5000;
/** The timeout for operations to resume. */
const progressMsMax = 60_000;
const successesWanted = 10;
const testMs = 300_000;

/** Both clients and a register writer, running against a cluster. */
class Run implements AsyncDisposable {
  readonly cluster: TestCluster;
  readonly clients: readonly RunningClient[];
  readonly #writer: RegisterWriter;
  readonly #stopwatch = new Stopwatch();
  /** Returns the operations expected to make progress under this run's faults. */
  readonly #kindsOf: (client: RunningClient) => readonly OperationKind[];

  /**
   * Resolves once both clients make progress on `target`. With `breaksConnections`, a non-raw watch of `@deno/kv` is
   * exempt from progress checks, because it stalls forever when its connection breaks.
   */
  static async start(
    cluster: TestCluster,
    target: Target,
    { breaksConnections = false }: { readonly breaksConnections?: boolean } = {},
  ): Promise<Run> {
    onTestFailed(() => {
      process.stderr.write(`${cluster.logs()}\n`);
    });
    const writer = await RegisterWriter.start(cluster.nodes.map(({ endpoint }) => endpoint));
    const running = clients.map((client) => new RunningClient(client, target));
    const run = new Run(cluster, running, writer, ({ client, kinds }) =>
      kinds.filter((kind) => !(breaksConnections && client === 'npm' && kind === 'watch')),
    );
    try {
      await run.waitForProgress();
    } catch (error) {
      await run[Symbol.asyncDispose]();
      throw error;
    }
    return run;
  }

  private constructor(
    cluster: TestCluster,
    running: readonly RunningClient[],
    writer: RegisterWriter,
    kindsOf: (client: RunningClient) => readonly OperationKind[],
  ) {
    this.cluster = cluster;
    this.clients = running;
    this.#writer = writer;
    this.#kindsOf = kindsOf;
  }

  /** Waits until every loop of every client completes several operations that began after this call. */
  async waitForProgress(): Promise<void> {
    const sinceMs = Date.now();
    for (const client of this.clients) {
      for (const kind of this.#kindsOf(client)) {
        await waitFor(
          `${client.client} to make progress with ${kind}`,
          () => {
            client.requireRunning();
            return client.successesSince(sinceMs, kind) >= successesWanted ? true : undefined;
          },
          progressMsMax,
        );
      }
    }
  }

  /** Kills `node`, and restarts it once the clients have made progress without it. */
  async crash(node: TestNode): Promise<void> {
    await node.kill();
    await this.waitForProgress();
    node.start();
    await this.cluster.waitForCatchUp(node);
  }

  /** Waits for several more register writes. */
  async waitForWriter(): Promise<void> {
    const before = this.#writer.last;
    await waitFor('the writer to make progress', () =>
      this.#writer.last >= before + successesWanted ? true : undefined,
    );
  }

  /** Returns the operations that failed. */
  errors(): readonly OperationRecord[] {
    return this.clients.flatMap(({ records }) =>
      records.filter(({ error }) => error !== undefined),
    );
  }

  /** Stops the workload, prints the longest latencies, and returns the violations. */
  async end(): Promise<{ readonly violations: readonly string[]; readonly longestMs: number }> {
    await this.#writer.stop();
    const { last, writes } = this.#writer;
    await waitFor('every watch to deliver the last values', () => this.#areWatchesAt(last));
    for (const client of this.clients) await client.stop();
    const violations: string[] = [];
    let longestMs = 0;
    for (const { client, records } of this.clients) {
      const end = await this.#endStateOf(client);
      violations.push(
        ...findViolations({ client, records, writes }, end).map((text) => `${client}, ${text}`),
      );
      for (const { beginMs, endMs } of records.filter(({ kind }) => !isWatch(kind)))
        longestMs = Math.max(longestMs, this.#stopwatch.elapsed(beginMs, endMs));
      process.stdout.write(`${client}: ${summarize(records)}\n`);
    }
    return { violations, longestMs };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.clients) await client.kill();
    await this.#stopwatch[Symbol.asyncDispose]();
    await this.#writer.stop();
  }

  #areWatchesAt(value: number): true | undefined {
    const last = this.clients.flatMap((client) => client.lastWatched(this.#kindsOf(client)));
    return last.every((values) => values[0] === value) ? true : undefined;
  }

  /** Reads what `client` has stored, with a strong read over gRPC. */
  async #endStateOf(client: Client): Promise<EndState> {
    const endpoints = this.cluster.nodes.map(({ endpoint }) => endpoint);
    const reader = new KvorumClient({ endpoints, timeoutMs: 60_000 }, { clock: systemClock });
    const stored = new Map<OperationKind, Set<number>>();
    let counter = 0;
    try {
      for await (const { entries } of reader.list({ prefix: encodeKey([client]) })) {
        for (const { key, value } of entries) {
          const decoded = decodeKey(key);
          const [, kind, number] = decoded.kind === 'key' ? decoded.parts : [];
          if (kind === 'counter') {
            counter = Number(Buffer.from(value?.bytes ?? []).readBigUInt64LE());
            continue;
          }
          const known = operationKinds.find((candidate) => candidate === kind);
          if (known === undefined) throw new Error(`unexpected key kind ${String(kind)}`);
          stored.set(known, (stored.get(known) ?? new Set<number>()).add(Number(number)));
        }
      }
    } finally {
      reader.close();
    }
    return { stored, counter };
  }
}

/** Returns a target whose host name resolves to all nodes, like round-robin DNS. */
function sharedHostNameOf(cluster: TestCluster): Target {
  const hostsFile = join(cluster.directory, 'hosts');
  const addresses = cluster.nodes.map(({ httpUrl }) => new URL(httpUrl).hostname);
  const lines = addresses.map((address) => `${address} kvorum.test\n`);
  writeFileSync(hostsFile, `127.0.0.1 localhost\n${lines.join('')}`);
  const [node] = cluster.nodes;
  const port = new URL(node?.httpUrl ?? '').port;
  return { path: `http://kvorum.test:${port}`, token: clusterToken, hostsFile };
}

test(
  "when the leader crashes, a follower's clients see only a pause",
  async () => {
    await using cluster = await startKvCluster();
    const follower = await cluster.waitForFollower();
    await using run = await Run.start(cluster, { path: follower.httpUrl, token: clusterToken });
    const leader = await cluster.waitForLeader();
    expect(leader).not.toBe(follower);
    await run.crash(leader);
    const { violations, longestMs } = await run.end();
    expect(violations).toEqual([]);
    expect(longestMs).toBeLessThan(waitMsMax);
    expect(run.errors()).toEqual([]);
  },
  testMs,
);

test(
  'when each node crashes in turn, clients reach another through the same host name',
  async () => {
    await using cluster = await startKvCluster({ sharesHttpPort: true });
    await using run = await Run.start(cluster, sharedHostNameOf(cluster), {
      breaksConnections: true,
    });
    for (const node of cluster.nodes) await run.crash(node);
    const { violations, longestMs } = await run.end();
    expect(violations).toEqual([]);
    expect(longestMs).toBeLessThan(waitMsMax);
  },
  testMs,
);

test(
  'when each node crashes in turn, clients continue through a load balancer',
  async () => {
    await using cluster = await startKvCluster();
    await using balancer = await BalancingProxy.open(
      cluster.nodes.map(({ httpUrl }) => {
        const { hostname, port } = new URL(httpUrl);
        return { host: hostname, port: Number(port) };
      }),
    );
    const target = { path: `http://127.0.0.1:${balancer.port}`, token: clusterToken };
    await using run = await Run.start(cluster, target, { breaksConnections: true });
    for (const node of cluster.nodes) await run.crash(node);
    const { violations, longestMs } = await run.end();
    expect(violations).toEqual([]);
    expect(longestMs).toBeLessThan(waitMsMax);
  },
  testMs,
);

test(
  'when the only node that clients know crashes, they resume after it restarts',
  async () => {
    await using cluster = await startKvCluster();
    const node = await cluster.waitForFollower();
    const target = { path: node.httpUrl, token: clusterToken };
    await using run = await Run.start(cluster, target, { breaksConnections: true });
    await node.kill();
    await run.waitForWriter();
    node.start();
    await run.waitForProgress();
    const { violations } = await run.end();
    expect(violations).toEqual([]);
  },
  testMs,
);

test(
  'a rolling restart causes no errors for clients with one host name for all nodes',
  async () => {
    await using cluster = await startKvCluster({ sharesHttpPort: true });
    await using run = await Run.start(cluster, sharedHostNameOf(cluster));
    for (const node of cluster.nodes) {
      node.process.signal('SIGTERM');
      expect(await node.process.exited).toEqual({ code: 0, signal: null });
      await run.waitForProgress();
      node.start();
      await cluster.waitForCatchUp(node);
    }
    const { violations, longestMs } = await run.end();
    expect(violations).toEqual([]);
    expect(longestMs).toBeLessThan(waitMsMax);
    expect(run.errors()).toEqual([]);
  },
  testMs,
);
