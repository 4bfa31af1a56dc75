/** Edits files of variables, which systemd, Node.js, Deno and Bun must all read alike. */
import { UsageError } from './errors.ts';

/** Returns `text` with these variables, and with all its other lines. An undefined value removes the variable. */
export function withVariables(
  text: string,
  variables: Readonly<Record<string, string | undefined>>,
): string {
  let lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  for (const [name, value] of Object.entries(variables)) {
    const sets = (line: string): boolean => /^\s*(?:export\s+)?(\w+)\s*=/.exec(line)?.[1] === name;
    const first = lines.findIndex(sets);
    lines = lines.filter((line) => !sets(line));
    if (value !== undefined) lines.splice(first < 0 ? lines.length : first, 0, lineOf(name, value));
  }
  return lines.map((line) => `${line}\n`).join('');
}

/** Node.js cuts an unquoted value at `#`. The readers agree only on single quotes, within which nothing can be escaped. */
function lineOf(name: string, value: string): string {
  if (/['\p{Cc}]/u.test(value))
    throw new UsageError(`the value of ${name} must have no single quote and no line break`);
  return `${name}='${value}'`;
}
