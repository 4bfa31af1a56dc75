/**
 * Lets a `Buffer` inside a value come back as a `Buffer`, as in `@deno/kv`. Deno cannot read the form that Node.js has for
 * that. So the Buffer is stored as a plain `Uint8Array`, which every client reads, with a mark behind the view's end.
 */
import { isBytes } from '../../base/realms.ts';
import type { ValueCodec } from '../internal/values.ts';
import { objectsIn } from '../native/lost-contents.ts';
import { withoutPools } from '../native/pooled-buffers.ts';
import { includes } from '../native/v8-writer.ts';

/** Part of the stored format. */
const mark = Buffer.from('\0kvorum:Buffer', 'latin1');
/** The tags with which V8 begins a `Uint8Array`. */
const viewTags = Buffer.from('VB', 'latin1');

export function keepingBuffers(codec: ValueCodec): ValueCodec {
  return {
    serialize(value) {
      const bytes = codec.serialize(value);
      const hasBuffers =
        includes(bytes, viewTags) && [...objectsIn(value)].some((item) => Buffer.isBuffer(item));
      return hasBuffers ? codec.serialize(withoutPools(value, marked)) : bytes;
    },
    deserialize(bytes) {
      const value = codec.deserialize(bytes);
      if (!includes(bytes, mark)) return value;
      for (const item of objectsIn(value))
        if (isMarked(item)) Object.setPrototypeOf(item, Reflect.getPrototypeOf(mark));
      return value;
    },
  };
}

function marked(buffer: Buffer): Uint8Array {
  const bytes = new Uint8Array(buffer.length + mark.length);
  bytes.set(buffer);
  bytes.set(mark, buffer.length);
  return bytes.subarray(0, buffer.length);
}

function isMarked(item: unknown): boolean {
  return (
    isBytes(item) && item.byteOffset === 0 && mark.equals(new Uint8Array(item.buffer, item.length))
  );
}
