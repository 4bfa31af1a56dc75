/** Builds KV Connect requests for tests, and sends them to a handler. */
import { FairShare } from '../../../base/fair-share.ts';
import type { AccessControl, Gateway, WatchPort } from '../../../service/index.ts';
import type { HttpResponse, HttpHandler, HttpRequest } from '../../../rpc/http/http-port.ts';
import { makeKvConnectHandler } from '../../../rpc/kvconnect/handler.ts';
import { encodeKey, type KeyPart } from '../../../api/model/index.ts';
import type { KvNode } from '../../support/rpc/kv-node.ts';
import { startKvNode } from '../../support/rpc/kv-node.ts';
import type { ManualClock } from '../../support/manual-clock.ts';
import type { KvEntry, ReadOutput, WriteOutput } from './datapath-reference.ts';
import {
  decodeReadOutput,
  decodeWriteOutput,
  encodeRead,
  encodeWrite,
} from './datapath-reference.ts';
import { CatalogAccess } from '../../../service/index.ts';
import { CATALOG_CLUSTER, CatalogFixture } from '../../support/rpc/catalog-fixture.ts';

export const token = 'a-token-of-the-test';
export const readOnlyToken = 'a-token-that-may-only-read';
export const databaseId = 'd3bd4075-51da-85d2-9794-d85581a354ef';

/** Two tokens for one database, which a test can revoke. */
export class TestAccess extends CatalogAccess {
  readonly node: { isCurrent: boolean };
  readonly #fixture: CatalogFixture;
  #tokenNumber = 1;

  constructor(deps: { readonly gateway: Gateway; readonly clock: ManualClock }) {
    const fixture = new CatalogFixture();
    const node = { isCurrent: true };
    super({
      ...deps,
      clusterId: CATALOG_CLUSTER,
      catalog: () => fixture.catalog,
      hasState: true,
      ageMs: () => (node.isCurrent ? 0 : undefined),
      hasLease: () => node.isCurrent,
    });
    this.node = node;
    this.#fixture = fixture;
    fixture.createDatabases('another');
    fixture.createToken(1, readOnlyToken, 'readOnly');
    this.create();
  }

  create(database = 0): void {
    this.#tokenNumber += 1;
    this.#fixture.createToken(this.#tokenNumber, token, 'full', database);
  }

  revoke(): void {
    this.#fixture.revokeToken(this.#tokenNumber);
  }
}

const noWatches: WatchPort = {
  watch: () => {
    throw new Error('this test has no watches');
  },
};

export const noServices = {
  handlers: new Map(),
  jsonSlicer: { heldBytes: new FairShare(1) },
  calls: {
    toFailure: (error: unknown): { code: number; message: string } => ({
      code: 2,
      message: String(error),
    }),
  },
};

export function makeHandler(deps: {
  readonly gateway: Gateway;
  readonly clock: ManualClock;
  readonly watches?: WatchPort;
  readonly access?: AccessControl;
}): HttpHandler {
  const { access = new TestAccess(deps), ...others } = deps;
  return makeKvConnectHandler({
    watches: noWatches,
    services: noServices,
    access,
    ...others,
  });
}

const dataHeaders: Readonly<Record<string, string>> = {
  authorization: `Bearer ${token}`,
  'x-denokv-version': '3',
  'x-denokv-database-id': databaseId,
};

/** Builds a request; the defaults suit the data path. */
export function request(
  path: string,
  body: Uint8Array | string = new Uint8Array(),
  options: {
    readonly method?: string;
    readonly headers?: Readonly<Record<string, string | undefined>>;
    readonly signal?: AbortSignal;
    readonly identity?: object;
  } = {},
): HttpRequest {
  const headers: Readonly<Record<string, string | undefined>> = {
    ...dataHeaders,
    ...options.headers,
  };
  return {
    method: options.method ?? 'POST',
    path,
    header: (name) => headers[name],
    identity: options.identity ?? {},
    // A string is hex.
    body: typeof body === 'string' ? Buffer.from(body.replaceAll(' ', ''), 'hex') : body,
    signal: options.signal ?? new AbortController().signal,
  };
}

export type CollectedResponse = {
  readonly status: number;
  readonly type: string | undefined;
  readonly body: Buffer;
};

/** Reads a response, including all chunks of its body. */
export async function collect(
  response: HttpResponse | Promise<HttpResponse>,
): Promise<CollectedResponse> {
  const { status, contentType, body } = await response;
  const parts: Uint8Array[] = [];
  if (body instanceof Uint8Array) parts.push(body);
  else for await (const chunk of body) parts.push(chunk);
  return { status, type: contentType, body: Buffer.concat(parts) };
}

/** A client with its own node. It uses an independent codec. */
export type ConnectClient = {
  readonly node: KvNode;
  readonly post: (path: string, body: Uint8Array | string) => Promise<CollectedResponse>;
  /** Posts to `atomic_write`, using the schema's field names. */
  readonly write: (write: object) => Promise<CollectedResponse>;
  /** The same, but expects success. */
  readonly commit: (write: object) => Promise<WriteOutput>;
  readonly read: (...ranges: readonly object[]) => Promise<ReadOutput>;
  /** Reads one entry as Deno does. */
  readonly get: (key: Uint8Array) => Promise<KvEntry | undefined>;
};

export async function startConnectClient(watches: WatchPort = noWatches): Promise<ConnectClient> {
  const node = await startKvNode();
  const handle = makeHandler({ ...node, watches });
  const post = async (path: string, body: Uint8Array | string): Promise<CollectedResponse> =>
    await node.run(collect(handle(request(path, body))));
  const write = async (of: object): Promise<CollectedResponse> =>
    await post('/v2/atomic_write', encodeWrite(of));
  const read = async (...ranges: readonly object[]): Promise<ReadOutput> => {
    const { status, body } = await post('/v2/snapshot_read', encodeRead({ ranges }));
    if (status !== 200) throw new Error(`${status} ${body.toString()}`);
    return decodeReadOutput(body);
  };
  return {
    node,
    post,
    write,
    read,
    commit: async (of) => {
      const { status, body } = await write(of);
      if (status !== 200) throw new Error(`${status} ${body.toString()}`);
      return decodeWriteOutput(body);
    },
    get: async (key) => (await read(pointRange(key))).ranges[0]?.values[0],
  };
}

export function pointRange(key: Uint8Array): object {
  return { start: key, end: Buffer.concat([key, Buffer.of(0)]), limit: 1 };
}

/** All entries whose key begins with `parts`, as Deno lists them. */
export function prefixRange(parts: readonly KeyPart[], limit: number, reverse = false): object {
  const prefix = encodeKey(parts);
  const [start, end] = [0x00, 0xff].map((last) => Buffer.concat([prefix, Buffer.of(last)]));
  return { start, end, limit, reverse };
}

/** The mutation that Deno sends for a set. */
export function setOf(key: Uint8Array, data: Uint8Array, encoding = 3): object {
  return { mutation_type: 1, key, value: { data, encoding } };
}
