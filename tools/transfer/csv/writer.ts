/** Writes a table (see columns.ts). The header needs the fields of all values, so the rows wait in a temporary file. */
import { createReadStream } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { invariant } from '../../../base/invariant.ts';
import { decodeKey } from '../../../api/model/index.ts';
import { formatKey, valueToJson } from '../../../api/tagged-json/index.ts';
import type { FieldType } from '../documents/types.ts';
import type { Entry, Notes, SourcePages } from '../item.ts';
import { isFields } from '../ndjson/typed-reader.ts';
import { Scratch } from '../scratch.ts';
import { expiryColumn, formatColumn, keyColumn, protect, valueColumn } from './columns.ts';

/** With these two limits, the header fits in the part of a file that an import searches for it. */
const fieldColumnsMax = 250;
const columnName = /^(?![$\s])[^\p{C}]{1,60}(?<!\s)$/u;

/** The tagged JSON of each cell, by column. */
type Row = [name: string, json: unknown][];

export async function* writeCsv(pages: SourcePages, notes: Notes): AsyncGenerator<Uint8Array> {
  const types = new Map<string, FieldType>([[keyColumn, 'text']]);
  const scratch = new Scratch(tmpdir());
  try {
    for await (const page of pages) {
      let lines = '';
      for (const item of page) {
        if (item.kind === 'message')
          notes.add('queued messages were left out: CSV has only entries');
        else if (item.kind !== 'entry')
          notes.add(`the ${item.kind} ${item.name} was left out: CSV has only entries`);
        else lines += `${JSON.stringify(addTypes(toRow(item, types), types))}\n`;
      }
      await appendFile(scratch.path, lines);
    }
    const columns = Array.from(types, ([name, type]) => ({ name, type }));
    // Without the byte order mark, Excel does not read UTF-8.
    yield Buffer.from(`\uFEFF${formatRow(columns.map((each) => protect(formatColumn(each))))}`);
    const formatLine = (line: string): string => {
      const row: unknown = JSON.parse(line);
      invariant(Array.isArray(row), 'the temporary file has rows');
      const cells = new Map<string, unknown>(row);
      return formatRow(columns.map(({ name, type }) => formatCell(cells.get(name), type)));
    };
    let rest = '';
    for await (const chunk of createReadStream(scratch.path, 'utf8')) {
      const lines = `${rest}${String(chunk)}`.split('\n');
      rest = lines.pop() ?? '';
      const rows = lines.map(formatLine);
      if (rows.length > 0) yield Buffer.from(rows.join(''));
    }
  } finally {
    scratch.remove();
  }
}

function toRow({ key, value, expireAtMs }: Entry, types: ReadonlyMap<string, FieldType>): Row {
  const decoded = decodeKey(key);
  invariant(decoded.kind === 'key', 'a node stores only valid keys');
  const json = valueToJson(value);
  const fields = isFields(json) ? Object.entries(json) : [];
  const added = fields.filter(([name]) => !types.has(name)).length;
  const isSpread =
    fields.length > 0 &&
    (added === 0 || types.size + added <= 1 + fieldColumnsMax) &&
    fields.every(([name]) => columnName.test(name)) &&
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

/** A column whose cells differ in type becomes JSON. */
function addTypes(row: Row, types: Map<string, FieldType>): Row {
  for (const [name, json] of row) {
    const type = typeOf(json);
    types.set(name, (types.get(name) ?? type) === type ? type : 'json');
  }
  return row;
}

function typeOf(json: unknown): FieldType {
  // UTF-8 has no lone surrogates, and spreadsheets drop control characters.
  if (typeof json === 'string') return /(?![\t\r\n])[\p{Cc}\p{Cs}]/u.test(json) ? 'json' : 'text';
  if (typeof json === 'number') return 'number';
  if (typeof json === 'boolean') return 'boolean';
  if (!isFields(json) || Object.keys(json).length !== 1) return 'json';
  if (typeof json['$bigint'] === 'string') return 'bigint';
  return typeof json['$date'] === 'string' && /^\d/.test(json['$date']) ? 'date' : 'json';
}

/** Only text can begin like a formula: in the other types, a minus sign begins a plain number. */
function formatCell(json: unknown, type: FieldType): string {
  if (json === undefined) return '';
  if (type === 'text' && typeof json === 'string') return protect(json);
  return type !== 'json' && isFields(json) ? Object.values(json).join('') : JSON.stringify(json);
}

/** Also quotes the separators of other locales, where a spreadsheet might start a new cell. */
function formatRow(cells: readonly string[]): string {
  const quoted = cells.map((cell) =>
    /[",;|\t\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell,
  );
  return `${quoted.join(',')}\r\n`;
}
