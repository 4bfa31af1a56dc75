/** A store over raw gRPC calls to one node, with no retries and no failover. */
import { kvMethods } from '../../../api/index.ts';
import { SystemClock } from '../../../base/system.ts';
import {
  Channel,
  decodeAtomicResponse,
  decodeGetResponse,
  decodeListResponse,
  encodeAtomicRequest,
  encodeGetRequest,
  encodeListRequest,
  KvorumCallError,
  type ClientEntry,
} from '../../../client/core/index.ts';
import type { Entry } from '../../sim/linearizability/index.ts';
import { toEntry, toStoredKey, toStoredRange, toStoredWrite, toWriteResult } from './encoding.ts';
import type { StoredRange } from './encoding.ts';
import { callTimeoutMs, tryRead } from './store.ts';
import type { Range, ReadResult, Store, Write, WriteResult } from './store.ts';

const connectMsMax = 1000;
const slowListMsMax = 40_000;

export type ReadOptions = {
  readonly consistency?: 'eventual';
  readonly atLeastVersionstamp?: Uint8Array;
};

export class NodeStore implements Store {
  readonly #channel: Channel;

  constructor(endpoint: string, token: string) {
    this.#channel = new Channel(endpoint, { token }, { clock: new SystemClock() });
  }

  async get(keys: readonly string[], options: ReadOptions = {}): Promise<ReadResult> {
    const request = encodeGetRequest(keys.map(toStoredKey), options);
    return await tryRead(async () => {
      const timing = await this.#connect(callTimeoutMs);
      const response = await this.#channel.unary(kvMethods.Get.path, request, timing);
      return decodeGetResponse(response).entries.flatMap(toEntry);
    });
  }

  async list(range: Range, options: ReadOptions = {}): Promise<ReadResult> {
    const request = { ...toStoredRange(range), ...options };
    return await tryRead(async () => (await this.listStored(request)).flatMap(toEntry));
  }

  /** Throws if it fails. */
  async listStored(range: StoredRange & ReadOptions): Promise<readonly ClientEntry[]> {
    const entries: ClientEntry[] = [];
    for await (const page of this.#pages(range, callTimeoutMs)) entries.push(...page);
    return entries;
  }

  /** Streams a list, fetching pages as they are consumed. Throws if it fails. */
  async *pages(range: Range): AsyncGenerator<readonly Entry[]> {
    for await (const page of this.#pages(toStoredRange(range), slowListMsMax))
      yield page.flatMap(toEntry);
  }

  async *#pages(
    range: StoredRange & ReadOptions,
    timeoutMs: number,
  ): AsyncGenerator<readonly ClientEntry[]> {
    const request = encodeListRequest(range);
    const timing = await this.#connect(timeoutMs);
    for await (const page of this.#channel.stream(kvMethods.List.path, request, timing)) {
      yield decodeListResponse(page).entries;
    }
  }

  async atomic(write: Write): Promise<WriteResult> {
    const request = encodeAtomicRequest(toStoredWrite(write));
    const timing = await this.#connect(callTimeoutMs).catch(() => undefined);
    if (timing === undefined) return { kind: 'notApplied', reason: 'no connection' };
    try {
      const response = await this.#channel.unary(kvMethods.Atomic.path, request, timing);
      return toWriteResult(decodeAtomicResponse(response));
    } catch (error) {
      const isProven = error instanceof KvorumCallError && error.outcome === 'not-applied';
      return { kind: isProven ? 'notApplied' : 'unknown', reason: String(error) };
    }
  }

  close(): void {
    this.#channel.close();
  }

  /** Returns the call's deadline. Throws if the node is unreachable. */
  async #connect(timeoutMs: number): Promise<{ readonly deadline: number }> {
    const now = Date.now();
    if (!(await this.#channel.connect(now + connectMsMax))) throw new Error('no connection');
    return { deadline: now + timeoutMs };
  }
}
