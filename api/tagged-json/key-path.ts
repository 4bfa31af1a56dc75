/**
 * Keys as people type them, in the command line and the console. A printed key can be pasted into a shell and parses to
 * the same key.
 *
 * Path form, parts separated by `/`, which may also come first:
 *
 *   users/ada     strings           #42  #-1.5  #NaN   number
 *   42n  -7n      bigint            :true  :false      boolean
 *   0xff00  0x    bytes             :empty             the empty string
 *
 * `%2F` style escapes (UTF-8 bytes) stand for any character of a string, and a part with an escaped first
 * character is always a string: the string `42n` is written `%342n`, the string `#1` is `%231`. A part that
 * begins with `#`, `:` or `0x` without being a well-formed number, constant or bytes is an error, not a string.
 *
 * A key that starts with `[` is tagged JSON: `["users", 42, {"$bigint":"42"}]`.
 */
import { bytesOfHex, concatBytes, encodeUtf8, hexOf } from '../../base/byte-arrays.ts';
import type { KeyPart } from '../model/index.ts';
import { JsonError, parseJson } from './json-node.ts';
import { keyFromJson } from './keys.ts';
import { formatNumber, parseNumber } from './scalars.ts';

/** Upper bound on the text of any storable key, escapes included. */
const keyTextCharactersMax = 16_384;

/** The text is not a key. The message says what to write instead. */
export class KeySyntaxError extends Error {
  override readonly name = 'KeySyntaxError';
}

/** Parses a key in path or JSON form. Throws `KeySyntaxError`. */
export function parseKeyPath(text: string): readonly KeyPart[] {
  const parts = parseParts(text);
  if (parts.length === 0) {
    throw new KeySyntaxError('a key needs at least one part, such as users/ada');
  }
  return parts;
}

/** Like `parseKeyPath`, but allows one trailing slash, and an empty prefix that matches every key. */
export function parsePrefixPath(text: string): readonly KeyPart[] {
  if (text === '' || text === '/') return [];
  return parseParts(text.endsWith('/') && !text.startsWith('[') ? text.slice(0, -1) : text);
}

/** Formats a key in path form. The inverse of `parseKeyPath`. */
export function formatKey(parts: readonly KeyPart[]): string {
  return parts.map(formatPart).join('/');
}

function parseParts(text: string): readonly KeyPart[] {
  if (text.length > keyTextCharactersMax) {
    throw new KeySyntaxError(`a key may not have more than ${keyTextCharactersMax} characters`);
  }
  if (text.startsWith('[')) return parseJsonParts(text);
  if (/\p{Surrogate}/u.test(text)) {
    throw new KeySyntaxError(
      `key ${JSON.stringify(text)}: has a lone surrogate, which a key cannot hold`,
    );
  }
  return text
    .replace(/^\//, '')
    .split('/')
    .map((segment) => parseSegment(segment, text));
}

function parseJsonParts(text: string): readonly KeyPart[] {
  try {
    return keyFromJson(parseJson(text));
  } catch (error) {
    if (!(error instanceof JsonError)) throw error;
    const message = error.isSyntax
      ? `key ${text}: is not a JSON array; to start a string with [, write %5B (${error.message})`
      : `key, ${error.message}`;
    throw new KeySyntaxError(message, { cause: error });
  }
}

function parseSegment(segment: string, whole: string): KeyPart {
  if (segment === '') {
    throw new KeySyntaxError(
      `key "${whole}": has an empty part; remove the extra slash, or write :empty for the empty string`,
    );
  }
  if (segment.startsWith('#')) return parseNumberPart(segment);
  if (segment.startsWith(':')) return parseConstant(segment);
  if (/^0x/i.test(segment)) return parseHex(segment.slice(2));
  if (bigintPattern.test(segment)) return BigInt(segment.slice(0, -1));
  return unescapeString(segment, whole);
}

const bigintPattern = /^-?\d+n$/;

function parseNumberPart(segment: string): number {
  try {
    return parseNumber(segment.slice(1));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new KeySyntaxError(
      `key part "${segment}": ${error.message}; a bigint is written 42n, and a string that starts with # as %23…`,
      { cause: error },
    );
  }
}

function parseConstant(segment: string): KeyPart {
  if (segment === ':true') return true;
  if (segment === ':false') return false;
  if (segment === ':empty') return '';
  throw new KeySyntaxError(
    `key part "${segment}": is not :true, :false or :empty; to start a string with a colon, write %3A`,
  );
}

function parseHex(digits: string): Uint8Array {
  if (/^(?:[0-9a-f]{2})*$/i.test(digits)) return new Uint8Array(bytesOfHex(digits));
  throw new KeySyntaxError(
    `key part "0x${digits}": is not pairs of hex digits; to start a string with 0x, write %30x`,
  );
}

function unescapeString(segment: string, whole: string): string {
  if (!segment.includes('%')) return segment;
  if (/%(?![0-9a-f]{2})/i.test(segment)) {
    throw new KeySyntaxError(
      `key "${whole}": % must be followed by two hex digits; write %25 for a literal %`,
    );
  }
  const chunks = segment.split(/(%[0-9a-f]{2})/i).map((chunk, position) =>
    // Odd positions hold the escapes.
    position % 2 === 1 ? bytesOfHex(chunk.slice(1)) : encodeUtf8(chunk),
  );
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(concatBytes(chunks));
  } catch (error) {
    throw new KeySyntaxError(`key "${whole}": its escapes are not UTF-8; write bytes as 0x…`, {
      cause: error,
    });
  }
}

export function formatPart(part: KeyPart): string {
  if (typeof part === 'string') return formatString(part);
  if (typeof part === 'number') return `#${formatNumber(part)}`;
  if (typeof part === 'bigint') return `${part}n`;
  if (typeof part === 'boolean') return `:${part}`;
  return `0x${hexOf(part)}`;
}

/** Characters that are key syntax, or that a shell or terminal would interpret. */
const unsafeCharacters = /[%/=\p{C}\p{Z}"'`$&;|<>()\\!*?{}[\]~^]/gu;

function formatString(text: string): string {
  if (text === '') return ':empty';
  const escaped = text.replace(unsafeCharacters, escapeCharacter);
  const looksTyped = /^[#:-]|^0x/i.test(escaped) || bigintPattern.test(escaped);
  return looksTyped ? escapeCharacter(escaped.slice(0, 1)) + escaped.slice(1) : escaped;
}

function escapeCharacter(character: string): string {
  return hexOf(encodeUtf8(character)).toUpperCase().replaceAll(/../g, '%$&');
}
