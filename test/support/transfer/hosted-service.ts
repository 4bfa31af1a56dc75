/**
 * A stand-in for a hosted Deno KV that Deno's own client can use: KV Connect over TLS, without queues. It shares no
 * storage code with Kvorum. Nothing expires.
 */
import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import * as wire from '../../../protos/gen/datapath.ts';
import { encodeWatchOutput } from '../../rpc/kvconnect/datapath-reference.ts';
import { identity } from '../tls/identities.ts';
import { sourceToken } from './hosted-source.ts';

const databaseId = '5d1c7a52-0c0e-4f0b-8a55-2b7f6f1e9c30';
const connectPath = `/v2/databases/${databaseId}/connect`;
const dataToken = 'data-token';
const mutation = { set: 1, delete: 2, sum: 3 };
const status = { success: 1, checkFailed: 2 };

const hex = (bytes: Uint8Array = new Uint8Array()): string => Buffer.from(bytes).toString('hex');

export class HostedService {
  url = '';
  /** By the key in hex, which sorts as the key does. */
  readonly #entries = new Map<string, wire.Entry>();
  readonly #watches = new Set<() => void>();
  readonly #sockets = new Set<Socket>();
  readonly #server = createSecureServer({ ...identity, allowHTTP1: true }, (request, response) => {
    this.#serve(request, response).catch((error) => response.writeHead(400).end(String(error)));
  }).on('connection', (socket: Socket) => this.#sockets.add(socket));
  #version = 0;

  static async start(): Promise<HostedService> {
    const service = new HostedService();
    await once(service.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = service.#server.address() as AddressInfo;
    service.url = `https://127.0.0.1:${port}${connectPath}`;
    return service;
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #serve(request: Http2ServerRequest, response: Http2ServerResponse): Promise<unknown> {
    const body = Buffer.concat(await request.toArray());
    const token = request.url.startsWith('/data/') ? dataToken : sourceToken;
    if (request.headers.authorization !== `Bearer ${token}`) return response.writeHead(401).end();
    switch (request.url) {
      case connectPath: {
        const endpoints = [{ url: new URL('/data', this.url), consistency: 'strong' }];
        const expiresAt = new Date(Date.now() + 3_600_000);
        const metadata = { version: 3, databaseId, endpoints, token: dataToken, expiresAt };
        return response.end(JSON.stringify(metadata));
      }
      case '/data/snapshot_read': {
        const ranges = wire.SnapshotRead.decode(body).ranges.map((range) => this.#read(range));
        const output = { ranges, isStrong: true, status: status.success };
        return response.end(wire.SnapshotReadOutput.encode(output).finish());
      }
      case '/data/atomic_write': {
        const output = this.#commit(wire.AtomicWrite.decode(body));
        return response.end(wire.AtomicWriteOutput.encode(output).finish());
      }
      case '/data/watch':
        return this.#watch(wire.Watch.decode(body), response);
      default:
        return response.writeHead(404).end();
    }
  }

  #read({ start, end, limit, reverse }: wire.ReadRange): wire.IPage {
    const [from, to] = [hex(start), hex(end)];
    const found = [...this.#entries].filter(([key]) => key >= from && key < to);
    const sorted = found.toSorted(([a], [b]) => (a < b === reverse ? 1 : -1));
    return { entries: sorted.slice(0, limit).map(([, entry]) => entry) };
  }

  #commit({ checks, mutations, enqueues }: wire.AtomicWrite): wire.IAtomicWriteOutput {
    if (enqueues.length > 0) throw new Error('there are no queues');
    const holds = ({ key, versionstamp }: wire.Check): boolean =>
      hex(this.#entries.get(hex(key))?.versionstamp) === hex(versionstamp);
    if (!checks.every(holds)) return { status: status.checkFailed };
    this.#version += 1;
    const versionstamp = Buffer.from(
      `01${this.#version.toString(16).padStart(14, '0')}0000`,
      'hex',
    );
    for (const { key, kind, value } of mutations) {
      const { data = new Uint8Array(), encoding = 0 } = value ?? {};
      const entry = { key, value: Buffer.from(data), encoding, versionstamp };
      if (kind === mutation.sum) {
        const old = Buffer.from(this.#entries.get(hex(key))?.value ?? new Uint8Array(8));
        entry.value.writeBigUInt64LE(old.readBigUInt64LE() + entry.value.readBigUInt64LE());
      }
      if (kind === mutation.delete) this.#entries.delete(hex(key));
      else if (kind === mutation.set || kind === mutation.sum) this.#entries.set(hex(key), entry);
      else throw new Error(`the stand-in lacks the mutation ${kind}`);
    }
    for (const report of this.#watches) report();
    return { status: status.success, versionstamp };
  }

  /** Reports all keys after every commit. Deno's client drops the repeats. */
  #watch({ keys }: wire.Watch, response: Http2ServerResponse): void {
    const report = (): void => {
      const states = keys.map(({ key }) => ({
        changed: true,
        entry_if_changed: this.#entries.get(hex(key)),
      }));
      const output = encodeWatchOutput({ status: status.success, keys: states });
      const length = Buffer.alloc(4);
      length.writeUInt32LE(output.length);
      response.write(Buffer.concat([length, output]));
    };
    this.#watches.add(report);
    response.on('close', () => this.#watches.delete(report));
    report();
  }
}
