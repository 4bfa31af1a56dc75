/** Lays out tables. On a terminal they fit its width; in a pipe every cell is whole, and every row one line. */
import { bold, displayWidth, paint, shorten, wrap } from './terminal-text.ts';
import type { Color, Terminal } from './terminal-text.ts';

type Row = readonly string[];

export type TableOptions = Terminal & {
  readonly colorOf?: (cell: string, heading: string) => Color | undefined;
};

const gap = '  ';
/** A versionstamp or an id has at most 20 characters, and is of use only if it is whole. */
const idWidth = 20;
const narrowWidth = 8;
/** A value is JSON, which has no words to wrap at. */
const valueHeading = 'VALUE';

/** Formats a table with a header, without a trailing newline. */
export function formatTable(header: Row, rows: readonly Row[], options: TableOptions): string {
  const widths = fitColumns(header, rows, columnWidths([header, ...rows]), options);
  return [
    bold(formatRow(header, header, widths, options), options),
    ...rows.map((row) => formatRow(row, header, widths, options)),
    ...(rows.length === 0 && options.columns !== undefined ? ['no entries'] : []),
  ].join('\n');
}

export function columnWidths(rows: readonly Row[], atLeast: readonly number[] = []): number[] {
  const widths = [...atLeast];
  for (const row of rows) {
    for (const [column, cell] of row.entries()) {
      widths[column] = Math.max(widths[column] ?? 0, displayWidth(cell));
    }
  }
  return widths;
}

/** Narrows the widest columns until the table fits the terminal, in steps that lose ever more. */
export function fitColumns(
  header: Row,
  rows: readonly Row[],
  natural: readonly number[],
  { columns = Infinity }: Terminal,
): readonly number[] {
  const widths = natural.map((width) => Math.min(width, columns));
  const excess = (): number =>
    widths.reduce((sum, width) => sum + width + gap.length, -gap.length) - columns;
  if (excess() <= 0) return widths;
  const words = columnWidths([header, ...rows].map((row) => row.map(longestWord)));
  const steps: readonly ((column: number) => number | undefined)[] = [
    (column) => (header[column] === valueHeading ? idWidth : undefined),
    (column) => (header[column] === valueHeading ? undefined : words[column]),
    // The first column names the row, and is what the next command takes.
    (column) => (column === 0 ? undefined : idWidth),
    () => 2 * idWidth,
    (column) => (column === 0 ? undefined : narrowWidth),
    () => narrowWidth,
  ];
  for (const leastOf of steps) {
    while (excess() > 0) {
      const spare = widths.map((width, column) => (width > (leastOf(column) ?? width) ? width : 0));
      const widest = Math.max(...spare);
      if (widest === 0) break;
      widths[spare.lastIndexOf(widest)] = widest - 1;
    }
  }
  return widths;
}

function longestWord(cell: string): string {
  return cell.split(' ').reduce((a, b) => (displayWidth(b) > displayWidth(a) ? b : a));
}

/** Addresses often differ only in their ports, so a port stays. */
function shortenCell(text: string, width: number): string {
  const [port = ''] = width < narrowWidth ? [] : (/:\d{1,5}$/.exec(text) ?? []);
  return shorten(text.slice(0, text.length - port.length), width - port.length) + port;
}

/** On a terminal, a row may take several lines. */
export function formatRow(
  row: Row,
  header: Row,
  widths: readonly number[],
  options: TableOptions,
): string {
  const cells = row.map((cell, column) => {
    const heading = header[column] ?? '';
    const width = widths[column] ?? 0;
    const color = row === header ? undefined : options.colorOf?.(cell, heading);
    const limit = options.columns === undefined ? Infinity : width;
    const lines = heading === valueHeading ? [cell] : wrap(cell, limit);
    return lines.map((line) => paint(shortenCell(line, limit), color, options));
  });
  const pad = (text: string, column: number): string =>
    text + ' '.repeat(Math.max(0, (widths[column] ?? 0) - displayWidth(text)));
  return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, line) =>
    cells
      .map((lines, column) => pad(lines[line] ?? '', column))
      .join(gap)
      .trimEnd(),
  ).join('\n');
}
