/** The protobuf codec for mutations; see command-codec.ts. */
import { assertNever } from '../../base/invariant.ts';
import { kvorum } from '../../protos/gen/storage.js';
import { decodeCount, emptyBytes, encodeCount, unknown } from './codec-fields.ts';
import type { Expiry, Mutation, Value } from './model/command.ts';
import { encodingNumber, encodingOf } from './model/record.ts';

const wireKind = kvorum.storage.v1.MutationKind;

const setKinds = {
  set: {
    plain: wireKind.MUTATION_KIND_SET,
    expiring: wireKind.MUTATION_KIND_SET_EXPIRING,
  },
  setVersionstampedKey: {
    plain: wireKind.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY,
    expiring: wireKind.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING,
  },
} as const;

export function encodeMutation(mutation: Mutation): kvorum.storage.v1.IMutation {
  switch (mutation.kind) {
    case 'set':
    case 'setVersionstampedKey': {
      const { kind, key, value, expiry } = mutation;
      const kinds = setKinds[kind];
      if (expiry === undefined) return withValue(key, kinds.plain, value);
      return { ...withValue(key, kinds.expiring, value), ...encodeExpiry(expiry) };
    }
    case 'delete':
      return { key: mutation.key, kind: wireKind.MUTATION_KIND_DELETE };
    case 'sum':
      return {
        ...withValue(mutation.key, wireKind.MUTATION_KIND_SUM, mutation.value),
        sumMin: mutation.min,
        sumMax: mutation.max,
        sumClamp: mutation.clamp,
      };
    case 'min':
      return withValue(mutation.key, wireKind.MUTATION_KIND_MIN, mutation.value);
    case 'max':
      return withValue(mutation.key, wireKind.MUTATION_KIND_MAX, mutation.value);
    case 'deleteRange':
      return { key: mutation.key, kind: wireKind.MUTATION_KIND_DELETE_RANGE, end: mutation.end };
    case 'setExpiry': {
      const { key, expiry } = mutation;
      if (expiry === undefined) return { key, kind: wireKind.MUTATION_KIND_CLEAR_EXPIRY };
      return { key, kind: wireKind.MUTATION_KIND_SET_EXPIRY, ...encodeExpiry(expiry) };
    }
    case 'setBlob': {
      const { key, expiry } = mutation;
      const upload = {
        key,
        blob: encodeCount(mutation.blob),
        blobBytes: encodeCount(mutation.bytes),
      };
      if (expiry === undefined) return { ...upload, kind: wireKind.MUTATION_KIND_SET_BLOB };
      return { ...upload, kind: wireKind.MUTATION_KIND_SET_BLOB_EXPIRING, ...encodeExpiry(expiry) };
    }
    default:
      return assertNever(mutation);
  }
}

function encodeExpiry({ kind, ms }: Expiry): kvorum.storage.v1.IMutation {
  return kind === 'at' ? { expireAtMs: encodeCount(ms) } : { expireInMs: encodeCount(ms) };
}

function withValue(
  key: Uint8Array,
  kind: kvorum.storage.v1.MutationKind,
  value: Value,
): kvorum.storage.v1.IMutation {
  return { key, kind, value: value.bytes, encoding: encodingNumber(value.encoding) };
}

export function decodeMutation(mutation: kvorum.storage.v1.IMutation): Mutation {
  const key = mutation.key ?? emptyBytes;
  switch (mutation.kind) {
    case wireKind.MUTATION_KIND_SET:
      return { kind: 'set', key, value: decodeValue(mutation) };
    case wireKind.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY:
      return { kind: 'setVersionstampedKey', key, value: decodeValue(mutation) };
    case wireKind.MUTATION_KIND_SET_EXPIRING:
      return { kind: 'set', key, value: decodeValue(mutation), expiry: decodeExpiry(mutation) };
    case wireKind.MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING: {
      const expiry = decodeExpiry(mutation);
      return { kind: 'setVersionstampedKey', key, value: decodeValue(mutation), expiry };
    }
    case wireKind.MUTATION_KIND_DELETE:
      return { kind: 'delete', key };
    case wireKind.MUTATION_KIND_SUM:
      return {
        kind: 'sum',
        key,
        value: decodeValue(mutation),
        min: mutation.sumMin ?? emptyBytes,
        max: mutation.sumMax ?? emptyBytes,
        clamp: mutation.sumClamp ?? false,
      };
    case wireKind.MUTATION_KIND_MIN:
      return { kind: 'min', key, value: decodeValue(mutation) };
    case wireKind.MUTATION_KIND_MAX:
      return { kind: 'max', key, value: decodeValue(mutation) };
    case wireKind.MUTATION_KIND_DELETE_RANGE:
      return { kind: 'deleteRange', key, end: mutation.end ?? emptyBytes };
    case wireKind.MUTATION_KIND_SET_EXPIRY:
      return { kind: 'setExpiry', key, expiry: decodeExpiry(mutation) };
    case wireKind.MUTATION_KIND_CLEAR_EXPIRY:
      return { kind: 'setExpiry', key };
    case wireKind.MUTATION_KIND_SET_BLOB:
      return { kind: 'setBlob', key, ...decodeUpload(mutation) };
    case wireKind.MUTATION_KIND_SET_BLOB_EXPIRING:
      return { kind: 'setBlob', key, ...decodeUpload(mutation), expiry: decodeExpiry(mutation) };
    case wireKind.MUTATION_KIND_UNSPECIFIED:
    case undefined:
    case null:
    default:
      throw unknown(`a mutation of the unknown kind ${String(mutation.kind)}`);
  }
}

function decodeExpiry({ expireAtMs, expireInMs }: kvorum.storage.v1.IMutation): Expiry {
  const at = decodeCount(expireAtMs);
  return at > 0 ? { kind: 'at', ms: at } : { kind: 'in', ms: decodeCount(expireInMs) };
}

function decodeValue(mutation: kvorum.storage.v1.IMutation): Value {
  const encoding = encodingOf(mutation.encoding ?? 0);
  if (encoding === undefined) throw unknown(`a value of the unknown encoding ${mutation.encoding}`);
  return { bytes: mutation.value ?? emptyBytes, encoding };
}

function decodeUpload({ blob, blobBytes }: kvorum.storage.v1.IMutation): {
  readonly blob: number;
  readonly bytes: number;
} {
  return { blob: decodeCount(blob), bytes: decodeCount(blobBytes) };
}
