/** The load's KV Connect requests, and the credentials that they need. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

import {
  encodeBenchKey,
  listEntries,
  Template,
  type Dialect,
  type Operation,
} from '../../../cmd/bench/index.ts';
import { kvorumProgram } from '../../../tools/launcher/index.ts';
import { parseEndpoint } from '../../../net/socket/endpoint.ts';
import { type Field } from '../../../net/http2/hpack.ts';
import * as wire from '../../../protos/gen/datapath.ts';
import type { PlainClient } from './plain-client.ts';
import { watchedKey, type Watches } from './watch-load.ts';

const run = promisify(execFile);
/** M_SET and VE_BYTES of the KV Connect protocol. */
const setMutation = 1;
const bytesEncoding = 3;
/** Tag of `SnapshotReadOutput.ranges`. */
const rangesTag = 0x0a;

const encodeRead = (request: wire.ISnapshotRead): Uint8Array =>
  wire.SnapshotRead.encode(request).finish();
const encodeWrite = (request: wire.IAtomicWrite): Uint8Array =>
  wire.AtomicWrite.encode(request).finish();

/** Kvorum advertises only a strong endpoint, so an eventual get is a strong one. */
export function connectDialect(valueBytes: number): Omit<Dialect, 'setAll'> {
  const put = new Template({ keys: 1, valueBytes }, ([key], data) =>
    encodeWrite({ mutations: [set(key, data)] }),
  );
  const atomic = new Template({ keys: 2, valueBytes }, (keys, data) =>
    encodeWrite({
      checks: [{ key: encodeBenchKey(-1) }],
      mutations: keys.map((key) => set(key, data)),
    }),
  );
  // Like `Kv.get`: the range ends at the key's successor.
  const get = new Template({ keys: 2, valueBytes: 0 }, ([start, same]) =>
    encodeRead({ ranges: [{ start, end: Buffer.from([...(same ?? []), 0]), limit: 1 }] }),
  );
  const list = new Template({ keys: 2, valueBytes: 0 }, ([start, end]) =>
    encodeRead({ ranges: [{ start, end, limit: listEntries }] }),
  );
  return {
    put: (key, value) => write(put.key(0, key).value(value).message),
    get: (key) => read(get.key(0, key).key(1, key).message, valueBytes),
    list: (key, count = listEntries) =>
      read(list.key(0, key).key(1, key + count).message, count * valueBytes),
    atomic: ([first, second], value) =>
      write(atomic.key(0, first).key(1, second).value(value).message),
  };
}

/** Returns a commit that enqueues one message on the default queue, due at `nowMs`. */
export function connectEnqueue(payload: Uint8Array, nowMs: number): Operation {
  return write(encodeWrite({ enqueues: [{ payload, deadlineMs: nowMs }] }));
}

/** Spreads watches over `clients`, and closes the clients at the end. */
export function connectWatches(clients: readonly PlainClient[]): Watches {
  const request = wire.Watch.encode({ keys: [{ key: encodeBenchKey(watchedKey) }] }).finish();
  return {
    begin: (place, handler) =>
      clients[Math.floor(place * clients.length)]?.call('/v2/watch', request, handler),
    countEvents: () => 1,
    close: () => {
      for (const client of clients) client.close();
    },
  };
}

function set(key: Uint8Array | undefined, data: Uint8Array): wire.IMutation {
  return { key, value: { data, encoding: bytesEncoding }, kind: setMutation };
}

function write(message: Uint8Array): Operation {
  return { path: '/v2/atomic_write', message, responseBytesMin: 1, accepts: isCommitted };
}

function read(message: Uint8Array, responseBytesMin: number): Operation {
  return { path: '/v2/snapshot_read', message, responseBytesMin, accepts: hasRanges };
}

function hasRanges(response: Uint8Array): boolean {
  return response[0] === rangesTag;
}

/** `AtomicWriteOutput` begins with AW_SUCCESS. */
function isCommitted(response: Uint8Array): boolean {
  return response[0] === 0x08 && response[1] === 1;
}

/** Returns a new token for the default database. */
export async function createToken(grpcAddress: string): Promise<string> {
  const args = [kvorumProgram, 'token', 'create', '--output', 'raw', '--endpoint', grpcAddress];
  return (await run(process.execPath, args)).stdout.trim();
}

/** Creates a token and performs the metadata exchange. Returns the headers of a request. */
export async function openConnectAccess(grpcAddress: string): Promise<readonly Field[]> {
  const authorization = `Bearer ${await createToken(grpcAddress)}`;
  const response = await fetch(`http://${httpEndpointOf(grpcAddress)}/`, {
    method: 'POST',
    headers: { authorization },
    body: JSON.stringify({ supportedVersions: [3] }),
  });
  const databaseId = databaseIdIn(await response.json());
  return [
    ['authorization', authorization],
    ['x-denokv-database-id', databaseId],
    ['x-denokv-version', '3'],
  ];
}

/** The launcher puts a node's HTTP port just below its gRPC port. */
export function httpEndpointOf(grpcAddress: string): string {
  const { host, port } = parseEndpoint(grpcAddress);
  return `${host}:${port - 1}`;
}

function databaseIdIn(metadata: unknown): string {
  if (typeof metadata === 'object' && metadata !== null && 'databaseId' in metadata) {
    if (typeof metadata.databaseId === 'string') return metadata.databaseId;
  }
  throw new Error('the metadata has no database id');
}
