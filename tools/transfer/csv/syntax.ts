/** Finds the separator of a table: the one with which the earliest row is a header. */
import type { Layout } from '../documents/layout.ts';
import { countLineEnds } from '../documents/text.ts';
import { invalidSource } from '../errors.ts';
import { shorten } from '../item.ts';
import { separatorOf, separators } from './columns.ts';
import { givenColumns, isFirstHeader, namesOf, titleRowsMax } from './header.ts';
import { isBlank, previewRows, rowCharactersMax, type Syntax } from './rows.ts';

/** Cells with line ends may come before the header, so a count of lines alone would be too little. */
const previewCharactersMin = 60_000;

type Reading = { readonly syntax: Syntax; readonly rows: readonly (readonly string[])[] };

/** Returns the chunks that hold the titles and the header. */
export async function readPreview(chunks: AsyncIterator<string>): Promise<readonly string[]> {
  const preview: string[] = [];
  let [characters, lines] = [0, 0];
  while (characters < (lines > titleRowsMax + 1 ? previewCharactersMin : rowCharactersMax)) {
    const next = await chunks.next();
    if (next.done === true) break;
    preview.push(next.value);
    characters += next.value.length;
    lines += countLineEnds(next.value);
  }
  return preview;
}

/** Without a header, returns the syntax that splits the rows best. Throws `TransferError` if two separators fit. */
export function findSyntax(
  preview: string,
  layout: Layout,
): { readonly syntax: Syntax; readonly hasHeader: boolean } {
  const plain = { quoting: parseQuoting(layout.quoting), padding: 'none' } as const;
  const given = parseSeparator(layout.separator);
  const tried = given === undefined ? separators.filter((each) => preview.includes(each)) : [given];
  const readings = tried.map((separator) => read(preview, { separator, ...plain }));
  const single = readings[0] ?? read(preview, { separator: ',', ...plain });
  const headers = (readings.length > 0 ? readings : [single]).flatMap(({ syntax, rows }) => {
    const position = rows.findIndex((cells) => isFirstHeader(namesOf(cells), layout));
    // A title that is only the key's name would fit every separator.
    const split = rows.findIndex(
      (cells) => cells.length > 1 && isFirstHeader(namesOf(cells), layout),
    );
    if (position < 0) return [];
    const at = split < 0 ? position : split;
    const padded = withPadding(syntax, rows[at] ?? [], rows[at + 1] ?? [], layout);
    return { syntax: padded, position: split < 0 ? Infinity : split };
  });
  // The earliest row shows the separator, because a cell further down may hold a list such as en|id|fr.
  const earliest = Math.min(...headers.map(({ position }) => position));
  const best = headers.filter(({ position }) => position === earliest);
  const syntax = earliest === Infinity ? best[0]?.syntax : theOnly(best);
  if (syntax !== undefined) return { syntax, hasHeader: true };
  const count = givenColumns(layout)?.length;
  const fitting = readings.filter(
    ({ rows }) =>
      count !== 1 && rows.find((cells) => !cells.every(isBlank))?.length === (count ?? 0),
  );
  const widest = readings.toSorted((a, b) => widthOf(b) - widthOf(a))[0] ?? single;
  return { syntax: theOnly(fitting) ?? widest.syntax, hasHeader: false };
}

/** The line that psql draws below the header. */
export function isRule(cells: readonly string[]): boolean {
  return cells.length === 1 && /^-{3}[-+]*$/.test(cells.join(''));
}

function parseSeparator(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  if (/^[^"\r\n]$/u.test(separatorOf(text))) return separatorOf(text);
  throw invalidSource(`"${shorten(text)}" in --separator is not one character, or the word tab`);
}

function parseQuoting(text: string = 'double'): Syntax['quoting'] {
  const word = text.toLowerCase();
  if (word === 'double' || word === 'none' || word === 'backslash') return word;
  throw invalidSource(`"${shorten(text)}" in --quoting is not double, none or backslash`);
}

function read(preview: string, syntax: Syntax): Reading {
  return { syntax, rows: previewRows(preview, syntax, titleRowsMax + 2) };
}

function withPadding(
  syntax: Syntax,
  header: readonly string[],
  below: readonly string[],
  { separator }: Layout,
): Syntax {
  if (isPadded(header) && isRule(below))
    return {
      separator: separator === undefined ? '|' : syntax.separator,
      quoting: 'none',
      padding: 'both',
    };
  return isPadded(header.slice(1).filter((cell) => cell !== ''))
    ? { ...syntax, padding: 'start' }
    : syntax;
}

function isPadded(cells: readonly string[]): boolean {
  return cells.length > 0 && cells.every((cell) => cell.startsWith(' '));
}

function theOnly(choices: readonly { readonly syntax: Syntax }[]): Syntax | undefined {
  if (choices.length <= 1) return choices[0]?.syntax;
  const all = choices.map(({ syntax }) => JSON.stringify(syntax.separator)).join(' or ');
  throw invalidSource(`its separator may be ${all}; name one in --separator`);
}

function widthOf({ rows }: Reading): number {
  return Math.max(0, ...rows.map((cells) => cells.length));
}
