/** Reads a token file, which holds one token on each line. A caller sends the first token. */

/** Skips blank lines, and comments that begin with `#`. A file's only line is no comment, because a token may begin with `#`. */
export function tokenLinesOf(text: string): readonly string[] {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return lines.length === 1 ? lines : lines.filter((line) => !line.startsWith('#'));
}
