/**
 * Decides whether every reader can read a value at a modest cost: V8 in Deno and Node.js, our deserializer, and the
 * parser of indexes. Each forgives other mistakes, so only what V8 itself writes passes. The check is one pass that
 * builds no object of the value, so its time is linear, apart from regular expressions, which have a budget.
 */
import { Budget } from './budget.ts';
import { depthMax, deserializeOrThrow } from './deserialize.ts';
import {
  arrayIndexMax,
  buffersMark,
  commonVersion,
  errorsByTag,
  regExpCost,
  regExpFlags,
  tags,
  versionMax,
  versionMin,
  viewFlags,
  viewsByTag,
} from './format.ts';
import { denoRecord, nodeBufferIndex } from './host-objects.ts';
import { ScalarReader } from './scalar-reader.ts';
import { serialize } from './serialize.ts';
import { check, damaged, Unreadable } from './unreadable.ts';

/** What references and holes may add for a program that walks the value, as `JSON.stringify` does. */
const copiedBytesMax = 4 * 1024 * 1024;
/** What a value may cost a reader in memory. It depends on the size, because a list may hold thousands of values. */
const [expansionMin, expansionPerByte] = [128 * 1024, 128];
const expansionOf = { hole: 32, skippedIndex: 4, error: 1024 };
/** Up to about here, V8 allocates a slot for each integer key that an object skips. */
const [slotGapMax, slotsMax] = [1024, 8192];
/** For the distinct regular expressions of one write, in the units of `Budget`. */
const regExpUnitsMax = 16_384;
/** Made on first use, because clients load this module in sandboxes that lack the class. */
let utf8: InstanceType<typeof TextDecoder> | undefined;

/** Checks the values of one write, which share the budgets for costly work. */
export class PortableValues {
  readonly #regExps = new Set<string>();
  readonly #rewriting = new Budget();
  #regExpUnits = 0;

  /**
   * Returns `bytes`, or the same value in the common form if only Node.js reads this form. The caller checks the size.
   *
   * @throws Unreadable
   */
  require(bytes: Uint8Array): Uint8Array {
    try {
      if (new Checker(bytes, this.#compile).run() === 'common') return bytes;
      const rewritten = serialize(deserializeOrThrow(bytes, undefined, this.#rewriting));
      check(new Checker(rewritten, this.#compile).run() === 'common');
      return rewritten;
    } catch (error) {
      // The constructors of regular expressions and views, and the decoder of UTF-8, throw their own errors.
      const cause = error instanceof TypeError ? error.cause : error;
      throw cause instanceof Unreadable ? cause : new Unreadable(damaged);
    }
  }

  readonly #compile = (source: string, flags: string): void => {
    const name = `${flags}/${source}`;
    if (this.#regExps.has(name)) return;
    this.#regExpUnits += source.length + 64 * regExpCost(source, flags);
    check(this.#regExpUnits <= regExpUnitsMax, 'its write has too many regular expressions');
    // Throws for an invalid pattern.
    RegExp(source, flags);
    this.#regExps.add(name);
  };
}

/** What a reference needs to know of an object. */
type Seen = {
  readonly tag: string;
  /** Its bytes and its copied bytes; 0 until its end. */
  size: number;
  /** Of a buffer. */
  byteLength: number | undefined;
};

class Checker extends ScalarReader {
  readonly #bytes: Uint8Array;
  readonly #compile: (source: string, flags: string) => void;
  readonly #budget = new Budget();
  /** In the order in which they begin. */
  readonly #objects: Seen[] = [];
  #expansion = 0;
  #copiedBytes = 0;
  #version = 0;
  #form: 'common' | 'node' = 'common';

  constructor(bytes: Uint8Array, compile: (source: string, flags: string) => void) {
    super(bytes);
    this.#bytes = bytes;
    this.#compile = compile;
  }

  run(): 'common' | 'node' {
    check(this.#take(tags.version), "it is not in V8's format");
    this.#version = this.#rawTag().charCodeAt(0);
    check(
      this.#version >= versionMin && this.#version <= versionMax,
      "it has an unknown version of V8's format",
    );
    this.#value(0);
    check(
      this.position === this.#bytes.length || this.#hasBufferBits(),
      'it has bytes after its end',
    );
    return this.#form;
  }

  #hasBufferBits(): boolean {
    const bitBytes = this.#bytes.length - buffersMark.length - this.position;
    return (
      bitBytes > 0 &&
      bitBytes <= Math.ceil(this.#objects.length / 8) &&
      String.fromCharCode(...this.#bytes.subarray(-buffersMark.length)) === buffersMark
    );
  }

  /** Unlike `accept`, skips no padding, which V8 does not allow everywhere. */
  #take(tag: string): boolean {
    return this.#bytes[this.position] === tag.charCodeAt(0) && this.accept(tag);
  }

  #rawTag(): string {
    check(this.#bytes[this.position] !== 0);
    return this.readTag();
  }

  #expand(bytes: number): void {
    this.#expansion += bytes;
    check(
      this.#expansion <= expansionMin + expansionPerByte * this.#bytes.length,
      'its holes or errors would take too much memory',
    );
  }

  #copy(bytes: number): void {
    this.#copiedBytes += bytes;
    check(this.#copiedBytes <= copiedBytesMax, 'it refers to the same objects too often');
  }

  #value(depth: number): void {
    if (depth > depthMax) throw new Unreadable(`it is more than ${depthMax} levels deep`);
    const tag = this.readTag();
    switch (tag) {
      case tags.latin1:
      case tags.utf16: {
        const length = this.readUint32();
        check(tag === tags.latin1 || length % 2 === 0);
        this.skip(length);
        break;
      }
      case tags.utf8:
        this.#string(tag);
        break;
      case tags.int32:
      case tags.uint32:
        this.readUint32();
        break;
      case tags.double:
        this.skip(8);
        break;
      case tags.bigint:
        this.#bigint();
        break;
      case tags.true:
      case tags.false:
      case tags.null:
      case tags.undefined:
        break;
      case tags.reference:
        this.#reference();
        break;
      default: {
        const seen = this.#add(tag, 0);
        const before = this.position + this.#copiedBytes - 1;
        this.#object(seen, depth + 1);
        seen.size = this.position + this.#copiedBytes - before;
        this.#tryView(seen);
      }
    }
  }

  #add(tag: string, size: number): Seen {
    const seen: Seen = { tag, size, byteLength: undefined };
    this.#objects.push(seen);
    return seen;
  }

  #reference(): void {
    const seen = this.#objects[this.readUint32()];
    check(seen !== undefined);
    if (!this.#tryView(seen)) this.#copy(seen.size);
  }

  #object(seen: Seen, depth: number): void {
    switch (seen.tag) {
      case tags.object:
        return this.#properties(tags.objectEnd, depth);
      case tags.denseArray:
      case tags.sparseArray:
        return this.#array(seen.tag === tags.denseArray, depth);
      case tags.map:
        return check(this.#members(tags.mapEnd, depth) % 2 === 0);
      case tags.set:
        return void this.#members(tags.setEnd, depth);
      case tags.error:
        return this.#error(depth);
      case tags.date:
      case tags.boxedNumber:
        return this.skip(8);
      case tags.regExp:
        return this.#regExp();
      case tags.boxedBigint:
        return this.#bigint();
      case tags.boxedString:
        return void this.#string();
      case tags.buffer:
        seen.byteLength = this.readUint32();
        return this.skip(seen.byteLength);
      case tags.resizableBuffer:
        // Each takes memory mappings, of which a reader's process has about 65,000.
        throw new Unreadable('it has a resizable buffer; store one of a fixed length');
      case tags.hostObject:
        return this.#hostObject(depth);
      default:
        return check(seen.tag === tags.boxedTrue || seen.tag === tags.boxedFalse);
    }
  }

  #string(tag: string = this.readTag()): string {
    if (tag !== tags.utf8) return this.readString(tag);
    return (utf8 ??= new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })).decode(
      this.readRawBytes(this.readUint32()),
    );
  }

  /** V8 refuses a negative zero. */
  #bigint(): void {
    const lengthAndSign = this.readUint32();
    const digits = this.readRawBytes(lengthAndSign >>> 1);
    check(lengthAndSign % 2 === 0 || digits.some((byte) => byte !== 0));
  }

  #name(): string {
    const tag = this.readTag();
    if (tag === tags.int32) return String(this.readInt32());
    if (tag === tags.uint32) return String(this.readUint32());
    return tag === tags.double ? String(this.readDouble()) : this.#string(tag);
  }

  /** An array may have only the indexes below `indexEnd` as properties. */
  #properties(endTag: string, depth: number, indexEnd?: number): void {
    let names: Set<string> | undefined;
    let [count, slots] = [0, 0];
    for (; !this.#take(endTag); count += 1) {
      const name = this.#name();
      const index = indexOf(name);
      // V8 hashes a string of digits without a seed, so such strings could all collide.
      (names ??= new Set()).add(`.${name}`);
      check(names.size > count);
      if (indexEnd !== undefined) check(index < indexEnd && name !== 'length');
      else if (index > slots && index < Math.min(slots + slotGapMax, slotsMax)) {
        this.#expand(expansionOf.skippedIndex * (index - slots));
        slots = index;
      }
      this.#value(depth);
    }
    check(this.readUint32() === count);
  }

  #array(isDense: boolean, depth: number): void {
    const length = this.readUint32();
    if (isDense) {
      for (let left = length; left > 0; left -= 1) if (!this.#take(tags.hole)) this.#value(depth);
      this.#properties(tags.denseArrayEnd, depth, 0);
    } else {
      this.#expand(expansionOf.hole * length);
      this.#copy(length);
      this.#properties(tags.sparseArrayEnd, depth, length);
    }
    check(this.readUint32() === length);
  }

  #members(endTag: string, depth: number): number {
    let count = 0;
    for (; !this.#take(endTag); count += 1) this.#value(depth);
    check(this.readUint32() === count);
    return count;
  }

  #error(depth: number): void {
    this.#expand(expansionOf.error);
    for (const tag of errorsByTag.keys()) if (this.#take(tag)) break;
    if (this.#take(tags.errorMessage)) this.#string();
    if (this.#take(tags.errorStack)) this.#string();
    if (this.#take(tags.errorCause)) this.#value(depth);
    // Node.js 20 writes the stack last, which Deno refuses.
    if (this.#take(tags.errorStack)) {
      this.#string();
      this.#form = 'node';
    }
    check(this.#take(tags.errorEnd));
  }

  #regExp(): void {
    const [source, bits] = [this.#string(), this.readUint32()];
    const flags = regExpFlags.filter((_, bit) => bits & (1 << bit)).join('');
    check(bits >>> regExpFlags.length === 0 && !flags.includes('l'));
    this.#budget.onRegExp(source, flags);
    this.#compile(source, flags);
  }

  /** A view follows its buffer, or a reference to it. */
  #tryView({ byteLength }: Seen): boolean {
    if (byteLength === undefined || !this.#take(tags.view)) return false;
    const View = viewsByTag.get(this.#rawTag());
    check(View !== undefined && this.#version >= commonVersion);
    const [offset, length, flags] = [this.readUint32(), this.readUint32(), this.readUint32()];
    check((flags & (viewFlags.resizable | viewFlags.tracksLength)) === 0);
    const width = View.BYTES_PER_ELEMENT ?? 1;
    check(offset + length <= byteLength && (offset | length) % width === 0);
    this.#copy(this.#add(tags.view, length).size);
    return true;
  }

  #hostObject(depth: number): void {
    const kind = this.readUint32();
    if (kind === denoRecord) {
      check(depth < depthMax);
      this.#domException();
      return;
    }
    check(kind !== nodeBufferIndex, 'Deno cannot read a Buffer of Node.js; store a Uint8Array');
    this.skip(this.readUint32());
    this.#form = 'node';
  }

  #domException(): void {
    const reason = 'it holds an object that only Deno reads, such as a Blob or a CryptoKey';
    check(
      this.#take(tags.object) && this.#name() === 'type' && this.#string() === 'DOMException',
      reason,
    );
    const start = this.position;
    const fields = ['message', 'name', 'stack'];
    for (const field of fields) {
      check(this.#name() === field);
      this.#string();
    }
    check(this.#take(tags.objectEnd) && this.readUint32() === 1 + fields.length);
    this.#add(tags.object, this.position - start);
  }
}

/** Returns -1 unless `name` is an index of an array. */
function indexOf(name: string): number {
  return /^(?:0|[1-9]\d{0,9})$/.test(name) && Number(name) <= arrayIndexMax ? Number(name) : -1;
}
