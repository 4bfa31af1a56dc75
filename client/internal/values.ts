/** Serializes values in Deno KV's three encodings: a `Uint8Array` as raw bytes, a `KvU64` as 8 bytes, the rest by V8. */
import type { Value } from '../../api/model/index.ts';
import { sharedBytes } from './keys.ts';
import { KvU64, toKvU64 } from '../kv-u64.ts';
import { deserializeV8 } from '../native/v8-reader.ts';
import { serializeV8 } from '../native/v8-writer.ts';

const valueBytesMax = 65_536;

/** The result may share bytes with `value`. Throws `TypeError` for an unserializable value, such as a function. */
export function serializeValue(value: unknown): Value {
  if (value instanceof Uint8Array) {
    if (value.buffer instanceof SharedArrayBuffer) throw sharedBytes();
    return { bytes: value, encoding: 'bytes' };
  }
  if (value instanceof KvU64) {
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setBigUint64(0, value.value, true);
    return { bytes, encoding: 'le64' };
  }
  return { bytes: serializeV8(value), encoding: 'v8' };
}

export function checkValueSize({ bytes }: Value): void {
  if (bytes.length > valueBytesMax) {
    throw new TypeError(`Value too large (max ${valueBytesMax} bytes)`);
  }
}

/** Returns a value that shares no memory with `bytes`. Throws `TypeError` if this runtime cannot read it. */
export function deserializeValue({ bytes, encoding }: Value): unknown {
  switch (encoding) {
    case 'bytes':
      return new Uint8Array(bytes);
    case 'le64':
      return toKvU64(Buffer.from(bytes).readBigUInt64LE());
    case 'v8':
    default:
      return deserializeV8(bytes);
  }
}
