/** Reads a table: one with a key that the user names, or an export (see columns.ts). */
import type { Layout } from '../documents/layout.ts';
import { invalidSource } from '../errors.ts';
import { shorten, type Entry, type Pages } from '../item.ts';
import { HeaderFinder } from './header.ts';
import { NumberReader, type DecimalMark } from './numbers.ts';
import { QuotingCheck } from './quoting.ts';
import { isBlank, readRows, type Row, type Syntax } from './rows.ts';
import { findSyntax, isRule, readPreview } from './syntax.ts';
import { Table } from './table.ts';

/** Bounds the memory of the rows that wait for a number that shows the decimal mark. */
const waitingBytesMax = 32 * 1024 * 1024;
const cellOverheadBytes = 64;

/** Rejects with `TransferError`, perhaps only after the last page: read all before you write. */
export async function* readTable(text: AsyncIterable<string>, layout: Layout): Pages {
  await using rest = (async function* (): AsyncGenerator<string> {
    yield* text;
  })();
  const preview = await readPreview(rest);
  const { syntax, hasHeader } = findSyntax(preview.join(''), layout);
  const reader = new TableReader(syntax, hasHeader, layout);
  const chunks = async function* (): AsyncGenerator<string> {
    yield* preview;
    yield* rest;
  };
  for await (const rows of readRows(chunks(), syntax)) yield reader.read(rows);
  yield reader.end();
}

class TableReader {
  readonly #syntax: Syntax;
  readonly #layout: Layout;
  readonly #headers: HeaderFinder;
  readonly #numbers: NumberReader;
  readonly #quoting: QuotingCheck | undefined;
  readonly #waiting: (readonly [Table, Row])[] = [];
  #waitingBytes = 0;
  #table: Table | undefined;
  /** Empty rows count too, as in the footer of psql. */
  #rowsBelowHeader = 0;
  #last: Row | undefined;

  constructor(syntax: Syntax, hasHeader: boolean, layout: Layout) {
    this.#syntax = syntax;
    this.#layout = layout;
    this.#headers = new HeaderFinder(layout, hasHeader);
    const isExport = layout.key === undefined;
    this.#numbers = new NumberReader(
      parseDecimal(layout.decimal) ?? (syntax.quoting === 'backslash' ? '.' : undefined),
      isExport ? syntax.separator : undefined,
    );
    if (!isExport && layout.quoting === undefined && syntax.quoting === 'double')
      this.#quoting = new QuotingCheck(syntax.separator, layout.notes);
  }

  read(rows: readonly Row[]): readonly Entry[] {
    const page: Entry[] = [];
    for (const row of rows) {
      const table = this.#tableOf(row);
      if (table === undefined) continue;
      this.#quoting?.add(row, table.header.length);
      table.showNumbers(row);
      this.#waiting.push([table, row]);
      this.#last = row;
      if (this.#numbers.isAmbiguous) {
        for (const cell of row.cells) this.#waitingBytes += cellOverheadBytes + 2 * cell.length;
        if (this.#waitingBytes <= waitingBytesMax) continue;
      }
      this.#convertWaiting(page);
    }
    return page;
  }

  end(): readonly Entry[] {
    this.#headers.end();
    this.#quoting?.end();
    const page: Entry[] = [];
    this.#convertWaiting(page);
    const first = this.#last?.cells.find((cell) => !isBlank(cell)) ?? '';
    if (/^(?:grand )?(?:totals?|sum):?$/i.test(first)) {
      this.#layout.notes.add(
        `line ${this.#last?.line} looks like a row of totals, but was read as an entry`,
      );
    }
    this.#table?.addHints();
    return page;
  }

  #convertWaiting(page: Entry[]): void {
    for (const [table, row] of this.#waiting.splice(0)) page.push(table.read(row));
  }

  /** Returns undefined unless the row is an entry. */
  #tableOf(row: Row): Table | undefined {
    if (this.#table !== undefined && this.#isFrame(row, this.#table)) return undefined;
    const isEntry = this.#headers.add(row);
    const { header } = this.#headers;
    if (header === undefined) return undefined;
    if (header !== this.#table?.header) {
      if (!isEntry) this.#quoting?.addHeader(row);
      const { quoting } = this.#syntax;
      this.#table = new Table(header, { ...this.#layout, quoting }, this.#numbers, this.#table);
    }
    this.#rowsBelowHeader = isEntry || row.cells.every(isBlank) ? this.#rowsBelowHeader + 1 : 0;
    return isEntry ? this.#table : undefined;
  }

  /** Recognizes what psql and pg_dump write around the rows. */
  #isFrame({ line, cells }: Row, table: Table): boolean {
    const { quoting, padding } = this.#syntax;
    if (padding === 'both' && this.#rowsBelowHeader === 0 && isRule(cells)) return true;
    const [cell = ''] = cells;
    if (cells.length > 1) return false;
    if (quoting === 'backslash' && cell === '\\.') return true;
    const count = /^\((\d+) \p{L}+\)$/u.exec(cell)?.[1];
    if (count === undefined) return false;
    const isRight = Number(count) === this.#rowsBelowHeader;
    // In a single column, the text may be a key.
    if (!isRight && table.width === 1) return false;
    this.#quoting?.addFooter();
    if (isRight) return true;
    throw invalidSource(
      `line ${line}: the footer says ${cell}, but the table has ${this.#rowsBelowHeader}; rows are missing, or a cell has a line end, which needs psql --csv`,
    );
  }
}

function parseDecimal(text: string | undefined): DecimalMark | undefined {
  if (text === undefined) return undefined;
  if (/^(?:point|\.)$/i.test(text)) return '.';
  if (/^(?:comma|,)$/i.test(text)) return ',';
  throw invalidSource(`"${shorten(text)}" in --decimal is not point or comma`);
}
