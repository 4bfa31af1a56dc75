/** The client side of the KV Connect messages. Shares no code with the server's codec, so that a bug cannot cancel out. */
import { hexOf } from '../../../base/byte-arrays.ts';
import type { Value } from '../../../api/model/index.ts';
import type { ClientEntry } from '../../../client/core/index.ts';
import * as wire from '../../../protos/gen/datapath.ts';
import { encodings } from '../../../tools/transfer/index.ts';
import type { Mutation } from '../../sim/linearizability/index.ts';
import { toStored, toStoredKey, type StoredRange } from './encoding.ts';
import type { Write, WriteResult } from './store.ts';

const mutationKinds = { set: 1, delete: 2, sum: 3, max: 4, min: 5 } as const;
const succeeded = 1;
const checkFailed = 2;

export type StoredMutation = {
  readonly kind: Mutation['kind'];
  readonly key: Uint8Array;
  readonly value?: Value;
};

export function encodeAtomicWrite(write: Write): Uint8Array {
  const checks = write.checks.map(({ key, versionstamp = '' }) => ({
    key: toStoredKey(key),
    versionstamp: Buffer.from(versionstamp, 'hex'),
  }));
  return encodeMutations(write.mutations.map(toMutation), checks);
}

function toMutation(mutation: Mutation): StoredMutation {
  const key = toStoredKey(mutation.key);
  if (mutation.kind === 'delete') return { key, kind: 'delete' };
  const value = toStored(mutation.kind === 'set' ? mutation.value : mutation.operand);
  return { key, kind: mutation.kind, value };
}

export function encodeMutations(
  given: readonly StoredMutation[],
  checks: wire.ICheck[] = [],
): Uint8Array {
  const mutations = given.map(({ kind, key, value }) => ({
    key,
    kind: mutationKinds[kind],
    ...(value && { value: { data: value.bytes, encoding: encodings.indexOf(value.encoding) } }),
  }));
  return wire.AtomicWrite.encode({ checks, mutations }).finish();
}

export function encodeSnapshotRead(ranges: StoredRange[]): Uint8Array {
  return wire.SnapshotRead.encode({ ranges }).finish();
}

/** Returns the entries of all ranges, concatenated. Throws unless the read succeeded and was strong. */
export function decodeSnapshotRead(response: Uint8Array): readonly ClientEntry[] {
  const { ranges, status, isStrong } = wire.SnapshotReadOutput.decode(response);
  if (status !== succeeded || !isStrong)
    throw new Error(`the read has status ${status} and strong consistency flag ${isStrong}`);
  return ranges
    .flatMap(({ entries }) => entries)
    .map(({ key, value: bytes, encoding, versionstamp }) => ({
      key,
      value: { bytes, encoding: encodings[encoding] ?? 'bytes' },
      versionstamp,
    }));
}

export function decodeAtomicWrite(response: Uint8Array): WriteResult {
  const { status, versionstamp, failedChecks } = wire.AtomicWriteOutput.decode(response);
  if (status === succeeded) return { kind: 'committed', versionstamp: hexOf(versionstamp) };
  if (status === checkFailed) return { kind: 'conflict', failedChecks };
  throw new Error(`the write has status ${status}`);
}
