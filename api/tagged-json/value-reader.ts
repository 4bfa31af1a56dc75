/** Converts tagged JSON to stored values. */
import { errorTypes, indexGapMax, makeSparse, serialize } from '../values/index.ts';
import type { Budget } from '../values/index.ts';
import { assertNever } from '../../base/invariant.ts';
import type { Value } from '../model/index.ts';
import type { JsonNode } from './json-node.ts';
import { hexOf } from '../../base/byte-arrays.ts';
import { parseBigint, parseHex, parseNumber } from './scalars.ts';
import { findTag, namedViews, pointerTo } from './tags.ts';
import type { Tag } from './tags.ts';

const arrayLengthMax = 2 ** 32 - 1;
/** With a budget. Each object costs the length of its pointer. */
const pointerCharactersMax = 1024;
/** `Date` drops what is finer than a millisecond. */
const isoTime =
  /^((?:[+-]\d\d)?\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:?\d\d))?$/;

type Fields = ReadonlyMap<string, JsonNode>;
type Tagged = { readonly tag: Tag; readonly content: JsonNode; readonly fields: Fields };

/**
 * The inverse of `valueToJson`. Does not check the size of the result. A server passes a `budget`. Its clients may have
 * exact integers, so one that would read back with other digits is then refused too.
 */
export function valueFromJson(node: JsonNode, budget?: Budget): Value {
  const { tag, content, fields } = taggedOf(node) ?? {};
  if (tag === '$u64' && content) return { encoding: 'le64', bytes: content.parse(parseU64) };
  if (tag === '$bytes' && content && fields?.size === 1) {
    return { encoding: 'bytes', bytes: content.parse(parseHex) };
  }
  return { encoding: 'v8', bytes: messageFromJson(node, budget) };
}

/** Like `valueFromJson`, for a queue message, which is always in V8's format. */
export function messageFromJson(node: JsonNode, budget?: Budget): Uint8Array {
  const tagged = taggedOf(node);
  if (tagged?.tag === '$v8') return tagged.content.parse(parseHex);
  return node.descend(() => serialize(new ValueReader(node, budget).read(node, '')));
}

function taggedOf(node: JsonNode): Tagged | undefined {
  return node.type === 'object' ? taggedBy(node.fields()) : undefined;
}

function taggedBy(fields: Fields): Tagged | undefined {
  const tag = findTag([...fields.keys()], (name) => fields.get(name)?.type);
  const content = tag && fields.get(tag);
  return tag && content && { tag, content, fields };
}

/** Reads one value. `at` is always the JSON pointer of the node. */
class ValueReader {
  /** The objects so far, by pointer. Each is added before its content is read, so that the content can refer to it. */
  readonly #objects = new Map<string, unknown>();
  readonly #budget: Budget | undefined;
  readonly #mayRefer: boolean;

  constructor(root: JsonNode, budget: Budget | undefined) {
    this.#budget = budget;
    // The pointers of a deep value with long names would exhaust the memory. A name may be written with escapes.
    this.#mayRefer = /\$same|\\u00[267]/.test(root.source);
  }

  read(node: JsonNode, at: string): unknown {
    const part = this.#part(node, at);
    if (this.#budget === undefined) return part;
    this.#budget.onPart(part);
    if (node.type === 'number' && /^-?\d{16,}$/.test(node.source) && String(part) !== node.source) {
      throw node.invalid('has too many digits for a JSON number; write it as a bigint or a string');
    }
    return part;
  }

  #part(node: JsonNode, at: string): unknown {
    if (node.type === 'array') return this.#array(node, at, this.#add(at, []));
    if (node.type !== 'object') return node.scalar();
    const fields = node.fields();
    const same = fields.get('$same');
    if (same !== undefined) {
      if (fields.size > 1 || same.type !== 'string' || !/^(?:\/|$)/.test(same.text)) {
        throw same.invalid('is not a JSON pointer; write a plain object as {"$object":{…}}');
      }
      if (!this.#objects.has(same.text)) throw same.invalid('points to no earlier object');
      return this.#objects.get(same.text);
    }
    const tagged = taggedBy(fields);
    if (tagged === undefined) return this.#assign(fields, at, this.#add(at, {}));
    return this.#add(at, this.#tagged(tagged, at));
  }

  #add<T>(at: string, object: T): T {
    if (this.#mayRefer && (this.#budget === undefined || at.length <= pointerCharactersMax))
      this.#objects.set(at, object);
    return object;
  }

  #tagged({ tag, content, fields }: Tagged, at: string): unknown {
    const inner = pointerTo(at, tag);
    switch (tag) {
      case '$bigint':
        return content.parse(parseBigint);
      case '$number':
        return content.parse(parseNumber);
      case '$undefined':
        if (content.scalar() === true) return undefined;
        throw content.invalid('must be true');
      case '$date':
        return content.parse(parseDate);
      case '$regexp':
        return content.parse((text) => parseRegExp(text, this.#budget));
      case '$boxed':
        return box(content, this.read(content, inner));
      case '$bytes':
        return this.#bytes(content, fields, at);
      case '$error':
        return this.#error(content, fields, at);
      case '$map':
        return this.#map(content, inner, this.#add(at, new Map()));
      case '$set':
        return this.#set(content, inner, this.#add(at, new Set()));
      case '$object':
        return this.#assign(content.fields(), inner, this.#add(at, {}));
      case '$array':
        return this.#named(fields, at, this.#array(content, inner, this.#add(at, [])));
      case '$holes':
        throw content.error('$holes is allowed only as an item of an array');
      case '$u64':
      case '$v8':
        throw content.error(`${tag} cannot be part of a value or message`);
      default:
        return assertNever(tag);
    }
  }

  #assign<T extends object>(fields: Fields, at: string, target: T): T {
    if (!Array.isArray(target) && [...fields.keys()].some((name) => Number(name) > indexGapMax))
      makeSparse(target);
    for (const [name, node] of fields) {
      const value = this.read(node, pointerTo(at, name));
      // An assignment to __proto__ would set the prototype.
      Object.defineProperty(target, name, {
        value,
        enumerable: true,
        writable: true,
        configurable: true,
      });
    }
    return target;
  }

  #array(node: JsonNode, at: string, array: unknown[]): unknown[] {
    let isSparse = false;
    for (const [position, item] of node.items().entries()) {
      const tagged = item.size === 1 ? taggedOf(item) : undefined;
      const count = tagged?.tag === '$holes' ? tagged.content.scalar() : 1;
      if (!isIndex(count) || array.length + count > arrayLengthMax) {
        throw item.invalid('does not fit in an array');
      }
      const length = array.length + count;
      if (count > indexGapMax && !isSparse) {
        makeSparse(array);
        isSparse = true;
      }
      if (tagged?.tag === '$holes') array.length = length;
      else array.push(this.read(item, pointerTo(at, position)));
    }
    return array;
  }

  #named(fields: Fields, at: string, array: unknown[]): unknown[] {
    const named = fields.get('$fields');
    if (named === undefined) return array;
    if (named.type !== 'object') throw named.invalid('must be an object');
    const properties = named.fields();
    for (const name of properties.keys()) {
      const isItem = /^(?:0|[1-9]\d*)$/.test(name) && Number(name) < arrayLengthMax;
      if (isItem || name === 'length') throw named.error(`$fields cannot have the field ${name}`);
    }
    return this.#assign(properties, `${at}/$fields`, array);
  }

  #map(node: JsonNode, at: string, map: Map<unknown, unknown>): Map<unknown, unknown> {
    for (const [position, pair] of node.items().entries()) {
      const [keyNode, valueNode, excess] = pair.type === 'array' ? pair.items() : [];
      if (keyNode === undefined || valueNode === undefined || excess !== undefined) {
        throw pair.invalid('must be a [key, value] pair');
      }
      const key = this.read(keyNode, `${at}/${position}/0`);
      this.#budget?.onMember(key);
      if (map.has(key)) throw keyNode.invalid('is a duplicate key');
      map.set(key, this.read(valueNode, `${at}/${position}/1`));
    }
    return map;
  }

  #set(node: JsonNode, at: string, set: Set<unknown>): Set<unknown> {
    for (const [position, item] of node.items().entries()) {
      const member = this.read(item, pointerTo(at, position));
      this.#budget?.onMember(member);
      if (set.has(member)) throw item.invalid('is a duplicate member');
      set.add(member);
    }
    return set;
  }

  #error(content: JsonNode, fields: Fields, at: string): Error {
    const error = this.#add(at, content.parse(parseError));
    const [stack, cause] = [fields.get('$stack'), fields.get('$cause')];
    if (stack !== undefined && stack.type !== 'string') throw stack.invalid('must be a string');
    if (cause !== undefined) error.cause = this.read(cause, `${at}/$cause`);
    return Object.assign(error, { stack: stack?.text });
  }

  #bytes(content: JsonNode, fields: Fields, at: string): ArrayBufferLike | ArrayBufferView {
    const bytes = content.parse(parseHex);
    const [typeNode, bufferNode] = [fields.get('$type'), fields.get('$buffer')];
    const name = typeNode?.text ?? 'Uint8Array';
    if (name === 'ArrayBuffer' && fields.size === 2) return bytes.buffer;
    const View = namedViews.find((each) => each.name === name);
    if (View === undefined) throw (typeNode ?? content).invalid('is not a typed array or DataView');
    const bufferAt = `${at}/$buffer`;
    const buffer = bufferNode ? this.read(bufferNode, bufferAt) : this.#add(bufferAt, bytes.buffer);
    const offset = fields.get('$offset')?.scalar() ?? 0;
    const isInBuffer =
      buffer instanceof ArrayBuffer &&
      isIndex(offset) &&
      offset + bytes.length <= buffer.byteLength &&
      hexOf(new Uint8Array(buffer, offset, bytes.length)) === hexOf(bytes);
    if (!isInBuffer) throw content.invalid('is not what $buffer holds at $offset');
    const size = View.BYTES_PER_ELEMENT ?? 1;
    if (bytes.length % size !== 0 || offset % size !== 0) {
      throw content.invalid(`is not whole elements of ${name}`);
    }
    return new View(buffer, offset, bytes.length / size);
  }
}

function isIndex(value: unknown): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0;
}

function box(node: JsonNode, value: unknown): unknown {
  if (value !== undefined && typeof value !== 'object') return Object(value);
  throw node.invalid('must be a string, number, bigint or boolean');
}

function parseU64(text: string): Uint8Array {
  const value = parseBigint(text);
  if (BigInt.asUintN(64, value) !== value) throw new RangeError('is not from 0 to 2^64 - 1');
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, value, true);
  return bytes;
}

function parseDate(text: string): Date {
  if (text === 'invalid') return new Date(Number.NaN);
  const printed = new Date(text.slice(0, 27));
  if (printed.toJSON() === text) return printed;
  const [, day = '', clock = '00:00', zone = 'Z'] = isoTime.exec(text.toUpperCase()) ?? [];
  const date = new Date(`${day}T${clock.slice(0, 12)}${zone.replace(/(?<=^.\d\d):?/, ':')}`);
  // `Date` checks every field, except that it lets 31 February run over into March.
  const exists = new Date(day).getUTCDate() === Number(day.slice(-2));
  if (exists && !Number.isNaN(date.getTime())) return date;
  throw new RangeError('is not a date, or a time with a zone such as 2030-01-31T18:00:00.000Z');
}

function parseRegExp(text: string, budget: Budget | undefined): RegExp {
  const [, source, flags = ''] = /^\/(.+)\/([a-z]*)$/s.exec(text) ?? [];
  budget?.onRegExp(source ?? '', flags);
  try {
    if (source !== undefined) return new RegExp(source, flags);
  } catch {
    // Reported below.
  }
  throw new RangeError('is not a regular expression such as /a+/g');
}

function parseError(text: string): Error {
  const Type = errorTypes.find(({ name }) => text.startsWith(`${name}: `));
  if (Type !== undefined) return new Type(text.slice(Type.name.length + 2) || undefined);
  throw new RangeError(
    'is not an error such as "TypeError: text"; write a plain object as {"$object":{…}}',
  );
}
