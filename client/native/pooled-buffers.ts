/**
 * Node's small Buffers share a pool, and V8 serializes a view with its whole backing store: 8 KiB for a few bytes,
 * including unrelated data of the program. So a value that contains Buffers is first copied, with each Buffer as an
 * exact-size `Uint8Array`, which is what deserialization returns anyway.
 */
import { isA } from '../../base/realms.ts';
import { hostObjectBrand } from './lost-contents.ts';

type Copies = Map<object, unknown>;

/** Returns a deep copy without Buffers. Shared references and cycles are preserved. */
export function withoutPools(value: unknown): unknown {
  return copy(value, new Map());
}

function copy(value: unknown, copies: Copies): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  if (Buffer.isBuffer(value)) return remember(copies, value, new Uint8Array(value));
  if (Array.isArray(value)) {
    const target: unknown[] = remember(copies, value, []);
    // Keeps holes.
    target.length = value.length;
    return copyProperties(value, target, copies);
  }
  if (isA(value, 'Map')) {
    const target = remember(copies, value, new Map<unknown, unknown>());
    for (const [key, item] of value) target.set(copy(key, copies), copy(item, copies));
    return target;
  }
  if (isA(value, 'Set')) {
    const target = remember(copies, value, new Set<unknown>());
    for (const item of value) target.add(copy(item, copies));
    return target;
  }
  // Dates, errors, other views and the like rarely hold a Buffer, so they are not copied.
  const isPlain = Object.prototype.toString.call(value) === '[object Object]';
  if (!isPlain || hostObjectBrand in value) return value;
  return copyProperties(value, remember(copies, value, {}), copies);
}

function remember<T>(copies: Copies, original: object, target: T): T {
  copies.set(original, target);
  return target;
}

/** Copies what V8 serializes: own enumerable string-keyed properties. */
function copyProperties(source: object, target: object, copies: Copies): object {
  for (const [name, item] of Object.entries(source)) {
    // Not by assignment, which would change the prototype for "__proto__".
    Object.defineProperty(target, name, {
      value: copy(item, copies),
      enumerable: true,
      configurable: true,
      writable: true,
    });
  }
  return target;
}
