/**
 * Values as tagged JSON and keys as paths, for clients that lack Deno's encodings. Encoding never throws. Decoding throws
 * only `InvalidRequestError` and `LimitExceededError`.
 */
import { InvalidRequestError, limits } from '../../api/index.ts';
import { decodeKey, encodeKey, encodeWhere } from '../../api/model/index.ts';
import type { IndexCondition, Value } from '../../api/model/index.ts';
import {
  depthMax,
  formatKey,
  messageFromJson,
  outlineOf,
  parseJson,
  parseKeyPath,
  parsePlain,
  parsePrefixPath,
  valueFromJson,
  valueToJson,
} from '../../api/tagged-json/index.ts';
import { Budget, deserializeOrThrow, serialize, Unreadable } from '../../api/values/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import { KvorumError, reasonOf } from '../../base/errors.ts';
import { isError } from '../../base/realms.ts';
import { requireAtMost } from './enqueue-codec.ts';
import { requireValueSize } from './mutation-codec.ts';

/** Returns one line of JSON: `{"$v8":"…"}` for a value that is unreadable or too costly. */
export function encodeJsonValue(value: Value): string {
  const text = JSON.stringify(valueToJson(value, new Budget()));
  const fits =
    text.length <= 2 * depthMax ||
    (text.length <= limits.jsonCharactersMax && outlineOf(text).depth <= depthMax);
  return fits ? text : JSON.stringify({ $v8: hexOf(value.bytes) });
}

/** For a value within a larger document, pass the `source` of its node. */
export function decodeJsonValue(text: string): Value {
  return decoding('JSON value', () => decodeJson(text, valueFromJson));
}

/** Like `decodeJsonValue`, for a queue message, which is always in V8's format. */
export function decodeJsonMessage(text: string): Uint8Array {
  return decoding('JSON message', () =>
    decodeJson(text, (node, budget) => ({ encoding: 'v8', bytes: messageFromJson(node, budget) })),
  ).bytes;
}

export function decodeJsonWhere(text: string): IndexCondition[] {
  return decoding('condition', () => encodeWhere(deserializeOrThrow(decodeJsonMessage(text))));
}

function decodeJson(text: string, readTagged: typeof valueFromJson): Value {
  requireAtMost(text.length, limits.jsonCharactersMax, 'characters in a JSON value');
  const { depth, tokens, fields } = outlineOf(text);
  requireAtMost(depth, depthMax, 'levels of nesting in a JSON value');
  // Every stored byte stands for two tokens at most.
  requireAtMost(tokens, 2 * limits.valueBytesMax, 'tokens in a JSON value');
  const plain = parsePlain(text, fields);
  if (plain !== undefined) return toValue(plain);
  requireAtMost(
    tokens,
    limits.taggedJsonTokensMax,
    'tokens in a JSON value with tags, huge numbers or mistakes',
  );
  const value = readTagged(parseJson(text), new Budget());
  requireValueSize(value.bytes);
  if (value.encoding !== 'v8') return value;
  // `$v8` can hold any bytes. What we read and then write ourselves, every runtime reads.
  return toValue(deserializeOrThrow(value.bytes, refuseBuffer, new Budget()));
}

function toValue(content: unknown): Value {
  const bytes = serialize(content);
  requireValueSize(bytes);
  return { encoding: 'v8', bytes };
}

function refuseBuffer(): never {
  throw new Unreadable('Deno cannot read a Buffer; write {"$bytes":"…"} without $type');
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
    const cause = isError(error) && error.cause instanceof Unreadable ? error.cause : error;
    // A reason may quote the input, and gRPC sends it in a header.
    const reason = reasonOf(cause).replace(/^(.{200}).+(.{200})$/su, '$1…$2');
    throw new InvalidRequestError(`Invalid ${what}: ${reason}.`);
  }
}
