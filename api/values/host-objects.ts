/**
 * V8 leaves the form of a host object to the runtime, and there are two: Node's `v8.serialize`, which `@deno/kv` uses,
 * writes every typed array as one, and Deno writes a record with a `type`.
 */
import { toObject } from '../../base/realms.ts';
import { viewsByTag } from './format.ts';
import { check } from './unreadable.ts';

/** Node's host objects begin with an index into these tags of views, and Deno's with `denoRecord`. */
const nodeViewTags = 'bBCwWdDfF?BqQh';
export const nodeBufferIndex = 10;
export const denoRecord = 2 ** 32 - 1;

/** A stored Buffer of Node.js. It is serialized as one again, because the program that wrote it expects its methods. */
export class NodeBuffer extends Uint8Array {
  static override readonly name = 'Buffer';
}

/** Makes the object that stands for a stored Buffer. */
export type ToBuffer = (memory: ArrayBuffer) => Uint8Array;

/** Node's `Deserializer` fits too. */
type Source = {
  readUint32(): number;
  readRawBytes(length: number): Uint8Array;
  readValue(): unknown;
};

export function readHostObject(source: Source, toBuffer: ToBuffer): object {
  const kind = source.readUint32();
  if (kind === denoRecord) return fromRecord(source.readValue());
  // Copied, so that the view is aligned and has a buffer of its own.
  const { buffer } = new Uint8Array(source.readRawBytes(source.readUint32()));
  if (kind === nodeBufferIndex) return toBuffer(buffer);
  const View = viewsByTag.get(nodeViewTags.charAt(kind));
  check(View !== undefined);
  return new View(buffer);
}

function fromRecord(record: unknown): object {
  const text = (name: string): string => {
    const field: unknown = Reflect.get(toObject(record), name);
    // Converting a sparse array to text would take unbounded time.
    check(typeof field === 'string' || field === undefined || field === null);
    return String(field);
  };
  const type = text('type');
  check(type === 'DOMException', `it holds a ${type} in a form that only Deno has`);
  return Object.assign(new DOMException(text('message'), text('name')), { stack: text('stack') });
}
