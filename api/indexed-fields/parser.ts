/**
 * Parses V8's format for indexes (Y-2). Unlike `deserialize`, it does not recurse and builds none of the value's
 * objects, because runtimes differ in which they accept. It checks only the structure, in one pass. What it accepts
 * belongs to the cluster version.
 */
import type { KeyPart } from '../model/index.ts';
import {
  arrayIndexMax,
  check,
  damaged,
  denoRecord,
  errorsByTag,
  ScalarReader,
  tags,
  Unreadable,
  viewFlags,
} from '../values/index.ts';
import { decodeUtf8, latin1Of } from '../../base/byte-arrays.ts';
import { utf8TextOf } from './encoding.ts';

/** Not the codec's own tables, which depend on the runtime and may grow in any release. */
const [versionMin, versionMax] = [13, 16];
const viewTagsByWidth = ['bBC?', 'wWh', 'dDf', 'FqQ'];
const nodeViewKinds = 14;

const dateMsMax = 8.64e15;

/** A Date is its milliseconds, and any view its bytes. Undefined stands for null too. */
export type Parsed = KeyPart | Container | undefined;

export class Container {
  readonly tag: string;
  /** Only those that were asked for, so that a value cannot fill the table with colliding names. */
  properties: Map<string, Parsed> | undefined;
  /** Of an array or Set, without holes. */
  elements: Parsed[] | undefined;
  /** Of an `ArrayBuffer`. */
  bytes: Uint8Array | undefined;
  /** Of an array. */
  length = 0;
  /** Members read so far. */
  count = 0;

  constructor(tag: string) {
    this.tag = tag;
  }
}

/** Stands for an object that no index can use, and that is not null either. */
const opaque = new Container('');

/** The properties to keep, and how many elements of each array or Set. */
export type Wanted = { readonly names: ReadonlySet<string>; readonly elementsMax: number };

/** Whether it throws `Unreadable` does not depend on what is wanted. */
export function parseValue(bytes: Uint8Array, wanted: Wanted): Parsed {
  return new Parser(bytes, wanted).parse();
}

class Parser extends ScalarReader {
  readonly #wanted: Wanted;
  /** References count objects in the order in which they begin. */
  readonly #objects: Parsed[] = [];
  /** The containers whose end is still to come. */
  readonly #open: Container[] = [];
  #version = 0;

  constructor(bytes: Uint8Array, wanted: Wanted) {
    super(bytes);
    this.#wanted = wanted;
  }

  parse(): Parsed {
    check(this.accept(tags.version));
    this.#version = this.readUint32();
    check(this.#version >= versionMin && this.#version <= versionMax);
    const root = this.#value(true);
    for (let inner = this.#open.at(-1); inner !== undefined; inner = this.#open.at(-1)) {
      if (this.#member(inner)) inner.count += 1;
      else this.#open.pop();
    }
    return root;
  }

  /** Of a container, reads only the beginning. */
  #value(isKept: boolean, tag: string = this.readTag()): Parsed {
    switch (tag) {
      case tags.latin1:
      case tags.utf16:
      case tags.utf8:
        return this.#string(isKept, tag);
      case tags.int32:
        return this.readInt32();
      case tags.uint32:
        return this.readUint32();
      case tags.double:
        return this.readDouble();
      case tags.bigint:
        if (isKept) return this.readBigint();
        this.readRawBytes(this.readUint32() >>> 1);
        return undefined;
      case tags.true:
      case tags.false:
        return tag === tags.true;
      case tags.null:
      case tags.undefined:
        return undefined;
      case tags.reference: {
        const id = this.readUint32();
        check(id < this.#objects.length);
        return this.#orView(this.#objects[id]);
      }
      default:
        return this.#orView(this.#add(this.#object(tag)));
    }
  }

  #string(isKept: boolean, tag: string = this.readTag()): string | undefined {
    if (isKept && tag !== tags.utf8) return this.readString(tag);
    const bytes = this.readRawBytes(this.readUint32());
    if (tag === tags.latin1 || (tag === tags.utf16 && bytes.length % 2 === 0)) return undefined;
    const text = decodeUtf8(bytes);
    // Only well-formed UTF-8 survives the round trip, however a decoder repairs the rest.
    check(tag === tags.utf8 && utf8TextOf(text) === latin1Of(bytes));
    return text;
  }

  #object(tag: string): Parsed {
    switch (tag) {
      case tags.object:
      case tags.map:
      case tags.set:
      case tags.error:
        return this.#begin(tag);
      case tags.denseArray:
      case tags.sparseArray:
        return this.#begin(tag, this.readUint32());
      case tags.date: {
        const ms = this.readDouble();
        // As the constructor does. The sum turns -0 into 0.
        return Math.abs(ms) <= dateMsMax ? Math.trunc(ms) + 0 : opaque;
      }
      case tags.buffer:
      case tags.resizableBuffer: {
        const [buffer, length] = [new Container(tag), this.readUint32()];
        if (tag === tags.resizableBuffer) check(length <= this.readUint32());
        buffer.bytes = this.readRawBytes(length);
        return buffer;
      }
      case tags.hostObject: {
        const kind = this.readUint32();
        if (kind === denoRecord) return this.#begin(tag);
        check(kind < nodeViewKinds);
        return this.readRawBytes(this.readUint32());
      }
      case tags.regExp:
      case tags.boxedString:
        this.#string(false);
        if (tag === tags.regExp) this.readUint32();
        return opaque;
      case tags.boxedNumber:
      case tags.boxedBigint:
        this.#value(false, tag === tags.boxedNumber ? tags.double : tags.bigint);
        return opaque;
      case tags.boxedTrue:
      case tags.boxedFalse:
        return opaque;
      default:
        throw new Unreadable(damaged);
    }
  }

  #add(object: Parsed): Parsed {
    this.#objects.push(object);
    return object;
  }

  #begin(tag: string, length: number = 0): Container {
    const container = new Container(tag);
    container.length = length;
    this.#open.push(container);
    return container;
  }

  /** A view follows its buffer, or a reference to it. */
  #orView(object: Parsed): Parsed {
    const bytes = object instanceof Container ? object.bytes : undefined;
    if (bytes === undefined || !this.accept(tags.view)) return object;
    const [tag, offset, stated] = [this.readTag(), this.readUint32(), this.readUint32()];
    const flags = this.#version > versionMin ? this.readUint32() : 0;
    const shift = viewTagsByWidth.findIndex((group) => group.includes(tag));
    const rest = bytes.length - offset;
    const length = flags & viewFlags.tracksLength ? (rest >> shift) << shift : stated;
    check(shift >= 0 && rest >= 0 && length <= rest);
    return this.#add(bytes.subarray(offset, offset + length));
  }

  /** Returns false if it read the container's end instead. */
  #member(container: Container): boolean {
    const { tag, count } = container;
    switch (tag) {
      case tags.object:
        if (this.#ends(tags.objectEnd, count)) return false;
        this.#property(container, this.#name(), false);
        return true;
      case tags.denseArray:
      case tags.sparseArray:
        return this.#arrayMember(container);
      case tags.set:
        if (this.#ends(tags.setEnd, count)) return false;
        this.#property(container, undefined, true);
        return true;
      case tags.map:
        if (count % 2 === 0 && this.#ends(tags.mapEnd, count)) return false;
        this.#value(false);
        return true;
      case tags.error:
        return this.#errorMember();
      default:
        // A host object of Deno holds one value.
        if (count === 0) this.#value(false);
        return count === 0;
    }
  }

  #arrayMember(array: Container): boolean {
    const { count, length } = array;
    const isDense = array.tag === tags.denseArray;
    const namedCount = isDense ? count - length : count;
    if (namedCount < 0) {
      if (!this.accept(tags.hole)) this.#property(array, String(count), true);
    } else if (this.#ends(isDense ? tags.denseArrayEnd : tags.sparseArrayEnd, namedCount)) {
      check(this.readUint32() === length);
      return false;
    } else {
      const name = this.#name();
      const isElement = /^(?:0|[1-9]\d{0,9})$/.test(name) && Number(name) <= arrayIndexMax;
      this.#property(array, name, isElement);
    }
    return true;
  }

  #errorMember(): boolean {
    const tag = this.readTag();
    if (tag === tags.errorMessage || tag === tags.errorStack) this.#string(false);
    else if (tag === tags.errorCause) this.#value(false);
    else check(tag === tags.errorEnd || errorsByTag.has(tag));
    return tag !== tags.errorEnd;
  }

  #ends(endTag: string, count: number): boolean {
    const isEnd = this.accept(endTag);
    if (isEnd) check(this.readUint32() === count);
    return isEnd;
  }

  #name(): string {
    const tag = this.readTag();
    // A Date would pass for a number.
    check(tag !== tags.date && tag !== tags.reference);
    const name = this.#value(true, tag);
    check(typeof name === 'string' || typeof name === 'number');
    return String(name);
  }

  #property(container: Container, name: string | undefined, isElement: boolean): void {
    const { elements } = container;
    const isNamed = name !== undefined && this.#wanted.names.has(name);
    const isListed = isElement && (elements?.length ?? 0) < this.#wanted.elementsMax;
    let value = this.#value(isNamed || isListed);
    // A Set has no -0.
    if (value === 0 && container.tag === tags.set) value = 0;
    if (isNamed) (container.properties ??= new Map()).set(name, value);
    if (!isListed) return;
    // A first push would reserve 17 slots, at every level of a deep value.
    if (elements === undefined) container.elements = [value];
    else elements.push(value);
  }
}
