/** A store over raw gRPC calls to one node, with no retries and no failover. */
import { hexOf } from '../../../base/bytes.ts';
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
} from '../../../client/core/index.ts';
import type { ClientEntry } from '../../../client/core/index.ts';
import type { Entry, Mutation } from '../../sim/linearizability/index.ts';
import type { Mutation as StoredMutation } from '../../../storage/index.ts';
import { fromStored, fromStoredKey, toStored, toStoredKey } from './encoding.ts';
import { callTimeoutMs, listedMax } from './store.ts';
import type { Range, ReadResult, Store, Write, WriteResult } from './store.ts';

const connectMsMax = 1000;
const slowListMsMax = 40_000;

type Timing = { readonly deadline: number };
type ReadOptions = { readonly consistency?: 'eventual'; readonly atLeastVersionstamp?: Uint8Array };

export class NodeStore implements Store {
  readonly #channel: Channel;

  constructor(endpoint: string, token: string) {
    this.#channel = new Channel(endpoint, { token }, { clock: new SystemClock() });
  }

  async get(keys: readonly string[], options: ReadOptions = {}): Promise<ReadResult> {
    const request = encodeGetRequest(keys.map(toStoredKey), options);
    return await this.#read(async (timing) => {
      const response = await this.#channel.unary('/kvorum.kv.v1.KV/Get', request, timing);
      return decodeGetResponse(response).entries;
    });
  }

  async list(range: Range): Promise<ReadResult> {
    return await this.#list(range, {});
  }

  /** Lists the node's local state once it includes the given commit. */
  async listLocal(range: Range, atLeastVersionstamp: string): Promise<ReadResult> {
    return await this.#list(range, {
      consistency: 'eventual',
      atLeastVersionstamp: Buffer.from(atLeastVersionstamp, 'hex'),
    });
  }

  /** Streams a strong list, fetching pages as they are consumed. Throws if it fails. */
  async *pages({ start, end, limit = listedMax }: Range): AsyncGenerator<readonly Entry[]> {
    if ((await this.#connect()) === undefined) throw new Error('no connection');
    const request = encodeListRequest({ start: toStoredKey(start), end: toStoredKey(end), limit });
    const timing = { deadline: Date.now() + slowListMsMax };
    for await (const page of this.#channel.stream('/kvorum.kv.v1.KV/List', request, timing)) {
      yield decodeListResponse(page).entries.flatMap(toEntry);
    }
  }

  async atomic({ checks, mutations }: Write): Promise<WriteResult> {
    const request = encodeAtomicRequest({
      checks: checks.map(({ key, versionstamp }) => ({
        key: toStoredKey(key),
        versionstamp: versionstamp === undefined ? undefined : Buffer.from(versionstamp, 'hex'),
      })),
      mutations: mutations.map(toMutation),
    });
    try {
      const timing = await this.#connect();
      if (timing === undefined) return { kind: 'notApplied', reason: 'no connection' };
      const response = await this.#channel.unary('/kvorum.kv.v1.KV/Atomic', request, timing);
      const outcome = decodeAtomicResponse(response);
      if (outcome.kind === 'conflict') return outcome;
      return { kind: 'committed', versionstamp: hexOf(outcome.versionstamp) };
    } catch (error) {
      const isProven = error instanceof KvorumCallError && error.outcome === 'not-applied';
      return { kind: isProven ? 'notApplied' : 'unknown', reason: String(error) };
    }
  }

  close(): void {
    this.#channel.close();
  }

  async #list(
    { start, end, limit = listedMax, reverse = false }: Range,
    options: ReadOptions,
  ): Promise<ReadResult> {
    const range = { start: toStoredKey(start), end: toStoredKey(end), limit, reverse };
    const request = encodeListRequest({ ...range, ...options });
    return await this.#read(async (timing) => {
      const entries: ClientEntry[] = [];
      const pages = this.#channel.stream('/kvorum.kv.v1.KV/List', request, timing);
      for await (const page of pages) entries.push(...decodeListResponse(page).entries);
      return entries;
    });
  }

  async #read(read: (timing: Timing) => Promise<readonly ClientEntry[]>): Promise<ReadResult> {
    try {
      const timing = await this.#connect();
      if (timing === undefined) return { kind: 'failed', reason: 'no connection' };
      return { kind: 'read', entries: (await read(timing)).flatMap(toEntry) };
    } catch (error) {
      return { kind: 'failed', reason: String(error) };
    }
  }

  /** Connects and returns the call's deadline, or undefined if the node is unreachable. */
  async #connect(): Promise<Timing | undefined> {
    const now = Date.now();
    const isConnected =
      this.#channel.isConnected || (await this.#channel.connect(now + connectMsMax));
    return isConnected ? { deadline: now + callTimeoutMs } : undefined;
  }
}

function toMutation(mutation: Mutation): StoredMutation {
  const key = toStoredKey(mutation.key);
  if (mutation.kind === 'delete') return { kind: 'delete', key };
  if (mutation.kind === 'set') return { kind: 'set', key, value: toStored(mutation.value) };
  const value = toStored(mutation.operand);
  if (mutation.kind !== 'sum') return { kind: mutation.kind, key, value };
  const none = new Uint8Array();
  return { kind: 'sum', key, value, min: none, max: none, clamp: false };
}

/** Returns an empty list for a missing key. */
function toEntry({ key, value, versionstamp }: ClientEntry): readonly Entry[] {
  if (value === undefined || versionstamp === undefined) return [];
  return [{ key: fromStoredKey(key), value: fromStored(value), versionstamp: hexOf(versionstamp) }];
}
