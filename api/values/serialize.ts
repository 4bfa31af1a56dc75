/** Serializes a value in a form that both Node.js and Deno read. */
import { classOf, isA } from '../../base/realms.ts';
import { flagsOf, hidesContents, isInBounds, isStoredAsError } from './built-ins.ts';
import type { AnyError } from './built-ins.ts';
import {
  arrayIndexMax,
  commonVersion,
  errorsByTag,
  isResizable,
  regExpFlags,
  tags,
  viewFlags,
  viewsByTag,
} from './format.ts';
import { NodeBuffer, nodeBufferIndex } from './host-objects.ts';
import { isBuffer, isPartial, trimmerOf, type Trim } from './partial-views.ts';
import { ScalarWriter } from './scalar-writer.ts';

/**
 * The caller checks the size of the result. Unlike V8, it cannot recognize a `Proxy`, and writes what that exposes.
 * A partial view comes with its whole buffer, as a stored value needs in order to stay the same.
 *
 * @throws TypeError for a value that would lose its contents, such as a function or a `URL`.
 * @throws RangeError if the value is too deep for the stack, as V8 does.
 */
export function serialize(value: unknown): Uint8Array {
  return new Serializer().run(value);
}

/** Like `serialize`, for a value of a program: leaves out the bytes around its partial views. */
export function serializeOwnBytes(value: unknown): Uint8Array {
  let partialViews = 0;
  const firstPass = new Serializer(() => {
    partialViews += 1;
    return new Uint8Array();
  });
  const bytes = firstPass.run(value);
  return partialViews === 0 ? bytes : new Serializer(trimmerOf(firstPass.objects)).run(value);
}

class Serializer extends ScalarWriter {
  readonly #ids = new Map<object, number>();
  readonly #trim: Trim | undefined;

  constructor(trim?: Trim) {
    super();
    this.#trim = trim;
  }

  get objects(): Iterable<object> {
    return this.#ids.keys();
  }

  run(value: unknown): Uint8Array {
    this.writeTag(tags.version, commonVersion).writeValue(value);
    return this.finish();
  }

  writeValue(value: unknown): void {
    if (typeof value === 'string') this.writeString(value);
    else if (typeof value === 'number') this.writeNumber(value);
    else if (typeof value === 'bigint') this.writeTag(tags.bigint).writeBigint(value);
    else if (typeof value === 'boolean') this.writeTag(value ? tags.true : tags.false);
    else if (value === undefined) this.writeTag(tags.undefined);
    else if (value === null) this.writeTag(tags.null);
    else if (typeof value !== 'object')
      throw new TypeError(`A ${typeof value} could not be cloned.`);
    else if (this.#ids.has(value)) this.writeTag(tags.reference, this.#ids.get(value) ?? 0);
    else if (ArrayBuffer.isView(value)) {
      // The view's buffer gets its id first.
      this.#view(this.#trim && !isBuffer(value) && isPartial(value) ? this.#trim(value) : value);
      this.#ids.set(value, this.#ids.size);
    } else {
      this.#ids.set(value, this.#ids.size);
      if (Array.isArray(value)) this.#array(value);
      else if (Object.getPrototypeOf(value) === Object.prototype) this.#plain(value);
      else this.#instance(value);
    }
  }

  #instance(value: object): void {
    if (isA(value, 'Date')) this.writeTag(tags.date).writeDouble(value.getTime());
    else if (isA(value, 'Map')) {
      this.#items(tags.map, [...Map.prototype.entries.call(value)].flat(), tags.mapEnd);
    } else if (isA(value, 'Set')) {
      this.#items(tags.set, [...Set.prototype.values.call(value)], tags.setEnd);
    } else if (isA(value, 'ArrayBuffer')) this.#buffer(value);
    else if (isA(value, 'RegExp')) this.#regExp(value);
    else if (isA(value, 'Boolean'))
      this.writeTag(value.valueOf() ? tags.boxedTrue : tags.boxedFalse);
    else if (isA(value, 'Number')) this.writeTag(tags.boxedNumber).writeDouble(value.valueOf());
    else if (isA(value, 'BigInt')) this.writeTag(tags.boxedBigint).writeBigint(value.valueOf());
    else if (isA(value, 'String')) this.writeTag(tags.boxedString).writeString(value.valueOf());
    else if (hidesContents(value)) {
      throw new TypeError(`#<${classOf(value)}> could not be cloned: convert it to plain data`);
    } else if (isStoredAsError(value)) this.#error(value);
    else this.#plain(value);
  }

  #plain(object: object): void {
    this.writeTag(tags.object);
    this.writeTag(tags.objectEnd, this.#properties(object, Object.keys(object)));
  }

  #array(array: readonly unknown[]): void {
    const { length } = array;
    const names = Object.keys(array);
    // Indexes come first among the keys, in order.
    const isDense = length === 0 || names[length - 1] === String(length - 1);
    const itemCount = isDense ? length : 0;
    this.writeTag(isDense ? tags.denseArray : tags.sparseArray, length);
    for (let at = 0; at < itemCount; at += 1) this.writeValue(array[at]);
    const count = this.#properties(array, names.slice(itemCount));
    this.writeTag(isDense ? tags.denseArrayEnd : tags.sparseArrayEnd, count, length);
  }

  /** Returns how many it wrote. */
  #properties(object: object, names: readonly string[]): number {
    for (const name of names) {
      const isIndex = /^(?:0|[1-9]\d*)$/.test(name) && Number(name) <= arrayIndexMax;
      this.writeValue(isIndex ? Number(name) : name);
      this.writeValue(Reflect.get(object, name));
    }
    return names.length;
  }

  #items(tag: string, items: readonly unknown[], endTag: string): void {
    this.writeTag(tag);
    for (const item of items) this.writeValue(item);
    this.writeTag(endTag, items.length);
  }

  #regExp({ source, flags }: RegExp): void {
    this.writeTag(tags.regExp).writeString(source);
    this.writeUint32(
      regExpFlags.reduce((bits, flag, bit) => bits | (Number(flags.includes(flag)) << bit), 0),
    );
  }

  /** Deno reads the fields only in this order. */
  #error(error: AnyError): void {
    const { name, message, stack } = error;
    this.writeTag(tags.error);
    for (const [tag, Type] of errorsByTag) if (Type.name === name) this.writeTag(tag);
    if (message !== '' || Object.hasOwn(error, 'message')) {
      this.writeTag(tags.errorMessage).writeString(String(message));
    }
    if (typeof stack === 'string') this.writeTag(tags.errorStack).writeString(stack);
    if (Object.hasOwn(error, 'cause')) this.writeTag(tags.errorCause).writeValue(error.cause);
    this.writeTag(tags.errorEnd);
  }

  #buffer(buffer: ArrayBuffer): void {
    const bytes = new Uint8Array(buffer);
    if (isResizable(buffer))
      this.writeTag(tags.resizableBuffer, bytes.length, buffer.maxByteLength);
    else this.writeTag(tags.buffer, bytes.length);
    this.writeRawBytes(bytes);
  }

  #view(view: ArrayBufferView): void {
    const { buffer, byteOffset, byteLength } = view;
    if (view instanceof NodeBuffer) {
      this.writeTag(tags.hostObject, nodeBufferIndex, byteLength).writeRawBytes(view);
    } else if (isBuffer(view)) {
      // The small Buffers of Node.js share their memory with unrelated data.
      this.#view(new Uint8Array(buffer, byteOffset, byteLength).slice());
    } else {
      const name = classOf(view);
      const [tag, View] = [...viewsByTag].find(([, Type]) => Type.name === name) ?? [];
      if (tag === undefined || !isInBounds(view))
        throw new TypeError(`#<${name}> could not be cloned.`);
      const flags = flagsOf(view, View?.BYTES_PER_ELEMENT ?? 1);
      const length = flags & viewFlags.tracksLength ? 0 : byteLength;
      this.writeValue(buffer);
      this.writeTag(tags.view).writeTag(tag, byteOffset, length, flags);
    }
  }
}
