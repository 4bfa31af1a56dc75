/** What `Buffer` does at several times the cost, for paths that every request takes. */
import { Buffer } from 'node:buffer';

/** As `Buffer.from(bytes)`, which first asks C++ what it was given. A small copy shares its memory with others. */
export function copyOf(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafe(bytes.length);
  // `set` refuses an array whose memory was given away.
  if (bytes.length > 0) copy.set(bytes);
  return copy;
}

type ViewClass = new (memory: ArrayBufferLike, offset: number, length: number) => Buffer;

/** What the methods of typed arrays make the views of a Buffer with (ECMAScript, TypedArraySpeciesCreate). */
const { [Symbol.species]: Species }: { name: string; [Symbol.species]?: ViewClass } = Buffer;

/** As `Buffer.from(memory, offset, length)`, at a fifth of the cost of `subarray`. The caller sees to the bounds. */
export function viewAt(memory: ArrayBufferLike, offset: number, length: number): Buffer {
  return Species === undefined
    ? Buffer.from(memory, offset, length)
    : new Species(memory, offset, length);
}

const loopedBytesMax = 64;

/** As `equals`. A loop is through a few bytes before a call to C++ has begun. */
export function areEqual(one: Buffer, other: Buffer): boolean {
  if (one.length !== other.length) return false;
  if (one.length > loopedBytesMax) return one.equals(other);
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false;
  return true;
}
