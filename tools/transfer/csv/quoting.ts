/**
 * Refuses a table that may be text without quoting, as databases write it. Read as CSV, such a text would lose quotes or
 * rows, and keep its escapes.
 */
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten, type Notes } from '../item.ts';
import type { Row } from './rows.ts';

export class QuotingCheck {
  readonly #separator: string;
  /** Commas and semicolons are nearly always CSV, so they need stronger evidence. */
  readonly #isCsv: boolean;
  #hasQuotedHeader = false;
  #firstQuoted: number | undefined;
  /** By column: the first line with quotes that CSV does not need, and whether a cell has no quotes. */
  readonly #needlessQuotes = new Map<number, number>();
  readonly #hasUnquoted = new Set<number>();
  #firstEscape: { readonly line: number; readonly escape: string } | undefined;
  #hasPlainBackslash = false;

  readonly #notes: Notes;
  #firstLikeRows: number | undefined;

  constructor(separator: string, notes: Notes) {
    this.#notes = notes;
    this.#separator = separator;
    this.#isCsv = separator === ',' || separator === ';';
  }

  addHeader({ quoted }: Row): void {
    this.#hasQuotedHeader = quoted.size > 0;
  }

  /** Like the other methods, throws `TransferError`. */
  add(row: Row, width: number): void {
    const { line, cells, quoted } = row;
    if (quoted.size > 0) this.#firstQuoted ??= line;
    // Only a program that quotes would put the header in quotes.
    if (this.#hasQuotedHeader) return;
    if (quoted.size > 0 && this.#holdsRows(row, width))
      throw ambiguous(line, 'has a cell in quotes that holds whole rows');
    for (let at = 0; at < cells.length; at += 1) {
      const cell = cells[at] ?? '';
      if (cell === '\\N' && !quoted.has(at))
        throw ambiguous(line, 'has \\N, which may be text or stand for null');
      if (this.#isCsv || cell === '') continue;
      if (!quoted.has(at)) this.#hasUnquoted.add(at);
      else if (!/[",;|\t\r\n]|^\s|\s$/.test(cell) && !cell.includes(this.#separator))
        this.#needlessQuotes.set(at, this.#needlessQuotes.get(at) ?? line);
      if (this.#separator === '\t' && cell.includes('\\')) this.#addBackslashes(line, cell);
    }
  }

  /** psql writes a footer only below text without quoting. */
  addFooter(): void {
    if (this.#firstQuoted !== undefined) throw ambiguous(this.#firstQuoted, mayBeText);
  }

  end(): void {
    if (this.#firstEscape !== undefined && !this.#hasPlainBackslash) {
      const { line, escape } = this.#firstEscape;
      throw ambiguous(line, `has ${shorten(escape)}, which may be text or an escape`);
    }
    for (const [at, line] of this.#needlessQuotes)
      if (this.#hasUnquoted.has(at)) throw ambiguous(line, mayBeText);
  }

  #addBackslashes(line: number, cell: string): void {
    for (const [escape] of cell.matchAll(/\\.?/gs)) {
      if (/^\\[\\bfnrtv]$/.test(escape)) this.#firstEscape ??= { line, escape };
      else this.#hasPlainBackslash = true;
    }
  }

  /** Whether each line of the row would be a whole row if quotes were text. */
  #holdsRows({ line, cells }: Row, width: number): boolean {
    if (!cells.some((cell) => /[\r\n]/.test(cell))) return false;
    const lines = cells.join(this.#separator).split(/[\r\n]+/);
    const rows = lines.map((text) => text.split(this.#separator));
    if (rows.some((each) => each.length !== width)) return false;
    // The two lines of an address may have as many commas by chance, but seldom begin alike.
    const starts = new Set(rows.map(([first = '']) => first.replaceAll(/\d+/g, '0')));
    if (!this.#isCsv || rows.length > 2 || starts.size === 1) return true;
    this.#notes.add(
      `line ${(this.#firstLikeRows ??= line)} has a cell in quotes with a line end; if those are two rows, pass --quoting none`,
    );
    return false;
  }
}

const mayBeText = 'has a cell in quotes, which may be part of its text';

function ambiguous(line: number, problem: string): TransferError {
  return invalidSource(
    `line ${line} ${problem}; pass --quoting backslash for PostgreSQL's text format, --quoting none for other text without quoting, or --quoting double for CSV`,
  );
}
