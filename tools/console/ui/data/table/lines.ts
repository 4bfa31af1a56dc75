/** The rows and columns of the table, for a folder and for a search alike. */
import type { EntrySummary, Part, ValueNode } from '../../../server/data/types.ts';
import { columnsMax } from '../../../server/search/types.ts';
import type { Folder } from '../queries.ts';
import { fieldsOf, isSearch, pathOf } from '../view.ts';
import type { View } from '../view.ts';

export type Line = {
  readonly path: string;
  /** The key's parts after the prefix. */
  readonly parts: readonly Part[];
  readonly entry: EntrySummary | null;
  readonly isFolder: boolean;
};

export type Sheet = Pick<Folder, 'address' | 'prefix' | 'previous' | 'next'> & {
  readonly lines: readonly Line[];
};

/** The first page starts with the entry at the prefix itself. */
export function sheetOf({ own, rows, ...folder }: Folder): Sheet {
  const { prefix, previous } = folder;
  const lines = rows.map(({ part, ...row }) => ({
    ...row,
    parts: [part],
    path: pathOf([...prefix, part]),
  }));
  if (own === null || previous !== null) return { ...folder, lines };
  return {
    ...folder,
    lines: [{ parts: [], entry: own, isFolder: false, path: pathOf(prefix) }, ...lines],
  };
}

export type Columns = { readonly fields: readonly string[]; readonly isCut: boolean };

/** The column "." has the values that are not objects, or all values if some fields have no column. */
export function columnsOf(lines: readonly Line[], view: View): Columns {
  const entries = lines.flatMap(({ entry }) => entry ?? []);
  const found = entries.flatMap(({ cells = [] }) => cells.map(({ field }) => field));
  const all = [...new Set(found)];
  // Rows that share no field would make a table of empty cells.
  if (lines.length > 1 && all.length === found.length && !isSearch(view))
    return { fields: ['.'], isCut: true };
  const named = fieldsOf(view);
  const fields = all.filter((field, at) => at < columnsMax || named.includes(field));
  const isCut = fields.length < all.length;
  const hasValue = isCut || fields.length === 0 || !entries.every(isSpread);
  // The sorted column stays on a page whose rows all lack it.
  const sorted = view.sort ? [view.sort] : [];
  return { fields: [...new Set([...(hasValue ? ['.'] : []), ...fields, ...sorted])], isCut };
}

/** Whether the entry's cells show its value. */
export function isSpread({ value, cells = [] }: EntrySummary): boolean {
  return (
    value.type === 'Object' && cells.length > 0 && cells.length >= (value.children?.length ?? 0)
  );
}

export function cellOf({ cells }: EntrySummary, field: string): ValueNode | undefined {
  return cells?.find((cell) => cell.field === field)?.value;
}

/** The paths that the rows show, to choose from in a filter. */
export function pathsIn(lines: readonly Line[]): readonly string[] {
  const cells = lines.flatMap(({ entry }) => entry?.cells ?? []);
  return [...new Set(cells.flatMap(({ field, value }) => pathsAt(field, value)))].slice(
    0,
    4 * columnsMax,
  );
}

function pathsAt(path: string, { type, children = [] }: ValueNode): readonly string[] {
  if (type === 'Array' || type === 'Set') {
    return path.includes('[]') ? [] : children.flatMap(({ value }) => pathsAt(`${path}[]`, value));
  }
  if (type !== 'Object') return [path];
  return children
    .filter(({ name }) => /^[^.[\\]+$/.test(name))
    .flatMap(({ name, value }) => pathsAt(`${path}.${name}`, value));
}
