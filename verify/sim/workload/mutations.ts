/** Parts of writes that several scripts use. */
import type { AtomicWrite } from '../../../client/core/index.ts';
import { encodeKey, type Expiry, type Mutation, type Value } from '../../../api/model/index.ts';
import { markPrefix } from '../oracle/client-oracle.ts';
import { textOf, versionstampAt } from '../oracle/model/model-key.ts';
import { bytesOf } from './client.ts';
import type { Operation } from './operation.ts';

/** Returns `write` with a first mutation that stores `id` under the client's own key. */
export function markedWrite(client: number, id: number, write: AtomicWrite): Operation {
  const key = bytesOf(markPrefix + textOf(encodeKey([client])));
  const mark: Mutation = {
    kind: 'set',
    key,
    value: { encoding: 'bytes', bytes: bytesOf(`${id}`) },
  };
  return { kind: 'atomic', id, write: { ...write, mutations: [mark, ...write.mutations] } };
}

export function setCounter(key: string, count: number, expiry?: Expiry): Mutation {
  return { kind: 'set', key: bytesOf(key), value: counter(count), ...(expiry && { expiry }) };
}

export function increment(key: string): Mutation {
  const none = new Uint8Array();
  return { kind: 'sum', key: bytesOf(key), value: counter(1), min: none, max: none, clamp: false };
}

export function remove(key: string): Mutation {
  return { kind: 'delete', key: bytesOf(key) };
}

export function counter(count: number): Value {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(count));
  return { encoding: 'le64', bytes };
}

/** Checks that `key` was last written at `index`, or is absent. */
export function checkOf(key: string, index: number | undefined): AtomicWrite['checks'][number] {
  const versionstamp = index === undefined ? undefined : versionstampAt(index);
  return { key: bytesOf(key), versionstamp };
}
