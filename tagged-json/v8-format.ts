/** V8's serialization format, in which Deno KV stores JavaScript values. */
import { Deserializer, Serializer } from 'node:v8';

/** Deno writes version 16, which Node 20 rejects although it only adds a type. */
const readableVersion = 15;
const compatibleVersion = 16;

export function serialize(value: unknown): Uint8Array {
  const serializer = new Serializer();
  serializer.writeHeader();
  serializer.writeValue(value);
  const bytes = serializer.releaseBuffer();
  return stackMark === undefined ? bytes : unwrapStacks(bytes, stackMark);
}

/** Starts a message that `setStack` has replaced. Random, so that no other text has it. */
let stackMark: string | undefined;

/**
 * Gives a complete error its stack; afterwards it is good only for `serialize`. Node 20 writes the cause before the
 * stack, and Deno reads only the opposite order. So the stack, already serialized, travels inside the message.
 */
export function setStack(error: Error, stack: string | undefined): Error {
  if (stack === undefined || !('cause' in error)) return Object.assign(error, { stack });
  const both = `${serializedText(error.message)}s${serializedText(stack)}`;
  stackMark ??= crypto.randomUUID();
  return Object.assign(error, { stack: undefined, message: stackMark + both });
}

function serializedText(text: string): string {
  return Buffer.from(serialize(text)).toString('latin1', 2);
}

/** Removes each mark, and the tag and length of its string. */
function unwrapStacks(bytes: Buffer, mark: string): Buffer {
  let rest = bytes;
  for (let at = rest.indexOf(mark); at !== -1; at = rest.indexOf(mark)) {
    let tag = at - 2;
    while ((rest[tag] ?? 0) >= 0x80) tag -= 1;
    rest = Buffer.concat([rest.subarray(0, tag), rest.subarray(at + mark.length)]);
  }
  return rest;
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
