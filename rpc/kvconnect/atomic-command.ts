/**
 * Converts a KV Connect atomic write to a log command, or throws `InvalidRequestError`. The error texts match the
 * protocol's exactly, and the order of validation is Deno's: checks, mutations, enqueues, total size.
 */
import { encodingOf, validateKey } from '../../api/model/index.ts';
import type { Check, Enqueue, Mutation, Value } from '../../api/model/index.ts';
import type { DatabaseNumber, WallMs } from '../../base/brand.ts';
import type { AtomicCommand } from '../../storage/index.ts';
import {
  InvalidRequestError,
  LimitExceededError,
  atomicBytesMax,
  boundaryBytesMax,
  keyBytesMax,
  le64Bytes,
  valueBytesMax,
  versionstampBytes,
} from '../../api/index.ts';
import type { WireAtomicWrite, WireCheck, WireEnqueue, WireMutation } from './datapath-decoder.ts';
import { requireValid } from '../../api/wire/index.ts';
import { decodeAtomicWrite, requireSize } from './datapath-decoder.ts';
import * as limits from './limits.ts';

// Enum numbers that are missing from this table are rejected.
const kindByType: Readonly<
  Record<
    number,
    | 'delete'
    | Exclude<Extract<Mutation, { value: unknown }>['kind'], 'increment' | 'boundedIncrement'>
  >
> = {
  1: 'set',
  2: 'delete',
  3: 'sum',
  4: 'max',
  5: 'min',
  9: 'setVersionstampedKey',
};

/** `now` bounds the deadlines of enqueues. */
export function decodeAtomicCommand(
  bytes: Uint8Array,
  { database, now }: { readonly database: DatabaseNumber; readonly now: WallMs },
): AtomicCommand {
  const write = decodeAtomicWrite(bytes);
  const checks = write.checks.map(toCheck);
  const mutations = write.mutations.map(toMutation);
  const enqueues = write.enqueues.map((enqueue) => toEnqueue(enqueue, now));
  requireTotalSize(write);
  return {
    kind: 'atomic',
    database,
    checks,
    mutations,
    ...(enqueues.length > 0 && { enqueues }),
  };
}

function toCheck({ key, versionstamp }: WireCheck): Check {
  requireKey(key, boundaryBytesMax);
  const { length } = versionstamp;
  requireValid(length === 0 || length === versionstampBytes, 'Invalid versionstamp.');
  return { key, versionstamp: length === 0 ? undefined : versionstamp };
}

function toMutation(wire: WireMutation): Mutation {
  const { key, data, encoding, type, expireAtMs } = wire;
  requireValid(expireAtMs >= -1, 'Invalid mutation expire at.');
  const kind = kindByType[type];
  requireValid(kind !== undefined, invalidMutation);
  requireKey(key, keyBytesMax);
  if (kind === 'delete') return { kind, key };
  requireValid(data !== undefined, invalidMutation);
  const value = toValue(data, encoding);
  switch (kind) {
    case 'set':
    case 'setVersionstampedKey':
      return toSet({ kind, key, value }, expireAtMs);
    case 'sum': {
      const { sumMin: min, sumMax: max, sumClamp: clamp } = wire;
      requireValueSize(min);
      requireValueSize(max);
      return { kind, key, value, min, max, clamp };
    }
    case 'min':
    case 'max':
      return { kind, key, value };
  }
}

const invalidMutation = 'Invalid mutation kind or arguments.';

/** 0 and -1 mean no expiry. */
function toSet(
  set: Extract<Mutation, { readonly kind: 'set' | 'setVersionstampedKey' }>,
  expireAtMs: number,
): Mutation {
  if (expireAtMs < 1) return set;
  // A time beyond the safe integers is as good as never.
  return { ...set, expiry: { kind: 'at', ms: Math.min(expireAtMs, Number.MAX_SAFE_INTEGER) } };
}

function toValue(bytes: Uint8Array, number: number): Value {
  const encoding = encodingOf(number);
  requireValid(encoding !== undefined, `The value encoding ${number} is unknown.`);
  requireValueSize(bytes);
  const isWhole = encoding !== 'le64' || bytes.length === le64Bytes;
  requireValid(isWhole, 'A LE64 value must have exactly 8 bytes.');
  return { bytes, encoding };
}

function toEnqueue(wire: WireEnqueue, now: WallMs): Enqueue {
  const { payload, deadlineMs, keysIfUndelivered, backoffMs } = wire;
  const isDeadline = deadlineMs >= 0 && deadlineMs <= now + limits.enqueueDelayMsMax;
  requireValid(isDeadline, 'Invalid mutation enqueue deadline.');
  for (const key of keysIfUndelivered) requireKey(key, keyBytesMax);
  for (const intervalMs of backoffMs) {
    if (intervalMs <= limits.backoffIntervalMsMax) continue;
    throw new LimitExceededError(
      'A backoff interval exceeds the maximum allowed backoff interval.',
    );
  }
  requireValueSize(payload);
  return {
    payload,
    deadlineMs,
    delayMs: 0,
    keysIfUndelivered,
    backoffMs: backoffMs.length === 0 ? limits.defaultBackoffMs : backoffMs,
  };
}

/** Rejects a malformed key: once stored, it would fail every Deno read that reaches it. */
function requireKey(key: Uint8Array, bytesMax: number): void {
  requireValid(key.length > 0, 'key cannot be empty');
  requireSize(key, bytesMax);
  const problem = validateKey(key);
  if (problem !== undefined) throw new InvalidRequestError(`The ${problem}.`);
}

function requireValueSize({ length }: Uint8Array): void {
  if (length > valueBytesMax) {
    throw new LimitExceededError('A value exceeds the value size limit.');
  }
}

/** The value of a delete is ignored and does not count. Sum bounds count, because they are stored in the log. */
function requireTotalSize({ checks, mutations, enqueues }: WireAtomicWrite): void {
  let total = 0;
  for (const { key } of checks) total += key.length;
  for (const { key, data, type, sumMin, sumMax } of mutations) {
    const isDeletion = kindByType[type] === 'delete';
    total += key.length + (isDeletion ? 0 : (data?.length ?? 0));
    total += sumMin.length + sumMax.length;
  }
  for (const { payload, keysIfUndelivered, backoffMs } of enqueues) {
    total += payload.length + limits.backoffIntervalBytes * backoffMs.length;
    for (const key of keysIfUndelivered) total += key.length;
  }
  if (total > atomicBytesMax) {
    throw new LimitExceededError('The total size of the atomic write is too large.');
  }
}
