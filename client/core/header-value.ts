/** Validates an HTTP header value. Trims it, because a token read from a file ends in a newline. Blank means absent. */
export function headerValue(name: string, value: unknown): string | undefined {
  const text = typeof value === 'string' ? value.trim() : value;
  if (text === undefined || text === '') return undefined;
  if (typeof text === 'string' && /^[\x21-\x7e]+$/.test(text)) return text;
  throw new TypeError(`${name} must be ASCII characters without spaces`);
}
