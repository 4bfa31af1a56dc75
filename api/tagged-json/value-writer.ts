/** Converts stored values to tagged JSON. Values are untrusted, so the depth and size of the result are bounded. */
import { deserialize, serialize } from '../values/index.ts';
import type { Budget } from '../values/index.ts';
import type { Value } from '../model/index.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import { countPlainFields, depthMax } from './plain.ts';
import { findTag, namedViews, pointerTo } from './tags.ts';

/** Of all pointers and views. A few stored bytes can repeat a long name or a whole buffer. */
const repeatedCharactersMax = 1024 * 1024;
/** Copies of shared objects can grow exponentially, and the value must still fit when it is read back. */
const valueBytesMax = 65_536;
/** The most bytes that V8 needs for a character of JSON: 9 for `1.5`. */
const bytesPerCharacter = 3;

type Fields = Readonly<Record<string, unknown>>;

/** Converts a value for `JSON.stringify`. Never throws: what is unreadable or exceeds `budget` becomes `$v8`. */
export function valueToJson(value: Value, budget?: Budget): unknown {
  // Copies come first, because a program that knows no tags can read them.
  return convert(value, [valueBytesMax - value.bytes.length, undefined], budget);
}

/** Like `valueToJson`, but never copies an object that occurs twice, so that it reads back as one object. */
export function valueToJsonWithReferences(value: Value): unknown {
  return convert(value, [undefined]);
}

/** Tries a `ValueWriter` with each of `copyLimits`. */
function convert(
  { encoding, bytes }: Value,
  copyLimits: readonly (number | undefined)[],
  budget?: Budget,
): unknown {
  if (encoding === 'le64' && bytes.length === 8) {
    return { $u64: String(new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0, true)) };
  }
  if (encoding !== 'v8') return { $bytes: hexOf(bytes) };
  const decoded = deserialize(bytes, budget);
  if (countPlainFields(decoded?.value, new Set()) >= 0) return decoded?.value;
  for (const copyBytesMax of decoded === undefined ? [] : copyLimits) {
    try {
      const writer = new ValueWriter(copyBytesMax);
      const json = writer.write(decoded?.value, '');
      // A view that `@deno/kv` wrote is read back in V8's own form, which is longer.
      const mayGrow = writer.hasViews && bytes.length <= valueBytesMax;
      if (!mayGrow || serialize(decoded?.value).length + writer.copyBytes <= valueBytesMax)
        return json;
    } catch {
      // This form cannot express the value.
    }
  }
  return { $v8: hexOf(bytes) };
}

/** Writes one value. `at` is always the JSON pointer of the result. */
class ValueWriter {
  hasViews = false;
  copyBytes = 0;
  /** `json` is missing while the object is being written. */
  readonly #seen = new Map<object, { readonly at: string; json?: object }>();
  #depth = 0;
  #repeatedCharacters = 0;
  readonly #copyBytesMax: number | undefined;

  /** A repeated object is copied, up to `copyBytesMax`. Without that, it is written as a reference. */
  constructor(copyBytesMax: number | undefined) {
    this.#copyBytesMax = copyBytesMax;
  }

  write(value: unknown, at: string): unknown {
    if (!isObject(value)) return writePrimitive(value);
    const earlier = this.#seen.get(value);
    if (earlier !== undefined) return this.#repeat(earlier);
    if (this.#depth > depthMax) throw new RangeError('the value is nested too deeply');
    const entry: { readonly at: string; json?: object } = { at };
    this.#seen.set(value, entry);
    this.#depth += 1;
    entry.json = this.#object(value, at);
    this.#depth -= 1;
    return entry.json;
  }

  /** Builds a pointer only for objects, because most values are primitives. */
  #child(value: unknown, parent: string, name: string | number): unknown {
    return isObject(value) ? this.write(value, pointerTo(parent, name)) : writePrimitive(value);
  }

  #repeat({ at, json }: { readonly at: string; readonly json?: object }): object {
    if (this.#copyBytesMax === undefined) {
      this.#countRepeated(at.length);
      return { $same: at };
    }
    if (json === undefined) throw new RangeError('a cycle cannot be copied');
    this.copyBytes += bytesPerCharacter * JSON.stringify(json).length;
    if (this.copyBytes > this.#copyBytesMax) throw new RangeError('the copies are too large');
    return json;
  }

  #countRepeated(characters: number): void {
    this.#repeatedCharacters += characters;
    if (this.#repeatedCharacters > repeatedCharactersMax)
      throw new RangeError('the JSON is too large');
  }

  #object(value: object, at: string): object {
    if (Array.isArray(value)) return this.#array(value, at);
    if (Object.getPrototypeOf(value) === Object.prototype) return this.#plain(value, at);
    if (value instanceof Date) {
      return { $date: Number.isNaN(value.getTime()) ? 'invalid' : value.toISOString() };
    }
    if (value instanceof Map) return { $map: this.#items([...value], `${at}/$map`) };
    if (value instanceof Set) return { $set: this.#items([...value], `${at}/$set`) };
    if (value instanceof RegExp) return { $regexp: String(value) };
    if (value instanceof Error && !(value instanceof DOMException)) return this.#error(value, at);
    if (value instanceof ArrayBuffer) return { $bytes: hexOfMemory(value), $type: 'ArrayBuffer' };
    if (ArrayBuffer.isView(value)) return this.#view(value, at);
    if (!isObject(value.valueOf())) return { $boxed: writePrimitive(value.valueOf()) };
    throw new TypeError('the value has an unknown type');
  }

  #plain(value: object, at: string): Fields {
    const names = Object.keys(value);
    const typeOf = (name: string): string => this.#jsonTypeOf(Reflect.get(value, name));
    if (!names.includes('$same') && findTag(names, typeOf) === undefined) {
      return this.#fields(value, names, at);
    }
    return { $object: this.#fields(value, names, `${at}/$object`) };
  }

  /** Returns the JSON type that `write` will give `value`. */
  #jsonTypeOf(value: unknown): string {
    if (value === null) return 'null';
    const isReference =
      this.#copyBytesMax === undefined && isObject(value) && this.#seen.has(value);
    if (!Array.isArray(value) || isReference) return typeof writePrimitive(value);
    const names = Object.keys(value);
    return countIndexes(value, names) === names.length ? 'array' : 'object';
  }

  #fields(value: object, names: readonly string[], at: string): Fields {
    // `fromEntries` defines own properties, so a field named __proto__ is like any other.
    return Object.fromEntries(
      names.map((name) => [name, this.#child(Reflect.get(value, name), at, name)]),
    );
  }

  #items(items: readonly unknown[], at: string): readonly unknown[] {
    return items.map((item, position) => this.#child(item, at, position));
  }

  /** Visits only the items that exist, because a sparse array may have a length of four billion. */
  #array(array: readonly unknown[], at: string): object {
    const names = Object.keys(array);
    const indexCount = countIndexes(array, names);
    const itemsAt = indexCount === names.length ? at : `${at}/$array`;
    const items: unknown[] = [];
    let next = 0;
    for (const index of names.slice(0, indexCount).map(Number)) {
      if (index > next) items.push({ $holes: index - next });
      items.push(this.#child(array[index], itemsAt, items.length));
      next = index + 1;
    }
    if (array.length > next) items.push({ $holes: array.length - next });
    if (indexCount === names.length) return items;
    return {
      $array: items,
      $fields: this.#fields(array, names.slice(indexCount), `${at}/$fields`),
    };
  }

  #error(error: Error, at: string): Fields {
    return {
      $error: `${error.name}: ${error.message}`,
      ...(typeof error.stack === 'string' && { $stack: error.stack }),
      ...('cause' in error && { $cause: this.#child(error.cause, at, '$cause') }),
    };
  }

  #view(view: ArrayBufferView, at: string): Fields {
    const { buffer, byteOffset, byteLength } = view;
    const type = namedViews.find((each) => view instanceof each);
    if (type === undefined) throw new TypeError('the view has an unknown type');
    this.hasViews = true;
    this.#countRepeated(2 * byteLength);
    const json = {
      $bytes: hexOfMemory(buffer, byteOffset, byteLength),
      ...(type !== Uint8Array && { $type: type.name }),
    };
    if (byteLength < buffer.byteLength || this.#seen.has(buffer)) {
      return { ...json, $buffer: this.#child(buffer, at, '$buffer'), $offset: byteOffset };
    }
    this.#seen.set(buffer, { at: `${at}/$buffer` });
    return json;
  }
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

function writePrimitive(value: unknown): unknown {
  if (value === undefined) return { $undefined: true };
  if (typeof value === 'bigint') return { $bigint: String(value) };
  if (typeof value !== 'number') return value;
  if (Object.is(value, -0)) return { $number: '-0' };
  return Number.isFinite(value) ? value : { $number: String(value) };
}

/** Indexes come first among the keys of an array. */
function countIndexes(array: readonly unknown[], names: readonly string[]): number {
  const isIndex = (name: string): boolean =>
    /^(?:0|[1-9]\d*)$/.test(name) && Number(name) < array.length;
  return names.findLastIndex(isIndex) + 1;
}

function hexOfMemory(buffer: ArrayBufferLike, offset = 0, length = buffer.byteLength): string {
  if (Reflect.get(buffer, 'resizable') === true) throw new TypeError('the buffer is resizable');
  return hexOf(new Uint8Array(buffer, offset, length));
}
