/**
 * The text that a dead letter keeps of a thrown value: the error, then its causes, without stacks. The value may be
 * anything, so every access to it may throw.
 */
import { errorBytesMax } from '../../../api/queue-limits.ts';
import { isError, toObject } from '../../../base/realms.ts';

const visitedMax = 1000;
/** Of a longer chain, the text keeps both ends. */
const partsMax = 8;
/** Errors of one `AggregateError`. */
const membersMax = 3;
const codeBytesMax = 48;

/** One error. Only its `text` is shortened. */
type Part = { readonly lead: string; text: string; readonly code: string };

/** Never throws. The result has at most `errorBytesMax` bytes, so that the node need not cut off the last cause. */
export function errorText(thrown: unknown): string {
  const parts = partsOf(thrown);
  const omitted = parts.length - partsMax;
  if (omitted > 0) parts.splice(partsMax / 2, omitted, omission(omitted));
  let leftBytes = errorBytesMax;
  for (const { lead, code } of parts) leftBytes -= bytesOf(lead + suffixOf(code));
  // Each error gets an equal share, and what a short error leaves goes to the longer errors.
  const bySize = parts.toSorted((a, b) => bytesOf(a.text) - bytesOf(b.text));
  for (const [position, part] of bySize.entries()) {
    part.text = shorten(part.text, Math.floor(leftBytes / (parts.length - position)));
    leftBytes -= bytesOf(part.text);
  }
  return parts
    .map(({ lead, text, code }) => lead + text + (text.includes(code) ? '' : suffixOf(code)))
    .join('');
}

function partsOf(thrown: unknown): Part[] {
  const parts: Part[] = [];
  const seen = new Set<unknown>();
  const visit = (value: unknown, lead: string): void => {
    if (seen.has(value) || seen.size >= visitedMax) return;
    seen.add(value);
    const text = textOf(value).slice(0, errorBytesMax);
    parts.push({ lead, text, code: codeOf(value) });
    attempt(() => {
      const members = membersOf(value);
      for (const [position, member] of members.slice(0, membersMax).entries())
        visit(member, position === 0 ? '; caused by ' : '; and ');
      if (members.length > membersMax) parts.push(omission(members.length - membersMax));
    });
    const cause = fieldOf(value, 'cause');
    if (cause !== undefined && cause !== null) visit(cause, '; caused by ');
  };
  visit(thrown, '');
  return parts;
}

/** The errors in an `AggregateError`, or in the `SuppressedError` of a failed `using`. */
function membersOf(value: unknown): readonly unknown[] {
  if (!isError(value)) return [];
  if ('suppressed' in value) return [fieldOf(value, 'suppressed'), fieldOf(value, 'error')];
  const errors = fieldOf(value, 'errors');
  return Array.isArray(errors) ? errors : [];
}

function textOf(value: unknown): string {
  const text = attempt(() => String(value));
  if (text !== undefined && text !== '[object Object]') return text;
  const json = attempt(() => (isError(value) ? undefined : JSON.stringify(value)));
  const fields = [fieldOf(value, 'name'), fieldOf(value, 'message')];
  const named = fields.filter((field) => typeof field === 'string').join(': ');
  return json ?? (named === '' ? 'an unprintable value' : named);
}

function codeOf(value: unknown): string {
  const code = fieldOf(value, 'code');
  const isCode = typeof code === 'string' || (typeof code === 'number' && code !== 0);
  return isCode ? shorten(String(code), codeBytesMax) : '';
}

function suffixOf(code: string): string {
  return code === '' ? '' : ` [${code}]`;
}

function omission(count: number): Part {
  return { lead: `; (${count} more)`, text: '', code: '' };
}

function fieldOf(value: unknown, name: string): unknown {
  return attempt((): unknown => Reflect.get(toObject(value), name));
}

function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

function bytesOf(text: string): number {
  return new TextEncoder().encode(text).length;
}

/** Cuts between characters. */
function shorten(text: string, bytesMax: number): string {
  const bytes = new TextEncoder().encode(text);
  if (bytes.length <= bytesMax) return text;
  const { read } = new TextEncoder().encodeInto(text, bytes.subarray(0, bytesMax));
  return text.slice(0, read);
}
