/** The index keys of an entry (Y-3). The runtime's V8 reads the value, so that no code is shared with the nodes. */
import { deserialize } from 'node:v8';
import {
  decodeKey,
  encodeKey,
  type IndexSelection,
  type KeyPart,
} from '../../../api/model/index.ts';
import { textOf, type ModelValue } from '../oracle/model/model-key.ts';

/** `root`, which is the key `[name]`, and `prefix` are model keys. No field has an escape. */
export type ModelDefinition = IndexSelection & {
  readonly root: string;
  readonly prefix: string;
  readonly fields: readonly string[];
  readonly unique: boolean;
};

/** Returns undefined if the index covers the key, but the value cannot be read. */
export function indexKeysOf(
  { root, prefix, fields, unique, depth, leadingParts = 0, where = [] }: ModelDefinition,
  key: string,
  stored: ModelValue | undefined,
): readonly string[] | undefined {
  if (stored === undefined || key === prefix || !key.startsWith(prefix)) return [];
  const rest = key.slice(prefix.length);
  const own = partsOf(rest);
  if (own.length !== (depth ?? own.length) || (leadingParts > 0 && own.length <= leadingParts))
    return [];
  const lead = textOf(encodeKey(own.slice(0, leadingParts)));
  const value = readValue(stored);
  if (value === undefined) return undefined;
  for (const { field, equals } of where) {
    const [found = null] = follow(value, field);
    if ((found === null ? '' : encodePart(found)[0]) !== textOf(equals)) return [];
  }
  let keys = [root + lead];
  for (const field of fields) {
    const parts = follow(value, field).flatMap(encodePart);
    keys = keys.flatMap((start) => parts.map((part) => start + part));
  }
  return [...new Set(keys)].map((start) => (unique ? start : start + rest.slice(lead.length)));
}

function partsOf(key: string): readonly KeyPart[] {
  const decoded = decodeKey(Buffer.from(key, 'latin1'));
  return decoded.kind === 'key' ? decoded.parts : [];
}

/** The workload stores only counters and V8 values under an indexed prefix. */
function readValue(stored: ModelValue): unknown {
  if (typeof stored === 'number') return BigInt(stored);
  try {
    return deserialize(Buffer.from(stored, 'latin1'));
  } catch {
    return undefined;
  }
}

function follow(whole: unknown, field: string): readonly unknown[] {
  let values = [whole];
  for (const [step] of field.matchAll(/\w+|\[\]/g)) {
    values = values.flatMap((value): unknown[] => {
      if (step === '[]')
        return Array.isArray(value) || value instanceof Set ? Array.from<unknown>(value) : [];
      return typeof value === 'object' && value !== null ? [Reflect.get(value, step)] : [];
    });
  }
  return values;
}

function encodePart(value: unknown): readonly string[] {
  const part = value instanceof Date ? value.getTime() : value;
  const isPart =
    typeof part === 'string' ||
    typeof part === 'number' ||
    typeof part === 'bigint' ||
    typeof part === 'boolean';
  return isPart ? [textOf(encodeKey([part]))] : [];
}
