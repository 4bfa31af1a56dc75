/** Decides whether a program would read two stored values as the same. */
import type { Value } from '../../../api/model/index.ts';
import { buffersMark, deserialize, serialize, toCommonVersion } from '../../../api/values/index.ts';
import { asBuffer } from '../item.ts';

export function isEqualValue(one: Value, other: Value): boolean {
  if (one.encoding === other.encoding && asBuffer(one.bytes).equals(other.bytes)) return true;
  return canonicalOf(one).equals(canonicalOf(other));
}

/**
 * Returns bytes that are the same for equal values, whichever runtime wrote them, and whatever the order of their fields.
 * The order of a Map or Set is part of a value, and so is which objects are shared. A value that cannot be read here equals
 * only the same bytes.
 */
export function canonicalOf({ encoding, bytes }: Value): Buffer {
  if (encoding === 'le64') return tagged('u', bytes);
  if (encoding === 'bytes') return tagged('v', serialize(new Uint8Array(bytes)));
  // The deserializer ignores this mark, which says which arrays are Buffers.
  const isMarked = asBuffer(bytes).subarray(-buffersMark.length).includes(buffersMark);
  const read = isMarked ? undefined : deserialize(bytes);
  if (read !== undefined) {
    const objects = new Set<object>();
    const value = normalize(read.value, objects);
    // The serializer drops the name of a DOMException.
    if (!objects.values().some((object) => object instanceof DOMException))
      return tagged('v', serialize(value));
  }
  return tagged('b', toCommonVersion(new Uint8Array(bytes)));
}

function tagged(tag: string, bytes: Uint8Array): Buffer {
  return Buffer.concat([Buffer.from(tag), bytes]);
}

/** Sorts all fields in place, and gives each NaN the same bits. The deserializer bounds the depth. */
function normalize(value: unknown, seen: Set<object>): unknown {
  if (Number.isNaN(value)) return Number.NaN;
  if (typeof value !== 'object' || value === null || seen.has(value)) return value;
  seen.add(value);
  if (value instanceof Map) {
    const pairs: [unknown, unknown][] = [...value];
    value.clear();
    for (const [key, item] of pairs) value.set(normalize(key, seen), normalize(item, seen));
  } else if (value instanceof Set) {
    const members: unknown[] = [...value];
    value.clear();
    for (const member of members) value.add(normalize(member, seen));
  } else if (value instanceof Error) {
    if ('cause' in value) value.cause = normalize(value.cause, seen);
  } else if (Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype) {
    for (const name of Object.keys(value).toSorted()) {
      const field = normalize(Reflect.get(value, name), seen);
      Reflect.deleteProperty(value, name);
      // An assignment to `__proto__` would lose the field.
      Object.defineProperty(value, name, { value: field, enumerable: true });
    }
  }
  return value;
}
