/** The encoding for all transports: single-string keys, strings as bytes, and counters as little-endian u64. */
import type { AtomicOutcome, AtomicWrite, ClientEntry } from '../../../client/core/index.ts';
import { decodeKey, encodeKey, formatVersionstamp } from '../../../api/model/index.ts';
import type { Mutation as StoredMutation, Value as StoredValue } from '../../../api/model/index.ts';
import type { Entry, Mutation, Value } from '../../sim/linearizability/index.ts';
import { listedMax } from './store.ts';
import type { Range, Write, WriteResult } from './store.ts';

export type StoredRange = { start: Uint8Array; end: Uint8Array; limit: number; reverse: boolean };

export function toStored(value: Value): StoredValue {
  if (typeof value === 'string') return { bytes: Buffer.from(value), encoding: 'bytes' };
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return { bytes, encoding: 'le64' };
}

export function toStoredKey(key: string): Uint8Array {
  return encodeKey([key]);
}

export function toStoredRange({ start, end, limit = listedMax, reverse }: Range): StoredRange {
  return { start: toStoredKey(start), end: toStoredKey(end), limit, reverse: reverse === true };
}

export function toStoredWrite({ checks, mutations }: Write): AtomicWrite {
  return {
    checks: checks.map(({ key, versionstamp }) => ({
      key: toStoredKey(key),
      versionstamp: versionstamp === undefined ? undefined : Buffer.from(versionstamp, 'hex'),
    })),
    mutations: mutations.map(toMutation),
  };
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

export function toWriteResult(outcome: AtomicOutcome): WriteResult {
  if (outcome.kind === 'conflict') return { kind: 'conflict', failedChecks: outcome.failedChecks };
  return { kind: 'committed', versionstamp: formatVersionstamp(outcome.versionstamp) };
}

/** Returns an empty list for a missing key, and throws for a malformed one. */
export function toEntry({ key, value, versionstamp }: ClientEntry): readonly Entry[] {
  if (value === undefined || versionstamp === undefined) return [];
  const decoded = decodeKey(key);
  if (decoded.kind === 'invalid') throw new Error(`malformed key: ${decoded.message}`);
  const bytes = Buffer.from(value.bytes);
  const held = value.encoding === 'le64' ? Number(bytes.readBigUInt64LE()) : bytes.toString();
  return [
    { key: String(decoded.parts[0]), value: held, versionstamp: formatVersionstamp(versionstamp) },
  ];
}
