/** Serializes values in Deno KV's three encodings: a `Uint8Array` as raw bytes, a `KvU64` as 8 bytes, the rest by V8. */
import { isBytes } from '../../base/realms.ts';
import { valueTooLarge } from '../../base/pinned-messages.ts';
import { valueBytesMax } from '../../api/limits.ts';
import type { Value } from '../../api/model/index.ts';
import { sharedBytes, isShared, tooLarge } from './keys.ts';
import { KvU64, toKvU64 } from '../kv-u64.ts';

/** V8's serialization format. Both throw `TypeError` for what they cannot convert, and share no memory with their input. */
export type ValueCodec = {
  readonly serialize: (value: unknown) => Uint8Array;
  readonly deserialize: (bytes: Uint8Array) => unknown;
};

/** The result may share bytes with `value`. Throws `TypeError` for an unserializable value, such as a function. */
export function serializeValue(codec: ValueCodec, value: unknown): Value {
  if (isBytes(value)) {
    if (isShared(value)) throw sharedBytes();
    return { bytes: value, encoding: 'bytes' };
  }
  if (value instanceof KvU64) {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setBigUint64(0, value.value, true);
    return { bytes, encoding: 'le64' };
  }
  return { bytes: codec.serialize(value), encoding: 'v8' };
}

export function checkValueSize({ bytes }: Value): void {
  if (bytes.length > valueBytesMax) {
    throw tooLarge(
      valueTooLarge,
      valueBytesMax,
      "; split it, or store its bytes as a blob with Kvorum's setBlob",
    );
  }
}

/** Returns a value that shares no memory with `bytes`. Throws `TypeError` if this runtime cannot read it. */
export function deserializeValue(codec: ValueCodec, { bytes, encoding }: Value): unknown {
  switch (encoding) {
    case 'bytes':
      return new Uint8Array(bytes);
    case 'le64':
      return toKvU64(
        new DataView(bytes.buffer, bytes.byteOffset, bytes.length).getBigUint64(0, true),
      );
    case 'v8':
    default:
      return codec.deserialize(bytes);
  }
}
