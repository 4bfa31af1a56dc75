/** What the page shows, which is all in its address. Keys are paths, as on the command line. */
import { useSearch } from 'wouter/use-browser-location';
import type { Part } from '../../server/data/types.ts';
import { operators } from '../../server/search/types.ts';
import type { Filter } from '../../server/search/types.ts';
import { withQuery } from '../api/index.ts';

export type Db = string | undefined;

export type View = {
  readonly db: Db;
  readonly prefix: string;
  /** The open entry: `prefix` itself, or a key directly under it, or at any depth in a search. */
  readonly key?: string | undefined;
  /** At most one of these three chooses the page. */
  readonly from?: string | undefined;
  readonly before?: string | undefined;
  readonly last?: string | undefined;
  /** With filters or a sort, the page is a search: it shows entries at any depth, and no folders. */
  readonly filters?: readonly Filter[];
  /** A field, or empty for the key. */
  readonly sort?: string | undefined;
  readonly desc?: string | undefined;
  /** If present, no index is used. */
  readonly scan?: string | undefined;
  /** If present, the page shows the history of `key`, or else of `prefix`. */
  readonly history?: string | undefined;
};

export function useView(): View {
  // The router's own hooks decode the query twice, which would turn the escapes of a key into syntax.
  const search = new URLSearchParams(useSearch());
  const [db, prefix = '', key, from, before, last, sort, desc, scan, history] =
    'db prefix key from before last sort desc scan history'
      .split(' ')
      .map((name) => search.get(name) ?? undefined);
  const filters = search.getAll('field').map((field, at) => ({
    field,
    op: operators.find((op) => op === search.getAll('op')[at]) ?? 'eq',
    value: search.getAll('value')[at] ?? '',
  }));
  const view = { db, prefix, key, from, before, last, filters, sort, desc, scan, history };
  return key === undefined || key === prefix || isSearch(view)
    ? view
    : { ...view, prefix: parentOf(key) };
}

export function isSearch(view: View): boolean {
  return fieldsOf(view).length > 0;
}

/** The fields that are filtered or sorted. */
export function fieldsOf({ filters = [], sort }: View): readonly string[] {
  return [...filters.map(({ field }) => field), ...(sort === undefined ? [] : [sort])];
}

export function firstPage(view: View): View {
  return { ...view, from: undefined, before: undefined, last: undefined };
}

/** The view with other filters or another sort. */
export function searching(view: View, changes: Partial<View>): View {
  return { ...firstPage(view), key: undefined, scan: undefined, history: undefined, ...changes };
}

export function hrefOf(view: View): string {
  return addressOf('/data', view).replaceAll('%2F', '/');
}

export function addressOf(path: string, view: View): string {
  const { db, prefix, key, from, before, last, filters = [], sort, desc, scan, history } = view;
  const isImplied = !isSearch(view) && prefix === (key === undefined ? '' : parentOf(key));
  const query = {
    db,
    prefix: isImplied ? undefined : prefix,
    key,
    sort,
    desc,
    scan,
    from,
    before,
    last,
    history,
  };
  return [
    withQuery(path, query),
    ...filters.map((filter) => new URLSearchParams(filter).toString()),
  ].join('&');
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

export function pathOf(parts: readonly Part[]): string {
  return parts.map(({ segment }) => segment).join('/');
}
