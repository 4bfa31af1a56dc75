/**
 * Filters and sorts the entries under a prefix, at any depth. The server keeps no state: each request reads a bounded
 * step, and the browser keeps the best rows of all steps.
 *
 *   GET /api/data/search?db&prefix&(field&op&value)*&sort&desc&scan&from|before|last&cursor  -> SearchStep
 *   GET /api/data/search/count?db&prefix&(field&op&value)*&scan&cursor                       -> CountStep
 *
 * A field is a path as in an index, or empty for the key. `from` and `before` are the `order` of a row.
 */
import type { EntrySummary, Part } from '../data/types.ts';

export const pageRows = 50;
export const columnsMax = 30;
export const filtersMax = 8;

export const operators = [
  'eq',
  'ne',
  'lt',
  'le',
  'gt',
  'ge',
  'starts',
  'contains',
  'set',
  'unset',
] as const;

export type Operator = (typeof operators)[number];

export type Filter = { readonly field: string; readonly op: Operator; readonly value: string };

export type Match = {
  /** The primary key's parts after the prefix. */
  readonly parts: readonly Part[];
  /** Unique, and compares as the rows do in ascending order. */
  readonly order: string;
  readonly entry: EntrySummary;
};

export type Method =
  /** An entry that lacks one of the fields `needs` is left out, although a scan would find it. */
  | { readonly kind: 'index'; readonly name: string; readonly needs: readonly string[] }
  /** `unused` fits, but is not ready, or `scan` was given. Otherwise an index on the fields `wanted` would help. */
  | { readonly kind: 'scan'; readonly unused?: string; readonly wanted?: readonly string[] };

/** A likely cause why a filter on `field` matches nothing, seen in the first entries under the prefix. */
export type Hint = {
  readonly field: string;
  readonly kind: 'numbersAsText' | 'emptyText' | 'otherSpelling' | 'absent';
};

export type SearchStep = {
  readonly prefix: readonly Part[];
  readonly method: Method;
  /** Earlier steps no longer count. A search starts again if its index comes or goes. */
  readonly isFirst: boolean;
  readonly isReverse: boolean;
  /** See `keepBest`. */
  readonly matches: readonly Match[];
  readonly scanned: number;
  /** Only in a last step without matches. */
  readonly hints: readonly Hint[];
  /** Continues the search; it is empty at the end. */
  readonly cursor: string;
};
