/**
 * A real node whose HTTP port tests send malformed input to, with well-behaved HTTP/1.1 and HTTP/2 clients that it must
 * keep serving.
 */
import { Agent, request as requestOverHttp1 } from 'node:http';
import type { OutgoingHttpHeaders } from 'node:http';
import { connect } from 'node:http2';
import type { ClientHttp2Session } from 'node:http2';
import { performance } from 'node:perf_hooks';
import { AdminClient } from '../../../client/core/admin/admin-client.ts';
import { CatalogClient } from '../../../client/core/admin/catalog-client.ts';
import {
  decodeReadOutput,
  encodeRead,
  encodeWrite,
} from '../../rpc/kvconnect/datapath-reference.ts';
import { keyOf } from '../../rpc/grpc/fake-gateway.ts';
import { hashOf, tokenIdOf } from '../rpc/catalog-fixture.ts';
import { TestCluster } from './cluster-process.ts';
import type { TestNode } from './cluster-process.ts';
import { systemClock } from '../rpc/peer-nodes.ts';

export const token = 'a-token-of-the-good-ones';

export type HttpResult = { readonly status: number; readonly body: Buffer };
type Send = (path: string, body: Uint8Array) => Promise<HttpResult>;

export class BadHttpTarget {
  readonly cluster: TestCluster;
  readonly node: TestNode;
  readonly port: number;
  /** The headers of a valid data path request. */
  readonly headers: Readonly<Record<string, string>>;
  /** For each `whileServing`: how long it took, and the highest latency of a well-behaved client meanwhile. */
  readonly periods: { readonly tookMs: number; readonly slowestMs: number }[] = [];
  #slowestMs = 0;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  #session: ClientHttp2Session | undefined;
  #count = 0;

  static async start(nodeArgs: readonly string[] = []): Promise<BadHttpTarget> {
    const cluster = await TestCluster.start(1, { nodeArgs });
    const node = await cluster.waitForLeader();
    const admin = new AdminClient(
      { endpoints: [node.endpoint], timeoutMs: 10_000 },
      { clock: systemClock },
    );
    const hash = hashOf(token);
    const rest = { tokenKind: 'full', database: undefined, label: '' } as const;
    await new CatalogClient(admin).createToken({ id: tokenIdOf(1), hash, ...rest });
    admin.close();
    const metadata = await fetch(`${node.httpUrl}/`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}` },
      body: '{"supportedVersions":[3]}',
    });
    const { databaseId } = (await metadata.json()) as { readonly databaseId: string };
    return new BadHttpTarget(cluster, node, databaseId);
  }

  private constructor(cluster: TestCluster, node: TestNode, databaseId: string) {
    this.cluster = cluster;
    this.node = node;
    this.port = Number(new URL(node.httpUrl).port);
    this.headers = {
      authorization: `Bearer ${token}`,
      'x-denokv-version': '3',
      'x-denokv-database-id': databaseId,
    };
  }

  /** `headers` as HTTP/1.1 lines. */
  get headerLines(): string {
    return Object.entries(this.headers)
      .map(([name, value]) => `${name}: ${value}\r\n`)
      .join('');
  }

  /** Resident memory of the node. */
  async memoryBytes(): Promise<number> {
    return (await this.node.status()).memory_bytes;
  }

  /** Writes and reads the key `name` over both HTTP versions. Throws if the node fails to serve that. */
  async requireServing(name = 'good'): Promise<void> {
    for (const send of [this.sendHttp1, this.sendHttp2]) {
      const value = `${(this.#count += 1)}`;
      const key = keyOf(name);
      const mutation = { mutation_type: 1, key, value: { data: Buffer.from(value), encoding: 3 } };
      const range = { start: key, end: Buffer.concat([key, Buffer.of(0)]), limit: 1 };
      try {
        const written = await this.#timed(
          send,
          'atomic_write',
          encodeWrite({ mutations: [mutation] }),
        );
        const read = await this.#timed(send, 'snapshot_read', encodeRead({ ranges: [range] }));
        const found =
          read.status === 200 && decodeReadOutput(read.body).ranges[0]?.values[0]?.value;
        if (written.status === 200 && found && found.toString() === value) continue;
        throw new Error(`write ${written.status}, read ${read.status}`);
      } catch (error) {
        throw new Error(`a good client was not served\n${this.cluster.logs()}`, { cause: error });
      }
    }
  }

  /** Runs `work` while a well-behaved client keeps calling. Rejects if any of its calls fails. */
  async whileServing<T>(work: () => Promise<T>): Promise<T> {
    const isDone = { now: false };
    const since = performance.now();
    this.#slowestMs = 0;
    const serving = (async () => {
      while (!isDone.now) await this.requireServing('meanwhile');
    })();
    // Awaited below.
    serving.catch(() => undefined);
    try {
      return await work();
    } finally {
      isDone.now = true;
      await serving;
      this.periods.push({ tookMs: performance.now() - since, slowestMs: this.#slowestMs });
    }
  }

  /** Sends one request on the well-behaved HTTP/1.1 connection. */
  readonly sendHttp1 = async (
    path: string,
    body: Uint8Array,
    headers: OutgoingHttpHeaders = this.headers,
  ): Promise<HttpResult> =>
    await new Promise((resolve, reject) => {
      const { port } = this;
      const request = requestOverHttp1(
        { host: '127.0.0.1', port, path, method: 'POST', headers, agent: this.#agent },
        (response) => {
          const chunks: Buffer[] = [];
          response.on('data', (chunk: Buffer) => chunks.push(chunk));
          response.on('end', () =>
            resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) }),
          );
          response.on('error', reject);
        },
      );
      request.on('error', reject);
      request.end(body);
    });

  /** Sends one request on the well-behaved HTTP/2 connection. */
  readonly sendHttp2 = async (
    path: string,
    body: Uint8Array,
    headers: OutgoingHttpHeaders = this.headers,
  ): Promise<HttpResult> =>
    await new Promise((resolve, reject) => {
      this.#session ??= connect(`http://127.0.0.1:${this.port}`).on('error', () => undefined);
      const stream = this.#session.request({ ':method': 'POST', ':path': path, ...headers });
      const chunks: Buffer[] = [];
      let status = 0;
      stream.on('response', (fields) => {
        status = fields[':status'] ?? 0;
      });
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('end', () => resolve({ status, body: Buffer.concat(chunks) }));
      stream.on('error', reject);
      stream.end(body);
    });

  async #timed(send: Send, method: string, body: Uint8Array): Promise<HttpResult> {
    const since = performance.now();
    const got = await send(`/v2/${method}`, body);
    this.#slowestMs = Math.max(this.#slowestMs, performance.now() - since);
    return got;
  }

  async close(): Promise<void> {
    this.#agent.destroy();
    this.#session?.destroy();
    await this.cluster.close();
  }
}
