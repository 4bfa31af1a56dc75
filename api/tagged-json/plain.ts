/** Recognizes the usual value, which needs no tag, so that the runtime's own JSON can convert it. */

/** Levels of arrays and objects. A deeper value is written as `$v8`. */
export const depthMax = 100;

/**
 * Returns the number of fields at all levels, or NaN unless the value is plain. `seen` finds objects that occur twice;
 * a result of `JSON.parse` has none, and no holes either.
 */
export function countPlainFields(value: unknown, seen?: Set<object>, depth: number = 0): number {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return 0;
  if (typeof value === 'number') {
    return Math.abs(value) <= Number.MAX_SAFE_INTEGER && !Object.is(value, -0) ? 0 : Number.NaN;
  }
  if (typeof value !== 'object' || depth >= depthMax || seen?.has(value) === true)
    return Number.NaN;
  seen?.add(value);
  let count = 0;
  if (Array.isArray(value)) {
    if (seen !== undefined && Object.values(value).length !== value.length) return Number.NaN;
    for (const item of value) count += countPlainFields(item, seen, depth + 1);
    return count;
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return Number.NaN;
  for (const name of Object.keys(value)) {
    if (name.startsWith('$')) return Number.NaN;
    count += 1 + countPlainFields(Reflect.get(value, name), seen, depth + 1);
  }
  return count;
}

export type Outline = { readonly depth: number; readonly tokens: number; readonly fields: number };

/** Measures any text as JSON, at a small part of the cost of parsing it. */
export function outlineOf(text: string): Outline {
  const outline = { depth: 0, tokens: 0, fields: 0 };
  let level = 0;
  let isInWord = false;
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at];
    const wasInWord: boolean = isInWord;
    isInWord = false;
    if (character === '"') at = endOfString(text, at);
    else if (character === ':') outline.fields += 1;
    else if (character === '[' || character === '{')
      outline.depth = Math.max(outline.depth, ++level);
    else if (character === ']' || character === '}') level -= 1;
    else if (text.charCodeAt(at) <= 0x20) continue;
    else isInWord = character !== ',';
    if (!isInWord || !wasInWord) outline.tokens += 1;
  }
  return outline;
}

function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); end > 0; end = text.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (text[end - backslashes - 1] === '\\') backslashes += 1;
    if (backslashes % 2 === 0) return end;
  }
  return text.length;
}

/** Returns undefined unless `text` is plain JSON with this many `fields`, of which `JSON.parse` loses nothing. */
export function parsePlain(text: string, fields: number): unknown {
  // Such a number may be rounded to zero.
  if (/\de-0*[1-9]\d\d+(?![\w"-])|\.0{200}/i.test(text)) return undefined;
  try {
    const value: unknown = JSON.parse(text);
    return countPlainFields(value) === fields ? value : undefined;
  } catch {
    return undefined;
  }
}
