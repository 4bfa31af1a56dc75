/**
 * Reads the indexed fields of a value as key parts (Y-2, Y-3). Sessions and failed builds store the reasons, so their
 * text belongs to the cluster version too.
 */
import { indexedElementsMax, indexKeyBytesMax, parseField } from '../model/index.ts';
import type { FieldPath, IndexCondition, IndexDefinition, KeyPart, Value } from '../model/index.ts';
import { Unreadable } from '../values/index.ts';
import { latin1Of } from '../../base/byte-arrays.ts';
import { invariant } from '../../base/invariant.ts';
import { encodeField } from './encoding.ts';
import { Container, parseValue } from './parser.ts';
import type { Parsed, Wanted } from './parser.ts';

export type FieldsOutcome =
  /** The encoded field values of each key that the entry has in the index, as Latin-1. They are distinct, and there may be none. */
  | { readonly kind: 'parts'; readonly parts: readonly string[] }
  /** `reason` is a clause such as "the value is damaged". It does not name the index. */
  | { readonly kind: 'refused'; readonly reason: string };

type Field = FieldPath & { readonly text: string };
type Condition = FieldPath & { readonly equals: string };

/** Views can share their bytes. Those of one field may total this many times the size of the value. */
const overlapMax = 8;

const absent: FieldsOutcome = { kind: 'parts', parts: [] };
const unreadable = refused(
  'the value is damaged, or in a V8 format that this cluster version cannot read',
);
const parsedFields = new WeakMap<readonly string[], readonly Field[]>();
const parsedConditions = new WeakMap<readonly IndexCondition[], readonly Condition[]>();

/**
 * Returns an outcome for each of the valid `definitions`, which does not depend on the others. It parses the value
 * once. The caller checks the length of the whole index key.
 */
export function readFields(
  { bytes, encoding }: Value,
  definitions: readonly Pick<IndexDefinition, 'fields' | 'where' | 'readsBuffers'>[],
): readonly FieldsOutcome[] {
  const indexes = definitions.map(({ fields }) => fieldsOf(fields));
  const conditions = definitions.map(({ where }) => conditionsOf(where));
  let root: Parsed = encoding === 'le64' ? readU64(bytes) : bytes;
  if (root === undefined) return indexes.map(() => unreadable);
  try {
    if (encoding === 'v8') root = parseValue(bytes, wantedBy([...indexes, ...conditions]));
  } catch (error) {
    // Any other error is this node's own, and must not become replicated state.
    if (!(error instanceof Unreadable)) throw error;
    return indexes.map(() => unreadable);
  }
  return indexes.map((fields, position) => {
    if (conditions[position]?.some((condition) => !isMet(root, condition))) return absent;
    const readsBuffers = definitions[position]?.readsBuffers === true;
    return partsOf(root, fields, bytes.length, readsBuffers);
  });
}

function readU64(bytes: Uint8Array): bigint | undefined {
  if (bytes.length !== 8) return undefined;
  return new DataView(bytes.buffer, bytes.byteOffset, 8).getBigUint64(0, true);
}

function fieldsOf(texts: readonly string[]): readonly Field[] {
  const known = parsedFields.get(texts);
  if (known !== undefined) return known;
  const fields = texts.map((text) => ({ text, ...pathOf(text) }));
  parsedFields.set(texts, fields);
  return fields;
}

function conditionsOf(where: readonly IndexCondition[] | undefined): readonly Condition[] {
  if (where === undefined) return [];
  const known = parsedConditions.get(where);
  if (known !== undefined) return known;
  const all = where.map(({ field, equals }) => ({ equals: latin1Of(equals), ...pathOf(field) }));
  parsedConditions.set(where, all);
  return all;
}

function pathOf(field: string): FieldPath {
  const path = parseField(field);
  invariant(path !== undefined, () => `not a field: ${field}`);
  return path;
}

/** Compares as key parts, except that -0 equals 0. */
function isMet(root: Parsed, { names, equals }: Condition): boolean {
  const value = follow(root, names, true);
  if (equals === '') return value === undefined;
  return isKeyPart(value) && encodeField(value === 0 ? 0 : value) === equals;
}

function wantedBy(indexes: readonly (readonly FieldPath[])[]): Wanted {
  let elementsMax = 0;
  const all = new Set<string>();
  for (const fields of indexes) {
    for (const { names, elementNames } of fields) {
      for (const name of names) all.add(name);
      if (elementNames === undefined) continue;
      for (const name of elementNames) all.add(name);
      elementsMax = indexedElementsMax + 1;
    }
  }
  return { names: all, elementsMax };
}

function partsOf(
  root: Parsed,
  fields: readonly Field[],
  valueBytes: number,
  readsBuffers: boolean,
): FieldsOutcome {
  const found = fields.map((field) => ({
    text: field.text,
    values: valuesOf(root, field, readsBuffers),
  }));
  // No limit applies to an entry that is not in the index.
  if (found.some(({ values }) => values?.length === 0)) return absent;
  let parts = [''];
  for (const { text, values } of found) {
    if (values === undefined)
      return refused(`field "${text}" has more than ${indexedElementsMax} elements`);
    let viewBytes = 0;
    const encoded: string[] = [];
    for (const value of values) {
      if (typeof value === 'object') viewBytes += value.length;
      if (viewBytes > overlapMax * valueBytes)
        return refused(`field "${text}" has too many typed arrays that share their bytes`);
      const part = encodeField(value);
      if (part === undefined || part.length > indexKeyBytesMax) {
        return refused(
          `field "${text}" is too large for a key (max ${indexKeyBytesMax} bytes, or 255 for a bigint)`,
        );
      }
      encoded.push(part);
    }
    const starts = parts;
    parts = [];
    for (const part of encoded.length > 1 ? new Set(encoded) : encoded)
      for (const start of starts) parts.push(start + part);
  }
  return { kind: 'parts', parts };
}

/** Returns undefined if there are too many elements. */
function valuesOf(
  root: Parsed,
  { names, elementNames }: Field,
  readsBuffers: boolean,
): readonly KeyPart[] | undefined {
  const target = follow(root, names, readsBuffers);
  if (elementNames === undefined) return isKeyPart(target) ? [target] : [];
  if (!(target instanceof Container) || target.elements === undefined) return [];
  if (target.elements.length > indexedElementsMax) return undefined;
  const values = target.elements
    .map((element) => follow(element, elementNames, readsBuffers))
    .filter(isKeyPart);
  // A reference repeats a long value in two bytes. Numbers stay out of the Set, which would turn -0 into 0.
  const others = new Set(values.filter((value) => typeof value !== 'number'));
  return [...values.filter((value) => typeof value === 'number'), ...others];
}

function follow(start: Parsed, names: readonly string[], readsBuffers: boolean): Parsed {
  let value = start;
  for (const name of names)
    value = value instanceof Container ? value.properties?.get(name) : undefined;
  return readsBuffers && value instanceof Container ? (value.bytes ?? value) : value;
}

function isKeyPart(value: Parsed): value is KeyPart {
  return value !== undefined && !(value instanceof Container);
}

function refused(reason: string): FieldsOutcome {
  return { kind: 'refused', reason };
}
