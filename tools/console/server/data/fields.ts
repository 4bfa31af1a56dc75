/** The fields of a value, as an index sees them (Y-3). */
import { types } from 'node:util';
import { encodeKey, parseField } from '../../../../api/model/index.ts';
import type { FieldPath, KeyPart, Value } from '../../../../api/model/index.ts';
import { deserialize } from '../../../../api/values/index.ts';
import { invalidRequest } from '../errors.ts';

/** A key part holds a bigint of up to 255 bytes. */
const bigintEnd = 1n << 2040n;

export function readField(field: string): FieldPath {
  const path = parseField(field);
  if (path !== undefined) return path;
  throw invalidRequest(
    `the field "${field}" is not a path such as email, address.city or tags[], or "." for the whole value`,
  );
}

/** Returns undefined for a value that cannot be decoded. */
export function decode({ encoding, bytes }: Value): unknown {
  if (encoding === 'bytes') return bytes;
  return encoding === 'le64' ? Buffer.from(bytes).readBigUInt64LE() : deserialize(bytes)?.value;
}

export function isRecord(value: unknown): value is object {
  return (
    typeof value === 'object' &&
    value !== null &&
    Reflect.getPrototypeOf(value) === Object.prototype
  );
}

export function valuesAt(root: unknown, { names, elementNames }: FieldPath): readonly unknown[] {
  const value = names.reduce(propertyOf, root);
  if (elementNames === undefined) return [value];
  return elementsOf(value).map((element) => elementNames.reduce(propertyOf, element));
}

function propertyOf(value: unknown, name: string): unknown {
  if (!isRecord(value) && !Array.isArray(value)) return undefined;
  const property = Object.getOwnPropertyDescriptor(value, name);
  return property?.enumerable === true ? property.value : undefined;
}

/** Visits only the items that exist, because a sparse array may have a length of four billion. */
export function elementsOf(value: unknown): readonly unknown[] {
  if (types.isSet(value)) return [...value];
  if (!Array.isArray(value)) return [];
  return Object.entries<unknown>(value)
    .filter(([name]) => /^(?:0|[1-9]\d*)$/.test(name) && Number(name) < value.length)
    .map(([, item]) => item);
}

/** Returns undefined for a value that no index holds. */
export function encodeField(value: unknown): Uint8Array | undefined {
  const part = toPart(value);
  return part === undefined ? undefined : encodeKey([part]);
}

function toPart(value: unknown): KeyPart | undefined {
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number') return Number.isNaN(value) ? Number.NaN : value;
  if (typeof value === 'bigint') return -bigintEnd < value && value < bigintEnd ? value : undefined;
  if (types.isDate(value)) return Number.isNaN(value.getTime()) ? undefined : value.getTime();
  return ArrayBuffer.isView(value)
    ? new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
    : undefined;
}
