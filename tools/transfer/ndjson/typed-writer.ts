/** Writes the `{ type, value }` JSON of `@deno/kv-utils`. It builds text, because `JSON.stringify` turns -0 into 0. */
import { types } from 'node:util';
import { valueBytesMax } from '../../../api/index.ts';
import { deserialize, NodeBuffer } from '../../../api/values/index.ts';
import type { KeyPart, Value } from '../../../api/model/index.ts';
import { isError } from '../../../base/realms.ts';
import { asBuffer } from '../item.ts';
import { valueFromTyped } from './typed-reader.ts';

const depthMax = 100;
/** Copies of shared objects can grow exponentially. */
const charactersMax = 4 * 1024 * 1024;
/** V8 has several forms for a number or string, so a value this large might not fit when it is serialized again. */
const safeBytesMax = valueBytesMax / 8;

/** A type that the libraries refuse, so that they report the line rather than store something else. */
export const opaque = '{"type":"v8"}';

/** `isExact` is false if reading `json` gives a similar value, or none. */
export type Typed = { readonly json: string; readonly isExact: boolean };

export function keyToTyped(parts: readonly KeyPart[]): string {
  return `[${parts.map((part) => (typeof part === 'object' ? binary('Uint8Array', part) : primitive(part))).join(',')}]`;
}

export function valueToTyped({ encoding, bytes }: Value): Typed {
  if (encoding === 'bytes') return { json: binary('Uint8Array', bytes), isExact: true };
  if (encoding === 'le64') {
    return { json: typed('KvU64', `"${asBuffer(bytes).readBigUInt64LE()}"`), isExact: true };
  }
  const decoded = deserialize(bytes);
  if (decoded === undefined) return { json: opaque, isExact: false };
  try {
    const writer = new Writer();
    const json = writer.write(decoded.value, 0);
    const fits =
      bytes.length <= safeBytesMax ||
      valueFromTyped(JSON.parse(json)).bytes.length <= valueBytesMax;
    // A whole value of this type would come back in another encoding.
    return { json, isExact: writer.isExact && fits && !(decoded.value instanceof Uint8Array) };
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { json: opaque, isExact: false };
  }
}

/** Throws `RangeError` where the format would give other contents. */
class Writer {
  /** Cleared where the contents are equal, but not what is shared: a repeated object, or the rest of a buffer. */
  isExact = true;
  readonly #seen = new Set<object>();
  #characters = 0;

  write(value: unknown, depth: number): string {
    const isObject = typeof value === 'object' && value !== null;
    if (depth > depthMax) throw new RangeError('a cycle, or nested too deeply');
    if (isObject) this.#see(value);
    const before = this.#characters;
    const json = isObject
      ? this.#object(value, (child) => this.write(child, depth + 1))
      : primitive(value);
    this.#characters = before + json.length;
    if (this.#characters > charactersMax) throw new RangeError('too long');
    return json;
  }

  #see(object: object): void {
    if (this.#seen.has(object)) this.isExact = false;
    this.#seen.add(object);
  }

  #object(value: object, write: (child: unknown) => string): string {
    const list = (items: Iterable<unknown>): string => `[${Array.from(items, write).join(',')}]`;
    if (Array.isArray(value)) {
      const names = Object.keys(value);
      const isDense =
        names.length === value.length && (names.at(-1) ?? '-1') === String(value.length - 1);
      if (!isDense) throw new RangeError('an array with holes or named properties');
      return typed('Array', list(value));
    }
    if (Object.getPrototypeOf(value) === Object.prototype) {
      const fields = Object.entries(value).map(
        ([name, child]) => `${JSON.stringify(name)}:${write(child)}`,
      );
      return typed('object', `{${fields.join(',')}}`);
    }
    if (types.isSet(value)) return typed('Set', list(value));
    if (types.isMap(value)) return typed('Map', `[${Array.from(value, list).join(',')}]`);
    if (types.isRegExp(value)) return typed('RegExp', JSON.stringify(String(value)));
    if (types.isDate(value)) {
      return typed(
        'Date',
        `"${Number.isNaN(value.getTime()) ? 'Invalid Date' : value.toISOString()}"`,
      );
    }
    if (isError(value) && !(value instanceof DOMException)) {
      const text = JSON.stringify({ message: value.message, stack: value.stack }).slice(0, -1);
      return typed(
        value.name,
        'cause' in value ? `${text},"cause":${write(value.cause)}}` : `${text}}`,
      );
    }
    if (types.isArrayBuffer(value)) return this.#bytes('ArrayBuffer', new Uint8Array(value));
    if (value instanceof NodeBuffer) {
      // The format has only the base class.
      this.isExact = false;
      return binary('Uint8Array', value);
    }
    if (!ArrayBuffer.isView(value) || value.constructor.name === 'Float16Array') {
      throw new RangeError('a type that the format lacks');
    }
    this.#see(value.buffer);
    return this.#bytes(
      value.constructor.name,
      new Uint8Array(value.buffer, value.byteOffset, value.byteLength),
    );
  }

  #bytes(type: string, bytes: Uint8Array): string {
    const isResizable = Reflect.get(bytes.buffer, 'resizable') === true;
    if (isResizable || bytes.length !== bytes.buffer.byteLength) this.isExact = false;
    return binary(type, bytes);
  }
}

function primitive(value: unknown): string {
  if (value === undefined) return '{"type":"undefined"}';
  if (typeof value === 'bigint') return typed('bigint', `"${value}"`);
  if (typeof value !== 'number')
    return typed(value === null ? 'null' : typeof value, JSON.stringify(value));
  if (Object.is(value, -0)) return typed('number', '-0');
  return typed('number', Number.isFinite(value) ? String(value) : `"${value}"`);
}

function binary(type: string, bytes: Uint8Array): string {
  return typed(type, `"${asBuffer(bytes).toString('base64url')}","byteLength":${bytes.length}`);
}

function typed(type: string, json: string): string {
  return `{"type":"${type}","value":${json}}`;
}
