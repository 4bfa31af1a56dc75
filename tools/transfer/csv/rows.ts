/** Parses CSV into rows that know their line. */
import { CsvError, parse, type Options } from 'csv-parse';
import { parse as parseWhole } from 'csv-parse/sync';
import { invariant } from '../../../base/invariant.ts';
import { countLineEnds } from '../documents/text.ts';
import { invalidSource } from '../errors.ts';
import type { Pages } from '../item.ts';
import { isFields, listOf } from '../ndjson/typed-reader.ts';

/** Far more than the longest row of a value that can be stored. */
const rowCharactersMax = 4 * 1024 * 1024;

const misplacedQuote =
  'a quote is out of place; put the whole cell in quotes, and write each quote inside it twice';

export type Row = { readonly line: number; readonly cells: readonly string[] };
export type Syntax = {
  readonly separator: string;
  /** Spaces follow each separator, and are not part of the cells. */
  readonly isSpaced: boolean;
};

export async function* readRows(chunks: AsyncIterable<string>, syntax: Syntax): Pages<Row> {
  const rows: Row[] = [];
  let [line, pendingCharacters] = [1, 0];
  const parser = parse({
    ...optionsOf(syntax),
    raw: true,
    on_record: (record: unknown, { raw = '' }) => {
      const cells = cellsOf(record);
      if (cells.some((cell) => isMisquoted(cell, raw)))
        throw invalidSource(`line ${line}: ${misplacedQuote}`);
      rows.push({ line, cells });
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
      throw invalidSource(`line ${line}: ${isOpen ? 'a quote is never closed' : misplacedQuote}`);
    }
    if (error instanceof Error) throw error;
    if (pendingCharacters > rowCharactersMax) {
      throw invalidSource(
        `line ${line}: the row is longer than ${rowCharactersMax} characters; it is too large, or lacks a closing quote`,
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

function optionsOf({ separator, isSpaced }: Syntax): Options {
  return {
    delimiter: separator,
    record_delimiter: ['\r\n', '\n', '\r'],
    relax_column_count: true,
    // A quote inside an unquoted cell is text, as in 5" disk.
    relax_quotes: true,
    ltrim: isSpaced,
  };
}

/** The parser keeps the opening quote of a cell whose closing quote is followed by more text. That cell may have swallowed rows. */
function isMisquoted(cell: string, raw: string): boolean {
  return cell.startsWith('"') && !raw.includes(`"${cell.replaceAll('"', '""')}"`);
}

/** With the option `raw`, the parser wraps each record, which its types do not say. */
function cellsOf(wrapped: unknown): readonly string[] {
  invariant(isFields(wrapped), 'the record is wrapped');
  return listOf(wrapped['record']).map(String);
}
