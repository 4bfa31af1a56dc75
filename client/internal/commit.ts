/** Validates an atomic operation and encodes it. The checks run in the same order as in Deno's runtime. */
import { atomicBytesMax, checksMax, mutationsMax, rangeDeletesMax } from '../../api/limits.ts';
import { allocate } from '../../base/byte-arrays.ts';
import {
  hasTarget,
  type Bounds,
  type Expiry,
  type KeyPart,
  type Mutation,
  type Value,
} from '../../api/model/index.ts';
import { isAbsent } from './arguments.ts';
import {
  checkWrittenKey,
  commitVersionstampPart,
  encodeParts,
  keyAdvice,
  wrongType,
  partsOf,
  versionstampOf,
  tooLarge,
} from './keys.ts';
import { checkPayloadSize, encodeEnqueue, enqueuedBytes, undeliveredParts } from './enqueue.ts';
import type { PlannedEnqueue } from './enqueue.ts';
import type { AtomicCheck, KvKey } from '../types.ts';
import { checkValueSize } from './values.ts';
import type { AtomicWrite } from '../core/codec/kv-codec.ts';

/** Deno's limit on the size of the keys that a commit writes values to. */
const valuedKeyBytesMax = 81_920;
/** The largest date in Deno, less the years since 1970. */
const expireInMsMax = 8.2e15;
const invalidMutation = 'Invalid mutation: ';
const u64Max = 2n ** 64n - 1n;

/** A mutation whose value is already serialized. */
export type PlannedMutation =
  | { readonly type: 'delete'; readonly key: KvKey }
  | { readonly type: 'sum' | 'min' | 'max'; readonly key: KvKey; readonly value: Value }
  | {
      readonly type: 'set' | 'increment';
      readonly key: KvKey;
      readonly value: Value;
      readonly expireIn: number | undefined;
      readonly bounds?: Bounds;
    }
  | { readonly type: 'deleteRange'; readonly start: Uint8Array; readonly end: Uint8Array }
  | { readonly type: 'setExpiry'; readonly key: KvKey; readonly expiry: Expiry | undefined }
  | {
      readonly type: 'setBlob';
      readonly key: KvKey;
      readonly blob: number;
      readonly bytes: number;
      readonly expireIn: number | undefined;
    };

export type CommitPlan = {
  readonly checks: readonly AtomicCheck[];
  readonly mutations: readonly PlannedMutation[];
  readonly enqueues: readonly PlannedEnqueue[];
  /** Queue deliveries that the commit acknowledges. */
  readonly acknowledge: readonly Uint8Array[];
};

export const emptyPlan: CommitPlan = { checks: [], mutations: [], enqueues: [], acknowledge: [] };

/** Throws `TypeError` for input that Deno rejects locally. The result shares no bytes with the caller. */
export function encodeCommit(plan: CommitPlan): AtomicWrite {
  const { checks, mutations, enqueues, acknowledge } = plan;
  const checkParts = checks.map(({ key, versionstamp }) => {
    const parts = partsOf(key);
    const given: unknown = versionstamp;
    if (typeof given !== 'string' && given !== null && given !== undefined) {
      throw wrongType('string', versionstamp);
    }
    return parts;
  });
  const targets = mutations.map(targetOf);
  const undelivered = enqueues.map(undeliveredParts);
  if (checks.length > checksMax) throw new TypeError(`Too many checks (max ${checksMax})`);
  checkMutationCount(mutations.length + enqueues.length);
  const write: AtomicWrite = {
    checks: checks.map((check, position) => encodeCheck(check, checkParts[position] ?? [])),
    mutations: mutations.map((mutation, position) =>
      encodeMutation(mutation, targets[position] ?? noTarget),
    ),
    ...(enqueues.length > 0 && {
      enqueues: enqueues.map((enqueue, position) =>
        encodeEnqueue(enqueue, undelivered[position] ?? []),
      ),
    }),
    ...(acknowledge.length > 0 && { acknowledge }),
  };
  checkSizes(write);
  return write;
}

export function checkMutationCount(count: number): void {
  if (count > mutationsMax) throw new TypeError(`Too many mutations (max ${mutationsMax})`);
}

/** Like `encodeCommit` for a single mutation, which cannot exceed the limits of a whole commit. */
export function encodeOnlyMutation(planned: PlannedMutation): Mutation {
  const mutation = encodeMutation(planned, targetOf(planned));
  if (!hasTarget(mutation, 'range')) checkWrittenKey(mutation.key);
  if ('value' in mutation) checkValueSize(mutation.value);
  return mutation;
}

type Target = { readonly parts: readonly KeyPart[]; readonly isVersionstamped: boolean };

const noTarget: Target = { parts: [], isVersionstamped: false };

function targetOf(mutation: PlannedMutation): Target {
  if (mutation.type === 'deleteRange') return noTarget;
  const { type, key } = mutation;
  if (type === 'set' && isAbsent(key))
    throw new TypeError(`Cannot read properties of ${String(key)} (reading 'length')${keyAdvice}`);
  const isVersionstamped = type === 'set' && key[key.length - 1] === commitVersionstampPart;
  return { parts: partsOf(isVersionstamped ? key.slice(0, -1) : key), isVersionstamped };
}

function encodeCheck(
  { versionstamp }: AtomicCheck,
  parts: readonly KeyPart[],
): AtomicWrite['checks'][number] {
  // Deno uses this one message for a bad key and for a bad versionstamp.
  const invalid = 'Invalid check';
  let key: Uint8Array;
  try {
    key = encodeParts(parts);
  } catch (error) {
    throw new TypeError(invalid, { cause: error });
  }
  if (versionstamp === null || (versionstamp as unknown) === undefined) {
    return { key, versionstamp: undefined };
  }
  const bytes = versionstampOf(versionstamp);
  if (bytes === undefined) throw new TypeError(invalid);
  return { key, versionstamp: bytes };
}

function encodeMutation(mutation: PlannedMutation, { parts, isVersionstamped }: Target): Mutation {
  if (mutation.type === 'deleteRange') {
    return { kind: 'deleteRange', key: mutation.start, end: mutation.end };
  }
  const key = encodeParts(parts, invalidMutation);
  switch (mutation.type) {
    case 'set':
    case 'increment': {
      const kind = isVersionstamped ? 'setVersionstampedKey' : mutation.type;
      const { expireIn, bounds } = mutation;
      const value = copyOf(mutation.value);
      if (bounds) {
        const expiring = expireIn !== undefined && { expiry: expiryIn(expireIn) };
        return { kind: 'boundedIncrement', key, value, ...bounds, ...expiring };
      }
      if (expireIn === undefined) return { kind, key, value };
      return { kind, key, value, expiry: expiryIn(expireIn) };
    }
    case 'delete':
      return { kind: 'delete', key };
    case 'setExpiry': {
      const { expiry } = mutation;
      return { kind: 'setExpiry', key, ...(expiry && { expiry }) };
    }
    case 'setBlob': {
      const { blob, bytes, expireIn } = mutation;
      const expiring = expireIn !== undefined && { expiry: expiryIn(expireIn) };
      return { kind: 'setBlob', key, blob, bytes, ...expiring };
    }
    case 'sum':
      return {
        kind: 'sum',
        key,
        value: copyOf(mutation.value),
        min: noBytes,
        max: noBytes,
        clamp: false,
      };
    case 'min':
    case 'max':
      return { kind: mutation.type, key, value: copyOf(mutation.value) };
  }
}

/** The caller may modify its array before the request is sent. */
function copyOf({ bytes, encoding }: Value): Value {
  const value: Value = { bytes: allocate(bytes.length), encoding };
  // `set` throws on a detached array.
  if (bytes.length > 0) value.bytes.set(bytes);
  return value;
}

function expiryIn(expireIn: number): Expiry {
  if (expireIn > expireInMsMax) {
    const shown = expireIn < 2 ** 64 ? BigInt(expireIn) : u64Max;
    throw new TypeError(`${invalidMutation}expireIn is too large: ${shown}`);
  }
  return { kind: 'in', ms: expireIn };
}

const noBytes = new Uint8Array(0);

export function checkSizes({ checks, mutations, enqueues = [] }: AtomicWrite): void {
  let totalBytes = enqueuedBytes(enqueues);
  let valuedKeyBytes = 0;
  let rangeCount = 0;
  for (const item of [...checks, ...mutations]) {
    totalBytes += item.key.length;
    if ('end' in item) {
      totalBytes += item.end.length;
      rangeCount += 1;
    } else if (!('range' in item || 'count' in item)) checkWrittenKey(item.key);
  }
  if (rangeCount > rangeDeletesMax) {
    throw new TypeError(`Too many range deletions (max ${rangeDeletesMax})`);
  }
  for (const mutation of mutations) {
    if (!('value' in mutation)) continue;
    checkValueSize(mutation.value);
    valuedKeyBytes += mutation.key.length;
    // Deno counts these keys twice.
    totalBytes += mutation.key.length + mutation.value.bytes.length;
  }
  for (const { payload } of enqueues) checkPayloadSize(payload);
  if (totalBytes > atomicBytesMax) {
    throw tooLarge('Total mutation size too large', atomicBytesMax);
  }
  if (valuedKeyBytes > valuedKeyBytesMax) {
    throw tooLarge('Total key size too large', valuedKeyBytesMax);
  }
}
