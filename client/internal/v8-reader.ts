/**
 * Deserializes what any client wrote. V8 leaves the form of a host object to the runtime, and there are two: Node's
 * `v8.serialize`, which `@deno/kv` uses, writes every typed array as one, and Deno writes a record with a `type`.
 */
import { Deserializer } from 'node:v8';
import { denoSerializer } from './deno-runtime.ts';
import { knownVersionMax, toCommonVersion, versionAt } from './v8-format.ts';

/** Node's host objects begin with an index into this list, and Deno's with `denoRecord`. */
const viewTypes = [
  'Int8Array',
  'Uint8Array',
  'Uint8ClampedArray',
  'Int16Array',
  'Uint16Array',
  'Int32Array',
  'Uint32Array',
  'Float32Array',
  'Float64Array',
  'DataView',
  'Buffer',
  'BigInt64Array',
  'BigUint64Array',
  'Float16Array',
];
const denoRecord = 2 ** 32 - 1;

/**
 * Returns a value that shares no memory with `stored`.
 *
 * @throws TypeError for a value that this runtime cannot read: in Node.js, Deno's `Blob`, `File` and `CryptoKey`, and
 * before Node 24 a `Float16Array`; anywhere, a format version above 16.
 */
export function deserializeV8(stored: Uint8Array): unknown {
  if (denoSerializer !== undefined) {
    try {
      const deserializers = denoSerializer.getCloneableDeserializers();
      return denoSerializer.deserialize(stored, { forStorage: true, deserializers });
    } catch {
      // Deno does not know Node's host objects.
    }
  }
  const reader = new Reader(toCommonVersion(Buffer.from(stored)));
  try {
    return reader.read();
  } catch (error) {
    throw new TypeError(`The value cannot be read here: ${explain(stored, reader)}`, {
      cause: error,
    });
  }
}

function explain(stored: Uint8Array, { missingType }: Reader): string {
  const version = stored[versionAt] ?? 0;
  if (version > knownVersionMax) {
    return `it has version ${version} of V8's format, and this runtime reads versions up to ${knownVersionMax}`;
  }
  return missingType === undefined
    ? 'it is damaged, or has a type that only Deno has, such as Float16Array'
    : `it holds a ${missingType} in a form that only Deno has`;
}

class Reader extends Deserializer {
  /** The type of the host object at which reading failed. */
  missingType: string | undefined;

  read(): unknown {
    this.readHeader();
    return this.readValue();
  }

  _readHostObject(): unknown {
    const kind = this.readUint32();
    return kind === denoRecord ? this.#readRecord() : this.#readView(viewTypes[kind] ?? '');
  }

  #readRecord(): unknown {
    const record: unknown = this.readValue();
    const text = (field: string): string => String(Reflect.get(Object(record), field));
    if (text('type') === 'DOMException') {
      return Object.assign(new DOMException(text('message'), text('name')), {
        stack: text('stack'),
      });
    }
    this.missingType = text('type');
    throw new TypeError(`unsupported host object: ${this.missingType}`);
  }

  #readView(name: string): unknown {
    // Copied, so that the view is aligned and has a buffer of its own.
    const { buffer } = new Uint8Array(this.readRawBytes(this.readUint32()));
    if (name === 'Buffer') return Buffer.from(buffer);
    const View: unknown = Reflect.get(globalThis, name);
    if (typeof View !== 'function') throw new TypeError(`unsupported view: ${name}`);
    return Reflect.construct(View, [buffer]);
  }
}
