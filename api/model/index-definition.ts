/**
 * What an index is. A field is a path into a value, and each path has exactly one spelling:
 *
 *     email   address.city   point.0   a property, or an element by its position
 *     tags[]  items[].sku    []        each element of an array or Set
 *     .                                the whole value
 *
 * In a name, a backslash escapes `.`, `[` and itself.
 */
import { compareBytes, encodeUtf8 } from '../../base/byte-arrays.ts';
import {
  fieldCharactersMax,
  fieldNamesMax,
  indexConditionBytesMax,
  indexConditionsMax,
  indexFieldsMax,
  indexKeyBytesMax,
  indexNameCharactersMax,
} from './index-limits.ts';
import { selectionOf, validatePartCounts, type IndexSelection } from './index-selection.ts';
import { countKeyParts, encodeKey, validateKey } from './key-codec.ts';

export type IndexDefinition = IndexSelection & {
  /** The first part of the index's keys. */
  readonly name: string;
  /** An encoded key. As in a list, the index covers the longer keys that begin with its parts. */
  readonly prefix: Uint8Array;
  readonly fields: readonly string[];
  readonly unique: boolean;
  /** An `ArrayBuffer` counts as bytes. Apply sets it at the creation, since the pointers depend on it (Y-3). */
  readonly readsBuffers?: boolean | undefined;
};

export type IndexState = 'building' | 'ready' | 'failed';

export type IndexStatus = IndexDefinition & {
  readonly state: IndexState;
  /** Entries that the build has read. */
  readonly scanned: number;
  /** Why the build failed, and the encoded keys of the entries that caused it. */
  readonly failure?: { readonly reason: string; readonly keys: readonly Uint8Array[] };
};

export type FieldPath = {
  /** The properties to follow from the whole value. */
  readonly names: readonly string[];
  /** If present, `names` lead to an array or Set, and these are followed from each of its elements. */
  readonly elementNames?: readonly string[];
};

/** Returns undefined unless `formatField` could have produced `field`. */
export function parseField(field: string): FieldPath | undefined {
  const names: string[] = [];
  let elementNames: string[] | undefined;
  for (const [token] of field.matchAll(/\[\]|(?:[^.[\\]|\\[.[\\])+/g)) {
    if (token === '[]') elementNames = [];
    else (elementNames ?? names).push(token.replaceAll(/\\(.)/g, '$1'));
  }
  const path = elementNames === undefined ? { names } : { names, elementNames };
  return formatField(path) === field ? path : undefined;
}

/** No name may be empty. */
export function formatField({ names, elementNames }: FieldPath): string {
  const start = names.map(escapeName).join('.');
  if (elementNames === undefined) return start === '' ? '.' : start;
  return [`${start}[]`, ...elementNames.map(escapeName)].join('.');
}

function escapeName(name: string): string {
  return name.replaceAll(/[.[\\]/g, String.raw`\$&`);
}

/** Returns why no index can have this name, or undefined if it is valid. */
export function validateIndexName(name: string): string | undefined {
  if (name.length <= indexNameCharactersMax && /^\w[\w.:-]*$/.test(name)) return undefined;
  return `the name of an index has 1 to ${indexNameCharactersMax} ASCII letters, digits or underscores; after the first, also "-", "." or ":"`;
}

/** Returns why no database can have this index, or undefined if it is valid. */
export function validateIndex(index: IndexDefinition): string | undefined {
  const { name, prefix, fields } = index;
  return (
    validateIndexName(name) ??
    validatePrefix(prefix, name) ??
    validateFields(fields) ??
    validatePartCounts(index) ??
    validateWhere(index)
  );
}

function validatePrefix(prefix: Uint8Array, name: string): string | undefined {
  if (prefix.length === 0) return 'the prefix of an index ("on") needs at least one key part';
  if (prefix.length >= indexKeyBytesMax)
    return `the prefix of an index must be shorter than ${indexKeyBytesMax} bytes`;
  const malformed = validateKey(prefix);
  if (malformed !== undefined) return `the prefix of the index is invalid: ${malformed}`;
  const own = encodeKey([name]);
  // 00 ff continues a string.
  if (compareBytes(prefix.subarray(0, own.length), own) === 0 && prefix[own.length] !== 0xff)
    return `index "${name}" would cover its own keys: choose a name other than the first part of its prefix`;
  return undefined;
}

function validateFields(fields: readonly string[]): string | undefined {
  if (fields.length === 0 || fields.length > indexFieldsMax)
    return `an index has 1 to ${indexFieldsMax} fields; the field "." is the whole value`;
  const problem = validatePaths(fields);
  if (problem !== undefined) return problem;
  return fields.filter(hasElements).length > 1
    ? 'only one field of an index can have []'
    : undefined;
}

function validateWhere({ fields, where = [] }: IndexDefinition): string | undefined {
  if (where.length > indexConditionsMax) return `"where" has at most ${indexConditionsMax} fields`;
  const problem = validatePaths(where.map(({ field }) => field));
  if (problem !== undefined) return `in "where", ${problem}`;
  let bytes = 0;
  for (const { field, equals } of where) {
    bytes += encodeUtf8(field).length + equals.length;
    if (bytes > indexConditionBytesMax)
      return `the fields and values of "where" have at most ${indexConditionBytesMax} bytes together`;
    if (hasElements(field))
      return `"${field}" in "where" cannot have []; make it the first field of the index instead`;
    if (equals.length > 0 && countKeyParts(equals) !== 1)
      return `"${field}" in "where" must equal one key part, or none for null`;
    if (equals.length === 0 && fields.includes(field))
      return `"${field}" is null in "where", and null is never indexed; remove it from the fields of the index`;
  }
  return undefined;
}

function validatePaths(fields: readonly string[]): string | undefined {
  for (const [position, field] of fields.entries()) {
    if (field.length > fieldCharactersMax)
      return `a field has at most ${fieldCharactersMax} characters`;
    // Protobuf cannot carry a lone surrogate, and fields are printed.
    if (/[\p{Cc}\p{Cs}]/u.test(field))
      return 'a field cannot have control characters or lone surrogates';
    const path = parseField(field);
    if (path === undefined)
      return `field "${field}" is not a path: write email, address.city, point.0, tags[] or items[].sku, with at most one [], or "." for the whole value`;
    if (path.names.length + (path.elementNames?.length ?? 0) > fieldNamesMax)
      return `field "${field}" is more than ${fieldNamesMax} levels deep`;
    if (fields.indexOf(field) < position) return `field "${field}" is given twice`;
  }
  return undefined;
}

function hasElements(field: string): boolean {
  return parseField(field)?.elementNames !== undefined;
}

/** Returns a text that is equal for two definitions exactly if they are the same. */
export function identityOfIndex(index: IndexDefinition): string {
  const { depth, leadingParts, where } = selectionOf(index);
  const conditions = where?.map(({ field, equals }) => [field, [...equals]]);
  const { name, prefix, fields, unique } = index;
  return JSON.stringify([name, [...prefix], fields, unique, depth, leadingParts, conditions]);
}

export function isSameIndex(one: IndexDefinition, other: IndexDefinition): boolean {
  return identityOfIndex(one) === identityOfIndex(other);
}
