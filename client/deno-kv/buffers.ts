/**
 * Lets a `Buffer` inside a value come back as a `Buffer`, as in `@deno/kv`. Deno cannot read the form that Node.js has for
 * that. So the Buffer is stored as a plain `Uint8Array`, which every client reads. Readers ignore what follows a value:
 * there, a bit for each `Uint8Array` says whether it is a Buffer, and a mark follows the bits.
 */
import { buffersMark } from '../../api/values/index.ts';
import { isBytes } from '../../base/realms.ts';
import type { ValueCodec } from '../internal/values.ts';
import { objectsIn } from '../native/lost-contents.ts';

const mark = Buffer.from(buffersMark, 'latin1');
/** The tags with which V8 begins a `Uint8Array`. */
const viewTags = Buffer.from('VB', 'latin1');

export function keepingBuffers(codec: ValueCodec): ValueCodec {
  return {
    serialize(value) {
      const bytes = codec.serialize(value);
      const searched = Buffer.isBuffer(bytes)
        ? bytes
        : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      const arrays = searched.includes(viewTags) ? arraysIn(value) : [];
      if (!arrays.some((array) => Buffer.isBuffer(array))) return bytes;
      const bits = new Uint8Array(Math.ceil(arrays.length / 8));
      for (const [at, array] of arrays.entries())
        if (Buffer.isBuffer(array)) bits[at >> 3] = (bits[at >> 3] ?? 0) | (1 << (at & 7));
      return Buffer.concat([bytes, bits, mark]);
    },
    deserialize(bytes) {
      const value = codec.deserialize(bytes);
      if (bytes.at(-1) !== mark.at(-1) || !mark.equals(bytes.subarray(-mark.length))) return value;
      const arrays = arraysIn(value);
      const bits = bytes.subarray(-mark.length - Math.ceil(arrays.length / 8));
      for (const [at, array] of arrays.entries()) {
        if (((bits[at >> 3] ?? 0) & (1 << (at & 7))) !== 0)
          Object.setPrototypeOf(array, Reflect.getPrototypeOf(mark));
      }
      return value;
    },
  };
}

/** Their order, breadth first, is part of the stored format. */
function arraysIn(value: unknown): readonly Uint8Array[] {
  return [...objectsIn(value)].filter((item) => isBytes(item));
}
