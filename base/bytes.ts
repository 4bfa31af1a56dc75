/** What `Buffer` does at several times the cost, for paths that every request takes. */
import { Buffer } from 'node:buffer';

/** As `Buffer.from(bytes)`, which first asks C++ what it was given. A small copy shares its memory with others. */
export function copyOf(bytes: Uint8Array): Buffer {
  const copy = Buffer.allocUnsafe(bytes.length);
  copy.set(bytes);
  return copy;
}
