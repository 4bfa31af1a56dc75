/** Writes a table (see columns.ts). The header needs the fields of all values, so the rows wait in a temporary file. */
import { createReadStream } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { stringify } from 'csv-stringify/sync';
import { invariant } from '../../../base/invariant.ts';
import { decodeKey } from '../../../api/model/index.ts';
import { formatKey, valueToJson } from '../../../api/tagged-json/index.ts';
import type { FieldType } from '../documents/types.ts';
import { TransferError } from '../errors.ts';
import { shorten, type Entry, type Notes, type SourcePages } from '../item.ts';
import { isFields } from '../ndjson/typed-reader.ts';
import { Scratch } from '../scratch.ts';
import {
  decimalMarkOf,
  expiryColumn,
  formatColumn,
  keyColumn,
  mark,
  separatorOf,
  separators,
  valueColumn,
  type Column,
} from './columns.ts';
import {
  cellCharactersMax,
  changesText,
  innerFormulas,
  keepsNumber,
  sheetRowsMax,
} from './spreadsheet.ts';

/** Every row has a cell for each column, so values that use their field names as data must not widen the table. */
const fieldColumnsMax = 250;
const columnName = /^(?![$\s])[^\p{C}]{1,60}(?<!\s)$/u;

/** The tagged JSON of each cell, by column. */
type Row = [name: string, json: unknown][];

/** `given` is the separator, as the user typed it. */
export async function* writeCsv(
  pages: SourcePages,
  notes: Notes,
  given: string = ',',
): AsyncGenerator<Uint8Array> {
  const separator = separatorOf(given);
  // With another one, the import would need an option.
  if (!separators.includes(separator)) {
    throw new TransferError(
      'INVALID_TARGET',
      `"${shorten(given)}" in --separator is not a comma, a semicolon, | or the word tab`,
    );
  }
  const cells = new CellWriter(separator);
  const survey = new Survey();
  using scratch = new Scratch(tmpdir());
  const format = (rows: string[][], bom: boolean): Buffer =>
    Buffer.from(
      stringify(rows, {
        bom,
        delimiter: separator,
        record_delimiter: '\r\n',
        // A spreadsheet may split at several separators at once.
        quoted_match: [new RegExp(`[${separators.join('')}\r\n]`)],
      }),
    );
  for await (const page of pages) {
    let lines = '';
    for (const item of page) {
      if (item.kind === 'message') notes.add('queued messages were left out: CSV has only entries');
      else if (item.kind !== 'entry')
        notes.add(`the ${item.kind} ${item.name} was left out: CSV has only entries`);
      else lines += `${JSON.stringify(survey.add(toRow(item, survey, cells)))}\n`;
    }
    await appendFile(scratch.path, lines);
  }
  if (survey.rows >= sheetRowsMax)
    notes.add(
      `a spreadsheet opens only the first ${sheetRowsMax} rows; do not save the file there`,
    );
  const columns = survey.columns();
  // Without the byte order mark, Excel does not read UTF-8.
  yield format([columns.map((column) => protect(formatColumn(column)))], true);
  const toCells = (line: string): string[] => {
    const row: unknown = JSON.parse(line);
    invariant(Array.isArray(row), 'the temporary file has rows');
    const fields = new Map<string, unknown>(row);
    const texts = columns.map((column) => cells.format(fields.get(column.name), column));
    if (texts.some((text) => text.length > cellCharactersMax))
      notes.add(
        `Excel cuts cells of more than ${cellCharactersMax} characters; do not save the file there`,
      );
    return texts;
  };
  let rest = '';
  for await (const chunk of createReadStream(scratch.path, 'utf8')) {
    const lines = `${rest}${String(chunk)}`.split('\n');
    rest = lines.pop() ?? '';
    if (lines.length > 0) yield format(lines.map(toCells), false);
  }
}

function toRow({ key, value, expireAtMs }: Entry, survey: Survey, cells: CellWriter): Row {
  const decoded = decodeKey(key);
  invariant(decoded.kind === 'key', 'a node stores only valid keys');
  const json = valueToJson(value);
  const fields = isFields(json) ? Object.entries(json) : [];
  const added = fields.map(([name]) => name).filter((name) => !survey.has(name));
  const isSpread =
    fields.length > 0 &&
    (added.length === 0 || survey.size + added.length <= 1 + fieldColumnsMax) &&
    added.every((name) => columnName.test(name) && !cells.hasInnerFormula(name)) &&
    fields.every(([name]) => !name.startsWith('$')) &&
    // A reference may point into another field.
    !JSON.stringify(json).includes('"$same"');
  const row: Row = [[keyColumn, formatKey(decoded.parts)]];
  if (isSpread) row.push(...fields);
  else row.push([valueColumn, json]);
  if (expireAtMs === undefined) return row;
  // A time beyond the range of `Date` stays a number.
  const time = new Date(expireAtMs);
  row.push([expiryColumn, Number.isNaN(time.getTime()) ? String(expireAtMs) : time.toISOString()]);
  return row;
}

type Contents = { type?: FieldType; cells: number; hasNull?: boolean; hasEmpty?: boolean };

/** Finds the columns of the rows. */
class Survey {
  rows = 0;
  readonly #contents = new Map<string, Contents>([[keyColumn, { cells: 0 }]]);

  get size(): number {
    return this.#contents.size;
  }

  has(name: string): boolean {
    return this.#contents.has(name);
  }

  /** A column whose cells differ in type becomes JSON. Null and the empty text fit any type. */
  add(row: Row): Row {
    this.rows += 1;
    for (const [name, json] of row) {
      const contents = this.#contents.get(name) ?? { cells: 0 };
      this.#contents.set(name, contents);
      contents.cells += 1;
      if (json === null) contents.hasNull = true;
      else if (json === '') contents.hasEmpty = true;
      else {
        const type = typeOf(json);
        contents.type = (contents.type ?? type) === type ? type : 'json';
      }
    }
    return row;
  }

  /** An empty cell can stand for null or the empty text only if no value lacks the field. */
  columns(): readonly Column[] {
    const spreadRows = this.rows - (this.#contents.get(valueColumn)?.cells ?? 0);
    return Array.from(this.#contents, ([name, { type = 'text', cells, hasNull, hasEmpty }]) => {
      if (name === valueColumn || cells < spreadRows) return { name, type };
      if (hasNull === true) return { name, type, blank: null };
      return hasEmpty === true ? { name, type, blank: '' } : { name, type };
    });
  }
}

function typeOf(json: unknown): FieldType {
  if (typeof json === 'string') return 'text';
  if (typeof json === 'number') return 'number';
  if (typeof json === 'boolean') return 'boolean';
  if (!isFields(json) || Object.keys(json).length !== 1) return 'json';
  if (typeof json['$bigint'] === 'string') return 'bigint';
  return typeof json['$date'] === 'string' && /^\d/.test(json['$date']) ? 'date' : 'json';
}

/** Writes cells that a spreadsheet saves with the same meaning. */
class CellWriter {
  readonly #decimalMark: string;
  readonly #innerFormulas: RegExp;

  constructor(separator: string) {
    this.#decimalMark = decimalMarkOf(separator);
    this.#innerFormulas = innerFormulas(separator);
  }

  hasInnerFormula(text: string): boolean {
    return text.search(this.#innerFormulas) >= 0;
  }

  format(json: unknown, { name, type, blank }: Column): string {
    if (json === undefined || json === blank) return '';
    if (type === 'json') return protect(this.#json(json));
    if (json === null) return mark('null');
    if (typeof json === 'string') {
      if (name === keyColumn) return protect(json.replaceAll(this.#innerFormulas, percentEscape));
      // As in a column of dates.
      return name === expiryColumn && json.startsWith('T', 10) ? json : this.#text(json);
    }
    const text = isFields(json) ? Object.values(json).join('') : JSON.stringify(json);
    return type === 'number' || type === 'bigint' ? this.#number(text) : text;
  }

  #text(text: string): string {
    // UTF-8 has no lone surrogates, and spreadsheets drop or replace control characters.
    const needsEscapes = /(?!\n)[\p{Cc}\p{Cs}]/u.test(text) || this.hasInnerFormula(text);
    return needsEscapes ? mark(this.#json(text)) : protect(text);
  }

  #number(text: string): string {
    // Where the other decimal mark is in use, 1.234 would be read as 1234.
    const clear = /^-?[1-9]\d{0,2}\.\d{3}$/.test(text) ? `${text}0` : text;
    const local = clear.replace('.', this.#decimalMark);
    return keepsNumber(text) ? local : mark(local);
  }

  /** Only strings can have escapes. Outside them, a minus sign begins a plain number. */
  #json(json: unknown): string {
    return JSON.stringify(json).replaceAll(/,?"(?:[^"\\]|\\.)*"/gs, (string) =>
      string.replaceAll(this.#innerFormulas, jsonEscape).replaceAll(/\p{Cc}/gu, jsonEscape),
    );
  }
}

/** Marks text that a spreadsheet would change, or that would not read back without the mark. */
function protect(text: string): string {
  return text === '' || text.startsWith("'") || changesText(text) ? mark(text) : text;
}

function jsonEscape(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}

function percentEscape(character: string): string {
  return Buffer.from(character).toString('hex').toUpperCase().replaceAll(/../g, '%$&');
}
