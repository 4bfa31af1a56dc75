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

/** As `subarray` within the bounds, at half the cost. */
export function sliceOf(bytes: Uint8Array, start: number, end: number): Buffer {
  return viewAt(bytes.buffer, bytes.byteOffset + start, end - start);
}

/** A hash of 30 bits, which V8 keeps without an object (FNV-1a, folded). Anybody can make bytes that have the same one. */
export function fingerprintOf(bytes: Uint8Array): number {
  let hash = 0x81_1c_9d_c5 | 0;
  for (let at = 0; at < bytes.length; at += 1)
    hash = Math.imul(hash ^ (bytes[at] ?? 0), 0x1_00_01_93);
  return (hash ^ (hash >>> 30)) & 0x3f_ff_ff_ff;
}

const loopedBytesMax = 64;

/** As `equals`. A loop is through a few bytes before a call to C++ has begun. */
export function areEqual(one: Buffer, other: Buffer): boolean {
  if (one.length !== other.length) return false;
  if (one.length > loopedBytesMax) return one.equals(other);
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false;
  return true;
}
