/** Reads the `{ type, value }` JSON of `@deno/kv-utils`. What does not fit its type throws a `RangeError`. */
import { errorTypes, serialize, viewTypes } from '../../../api/values/index.ts';
import { encodeKey, type KeyPart, type Value } from '../../../api/model/index.ts';
import { shorten } from '../item.ts';
import { parseTime } from '../time.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** More than the largest bigint that fits in a value. */
const bigintDigitsMax = 160_000;

export function isFields(json: unknown): json is Fields {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}

export function keyFromTyped(json: unknown): Uint8Array {
  return encodeKey(listOf(json).map(readKeyPart));
}

export function valueFromTyped(json: unknown): Value {
  const { type, value } = fieldsOf(json);
  if (type === 'Uint8Array') return { encoding: 'bytes', bytes: readBytes(fieldsOf(json)) };
  if (type !== 'KvU64') return { encoding: 'v8', bytes: serialize(read(json)) };
  const number = readBigint(value);
  if (BigInt.asUintN(64, number) !== number) throw wrong(value, 'from 0 to 2^64 - 1');
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(number);
  return { encoding: 'le64', bytes };
}

/** `Buffer.from` alone would skip what is not base64. */
export function fromBase64(text: unknown): Buffer {
  if (typeof text !== 'string') throw wrong(text, 'base64');
  const bytes = Buffer.from(text, 'base64url');
  // Encoding again is faster than the patterns, and proves the usual form.
  if (bytes.toString('base64url') === text) return bytes;
  const isValid = /^[\w+/-]*={0,2}$/.test(text) && text.replace(/=+$/, '').length % 4 !== 1;
  if (!isValid) throw wrong(text, 'base64');
  return bytes;
}

export function listOf(json: unknown): readonly unknown[] {
  if (!Array.isArray(json)) throw wrong(json, 'an array');
  return json;
}

export function wrong(json: unknown, expected: string): RangeError {
  const found = json === undefined ? 'a missing field' : shorten(JSON.stringify(json));
  return new RangeError(`${found} is not ${expected}`);
}

function fieldsOf(json: unknown): Fields {
  if (!isFields(json) || !('type' in json)) throw wrong(json, 'of the form {"type":…,"value":…}');
  return json;
}

function readKeyPart(json: unknown): KeyPart {
  const part = read(json);
  if (typeof part === 'string' && /\p{Surrogate}/u.test(part)) {
    throw new RangeError('the key has a lone surrogate, which a key cannot hold');
  }
  const isPart =
    typeof part === 'string' ||
    typeof part === 'number' ||
    typeof part === 'bigint' ||
    typeof part === 'boolean' ||
    part instanceof Uint8Array;
  if (!isPart) throw wrong(json, 'a string, number, bigint, boolean or Uint8Array, as a key needs');
  return part;
}

function read(json: unknown): unknown {
  const fields = fieldsOf(json);
  const { type, value } = fields;
  switch (type) {
    case 'string':
    case 'boolean':
      if (typeof value !== type) throw wrong(value, `a ${type}`);
      return value;
    case 'number':
      if (Number.isFinite(value)) return value;
      if (value === 'NaN') return Number.NaN;
      if (value === 'Infinity' || value === '-Infinity') return Number(value);
      if (value === null)
        throw wrong(
          value,
          'a number; an older kv-toolbox wrote it for "NaN", "Infinity" and "-Infinity"',
        );
      throw typeof value === 'number'
        ? new RangeError('a number is too large')
        : wrong(value, 'a number');
    case 'bigint':
      return readBigint(value);
    case 'null':
    case 'undefined':
      if (value !== undefined && value !== null) throw wrong(value, type);
      return type === 'null' ? null : undefined;
    // kv-toolbox 0.20 to 0.22 wrote the names with `json_`.
    case 'json_array':
    case 'Array':
      return readAll(value);
    case 'json_set':
    case 'Set':
      return new Set(readAll(value));
    case 'json_map':
    case 'Map':
      return new Map(listOf(value).map(readPair));
    case 'json_object':
    case 'object':
      return readObject(value);
    case 'Date':
      return readDate(value);
    case 'RegExp':
      return readRegExp(value);
    case 'ArrayBuffer':
      return new Uint8Array(readBytes(fields)).buffer;
    default:
      return readErrorOrView(fields);
  }
}

/** Not `map`, whose result V8 may serialize in its longer form for sparse arrays. */
function readAll(json: unknown): unknown[] {
  const values = [];
  for (const item of listOf(json)) values.push(read(item));
  return values;
}

function readPair(json: unknown): readonly [unknown, unknown] {
  const pair = readAll(json);
  if (pair.length !== 2) throw wrong(json, 'a [key, value] pair');
  return [pair[0], pair[1]];
}

function readObject(json: unknown): object {
  if (!isFields(json)) throw wrong(json, 'an object');
  // The copy has every field already, so that an assignment to __proto__ does not set the prototype.
  const object: Record<string, unknown> = { ...json };
  for (const name of Object.keys(object)) object[name] = read(object[name]);
  return object;
}

function readBigint(text: unknown): bigint {
  if (typeof text === 'string' && text.length <= bigintDigitsMax && /^-?\d+$/.test(text))
    return BigInt(text);
  throw wrong(text, 'a whole number in a string');
}

/** The libraries write an invalid date as null. */
function readDate(text: unknown): Date {
  return new Date(text === null || text === 'Invalid Date' ? Number.NaN : readTime(text));
}

/** Returns Unix time. The times of an entry have their zone, so the advice on options would not help. */
export function readTime(text: unknown): number {
  try {
    if (typeof text === 'string') return parseTime(text);
  } catch {
    // Reported below.
  }
  throw wrong(text, 'a time such as 2030-01-31T18:00:00.000Z');
}

function readRegExp(text: unknown): RegExp {
  const [, source, flags] = (typeof text === 'string' && /^\/(.+)\/([a-z]*)$/s.exec(text)) || [];
  try {
    if (source !== undefined) return new RegExp(source, flags);
  } catch {
    // Reported below.
  }
  throw wrong(text, 'a regular expression such as /a+/g');
}

function readBytes({ value, byteLength }: Fields): Buffer {
  const bytes = fromBase64(value);
  if (byteLength === undefined || byteLength === bytes.length) return bytes;
  // The libraries write the whole buffer of a view, and not its offset.
  throw wrong(
    byteLength,
    `the byteLength of these ${bytes.length} bytes; remove that field to import them all`,
  );
}

function readErrorOrView(fields: Fields): unknown {
  const { type, value } = fields;
  const View = viewTypes.find(({ name }) => name === type);
  if (View !== undefined) {
    const bytes = new Uint8Array(readBytes(fields));
    if (bytes.length % (View.BYTES_PER_ELEMENT ?? 1) !== 0)
      throw wrong(value, `whole elements of ${View.name}`);
    return new View(bytes.buffer);
  }
  const Type = errorTypes.find(({ name }) => name === type);
  if (Type === undefined) throw wrong(type, 'a type that can be stored here');
  const { message, stack, cause }: Fields = isFields(value) ? value : {};
  if (typeof message !== 'string' || (stack !== undefined && typeof stack !== 'string')) {
    throw wrong(value, 'an error with a message');
  }
  const error = new Type(message || undefined, cause === undefined ? {} : { cause: read(cause) });
  return Object.assign(error, { stack });
}
