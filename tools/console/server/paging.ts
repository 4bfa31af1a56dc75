/** Lists that grow are read a page at a time. */
import * as v from 'valibot';
import type { Page } from './types.ts';

export const pageRows = 50;

export const searchText = v.pipe(v.string(), v.trim(), v.maxLength(256, 'is too long'));
export const pageQuery = v.object({
  after: v.exactOptional(v.string()),
  search: v.optional(searchText, ''),
});

/** `read` has one row more than the page, if more follow. */
export function pageOf<Row>(read: readonly Row[], keyOf: (row: Row) => string): Page<Row> {
  const rows = read.slice(0, pageRows);
  const last = read.length > pageRows ? rows.at(-1) : undefined;
  return { rows, next: last === undefined ? null : keyOf(last) };
}
