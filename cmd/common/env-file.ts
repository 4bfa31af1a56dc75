/** Edits files of variables, which systemd, Node.js, Deno and Bun must all read alike. */
import { UsageError } from './errors.ts';

/** One line, or one assignment whose quoted value spans several lines. */
const entryForm =
  /(?<prefix>[ \t]*(?:export[ \t]+)?)(?<name>\w+)[ \t]*=[ \t]*(?:(?:"(?:\\.|[^"\\])*"|'[^']*')(?=[ \t]*[#\r\n]))?[^\n]*\n|[^\n]*\n/gs;

/** Returns `text` with these variables, and with all its other lines. An undefined value removes the variable. */
export function withVariables(
  text: string,
  variables: Readonly<Record<string, string | undefined>>,
): string {
  const end = lineEndOf(text);
  const missing = new Map(Object.entries(variables));
  const edited = editEntries(text, (entry, name, prefix) => {
    if (!Object.hasOwn(variables, name)) return entry;
    const value = missing.get(name);
    missing.delete(name);
    // A shell that reads the file needs its `export`.
    return value === undefined ? '' : prefix + lineOf(name, value) + end;
  });
  const added = [...missing].map(([name, value]) =>
    value === undefined ? '' : lineOf(name, value) + end,
  );
  return edited + added.join('');
}

/** Repeats the lines that set these variables as comments, so that their values outlast a change. */
export function withOldValues(text: string, names: readonly string[]): string {
  return editEntries(text, (entry, name) =>
    names.includes(name) ? entry.replaceAll(/[^\n]*\n/g, '# $&') + entry : entry,
  );
}

function editEntries(
  text: string,
  edit: (entry: string, name: string, prefix: string) => string,
): string {
  const whole = text === '' || text.endsWith('\n') ? text : text + lineEndOf(text);
  return [...whole.matchAll(entryForm)]
    .map(({ 0: entry, groups }) => edit(entry, groups?.['name'] ?? '', groups?.['prefix'] ?? ''))
    .join('');
}

function lineEndOf(text: string): string {
  return text.includes('\r\n') ? '\r\n' : '\n';
}

/** Node.js cuts an unquoted value at `#`. The readers agree only on single quotes, within which nothing can be escaped. */
function lineOf(name: string, value: string): string {
  if (/['\p{Cc}]/u.test(value))
    throw new UsageError(`the value of ${name} must have no single quote and no line break`);
  return `${name}='${value}'`;
}
