/** The text of a value in the editor. A value gets one only if saving it unchanged would store the same value. */
import { isDeepStrictEqual } from 'node:util';
import { hexOf } from '../../../../base/byte-arrays.ts';
import type { Value } from '../../../../api/model/index.ts';
import {
  JsonError,
  parseJson,
  valueFromJson,
  valueToJsonWithReferences,
} from '../../../../api/tagged-json/index.ts';
import { invalidRequest } from '../errors.ts';
import type { Source } from './types.ts';
import { describeValue, wholeBounds } from './value-tree.ts';
import type { ValueTree } from './value-tree.ts';

const sourceCharactersMax = 1_000_000;
/** An object or array up to this long stays on one line. */
const lineCharactersMax = 44;

const reasons = {
  unreadable:
    'The console cannot decode the value. It has a newer or host-specific type, exceeds a limit, or is damaged.',
  tooLarge: 'The value is too large or too deeply nested to edit as text.',
  inexact: 'Tagged JSON cannot express the value exactly, so saving it would change its type.',
};

/** `tree` describes `value` within `wholeBounds`. */
export function sourceOf(value: Value, tree: ValueTree): Source {
  if (tree.root.type === 'Unreadable') return { readOnlyReason: reasons.unreadable };
  if (!tree.isWhole) return { readOnlyReason: reasons.tooLarge };
  const json = valueToJsonWithReferences(value);
  const isRaw = isDeepStrictEqual(json, { $v8: hexOf(value.bytes) });
  if (isRaw) return { readOnlyReason: reasons.inexact };
  const text = escapeInvisible(indent(json, ''));
  if (text.length > sourceCharactersMax) return { readOnlyReason: reasons.tooLarge };
  return readsBack(text, value, tree) ? { text } : { readOnlyReason: reasons.inexact };
}

/** Throws an `ApiError` whose message starts with the line and column. */
export function readSource(text: string): Value {
  try {
    return valueFromJson(parseJson(text));
  } catch (error) {
    throw error instanceof JsonError ? invalidRequest(error.message, error.position) : error;
  }
}

/** Compares trees, because V8 has several encodings of one value. */
function readsBack(text: string, { encoding }: Value, tree: ValueTree): boolean {
  try {
    const copy = valueFromJson(parseJson(text));
    return copy.encoding === encoding && isDeepStrictEqual(describeValue(copy, wholeBounds), tree);
  } catch (error) {
    if (error instanceof JsonError) return false;
    throw error;
  }
}

function indent(json: unknown, margin: string): string {
  if (typeof json !== 'object' || json === null) return JSON.stringify(json);
  const inner = `${margin}  `;
  const isArray = Array.isArray(json);
  const items = Object.entries(json).map(
    ([name, item]) => (isArray ? '' : `${JSON.stringify(name)}: `) + indent(item, inner),
  );
  const [open, close] = isArray ? '[]' : '{}';
  const isShort = items.reduce((sum, item) => sum + item.length + 2, 0) <= lineCharactersMax;
  if (isShort) return `${open}${items.join(', ')}${close}`;
  return `${open}\n${inner}${items.join(`,\n${inner}`)}\n${margin}${close}`;
}

/** Otherwise they would hide in the editor, or reorder the text around them. They occur only in strings. */
function escapeInvisible(json: string): string {
  return json.replaceAll(/(?![ \n])[\p{Cc}\p{Cf}\p{Z}]/gu, (character) =>
    // JSON escapes each half of a surrogate pair.
    character.replaceAll(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );
}
