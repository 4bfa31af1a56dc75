/** A KV Connect server that is not Kvorum, as a hosted database is, with any faults that a test gives it. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { serialize } from 'node:v8';
import { encodeKey, type KeyPart } from '../../../api/model/index.ts';
import { partitionIndex } from '../../../base/partition-index.ts';
import { SnapshotRead, SnapshotReadOutput } from '../../../protos/gen/datapath.ts';

export const sourceToken = 'source-token';

type Stored = { key: Buffer; value: Uint8Array; encoding: number; versionstamp: Buffer };

export type HostedRead = {
  readonly path: string;
  readonly token: string;
  readonly limit: number;
  readonly response: ServerResponse;
  /** Encodes the page, with other fields or from other entries if given. */
  readonly page: (fields?: object, entries?: readonly Stored[]) => Uint8Array;
};

/** A status, a body, `true` if the hook responds itself, or nothing for the usual response. */
type Outcome = number | Uint8Array | true | undefined;

export class HostedSource {
  /** In key order. */
  readonly entries: Stored[] = [];
  readonly seen = { exchanges: 0, reads: 0, entries: 0, atOnce: 0, atOnceMax: 0 };
  databaseId = '0b6f3c1e-6c53-4d0e-9d55-0f3a3b1c7a11';
  url = '';
  /** Returns fields of the metadata, or `true` if it responds itself. */
  onMetadata: (request: IncomingMessage, response: ServerResponse) => object | true = () => ({});
  onRead: (read: HostedRead) => Outcome | Promise<Outcome> = () => undefined;
  readonly #server = createServer((request, response) => {
    this.#serve(request, response).catch(() => response.destroy());
  });
  #version = 0xa0_00;

  static async start(): Promise<HostedSource> {
    const source = new HostedSource();
    await once(source.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = source.#server.address() as AddressInfo;
    source.url = `http://127.0.0.1:${port}/v2/databases/${source.databaseId}/connect`;
    return source;
  }

  /** The versionstamp of the next write, in the form of Deno Deploy's. */
  get nextStamp(): string {
    return `01${this.#version.toString(16).padStart(14, '0')}0000`;
  }

  /** A `Uint8Array` is stored as bytes, and a bigint as a `KvU64`. */
  set(parts: readonly KeyPart[], value: unknown): void {
    const key = Buffer.from(encodeKey(parts));
    const versionstamp = Buffer.from(this.nextStamp, 'hex');
    this.#version += 1;
    const stored =
      typeof value === 'bigint'
        ? { value: new Uint8Array(BigUint64Array.of(value).buffer), encoding: 2 }
        : value instanceof Uint8Array
          ? { value, encoding: 3 }
          : { value: Uint8Array.from(serialize(value)), encoding: 1 };
    const at = positionOf(this.entries, key);
    const replaced = this.entries[at]?.key.equals(key) === true ? 1 : 0;
    this.entries.splice(at, replaced, { key, ...stored, versionstamp });
  }

  delete(parts: readonly KeyPart[]): void {
    const key = encodeKey(parts);
    const at = positionOf(this.entries, key);
    if (this.entries[at]?.key.equals(key) === true) this.entries.splice(at, 1);
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = Buffer.concat(await request.toArray());
    const [path = '', token = ''] = [request.url, request.headers.authorization?.slice(7)];
    if (!path.endsWith('/snapshot_read')) return this.#exchange(request, response, token);
    const { seen } = this;
    const [range] = SnapshotRead.decode(body).ranges;
    if (range === undefined || range.limit > 1000) return void response.writeHead(400).end();
    const page: HostedRead['page'] = (fields, all = this.entries) => {
      const from = positionOf(all, range.start);
      const entries = all.slice(from, Math.min(from + range.limit, positionOf(all, range.end)));
      seen.entries += entries.length;
      const output = { ranges: [{ entries }], isStrong: true, status: 1, ...fields };
      return SnapshotReadOutput.encode(output).finish();
    };
    seen.reads += 1;
    seen.atOnceMax = Math.max(seen.atOnceMax, (seen.atOnce += 1));
    const outcome = await this.onRead({ path, token, limit: range.limit, response, page });
    seen.atOnce -= 1;
    if (typeof outcome === 'number') response.writeHead(outcome).end('refused');
    else if (outcome !== true) response.end(outcome ?? page());
  }

  #exchange(request: IncomingMessage, response: ServerResponse, token: string): void {
    this.seen.exchanges += 1;
    const fields = this.onMetadata(request, response);
    if (fields === true) return;
    if (token !== sourceToken) return void response.writeHead(401).end('invalid token');
    const metadata = {
      version: 3,
      databaseId: this.databaseId,
      endpoints: [{ url: '/data', consistency: 'strong' }],
      token: 'data-token',
      expiresAt: new Date(Date.now() + 3_600_000),
    };
    response.end(JSON.stringify({ ...metadata, ...fields }));
  }
}

function positionOf(entries: readonly Stored[], key: Uint8Array): number {
  return partitionIndex(entries.length, (at) => (entries[at]?.key.compare(key) ?? 0) >= 0);
}
