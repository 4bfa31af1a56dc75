/** Tells headers from titles and entries. The header is the first row that has the columns of the key. */
import { limits } from '../../../api/index.ts';
import type { Layout } from '../documents/layout.ts';
import { invalidSource, type TransferError } from '../errors.ts';
import { shorten } from '../item.ts';
import { keyColumn } from './columns.ts';
import { isBlank, type Row } from './rows.ts';

/** Rows of titles above the header, including empty ones. */
export const titleRowsMax = 30;
/** A value has no room for more fields. */
const columnsMax = limits.valueBytesMax;

/** The heading of each column, which may be empty. */
export type Header = readonly string[];

export class HeaderFinder {
  readonly #layout: Layout;
  readonly #keyNames: readonly string[];
  /** Each matches a cell with the name of one of the key's columns. */
  readonly #keyHeadings: readonly RegExp[];
  /** The line of each row above the header, and its cells that are not blank. */
  readonly #titles: { readonly line: number; readonly count: number }[] = [];
  #widestTitle: Header = [];
  #header: Header | undefined;
  #headerLine = 0;
  #keyPositions: readonly number[] = [];
  #hasEntries = false;
  #isAfterGap = false;
  #firstLikeHeader: number | undefined;

  /** Unless the file `hasHeader`, the columns that the user has named are the header. */
  constructor(layout: Layout, hasHeader: boolean) {
    this.#layout = layout;
    this.#keyNames = keyNamesOf(layout);
    this.#keyHeadings = this.#keyNames.map(
      (name) => new RegExp(`^[\\s"]*${RegExp.escape(name)}[\\s"]*$`, 'iu'),
    );
    const given = givenColumns(layout);
    if (given === undefined) return;
    const missing = this.#keyNames.find((name) => findColumn(given, name) < 0);
    if (missing !== undefined)
      throw invalidSource(`--columns lacks "${missing}", which the key needs; check --key`);
    if (!hasHeader) this.#begin(given, 0);
  }

  /** Changes where the file goes on with other columns. */
  get header(): Header | undefined {
    return this.#header;
  }

  /** Returns true if the row is an entry. Throws `TransferError` if the row may be an entry or a header. */
  add(row: Row): boolean {
    if (this.#header === undefined) {
      this.#addTitleOrHeader(row);
      return false;
    }
    const isGap = row.cells.every(isBlank);
    const isEntry = !isGap && !this.#takeHeader(row, this.#header);
    this.#hasEntries ||= isEntry;
    this.#isAfterGap = isGap;
    return isEntry;
  }

  /** Throws `TransferError` if there was no header. */
  end(): void {
    if (this.#header !== undefined) return;
    const names = this.#keyNames.map((name) => `"${name}"`).join(' and ');
    const problem =
      this.#layout.key === undefined
        ? 'it is a table (CSV), so name a key such as users/{id} in --key'
        : `it has no header with ${names}, which --key names`;
    const { message } = withColumns(problem, this.#widestTitle);
    throw invalidSource(`${message}; if the file has no header, name its columns in --columns`);
  }

  #addTitleOrHeader({ line, cells }: Row): void {
    const names = namesOf(cells);
    if (isFirstHeader(names, this.#layout)) {
      this.#leaveOutTitles(line, countOf(names));
      this.#begin(names, line);
      return;
    }
    if (countOf(names) > countOf(this.#widestTitle)) this.#widestTitle = names;
    this.#titles.push({ line, count: countOf(names) });
    if (this.#titles.length > titleRowsMax) this.end();
  }

  /** The rows above may be the real table, whose header lacks the key. `--delete` would then remove its entries. */
  #leaveOutTitles(headerLine: number, width: number): void {
    const { notes, columns } = this.#layout;
    for (const [at, { line, count }] of this.#titles.entries()) {
      if (count > 0) notes.add(`line ${line} is above the header, and was left out`);
      const tableWidth = Math.min(count, this.#titles[at + 1]?.count ?? 0);
      if (columns !== undefined || tableWidth < 2) continue;
      notes.isPartial = true;
      if (tableWidth < width) continue;
      throw invalidSource(
        `line ${line} begins a table, but only line ${headerLine} has the columns of the key; check --key, or list the columns of line ${headerLine} in --columns to leave out the rows above`,
      );
    }
  }

  #begin(header: Header, line: number): void {
    if (header.length > columnsMax)
      throw invalidSource(`line ${line}: the header has more than ${columnsMax} columns`);
    this.#header = header;
    this.#headerLine = line;
    this.#keyPositions = this.#keyNames.map((name) => findColumn(header, name));
  }

  /** Returns false if the row is an entry. */
  #takeHeader({ line, cells }: Row, header: Header): boolean {
    const { key, columns, notes } = this.#layout;
    if (!this.#keyHeadings.every((name) => cells.some((cell) => name.test(cell)))) return false;
    const names = namesOf(cells);
    if (isSameHeader(names, header)) {
      notes.add('rows that repeat the header were left out');
      return true;
    }
    const known = new Map(header.map((name) => [name.toLowerCase(), name]));
    const shared = new Set(names.map((name) => name.toLowerCase())).intersection(known);
    shared.delete('');
    const isReordered = shared.size === countOf(header) && shared.size === countOf(names);
    const isWider = widthOf(names) > widthOf(header);
    const isApart = this.#isAfterGap || cells[0]?.startsWith('\uFEFF') === true;
    const isInPlaceOfKey = this.#keyPositions.every((at) => names[at] === header[at]);
    // In an export, any other row with `$key` has that text in a value.
    const isHeader =
      key === undefined
        ? names.includes(keyColumn) && (isInPlaceOfKey || isApart || isReordered)
        : (isReordered && shared.size > 1) ||
          (columns === undefined && (isInPlaceOfKey || isApart || isWider || shared.size > 1));
    if (!isHeader) {
      // As the language id, or the state ID.
      if (this.#keyPositions.every((at) => names[at]?.toLowerCase() === header[at]?.toLowerCase()))
        notes.add(`line ${line} has the name of its column as its key, but was read as an entry`);
      else if (key !== undefined)
        notes.add(
          `line ${(this.#firstLikeHeader ??= line)} has the name of a column of the key in another column, but was read as an entry`,
        );
      return false;
    }
    if (key === undefined) this.#begin(names, line);
    else if (isReordered)
      this.#begin(
        names.map((name) => known.get(name.toLowerCase()) ?? name),
        line,
      );
    else if (!this.#hasEntries && (this.#isAfterGap || isWider)) {
      // The earlier row has no table below it, so it was a title.
      notes.add(`line ${this.#headerLine} is above the header, and was left out`);
      this.#begin(names, line);
    } else {
      throw invalidSource(
        `line ${line} has the columns of the key, so it may be the header of another table; import each table from a file of its own, or, if that line is an entry, list the columns of line ${this.#headerLine} in --columns`,
      );
    }
    return true;
  }
}

export function givenColumns({ columns }: Layout): Header | undefined {
  return columns?.split(',').map((name) => name.trim());
}

export function isFirstHeader(names: Header, layout: Layout): boolean {
  const given = givenColumns(layout);
  // A name with a comma is split in --columns too.
  if (given !== undefined) return sortedNames(names.join(',').split(',')) === sortedNames(given);
  return keyNamesOf(layout).every((name) => findColumn(names, name) >= 0);
}

/** Equal for the same columns in any order. A header in another order would otherwise become an entry. */
function sortedNames(names: Header): string {
  const named = names.map((name) => name.trim().toLowerCase()).filter((name) => name !== '');
  return named.toSorted().join();
}

export function namesOf(cells: readonly string[]): Header {
  return cells.map(nameOf);
}

/** Ignores the letter case, unless that would fit two columns. Returns -1 if there is none. */
export function findColumn(names: Header, name: string): number {
  if (names.includes(name)) return names.indexOf(name);
  const fits = (each: string): boolean => each.toLowerCase() === name.toLowerCase();
  return names.filter(fits).length === 1 ? names.findIndex(fits) : -1;
}

/** Shows the columns, so that the user can choose among them. */
export function withColumns(problem: string, header: Header): TransferError {
  const names = header.filter((name) => name !== '').join(', ');
  return invalidSource(names === '' ? problem : `${problem}; its columns are ${shorten(names)}`);
}

/** Leaves out the unnamed columns at the end. */
export function widthOf(header: Header): number {
  return header.findLastIndex((name) => name !== '') + 1;
}

function countOf(header: Header): number {
  return header.filter((name) => name !== '').length;
}

function keyNamesOf({ key }: Layout): readonly string[] {
  return key?.fields ?? [keyColumn];
}

/** The parser does not see a quote after a space, or after the byte order mark of a file that was appended. */
function nameOf(cell: string): string {
  const name = cell.trim();
  const isQuoted = /^\s/.test(cell) && /^".*"$/s.test(name);
  return isQuoted ? name.slice(1, -1).replaceAll('""', '"').trim() : name;
}

function isSameHeader(names: Header, header: Header): boolean {
  const width = widthOf(header);
  if (widthOf(names) !== width) return false;
  if (header.every((name, at) => at >= width || names[at] === name)) return true;
  // Columns such as `a` and `A` must keep their places, and an export's names are exact.
  const lower = header.slice(0, width).map((name) => name.toLowerCase());
  if (new Set(lower).size < width || header.includes(keyColumn)) return false;
  return lower.every((name, at) => names[at]?.toLowerCase() === name);
}
