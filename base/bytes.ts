/** Helpers for bytes. Most are faster equivalents of `Buffer` methods, for hot paths. */
import { Buffer } from 'node:buffer';

/** Like `Buffer.from(bytes)`, without its type check in C++. Small copies share a pooled ArrayBuffer. */
export function copyOf(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafe(bytes.length);
  // `set` throws on a detached array.
  if (bytes.length > 0) copy.set(bytes);
  return copy;
}

/** Like `copyOf`, for a copy that lives long: see `owned`. */
export function ownCopyOf(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  if (bytes.length > 0) copy.set(bytes);
  return copy;
}

type ViewClass = new (memory: ArrayBufferLike, offset: number, length: number) => Buffer;

/** The constructor that typed array methods use for views of a Buffer (ECMAScript, TypedArraySpeciesCreate). */
const { [Symbol.species]: Species }: { name: string; [Symbol.species]?: ViewClass } = Buffer;

/** Like `Buffer.from(memory, offset, length)`, at a fifth of the cost of `subarray`. The caller checks the bounds. */
export function viewAt(memory: ArrayBufferLike, offset: number, length: number): Buffer {
  return Species === undefined
    ? Buffer.from(memory, offset, length)
    : new Species(memory, offset, length);
}

/** Like `subarray`, at half the cost. The caller checks the bounds. */
export function sliceOf(bytes: Uint8Array, start: number, end: number): Buffer {
  return viewAt(bytes.buffer, bytes.byteOffset + start, end - start);
}

const loopedBytesMax = 64;

/** Like `equals`. For short buffers a loop is faster than the call into C++. */
export function areEqual(one: Buffer, other: Buffer): boolean {
  if (one.length !== other.length) return false;
  if (one.length > loopedBytesMax) return one.equals(other);
  for (let at = 0; at < one.length; at += 1) if (one[at] !== other[at]) return false;
  return true;
}
