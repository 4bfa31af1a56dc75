/** Reads the sections and the shell blocks of the manual. */
import { readFileSync } from 'node:fs';

/** Returns the text below each heading of a page in docs/operations, by a link such as `runbook.md#no-leader`. */
export function readSections(page: string): Map<string, string> {
  const text = readFileSync(new URL(`../../docs/operations/${page}`, import.meta.url), 'utf8');
  return new Map(
    text.split(/^##+ /m).map((section) => {
      const [heading = '', ...lines] = section.split('\n');
      const anchor = heading
        .replaceAll(/[^\w -]/g, '')
        .trim()
        .replaceAll(' ', '-');
      return [`${page}#${anchor.toLowerCase()}`, lines.join('\n')];
    }),
  );
}

/** Returns the blocks with this fence, without list indentation. */
export function findBlocks(text: string, fence: string): string[] {
  const blocks = text.matchAll(new RegExp(`^( *)\`\`\`${fence}\n(.*?)^ *\`\`\`$`, 'gms'));
  return Array.from(blocks, ([, indent, block = '']) =>
    block.replaceAll(new RegExp(`^${indent}`, 'gm'), ''),
  );
}

/** Joins continued lines. */
export function toLines(block: string): string[] {
  return block
    .replaceAll(/\\\n\s*/g, ' ')
    .trim()
    .split('\n');
}

/** Returns a script that exits with 99 at the first line that does not exit with 0, or with N if it has `# exits N`. */
export function toScript(lines: readonly string[]): string {
  return lines
    .map((line, number) => {
      const expected = /# exits (\d+)/.exec(line)?.[1] ?? '0';
      return `${line}\ncode=$?\n[ $code = ${expected} ] || { echo "line ${number + 1} exited with $code" >&2; exit 99; }\n`;
    })
    .join('');
}
