/** The calls of the index workload over each transport. Unlike a `Store`, they have objects and keys of several parts. */
import { deserialize, serialize } from 'node:v8';
import { decodeKey, encodeKey, formatVersionstamp } from '../../../api/model/index.ts';
import { parseKeyPath } from '../../../api/tagged-json/index.ts';
import type { ClientEntry } from '../../../client/core/index.ts';
import type { Kv, KvListSelector } from '../../../client/exports.ts';
import { fieldOf, type Row } from '../checks/indexes.ts';
import { commit } from './client-store.ts';
import type { ConnectStore } from './connect-store.ts';
import { toStored, type StoredRange } from './encoding.ts';
import { callTimeoutMs, listedMax, type WriteResult } from './store.ts';

/** It sorts after the keys that agreement.ts compares. */
export const usersPrefix = '~users';
/** Every commit adds 1. It sorts after the users, so one list has both. */
export const commitsKey = [usersPrefix, true] as const;
const expireIn = 700;

export type User = {
  readonly id: number;
  readonly email: string | null;
  readonly team: string;
  readonly tags: readonly string[];
  readonly mayExpire: boolean;
};

/** One commit. It first deletes the users from `start` to before `end`. */
export type UserWrite = {
  readonly start: number;
  readonly end: number;
  readonly users: readonly User[];
};

export type UserWriter = (write: UserWrite) => Promise<WriteResult>;

export type IndexReader = {
  readonly name: string;
  /** Lists a whole index from one state. */
  readonly list: (index: string) => Promise<readonly Row[]>;
};

export async function listRows(kv: Kv, selector: KvListSelector): Promise<Row[]> {
  const rows: Row[] = [];
  for await (const row of kv.list(selector, { limit: listedMax, batchSize: listedMax }))
    rows.push(row);
  return rows;
}

export function clientReader(name: string, kv: Kv): IndexReader {
  return { name, list: async (index) => await listRows(kv, { prefix: [index] }) };
}

export function storedReader(
  name: string,
  store: { listStored(range: StoredRange): Promise<readonly ClientEntry[]> },
): IndexReader {
  const list = async (prefix: string): Promise<readonly Row[]> => {
    const bound = (last: number): Uint8Array => Uint8Array.of(...encodeKey([prefix]), last);
    const range = { start: bound(0), end: bound(0xff), limit: listedMax, reverse: false };
    return (await store.listStored(range)).map(toRow);
  };
  return { name, list };
}

function toRow({ key, value, versionstamp }: ClientEntry): Row {
  const decoded = decodeKey(key);
  return {
    key: decoded.kind === 'key' ? decoded.parts : [decoded.message],
    value: value?.encoding === 'v8' ? deserialize(value.bytes) : undefined,
    versionstamp: versionstamp === undefined ? '' : formatVersionstamp(versionstamp),
  };
}

export function jsonReader(url: string, token: string): IndexReader {
  const list = async (index: string): Promise<readonly Row[]> => {
    const response = await fetch(`${url}/v2/json/list/${index}?limit=${listedMax}`, {
      headers: { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(callTimeoutMs),
    });
    const entries = fieldOf(await response.json(), 'entries');
    if (!Array.isArray(entries)) throw new Error(`the list has status ${response.status}`);
    return entries.map((entry: unknown) => ({
      key: parseKeyPath(String(fieldOf(entry, 'key'))),
      value: fieldOf(entry, 'value'),
      versionstamp: String(fieldOf(entry, 'versionstamp')),
    }));
  };
  return { name: 'JSON', list };
}

export function clientWriter(kv: Kv): UserWriter {
  return async ({ start, end, users }) => {
    const operation = kv.atomic().sum(commitsKey, 1n);
    if (start < end)
      operation.deleteRange({ start: [usersPrefix, start], end: [usersPrefix, end] });
    for (const user of users)
      operation.set([usersPrefix, user.id], user, user.mayExpire ? { expireIn } : {});
    return await commit(operation);
  };
}

/** Deletes key by key, and sets no deadlines. */
export function connectWriter(store: ConnectStore): UserWriter {
  return async ({ start, end, users }) =>
    await store.mutateStored([
      { kind: 'sum', key: encodeKey(commitsKey), value: toStored(1) },
      ...Array.from({ length: end - start }, (_, at) => ({
        kind: 'delete' as const,
        key: encodeKey([usersPrefix, start + at]),
      })),
      ...users.map((user) => ({
        kind: 'set' as const,
        key: encodeKey([usersPrefix, user.id]),
        value: { encoding: 'v8' as const, bytes: serialize(user) },
      })),
    ]);
}
