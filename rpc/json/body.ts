/**
 * Reads a request's body as text, and splits JSON into the texts of its members. Values keep their digits that way, and
 * no tree of the whole body is built, which for 2 MiB would block the node for as long as an election timeout.
 */
import { InvalidRequestError } from '../../api/index.ts';

const utf8 = new TextDecoder('utf-8', { fatal: true });

/** Ignores Content-Type, because `curl -d` claims to send a form. PowerShell saves files as UTF-16. */
export function textOf(body: Uint8Array): string {
  if (body.length === 0) return '';
  const utf16 = body[0] === 0xff ? 'utf-16le' : body[0] === 0xfe ? 'utf-16be' : undefined;
  try {
    const text = (utf16 ? new TextDecoder(utf16, { fatal: true }) : utf8).decode(body);
    if (!text.includes('\0')) return text;
  } catch {
    // Reported below.
  }
  throw new InvalidRequestError(
    'The body is not text in UTF-8. Send uncompressed JSON, with bytes as {"$bytes":"HEX"}.',
  );
}

/**
 * Yields what stands between the commas of the array or object `text`, which is trimmed. The caller validates each member,
 * and `name` is for the error.
 */
export function* membersOf(text: string, name: string): Generator<string, void, undefined> {
  let depth = 0;
  let start = 1;
  let isInString = false;
  for (let at = 1; at < text.length - 1; at += 1) {
    const character = text[at];
    if (character === '"') isInString = !isInString;
    else if (isInString) at += Number(character === '\\');
    else if (character === '[' || character === '{') depth += 1;
    else if (character === ']' || character === '}') depth -= 1;
    else if (character === ',' && depth === 0) {
      yield text.slice(start, at).trim();
      start = at + 1;
    }
  }
  if (isInString || depth !== 0 || !text.endsWith(text.startsWith('[') ? ']' : '}')) {
    throw new InvalidRequestError(`${name} is not JSON: its brackets or quotes do not match.`);
  }
  const last = text.slice(start, -1).trim();
  if (last !== '' || start > 1) yield last;
}
