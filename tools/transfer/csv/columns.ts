/**
 * The layout of an exported table. Its header has `$key`, and gives each column that is not text a type, as in
 * `age:number`. An empty cell is a field that the value lacks. A `'` at the start of a cell is not part of the text.
 */
import { fieldTypes, type FieldType } from '../documents/types.ts';

export const keyColumn = '$key';
/** A whole value that is not spread over the other columns. */
export const valueColumn = '$value';
export const expiryColumn = '$expireAt';

export type Column = { readonly name: string; readonly type: FieldType };

export function formatColumn({ name, type }: Column): string {
  return type === 'text' && parseColumn(name).name === name ? name : `${name}:${type}`;
}

/** The types, and the names with `$`, may be in any letter case. */
export function parseColumn(heading: string): Column {
  const type = fieldTypes.find((each) => heading.toLowerCase().endsWith(`:${each}`));
  const name = type === undefined ? heading : heading.slice(0, -type.length - 1);
  const special = [keyColumn, valueColumn, expiryColumn].find(
    (each) => each.toLowerCase() === name.toLowerCase(),
  );
  return { name: special ?? name, type: type ?? 'text' };
}

/** Marks text that a spreadsheet would run as a formula, or that would not read back without the mark. */
export function protect(text: string): string {
  return /^(?:$|[\s'=+\-@＝＋－＠])/.test(text) ? `'${text}` : text;
}

export function unprotect(cell: string): string {
  return cell.startsWith("'") ? cell.slice(1) : cell;
}
