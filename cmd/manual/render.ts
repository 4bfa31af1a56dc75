/** Turns the Markdown of the manual into text for a terminal. It knows only what the manual uses. */
import { bold, wrap } from '../common/terminal-text.ts';
import type { Terminal } from '../common/terminal-text.ts';

export type RenderOptions = Terminal & {
  /** Returns the command or URL with which a reader follows a link. */
  readonly follow: (target: string) => string;
};

/** Longer lines are hard to read. */
const widthMax = 100;
/** Stands for a space in a command, which must stay on one line so that it can be copied. */
const glue = '\u00A0';

export const codeBlock = /^( *)```.*\n([^]*?)^ *```$/gm;

export function render(markdown: string, options: RenderOptions): string {
  const blocks: string[] = [];
  let end = 0;
  for (const { 0: all, 1: indent = '', 2: code = '', index } of markdown.matchAll(codeBlock)) {
    blocks.push(...renderProse(markdown.slice(end, index), options));
    blocks.push(code.trimEnd().replaceAll(/^(?=.)/gm, indent === '' ? '    ' : '  '));
    end = index + all.length;
  }
  return `${[...blocks, ...renderProse(markdown.slice(end), options)].join('\n\n')}\n`;
}

export function cellsOf(row: string): readonly string[] {
  return row
    .trim()
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim().replaceAll(String.raw`\|`, '|'));
}

function renderProse(markdown: string, options: RenderOptions): readonly string[] {
  const width = Math.min(options.columns ?? widthMax, widthMax);
  const fill = (text: string, first: string, rest = ' '.repeat(first.length)): string => {
    const room = width - rest.length;
    return wrap(renderInline(text, options), room)
      .flatMap((line) => wrap(line.replaceAll(glue, ' '), room))
      .map((line, at) => (at === 0 ? first : rest) + line)
      .join('\n');
  };
  return markdown
    .replaceAll(/<!--[^]*?-->|<a (?:id|name)="[^"]*"><\/a>/g, '')
    .split(/\n\s*\n/)
    .map((block) => block.replace(/^\n+/, '').trimEnd())
    .filter((block) => block !== '')
    .map((block) => {
      if (/^#+ /.test(block)) return bold(fill(block, ''), options);
      if (!block.trimStart().startsWith('|')) {
        return block
          .split(/\n(?= *(?:-|\d+\.) )/)
          .map((item) => {
            const [marker = ''] = /^ *(?:(?:-|\d+\.) )?/.exec(item) ?? [];
            return fill(item.slice(marker.length), marker);
          })
          .join('\n');
      }
      // The cells are sentences, so a row becomes an item with a line for each cell.
      const [header = [], , ...rows] = block.split('\n').map(cellsOf);
      const renderCell = (cell: string, at: number): readonly string[] => {
        const label = header[at] ? `${header[at]}: ` : '';
        return cell === '' ? [] : [fill(label + cell, at === 0 ? '- ' : '  ', '    ')];
      };
      return rows.flatMap((row) => row.flatMap(renderCell)).join('\n');
    });
}

function renderInline(markdown: string, options: RenderOptions): string {
  return markdown
    .replaceAll(/\s*\n\s*/g, ' ')
    .replaceAll(
      /(`[^`]*`)|!?\[((?:`[^`]*`|[^\]`])*)\]\(([^)]*)\)|\\(\W)|\*\*/g,
      (_, code?: string, label?: string, target?: string, escaped?: string) => {
        if (target === undefined) return code?.replaceAll(' ', glue) ?? escaped ?? '';
        const reference = options.follow(target).replaceAll(' ', glue);
        return `${renderInline(label ?? '', options)} (${reference})`;
      },
    );
}
