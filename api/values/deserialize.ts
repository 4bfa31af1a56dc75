/**
 * Deserializes what any client wrote. The bytes are untrusted: memory is proportional to their length, which the caller
 * bounds, and what costs more than its bytes has a limit here.
 */
import { toObject } from '../../base/realms.ts';
import type { Budget } from './budget.ts';
import {
  indexGapMax,
  makeSparse,
  regExpCost,
  errorsByTag,
  isResizable,
  regExpFlags,
  tags,
  versionMax,
  versionMin,
  viewFlags,
  viewsByTag,
} from './format.ts';
import { NodeBuffer, readHostObject } from './host-objects.ts';
import type { ToBuffer } from './host-objects.ts';
import { notPlain, readPlain } from './plain-reader.ts';
import { ScalarReader } from './scalar-reader.ts';
import { check, damaged, Unreadable } from './unreadable.ts';

/** Well within the stack, so that the result does not depend on the caller. */
export const depthMax = 512;
/** Each resizable buffer maps address space for its maximum length. */
const resizableBuffersMax = 256;
const reservedBytesMax = 2 ** 30;
/** For all regular expressions of a value; see `regExpCost`. */
const regExpCostMax = 128;

const toNodeBuffer: ToBuffer = (memory) => new NodeBuffer(memory);

/** Returns undefined where `deserializeOrThrow` throws. */
export function deserialize(
  bytes: Uint8Array,
  budget?: Budget,
): { readonly value: unknown } | undefined {
  try {
    return { value: deserializeOrThrow(bytes, toNodeBuffer, budget) };
  } catch {
    return undefined;
  }
}

/**
 * Returns a value that shares no memory with `bytes`. Like V8, it ignores bytes after the value.
 *
 * @throws TypeError for damage, an exceeded limit, a newer format, Deno's `Blob`, `File` and `CryptoKey`, and a
 * `Float16Array` or a syntax of regular expressions that this runtime lacks.
 */
export function deserializeOrThrow(
  bytes: Uint8Array,
  toBuffer: ToBuffer = toNodeBuffer,
  budget?: Budget,
): unknown {
  const plain = readPlain(bytes);
  if (plain !== notPlain) return plain;
  try {
    return new Deserializer(bytes, toBuffer, budget).readValue();
  } catch (error) {
    // The constructors of views, buffers and regular expressions check their own arguments.
    const reason = error instanceof Unreadable ? error.message : damaged;
    throw new TypeError(`The value cannot be read here: ${reason}`, { cause: error });
  }
}

class Deserializer extends ScalarReader {
  readonly #toBuffer: ToBuffer;
  readonly #budget: Budget | undefined;
  readonly #version: number;
  /** References count objects in the order in which they begin. */
  readonly #objects: (object | undefined)[] = [];
  #depth = 0;
  #resizableBuffers = 0;
  #reservedBytes = 0;
  #regExpCost = 0;

  constructor(bytes: Uint8Array, toBuffer: ToBuffer, budget: Budget | undefined) {
    super(bytes);
    const header = this.readRawBytes(2);
    const version = header[1] ?? 0;
    check(header[0] === tags.version.charCodeAt(0) && version >= versionMin);
    if (version > versionMax) {
      throw new Unreadable(
        `it has version ${version} of V8's format, and this runtime reads versions up to ${versionMax}`,
      );
    }
    this.#version = version;
    this.#toBuffer = toBuffer;
    this.#budget = budget;
  }

  readValue(): unknown {
    if (this.#depth > depthMax) throw new Unreadable(`it is more than ${depthMax} levels deep`);
    this.#depth += 1;
    const value = this.#content(this.readTag());
    this.#depth -= 1;
    this.#budget?.onPart(value);
    // A view follows its buffer, or a reference to it.
    return value instanceof ArrayBuffer && this.accept(tags.view)
      ? this.#add(this.#view(value))
      : value;
  }

  #content(tag: string): unknown {
    switch (tag) {
      case tags.latin1:
      case tags.utf16:
      case tags.utf8:
        return this.readString(tag);
      case tags.int32:
        return this.readInt32();
      case tags.uint32:
        return this.readUint32();
      case tags.double:
        return this.readDouble();
      case tags.bigint:
        return this.readBigint();
      case tags.true:
      case tags.false:
        return tag === tags.true;
      case tags.null:
        return null;
      case tags.undefined:
        return undefined;
      case tags.reference: {
        const object = this.#objects[this.readUint32()];
        check(object !== undefined);
        return object;
      }
      case tags.object:
        return this.#properties(this.#add({}), tags.objectEnd);
      case tags.denseArray:
      case tags.sparseArray:
        return this.#array(tag === tags.denseArray);
      case tags.map:
        return this.#map();
      case tags.set:
        return this.#set();
      case tags.error:
        return this.#error();
      case tags.date:
        return this.#add(new Date(this.readDouble()));
      case tags.regExp:
        return this.#add(this.#regExp());
      case tags.boxedTrue:
      case tags.boxedFalse:
        return this.#add(toObject(tag === tags.boxedTrue));
      case tags.boxedNumber:
        return this.#add(toObject(this.readDouble()));
      case tags.boxedBigint:
        return this.#add(toObject(this.readBigint()));
      case tags.boxedString:
        return this.#add(toObject(this.readString()));
      case tags.buffer:
        return this.#add(this.readRawBytes(this.readUint32()).slice().buffer);
      case tags.resizableBuffer:
        return this.#add(this.#resizableBuffer());
      case tags.hostObject: {
        const id = this.#objects.push(undefined) - 1;
        return (this.#objects[id] = readHostObject(this, this.#toBuffer));
      }
      default:
        throw new Unreadable(damaged);
    }
  }

  #add<T extends object>(object: T): T {
    this.#objects.push(object);
    return object;
  }

  #properties(target: object, endTag: string): object {
    let count = 0;
    // `#array` has prepared an array for its length.
    let isPrepared = Array.isArray(target);
    for (; !this.accept(endTag); count += 1) {
      const key = this.readValue();
      // The second condition also protects an array's `length`.
      check((typeof key === 'string' || typeof key === 'number') && !Object.hasOwn(target, key));
      if (!isPrepared && Number(key) > count + indexGapMax) {
        this.#makeSparse(target);
        isPrepared = true;
      }
      // An assignment is much faster, but an inherited property could intercept it.
      if (key in target) define(target, key, this.readValue(), true);
      else Reflect.set(target, key, this.readValue());
    }
    check(this.readUint32() === count);
    return target;
  }

  #array(isDense: boolean): unknown[] {
    const length = this.readUint32();
    const array = this.#add<unknown[]>([]);
    for (let left = isDense ? length : 0; left > 0; left -= 1) {
      if (this.accept(tags.hole)) array.length += 1;
      else array.push(this.readValue());
    }
    if (length > array.length + indexGapMax) this.#makeSparse(array);
    array.length = length;
    this.#properties(array, isDense ? tags.denseArrayEnd : tags.sparseArrayEnd);
    check(this.readUint32() === length && array.length === length);
    return array;
  }

  #makeSparse(target: object): void {
    this.#budget?.spend(1);
    makeSparse(target);
  }

  #member(): unknown {
    const member = this.readValue();
    this.#budget?.onMember(member);
    return member;
  }

  #map(): object {
    const map = this.#add(new Map<unknown, unknown>());
    let count = 0;
    for (; !this.accept(tags.mapEnd); count += 2) map.set(this.#member(), this.readValue());
    check(this.readUint32() === count);
    return map;
  }

  #set(): object {
    const set = this.#add(new Set<unknown>());
    let count = 0;
    for (; !this.accept(tags.setEnd); count += 1) set.add(this.#member());
    check(this.readUint32() === count);
    return set;
  }

  /** Takes the fields in any order: Node 20 writes the cause before the stack, and Deno after it. */
  #error(): Error {
    let tag = this.readTag();
    const Type = errorsByTag.get(tag);
    if (Type !== undefined) tag = this.readTag();
    // Capturing a stack, which is discarded anyway, costs far more than the two bytes of an error.
    const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
    Reflect.set(Error, 'stackTraceLimit', 0);
    const error = this.#add(new (Type ?? Error)());
    Reflect.set(Error, 'stackTraceLimit', limit);
    Reflect.set(error, 'stack', undefined);
    for (; tag !== tags.errorEnd; tag = this.readTag()) {
      if (tag === tags.errorMessage) define(error, 'message', this.readString(), false);
      else if (tag === tags.errorStack) error.stack = this.readString();
      else if (tag === tags.errorCause) define(error, 'cause', this.readValue(), false);
      else throw new Unreadable(damaged);
    }
    return error;
  }

  #regExp(): RegExp {
    const [source, bits] = [this.readString(), this.readUint32()];
    check(bits >>> regExpFlags.length === 0);
    const flags = regExpFlags.filter((_, bit) => bits & (1 << bit)).join('');
    this.#budget?.onRegExp(source, flags);
    this.#regExpCost += regExpCost(source, flags);
    check(
      this.#regExpCost <= regExpCostMax,
      'its regular expressions have too many Unicode classes',
    );
    // V8 compares each back reference with every open group.
    check(
      source.split('(').length * source.split(/\\[1-9k]/).length < 2 ** 22,
      'a regular expression has too many groups',
    );
    return new RegExp(source, flags);
  }

  #resizableBuffer(): ArrayBuffer {
    const [length, maxByteLength] = [this.readUint32(), this.readUint32()];
    const bytes = this.readRawBytes(length);
    this.#resizableBuffers += 1;
    this.#reservedBytes += maxByteLength;
    check(
      this.#resizableBuffers <= resizableBuffersMax && this.#reservedBytes <= reservedBytesMax,
      `it has more than ${resizableBuffersMax} resizable buffers, or they can grow beyond ${reservedBytesMax} bytes`,
    );
    const Resizable: new (length: number, options: object) => ArrayBuffer = ArrayBuffer;
    const buffer = new Resizable(length, { maxByteLength });
    new Uint8Array(buffer).set(bytes);
    return buffer;
  }

  #view(buffer: ArrayBuffer): ArrayBufferView {
    const View = viewsByTag.get(this.readTag());
    const [offset, byteLength] = [this.readUint32(), this.readUint32()];
    const flags = this.#version > versionMin ? this.readUint32() : 0;
    const length = byteLength / (View?.BYTES_PER_ELEMENT ?? 1);
    check(View !== undefined && Number.isInteger(length));
    if ((flags & viewFlags.tracksLength) === 0) return new View(buffer, offset, length);
    check(isResizable(buffer));
    return new View(buffer, offset);
  }
}

/** An assignment to `__proto__` would set the prototype. */
function define(target: object, key: string | number, value: unknown, enumerable: boolean): void {
  Object.defineProperty(target, key, { value, enumerable, writable: true, configurable: true });
}
