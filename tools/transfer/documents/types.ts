/** The types that a user can give to a column or field. */
import { deserialize } from '../../../api/values/index.ts';
import { messageFromJson, parseNumber } from '../../../api/tagged-json/index.ts';
import type { JsonNode } from '../../../api/tagged-json/index.ts';
import { invalidSource } from '../errors.ts';
import { shorten } from '../item.ts';
import { parseTree } from '../json/record.ts';
import { parseTime, type TimeZone } from '../time.ts';

/** The types that the header of an export can name. */
export const fieldTypes = ['text', 'number', 'bigint', 'boolean', 'date', 'json'] as const;
const givenTypes = [...fieldTypes, 'unix-seconds', 'unix-ms'] as const;
export type FieldType = (typeof givenTypes)[number];
export type Types = ReadonlyMap<string, FieldType>;

/** Parses `age=number,born=date`. A name may contain commas. */
export function parseTypes(text: string): Types {
  const types = new Map<string, FieldType>();
  const rest = text.replaceAll(/(.+?)=\s*([\w-]+)\s*(?:,|$)/gy, (_, name: string, word: string) => {
    const type = givenTypes.find((each) => each === word.toLowerCase());
    if (type === undefined)
      throw invalidSource(`the type "${word}" in --type is not one of ${givenTypes.join(', ')}`);
    if ((types.get(name.trim()) ?? type) !== type)
      throw invalidSource(`"${name.trim()}" has two types in --type`);
    types.set(name.trim(), type);
    return '';
  });
  if (rest.trim() === '') return types;
  throw invalidSource(`"${shorten(rest)}" in --type is not a name and a type, such as age=number`);
}

/** Throws `RangeError` with a phrase that follows the text, or `JsonError`. */
export function convert(text: string, type: FieldType, timeZone?: TimeZone): unknown {
  const word = text.trim();
  switch (type) {
    case 'text':
      return text;
    case 'number':
      return parseNumber(word);
    case 'bigint':
      if (/^[+-]?\d+$/.test(word)) return BigInt(word);
      throw new RangeError('is not a whole number');
    case 'boolean':
      if (/^(?:true|t|yes|1|false|f|no|0)$/i.test(word)) return /^[ty1]/i.test(word);
      throw new RangeError('is not true, false, t, f, yes, no, 1 or 0');
    case 'date':
      return new Date(parseTime(word, { timeZone }));
    case 'unix-seconds':
    case 'unix-ms':
      return new Date(parseTime(word, { timeZone, unitMs: type === 'unix-ms' ? 1 : 1000 }));
    case 'json':
      return readTagged(parseTree(text));
  }
}

export function readTagged(node: JsonNode): unknown {
  const decoded = deserialize(messageFromJson(node));
  if (decoded === undefined) throw node.invalid('is not a value that can be read');
  return decoded.value;
}
