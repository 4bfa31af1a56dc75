/**
 * A store over KV Connect (HTTP/1.1) that fails over between nodes. It retries a write only if the write cannot have
 * been applied: the connection was refused, or the status says so.
 */
import { codeOf } from '../../../base/errors.ts';
import type { ClientEntry } from '../../../client/core/index.ts';
import { parseMetadata, type ConnectRequest } from '../../../tools/transfer/index.ts';
import {
  decodeAtomicWrite,
  decodeSnapshotRead,
  encodeAtomicWrite,
  encodeMutations,
  encodeSnapshotRead,
  type StoredMutation,
} from './datapath.ts';
import { toEntry, toStoredRange, type StoredRange } from './encoding.ts';
import { callTimeoutMs, tryRead } from './store.ts';
import type { Range, ReadResult, Store, Write, WriteResult } from './store.ts';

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
  readonly #metadata = new Map<string, ConnectRequest>();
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
    return await this.#read([range]);
  }

  async atomic(write: Write): Promise<WriteResult> {
    return await this.#write(encodeAtomicWrite(write));
  }

  async mutateStored(mutations: readonly StoredMutation[]): Promise<WriteResult> {
    return await this.#write(encodeMutations(mutations));
  }

  /** Throws if it fails. */
  async listStored(...ranges: StoredRange[]): Promise<readonly ClientEntry[]> {
    return decodeSnapshotRead(await this.#call('snapshot_read', encodeSnapshotRead(ranges)));
  }

  async #write(body: Uint8Array): Promise<WriteResult> {
    try {
      return decodeAtomicWrite(await this.#call('atomic_write', body));
    } catch (error) {
      const isProven = error instanceof CallFailure && error.isNotApplied;
      return { kind: isProven ? 'notApplied' : 'unknown', reason: String(error) };
    }
  }

  async #read(ranges: readonly Range[]): Promise<ReadResult> {
    const stored = ranges.map(toStoredRange);
    return await tryRead(async () => (await this.listStored(...stored)).flatMap(toEntry));
  }

  /** Tries each node at most once, under one deadline. */
  async #call(method: 'atomic_write' | 'snapshot_read', body: Uint8Array): Promise<Uint8Array> {
    const signal = AbortSignal.timeout(callTimeoutMs);
    for (let attempt = 1; ; attempt += 1) {
      const url = this.#urls[this.#current % this.#urls.length] ?? '';
      try {
        const metadata = this.#metadata.get(url) ?? (await this.#readMetadata(url, signal));
        return await post({ ...metadata, url: new URL(method, metadata.url) }, body, signal);
      } catch (error) {
        if (!(error instanceof CallFailure)) throw error;
        this.#current += 1;
        this.#metadata.delete(url);
        const mayRetry = method === 'snapshot_read' || error.isNotApplied;
        if (signal.aborted || attempt >= this.#urls.length || !mayRetry) throw error;
      }
    }
  }

  /** Every failure here is safe to retry, because no write has been sent yet. */
  async #readMetadata(url: string, signal: AbortSignal): Promise<ConnectRequest> {
    const request = { url: new URL(url), headers: { authorization: `Bearer ${this.#token}` } };
    try {
      const response = await post(request, Buffer.from('{"supportedVersions":[2,3]}'), signal);
      const metadata = parseMetadata(response, request.url);
      this.#metadata.set(url, metadata);
      return metadata;
    } catch (error) {
      throw new CallFailure(`no metadata from ${url}: ${String(error)}`, true, error);
    }
  }
}

async function post(
  { url, headers }: ConnectRequest,
  body: Uint8Array,
  signal: AbortSignal,
): Promise<Buffer> {
  let status = 0;
  let payload: Buffer;
  try {
    const response = await fetch(url, { method: 'POST', body, headers, signal });
    status = response.status;
    payload = Buffer.from(await response.arrayBuffer());
  } catch (error) {
    const isRefused = error instanceof Error && codeOf(error.cause) === 'ECONNREFUSED';
    throw new CallFailure(`${url.href}: ${String(error)}`, isRefused, error);
  }
  if (status === 200) return payload;
  // 409 means that the write's outcome is unknown.
  const isNotApplied = status === 503 || (status >= 400 && status < 500 && status !== 409);
  throw new CallFailure(`${url.href}: ${status} ${payload.toString()}`, isNotApplied);
}
