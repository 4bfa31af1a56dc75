/** The client side of the KV Connect messages. Shares no code with the server's codec, so that a bug cannot cancel out. */
import { hexOf } from '../../../base/byte-arrays.ts';
import * as wire from '../../../protos/gen/datapath.ts';
import { encodings } from '../../../tools/transfer/index.ts';
import type { Entry, Mutation } from '../../sim/linearizability/index.ts';
import { toEntry, toStored, toStoredKey, toStoredRange } from './encoding.ts';
import type { Range, Write, WriteResult } from './store.ts';

const mutationKinds = { set: 1, delete: 2, sum: 3, max: 4, min: 5 } as const;
const succeeded = 1;
const checkFailed = 2;

export function encodeAtomicWrite(write: Write): Uint8Array {
  const checks = write.checks.map(({ key, versionstamp = '' }) => ({
    key: toStoredKey(key),
    versionstamp: Buffer.from(versionstamp, 'hex'),
  }));
  return wire.AtomicWrite.encode({ checks, mutations: write.mutations.map(toWire) }).finish();
}

function toWire(mutation: Mutation): wire.IMutation {
  const [key, kind] = [toStoredKey(mutation.key), mutationKinds[mutation.kind]];
  if (mutation.kind === 'delete') return { key, kind };
  const { bytes, encoding } = toStored(mutation.kind === 'set' ? mutation.value : mutation.operand);
  return { key, kind, value: { data: bytes, encoding: encodings.indexOf(encoding) } };
}

export function encodeSnapshotRead(ranges: readonly Range[]): Uint8Array {
  return wire.SnapshotRead.encode({ ranges: ranges.map(toStoredRange) }).finish();
}

/** Returns the entries of all ranges, concatenated. Throws unless the read succeeded and was strong. */
export function decodeSnapshotRead(response: Uint8Array): readonly Entry[] {
  const { ranges, status, isStrong } = wire.SnapshotReadOutput.decode(response);
  if (status !== succeeded || !isStrong)
    throw new Error(`the read has status ${status} and strong consistency flag ${isStrong}`);
  return ranges
    .flatMap(({ entries }) => entries)
    .flatMap(({ key, value: bytes, encoding, versionstamp }) =>
      toEntry({ key, value: { bytes, encoding: encodings[encoding] ?? 'bytes' }, versionstamp }),
    );
}

export function decodeAtomicWrite(response: Uint8Array): WriteResult {
  const { status, versionstamp, failedChecks } = wire.AtomicWriteOutput.decode(response);
  if (status === succeeded) return { kind: 'committed', versionstamp: hexOf(versionstamp) };
  if (status === checkFailed) return { kind: 'conflict', failedChecks };
  throw new Error(`the write has status ${status}`);
}
