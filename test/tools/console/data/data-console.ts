/** The Data page's routes on a database in memory, with the database's own client beside them. */
import { serialize } from '../../../../api/values/index.ts';
import { IndexCalls, KvorumCallError } from '../../../../client/core/index.ts';
import type { KvorumClient } from '../../../../client/core/index.ts';
import type { Backend } from '../../../../tools/console/index.ts';
import type { Entry, EntryView, FolderPage } from '../../../../tools/console/server/data/types.ts';
import { encodeKey, inlineChunkKeys } from '../../../../api/model/index.ts';
import type { KeyPart, Mutation, Value } from '../../../../api/model/index.ts';
import { openTestConsole } from '../server/test-console.ts';

export function v8(value: unknown): Value {
  return { encoding: 'v8', bytes: Buffer.from(serialize(value)) };
}

export function callError(code: string, outcome: 'unknown' | 'not-applied' = 'not-applied'): Error {
  const fields = { code, outcome, retryable: false, grpcCode: 2, endpoint: 'n1' };
  return new KvorumCallError(`the node failed with ${code}`, fields);
}

/** Writes as another program would. */
export class Store {
  readonly kv: KvorumClient;

  constructor(backend: Backend) {
    this.kv = backend.database(undefined).kv;
  }

  async set(key: readonly KeyPart[], value: Value, expireAtMs?: number): Promise<void> {
    const expiry = expireAtMs !== undefined && { expiry: { kind: 'at', ms: expireAtMs } as const };
    await this.commit([{ kind: 'set', key: encodeKey(key), value, ...expiry }]);
  }

  async setAll(keys: readonly (readonly KeyPart[])[], value = v8(1)): Promise<void> {
    for (let at = 0; at < keys.length; at += 1000) {
      const batch = keys.slice(at, at + 1000);
      await this.commit(batch.map((key) => ({ kind: 'set', key: encodeKey(key), value })));
    }
  }

  /** Stores each value under `[prefix, its position]`. */
  async fill(prefix: string, values: readonly unknown[]): Promise<void> {
    const all = values.map((value, at): Mutation => ({
      kind: 'set',
      key: encodeKey([prefix, at]),
      value: v8(value),
    }));
    for (let at = 0; at < all.length; at += 1000) await this.commit(all.slice(at, at + 1000));
  }

  async index(name: string, prefix: string, fields: string[], unique = false): Promise<void> {
    const calls = new IndexCalls(this.kv);
    await calls.create({ name, prefix: encodeKey([prefix]), fields, unique });
    await calls.untilReady(name);
  }

  async get(key: readonly KeyPart[]): Promise<Value | undefined> {
    const value = (await this.kv.get([encodeKey(key)]))[0]?.value;
    return value && { ...value, bytes: Buffer.from(value.bytes) };
  }

  async setBlob(parts: readonly KeyPart[], layout: string, content: Uint8Array): Promise<void> {
    const key = encodeKey(parts);
    if (layout === 'uploaded') {
      const blob = await this.kv.blobs.begin();
      await this.kv.blobs.write({ blob, chunk: 0, data: content });
      await this.commit([{ kind: 'setBlob', key, blob, bytes: content.length }]);
      return;
    }
    const chunks = inlineChunkKeys(key).flatMap((chunk, at): Mutation[] => {
      const bytes = content.subarray(at * 65_536, (at + 1) * 65_536);
      return bytes.length === 0
        ? []
        : [{ kind: 'set', key: chunk, value: { encoding: 'bytes', bytes } }];
    });
    await this.commit([
      { kind: 'set', key, value: v8({ blob: 1, bytes: content.length }) },
      ...chunks,
    ]);
  }

  async commit(mutations: readonly Mutation[]): Promise<void> {
    await this.kv.atomic({ checks: [], mutations });
  }
}

type Query = Readonly<Record<string, string>> | string;
type Result = { readonly status: number; readonly error?: { code: string; message: string } };

export type DataConsole = {
  readonly store: Store;
  readonly fetch: (path: string, query?: Query) => Promise<Response>;
  readonly get: <Body>(path: string, query?: Query) => Promise<Body>;
  readonly send: <Body>(method: string, path: string, body?: unknown) => Promise<Result & Body>;
  readonly folder: (query?: Query) => Promise<FolderPage>;
  /** Throws if the key is absent. */
  readonly entry: (key: string) => Promise<Entry>;
};

export async function openData(): Promise<DataConsole> {
  const { backend, request } = await openTestConsole();
  const fetch: DataConsole['fetch'] = async (path, query) =>
    await request('GET', `/api/data${path}?${new URLSearchParams(query).toString()}`);
  const get = async <Body>(path: string, query?: Query): Promise<Body> =>
    (await (await fetch(path, query)).json()) as Body;
  return {
    store: new Store(backend),
    fetch,
    get,
    send: async <Body>(method: string, path: string, body: unknown = {}) => {
      const response = await request(method, `/api/data${path}`, body);
      return { status: response.status, ...((await response.json()) as Body) };
    },
    folder: async (query) => await get<FolderPage>('/folder', query),
    entry: async (key) => {
      const view = await get<EntryView>('/entry', { key });
      if (!view.entry) throw new Error(`no entry: ${JSON.stringify(view)}`);
      return view.entry;
    },
  };
}

export function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at);
}
