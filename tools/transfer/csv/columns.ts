/**
 * The layout of an exported table. Its header has `$key`, and gives each column that is not text a type, as in
 * `age:number`. An empty cell is a field that the value lacks, unless the heading says otherwise, as in
 * `age:null or :number`. A `'` at the start of a cell is a mark, and not part of the text.
 *
 * Release 0.6.0 wrote no heading with a space before its type, and no mark before `null` or a quote. So these forms
 * cannot change how its exports are read.
 */
import { fieldTypes, type FieldType } from '../documents/types.ts';

export const keyColumn = '$key';
/** A whole value that is not spread over the other columns. */
export const valueColumn = '$value';
export const expiryColumn = '$expireAt';

/** Those that an import finds by itself. */
export const separators: readonly string[] = [',', ';', '\t', '|'];

export type Column = {
  readonly name: string;
  readonly type: FieldType;
  /** What an empty cell stands for. Undefined leaves the field out. */
  readonly blank?: '' | null | undefined;
};

/** A tab is hard to type. */
export function separatorOf(typed: string): string {
  return /^(?:tab|\\t)$/i.test(typed) ? '\t' : typed;
}

/** Spreadsheets separate with semicolons where the comma is the decimal mark. */
export function decimalMarkOf(separator: string): '.' | ',' {
  return separator === ';' ? ',' : '.';
}

export function formatColumn({ name, type, blank }: Column): string {
  if (blank !== undefined) return `${name}:${blank === null ? 'null' : 'empty'} or :${type}`;
  return type === 'text' && parseColumn(name).name === name ? name : `${name}:${type}`;
}

/** The types, and the names with `$`, may be in any letter case. */
export function parseColumn(heading: string): Column {
  const type = fieldTypes.find((each) => heading.toLowerCase().endsWith(`:${each}`));
  const start = type === undefined ? heading : heading.slice(0, -type.length - 1);
  const [, name = start, word] = /^(.*):(null|empty) or $/is.exec(start) ?? [];
  const special = [keyColumn, valueColumn, expiryColumn].find(
    (each) => each.toLowerCase() === name.toLowerCase(),
  );
  if (special !== undefined || word === undefined)
    return { name: special ?? name, type: type ?? 'text' };
  return { name, type: type ?? 'text', blank: word.toLowerCase() === 'null' ? null : '' };
}

export function mark(text: string): string {
  return `'${text}`;
}

export function unmark(cell: string): string {
  return cell.startsWith("'") ? cell.slice(1) : cell;
}

/** A column of any type can hold null, or a text with escapes, as marked JSON. */
export function isMarkedJson(cell: string): boolean {
  return cell === "'null" || /^'".*"$/s.test(cell);
}
