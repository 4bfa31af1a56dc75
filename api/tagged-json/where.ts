/** The `where` of an index as text: a JSON object, or conditions such as `status=open, deletedAt=null`. */
import { decodeWhere, encodeWhere, type IndexCondition } from '../model/index.ts';
import { deserializeOrThrow, serialize } from '../values/index.ts';
import { parseJson } from './json-node.ts';
import { messageFromJson } from './value-reader.ts';
import { valueToJson } from './value-writer.ts';

/** Bounds the backtracking of `condition`. JSON may be longer. */
const charactersMax = 4096;

/** A field, a value that is quoted, tagged or bare, and what ends the condition. */
const condition =
  /([^=<>!~,"']+)={1,3}\s*("(?:[^"\\]|\\.)*"|'[^']*'|\{[^}]*\}|[^\s=,"'{[<>!~](?:[^=,]*?[^\s=,])??)(?:\s*(?:,|&&|$)|\s+and\s)/giy;
const json = /^(?:["{].*|null|true|false|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)$/s;
/** Other languages, and the paths of keys, write values other than strings like this. */
const ambiguous =
  /^(?:null|:?true|:?false|undefined|nan|-?infinity|(?:#-?|\+|-?\.)\d[\d.]*|0x[\da-f]+)$/i;

/** Returns undefined if there are no conditions. */
export function whereToJson(where: readonly IndexCondition[] = []): unknown {
  if (where.length === 0) return undefined;
  return valueToJson({ encoding: 'v8', bytes: serialize(decodeWhere(where)) });
}

/** Every error that this throws describes a mistake in `typed`. */
export function parseWhere(typed: string): IndexCondition[] {
  const text = typed.trim();
  if (text.startsWith('{')) return encodeWhere(readJson(text));
  const matches = text.length > charactersMax ? [] : [...text.matchAll(condition)];
  if (text === '' || matches.map(([whole]) => whole).join('') !== text) {
    throw new RangeError(
      'write field=value, such as status=open or deletedAt=null, or a JSON object. Only equality is supported; put unusual text in double quotes',
    );
  }
  return matches.flatMap(([, field = '', value = '']) =>
    encodeWhere({ [field.trim()]: readValue(value) }),
  );
}

function readValue(text: string): unknown {
  if (json.test(text)) return readJson(text);
  if (text.startsWith("'")) return text.slice(1, -1);
  if (/^-?\d+n$/.test(text)) return BigInt(text.slice(0, -1));
  if (!ambiguous.test(text)) return text;
  throw new RangeError(
    `${text} is ambiguous: write "${text}" in double quotes for text, or JSON such as null, true, 42 or {"$bytes":"ff"}`,
  );
}

function readJson(text: string): unknown {
  return deserializeOrThrow(messageFromJson(parseJson(text)));
}
