/** Decodes and validates the mutations of `KV.Atomic`, with their keys and values. Throws `InvalidRequestError`. */
import { encodingOf, validateKey, valuedKinds, valuelessKinds } from '../../api/model/index.ts';
import type { Bounds, Expiry, Mutation, Value } from '../../api/model/index.ts';
import { isCount } from '../../base/brand.ts';
import * as kvWire from '../../protos/gen/kv.ts';
import { InvalidRequestError, limits } from '../../api/index.ts';
import { requireCount, requireValid, requireWithin } from '../../api/wire/index.ts';

const { MutationKind } = kvWire;

export function decodeMutation(wire: kvWire.Mutation): Mutation {
  const { key, kind } = wire;
  if (kind === MutationKind.MUTATION_KIND_DELETE) {
    requireWrittenKey(key, limits.keyBytesMax);
    return { kind: 'delete', key };
  }
  const known = valuedKinds[kind];
  if (known === undefined) return decodeValueless(key, wire);
  requireValid(!!wire.value, () => `Invalid mutation kind or arguments: ${known} needs a value.`);
  requireWrittenKey(key, limits.keyBytesMax);
  const value = decodeValue(wire.value);
  switch (known) {
    case 'set':
    case 'setVersionstampedKey':
    case 'increment': {
      const expiry = decodeExpiry(wire);
      return expiry === undefined
        ? { kind: known, key, value }
        : { kind: known, key, value, expiry };
    }
    case 'min':
    case 'max':
      return { kind: known, key, value };
    case 'sum': {
      const { min, max } = decodeBounds(wire);
      return { kind: known, key, value, min, max, clamp: wire.sumClamp };
    }
    case 'boundedIncrement': {
      const { min, max } = decodeBounds(wire);
      requireValid(!wire.sumClamp, 'An increment cannot clamp its result.');
      const expiry = decodeExpiry(wire);
      return { kind: known, key, value, min, max, ...(expiry && { expiry }) };
    }
  }
}

function decodeBounds({ sumMin: min, sumMax: max }: kvWire.Mutation): Bounds {
  requireValueSize(min);
  requireValueSize(max);
  return { min, max };
}

/** A value is rejected rather than ignored: its sender expects it to be stored. */
function decodeValueless(key: Uint8Array, wire: kvWire.Mutation): Mutation {
  const kind = valuelessKinds[wire.kind];
  requireValid(
    kind !== undefined,
    () => `Invalid mutation kind or arguments: the kind ${wire.kind} is unknown.`,
  );
  requireValid(!wire.value, () => `Invalid mutation kind or arguments: ${kind} takes no value.`);
  switch (kind) {
    case 'deleteRange':
      return decodeDeleteRange(key, wire.end);
    case 'setExpiry': {
      requireKey(key);
      const expiry = decodeExpiry(wire);
      return { kind, key, ...(expiry && { expiry }) };
    }
    case 'setBlob': {
      requireKey(key);
      const expiry = decodeExpiry(wire);
      const blob = requireCount('blob', wire.blob);
      const bytes = wire.blobBytes;
      requireWithin(
        bytes <= limits.blobBytesMax,
        () => `The blob is too large: it has ${bytes} bytes, ${limits.blobBytesMax} are allowed.`,
      );
      return { kind, key, blob, bytes, ...(expiry && { expiry }) };
    }
  }
}

function decodeDeleteRange(key: Uint8Array, end: Uint8Array): Mutation {
  requireKeySize(key, limits.boundaryBytesMax);
  requireKeySize(end, limits.boundaryBytesMax);
  requireValid(Buffer.compare(key, end) <= 0, 'Start key is greater than end key');
  return { kind: 'deleteRange', key, end };
}

/** 0 and -1 mean no expiry, as in Deno's clients. */
function decodeExpiry({ expireAtMs: at, expireInMs }: kvWire.Mutation): Expiry | undefined {
  requireValid(
    Number.isSafeInteger(at) && at >= -1,
    () => `Invalid mutation expire at. ${at} is neither a time in milliseconds nor 0 or -1.`,
  );
  if (expireInMs === undefined) {
    return at > 0 ? { kind: 'at', ms: at } : undefined;
  }
  requireValid(
    at <= 0,
    'Invalid mutation expire at. Give either expire_at_ms or expire_in_ms, not both.',
  );
  requireValid(
    isCount(expireInMs),
    () => `Invalid mutation expire at. ${expireInMs} milliseconds are too many.`,
  );
  return { kind: 'in', ms: expireInMs };
}

function decodeValue({ data, encoding: number }: kvWire.Value): Value {
  const encoding = encodingOf(number);
  requireValid(encoding !== undefined, () => `The value encoding ${number} is unknown.`);
  requireValueSize(data);
  requireValid(
    encoding !== 'le64' || data.length === limits.le64Bytes,
    'A LE64 value must have exactly 8 bytes.',
  );
  return { bytes: data, encoding };
}

/** Rejects a malformed key: once stored, it would fail every Deno read that reaches it. */
export function requireWrittenKey(key: Uint8Array, bytesMax: number): void {
  requireValid(key.length > 0, 'key cannot be empty');
  requireKeySize(key, bytesMax);
  const problem = validateKey(key);
  if (problem !== undefined) throw new InvalidRequestError(`The ${problem}.`);
}

export function requireKey(key: Uint8Array): void {
  requireWrittenKey(key, limits.keyBytesMax);
}

export function requireValueSize(bytes: Uint8Array): void {
  const { length } = bytes;
  const { valueBytesMax } = limits;
  requireWithin(
    length <= valueBytesMax,
    () =>
      `A value exceeds the value size limit: it has ${length} bytes, ${valueBytesMax} are allowed.`,
  );
}

export function requireKeySize(key: Uint8Array, bytesMax: number): void {
  requireWithin(
    key.length <= bytesMax,
    () => `A key exceeds the key size limit: it has ${key.length} bytes, ${bytesMax} are allowed.`,
  );
}
