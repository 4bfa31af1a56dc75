/** Which of the entries under its prefix an index covers, and with which of their key parts its keys begin. */
import { bytesOfHex, hexOf } from '../../base/byte-arrays.ts';
import { classOf, isA, toObject } from '../../base/realms.ts';
import type { ICreateIndexRequest } from '../../protos/gen/index.ts';
import { indexDepthMax, indexLeadingPartsMax } from './index-limits.ts';
import { decodeKey, encodeKey, type KeyPart } from './key-codec.ts';

export type IndexCondition = {
  readonly field: string;
  /** One encoded key part. Empty stands for null, undefined or absent. */
  readonly equals: Uint8Array;
};

export type IndexSelection = {
  /** The number of key parts after the prefix. */
  readonly depth?: number | undefined;
  /** The number of key parts after the prefix that come before the fields. Only longer keys are covered. */
  readonly leadingParts?: number | undefined;
  /** An entry must meet every condition. */
  readonly where?: readonly IndexCondition[] | undefined;
};

export type NewIndex = Omit<ICreateIndexRequest, 'selection'> & IndexSelection;

/** In a condition, -0 is 0, and NaN has no sign. */
const canonicalNumbers: Readonly<Record<string, string>> = {
  '217fffffffffffffff': '218000000000000000',
  '210007ffffffffffff': '21fff8000000000000',
};

export function isSelective({ depth, leadingParts, where = [] }: IndexSelection): boolean {
  return depth !== undefined || leadingParts !== undefined || where.length > 0;
}

/** Returns a copy in canonical form, without the properties that select nothing. */
export function selectionOf({ depth, leadingParts, where = [] }: IndexSelection): IndexSelection {
  const conditions = where
    .map(({ field, equals }) => {
      const hex = hexOf(equals);
      return { field, equals: Uint8Array.from(bytesOfHex(canonicalNumbers[hex] ?? hex)) };
    })
    .toSorted((one, other) => (one.field < other.field ? -1 : 1));
  return {
    ...(depth !== undefined && { depth }),
    ...(leadingParts !== undefined && { leadingParts }),
    ...(where.length > 0 && { where: conditions }),
  };
}

/** The prefix moves into the selection, so that a node which would ignore the selection refuses the request. */
export function toCreateRequest(index: NewIndex): ICreateIndexRequest {
  const { name, prefix, fields, unique, depth, leadingParts: parts, where } = index;
  if (parts !== undefined)
    return { name, fields, unique, selection: { leading: { prefix, parts }, depth, where } };
  return isSelective(index)
    ? { name, fields, unique, selection: { prefix, depth, where } }
    : { name, prefix, fields, unique };
}

/** Returns why no index can have these numbers, or undefined if they are valid. */
export function validatePartCounts({ depth, leadingParts }: IndexSelection): string | undefined {
  if (!isCount(depth, indexDepthMax))
    return `"depth" counts the key parts after the prefix, and must be a whole number from 1 to ${indexDepthMax}`;
  if (!isCount(leadingParts, indexLeadingPartsMax))
    return `"leadingParts" counts key parts after the prefix, and must be a whole number from 1 to ${indexLeadingPartsMax}`;
  return (depth ?? Infinity) > (leadingParts ?? 0)
    ? undefined
    : '"depth" includes the leading parts, so it must be greater than "leadingParts"';
}

function isCount(count: number | undefined, most: number): boolean {
  return count === undefined || (Number.isInteger(count) && count >= 1 && count <= most);
}

/** Reads an object of values by field. Throws `TypeError`, or `RangeError` for a huge bigint. */
export function encodeWhere(where: unknown): IndexCondition[] {
  if (classOf(where) !== 'Object')
    throw new TypeError('"where" must be an object of values, such as { "status": "open" }');
  return Object.entries(toObject(where)).map(([field, value]) => ({
    field,
    equals: encodeKey(value === null ? [] : [toKeyPart(field, value)]),
  }));
}

export function decodeWhere(where: readonly IndexCondition[]): Record<string, KeyPart | null> {
  return Object.fromEntries(
    where.map(({ field, equals }) => {
      const decoded = decodeKey(equals);
      return [field, decoded.kind === 'key' ? (decoded.parts[0] ?? null) : null];
    }),
  );
}

function toKeyPart(field: string, value: unknown): KeyPart {
  if (typeof value === 'string' || typeof value === 'boolean') return value;
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  if (isA(value, 'Date') && !Number.isNaN(value.getTime())) return value.getTime();
  if (isA(value, 'ArrayBuffer')) return new Uint8Array(value);
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  throw new TypeError(
    value === undefined
      ? `"${field}" in "where" is undefined; write null for a field that is null or absent`
      : `"${field}" in "where" must be a string, number, bigint, boolean, valid Date, bytes or null; there are no operators or lists, and a nested field is a path such as "address.city"`,
  );
}
