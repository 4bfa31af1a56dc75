/** JSON in a string as a tree. It is built from the tokens, because `JSON.parse` rounds numbers, and drops and reorders fields. */
import type { ValueChild, ValueNode } from '../../server/data/types.ts';

const depthMax = 100;
/** Commas and colons are skipped. */
const tokenPattern = /"(?:[^"\\]|\\.)*"|[[\]{}]|[\w.+-]+/g;
const keywords: Readonly<Record<string, string>> = {
  true: 'boolean',
  false: 'boolean',
  null: 'null',
};

/** Returns undefined unless `text` is an object or array in JSON, of at most `depthMax` levels. */
export function jsonTree(text: string): ValueNode | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined;
  try {
    JSON.parse(text);
    return takeValue(text.match(tokenPattern)?.toReversed() ?? [], 0);
  } catch {
    return undefined;
  }
}

/** `tokens` are those of valid JSON, with the next one last. */
function takeValue(tokens: string[], depth: number): ValueNode {
  const token = tokens.pop() ?? '';
  if (token.startsWith('"')) return { type: 'string', text: String(JSON.parse(token)) };
  if (token !== '[' && token !== '{') return { type: keywords[token] ?? 'number', text: token };
  if (depth === depthMax) throw new RangeError('the JSON is nested too deeply');
  const isArray = token === '[';
  const children: ValueChild[] = [];
  while (tokens.at(-1) !== (isArray ? ']' : '}')) {
    const name = isArray ? String(children.length) : takeValue(tokens, depth).text;
    children.push({ name, value: takeValue(tokens, depth + 1) });
  }
  tokens.pop();
  return isArray
    ? { type: 'Array', text: `Array(${children.length})`, children }
    : { type: 'Object', text: 'Object', children };
}
