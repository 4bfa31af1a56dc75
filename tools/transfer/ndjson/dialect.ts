/**
 * kv-toolbox up to 0.19 wrote the members of a collection as plain JSON, under the type names that now have
 * `{ type, value }` members. Plain data can look like those, so the lines of a file must agree on one form.
 */
import { serialize } from '../../../api/values/index.ts';
import type { Value } from '../../../api/model/index.ts';
import type { Notes } from '../item.ts';
import { isFields, valueFromTyped } from './typed-reader.ts';

const typeName =
  /^(?:string|number|bigint|boolean|null|undefined|object|json_[a-z]+|Map|Set|Date|RegExp|KvU64|DataView|ArrayBuffer|\w*Array|\w*Error)$/;
const plainForm = 'plain JSON, as kv-toolbox up to 0.19 wrote';

type Collection = { readonly members: readonly unknown[]; readonly asPlain: () => unknown };

/** Reads the values of one file, in order. */
export class Dialect {
  /** An entry so far had the format of an export, which is the only one that has messages. */
  isTyped = false;
  readonly #notes: Notes;
  #first: { readonly line: number; readonly isPlain: boolean } | undefined;

  constructor(notes: Notes) {
    this.#notes = notes;
  }

  /** Throws `RangeError`. */
  read(json: unknown, line: number): Value {
    const collection = collectionOf(json);
    if (collection === undefined || collection.members.length === 0) return valueFromTyped(json);
    const { members, asPlain } = collection;
    const isPlain = !members.every(looksTyped);
    if (isPlain && this.#first?.isPlain !== true && members.some(looksTyped)) {
      throw new RangeError(
        `some members of the value have the form {"type":…,"value":…}, and others are ${plainForm}; give each a known type`,
      );
    }
    this.#first ??= { line, isPlain };
    if (this.#first.isPlain !== isPlain) {
      const [plain, typed] = isPlain ? [line, this.#first.line] : [this.#first.line, line];
      throw new RangeError(
        `the members on line ${plain} are ${plainForm}, but those on line ${typed} have types; import each export by itself, or export again with a newer version`,
      );
    }
    if (!isPlain) return valueFromTyped(json);
    this.#notes.add(
      `collections hold ${plainForm}: a Date in one became a string, and a Map, Set or Uint8Array an object`,
    );
    return { encoding: 'v8', bytes: serialize(asPlain()) };
  }
}

function collectionOf(json: unknown): Collection | undefined {
  if (!isFields(json)) return undefined;
  const { type, value } = json;
  if (type === 'object' && isFields(value))
    return { members: Object.values(value), asPlain: () => value };
  if (!Array.isArray(value)) return undefined;
  const members: readonly unknown[] = value;
  if (type === 'Array') return { members, asPlain: () => members };
  if (type === 'Set') return { members, asPlain: () => new Set(members) };
  if (type !== 'Map' || !members.every(isPair)) return undefined;
  return { members: members.flat(), asPlain: () => new Map(members) };
}

function isPair(json: unknown): json is readonly [unknown, unknown] {
  return Array.isArray(json) && json.length === 2;
}

function looksTyped(json: unknown): boolean {
  if (!isFields(json)) return false;
  const { type } = json;
  if (typeof type !== 'string' || !typeName.test(type)) return false;
  return 'value' in json || type === 'undefined' || type === 'null';
}
