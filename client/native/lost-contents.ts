/**
 * Finds the objects that serialize without their contents. V8 writes a `URL`, `Headers` and most other web objects as
 * `{}`. For a `Blob` or `File`, Deno writes a reference into the memory of this process, useless to any other.
 */
import { classOf, isA, isBlob } from '../../base/realms.ts';
import { hidesContents, isStoredAsError } from '../../api/values/index.ts';
import { denoSerializer } from '../internal/deno-runtime.ts';

/** Marks the objects that Deno's serializer writes in a form of their own. */
export const hostObjectBrand = Symbol.for('Deno.core.hostObject');

/** Returns the objects that V8 serializes of `value`. Throws `TypeError` at an object whose contents would be lost. */
export function objectsIn(value: unknown): Set<object> {
  const reached = new Set<object>();
  const add = (item: unknown): unknown =>
    typeof item === 'object' && item !== null && reached.add(item);
  add(value);
  // The iteration includes objects that are added during it.
  for (const item of reached) for (const child of childrenOf(item)) add(child);
  return reached;
}

const valuesOf: (object: object) => unknown[] = Object.values;

function childrenOf(object: object): Iterable<unknown> {
  if (!(Symbol.toStringTag in object)) {
    return isStoredAsError(object) ? [object.cause] : valuesOf(object);
  }
  if (isA(object, 'Map')) return Array.from<unknown>(object);
  if (isA(object, 'Set')) return object;
  if (ArrayBuffer.isView(object)) return [];
  if (isBlob(object)) {
    throw new TypeError(
      'A Blob or File cannot be stored: store `await blob.arrayBuffer()` instead',
    );
  }
  if (denoSerializer !== undefined && hostObjectBrand in object) return [];
  const name = classOf(object);
  if (name === 'ArrayBuffer' || name === 'BigInt') return [];
  if (hidesContents(object))
    throw new TypeError(`${name} objects cannot be stored: convert them to plain data`);
  return isStoredAsError(object) ? [object.cause] : valuesOf(object);
}
