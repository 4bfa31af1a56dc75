/** Turns the rows below a header into entries. */
import { limits } from '../../../api/index.ts';
import { encodeKey, type Value } from '../../../api/model/index.ts';
import {
  JsonError,
  KeySyntaxError,
  outlineOf,
  parseKeyPath,
  valueFromJson,
} from '../../../api/tagged-json/index.ts';
import { serialize } from '../../../api/values/index.ts';
import type { KeyTemplate } from '../documents/key-template.ts';
import { contentOf, type Layout } from '../documents/layout.ts';
import { convert } from '../documents/types.ts';
import { invalidSource } from '../errors.ts';
import { shorten, type Entry } from '../item.ts';
import { parseTree } from '../json/record.ts';
import { toMs } from '../ndjson/reader.ts';
import {
  expiryColumn,
  isMarkedJson,
  keyColumn,
  parseColumn,
  unmark,
  valueColumn,
  type Column,
} from './columns.ts';
import { findColumn, widthOf, withColumns, type Header } from './header.ts';
import { Hint, noteHints } from './hints.ts';
import type { NumberReader } from './numbers.ts';
import { isBlank, unescapeCell, type Row } from './rows.ts';

/** A stored byte gives at most six tokens, as in `{"$undefined":true},`. The trees of many more would fill the heap. */
const rowTokensMax = 8 * limits.valueBytesMax;

type Content = Pick<Entry, 'key' | 'value' | 'expireAtMs'>;

export class Table {
  readonly header: Header;
  /** The cells that each row must have. */
  readonly width: number;
  readonly #layout: Layout;
  readonly #numbers: NumberReader;
  readonly #columns: readonly Column[];
  /** By the name that the user gave. */
  readonly #positions = new Map<string, number>();
  readonly #numberPositions: readonly number[];
  readonly #jsonPositions: readonly number[];
  /** By the name of each column without a type. */
  readonly #hints: Map<string, Hint>;

  /** `earlier` is the table above, in a file of several. Throws `TransferError`, as `read` does. */
  constructor(header: Header, layout: Layout, numbers: NumberReader, earlier?: Table) {
    const { key, types, valueField, expiryField } = layout;
    if (key !== undefined && header.includes(keyColumn))
      throw invalidSource(`it has its keys in the column ${keyColumn}, so it needs no --key`);
    this.header = header;
    this.width = widthOf(header);
    this.#layout = layout;
    this.#numbers = numbers;
    this.#hints = earlier === undefined ? new Map<string, Hint>() : earlier.#hints;
    const columns = header.map((heading, at): Column => {
      const name = heading === '' ? `column ${at + 1}` : heading;
      if (key === undefined) return parseColumn(unmark(name));
      // Spreadsheets save unnamed columns at the end, which are mostly empty.
      return { name, type: 'text', blank: at < this.width ? '' : undefined };
    });
    const names = columns.map(({ name }) => name);
    const seen = new Set<string>();
    const repeated = names.find((name) => seen.size === seen.add(name).size);
    if (repeated !== undefined)
      throw invalidSource(`its header has the column "${shorten(repeated)}" twice; rename one`);
    const find = (name: string, flag: string): number => {
      const at = findColumn(names, name);
      if (at < 0) throw withColumns(`it has no column "${name}", which ${flag} names`, header);
      this.#positions.set(name, at);
      return at;
    };
    for (const name of key?.fields ?? []) find(name, '--key');
    if (valueField !== undefined) find(valueField, '--value-field');
    if (expiryField !== undefined) find(expiryField, '--expiry-field');
    for (const [given, type] of types) {
      const at = find(given, '--type');
      const blank = key === undefined ? columns[at]?.blank : undefined;
      columns[at] = { name: names[at] ?? given, type, blank };
    }
    this.#columns = columns;
    for (const { name, blank } of key === undefined ? [] : columns)
      if (blank !== undefined && !this.#hints.has(name)) this.#hints.set(name, new Hint());
    const positionsOf = (type: string): number[] =>
      columns.flatMap((column, at) => (column.type === type ? at : []));
    this.#numberPositions = positionsOf('number');
    this.#jsonPositions = positionsOf('json');
  }

  /** Lets the row's numbers settle the decimal mark. */
  showNumbers({ cells }: Row): void {
    for (const at of this.#numberPositions) {
      const cell = cells[at] ?? '';
      this.#numbers.show(this.#layout.key === undefined ? unmark(cell) : cell);
    }
  }

  read({ line, cells }: Row): Entry {
    const { key, notes } = this.#layout;
    try {
      this.#requireFit(cells);
      const unnamed = cells.length > this.width && cells.findLastIndex((cell) => !isBlank(cell));
      if (unnamed !== false && unnamed >= this.width)
        notes.add(`a column has no name in the header, and was read as "column ${unnamed + 1}"`);
      const entry = key === undefined ? this.#exported(cells) : this.#document(cells, key);
      return { kind: 'entry', line, ...entry };
    } catch (error) {
      if (!(error instanceof RangeError || error instanceof KeySyntaxError)) throw error;
      throw invalidSource(`line ${line}: ${error.message}`);
    }
  }

  addHints(): void {
    const { key, notes, valueField, expiryField } = this.#layout;
    const nameOf = (given: string): string =>
      this.#columns[this.#positions.get(given) ?? -1]?.name ?? given;
    const keyNames = key?.fields.map(nameOf) ?? [];
    const isStored = (name: string): boolean =>
      valueField === undefined
        ? expiryField === undefined || name !== nameOf(expiryField)
        : name === nameOf(valueField) || keyNames.includes(name);
    noteHints(notes, new Map([...this.#hints].filter(([name]) => isStored(name))), keyNames);
  }

  #requireFit(cells: readonly string[]): void {
    const { length } = this.header;
    const isShort = cells.length < this.width;
    // A row that is longer than the header may have a separator in a cell, which would shift the later cells.
    if (isShort || (cells.length > length && !cells.slice(this.width).every(isBlank))) {
      const advice = isShort
        ? 'an empty cell needs its separator too'
        : 'name each column in the header, and put quotes around a cell that contains the separator';
      throw new RangeError(
        `the header has ${this.width} columns, but this row has ${cells.length}; ${advice}`,
      );
    }
    let tokens = 0;
    for (const at of this.#jsonPositions) tokens += outlineOf(cells[at] ?? '').tokens;
    if (tokens > rowTokensMax)
      throw new RangeError(
        `the row has too much JSON for a value of ${limits.valueBytesMax} bytes`,
      );
  }

  #document(cells: readonly string[], template: KeyTemplate): Content {
    const fields: [string, unknown][] = [];
    const values = this.#columns.map((column, at) => {
      const value = this.#documentField(cells[at] ?? '', column);
      if (value !== undefined) fields.push([column.name, value]);
      return value;
    });
    const fieldOf = (name: string): unknown => values[this.#positions.get(name) ?? -1];
    const key = template.keyOf((name) => {
      const value = fieldOf(name);
      if (typeof value === 'string' && value !== value.trim())
        this.#layout.notes.add(
          `some cells of "${name}" begin or end with a space, and so do their keys`,
        );
      return value;
    });
    return { key, ...contentOf(Object.fromEntries(fields), fieldOf, this.#layout) };
  }

  #documentField(cell: string, column: Column): unknown {
    const isEscaped = this.#layout.quoting === 'backslash';
    const text = isEscaped ? inColumn(cell, column, () => unescapeCell(cell)) : cell;
    if (text === null) return null;
    if (column.blank === undefined) return isBlank(text) ? undefined : this.#convert(text, column);
    this.#hints.get(column.name)?.add(text);
    return text;
  }

  #exported(cells: readonly string[]): Content {
    let key: Uint8Array | undefined;
    let value: Value | undefined;
    let expireAtMs: number | undefined;
    let hasFields = false;
    const fields: [string, unknown][] = [];
    for (const [at, column] of this.#columns.entries()) {
      const cell = cells[at] ?? '';
      const text = unmark(cell);
      if (cell === '' || (at >= this.width && isBlank(cell))) {
        if (column.blank !== undefined) fields.push([column.name, column.blank]);
      } else if (column.name === keyColumn) key = encodeKey(parseKeyPath(text));
      else if (column.name === expiryColumn)
        expireAtMs = toMs(/^\d+$/.test(text) ? Number(text) : text);
      else if (column.name !== valueColumn) {
        fields.push([column.name, this.#exportedField(cell, column)]);
        hasFields = true;
      } else if (column.type === 'json' && text !== '')
        value = inColumn(text, column, () => valueFromJson(parseTree(asJson(text))));
      else value = toValue(this.#exportedField(cell, column));
    }
    if (key === undefined)
      throw new RangeError(`the key is missing, because "${keyColumn}" has no value`);
    if (value !== undefined && hasFields)
      throw new RangeError(`the row has both "${valueColumn}" and fields; empty one or the others`);
    return { key, value: value ?? toValue(Object.fromEntries(fields)), expireAtMs };
  }

  #exportedField(cell: string, column: Column): unknown {
    const text = unmark(cell);
    if (text === '') return '';
    if (column.type !== 'json' && !isMarkedJson(cell)) return this.#convert(text, column);
    return this.#convert(asJson(text), { name: column.name, type: 'json' });
  }

  #convert(text: string, column: Column): unknown {
    return inColumn(text, column, () =>
      column.type === 'number'
        ? this.#numbers.read(text)
        : convert(text, column.type, this.#layout.timeZone),
    );
  }
}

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

/** A spreadsheet saves `true` as `TRUE`. */
function asJson(text: string): string {
  return text === 'TRUE' || text === 'FALSE' ? text.toLowerCase() : text;
}

function toValue(value: unknown): Value {
  return { encoding: 'v8', bytes: serialize(value) };
}
