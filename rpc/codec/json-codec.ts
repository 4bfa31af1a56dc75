/**
 * Values as tagged JSON and keys as paths, for clients that lack Deno's encodings. Encoding never throws. Decoding throws
 * only `InvalidRequestError` and `LimitExceededError`.
 */
import { InvalidRequestError } from '../../api/index.ts';
import { decodeKey, encodeKey } from '../../api/model/index.ts';
import type { Value } from '../../api/model/index.ts';
import {
  formatKey,
  messageFromJson,
  parseJson,
  parseKeyPath,
  parsePrefixPath,
  valueFromJson,
  valueToJson,
} from '../../api/tagged-json/index.ts';
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { requireValueSize } from './mutation-codec.ts';

/** Returns one line of JSON: `{"$v8":"…"}` for a value that is unreadable or too costly. */
export function encodeJsonValue(value: Value): string {
  return JSON.stringify(valueToJson(value));
}

/** For a value within a larger document, pass the `source` of its node. */
export function decodeJsonValue(text: string): Value {
  const value = decoding('JSON value', () => valueFromJson(parseJson(text)));
  requireValueSize(value.bytes);
  return value;
}

/** Like `decodeJsonValue`, for a queue message, which is always in V8's format. */
export function decodeJsonMessage(text: string): Uint8Array {
  const bytes = decoding('JSON message', () => messageFromJson(parseJson(text)));
  requireValueSize(bytes);
  return bytes;
}

/** Returns the empty string for bytes that are no key, such as the end of a range. */
export function encodeKeyPath(key: Uint8Array): string {
  const decoded = decodeKey(key);
  return decoded.kind === 'key' ? formatKey(decoded.parts) : '';
}

/** The caller checks the size of the key. */
export function decodeKeyPath(path: string): Uint8Array {
  return decoding('path', () => encodeKey(parseKeyPath(path)));
}

/** Like `decodeKeyPath`, but the path may be empty or end with a slash. */
export function decodePrefixPath(path: string): Uint8Array {
  return decoding('path', () => encodeKey(parsePrefixPath(path)));
}

/** `decode` changes no state, so whatever it throws is the fault of the input, and must not end the node. */
function decoding<T>(what: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (error instanceof KvorumError) throw error;
    throw new InvalidRequestError(`Invalid ${what}: ${reasonOf(error)}.`);
  }
}
