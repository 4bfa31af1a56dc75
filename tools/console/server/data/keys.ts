/** Keys between their encoding, the text of a request, and the parts that the page shows. */
import { keyBytesMax } from '../../../../api/index.ts';
import { hexOf } from '../../../../base/byte-arrays.ts';
import { invariant } from '../../../../base/invariant.ts';
import { decodeKey, encodeCursor, encodeKey, type KeyPart } from '../../../../api/model/index.ts';
import {
  formatKey,
  formatPart,
  formatNumber,
  KeySyntaxError,
  parseKeyPath,
  parsePrefixPath,
} from '../../../../api/tagged-json/index.ts';
import { invalidRequest } from '../errors.ts';
import type { Part } from './types.ts';

/** A versionstamp, appended as a string part, takes a stored key beyond `keyBytesMax`. */
const storedKeyBytesMax = keyBytesMax + 22;

/** Like `readPrefix`, throws an `ApiError`. */
export function readKey(text: string): Uint8Array {
  return encodeParsed(() => parseKeyPath(text));
}

export function readPrefix(text: string): Uint8Array {
  return encodeParsed(() => parsePrefixPath(text));
}

function encodeParsed(parse: () => readonly KeyPart[]): Uint8Array {
  try {
    const key = encodeKey(parse());
    if (key.length <= storedKeyBytesMax) return key;
    throw invalidRequest(
      `key too large: it has ${key.length} bytes, and the limit is ${keyBytesMax}`,
      'key',
    );
  } catch (error) {
    if (error instanceof RangeError) throw invalidRequest(`key too large: ${error.message}`, 'key');
    throw error instanceof KeySyntaxError ? invalidRequest(error.message, 'key') : error;
  }
}

export function partsOf(key: Uint8Array): readonly KeyPart[] {
  const decoded = decodeKey(key);
  invariant(decoded.kind === 'key', 'a node stores only valid keys');
  return decoded.parts;
}

export function pathOf(key: Uint8Array): string {
  return formatKey(partsOf(key));
}

export function describePart(part: KeyPart): Part {
  const segment = formatPart(part);
  if (typeof part === 'string') return { type: 'string', text: part, segment };
  if (typeof part === 'number') return { type: 'number', text: formatNumber(part), segment };
  if (typeof part === 'bigint') return { type: 'bigint', text: `${part}n`, segment };
  if (typeof part === 'boolean') return { type: 'boolean', text: String(part), segment };
  return { type: 'bytes', text: hexOf(part), segment };
}

/** Selects the keys under `prefix` from `start` on. A cursor is used where possible, because it may be longer. */
export function startingAt(
  prefix: Uint8Array,
  start: Uint8Array,
): { readonly start: Uint8Array } | { readonly cursor: string } {
  // A cursor resumes at its key followed by a zero byte.
  return start.at(-1) === 0 ? { cursor: encodeCursor(start.subarray(0, -1), prefix) } : { start };
}

export function append(key: Uint8Array, ...bytes: readonly number[]): Uint8Array {
  return Buffer.concat([key, Uint8Array.from(bytes)]);
}
