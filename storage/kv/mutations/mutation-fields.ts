/** How the values and expiries of mutations are encoded and digested. */
import type * as wire from '../../../protos/gen/storage.ts';
import { decodeCount, encodeCount, unknown } from '../codec-fields.ts';
import type { Digest } from '../digest.ts';
import { encodingNumber, encodingOf, type Expiry, type Value } from '../../../api/model/index.ts';

export function encodeExpiry({ kind, ms }: Expiry): wire.IMutation {
  return kind === 'at' ? { expireAtMs: encodeCount(ms) } : { expireInMs: encodeCount(ms) };
}

export function withValue(key: Uint8Array, kind: wire.MutationKind, value: Value): wire.IMutation {
  return { key, kind, value: value.bytes, encoding: encodingNumber(value.encoding) };
}

export function decodeExpiry({ expireAtMs, expireInMs }: wire.Mutation): Expiry {
  const at = decodeCount(expireAtMs);
  return at > 0 ? { kind: 'at', ms: at } : { kind: 'in', ms: decodeCount(expireInMs) };
}

export function decodeValue(mutation: wire.Mutation): Value {
  const encoding = encodingOf(mutation.encoding);
  if (encoding === undefined) throw unknown(`a value of the unknown encoding ${mutation.encoding}`);
  return { bytes: mutation.value, encoding };
}

export function decodeUpload({ blob, blobBytes }: wire.Mutation): {
  readonly blob: number;
  readonly bytes: number;
} {
  return { blob: decodeCount(blob), bytes: decodeCount(blobBytes) };
}

export function addValue(digest: Digest, { bytes, encoding }: Value): void {
  digest.addWord(encodingNumber(encoding));
  digest.addBytes(bytes);
}

/** Adds nothing without an expiry, so that stored digests stay valid. */
export function addExpiry(digest: Digest, expiry: Expiry | undefined): void {
  if (expiry === undefined) return;
  digest.addText(expiry.kind);
  digest.addNumber(expiry.ms);
}
