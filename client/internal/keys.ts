/** Validates, encodes and decodes keys, with the errors of Deno's runtime. */
import { bytesOfHex } from '../../base/byte-arrays.ts';
import { classOf, isBytes } from '../../base/realms.ts';
import { decodeKey, encodeKey, type KeyPart } from '../../api/model/index.ts';
import type { KvKey } from '../types.ts';

/** Limits on the encoded size of a written or checked key, and of a range boundary. */
const writtenKeyBytesMax = 2048;
const readBoundaryBytesMax = 2049;

/** Advice comes after Deno's message, on which programs may match. */
export const keyAdvice = '; a key is an array, such as ["users", 1]';

/** A placeholder for the last key part, which the commit replaces with its versionstamp. */
export const commitVersionstampPart = Symbol('KvCommitVersionstamp');

/**
 * Returns the parts of a key, or throws `TypeError` as Deno does. Returns the same array where possible: a copy would
 * lose the sign of a NaN, which distinguishes two keys.
 */
export function partsOf(key: unknown): readonly KeyPart[] {
  checkKey(key);
  return areParts(key) ? key : Array.from(key, toPart);
}

function areParts(parts: readonly unknown[]): parts is readonly KeyPart[] {
  // By index, so that holes are rejected.
  for (let index = 0; index < parts.length; index += 1) if (!isPart(parts[index])) return false;
  return true;
}

function isPart(part: unknown): part is KeyPart {
  if (typeof part === 'object') {
    return isBytes(part) && !isShared(part);
  }
  return (
    typeof part === 'string' ||
    typeof part === 'number' ||
    typeof part === 'bigint' ||
    typeof part === 'boolean'
  );
}

export function wrongType(expected: string, value: unknown, advice = ''): TypeError {
  return new TypeError(
    `serde_v8 error: invalid type; expected: ${expected}, got: ${kindOf(value)}${advice}`,
  );
}

export function tooLarge(message: string, bytesMax: number, advice = ''): TypeError {
  return new TypeError(`${message} (max ${bytesMax} bytes)${advice}`);
}

export function checkArray(value: unknown, advice?: string): asserts value is readonly unknown[] {
  if (!Array.isArray(value)) throw wrongType('array', value, advice);
}

export function checkKey(key: unknown): asserts key is readonly unknown[] {
  checkArray(key, keyAdvice);
}

export function checkKeys(keys: unknown): asserts keys is readonly unknown[] {
  checkArray(keys, '; pass an array of keys, such as [["users", 1]]');
}

/** `names` describes the arguments. */
export function checkStrings(names: string, ...texts: readonly unknown[]): void {
  for (const text of texts)
    if (typeof text !== 'string') throw badArgument(`${names} must be strings`, text);
}

export function badArgument(rule: string, value: unknown): TypeError {
  return new TypeError(`${rule}: received ${describe(value)}`);
}

function toPart(part: unknown): KeyPart {
  if (isPart(part)) return part;
  if (!ArrayBuffer.isView(part)) {
    throw new TypeError('expected string, number, bigint, ArrayBufferView, boolean');
  }
  if (isShared(part)) throw sharedBytes();
  return new Uint8Array(part.buffer, part.byteOffset, part.byteLength);
}

export function isShared({ buffer }: ArrayBufferView): boolean {
  return classOf(buffer) === 'SharedArrayBuffer';
}

/** Returns the error for shared memory, which could change while it is read. */
export function sharedBytes(): TypeError {
  return wrongType('buffer', new Uint8Array());
}

/** Returns the type name that Deno uses in its error messages. */
function kindOf(value: unknown): string {
  if (value === null) return 'null';
  if (typeof value === 'number') return 'Number';
  if (typeof value === 'boolean') return 'Boolean';
  if (typeof value !== 'object') return typeof value;
  const name = classOf(value);
  return ['Object', 'String', 'Number', 'Boolean'].includes(name) ? 'unknown' : name;
}

/** Formats a value of unknown type for an error message. */
export function describe(value: unknown): string {
  return typeof value === 'object' && value !== null
    ? Object.prototype.toString.call(value)
    : String(value);
}

/** Throws `TypeError`, with `prefix` before the message, for a bigint too large to encode. */
export function encodeParts(parts: readonly KeyPart[], prefix = ''): Uint8Array {
  try {
    return encodeKey(parts);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new TypeError(`${prefix}${error.message}`, { cause: error });
  }
}

export function encodeReadKey(key: KvKey): Uint8Array {
  const bytes = encodeParts(partsOf(key));
  // Deno reads one key as a range that ends at its successor, which is one byte longer.
  checkBoundary(bytes.length + 1);
  return bytes;
}

export function checkBoundary(length: number): void {
  if (length > readBoundaryBytesMax) {
    throw tooLarge('Key too large for read', readBoundaryBytesMax);
  }
}

export function checkWrittenKey(bytes: Uint8Array): void {
  if (bytes.length === 0) throw new TypeError('key cannot be empty');
  if (bytes.length > writtenKeyBytesMax) {
    throw tooLarge('Key too large for write', writtenKeyBytesMax);
  }
}

export function decodeStoredKey(bytes: Uint8Array): KvKey {
  const outcome = decodeKey(bytes);
  if (outcome.kind === 'invalid') throw new Error(`a stored key is malformed: ${outcome.message}`);
  return outcome.parts;
}

/** Parses 20 hex digits into 10 bytes. Returns undefined for any other string. */
export function versionstampOf(text: string): Uint8Array | undefined {
  return /^[0-9a-f]{20}$/i.test(text) ? bytesOfHex(text) : undefined;
}
