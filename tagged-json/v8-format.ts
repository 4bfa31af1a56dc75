/** V8's serialization format, in which Deno KV stores JavaScript values. */
import { Deserializer, Serializer } from 'node:v8';
import { unwrapStacks } from '../base/v8-errors.ts';

/** Deno writes version 16, which Node 20 rejects although it only adds a type. */
const readableVersion = 15;
const compatibleVersion = 16;

export function serialize(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  return unwrapStacks(serializer.releaseBuffer());
}

/** Returns undefined for host objects (Blob, CryptoKey), newer types and malformed bytes. */
export function deserialize(bytes: Uint8Array): { readonly value: unknown } | undefined {
  try {
    const copy = Buffer.from(bytes);
    if (copy[0] === 0xff && copy[1] === compatibleVersion) copy[1] = readableVersion;
    const deserializer = new Deserializer(copy);
    deserializer.readHeader();
    return { value: deserializer.readValue() };
  } catch {
    return undefined;
  }
}
