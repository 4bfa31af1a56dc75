/** Parses CSV into rows that know their line. */
import { CsvError, parse, type Options } from 'csv-parse';
import { parse as parseWhole } from 'csv-parse/sync';
import { invariant } from '../../../base/invariant.ts';
import { countLineEnds } from '../documents/text.ts';
import { invalidSource } from '../errors.ts';
import type { Pages } from '../item.ts';
import { isFields, listOf } from '../ndjson/typed-reader.ts';

/** Far more than the longest row of a value that can be stored. */
export const rowCharactersMax = 4 * 1024 * 1024;

const unquotedAdvice =
  "if quotes are ordinary text in this file, choose none in --quoting, or backslash for PostgreSQL's text format";
const misplacedQuote = `a quote is out of place; put the whole cell in quotes, and write each quote inside it twice; ${unquotedAdvice}`;

export type Row = {
  readonly line: number;
  /** With their backslash escapes, which `unescapeCell` reads. */
  readonly cells: readonly string[];
  /** The positions of the cells that were in quotes. */
  readonly quoted: ReadonlySet<number>;
};
export type Syntax = {
  readonly separator: string;
  readonly quoting: 'double' | 'none' | 'backslash';
  /** The side of each cell that has spaces which are not part of the cell. */
  readonly padding: 'none' | 'start' | 'both';
};

const noPositions: ReadonlySet<number> = new Set();
const escapes: Readonly<Record<string, string>> = {
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

export async function* readRows(chunks: AsyncIterable<string>, syntax: Syntax): Pages<Row> {
  const rows: Row[] = [];
  let [line, pendingCharacters] = [1, 0];
  const parser = parse({
    ...optionsOf(syntax),
    raw: true,
    on_record: (record: unknown, { raw = '' }) => {
      const cells = cellsOf(record, syntax);
      const quoted = findQuoted(cells, raw, syntax);
      if (quoted === undefined) throw invalidSource(`line ${line}: ${misplacedQuote}`);
      rows.push({ line, cells, quoted });
      // The parser's own count takes a CRLF in a cell for two lines.
      line += 1 + countLineEnds(cells.join(' '));
      pendingCharacters = 0;
      return null;
    },
  });
  // The callbacks get the error too.
  parser.on('error', () => undefined);
  const feed = async function* (chunk?: string): Pages<Row> {
    pendingCharacters += chunk?.length ?? 0;
    const error = await new Promise<unknown>((resolve) => {
      if (chunk === undefined) parser.end(resolve);
      else parser.write(chunk, resolve);
    });
    yield rows.splice(0);
    if (error instanceof CsvError) {
      const isOpen = error.code === 'CSV_QUOTE_NOT_CLOSED';
      const problem = isOpen ? `a quote is never closed; ${unquotedAdvice}` : misplacedQuote;
      throw invalidSource(`line ${line}: ${problem}`);
    }
    if (error instanceof Error) throw error;
    if (pendingCharacters > rowCharactersMax) {
      throw invalidSource(
        `line ${line}: the row is longer than ${rowCharactersMax} characters; it is too large, or lacks a closing quote; ${unquotedAdvice}`,
      );
    }
  };
  for await (const chunk of chunks) if (chunk !== '') yield* feed(chunk);
  yield* feed();
}

/** Returns the first rows of `preview`, up to any error: the separator may be the wrong one. */
export function previewRows(preview: string, syntax: Syntax, count: number): readonly string[][] {
  const rows: string[][] = [];
  try {
    parseWhole(preview, {
      ...optionsOf(syntax),
      to: count,
      on_record: (cells) => {
        rows.push(cells);
        return cells;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
  }
  return rows;
}

export function isBlank(cell: string): boolean {
  return cell.trim() === '';
}

/** Reads a cell of PostgreSQL's text format. Throws `RangeError` with a phrase that follows the text. */
export function unescapeCell(cell: string): string | null {
  if (cell === '\\N') return null;
  return cell.replaceAll(/\\(.?)/gs, (escape, character: string) => {
    const text = escapes[character] ?? (/^[^a-z\d]$/i.test(character) ? character : undefined);
    if (text !== undefined) return text;
    throw new RangeError(
      `has ${escape}, which PostgreSQL does not write; if backslashes are ordinary text, choose none in --quoting`,
    );
  });
}

function optionsOf({ separator, quoting, padding }: Syntax): Options {
  return {
    delimiter: separator,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    // A quote inside an unquoted cell is text, as in 5" disk.
    relax_quotes: true,
    quote: quoting === 'double' ? '"' : false,
    ltrim: padding !== 'none',
    rtrim: padding === 'both',
  };
}

/**
 * Returns undefined if more text follows a closing quote. The parser accepts such a cell, which may have swallowed rows.
 * `raw` has one character for each separator.
 */
function findQuoted(
  cells: readonly string[],
  raw: string,
  { separator, quoting, padding }: Syntax,
): ReadonlySet<number> | undefined {
  if (quoting !== 'double' || !raw.includes('"')) return noPositions;
  const quoted = new Set<number>();
  let at = 0;
  for (const [position, cell] of cells.entries()) {
    if (padding !== 'none') while (isPadding(raw.charAt(at), cell, separator)) at += 1;
    const written = raw[at] === '"' ? `"${cell.replaceAll('"', '""')}"` : cell;
    if (written !== cell) {
      if (!raw.startsWith(written, at)) return undefined;
      quoted.add(position);
    }
    at += written.length + 1;
  }
  return quoted;
}

/** `raw` has only the first byte of a space that is not ASCII, which decodes as U+FFFD. */
function isPadding(character: string, cell: string, separator: string): boolean {
  return /[\s\uFFFD]/.test(character) && character !== separator && !cell.startsWith(character);
}

/** With the option `raw`, the parser wraps each record, which its types do not say. */
function cellsOf(wrapped: unknown, { separator, quoting }: Syntax): readonly string[] {
  invariant(isFields(wrapped), 'the record is wrapped');
  const parts = listOf(wrapped['record']).map(String);
  if (quoting !== 'backslash') return parts;
  // The parser knows no escapes outside quotes, so it splits at an escaped separator too.
  const cells: string[] = [];
  let isEscaped = false;
  for (const part of parts) {
    cells.push(isEscaped ? `${cells.pop()}${separator}${part}` : part);
    isEscaped = part.replaceAll('\\\\', '').endsWith('\\');
  }
  return cells;
}
