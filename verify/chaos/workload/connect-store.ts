/**
 * A store over KV Connect (HTTP/1.1) that fails over between nodes. It retries a write only if the write cannot have
 * been applied: the connection was refused, or the status says so.
 */
import { codeOf } from '../../../base/errors.ts';
import {
  decodeAtomicWrite,
  decodeSnapshotRead,
  encodeAtomicWrite,
  encodeSnapshotRead,
} from './datapath.ts';
import { callTimeoutMs, listedMax } from './store.ts';
import type { Range, ReadResult, Store, Write, WriteResult } from './store.ts';

/** A node's data path URL and the headers to send to it. */
type Metadata = { readonly url: string; readonly headers: Readonly<Record<string, string>> };

type Body = Uint8Array<ArrayBuffer>;

/** `isNotApplied`: the call definitely had no effect, so a write may be retried. */
class CallFailure extends Error {
  readonly isNotApplied: boolean;

  constructor(message: string, isNotApplied: boolean, cause?: unknown) {
    super(message, { cause });
    this.isNotApplied = isNotApplied;
  }
}

export class ConnectStore implements Store {
  readonly #urls: readonly string[];
  readonly #token: string;
  readonly #metadata = new Map<string, Metadata>();
  #current = 0;

  /** Tries `urls` (at least one) in order, starting with the last one that worked. */
  constructor(urls: readonly string[], token: string) {
    this.#urls = urls;
    this.#token = token;
  }

  async get(keys: readonly string[]): Promise<ReadResult> {
    return await this.#read(keys.map((key) => ({ start: key, end: `${key}\0`, limit: 1 })));
  }

  async list(range: Range): Promise<ReadResult> {
    return await this.#read([{ limit: listedMax, ...range }]);
  }

  async atomic(write: Write): Promise<WriteResult> {
    try {
      return decodeAtomicWrite(await this.#call('atomic_write', encodeAtomicWrite(write)));
    } catch (error) {
      const isProven = error instanceof CallFailure && error.isNotApplied;
      return { kind: isProven ? 'notApplied' : 'unknown', reason: String(error) };
    }
  }

  async #read(ranges: readonly Range[]): Promise<ReadResult> {
    try {
      const payload = await this.#call('snapshot_read', encodeSnapshotRead(ranges));
      return { kind: 'read', entries: decodeSnapshotRead(payload) };
    } catch (error) {
      return { kind: 'failed', reason: String(error) };
    }
  }

  /** Tries each node at most once, under one deadline. */
  async #call(method: 'atomic_write' | 'snapshot_read', body: Body): Promise<Uint8Array> {
    const signal = AbortSignal.timeout(callTimeoutMs);
    for (let attempt = 1; ; attempt += 1) {
      const url = this.#urls[this.#current % this.#urls.length] ?? '';
      try {
        const { url: dataUrl, headers } = await this.#metadataOf(url, signal);
        return await post(`${dataUrl}/${method}`, { body, headers, signal });
      } catch (error) {
        if (!(error instanceof CallFailure)) throw error;
        this.#current += 1;
        this.#metadata.delete(url);
        const mayRetry = method === 'snapshot_read' || error.isNotApplied;
        if (signal.aborted || attempt >= this.#urls.length || !mayRetry) throw error;
      }
    }
  }

  async #metadataOf(url: string, signal: AbortSignal): Promise<Metadata> {
    const known = this.#metadata.get(url);
    if (known !== undefined) return known;
    const authorization = `Bearer ${this.#token}`;
    const body = new Uint8Array(Buffer.from('{"supportedVersions":[2,3]}'));
    const metadata = await readMetadata(url, { body, headers: { authorization }, signal });
    this.#metadata.set(url, metadata);
    return metadata;
  }
}

type Request = {
  readonly body: Body;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
};

type WireMetadata = {
  readonly version: number;
  readonly databaseId: string;
  readonly token: string;
  readonly endpoints: readonly { readonly url: string; readonly consistency: string }[];
};

function isMetadata(payload: unknown): payload is WireMetadata {
  if (typeof payload !== 'object' || payload === null) return false;
  return 'endpoints' in payload && Array.isArray(payload.endpoints) && 'databaseId' in payload;
}

/** Every failure here is safe to retry, because no write has been sent yet. */
async function readMetadata(url: string, request: Request): Promise<Metadata> {
  try {
    const payload: unknown = JSON.parse(Buffer.from(await post(`${url}/`, request)).toString());
    if (!isMetadata(payload)) throw new Error('the metadata is malformed');
    const { version, databaseId, token, endpoints } = payload;
    const endpoint = endpoints.find(({ consistency }) => consistency === 'strong');
    if (endpoint === undefined) throw new Error('the metadata has no strong endpoint');
    return {
      url: new URL(endpoint.url, `${url}/`).href,
      headers: {
        authorization: `Bearer ${token}`,
        'content-type': 'application/x-protobuf',
        'x-denokv-version': String(version),
        'x-denokv-database-id': databaseId,
      },
    };
  } catch (error) {
    throw new CallFailure(`no metadata from ${url}: ${String(error)}`, true, error);
  }
}

async function post(url: string, { body, headers, signal }: Request): Promise<Uint8Array> {
  let status = 0;
  let payload: Uint8Array;
  try {
    const response = await fetch(url, { method: 'POST', body, headers, signal });
    status = response.status;
    payload = new Uint8Array(await response.arrayBuffer());
  } catch (error) {
    throw new CallFailure(`${url}: ${String(error)}`, isRefusedConnection(error), error);
  }
  if (status === 200) return payload;
  // 409 means that the write's outcome is unknown.
  const isNotApplied = status === 503 || (status >= 400 && status < 500 && status !== 409);
  throw new CallFailure(`${url}: ${status} ${Buffer.from(payload).toString()}`, isNotApplied);
}

function isRefusedConnection(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return codeOf(cause) === 'ECONNREFUSED';
}
