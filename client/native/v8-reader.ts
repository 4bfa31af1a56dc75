/** Deserializes with the runtime's own V8, which is faster. The portable codec reads or explains what that refuses. */
import { Deserializer } from 'node:v8';
import {
  deserializeOrThrow,
  notPlain,
  readHostObject,
  readPlain,
  toCommonVersion,
} from '../../api/values/index.ts';
import { denoSerializer } from '../internal/deno-runtime.ts';

/**
 * Jest runs modules in a realm of their own, where an array or a date from V8's reader is no `Array` or `Date`. Vitest
 * takes `Uint8Array` from the realm of jsdom.
 */
const isOtherRealm = Deserializer.constructor !== Function || Uint8Array.constructor !== Function;

/** Creating and collecting V8's reader costs more than reading such a value in JavaScript. */
const smallBytesMax = 1024;

/** Returns a value that shares no memory with `stored`. Throws `TypeError` if this runtime cannot read it. */
export function deserializeV8(stored: Uint8Array): unknown {
  const plain = stored.length <= smallBytesMax ? readPlain(stored) : notPlain;
  if (plain !== notPlain) return plain;
  if (isOtherRealm) {
    try {
      return deserializeOrThrow(stored, toBuffer);
    } catch {
      // V8 reads values that are nested more deeply.
    }
  }
  if (denoSerializer !== undefined) {
    try {
      const deserializers = denoSerializer.getCloneableDeserializers();
      return denoSerializer.deserialize(stored, { forStorage: true, deserializers });
    } catch {
      // Deno does not know Node's host objects.
    }
  }
  try {
    const reader = new Reader(toCommonVersion(Buffer.from(stored)));
    reader.readHeader();
    return reader.readValue();
  } catch {
    return deserializeOrThrow(stored, toBuffer);
  }
}

class Reader extends Deserializer {
  _readHostObject(): unknown {
    return readHostObject(this, toBuffer);
  }
}

export function toBuffer(memory: ArrayBuffer): Buffer {
  return Buffer.from(memory);
}
