/** Converts a decoded gRPC message between its binary form and its JSON form, which has the same fields. */
import { InvalidRequestError } from '../../api/index.ts';
import { decodeKey, encodingOf } from '../../api/model/index.ts';
import { requireValid } from '../../api/wire/index.ts';
import { bytesOfHex, concatBytes, decodeUtf8, encodeUtf8, hexOf } from '../../base/byte-arrays.ts';
import { isBytes } from '../../base/realms.ts';
import { noBytes } from '../../protos/codec.ts';
import { formByField } from '../../protos/gen/json-fields.ts';
import type { Value } from '../../protos/gen/kv.ts';
import {
  decodeJsonMessage,
  decodeJsonValue,
  decodeKeyPath,
  decodePrefixPath,
  encodeJsonValue,
  encodeKeyPath,
} from './json-codec.ts';
import { encodeValue } from './kv-codec.ts';

type Form = { decode(text: string): object; encode(stored: object): string };

const encodeMessage = (bytes: Uint8Array): string => encodeJsonValue({ encoding: 'v8', bytes });

const forms: Record<(typeof formByField)[number][1], Form> = {
  key: { decode: (text) => (text === '' ? noBytes : decodeKeyPath(text)), encode: encodeKeyPath },
  prefix: { decode: decodePrefixPath, encode: encodeKeyPath },
  bound: { decode: decodeBound, encode: encodeBound },
  value: { decode: (text) => encodeValue(decodeJsonValue(text)), encode: encodeWireValue },
  message: { decode: decodeJsonMessage, encode: encodeMessage },
  operand: {
    decode: (text) => (text === '' ? noBytes : decodeJsonMessage(text)),
    encode: encodeMessage,
  },
  versionstamp: { decode: decodeVersionstamp, encode: hexOf },
  text: { decode: encodeUtf8, encode: decodeUtf8 },
};
const formsByName = new Map<string, Form>(formByField.map(([name, form]) => [name, forms[form]]));

/**
 * Converts `message` in place: text to bytes, and bytes to text. Yields after each field, with the number of characters
 * that it added. Only a request can fail, with `InvalidRequestError`.
 */
export function* convertFields(message: object, path = ''): Generator<number, void, undefined> {
  const isRange = 'end' in message && message.end !== '';
  for (const name of Object.keys(message)) {
    const content: unknown = Reflect.get(message, name);
    const form = name === 'key' && isRange ? forms.bound : formsByName.get(name);
    if (Array.isArray(content)) {
      for (const [at, item] of content.entries()) {
        if (form !== undefined) yield convert(form, content, at, `${path}${name}[${at}]`);
        else if (isMessage(item)) yield* convertFields(item, `${path}${name}[${at}].`);
      }
    } else if (form !== undefined) yield convert(form, message, name, path + name);
    else if (isMessage(content)) yield* convertFields(content, `${path}${name}.`);
  }
}

function isMessage(content: unknown): content is object {
  return typeof content === 'object' && content !== null && !isBytes(content);
}

function convert(form: Form, parent: object, name: string | number, path: string): number {
  const content: unknown = Reflect.get(parent, name);
  if (typeof content === 'object' && content !== null) {
    const text = form.encode(content);
    Reflect.set(parent, name, text);
    return text.length;
  }
  try {
    if (typeof content === 'string') Reflect.set(parent, name, form.decode(content));
    return 0;
  } catch (error) {
    throw error instanceof InvalidRequestError ? error.at(path) : error;
  }
}

/** A result that was omitted for its size has no encoding. */
function encodeWireValue({ data, encoding: number }: Value): string {
  const encoding = encodingOf(number);
  return encoding === undefined ? '' : encodeJsonValue({ encoding, bytes: data });
}

function decodeVersionstamp(text: string): Uint8Array {
  requireValid(
    /^(?:[\da-f]{20})?$/i.test(text),
    'Invalid versionstamp: it must be 20 hex digits, or empty.',
  );
  return bytesOfHex(text);
}

/** The last part of a bound that lies before, or after, all keys under a prefix. */
const edges = [
  [':first', 0x00],
  [':last', 0xff],
] as const;

export function decodeBound(text: string): Uint8Array {
  if (text === '') return noBytes;
  const edge = edges.find(([name]) => `/${text}`.endsWith(`/${name}`));
  if (edge === undefined) return decodeKeyPath(text);
  return concatBytes([decodePrefixPath(text.slice(0, -edge[0].length)), Uint8Array.of(edge[1])]);
}

function encodeBound(bytes: Uint8Array): string {
  if (decodeKey(bytes).kind === 'key') return encodeKeyPath(bytes);
  const prefix = bytes.subarray(0, -1);
  const edge = edges.find(([, byte]) => byte === bytes.at(-1));
  if (edge === undefined || decodeKey(prefix).kind !== 'key') return `:raw:${hexOf(bytes)}`;
  return prefix.length === 0 ? edge[0] : `${encodeKeyPath(prefix)}/${edge[0]}`;
}
