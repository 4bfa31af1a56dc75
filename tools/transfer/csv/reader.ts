/** Reads a table: one with a key that the user names, or an export (see columns.ts). */
import { serialize } from '../../../api/values/index.ts';
import { encodeKey, type Value } from '../../../api/model/index.ts';
import {
  JsonError,
  KeySyntaxError,
  parseJson,
  parseKeyPath,
  valueFromJson,
} from '../../../api/tagged-json/index.ts';
import type { KeyTemplate } from '../documents/key-template.ts';
import { convert, type Types } from '../documents/types.ts';
import { invalidSource } from '../errors.ts';
import { shorten, type Entry, type Notes, type Pages } from '../item.ts';
import { toMs } from '../ndjson/reader.ts';
import { expiryColumn, keyColumn, parseColumn, unprotect, valueColumn } from './columns.ts';
import type { Column } from './columns.ts';
import {
  chooseHeader,
  findCandidates,
  findColumn,
  widthOf,
  withColumns,
  type Header,
} from './header.ts';
import { NumberReader, type DecimalMark } from './numbers.ts';
import { readRows, type Row } from './rows.ts';

type Options = {
  readonly key: KeyTemplate | undefined;
  readonly types: Types;
  readonly separator?: string | undefined;
  readonly decimal?: string | undefined;
  readonly notes: Notes;
};

/** `preview` is the start of the text. Throws `TransferError`, as the reader does. */
export function tableReader(
  preview: string,
  options: Options,
): (chunks: AsyncIterable<string>) => Pages {
  const { key, notes } = options;
  const decimal = parseDecimal(options.decimal);
  const candidates = findCandidates(preview, parseSeparator(options.separator));
  const header = chooseHeader(candidates, key?.fields ?? [keyColumn]);
  if (header === undefined) {
    const problem =
      key === undefined
        ? 'it is a table (CSV), so name a key such as users/{id} in --key'
        : `it has no header with ${key.fields.map((name) => `"${name}"`).join(' and ')}, which --key names`;
    throw withColumns(problem, candidates[0]);
  }
  if (key !== undefined && header.names.includes(keyColumn))
    throw invalidSource(`it has its keys in the column ${keyColumn}, so it needs no --key`);
  const columns = columnsOf(header, options);
  return async function* (chunks): Pages {
    const table = new Table(columns, new NumberReader(decimal, header.separator), options);
    let position = 0;
    let last: Row | undefined;
    for await (const rows of readRows(chunks, header)) {
      const page: Entry[] = [];
      for (const row of rows) {
        const place = position++ - header.position;
        if (place === 0 || row.cells.every(isBlank)) continue;
        if (place < 0) notes.add(`line ${row.line} is above the header, and was left out`);
        else if (header.names.every((name, at) => row.cells[at]?.trim() === name))
          notes.add('rows that repeat the header were left out');
        else page.push(table.read((last = row)));
      }
      yield page;
    }
    if (/^(?:grand )?(?:totals?|sum):?$/i.test(last?.cells.find((cell) => !isBlank(cell)) ?? ''))
      notes.add(`line ${last?.line} looks like a row of totals, but was read as an entry`);
  };
}

function columnsOf(header: Header, { key, types }: Options): readonly Column[] {
  const headings = header.names.slice(0, widthOf(header));
  const columns = headings.map((heading, at): Column => {
    if (heading === '') return { name: `column ${at + 1}`, type: 'text' };
    return key === undefined ? parseColumn(unprotect(heading)) : { name: heading, type: 'text' };
  });
  const names = columns.map(({ name }) => name);
  const repeated = names.find((name, at) => names.indexOf(name) !== at);
  if (repeated !== undefined)
    throw invalidSource(`its header has the column "${shorten(repeated)}" twice; rename one`);
  for (const [name, type] of types) {
    const at = findColumn(names, name);
    if (at < 0) throw withColumns(`it has no column "${name}", which --type names`, header);
    columns[at] = { name: names[at] ?? name, type };
  }
  return columns;
}

class Table {
  readonly #columns: readonly Column[];
  readonly #names: readonly string[];
  readonly #numbers: NumberReader;
  readonly #options: Options;

  constructor(columns: readonly Column[], numbers: NumberReader, options: Options) {
    this.#columns = columns;
    this.#names = columns.map(({ name }) => name);
    this.#numbers = numbers;
    this.#options = options;
  }

  read({ line, cells }: Row): Entry {
    const { length } = this.#columns;
    try {
      if (cells.length < length || !cells.slice(length).every(isBlank)) {
        const advice =
          cells.length < length
            ? 'an empty cell needs its separator too'
            : 'put quotes around a cell that contains the separator';
        throw new RangeError(
          `the header has ${length} columns, but this row has ${cells.length}; ${advice}`,
        );
      }
      const { key } = this.#options;
      const entry = key === undefined ? this.#exported(cells) : this.#document(cells, key);
      return { kind: 'entry', line, ...entry };
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof KeySyntaxError)) throw error;
      throw invalidSource(`line ${line}: ${error.message}`);
    }
  }

  #document(cells: readonly string[], template: KeyTemplate): Content {
    const values = this.#columns.map((column, at) => {
      const cell = cells[at] ?? '';
      return column.type !== 'text' && isBlank(cell) ? undefined : this.#convert(cell, column);
    });
    const key = template.keyOf((name) => {
      const value = values[findColumn(this.#names, name)];
      if (typeof value === 'string' && value !== value.trim())
        this.#options.notes.add(
          `some cells of "${name}" begin or end with a space, and so do their keys`,
        );
      return value;
    });
    const fields = this.#names.map((name, at) => [name, values[at]] as const);
    const value = toValue(Object.fromEntries(fields.filter(([, each]) => each !== undefined)));
    return { key, value, expireAtMs: undefined };
  }

  #exported(cells: readonly string[]): Content {
    let key: Uint8Array | undefined;
    let value: Value | undefined;
    let expireAtMs: number | undefined;
    const fields: [string, unknown][] = [];
    for (const [at, column] of this.#columns.entries()) {
      const cell = cells[at] ?? '';
      if (cell === '') continue;
      const text = unprotect(cell);
      if (column.name === keyColumn) key = encodeKey(parseKeyPath(text));
      else if (column.name === expiryColumn)
        expireAtMs = toMs(/^\d+$/.test(text) ? Number(text) : text);
      else if (column.name !== valueColumn) fields.push([column.name, this.#convert(text, column)]);
      else if (column.type !== 'json') value = toValue(this.#convert(text, column));
      else value = inColumn(text, column, () => valueFromJson(parseJson(text)));
    }
    if (key === undefined)
      throw new RangeError(`the key is missing, because "${keyColumn}" has no value`);
    if (value !== undefined && fields.length > 0)
      throw new RangeError(`the row has both "${valueColumn}" and fields; empty one or the others`);
    return { key, value: value ?? toValue(Object.fromEntries(fields)), expireAtMs };
  }

  #convert(text: string, column: Column): unknown {
    return inColumn(text, column, () =>
      column.type === 'number' ? this.#numbers.read(text) : convert(text, column.type),
    );
  }
}

type Content = Pick<Entry, 'key' | 'value' | 'expireAtMs'>;

/** Adds the cell and its column to an error of `read`. */
function inColumn<T>(text: string, { name }: Column, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof RangeError || error instanceof JsonError)) throw error;
    const problem = error instanceof JsonError ? `is invalid: ${error.problem}` : error.message;
    throw new RangeError(`"${shorten(text)}" in the column "${shorten(name)}" ${problem}`, {
      cause: error,
    });
  }
}

function toValue(value: unknown): Value {
  return { encoding: 'v8', bytes: serialize(value) };
}

function isBlank(cell: string): boolean {
  return cell.trim() === '';
}

function parseSeparator(text: string | undefined): string | undefined {
  if (text === undefined || /^[^"\r\n]$/u.test(text)) return text;
  if (/^(?:tab|\\t)$/i.test(text)) return '\t';
  throw invalidSource(`"${shorten(text)}" in --separator is not one character, or the word tab`);
}

function parseDecimal(text: string | undefined): DecimalMark | undefined {
  if (text === undefined) return undefined;
  if (/^(?:point|\.)$/i.test(text)) return '.';
  if (/^(?:comma|,)$/i.test(text)) return ',';
  throw invalidSource(`"${shorten(text)}" in --decimal is not point or comma`);
}
