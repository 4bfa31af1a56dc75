/**
 * Writes the usual value several times faster than V8's serializer can be created: a small tree of objects, arrays and
 * JSON's scalars. It gives up on anything else, which V8 then writes or refuses.
 */
import { commonVersion, tags } from './format.ts';
import { ScalarWriter } from './scalar-writer.ts';

/** V8 writes more than this faster. It also bounds the depth. */
const bytesMax = 1024;

/** Returns undefined if the value is not plain. The result may share its memory with other small arrays. */
export function writePlain(
  value: unknown,
  isProxy: (object: object) => boolean,
): Uint8Array | undefined {
  const writer = new PlainWriter(isProxy);
  writer.writeTag(tags.version, commonVersion);
  const isPlain = writer.write(value);
  const bytes = writer.finishPooled();
  return isPlain ? bytes : undefined;
}

/** Returns undefined for a getter, which would run a second time if the writer gave up later. */
function fieldOf(object: object, key: string | number): unknown {
  return Object.getOwnPropertyDescriptor(object, key)?.value;
}

class PlainWriter extends ScalarWriter {
  readonly #isProxy: (object: object) => boolean;
  readonly #objects: object[] = [];

  constructor(isProxy: (object: object) => boolean) {
    super();
    this.#isProxy = isProxy;
  }

  write(value: unknown): boolean {
    if (this.length + (typeof value === 'string' ? value.length : 0) > bytesMax) return false;
    if (typeof value === 'string') this.writeString(value);
    else if (typeof value === 'number') this.writeNumber(value);
    else if (typeof value === 'boolean') this.writeTag(value ? tags.true : tags.false);
    else if (value === null) this.writeTag(tags.null);
    else if (typeof value !== 'object' || this.#isProxy(value) || this.#objects.includes(value))
      return false;
    else {
      this.#objects.push(value);
      return Array.isArray(value) ? this.#array(value) : this.#object(value);
    }
    return true;
  }

  #object(object: object): boolean {
    if (Object.getPrototypeOf(object) !== Object.prototype) return false;
    const names = Object.keys(object);
    // Indexes come first, and V8 writes them as numbers. An object without fields may hide other contents.
    if (names.length === 0 || /^\d/.test(names[0] ?? '')) return false;
    this.writeTag(tags.object);
    for (const name of names)
      if (!this.write(name) || !this.write(fieldOf(object, name))) return false;
    this.writeTag(tags.objectEnd, names.length);
    return true;
  }

  #array(array: readonly unknown[]): boolean {
    const { length } = array;
    // A hole is undefined, which `write` refuses. So any further key is a field.
    if (length > bytesMax || Object.keys(array).length !== length) return false;
    this.writeTag(tags.denseArray, length);
    for (let at = 0; at < length; at += 1) if (!this.write(fieldOf(array, at))) return false;
    this.writeTag(tags.denseArrayEnd, 0, length);
    return true;
  }
}
